"""Tests what stops the work of a holder, and what keeps it from committing."""

import sqlite3
from contextlib import closing

import pytest

import leasehold


def test_require_keeps_failing_after_a_risk_within_a_run(client, late_renewal):
    paid, hold = [], client.lock("job", ttl=60)
    with pytest.raises(leasehold.LockLost):
        hold.run_once("run", lambda: (late_renewal(hold), hold.require(), paid.append(100)))
    assert hold.require() and not paid


def test_the_work_reads_the_name_of_its_run(client):
    names = []
    with client.lock("job") as hold:
        hold.run_once("monday", lambda: names.append(hold.run_name))
        assert (names, hold.run_name) == (["monday"], None)


def test_max_hold_stops_the_work_and_releases_after_it(client):
    with pytest.raises(leasehold.LockLost, match="max_hold"), client.lock("job", ttl=600, max_hold=0.5) as hold:
        assert hold.wait_for_risk(30) and hold.state == "lost"
        assert client.holder("job").token == hold.token
    assert not client.holder("job")


def test_max_hold_frees_the_lock_of_work_that_hangs(client, until):
    with pytest.raises(leasehold.LockLost, match="max_hold"), client.lock("job", ttl=2, max_hold=0.3):
        until(lambda: not client.holder("job"))


@pytest.mark.parametrize("level", ["", None])
def test_sqlite_needs_the_setting_and_checks_the_hold(client, late_renewal, monkeypatch, level):
    with closing(sqlite3.connect(":memory:", isolation_level=level)) as db:
        db.execute("CREATE TABLE paid (amount int)")
        refused = pytest.raises(ValueError, match="allow_unfenced_databases")
        with client.lock("job") as hold, refused, hold.transaction(db):
            pytest.fail("the work ran")
        monkeypatch.setenv("LEASE_CLIENT_ALLOW_UNFENCED_DATABASES", "true")
        with leasehold.connect() as lenient:
            hold = lenient.lock("job", ttl=60)
            with hold.transaction(db) as tx:
                tx.execute("INSERT INTO paid VALUES (1)")
            with pytest.raises(leasehold.LockLost), hold.transaction(db) as tx:
                tx.execute("INSERT INTO paid VALUES (2)")
                late_renewal(hold)
        assert db.execute("SELECT amount FROM paid").fetchall() == [(1,)]
