#!/usr/bin/env python3
"""Measures callbacks on one node, alone and with Redis: callbacks.py PROGRAM

It plays WeChat and a subscriber that replies, and needs redis-server and python3-cryptography. A run takes about three
minutes, and exits with 1 if a push fails. docs/performance.md explains the figures.
"""

import asyncio
import base64
import contextlib
import hashlib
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
    return (
        "<xml><ToUserName><![CDATA[gh_97417a04a28d]]></ToUserName>"
        "<FromUserName><![CDATA[o9AgO5Kd5ggOC-bXrbNODIiE3bGY]]></FromUserName><CreateTime>1800000000</CreateTime>"
        f"<MsgType><![CDATA[{kind}]]></MsgType><Content><![CDATA[Where is my order?]]></Content>"
        f"<MsgId>{24567890123456789 + next(numbers)}</MsgId></xml>"
    ).encode()


def make_pushes(count, kind):
    """Texts go to the subscriber that replies, and images to one that never fetches."""
    pushes = []
    for _ in range(count):
        text, timestamp, signature = seal(message(kind))
        body = f"<xml><Encrypt><![CDATA[{text}]]></Encrypt></xml>"
        target = f"/callback/{APPID}?timestamp={timestamp}&nonce=1&msg_signature={signature}"
        pushes.append(f"POST {target} HTTP/1.1\r\nHost: a\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
    return pushes


async def read_http(reader):
    head = await reader.readuntil(b"\r\n\r\n")
    length = re.search(rb"(?i)content-length: (\d+)", head)
    return head, await reader.readexactly(int(length[1]) if length else 0)


async def answer(reader, writer):
    """Answers a push with a sealed reply, and anything else with a token."""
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


async def send(port, pushes, expected, rate=None):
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

    await asyncio.gather(*(keep_sending() for _ in range(CONNECTIONS)))
    return len(pushes) / (time.perf_counter() - start), sorted(delays)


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
    with open(f"{folder}/{port}.yaml", "w") as file:
        file.write(f"""
{cluster}
node: {{ id: a, listen: "127.0.0.1:{port}", state: state-{port} }}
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
clients: [{{ id: absent, key: {{ value: "{os.urandom(16).hex()}" }}, apps: all, can: [listen] }}]
""")

    async with serving(port, sys.argv[1], "serve", "--config", file.name) as node:
        print(title)
        await send(port, make_pushes(2 * RATE, "text"), b"Encrypt", RATE)
        _, direct = await send(own_port, make_pushes(10 * RATE, "text"), b"Encrypt", RATE)
        _, through = await send(port, make_pushes(10 * RATE, "text"), b"Encrypt", RATE)
        for percentile in (50, 99):
            index = len(direct) * percentile // 100
            added = (through[index] - direct[index]) * 1000
            print(f"  added to a reply at {RATE} a second, p{percentile}: {added:.1f} ms")

        speed, _ = await send(port, make_pushes(20_000, "text"), b"Encrypt")
        print(f"  pushes a second, each with a reply: {speed:.0f}")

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
        settings = ["--port", str(port), "--bind", "127.0.0.1", "--dir", folder, "--appendonly", "yes", "--save", ""]
        async with serving(port, "redis-server", *settings):
            await measure("a node with Redis", cluster, own_port, folder)


if len(sys.argv) != 2:
    sys.exit(__doc__)
asyncio.run(main())
