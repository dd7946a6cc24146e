#!/usr/bin/env -S python3 -u
"""Responds to /any/path/NAME with the raw bytes of the file PREFIX + NAME: scripted_wechat.py PORT PREFIX"""

import contextlib
import http.client
import socketserver
import sys
import time
import urllib.parse


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        # The node may hang up at any time.
        with contextlib.suppress(ConnectionError):
            if self.rfile.peek():
                self.respond()

    def respond(self):
        url = urllib.parse.urlsplit(self.rfile.readline().split()[1].decode())
        name = url.path.split("/")[-1]
        query = dict(urllib.parse.parse_qsl(url.query))
        headers = http.client.parse_headers(self.rfile)
        print("called", name)
        time.sleep(float(query.get("readDelay", 0)))
        self.rfile.read(int(headers.get("Content-Length", 0)))
        time.sleep(float(query.get("responseDelay", 0)))
        self.wfile.write(open(sys.argv[2] + name, "rb").read())


socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer.request_queue_size = 64
server = socketserver.ThreadingTCPServer(("127.0.0.1", int(sys.argv[1])), Handler)
print("listening")
server.serve_forever()
