"""Changes a balance in a transaction that a former holder cannot overlap or follow."""

import os
import time

import psycopg

import leasehold

with leasehold.connect() as client, psycopg.connect(os.environ["DATABASE_URL"]) as database:
    try:
        with client.lock("accounts") as hold, hold.transaction(database) as tx, tx.cursor() as cursor:
            cursor.execute("UPDATE accounts SET balance = balance + 100 WHERE id = 1")
            print("added 100")
            time.sleep(3)  # More reads and writes go here.
        print("committed")
    except leasehold.LockLost:
        print("lost the lock")
