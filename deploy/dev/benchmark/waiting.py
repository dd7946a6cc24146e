"""Measures what events cost a node with Redis while they wait, and how soon they move again.

Each case has a node of its own. The nodes rest side by side, since each process has its own counters.
"""

import socket
import time
from dataclasses import dataclass
from functools import partial

import batch
import meters
import pushes
import speed
import tls
from report import Row, Table
from servers import READER_KEY, Failure, Sandbox, Server, make_app, make_appid

DOWN_COUNTS = (30, 300)
EVENTS_PER_DOWN_SUBSCRIBER = 100
UNPULLED_COUNTS = (800, 8000)
QUEUE_COUNTS = (30, 300, 3000)
RESTING_EVENTS = 3000

# Long enough for the probes and the checks to reach their longest interval.
SETTLE_SECONDS = 50
# Two such intervals.
WINDOW_SECONDS = 50
DRAIN_TIMEOUT_SECONDS = 120
LONE_PULLS = 200

EMPTY_PULL = f"/events?appid={make_appid(0)}"
NO_EVENTS = '"events":[]'
PULL_SUBSCRIBER = {"id": "absent", "client": "reader"}
RETURNED_SUBSCRIBER = "location / { access_log %s deliveries; echo_read_request_body; echo_sleep 0.1; echo success; }"


@dataclass
class Outage:
    node: Server
    subscriber_count: int
    # Holds the subscribers' port, but does not listen on it.
    placeholder: socket.socket


@dataclass
class Usage:
    cpu_percent: float
    kilobytes_per_second: float


def measure(programs: dict[str, str]) -> Table:
    rows: dict[str, Row] = {}
    for name, program in programs.items():
        for title, unit, figure in measure_program(program):
            rows.setdefault(title, Row(title, unit)).figures[name] = figure
    return Table("Waiting events", list(rows.values()))


def measure_program(program: str) -> list[tuple[str, str, float]]:
    with Sandbox() as sandbox:
        wechat = sandbox.start_wechat()
        outages = [start_outage(sandbox, program, wechat, count) for count in DOWN_COUNTS]
        unpulled = {count: start_pull_queues(sandbox, program, wechat, [count]) for count in UNPULLED_COUNTS}
        resting = {count: start_pull_queues(sandbox, program, wechat, spread_over(count)) for count in QUEUE_COUNTS}

        others = [outage.node for outage in outages] + list(unpulled.values())
        usage = rest(others + list(resting.values()))

        figures = []
        for outage in outages:
            title = f"{outage.subscriber_count} subscribers are down, with {EVENTS_PER_DOWN_SUBSCRIBER} events each"
            figures.append((title, "% of a core", usage[outage.node].cpu_percent))
        for count, node in unpulled.items():
            title = f"{count} events wait for a pull subscriber"
            figures.append((title, "kB/s written", usage[node].kilobytes_per_second))
        for count, node in resting.items():
            figures.append((f"{RESTING_EVENTS} events rest in {count} queues", "% of a core", usage[node].cpu_percent))
        for count, seconds in end_outages(sandbox, outages).items():
            figures.append((f"{count} subscribers return: the last backlog starts to drain", "s", seconds))

        # Unlike a counter, a latency depends on the neighbours.
        for node in others:
            node.process.kill()
        for count, node in resting.items():
            figures.append((f"an empty pull next to {count} queues, keep-alive", "ms", time_empty_pulls(node)))
        for count, node in resting.items():
            figures.append((f"an empty pull next to {count} queues, after a pause", "ms", time_lone_empty_pull(node)))
        most = max(QUEUE_COUNTS)
        title = f"a pull of one event next to {most} queues, after a pause"
        figures.append((title, "ms", time_lone_pull(resting[most])))
        return figures


def start_outage(sandbox: Sandbox, program: str, wechat: Server, subscriber_count: int) -> Outage:
    placeholder = sandbox.enter_context(socket.socket())
    placeholder.bind(("127.0.0.1", 0))
    url = tls.url(placeholder.getsockname()[1])

    subscribers = [{"id": "down", "url": f"{url}/{number}"} for number in range(subscriber_count)]
    queues = [(subscriber, EVENTS_PER_DOWN_SUBSCRIBER) for subscriber in subscribers]
    # One subscriber is healthy, so the node must stay ready for new events.
    node = start_backlogs(sandbox, program, wechat, [*queues, (PULL_SUBSCRIBER, 0)])
    return Outage(node, subscriber_count, placeholder)


