"""Records in Prometheus how long locks are awaited and held."""

from prometheus_client import Histogram, generate_latest

import leasehold

waits = Histogram("lock_wait_seconds", "Time spent waiting for a lock", ["lock", "outcome"])
holds = Histogram("lock_held_seconds", "Time for which a lock was held", ["lock", "outcome"])


def record(event: leasehold.LockEvent) -> None:
    lock = event.name.split("-")[0]  # One time series for all orders.
    waits.labels(lock, event.outcome).observe(event.waited)
    if event.held is not None:
        holds.labels(lock, event.outcome).observe(event.held)


with leasehold.connect(on_lock=record) as client, client.lock("order-42"):
    client.try_lock("order-42")  # Fails, because the lock is taken.

print(generate_latest().decode())  # A service serves this text at /metrics.
