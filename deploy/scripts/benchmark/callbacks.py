#!/usr/bin/env python3
"""Measures callbacks on one node, alone and with Redis: callbacks.py PROGRAM

It plays WeChat and a subscriber that replies, and needs redis-server and python3-cryptography. A run takes about five
minutes, and exits with 1 if a push or a read fails. docs/internals/performance.md explains the figures.
"""

import asyncio
import base64
import concurrent.futures
import contextlib
import hashlib
import http.client
import itertools
import os
import re
import socket
import subprocess
import sys
import tempfile
import time

from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes

APPID = "wx0123456789abcdef"
TOKEN = "benchmark"
KEY = os.urandom(32)
RATE = 500
BACKLOG = 100_000
CONNECTIONS = 64
READER_KEY = os.urandom(16).hex()
FLOOD_SECONDS = 5
CONTENTS = ["1", "我的订单到哪里了？", "Where is my order?", "收到的商品和图片不一样，请帮我处理一下。" * 10]

numbers = itertools.count()


def seal(message):
    """Returns the ciphertext, a timestamp, and the signature of both with the nonce 1."""
    plain = os.urandom(16) + len(message).to_bytes(4, "big") + message + APPID.encode()
    padding = 32 - len(plain) % 32
    encryptor = Cipher(algorithms.AES(KEY), modes.CBC(KEY[:16])).encryptor()
    text = base64.b64encode(encryptor.update(plain + bytes([padding]) * padding)).decode()
    timestamp = str(int(time.time()))
    return text, timestamp, hashlib.sha1("".join(sorted([TOKEN, timestamp, "1", text])).encode()).hexdigest()


def message(kind):
    number = next(numbers)
    content = CONTENTS[number % len(CONTENTS)]
    return (
        "<xml><ToUserName><![CDATA[gh_97417a04a28d]]></ToUserName>"
        "<FromUserName><![CDATA[o9AgO5Kd5ggOC-bXrbNODIiE3bGY]]></FromUserName><CreateTime>1800000000</CreateTime>"
        f"<MsgType><![CDATA[{kind}]]></MsgType><Content><![CDATA[{content}]]></Content>"
        f"<MsgId>{24567890123456789 + number}</MsgId></xml>"
    ).encode()


def make_request(body, timestamp, signature):
    target = f"/callback/{APPID}?timestamp={timestamp}&nonce=1&msg_signature={signature}"
    return f"POST {target} HTTP/1.1\r\nHost: a\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode()


def forgeries(elements):
    """An endless stream of pushes that a node has to scan before it can tell that their signature is wrong."""
    body = "<xml>" + "<Content>some text to be skipped over</Content>" * elements + "<Encrypt>AAAA</Encrypt></xml>"
    return itertools.repeat(make_request(body, int(time.time()), "0" * 40))


def make_pushes(count, kind):
    """Texts go to the subscriber that replies, and images to a pull subscriber that never polls."""
    pushes = []
    for _ in range(count):
        text, timestamp, signature = seal(message(kind))
        pushes.append(make_request(f"<xml><Encrypt><![CDATA[{text}]]></Encrypt></xml>", timestamp, signature))
    return pushes


async def read_http(reader):
    head = await reader.readuntil(b"\r\n\r\n")
    length = re.search(rb"(?i)content-length: (\d+)", head)
    return head, await reader.readexactly(int(length[1]) if length else 0)


async def answer(reader, writer):
    """Responds to a push with an encrypted reply, and to anything else with a token."""
    text, timestamp, signature = seal(message("text"))
    reply = (
        f"<xml><Encrypt>{text}</Encrypt><MsgSignature>{signature}</MsgSignature>"
        f"<TimeStamp>{timestamp}</TimeStamp><Nonce>1</Nonce></xml>"
    )
    with contextlib.suppress(asyncio.IncompleteReadError, ConnectionError, asyncio.CancelledError):
        while True:
            head, _ = await read_http(reader)
            body = reply if b"msg_signature" in head else '{"access_token":"token","expires_in":7200}'
            writer.write(f"HTTP/1.1 200 OK\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())


async def send(port, pushes, expected, rate=None, connections=CONNECTIONS):
    """Returns the pushes per second, and the sorted delays. With a rate, a delay counts from when the push was due."""
    start = time.perf_counter()
    queue = enumerate(pushes)
    delays = []

    async def keep_sending():
        reader, writer = await asyncio.open_connection("127.0.0.1", port)
        for index, push in queue:
            due = start + index / rate if rate else time.perf_counter()
            await asyncio.sleep(due - time.perf_counter())
            writer.write(push)
            head, body = await read_http(reader)
            if expected not in body:
                sys.exit(f"a push got {head + body}")
            delays.append(time.perf_counter() - due)
        writer.close()

    await asyncio.gather(*(keep_sending() for _ in range(connections)))
    return len(delays) / (time.perf_counter() - start), sorted(delays)


def read_tokens(port):
    """Returns the sorted delays of about 200 reads a second. Fails if a read fails or the lease is lost."""
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=10)

    def get(target):
        connection.request("GET", target, headers={"Authorization": f"Bearer {READER_KEY}"})
        response = connection.getresponse()
        body = response.read()
        if response.status != 200:
            raise RuntimeError(f"{target} got {response.status}: {body}")

    end = time.perf_counter() + FLOOD_SECONDS
    delays = []
    while (start := time.perf_counter()) < end:
        get(f"/token?appid={APPID}")
        delays.append(time.perf_counter() - start)
        get("/leader")
        time.sleep(0.005)
    return sorted(delays)


