"""Takes both the old lock and the new read-write lock: price_list_migration.py read|write"""

import sys
import time

import leasehold

action = sys.argv[1]
with leasehold.connect() as client:
    take = {"read": client.read_lock, "write": client.write_lock}[action]
    with client.lock("prices", wait=60) as old, take("prices-rw", wait=60) as new:
        old.require()
        new.require()
        print("starting to", action)
        time.sleep(0.5)  # Your work goes here.
    print("done")
