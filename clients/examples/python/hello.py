"""Connects to the cluster, and takes a lock."""

import leasehold

with leasehold.connect() as client, client.lock("hello") as hold:
    print("got token", hold.token)
