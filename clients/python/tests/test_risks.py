"""Tests that any risk fails guarded work, and that a hold outside such work recovers."""

import asyncio
import sqlite3
from contextlib import closing, contextmanager
from unittest import mock

import pytest

import leasehold.aio

GUARDS = {
    "lock": lambda client: client.lock("job", ttl=600),
    "read": lambda client: client.read_lock("job", ttl=600),
    "permit": lambda client: client.semaphore("job", 2, ttl=600),
    "group": lambda client: client.locks(["a", "b"], ttl=600),
    "lease": lambda client: client.lease(600),
}


@contextmanager
def at_risk(guard):
    lease = (guard["b"] if isinstance(guard, leasehold.Holds) else guard)._claim._lease
    with mock.patch.object(lease, "_sent", lease._sent - 0.7 * lease.ttl):
        yield


@pytest.mark.parametrize("kind", GUARDS)
def test_a_block_that_leaves_its_loop_for_a_risk_fails(client, kind):
    with pytest.raises(leasehold.LockLost, match="at risk"), GUARDS[kind](client) as guard:
        with at_risk(guard):
            assert guard.wait_for_risk(30)
        assert guard.state == "alive"
        with pytest.raises(leasehold.LockLost, match="was at risk"):
            guard.require()


@pytest.mark.parametrize("releases", [False, True])
def test_an_unnoticed_risk_fails_the_call(client, late_renewal, releases):
    @client.locked("job", ttl=600)
    def work():
        late_renewal(hold := leasehold.current_hold())
        if releases:
            hold.release()

    with pytest.raises(leasehold.LockLost, match="was at risk"):
        work()


def test_an_unnoticed_risk_fails_a_task(leasehold_sandbox, late_renewal):
    async def main():
        async with leasehold.aio.connect() as client, client.lock("job", ttl=600) as hold:
            late_renewal(hold)

    with pytest.raises(leasehold.LockLost, match="was at risk"):
        asyncio.run(main())


def test_a_risk_of_the_enclosing_work_fails_an_inner_block_and_its_run(client, late_renewal):
    def fails():
        return pytest.raises(leasehold.LockLost, match="lock outer was at risk")

    with fails(), client.lock("outer", ttl=600) as outer, fails(), client.lock("inner") as inner, fails():
        inner.run_once("run", lambda: late_renewal(outer))
    assert not client.get("inner.once/runs")


def test_a_hold_recovers_between_pieces_of_work(client, late_renewal):
    hold = client.lock("job", ttl=600)
    with pytest.raises(leasehold.LockLost, match="not recorded"):
        hold.run_once("run", lambda: (late_renewal(hold), hold.wait_for_risk(30), hold._claim.notice.wait(30)))
    assert hold.require()
    with hold:
        assert not hold.wait_for_risk(0) and not hold.wait_for_hand_over(0)
        assert hold.run_once("run", lambda: None) is None


@pytest.mark.parametrize("has_block", [False, True])
def test_no_hold_of_a_group_writes_after_another_is_lost(leasehold_sandbox, has_block):
    with leasehold.connect(allow_unfenced_databases=True) as client, closing(sqlite3.connect(":memory:")) as db:
        db.execute("CREATE TABLE paid (amount int)")
        holds = client.locks(["a", "b"])
        if has_block:
            holds.__enter__()
        with pytest.raises(leasehold.LockLost, match="lock b is lost"), holds["a"].transaction(db) as tx:
            tx.execute("INSERT INTO paid VALUES (1)")
            leasehold_sandbox.lose("b")
        with pytest.raises(leasehold.LockLost, match="lock b is lost"):
            holds["a"].put("a.last", "1")
        assert (db.execute("SELECT * FROM paid").fetchall(), client.get("a.last")) == ([], None)
        holds.release()
