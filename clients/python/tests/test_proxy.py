"""Tests the client behind a proxy that delays, drops and answers requests, on the cluster at LEASE_CLIENT_ENDPOINTS."""

import asyncio
import time

from proxy import BehindProxy, Proxy, until
from servers import HANG

import leasehold
import leasehold.aio

BAD_GATEWAY = (502, {"message": "no upstream"})
NO_MEMORY = (429, {"error": "leasehold: the member has no memory for more", "code": 8})


class ProxyTest(BehindProxy):
    async def test_late_renewals_keep_a_lock_alive(self):
        hold = await (await self.connect(self.proxy, ports=5)).lock(self.name, ttl=6)
        self.proxy.rule = lambda call: 0.8
        with self.assertRaises(asyncio.TimeoutError):
            await asyncio.wait_for(hold.wait_for_risk(), 5)
        await hold.release()

    async def test_each_kind_of_request_takes_a_late_answer(self):
        async def use(late):
            proxy, name = Proxy(), f"{self.name}-{late}"
            proxy.rule = {late: 3.3}.get
            client = await self.connect(proxy, user="any", password="any")
            async with client.lock(name, ttl=60, wait=10) as hold:
                self.assertEqual((await client.holder(name)).token, hold.token)

        calls = ["status", "authenticate", "follow", "acquire", "range"]
        self.assertEqual(await asyncio.gather(*map(use, calls), return_exceptions=True), [None] * len(calls))

    async def test_a_waiter_keeps_its_place_when_its_acquire_arrives_twice(self):
        client = await self.connect(self.proxy)
        hold = await client.lock(self.name, ttl=60)
        self.proxy.rule = {"acquire": 3.3, "batch": 3.3}.get
        with self.assertRaises(leasehold.NotAcquired):
            await client.lock(self.name, ttl=60, wait=5)
        await hold.release()

    async def test_an_error_of_a_proxy_renews_nothing_and_is_named(self):
        client = await self.connect(self.proxy)
        hold = await client.lock(self.name, ttl=3)
        self.proxy.rule = lambda call: BAD_GATEWAY
        with self.assertRaisesRegex(leasehold.Unavailable, "502.*no upstream"):
            await client.lock(self.name, wait=2)
        self.assertNotEqual(hold.state, "alive")
        self.proxy.rule = lambda call: 0
        await hold.release()

    async def test_an_outage_that_begins_in_the_queue_is_not_reported_as_a_busy_lock(self):
        async def wait_in_outage(name, take):
            proxy = Proxy()
            client, rival = await self.connect(proxy), await self.connect(self.proxy)
            async with rival.lock(name, ttl=60):
                waiting = asyncio.ensure_future(take(client, name))
                entries = client._cores.get().locks.attempts
                while not any(entry.state == "QUEUED" for entry in list(entries.values())):
                    self.assertFalse((await asyncio.wait([waiting], timeout=0.01))[0])
                proxy.cut_off()
            with self.assertRaises(leasehold.Unavailable):
                await waiting

        await asyncio.gather(
            wait_in_outage(self.name, lambda client, name: client.lock(name, ttl=60, wait=4)),
            wait_in_outage(f"{self.name}-group", lambda client, name: client.locks([name], ttl=60, wait=4)),
        )

    async def test_a_wait_names_the_refusal_that_it_has_repeated(self):
        client = await self.connect(self.proxy)
        await (await client.lock(self.name)).release()
        for text in "too many requests", "no such Follow stream":
            refusal = (400, {"error": f"leasehold: {text}", "code": 9})
            self.proxy.rule = {"acquire": refusal, "batch": refusal}.get
            with self.assertRaisesRegex(leasehold.Unavailable, text):
                await client.lock(self.name, wait=1)

    async def test_a_limit_refuses_new_locks_and_leases_at_once(self):
        client = await self.connect(self.proxy)
        self.proxy.rule = {"acquire": NO_MEMORY, "grant": NO_MEMORY}.get
        for call in client.lock(self.name), client.lease(), client.register("web", "1", "a"):
            with self.assertRaisesRegex(leasehold.Refused, "memory"):
                await call
        self.assertEqual((self.proxy.seen["acquire"], self.proxy.seen["grant"]), (1, 2))

    async def test_a_holder_keeps_its_lock_if_a_limit_refuses_its_reconnect(self):
        async def reconnect(call):
            proxy = Proxy()
            hold = await (await self.connect(proxy)).lock(f"{self.name}-{call}", ttl=60)
            proxy.cut_off()
            proxy.rule, begun = {call: NO_MEMORY}.get, time.monotonic()
            await until(lambda: proxy.seen[call] >= 3 or hold.state != "alive")
            self.assertEqual(hold.state, "alive")
            self.assertGreater(time.monotonic() - begun, 1)
            await hold.release()

        with self.assertLogs("leasehold") as logs:
            await asyncio.gather(reconnect("follow"), reconnect("acquire"))
        self.assertEqual(["still held" in line and "memory" in line for line in logs.output], [True, True])

    async def test_a_view_reports_a_refused_watch(self):
        client = await self.connect(self.proxy)
        for reason in NO_MEMORY[1]["error"], "etcdserver: too many requests":
            self.proxy.seen.clear()
            self.proxy.rule = {"watch": (200, {"result": {"canceled": True, "cancel_reason": reason}})}.get
            with self.assertLogs("leasehold") as logs:
                async with client.view(self.name):
                    await until(lambda: logs.output or self.proxy.seen["watch"] > 1)
            self.assertIn(reason, logs.output[0])

    async def test_a_failed_acquire_leaves_the_stream_to_the_other_locks(self):
        client = await self.connect(self.proxy)
        async with client.lock(self.name):
            self.proxy.rule = lambda call: call == "acquire" and self.proxy.seen[call] == 2 and (503, "down")
            async with client.lock(self.name + "-other"):
                self.assertEqual(self.proxy.seen["follow"], 1)

    async def test_overlapping_waits_end_in_time_while_the_member_hangs(self):
        client = await self.connect(self.proxy)
        await (await client.lock(self.name)).release()
        self.proxy.rule = lambda call: HANG
        begun = time.monotonic()
        ends = await asyncio.gather(*(client.lock(self.name, wait=1) for _ in range(8)), return_exceptions=True)
        self.assertLess(time.monotonic() - begun, 2.5)
        self.assertEqual(set(map(type, ends)), {leasehold.Unavailable})

    async def test_only_the_first_short_wait_allows_the_timeout_for_its_answer(self):
        client = await self.connect(self.proxy)
        self.proxy.rule = {"acquire": 1.5}.get
        await (await client.lock(self.name, wait=0.01)).release()
        self.proxy.rule = {"acquire": 5}.get
        with self.assertRaises(leasehold.Unavailable):
            await client.lock(self.name, wait=0.01)

    async def test_each_call_of_a_lazy_client_reports_a_wrong_endpoint(self):
        self.proxy.rule = lambda call: BAD_GATEWAY
        async with leasehold.aio.connect(await self.endpoint(self.proxy), lazy=True, timeout=0.5) as client:
            with self.assertLogs("leasehold") as logs:
                client.lead(self.name, lambda hold: hold.wait_for_risk())
                for call in client.lock(self.name, wait=0.01), client.register("web", "1", "a"), client.view(""):
                    with self.assertRaisesRegex(leasehold.Unavailable, "502"):
                        await call
            self.assertEqual(["502" in line for line in logs.output], [True])

    async def test_a_write_is_repeated_only_if_it_had_no_effect(self):
        async def check(path, write):
            proxy, faults = Proxy(), [BAD_GATEWAY, HANG, (429, {"error": "etcdserver: too many requests", "code": 8})]
            client = await self.connect(proxy, timeout=4)
            proxy.rule = lambda call: call == path and faults and faults.pop(0)
            for cause in "502", "in time":
                with self.assertRaisesRegex(leasehold.OutcomeUnknown, cause):
                    await write(client)
            await write(client)
            self.assertEqual(proxy.seen[path], 4)

        async def check_outage():
            client = await self.connect(self.proxy, timeout=4)
            self.proxy.rule = lambda call: HANG
            with self.assertRaises(leasehold.Unavailable):
                await client.put(self.name, "value")
            self.assertEqual(self.proxy.seen["put"], 0)

        await asyncio.gather(
            check("put", lambda client: client.put(self.name, "value")),
            check("deleterange", lambda client: client.delete(self.name)),
            check_outage(),
        )

    async def test_a_close_leaves_the_outcome_of_a_sent_write_unknown(self):
        client, sent = await self.connect(self.proxy), asyncio.Event()
        self.proxy.rule = lambda call: call == "put" and (sent.set() or HANG)
        write = asyncio.create_task(client.put(self.name, "value"))
        await asyncio.wait_for(sent.wait(), 30)
        await client.close()
        with self.assertRaisesRegex(leasehold.OutcomeUnknown, "closed"):
            await write
