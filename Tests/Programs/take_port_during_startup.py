#!/usr/bin/env -S python3 -u
"""Binds a node's port as soon as the node connects to Redis: take_port_during_startup.py REDIS_PORT NODE_PORT"""

import socket
import sys
import time

redis = socket.create_server(("127.0.0.1", int(sys.argv[1])))
print("bound")
connection = redis.accept()
blocker = socket.create_server(("127.0.0.1", int(sys.argv[2])))
time.sleep(600)
