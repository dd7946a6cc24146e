#!/usr/bin/env -S python3 -u
"""A Redis proxy that delays SUBSCRIBE by two seconds: slow_subscribe.py PORT REDIS_PORT"""

import contextlib
import socket
import sys
import threading
import time


def forward(source, target):
    with contextlib.suppress(OSError):
        while data := source.recv(65536):
            if b"\r\nSUBSCRIBE\r\n" in data:
                time.sleep(2)
            target.sendall(data)


server = socket.create_server(("127.0.0.1", int(sys.argv[1])))
print("listening")
while True:
    client = server.accept()[0]
    redis = socket.create_connection(("127.0.0.1", int(sys.argv[2])))
    threading.Thread(target=forward, args=[client, redis]).start()
    threading.Thread(target=forward, args=[redis, client]).start()
