"""Works through a short outage, and starts again after a long one."""

import time

import leasehold

with leasehold.connect() as client:
    while True:
        try:
            with client.lock("report", ttl=60) as hold:
                for page in [1, 2, 3]:
                    hold.require()
                    print("writing page", page)
                    time.sleep(1)  # Your work goes here.
            break
        except leasehold.LockLost:
            print("lost the lock")
print("done")
