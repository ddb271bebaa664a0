"""Tests when the lock requests of a client move to the leader, and when they return, on fake members."""

import asyncio
import json
import time
import unittest
from collections import Counter
from contextlib import closing, suppress
from unittest import mock

from servers import DROP, HANG, listen, read_request

import leasehold.aio
from leasehold import _leader_search

DENIED = {"error": "etcdserver: permission denied", "code": 7}
LOCK_CALLS = ("follow", "acquire", "release")
BUSY = 10


class FakeMember:
    """Grants each lock. Its rule may give a delay of the answer in seconds, HANG, DROP, or an error."""

    def __init__(self, test, member_id):
        self.test, self.id = test, member_id
        self.rule = lambda call: 0
        self.seen = Counter()
        self.acquires = []
        self.streams = set()

    def header(self, call):
        return {"member_id": self.id, "raft_term": str(self.test.term)}

    def beat(self):
        for stream in self.streams:
            stream.write(json.dumps({"result": {"header": self.header("follow")}}).encode() + b"\n")

    async def serve(self, reader, writer):
        with closing(writer), suppress(OSError, EOFError, asyncio.CancelledError):
            while True:
                path_end, head, content = await read_request(reader)
                call = "probe" if b"history: none" in head else path_end
                body = json.loads(content)
                # Timing decides which requests share a batch, so each counts as a call, and gets its rule.
                calls = [kind for request in body["requests"] for kind in request] if call == "batch" else [call]
                self.seen.update(calls)
                action = next(filter(None, map(self.rule, calls)), 0)
                if action == HANG:
                    await reader.read()
                if action in (HANG, DROP):
                    return
                if isinstance(action, dict):
                    self._respond(writer, action)
                elif call == "follow":
                    return await self._follow(reader, writer)
                else:
                    # In steps, so that one pause of this process cannot use up the delay.
                    for _ in range(5 if action else 0):
                        await asyncio.sleep(action / 5)
                    self._respond(writer, self._answer(call, body))

    async def _follow(self, reader, writer):
        writer.write(b"HTTP/1.1 200 OK\r\n\r\n")
        self.streams.add(writer)
        try:
            self.beat()
            await reader.read()
        finally:
            self.streams.remove(writer)

    def _answer(self, call, body):
        if call == "batch":
            return {"responses": [{"status": self._answer(*it.popitem())} for it in body["requests"]]}
        if call == "acquire":
            self.acquires.append(body)
            return {"state": "HELD", "token": "7", "ttl": body["ttl"]}
        return {"header": self.header(call), "leader": self.test.leader_id}

    def _respond(self, writer, message):
        text = json.dumps(message)
        head = f"grpc-metadata-leasehold-history: {self.test.incarnation}\r\ngrpc-metadata-leasehold-has-leader: true"
        writer.write(f"HTTP/1.1 200 OK\r\n{head}\r\nContent-Length: {len(text)}\r\n\r\n{text}".encode())