def start_pull_queues(sandbox: Sandbox, program: str, wechat: Server, event_counts: list[int]) -> Server:
    return start_backlogs(sandbox, program, wechat, [(PULL_SUBSCRIBER, count) for count in event_counts])


def spread_over(queue_count: int) -> list[int]:
    """The first queue stays empty, and the number of apps is always the same."""
    return [0] + [RESTING_EVENTS // queue_count] * queue_count + [0] * (RESTING_EVENTS - queue_count)


def start_backlogs(sandbox: Sandbox, program: str, wechat: Server, queues: list[tuple[dict[str, str], int]]) -> Server:
    """Starts a node with one app for each subscriber, and pushes that many events to it."""
    apps = []
    requests = []
    for number, (subscriber, event_count) in enumerate(queues):
        apps.append(make_app(make_appid(number), callback=pushes.make_callback([subscriber])))
        requests += pushes.make_pushes(event_count, "text", make_appid(number))

    node = sandbox.start_node(program, wechat, apps, sandbox.start_redis())
    batch.send(node, requests, "success")
    return node


def rest(nodes: list[Server]) -> dict[Server, Usage]:
    time.sleep(SETTLE_SECONDS)
    cpu_before = {node: meters.cpu_seconds(node) for node in nodes}
    bytes_before = {node: meters.bytes_written(node) for node in nodes}
    time.sleep(WINDOW_SECONDS)

    usage = {}
    for node in nodes:
        if node.process.poll() is not None:
            raise Failure(f"{node.url} has exited. {node.log_tail}")
        cpu_seconds = meters.cpu_seconds(node) - cpu_before[node]
        kilobytes = (meters.bytes_written(node) - bytes_before[node]) / 1000
        usage[node] = Usage(100 * cpu_seconds / WINDOW_SECONDS, kilobytes / WINDOW_SECONDS)
    return usage


def time_empty_pulls(node: Server) -> float:
    """Times them like the reads, one at a time and back to back."""
    load = speed.Load(EMPTY_PULL, NO_EVENTS, header=f"Authorization: Bearer {READER_KEY}", connections=1)
    return float(speed.run_wrk("wxkeeper", node, load, seconds=3)["p50_milliseconds"])


def time_lone_empty_pull(node: Server) -> float:
    """Includes a new connection, Python's HTTP client, and waking every thread on the way."""
    pull = partial(meters.request, node, "GET", EMPTY_PULL, NO_EVENTS, READER_KEY)
    return meters.median_milliseconds(pull, LONE_PULLS)


def time_lone_pull(node: Server) -> float:
    """The same with an event in the response, which needs a queue for each request."""
    targets = (f"/events?appid={make_appid(number)}" for number in range(1, LONE_PULLS + 1))
    return meters.median_milliseconds(
        lambda: meters.request(node, "GET", next(targets), '"events":[{', READER_KEY), LONE_PULLS
    )


def end_outages(sandbox: Sandbox, outages: list[Outage]) -> dict[int, float]:
    """Starts the subscribers, and returns for each outage how many seconds it took until all of them had an event."""
    start = time.monotonic()
    logs = {}
    for outage in outages:
        port = outage.placeholder.getsockname()[1]
        outage.placeholder.close()
        log = sandbox.folder / f"{port}.deliveries"
        sandbox.start_nginx(RETURNED_SUBSCRIBER % log, "access_log off; log_format deliveries $uri;", port=port)
        logs[outage.subscriber_count] = log

    seconds: dict[int, float] = {}
    while len(seconds) < len(logs):
        time.sleep(0.25)
        elapsed = time.monotonic() - start
        if elapsed > DRAIN_TIMEOUT_SECONDS:
            raise Failure(f"some subscribers have had no event {DRAIN_TIMEOUT_SECONDS} s after their return")
        for count, log in logs.items():
            if len(set(log.read_text().split())) >= count:
                seconds.setdefault(count, elapsed)
    return {count: seconds[count] for count in logs}