async def flood(title, port, flooded_port, pushes, expected, connections=CONNECTIONS):
    """The reader runs in a separate process so that it does not wait for this one's event loop."""
    with concurrent.futures.ProcessPoolExecutor(1) as pool:
        reading = pool.submit(read_tokens, port)
        pushes_meanwhile = itertools.takewhile(lambda _: not reading.done(), pushes)
        speed, _ = await send(flooded_port, pushes_meanwhile, expected, connections=connections)
        delays = await asyncio.wrap_future(reading)
    median, p99 = (percentile(delays, rank) for rank in (50, 99))
    print(f"  a read {title} ({speed:.0f} a second): p50 {median:.1f} ms, p99 {p99:.1f} ms")


def percentile(delays, rank):
    """In milliseconds."""
    return delays[len(delays) * rank // 100] * 1000


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return listener.getsockname()[1]


@contextlib.asynccontextmanager
async def serving(port, *command):
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
        try:
            while process.poll() is None:
                with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port)):
                    break
                await asyncio.sleep(0.1)
            yield process
        finally:
            process.kill()


def megabytes(process):
    with open(f"/proc/{process.pid}/status") as status:
        return int(re.search(r"VmRSS:\s*(\d+)", status.read())[1]) // 1024


async def measure(title, cluster, own_port, folder):
    port = free_port()
    public_port = free_port()
    with open(f"{folder}/{port}.yaml", "w") as file:
        file.write(f"""
{cluster}
node: {{ id: a, listen: "127.0.0.1:{port}", public: "127.0.0.1:{public_port}", state: state-{port} }}
wechat: {{ base-url: "http://127.0.0.1:{own_port}" }}
apps:
  - appid: {APPID}
    secret: {{ value: "{os.urandom(16).hex()}" }}
    callback:
      token: {{ value: {TOKEN} }}
      aes-key: {{ value: "{base64.b64encode(KEY).decode()[:43]}" }}
      subscribers:
        - {{ id: bot, url: "http://127.0.0.1:{own_port}/", replies: true, types: [text] }}
        - {{ id: absent, client: absent, types: [image] }}
clients:
  - {{ id: absent, key: {{ value: "{os.urandom(16).hex()}" }}, apps: all, can: [listen] }}
  - {{ id: reader, key: {{ value: "{READER_KEY}" }}, apps: all, can: [read] }}
""")

    async with serving(port, sys.argv[1], "serve", "--config", file.name) as node:
        print(title)
        await send(port, make_pushes(2 * RATE, "text"), b"Encrypt", RATE)
        _, direct = await send(own_port, make_pushes(10 * RATE, "text"), b"Encrypt", RATE)
        _, through = await send(port, make_pushes(10 * RATE, "text"), b"Encrypt", RATE)
        for rank in (50, 99):
            added = percentile(through, rank) - percentile(direct, rank)
            print(f"  added to a reply at {RATE} a second, p{rank}: {added:.1f} ms")

        speed, _ = await send(port, make_pushes(20_000, "text"), b"Encrypt")
        print(f"  pushes a second, each with a reply: {speed:.0f}")

        await flood("without pushes", port, port, [], b"")
        for name, flooded in (("node.public", public_port), ("node.listen", port)):
            await flood(f"beside genuine pushes to {name}", port, flooded, make_pushes(20_000, "text"), b"Encrypt")
            await flood(f"beside forged pushes to {name}", port, flooded, forgeries(1), b"403")
            # A node accepts eight concurrent large bodies from one address.
            await flood(f"beside forged pushes of 230 KB to {name}", port, flooded, forgeries(4900), b"403", 7)

        pushes = make_pushes(BACKLOG, "image")
        before = megabytes(node)
        speed, _ = await send(port, pushes, b"success")
        print(f"  pushes a second, only stored: {speed:.0f}")
        print(f"  memory before and with a backlog of {BACKLOG}: {before} MB, {megabytes(node)} MB")


async def main():
    server = await asyncio.start_server(answer, "127.0.0.1", 0, backlog=1024)
    own_port = server.sockets[0].getsockname()[1]
    with tempfile.TemporaryDirectory(dir="/var/tmp") as folder:
        await measure("a single node", "", own_port, folder)

        port = free_port()
        cluster = f'cluster: {{ redis: "redis://127.0.0.1:{port}", secret: {{ value: "{os.urandom(16).hex()}" }} }}'
        settings = ["--port", str(port), "--bind", "127.0.0.1", "--dir", folder, "--save", ""]
        async with serving(port, "redis-server", *settings):
            await measure("a node with Redis", cluster, own_port, folder)
            info = subprocess.check_output(["redis-cli", "-p", str(port), "INFO", "memory"], text=True)
            print("  Redis's peak memory:", re.search(r"used_memory_peak_human:(\S+)", info)[1])


if len(sys.argv) != 2:
    sys.exit(__doc__)
asyncio.run(main())
