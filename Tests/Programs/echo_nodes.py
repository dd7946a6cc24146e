#!/usr/bin/env -S python3 -u
"""Runs stub nodes that are live but never ready: echo_nodes.py PORT...

They echo each request, or disconnect if the path ends in `drop`.
"""

import http.server
import sys
import threading


class Node(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def respond(self):
        body = self.rfile.read(int(self.headers["Content-Length"] or 0)).decode()
        if self.path.endswith("drop"):
            # With several arguments, the output of another thread could land between them.
            print(f"dropped {self.command} {self.path}")
            self.close_connection = True
            return
        text = f"got {self.command} {self.headers['Host']} {self.headers['X-Forwarded-Proto']} {body}"
        self.send_response(503 if self.path == "/readyz" else 200)
        self.send_header("Content-Length", len(text))
        self.end_headers()
        self.wfile.write(text.encode())

    do_GET = do_POST = do_PUT = do_DELETE = respond

    def log_message(self, *arguments):
        pass


for port in sys.argv[1:]:
    threading.Thread(target=http.server.ThreadingHTTPServer(("127.0.0.1", int(port)), Node).serve_forever).start()
