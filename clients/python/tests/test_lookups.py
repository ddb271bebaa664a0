"""Tests how the client looks up names, with a fake name server and members that answer every probe."""

import asyncio
import socket
import threading
import unittest
from collections import defaultdict
from unittest import mock

from leasehold._attempts import Attempts
from leasehold._members import Members
from leasehold._probes import Probes, Report
from leasehold._settings import Settings
from leasehold._tasks import clock, within


async def until(condition):
    deadline = clock() + 10
    while not condition():
        assert clock() < deadline
        await asyncio.sleep(0.01)


def addresses(members):
    return [member.address for member in members.all]


class LookupTest(unittest.IsolatedAsyncioTestCase):
    def setUp(self):
        self.names = {"fast": ["a", "b", "c"], "slow": ["s"]}
        self.lookups = defaultdict(list)
        self.slow_answer = threading.Event()
        self.addCleanup(self.slow_answer.set)
        self.addCleanup(mock.patch.stopall)
        mock.patch("socket.getaddrinfo", self.look_up).start()
        mock.patch.object(Probes, "ask", return_value=Report("1-1", True, [])).start()

    def look_up(self, host, port, *_):
        self.lookups[host].append(clock())
        if host == "slow":
            self.slow_answer.wait()
        if host not in self.names:
            raise socket.gaierror("unknown name")
        return [(0, 0, 0, "", (address, port)) for address in self.names[host]]

    async def join(self, endpoints):
        members = Members(Settings(endpoints, {}))
        await within(10, members.join())
        return members

    async def test_a_request_leaves_an_address_as_soon_as_its_name_loses_it(self):
        members, asked = await self.join("fast"), []

        async def attempt(member):
            asked.append(member.address)
            if member.address != "new":
                await asyncio.Future()

        self.names["fast"] = ["a", "c", "new"]
        members.failed(members.current, "down")
        await within(10, Attempts(members).first_answer(attempt, patience=600))
        self.assertEqual((asked, addresses(members)), (["b", "new"], ["new", "c", "a"]))

    async def test_failures_share_one_lookup_a_second_and_its_failure_keeps_the_addresses(self):
        members = await self.join("fast")
        del self.names["fast"]
        for _ in range(5):
            members.failed(members.current, "down")
        await until(lambda: "unknown name" in members.problems())
        first, second = self.lookups["fast"]
        self.assertGreaterEqual(second - first, 1)
        self.assertEqual(addresses(members), ["a", "b", "c"])

    async def test_a_slow_name_delays_no_other_and_its_late_answer_counts(self):
        members = await self.join("slow,fast")
        self.names["fast"] = ["new"]
        members.failed(members.current, "down")
        await until(lambda: addresses(members) == ["new"])
        self.slow_answer.set()
        await until(lambda: "s" in addresses(members))
        self.assertEqual((members.current.address, len(self.lookups["slow"])), ("new", 1))
