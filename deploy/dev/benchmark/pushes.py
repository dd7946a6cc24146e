"""Measures how fast a node with Redis accepts WeChat's encrypted pushes."""

import base64
import hashlib
import itertools
import os
import random
import socket
import time
from statistics import median

from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes

import batch
import tls
from report import Row, Table
from servers import APPID, Failure, Sandbox, make_app

TOKEN = "benchmark"
KEY = os.urandom(32)
NONCE = "1"
STEADY_RATE = 100
# How many pushes each second of `--seconds` adds to the runs at full speed.
FLOOD_COUNT = 1000
LONE_PUSHES = 15
# Long enough for a node to stop polling quickly. The range spreads the pushes over the period of its slow poll.
REST_SECONDS = (1.2, 2.2)
CONTENTS = ["1", "我的订单到哪里了？", "Where is my order?", "收到的商品和图片不一样，请帮我处理一下。" * 10]

message_ids = itertools.count(24567890123456789)


def measure(programs, seconds):
    p50 = Row(f"time to a reply at {STEADY_RATE}/s, p50", "ms")
    p99 = Row(f"time to a reply at {STEADY_RATE}/s, p99", "ms")
    replied = Row("maximum rate, with a reply", "/s")
    stored = Row("maximum rate, only stored", "/s")
    lone = Row("a lone push to a follower, until the leader delivers it", "ms")

    count = STEADY_RATE * seconds
    flood = FLOOD_COUNT * seconds
    for name, program in programs.items():
        with Sandbox() as sandbox:
            node = start_node(sandbox, program)
            # Warm up.
            batch.send(node, make_pushes(STEADY_RATE, "text"), "<Encrypt>")

            steady = batch.send(node, make_pushes(count, "text"), "<Encrypt>", STEADY_RATE)
            p50.figures[name] = steady.milliseconds(percentile=50)
            p99.figures[name] = steady.milliseconds(percentile=99)
            replied.figures[name] = batch.send(node, make_pushes(flood, "text"), "<Encrypt>").per_second
            stored.figures[name] = batch.send(node, make_pushes(flood, "image"), "success").per_second
        lone.figures[name] = time_lone_pushes(program)
    return Table("Pushes", [p50, p99, replied, stored, lone])


def time_lone_pushes(program: str) -> float:
    """Returns the median time in milliseconds from sending a push to the end of the subscriber's next handshake."""
    with Sandbox() as sandbox:
        listener = socket.create_server(("127.0.0.1", 0))
        subscriber = sandbox.enter_context(sandbox.identity.server_context().wrap_socket(listener, server_side=True))
        subscriber.settimeout(batch.TIMEOUT_SECONDS)
        url = tls.url(subscriber.getsockname()[1])
        apps = [make_app(callback=make_callback([{"id": "program", "url": url}]))]
        wechat = sandbox.start_wechat()
        cluster = sandbox.start_redis()
        sandbox.start_node(program, wechat, apps, cluster)
        follower = sandbox.start_node(program, wechat, apps, cluster)

        times = []
        for push in make_pushes(LONE_PUSHES, "text"):
            time.sleep(random.uniform(*REST_SECONDS))
            with socket.create_connection(("127.0.0.1", follower.port)) as sender:
                start = time.perf_counter()
                sender.sendall(push.encode())
                delivery, _ = subscriber.accept()
                times.append(1000 * (time.perf_counter() - start))
                confirm(delivery)
        return median(times)


def confirm(delivery: socket.socket) -> None:
    """Reads a delivery, and responds that it has arrived."""
    with delivery:
        delivery.settimeout(batch.TIMEOUT_SECONDS)
        request = b""
        while not request.endswith(b"</xml>"):
            piece = delivery.recv(4096)
            if not piece:
                raise Failure("the subscriber did not get the whole push")
            request += piece
        delivery.sendall(b"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 0\r\n\r\n")


def start_node(sandbox, program):
    """Texts go to a subscriber that replies at once, and images to a pull subscriber that never polls."""
    bot = sandbox.start_nginx(f"return 200 '{make_reply()}';")
    subscribers = [
        {"id": "bot", "url": tls.url(bot.port), "replies": True, "types": ["text"]},
        {"id": "absent", "client": "reader", "types": ["image"]},
    ]
    callback = make_callback(subscribers)
    return sandbox.start_node(program, sandbox.start_wechat(), [make_app(callback=callback)], sandbox.start_redis())


def make_callback(subscribers):
    return {
        "token": {"value": TOKEN},
        "aes-key": {"value": base64.b64encode(KEY).decode().rstrip("=")},
        "subscribers": subscribers,
    }


def make_pushes(count, kind, appid=APPID):
    pushes = []
    for _ in range(count):
        text, timestamp, signature = encrypt(make_message(kind), appid)
        target = f"/callback/{appid}?timestamp={timestamp}&nonce={NONCE}&msg_signature={signature}"
        body = f"<xml><Encrypt><![CDATA[{text}]]></Encrypt></xml>"
        pushes.append(f"POST {target} HTTP/1.1\r\nHost: localhost\r\nContent-Length: {len(body)}\r\n\r\n{body}")
    return pushes


def make_reply():
    text, timestamp, signature = encrypt(make_message("text"))
    return (
        f"<xml><Encrypt>{text}</Encrypt><MsgSignature>{signature}</MsgSignature>"
        f"<TimeStamp>{timestamp}</TimeStamp><Nonce>{NONCE}</Nonce></xml>"
    )


def make_message(kind):
    message_id = next(message_ids)
    content = CONTENTS[message_id % len(CONTENTS)]
    return (
        "<xml><ToUserName><![CDATA[gh_97417a04a28d]]></ToUserName>"
        "<FromUserName><![CDATA[o9AgO5Kd5ggOC-bXrbNODIiE3bGY]]></FromUserName><CreateTime>1800000000</CreateTime>"
        f"<MsgType><![CDATA[{kind}]]></MsgType><Content><![CDATA[{content}]]></Content>"
        f"<MsgId>{message_id}</MsgId></xml>"
    ).encode()


def encrypt(message, appid=APPID):
    """Returns the ciphertext, a timestamp and their signature, as in WeChat's safe mode."""
    plain = os.urandom(16) + len(message).to_bytes(4, "big") + message + appid.encode()
    padding = 32 - len(plain) % 32
    encryptor = Cipher(algorithms.AES(KEY), modes.CBC(KEY[:16])).encryptor()
    text = base64.b64encode(encryptor.update(plain + bytes([padding]) * padding)).decode()

    timestamp = str(int(time.time()))
    signed = "".join(sorted([TOKEN, timestamp, NONCE, text]))
    return text, timestamp, hashlib.sha1(signed.encode()).hexdigest()
