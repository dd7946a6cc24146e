#!/usr/bin/env -S python3 -u
"""A subscriber that never closes a connection, even when asked to: keep_alive_subscriber.py PORT

It responds with the request's number on its connection, and its Connection header.
"""

import http.server
import sys


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    request_count = 0

    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.request_count += 1
        text = f"request {self.request_count}, Connection: {self.headers['Connection']}"
        self.send_response(200)
        self.send_header("Content-Length", len(text))
        self.end_headers()
        self.wfile.write(text.encode())
        self.close_connection = False


server = http.server.ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Handler)
print("listening")
server.serve_forever()
