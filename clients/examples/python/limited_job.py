"""Converts a video in at most two processes at a time."""

import time

import leasehold

with leasehold.connect() as client:
    try:
        with client.semaphore("converters", 2, wait=60) as hold:
            for track in ["picture", "sound"]:
                hold.require()
                print("converting the", track)
                time.sleep(0.5)  # Your work goes here.
        print("done")
    except leasehold.NotAcquired:
        print("all permits are taken")
    except leasehold.LockLost:
        print("lost the lock")