class LeaderSearchTest(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self):
        asyncio.get_running_loop().set_debug(False)
        self.members = self.usual, self.second, self.third = [FakeMember(self, number) for number in "123"]
        self.incarnation, self.term, self.leader_id, self.skipped = "1-1", 1, self.third.id, 0
        clock = _leader_search.clock
        patch = mock.patch.multiple(_leader_search, clock=lambda: clock() + self.skipped, _DELAY_SECONDS_MAX=0)
        patch.start()
        self.addCleanup(patch.stop)
        self.addCleanup(asyncio.create_task(self.beat()).cancel)

    async def beat(self):
        while True:
            await asyncio.sleep(0.05)
            for member in self.members:
                if member.rule("heartbeat") != HANG:
                    member.beat()

    async def connect(self, members=None, **options):
        endpoints = [f"127.0.0.1:{await listen(self, member.serve)}" for member in members or self.members]
        self.client = await leasehold.aio.connect(endpoints, discover_members=False, **options)
        self.addAsyncCleanup(self.client.close)
        # A held lock keeps the stream open.
        self.kept = await self.client.lock("kept", ttl=600)

    async def lock(self):
        """Take and release a lock, and return the member that has got the acquire."""
        hold = await self.client.lock("free", ttl=600)
        lease = str(hold._claim.lease_id)
        await hold.release()
        return next(it for it in self.members if any(body["lease"] == lease for body in it.acquires[-2:]))

    async def take_locks(self, seconds, rate=BUSY):
        """Take locks for some seconds of the search's clock, and return the member of the last lock."""
        for _ in range(seconds):
            self.skipped += 1
            members = [await self.lock() for _ in range(rate)]
        return members[-1]

    async def outlast_pauses(self):
        """Stay busy beyond the times at which the client may search again, and return the member of the last lock."""
        await self.take_locks(7)
        self.skipped += 30
        return await self.take_locks(5)

    async def until(self, condition):
        async def poll():
            while not condition():  # noqa: ASYNC110
                await asyncio.sleep(0.01)

        await asyncio.wait_for(poll(), 30)

    async def await_move(self, member):
        deadline = time.monotonic() + 30
        while await self.take_locks(1) is not member:
            self.assertLess(time.monotonic(), deadline)

    async def search(self, count=1):
        """Stay busy until a search has begun."""
        deadline = time.monotonic() + 30
        while self.usual.seen["status"] < count:
            self.assertLess(time.monotonic(), deadline)
            await self.take_locks(1)

    def status_calls(self):
        return [member.seen["status"] for member in self.members]

    async def assert_only_locks_go_to(self, leader):
        before = [member.seen.copy() for member in self.members]
        await self.lock()
        await self.client.get("key")
        for member, seen in zip(self.members, before, strict=True):
            calls = member.seen - seen
            self.assertEqual(calls["range"], member is self.usual)
            self.assertEqual(any(calls[call] for call in LOCK_CALLS), member is leader)

    async def test_only_the_locks_follow_each_leader_and_a_holder_keeps_its_key(self):
        await self.connect()
        first = self.usual.acquires[0]
        for leader in self.third, self.second, self.usual:
            self.term, self.leader_id = self.term + 1, leader.id
            await self.await_move(leader)
            repeated = (first["lease"], "7")
            await self.until(lambda: repeated in [(it["lease"], it["token"]) for it in leader.acquires])  # noqa: B023
            await self.assert_only_locks_go_to(leader)
        self.assertEqual(self.kept.state, "alive")

    async def test_a_quiet_client_and_a_single_burst_stay(self):
        # With real time, the burst would fill two seconds on a slow machine.
        with mock.patch.object(_leader_search, "clock", lambda: self.skipped):
            await self.connect()
            await self.take_locks(5, rate=BUSY - 1)
            await self.take_locks(1, rate=5 * BUSY)
            await self.take_locks(5, rate=BUSY - 1)
        self.assertEqual(self.status_calls(), [0, 0, 0])

    async def test_a_client_with_many_locks_stays_until_it_has_released_them(self):
        await self.connect()
        holds = await asyncio.gather(*(self.client.lock(f"many-{i}", ttl=600) for i in range(32)))
        await self.take_locks(8)
        self.assertEqual(self.status_calls(), [0, 0, 0])
        await asyncio.gather(*(hold.release() for hold in holds))
        await self.await_move(self.third)

    async def test_an_idle_client_does_not_begin_at_its_former_leader(self):
        await self.connect()
        await self.await_move(self.third)
        await self.kept.release()
        self.skipped += 2
        self.assertIs(await self.lock(), self.usual)

    async def test_the_option_turns_the_search_off(self):
        await self.connect(prefer_leader=False)
        await self.take_locks(8)
        self.assertEqual(self.status_calls(), [0, 0, 0])

    async def test_a_client_with_one_endpoint_does_not_search(self):
        await self.connect([self.usual])
        await self.take_locks(8)
        self.assertEqual(self.status_calls(), [0, 0, 0])

    async def test_a_client_at_the_leader_or_without_its_endpoint_searches_once_in_each_term(self):
        self.leader_id = self.usual.id
        await self.connect()
        await self.search()
        await self.outlast_pauses()
        self.assertEqual(self.status_calls(), [1, 1, 1])
        self.term, self.leader_id = 2, "4"
        await self.search(2)
        await self.outlast_pauses()
        self.assertEqual(self.status_calls(), [2, 2, 2])
        self.assertEqual([member.seen["follow"] for member in self.members], [1, 0, 0])

    async def test_a_refused_or_failed_status_call_is_repeated_once_and_changes_nothing(self):
        self.usual.rule, self.second.rule, self.third.rule = ({"status": it}.get for it in (DROP, DENIED, DENIED))
        await self.connect()
        await self.search()
        await self.outlast_pauses()
        self.assertEqual(self.status_calls(), [2, 2, 2])
        await self.assert_only_locks_go_to(self.usual)

    async def test_a_leader_behind_a_slower_link_is_not_used(self):
        self.third.rule = {"status": 0.15}.get
        await self.connect()
        with mock.patch.object(_leader_search, "_COMPARISONS_MAX", 3):
            await self.search()
            await self.until(lambda: self.third.seen["status"] == 4)
            self.assertIs(await self.outlast_pauses(), self.usual)
        self.assertEqual(self.status_calls(), [4, 1, 4])

    async def test_a_balancer_that_sends_the_stream_to_a_follower_is_tried_once(self):
        self.third.header = lambda call: {"member_id": "2" if call == "follow" else "3", "raft_term": "1"}
        await self.connect()
        await self.search()
        await self.until(lambda: self.third.seen["follow"])
        self.assertIs(await self.outlast_pauses(), self.usual)
        self.assertEqual(self.third.seen["follow"], 1)

    async def test_a_leader_that_refuses_the_stream_fails_no_lock(self):
        self.third.rule = {"follow": DENIED}.get
        await self.connect()
        await self.search()
        await self.until(lambda: self.third.seen["follow"])
        await self.until(lambda: self.usual.seen["follow"] == 2)
        self.assertIs(await self.lock(), self.usual)
        self.assertEqual(self.kept.state, "alive")

    async def test_a_failed_leader_is_left_for_the_usual_member_and_tried_again_after_a_pause(self):
        await self.connect()
        for fault in DROP, HANG:
            await self.await_move(self.third)
            self.third.rule = lambda call, fault=fault: fault
            self.assertIs(await self.lock(), self.usual)
            self.third.rule, calls = lambda call: 0, self.status_calls()
            self.assertIs(await self.take_locks(10), self.usual)
            self.assertEqual(self.status_calls(), calls)
            await self.assert_only_locks_go_to(self.usual)

    async def test_a_failed_leader_is_the_last_choice_if_the_usual_member_fails_too(self):
        self.leader_id = self.second.id
        await self.connect()
        await self.await_move(self.second)
        self.second.rule = lambda call: DROP
        await self.lock()
        self.usual.rule = {"range": DROP}.get
        await self.client.get("key")
        self.assertEqual([member.seen["range"] for member in self.members], [1, 0, 1])

    async def test_a_silent_member_is_skipped_while_the_others_have_no_leader(self):
        def elect(call):
            is_electing = self.second.seen["range"] + self.third.seen["range"] <= 4
            return call == "range" and is_electing and {"error": "etcdserver: no leader", "code": 14}

        await self.connect()
        self.usual.rule, self.second.rule, self.third.rule = {"range": HANG}.get, elect, elect
        await self.client.get("key")
        self.assertEqual([member.seen["range"] for member in self.members], [1, 3, 2])

    async def test_a_holder_leaves_a_leader_whose_stream_is_silent(self):
        await self.connect()
        await self.await_move(self.third)
        self.third.rule = lambda call: HANG
        await self.until(lambda: self.usual.seen["follow"] == 2)
        self.assertIs(await self.lock(), self.usual)

    async def test_a_late_answer_of_the_leader_does_not_replace_the_usual_member(self):
        await self.connect()
        await self.await_move(self.third)
        hold = await self.client.lock("late", ttl=600)
        releases = self.usual.seen["release"]
        self.third.rule, self.usual.rule = {"release": 1.8}.get, {"release": HANG}.get
        await hold.release()
        self.assertEqual(self.usual.seen["release"], releases + 1, "it gets a copy before the leader answers")
        self.usual.rule = lambda call: 0
        await self.client.get("key")
        self.assertEqual([member.seen["range"] for member in self.members], [1, 0, 0])

    async def test_a_new_incarnation_ends_the_use_of_the_former_leader(self):
        await self.connect()
        await self.await_move(self.third)
        core, self.incarnation = self.client._cores.get(), "1-2"
        with self.assertLogs("leasehold"):
            await core.submit(core.cluster.members._survey)
        self.assertIs(await self.lock(), self.usual)
        # The new incarnation has the same Raft term.
        await self.await_move(self.third)
