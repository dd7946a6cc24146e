"""Measures the peak resident memory of a leader and a follower, from their start until every token has been read."""

import re
from pathlib import Path

import batch
from report import Row, Table
from servers import READER_KEY, TOKEN_PREFIX, Sandbox, make_app

READS = 10_000
ROWS = [("1 app", 1), ("10 000 apps", 10_000)]


def measure(programs):
    rows = []
    for title, app_count in ROWS:
        figures = {name: measure_cluster(program, app_count) for name, program in programs.items()}
        rows.append(Row(title, "MB", figures))
    return Table("Peak memory of a node", rows)


def measure_cluster(program, app_count):
    apps = [make_app(f"wx{number:016x}") for number in range(app_count)]
    reads = [make_read(app["appid"]) for app in apps] * (READS // app_count)

    with Sandbox() as sandbox:
        wechat = sandbox.start_wechat()
        cluster = sandbox.start_redis()
        leader = sandbox.start_node(program, wechat, apps, cluster)
        follower = sandbox.start_node(program, wechat, apps, cluster)

        batch.send(leader, reads, TOKEN_PREFIX)
        batch.send(follower, reads, TOKEN_PREFIX)
        return max(peak_megabytes(leader), peak_megabytes(follower))


def make_read(appid):
    return f"GET /token?appid={appid} HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer {READER_KEY}\r\n\r\n"


def peak_megabytes(server):
    status = Path(f"/proc/{server.process.pid}/status").read_text()
    return int(re.search(r"VmHWM:\s*(\d+) kB", status)[1]) / 1024
