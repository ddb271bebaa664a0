"""Prints how many free locks a second a Python client takes and releases: bench.py leasehold|etcd3 HOST:PORT SECONDS"""

import asyncio
import sys
import time
from concurrent.futures import ThreadPoolExecutor

library, endpoint, seconds = sys.argv[1:]
NAMES = [f"python-{i}" for i in range(256)]
TTL = 3600  # python-etcd3 leaves each lease to expire, which would slow down a later measurement.
ends = []


async def with_leasehold():
    import leasehold.aio

    async def loop(name):
        while time.monotonic() < begun + float(seconds):
            async with client.lock(name, ttl=TTL):
                pass
            ends.append(time.monotonic())

    async with leasehold.aio.connect(endpoint) as client:
        await asyncio.gather(*map(loop, NAMES))


def with_etcd3():
    import etcd3

    def loop(name):
        while time.monotonic() < begun + float(seconds):
            with client.lock(name, ttl=TTL):
                pass
            ends.append(time.monotonic())

    client = etcd3.client(*endpoint.split(":"))
    with ThreadPoolExecutor(len(NAMES)) as threads:
        list(threads.map(loop, NAMES))


begun = time.monotonic()
asyncio.run(with_leasehold()) if library == "leasehold" else with_etcd3()
print(f"{len(ends) / (ends[-1] - ends[0]):.0f} locks/s, {time.process_time() * 1000 / len(ends):.2f} ms of CPU each")
