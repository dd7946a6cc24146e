#!/usr/bin/env -S python3 -u
"""Binds a stopping node's port, and prints what arrives there: take_port_during_shutdown.py PORT

An unfinished request keeps the node alive after it has closed the port.
"""

import socket
import sys
import time

address = ("127.0.0.1", int(sys.argv[1]))
key = open(".local/state/wxkeeper/admin.key").read().strip()
request = socket.create_connection(address)
headers = [f"Authorization: Bearer {key}", "Host: a", "Content-Length: 9", "Expect: 100-continue"]
request.send("\r\n".join(["PUT /admin/apps/wx1 HTTP/1.1", *headers, "", ""]).encode())
request.recv(4096)
print("connected")
server = None
while not server:
    try:
        server = socket.create_server(address)
    except OSError:
        time.sleep(0.01)
print("bound")
while True:
    print(server.accept()[0].recv(4096))
