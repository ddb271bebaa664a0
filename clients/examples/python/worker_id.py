"""Works under an ID from 0 to 31 that no other live worker has."""

import time

import leasehold


def take_id(client: leasehold.Client) -> tuple[int, leasehold.Hold]:
    while True:
        try:
            for number in range(32):
                if hold := client.try_lock(f"worker-id-{number}"):
                    return number, hold
            print("all IDs are taken")
        except leasehold.Unavailable:
            print("the cluster does not answer")
        time.sleep(1)


with leasehold.connect(lazy=True) as client:
    while True:
        worker_id, hold = take_id(client)
        try:
            with hold:
                while True:
                    hold.require()  # Check before each use of the ID.
                    print("working as", worker_id)  # Your work goes here.
                    hold.wait_for_risk(1)  # Sleeps for a second, or until the work must stop.
        except leasehold.LockLost:
            print("lost the ID", worker_id)
