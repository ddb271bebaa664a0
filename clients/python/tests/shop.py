"""Runs the shop of the fault run "deploys" on Django's connections; see docs/internals/testing.md."""

import os
import signal
import sys
import threading
import time
from contextlib import suppress
from functools import partial
from urllib.parse import urlsplit

from django import db
from django.conf import settings

import leasehold

TTL = 3
GRACE_SECONDS = 8
BRIEF_SECONDS = 0.05
WATCHFUL_SECONDS = 4
BLOCKED_SECONDS = 5


def note(event: str) -> None:
    with open("journal", "a") as journal:
        journal.write(f"{os.environ['LEASE_CLIENT_NAME']} {event}\n")


def note_work(holds: dict[str, leasehold.Hold]) -> None:
    for lock, hold in holds.items():
        note(f"worked {lock} {hold.token}")


def instruction(work: str) -> bytes:
    """If the run has set a trap for this work, wait for its instruction."""
    try:
        os.remove(f"trap-{work}")
    except FileNotFoundError:
        return b"b"
    note(f"trapped {work}")
    return os.read(0, 1)


def block_if_trapped(_: leasehold.LockEvent) -> None:
    """Block for longer than the TTL, which must not cost any lock."""
    try:
        os.remove("trap-callback")
    except FileNotFoundError:
        return
    note("trapped callback")
    time.sleep(BLOCKED_SECONDS)


def step(work: str, holds: dict[str, leasehold.Hold]) -> None:
    note_work(holds)
    try:
        match instruction(work):
            case b"x":
                stop()
                sys.exit()
            case b"w":
                end = time.monotonic() + WATCHFUL_SECONDS
                while time.monotonic() < end:
                    for hold in holds.values():
                        hold.require()
                    time.sleep(BRIEF_SECONDS)
            case _:
                time.sleep(BRIEF_SECONDS)
    finally:
        note_work(holds)


def finish_run(work: str, lock: str, hold: leasehold.Hold) -> None:
    """Return normally even after a stop, so the client alone must prevent the record."""
    note(f"began {work} {hold.run_name}")
    with suppress(leasehold.LockLost):
        step(work, {lock: hold})
        note(f"finished {work} {hold.run_name}")


def ship(leader: leasehold.Hold, name: str) -> None:
    leader.require()
    try:
        with client.lock(name, ttl=TTL) as order:
            with order.transaction(db.connection) as tx, tx.cursor() as cursor:
                cursor.execute("INSERT INTO shipment DEFAULT VALUES")
            leader.require()
            step("order", {"leader": leader, name: order})
            note("finished order")
    except leasehold.LockLost as e:
        print(f"skipped {name}: {e}")


def count_shipments() -> int:
    """Read outside a transaction, where Django never replaces a broken connection."""
    with db.connection.cursor() as cursor:
        cursor.execute("SELECT count(*) FROM shipment")
        return cursor.fetchone()[0]


def lead(leader: leasehold.Hold) -> None:
    while True:
        number = count_shipments() % 3
        leader.require()
        step("choice", {"leader": leader})
        ship(leader, f"order-{number}")
        if number == 2:
            leader.run_once(leasehold.run_name("1s", zone="UTC"), partial(finish_run, "report", "leader", leader))
        time.sleep(0.2)


def pay_out(hold: leasehold.Hold) -> None:
    with hold.transaction(db.connection) as tx, tx.cursor() as cursor:
        cursor.execute("INSERT INTO job_run VALUES ('wages', %s) ON CONFLICT DO NOTHING", [hold.run_name])
        if cursor.rowcount == 1:
            cursor.execute("INSERT INTO payment VALUES (%s)", [hold.run_name])
    finish_run("payout", "payout", hold)


def schedule() -> None:
    while not stopping.wait(1 - time.time() % 1):
        run = leasehold.run_name("1s", zone="UTC")
        try:
            with client.lock("payout", ttl=TTL) as hold:
                hold.run_once(run, partial(pay_out, hold))
        except Exception as e:
            print(f"the payout has failed: {e!r}")
            # This thread is the application's, and so is the care for its connection.
            db.close_old_connections()


def stop() -> None:
    stopping.set()
    client.close(timeout=GRACE_SECONDS)


url = urlsplit(os.environ["DATABASE_URL"])
address = {"HOST": url.hostname, "PORT": url.port, "NAME": "test", "USER": "test"}
settings.configure(DATABASES={"default": {"ENGINE": "django.db.backends.postgresql", **address}})

stopping = threading.Event()
# The member's own address would bypass an outage.
with leasehold.connect(discover_members=False, on_lock=block_if_trapped) as client:
    signal.signal(signal.SIGTERM, lambda *_: stop())
    leadership = client.lead("leader", lead, ttl=TTL)
    threading.Thread(target=schedule).start()
    note("ready")
    leadership.wait()
