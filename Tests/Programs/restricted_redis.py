#!/usr/bin/env -S python3 -u
"""A Redis that rejects scripts, and replies OK to everything else: restricted_redis.py PORT ERROR"""

import contextlib
import socket
import sys

server = socket.create_server(("127.0.0.1", int(sys.argv[1])))
print("bound")
while True:
    with server.accept()[0] as connection, contextlib.suppress(ConnectionError):
        while request := connection.recv(99999):
            connection.send(f"-{sys.argv[2]}\r\n".encode() if b"EVAL" in request else b"+OK\r\n")
