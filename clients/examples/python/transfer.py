"""Moves money between two accounts while it holds the locks of both."""

import time

import leasehold

with leasehold.connect() as client:
    try:
        with client.locks(["accounts/bob", "accounts/alice"], wait=30) as holds:
            for hold in holds:
                print(f"holding {hold.name} with token {hold.token}")
            for step in ["debiting bob", "crediting alice"]:
                holds.require()
                print(step)
                time.sleep(1)  # Your work goes here.
        print("done")
    except leasehold.NotAcquired:
        print("a lock is busy")
    except leasehold.LockLost:
        print("lost a lock")
