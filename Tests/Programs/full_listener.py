#!/usr/bin/env -S python3 -u
"""Listens on 127.0.0.2 with a full queue, so that the kernel ignores new connections: full_listener.py PORT"""

import socket
import sys
import time

listener = socket.create_server(("127.0.0.2", int(sys.argv[1])), backlog=0)
queued = socket.create_connection(listener.getsockname())
print("full")
time.sleep(600)
