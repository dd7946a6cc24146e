#!/usr/bin/env -S python3 -u
"""Sends two requests on one TLS connection, the second once ./renewed exists: keep_alive_client.py ADDRESS"""

import http.client
import os
import ssl
import sys
import time

connection = http.client.HTTPSConnection(sys.argv[1], context=ssl.create_default_context(cafile="old.pem"))


def ask(label):
    connection.request("GET", "/livez")
    response = connection.getresponse()
    response.read()
    print(label, response.status)


ask("before")
while not os.path.exists("renewed"):
    time.sleep(0.1)
ask("after")
