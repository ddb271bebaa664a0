"""Tests the client's queue of calls, and what a lock costs."""

import asyncio
from collections import Counter
from unittest import mock

import pytest
from proxy import BehindProxy, Proxy, until
from servers import HANG

import leasehold.aio
from leasehold import _http, _turns, _writes
from leasehold._cluster import _CALLS_MAX
from leasehold._turns import Turns

# Enough to fill the queue many times over.
BURST = 100


def test_bursts_succeed_with_few_requests_and_the_close_revokes_each_lease(client, requests, monkeypatch):
    monkeypatch.setattr(_http, "_JUST_SECONDS", 600)

    async def burst(call, **expected):
        requests.clear()
        results = await asyncio.gather(*(call(str(key)) for key in range(BURST)))
        seen = Counter(name for name, _ in requests)
        assert seen >= Counter({name: BURST * each for name, each in expected.items()})
        # The first write on each connection needs a read.
        assert seen.total() <= BURST * sum(expected.values()) + 2 * _CALLS_MAX
        return results

    async def main():
        async with leasehold.aio.connect() as own:
            await burst(lambda key: own.put(key, key), put=1)
            assert await burst(own.get, range=1) == [str(key) for key in range(BURST)]
            assert all(await burst(own.delete, deleterange=1))
            async with own.lock("job", ttl=600) as hold:
                await burst(lambda key: hold.put("last", key), range=1, txn=1)
            leases = await burst(lambda _: own.lease(600), grant=1)
            await burst(lambda key: own.keep_key(key, "", ttl=600), grant=1, txn=1)
            requests.clear()
            # The close goes on for as long as the member answers.
            monkeypatch.setattr("leasehold._leadership.END_SECONDS", 0.01)
            monkeypatch.setattr("leasehold._claims.SILENCE_SECONDS", 0)
            monkeypatch.setattr("leasehold._kept_keys.SILENCE_SECONDS", 0)
        assert [name for name, _ in requests] == ["revoke"] * 2 * len(leases)

    asyncio.run(main())
    assert client.get_prefix("") == {"last": str(BURST - 1)}


def test_a_free_lock_takes_two_requests_and_few_tasks(client, requests):
    loop = client._cores.get()._inbox.loop
    with client.lock("opens the stream", ttl=600):
        requests.clear()
        with mock.patch.object(loop, "create_task", wraps=loop.create_task) as create_task:
            for _ in range(20):
                client.lock("job", ttl=600).release()
        assert [name for name, _ in requests] == ["acquire", "release"] * 20
        assert create_task.call_count // 20 <= 7


def test_calls_time_out_only_after_the_last_answer():
    now = 0

    async def main():
        nonlocal now
        turns = Turns(1, timeout=10)
        turn = await turns.take()
        waiters = [asyncio.create_task(turns.take()) for _ in range(10)]
        await asyncio.sleep(0)
        for waiter in waiters[:5]:
            with turn:
                now += 9
            turn = await waiter
            assert turn.deadline == now + 10
        now += 10
        turn.end()
        assert set(map(type, await asyncio.gather(*waiters[5:], return_exceptions=True))) == {TimeoutError}
        assert (await turns.take()).deadline == now + 10

    with mock.patch.object(_turns, "clock", lambda: now):
        asyncio.run(main())


def test_a_pause_of_the_client_fails_no_queued_call(monkeypatch):
    now = 0
    monkeypatch.setattr(_turns, "clock", lambda: now)
    monkeypatch.setattr(_turns, "_CHECK_SECONDS", 0)

    async def main():
        nonlocal now
        turns = Turns(1, timeout=10)
        turn, waiter = await turns.take(), asyncio.create_task(turns.take())
        await asyncio.sleep(0)
        now = 60
        for _ in range(5):
            await asyncio.sleep(0)
        turn.end()
        assert (await waiter).deadline == 70

    asyncio.run(main())


@pytest.mark.parametrize("has_turn", [False, True])
def test_a_cancelled_call_passes_its_turn_on(has_turn):
    async def main():
        turns = Turns(1, timeout=5)
        turn = await turns.take()
        cancelled, later = asyncio.create_task(turns.take()), asyncio.create_task(turns.take())
        await asyncio.sleep(0)
        for step in (turn.end, cancelled.cancel) if has_turn else (cancelled.cancel, turn.end):
            step()
        (await later).end()
        assert (turns._running, turns._queued) == (0, 0)

    asyncio.run(main())


class QueueTest(BehindProxy):
    async def fill_queue(self, client, waiting):
        self.proxy.rule = {"range": HANG}.get
        calls = [asyncio.ensure_future(client.get(self.name)) for _ in range(_CALLS_MAX + waiting)]
        for call in calls:
            self.addCleanup(call.cancel)
        await until(lambda: client._cores.get().cluster.turns._queued >= waiting)
        return calls

    async def test_locks_releases_and_renewals_pass_a_full_queue(self):
        client = await self.connect(self.proxy, timeout=600)
        lease = await client.lease(600)
        with mock.patch.object(_turns, "_QUEUED_MAX", 20):
            calls = await self.fill_queue(client, 20)
            async with client.lock(self.name, ttl=3, wait=30) as hold:
                for call in client.put(self.name, ""), client.lease(), hold.put(f"{self.name}.data", ""):
                    with self.assertRaisesRegex(leasehold.Refused, "queue is full: 20 calls"):
                        await call
                await until(lambda: self.proxy.seen["renewals"])
            await lease.release()
        self.assertEqual([self.proxy.seen[call] for call in ("release", "revoke", "put", "grant")], [1, 1, 0, 1])
        self.assertFalse(any(call.done() for call in calls))

    async def test_all_calls_fail_together_and_queued_writes_have_no_effect(self):
        client = await self.connect(self.proxy, timeout=2)
        self.proxy.rule = lambda call: HANG
        ends = await asyncio.gather(*(client.put(self.name, "") for _ in range(BURST)), return_exceptions=True)
        self.assertEqual((set(map(type, ends)), self.proxy.seen["put"]), ({leasehold.Unavailable}, 0))
        self.assertLess(self.proxy.seen["range"], BURST / 2)

    async def test_a_close_in_an_outage_does_not_wait_for_queued_revocations(self):
        client = await self.connect(self.proxy)
        leases = await asyncio.gather(*(client.lease(600) for _ in range(20)))
        self.proxy.rule = lambda call: HANG
        await asyncio.wait_for(client.close(), 30)
        self.assertEqual({lease.state for lease in leases}, {"lost"})

    async def test_lost_answers_hold_up_no_later_call_and_are_never_a_false_result(self):
        proxy = Proxy()
        client = await self.connect(proxy, timeout=600)
        proxy.rule = {"txn": HANG}.get
        with mock.patch.object(_writes, "SILENCE_SECONDS", 0.1):
            writes = [asyncio.ensure_future(client.put_if_missing(self.name, "")) for _ in range(_CALLS_MAX)]
            await until(lambda: proxy.seen["txn"] == _CALLS_MAX)
            self.assertIsNone(await asyncio.wait_for(client.get(self.name), 30))
        proxy.cut_off()
        ends = await asyncio.gather(*writes, return_exceptions=True)
        self.assertEqual((set(map(type, ends)), proxy.seen["txn"]), ({leasehold.OutcomeUnknown}, _CALLS_MAX))
