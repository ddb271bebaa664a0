"""Tests several locks at once."""

import asyncio
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

import pytest

import leasehold
import leasehold.aio
from leasehold import _locks


@pytest.fixture
def threads():
    pool = ThreadPoolExecutor()
    yield pool
    # The close of the client ends a wait that a failed test has left.
    pool.shutdown(wait=False)


def test_names_are_taken_once_in_the_order_of_their_bytes(client):
    with client.locks(["😀", "b", "\uffee", "B", "b"]) as holds:
        assert [hold.name for hold in holds] == ["B", "b", "\uffee", "😀"]
        assert list(holds) == sorted(holds, key=lambda hold: hold.token)
        assert (len(holds), "b" in holds, holds["b"].token) == (4, True, client.holder("b").token)
        with pytest.raises(KeyError, match="lock c is not in"):
            holds["c"]
        with pytest.raises(RuntimeError, match="not reentrant"):
            client.locks(["a", "b"])
    assert not client.get_prefix("")


@pytest.mark.parametrize("names", ["ab", [], ["a", ""], ["a", 1], ["a", "\ud800"], ["a", *map(str, range(256))]])
def test_all_names_are_checked_before_the_first_wait(client, names):
    with client.lock("a"), pytest.raises((TypeError, ValueError)):
        client.locks(names, wait=0)


@pytest.mark.parametrize("wait", [0, 0.1])
def test_a_failed_call_has_released_its_locks(client, wait):
    with client.lock("b"):
        with pytest.raises(leasehold.NotAcquired, match="lock b"):
            client.locks(["a", "b"], wait=wait)
        assert not client.holder("a")


def test_all_locks_share_one_wait(client, threads, until):
    first, clock = client.lock("a"), _locks.clock
    with client.lock("b"):
        call = threads.submit(client.locks, ["a", "b"], wait=600, ttl=600)
        until(lambda: len(client.get_prefix("a/")) == 2)
        with mock.patch.object(_locks, "clock", lambda: clock() + 599):
            first.release()
            assert isinstance(call.exception(30), leasehold.NotAcquired)


def test_a_loss_during_the_wait_releases_all_and_begins_again(client, leasehold_sandbox, threads, until):
    with client.lock("c"):
        call = threads.submit(client.locks, ["a", "b", "c"])
        until(lambda: len(client.get_prefix("c/")) == 2)
        rival = threads.submit(client.locks, ["a", "b"])
        until(lambda: len(client.get_prefix("a/")) == 2)
        leasehold_sandbox.lose("a")
        rival.result(30).release()
    with call.result(30) as holds:
        assert holds["a"].require() > rival.result()["a"].token


@pytest.mark.parametrize(("lost", "other"), ["ab", "ba"])
def test_the_loss_of_any_lock_stops_all_work(client, leasehold_sandbox, threads, lost, other):
    with pytest.raises(leasehold.LockLost, match=f"lock {lost} is lost"), client.locks(["a", "b"]) as holds:
        waits = [threads.submit(it.wait_for_risk, 30) for it in (holds, holds[other])]
        leasehold_sandbox.lose(lost)
        assert all(wait.result() for wait in waits)
        for step in holds.require, holds[other].require, lambda: client.lock("inner"):
            with pytest.raises(leasehold.LockLost):
                step()
        assert client.holder(other)
    assert not client.holder(other)


def test_a_run_that_notices_the_loss_of_another_lock_is_not_recorded(client, leasehold_sandbox):
    with pytest.raises(leasehold.LockLost, match="not recorded"), client.locks(["a", "b"]) as holds:
        holds["a"].run_once("run", lambda: (leasehold_sandbox.lose("b"), holds.wait_for_risk(30)))


def test_the_last_block_of_a_hold_releases_it(client):
    with client.locks(["a", "b"]) as holds:
        with holds["a"]:
            pass
        holds.require()
        outlasting = holds["b"].__enter__()
    assert (client.holder("a"), client.holder("b").token) == (None, outlasting.require())
    outlasting.__exit__(None)
    assert not client.holder("b")


def test_a_close_ends_a_wait_and_keeps_the_locks_of_work(client, threads, until):
    own = leasehold.connect()
    with pytest.raises(leasehold.LockLost, match="closed"), own.locks(["b", "c"], ttl=600) as holds:
        call = threads.submit(own.locks, ["a", "b"], ttl=600)
        until(lambda: client.holder("a"))
        own.close()
        assert "closed" in str(call.exception(30))
        assert holds["c"].wait_for_risk(30) and client.holder("b") and client.holder("c")
    until(lambda: not client.get_prefix(""))


def test_a_task_is_cancelled_once_however_many_locks_are_lost(leasehold_sandbox):
    steps = []

    async def work():
        async with leasehold.aio.connect() as client, client.locks(["a", "b"]):
            try:
                leasehold_sandbox.lose("b")
                await asyncio.sleep(30)
            except asyncio.CancelledError:
                leasehold_sandbox.lose("a")
                await client.put("state", "saved")
                steps.append("cleaned up")
                raise

    with pytest.raises(leasehold.LockLost):
        asyncio.run(work())
    assert steps == ["cleaned up"]


def test_a_stop_of_the_enclosing_work_ends_the_wait(client, leasehold_sandbox, threads, until):
    def work():
        with client.lock("outer"):
            client.locks(["a", "b"], ttl=600)

    with client.lock("b"):
        call = threads.submit(work)
        until(lambda: client.holder("a"))
        leasehold_sandbox.lose("outer")
        assert isinstance(call.exception(30), leasehold.LockLost)
        until(lambda: len(client.get_prefix("")) == 1)
