"""Writes the report once a night, however many hosts start this program."""

import time

import leasehold


def write_report(hold: leasehold.Hold) -> None:
    print("writing the report of run", hold.run_name)
    time.sleep(3)  # Your work goes here. Call hold.require() before each step.


run = leasehold.run_name("day", start="23:30", zone="Europe/Berlin")
try:
    with leasehold.connect() as client, client.lock("report") as hold:
        earlier = hold.run_once(run, lambda: write_report(hold))
    print(f"skipped run {earlier.name}" if earlier else "done")
except leasehold.LockLost:
    print("lost the lock")
