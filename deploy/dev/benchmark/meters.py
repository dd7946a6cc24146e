"""Reads a server's counters from /proc, and times requests and commands."""

import contextlib
import http.client
import json
import os
import re
import time
from collections.abc import Callable
from pathlib import Path
from statistics import median

from servers import ADMIN_KEY, Failure, Server

TIMEOUT_SECONDS = 60


def cpu_seconds(server: Server) -> float:
    """The sum of `utime` and `stime`; see proc_pid_stat(5)."""
    fields = Path(f"/proc/{server.process.pid}/stat").read_text().split()
    return (int(fields[13]) + int(fields[14])) / os.sysconf("SC_CLK_TCK")


def bytes_written(server: Server) -> float:
    """What the process has caused to be written to the disk, in whole pages, including its log."""
    counters = Path(f"/proc/{server.process.pid}/io").read_text()
    return int(re.findall(r"(?m)^write_bytes: (\d+)", counters)[0])


def milliseconds(action: Callable[[], object]) -> float:
    start = time.perf_counter()
    action()
    return (time.perf_counter() - start) * 1000


def median_milliseconds(action: Callable[[], object], count: int) -> float:
    """Rests after each run for as long as it took, because a node gives its status at most half a core."""
    times = []
    for _ in range(count):
        times.append(milliseconds(action))
        time.sleep(times[-1] / 1000)
    return median(times)


def request(node: Server, method: str, target: str, expected: str, key: str = ADMIN_KEY, body: object = None) -> None:
    """Fails unless the response is a success that contains `expected`."""
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", node.port, timeout=TIMEOUT_SECONDS)) as connection:
        content = None if body is None else json.dumps(body).encode()
        connection.request(method, target, content, {"Authorization": f"Bearer {key}"})
        response = connection.getresponse()
        text = response.read().decode()
    if response.status >= 300 or expected not in text:
        raise Failure(f"{method} {target}: expected {expected}, got HTTP {response.status} {text[:500]}")
