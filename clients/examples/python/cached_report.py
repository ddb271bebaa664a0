"""Computes a missing cache entry in one process, while the other processes wait for the result."""

import time

import leasehold


def compute_report() -> str:
    print("computing the report")
    time.sleep(1)  # The expensive query goes here.
    return "42 orders"


def report(client: leasehold.Client) -> str:
    if (cached := client.get("cache/report")) is not None:
        return cached
    with client.lock("compute-report", wait=30) as hold:
        # The previous holder may have stored the report while this process was waiting.
        if (cached := client.get("cache/report")) is not None:
            return cached
        computed = compute_report()
        hold.require()
        client.put("cache/report", computed, ttl=60)
        return computed


with leasehold.connect() as client:
    print(report(client))
