"""Prints the keys under a prefix, at the start and whenever they change."""

import leasehold

with leasehold.connect() as client, client.view("workers/") as view:
    for workers in view:
        print("workers:", len(workers))
        for key, value in workers.items():
            print(key, "=", value)
