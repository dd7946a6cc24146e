"""Measures what events cost a node with Redis while they wait."""

import os
import re
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path

import batch
import pushes
from report import Row, Table
from servers import READER_KEY, Sandbox, Server, free_port, make_app

# Long enough for the retries and the checks to reach their longest interval.
SETTLE_SECONDS = 60
# Two such intervals.
WINDOW_SECONDS = 50
EMPTY_PULLS = 200
PULL_SUBSCRIBER = {"id": "absent", "client": "reader"}


def measure(programs: dict[str, str]) -> Table:
    cases: list[tuple[str, str, Callable[[str], float]]] = []
    for count in (30, 300):
        cases.append((f"{count} subscribers are down, with 100 events each", "% of a core", partial(down, count)))
    for count in (800, 8000):
        cases.append((f"{count} events wait for a pull subscriber", "kB/s written", partial(not_pulled, count)))
    for count in (300, 3000):
        cases.append((f"3000 events rest in {count} queues", "% of a core", partial(resting, count)))
    for count in (300, 3000):
        cases.append((f"an empty pull, next to {count} other queues", "ms", partial(empty_pull, count)))

    rows = [Row(title, unit, {name: run(program) for name, program in programs.items()}) for title, unit, run in cases]
    return Table("Waiting events", rows)


def down(subscriber_count: int, program: str) -> float:
    subscriber = {"id": "down", "url": f"http://127.0.0.1:{free_port()}"}
    with backlog(program, subscriber, [100] * subscriber_count) as node:
        return 100 * rate_at_rest(node, cpu_seconds)


def not_pulled(event_count: int, program: str) -> float:
    with backlog(program, PULL_SUBSCRIBER, [event_count]) as node:
        return rate_at_rest(node, bytes_written) / 1000


def resting(queue_count: int, program: str) -> float:
    # The number of apps stays the same, because they have a cost of their own.
    event_counts = [3000 // queue_count] * queue_count + [0] * (3000 - queue_count)
    with backlog(program, PULL_SUBSCRIBER, event_counts) as node:
        return 100 * rate_at_rest(node, cpu_seconds)


def empty_pull(queue_count: int, program: str) -> float:
    headers = f"Host: localhost\r\nAuthorization: Bearer {READER_KEY}\r\n"
    request = f"GET /events?appid={make_appid(0)} HTTP/1.1\r\n{headers}\r\n"
    with backlog(program, PULL_SUBSCRIBER, [0] + [1] * queue_count) as node:
        result = batch.send(node, [request] * EMPTY_PULLS, '"events":[]', per_second=50)
        return float(result.milliseconds(percentile=50))


@contextmanager
def backlog(program: str, subscriber: dict[str, str], event_counts: list[int]) -> Iterator[Server]:
    """Runs a node with one app for each count, which has this subscriber and has received that many pushes."""
    callback = pushes.make_callback([subscriber])
    apps = [make_app(make_appid(number), callback=callback) for number in range(len(event_counts))]
    with Sandbox() as sandbox:
        node = sandbox.start_node(program, sandbox.start_wechat(), apps, sandbox.start_redis())
        requests = []
        for number, count in enumerate(event_counts):
            requests += pushes.make_pushes(count, "text", make_appid(number))
        batch.send(node, requests, "success")
        yield node


def make_appid(number: int) -> str:
    return f"wx{number:016x}"


def rate_at_rest(node: Server, counter: Callable[[Server], float]) -> float:
    time.sleep(SETTLE_SECONDS)
    start = counter(node)
    time.sleep(WINDOW_SECONDS)
    return (counter(node) - start) / WINDOW_SECONDS


def cpu_seconds(node: Server) -> float:
    """The sum of `utime` and `stime`; see proc_pid_stat(5)."""
    fields = Path(f"/proc/{node.process.pid}/stat").read_text().split()
    return (int(fields[13]) + int(fields[14])) / os.sysconf("SC_CLK_TCK")


def bytes_written(node: Server) -> float:
    counters = Path(f"/proc/{node.process.pid}/io").read_text()
    return int(re.findall(r"(?m)^write_bytes: (\d+)", counters)[0])
