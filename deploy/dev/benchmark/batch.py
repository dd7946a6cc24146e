"""Sends a list of requests, each exactly once and optionally at a fixed rate. wrk can do neither."""

import asyncio
import re
import time
from dataclasses import dataclass

from servers import Failure

CONNECTIONS = 64
TIMEOUT_SECONDS = 10


@dataclass
class Result:
    per_second: float
    latencies: list[float]

    def milliseconds(self, percentile):
        index = len(self.latencies) * percentile // 100
        return sorted(self.latencies)[index] * 1000


def send(server, requests, expected, per_second=None):
    """Fails unless every response is a 200 that contains `expected`.

    At a fixed rate, latency counts from when a request was due, so a stall also counts for the requests behind it.
    """
    start = time.perf_counter()
    queue = enumerate(requests)
    latencies = []

    async def run_connection():
        reader, writer = await asyncio.open_connection("127.0.0.1", server.port)
        for index, request in queue:
            due = start + index / per_second if per_second else time.perf_counter()
            await asyncio.sleep(due - time.perf_counter())
            writer.write(request.encode())
            await asyncio.wait_for(check_response(reader, expected), TIMEOUT_SECONDS)
            latencies.append(time.perf_counter() - due)
        writer.close()

    async def run_all():
        await asyncio.gather(*(run_connection() for _ in range(CONNECTIONS)))

    try:
        asyncio.run(run_all())
    except (asyncio.TimeoutError, asyncio.IncompleteReadError) as error:
        raise Failure(f"no response from {server.process.args[0]}: {error!r}. {server.log_tail}") from error
    return Result(len(requests) / (time.perf_counter() - start), latencies)


async def check_response(reader, expected):
    head = (await reader.readuntil(b"\r\n\r\n")).decode()
    length = re.search(r"(?i)content-length: (\d+)", head)
    body = (await reader.readexactly(int(length[1]))).decode() if length else ""

    status = head.split()[1]
    if status != "200" or expected not in body:
        raise Failure(f"wrong response: expected {expected}, got HTTP {status} {body}")
