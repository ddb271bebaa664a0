"""Registers an instance of the service "web", and follows all its instances."""

import signal
import sys
import uuid

import leasehold

address = sys.argv[1] if len(sys.argv) > 1 else "10.0.0.7:8080"
with (
    leasehold.connect() as client,
    client.register("web", str(uuid.uuid4()), address, ttl=10),
    client.discover("web") as view,
):
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda *_: client.close(timeout=20))
    for instances in view:  # A mapping from each instance's ID to its address.
        print("web:", *sorted(instances.values()))
