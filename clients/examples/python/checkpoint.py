"""Imports three batches, and stores its position where no former holder can overwrite it."""

import time

import leasehold

try:
    with leasehold.connect() as client, client.lock("import") as hold:
        last = int(client.get("import.position") or "0")
        for batch in range(last + 1, last + 4):
            print("importing batch", batch)
            time.sleep(1)  # Your work goes here.
            hold.put("import.position", str(batch))
except leasehold.LockLost:
    print("lost the lock")
