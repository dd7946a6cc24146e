"""Measures how much a node writes to its disk to store one token, or one app that is added at run time.

The figures do not depend on speed, so the cases run side by side.
"""

import secrets
import time
from concurrent.futures import ThreadPoolExecutor

import meters
from report import Row, Table
from servers import Sandbox, Server, make_app, make_appid

APP_COUNTS = (1000, 10_000)
ADDITION_COUNTS = (300, 3000)
# A node may serve a token, or confirm a change, before it has written everything about it.
FLUSH_SECONDS = 2


def measure(programs: dict[str, str]) -> Table:
    rows: dict[str, Row] = {}
    for name, program in programs.items():
        with ThreadPoolExecutor() as pool:
            cases = [
                pool.submit(fetch_tokens, program),
                pool.submit(add_apps, program, has_redis=False),
                pool.submit(add_apps, program, has_redis=True),
            ]
        for case in cases:
            for title, kilobytes in case.result().items():
                rows.setdefault(title, Row(title, "kB")).figures[name] = kilobytes
    return Table("Written to disk", list(rows.values()))


def fetch_tokens(program: str) -> dict[str, float]:
    figures = {}
    for count in APP_COUNTS:
        apps = [make_app(make_appid(number)) for number in range(count)]
        with Sandbox() as sandbox:
            node = sandbox.start_node(program, sandbox.start_wechat(), apps, checks_tokens=False)
            figures[f"per token, first fetch of {count} apps, single node"] = kilobytes_written(node) / count
    return figures


def add_apps(program: str, has_redis: bool) -> dict[str, float]:
    figures = {}
    with Sandbox() as sandbox:
        cluster = sandbox.start_redis() if has_redis else None
        node = sandbox.start_node(program, sandbox.start_wechat(), [make_app()], cluster, checks_tokens=False)
        before = kilobytes_written(node)
        for count in range(1, max(ADDITION_COUNTS) + 1):
            add_app(node, make_appid(count))
            if count in ADDITION_COUNTS:
                title = f"per addition, {count} apps, {'with Redis' if has_redis else 'single node'}"
                figures[title] = (kilobytes_written(node) - before) / count
    return figures


def add_app(node: Server, appid: str) -> None:
    meters.request(node, "PUT", f"/admin/apps/{appid}", appid, body={"secret": secrets.token_hex(16)})


def kilobytes_written(node: Server) -> float:
    time.sleep(FLUSH_SECONDS)
    return meters.bytes_written(node) / 1000
