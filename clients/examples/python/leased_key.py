"""Writes a key that exists only while this process is alive."""

import leasehold

try:
    with leasehold.connect() as client, client.lease(10) as lease:
        lease.put("workers/7", "idle")
        print("worker 7 is", client.get("workers/7"))
        lease.wait_for_risk()  # Your program works here.
        lease.require()
except leasehold.LockLost:
    print("lost the lease")
