"""Tests listing and breaking locks."""

import asyncio
from contextlib import ExitStack

import pytest

import leasehold.aio
from leasehold import _held_locks

SHAPES = {"lock": "{}/{:x}", "read": "{}/read/{:x}-0", "write": "{}/write/{:x}-0", "permit": "{}/{:x}-0"}


@pytest.fixture
def enqueue(client):
    """Adds keys to the queue of a lock. The value of each is its position."""
    with ExitStack() as leases:

        def enqueue(name, *kinds):
            for position, kind in enumerate(kinds):
                lease = leases.enter_context(client.lease(600))
                lease.put(SHAPES[kind].format(name, lease.id), str(position))

        yield enqueue


def describe(locks):
    return [
        (it.name, *("".join(h.name for h in part) for part in (it.holders, it.waiters, it.permits))) for it in locks
    ]


def test_each_queue_is_split_by_its_oldest_key(client, enqueue, requests):
    enqueue("job", "write", "read", "lock")
    enqueue("job-2", "read", "read", "write", "read")
    enqueue("job/part", "permit", "permit", "lock", "permit")
    enqueue("other", "lock", "lock")
    client.put("job/status", "no lock")
    requests.clear()
    jobs = [("job", "0", "12", ""), ("job-2", "01", "23", ""), ("job/part", "", "23", "01")]
    assert describe(client.held_locks()) == [*jobs, ("other", "0", "1", "")]
    assert len(requests) == 1
    assert describe(client.held_locks("job")) == jobs
    assert describe(client.held_locks("job/")) == jobs[2:]


def test_a_broken_lock_passes_to_the_next_waiter(client, until):
    async def main():
        async with leasehold.aio.connect(name="next") as own:
            waiting = asyncio.ensure_future(own.lock("job"))
            await asyncio.to_thread(until, lambda: client.held_locks()[0].waiters)
            (listed,) = await own.held_locks("job")
            assert (listed.holders, listed.waiters[0].name) == ((client.holder("job"),), "next")
            assert await own.break_lock("job")
            await (await waiting).release()

    hold = client.lock("job", ttl=600)
    asyncio.run(main())
    assert (hold.wait_for_risk(30), hold.state, client.break_lock("job")) == (True, "lost", False)


def test_a_late_break_spares_the_next_holder(client, monkeypatch):
    core = client._cores.get()
    with client.lock("job"):
        former = core.submit(lambda: _held_locks.find_oldest_rival(core.cluster, "job")).get()
    monkeypatch.setattr(_held_locks, "find_oldest_rival", lambda *_: asyncio.sleep(0, former))
    with client.lock("job") as hold:
        assert not client.break_lock("job")
        assert client.held_locks()[0].holders[0].token == hold.token
