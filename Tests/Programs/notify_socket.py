#!/usr/bin/env -S python3 -u
"""Stands in for systemd, and prints what is sent to the socket ./notify."""

import socket

systemd = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
systemd.bind("notify")
print("bound")
while True:
    print(systemd.recv(999))
