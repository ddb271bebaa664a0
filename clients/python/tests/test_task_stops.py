"""Tests how a stop reaches the work of asyncio tasks."""

import asyncio
import sqlite3
from contextlib import asynccontextmanager, closing, suppress

import pytest

import leasehold.aio
from leasehold._runs import NamedRun

pytestmark = pytest.mark.usefixtures("leasehold_sandbox")


def run(scenario):
    async def main():
        async with leasehold.aio.connect(allow_unfenced_databases=True) as own:
            await asyncio.wait_for(scenario(own), 30)

    asyncio.run(main())


@pytest.mark.parametrize("swallowed", [(), asyncio.CancelledError])
def test_a_deposed_leader_stops_although_it_skips_a_lost_order(leasehold_sandbox, swallowed):
    async def scenario(own):
        with pytest.raises(leasehold.LockLost, match="lock job"):
            async with own.campaign("job", "me"):
                with suppress(leasehold.LockLost):
                    async with own.lock("order"):
                        leasehold_sandbox.lose("order")
                        leasehold_sandbox.lose("job")
                        with suppress(swallowed):
                            await asyncio.Event().wait()
                await asyncio.sleep(5)
                pytest.fail("the leader works on")
        assert not await own.holder("order")

    run(scenario)


def test_a_stop_cancels_no_record(client):
    async def scenario(own):
        leadership = own.lead("job", lambda hold: hold.run_once_async("run", leadership.close))
        await leadership

    run(scenario)
    assert client.get("job.once/runs")


def test_a_run_that_swallows_its_stop_is_not_recorded(client, caplog):
    async def scenario(own):
        async def job():
            await own.close()
            with suppress(asyncio.CancelledError):
                await asyncio.Event().wait()

        await own.lead("job", lambda hold: hold.run_once_async("run", job))

    run(scenario)
    assert not client.get("job.once/runs")
    assert "is not recorded: the work under lock job must stop: its leadership is closed" in caplog.text


@pytest.mark.parametrize("fails", [False, True])
def test_a_stop_waits_for_a_commit_or_rollback(fails):
    events = []

    async def scenario(own):
        @asynccontextmanager
        async def begin():
            with closing(sqlite3.connect(":memory:")) as db:
                try:
                    yield db
                finally:
                    await leadership.close()
                    await own.get("key")
                    events.append("ended")

        async def work(hold):
            adapter = leasehold.TransactionAdapter(begin, lambda db, sql: db.execute(sql).fetchall())
            with suppress(KeyError):
                async with hold.transaction(adapter):
                    events.append("worked")
                    if fails:
                        raise KeyError
            await asyncio.Event().wait()

        leadership = own.lead("job", work)
        await leadership

    run(scenario)
    assert events == ["worked", "ended"]


@pytest.mark.parametrize("start", [lambda it: it, asyncio.gather], ids=["same task", "child task"])
def test_a_close_does_not_cancel_the_clean_up_under_an_inner_lock(start):
    async def scenario(own):
        cleaned = []

        async def order():
            async with own.lock("order") as hold:
                try:
                    await leadership.close()
                    await asyncio.Event().wait()
                finally:
                    await own.close()
                    await hold.put("key", "value")
                    cleaned.append(True)

        leadership = own.lead("job", lambda _: start(order()))
        await leadership
        assert cleaned

    run(scenario)


def test_a_close_cancels_a_task_that_outlives_the_leader():
    async def scenario(own):
        tasks = []

        async def order():
            async with own.lock("order"):
                await own.close()
                await asyncio.Event().wait()

        async def work(_):
            tasks.append(asyncio.create_task(order()))
            try:
                await asyncio.Event().wait()
            finally:
                await own.get("key")

        await own.lead("job", work)
        with pytest.raises(leasehold.LockLost, match="closed"):
            await tasks[0]

    run(scenario)


@pytest.mark.parametrize("by_program", [False, True])
def test_only_the_program_cancels_the_rollback_of_a_child_task(leasehold_sandbox, by_program):
    events = []

    async def scenario(own):
        sibling = asyncio.create_task(asyncio.Event().wait())

        @asynccontextmanager
        async def begin():
            with closing(sqlite3.connect(":memory:")) as db:
                try:
                    yield db
                finally:
                    leasehold_sandbox.lose("job")
                    await asyncio.wait([sibling])
                    events.append("sibling stopped")
                    if by_program:
                        asyncio.current_task().cancel()
                    # A bare call does not suspend if the client's thread has already answered. A new task always does.
                    await asyncio.create_task(own.get("key"))
                    events.append("rolled back")

        async def child(hold):
            with suppress(leasehold.LockLost):
                async with hold.transaction(leasehold.TransactionAdapter(begin, lambda db, it: list(db.execute(it)))):
                    raise KeyError
            await asyncio.Event().wait()

        with pytest.raises(leasehold.LockLost):
            async with own.lock("job") as hold:
                await asyncio.gather(child(hold), sibling, return_exceptions=True)

    run(scenario)
    assert events == (["sibling stopped"] if by_program else ["sibling stopped", "rolled back"])


def test_a_risk_cancels_no_record_in_a_child_task(client, monkeypatch):
    record = NamedRun.record

    async def record_at_risk(named):
        lease = named._claim._lease
        lease._sent -= 0.7 * lease.ttl
        lease.changed.notify()
        await record(named)

    async def scenario(own):
        with pytest.raises(leasehold.LockLost, match="at risk"):
            async with own.lock("job", ttl=600) as hold:
                await asyncio.create_task(hold.run_once_async("run", lambda: asyncio.sleep(0)))
                await asyncio.Event().wait()

    monkeypatch.setattr(NamedRun, "record", record_at_risk)
    run(scenario)
    assert client.get("job.once/runs")


def test_only_the_holding_task_is_refused_its_lock():
    async def scenario(own):
        async with own.lock("job"):
            waiter = asyncio.ensure_future(own.lock("job"))
            assert not await own.try_lock("job")
            with pytest.raises(RuntimeError, match="not reentrant"):
                await own.lock("job")
        await (await waiter).release()

    run(scenario)


def test_blocking_work_in_place_of_a_coroutine_is_named(until, caplog):
    async def scenario(own):
        async with own.lock("job") as hold:
            with pytest.raises(TypeError, match="must return a coroutine"):
                await hold.run_once_async("run", lambda: None)
        own.lead("job", lambda _: 7)
        await asyncio.to_thread(until, lambda: "must return a coroutine, but returned int" in caplog.text)

    run(scenario)
