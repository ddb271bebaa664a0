"""Tests how a stop reaches the work of asyncio tasks."""

import asyncio
import sqlite3
from contextlib import asynccontextmanager, closing, suppress

import pytest

import leasehold.aio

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
