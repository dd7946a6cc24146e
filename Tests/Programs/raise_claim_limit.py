#!/usr/bin/env -S python3 -u
"""A Redis proxy that turns a claim for 16 events into one for 17: raise_claim_limit.py PORT REDIS_PORT"""

import contextlib
import socket
import sys
import threading


def forward(source, target):
    with contextlib.suppress(OSError):
        while data := source.recv(1 << 20):
            target.sendall(data.replace(b"\r\n16\r\n$3\r\nnew\r\n", b"\r\n17\r\n$3\r\nnew\r\n"))


server = socket.create_server(("127.0.0.1", int(sys.argv[1])))
print("listening")
while True:
    client = server.accept()[0]
    redis = socket.create_connection(("127.0.0.1", int(sys.argv[2])))
    threading.Thread(target=forward, args=[client, redis]).start()
    threading.Thread(target=forward, args=[redis, client]).start()
