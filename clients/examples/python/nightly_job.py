"""Sends the invoices once a night, however many hosts start this program."""

import time

import leasehold


def send_invoices(hold: leasehold.Hold) -> None:
    print("sending the invoices of run", hold.run_name)
    time.sleep(3)  # Your work goes here. Call hold.require() before each step.


run = leasehold.run_name("day", start="23:30", zone="Europe/Berlin")
try:
    with leasehold.connect() as client, client.lock("invoices") as hold:
        earlier = hold.run_once(run, lambda: send_invoices(hold))
    print(f"skipped run {earlier.name}" if earlier else "done")
except leasehold.LockLost:
    print("lost the lock")
