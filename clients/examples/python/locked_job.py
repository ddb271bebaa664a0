"""Makes a backup in one process at a time."""

import time

import leasehold

with leasehold.connect() as client:
    try:
        with client.lock("backup", ttl=10, wait=30) as hold:
            for table in ["orders", "invoices", "customers"]:
                token = hold.require()
                print(f"copying {table} with token {token}")
                time.sleep(1)  # Your work goes here.
        print("done")
    except leasehold.NotAcquired:
        print("the lock is busy")
    except leasehold.LockLost:
        print("lost the lock")
