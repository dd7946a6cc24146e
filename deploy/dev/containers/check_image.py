#!/usr/bin/env python3
"""Starts IMAGE with Docker, and checks that it fetches a token and serves it. Port 2130 must be free.

    deploy/dev/containers/check_image.py IMAGE
"""
import http.server
import json
import subprocess
import sys
import threading

TOKEN = "token-from-the-stub"
KEY = "key-for-the-image-check"


class WeChatStub(http.server.BaseHTTPRequestHandler):
    """Responds to every call with the same token. The simulator is not built for every architecture."""

    def do_POST(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps({"access_token": TOKEN, "expires_in": 7200}).encode())

    do_GET = do_POST


def run(*command):
    return subprocess.check_output(command, text=True, timeout=120).strip()


def main(image):
    wechat = http.server.HTTPServer(("127.0.0.1", 0), WeChatStub)
    threading.Thread(target=wechat.serve_forever, daemon=True).start()

    container = run(
        "docker", "run", "--detach", "--network=host", "--read-only", "--cap-drop=ALL",
        "--volume=/var/lib/wxkeeper", "--volume=/var/tmp",
        f"--env=WXKEEPER_WECHAT_BASE_URL=http://localhost:{wechat.server_port}",
        "--env=WXKEEPER_APPID=wx0123456789abcdef",
        "--env=WXKEEPER_APPSECRET=0123456789abcdef0123456789abcdef",
        f"--env=WXKEEPER_CLIENT_KEY={KEY}",
        image,
    )
    try:
        response = run(
            "curl", "--silent", "--fail", "--retry", "5", "--retry-all-errors",
            "--header", f"Authorization: Bearer {KEY}", "http://127.0.0.1:2130/token",
        )
        assert json.loads(response)["access_token"] == TOKEN, response
        run("docker", "exec", container, "wxkeeper", "health")
    finally:
        run("docker", "logs", container)
        run("docker", "rm", "--force", "--volumes", container)
    print(f"{image} serves a token")


if __name__ == "__main__":
    main(sys.argv[1])
