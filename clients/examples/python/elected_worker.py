"""Works whenever this process is the leader."""

import signal
import sys

import leasehold


def schedule(hold: leasehold.Hold) -> None:
    try:
        while True:
            print("leading with token", hold.require())  # Your work goes here.
            hold.wait_for_risk(1)  # Sleeps for a second, or until the work must stop.
    finally:
        print("stopped leading")


for number in (signal.SIGINT, signal.SIGTERM):
    signal.signal(number, lambda *_: sys.exit())

with leasehold.connect() as client:
    print("campaigning")
    leadership = client.lead("scheduler", schedule)
    leadership.wait()
