"""Reads prices together with other readers, or writes them alone: price_list.py read|write"""

import sys
import time

import leasehold

action = sys.argv[1]
with leasehold.connect() as client:
    take = {"read": client.read_lock, "write": client.write_lock}[action]
    with take("prices", wait=60) as hold:
        hold.require()
        print("starting to", action)
        time.sleep(0.5)  # Your work goes here.
    print("done")
