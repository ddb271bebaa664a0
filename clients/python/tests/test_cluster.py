"""Tests what is particular to Python, on the cluster at LEASE_CLIENT_ENDPOINTS. The conformance suite runs it."""

import asyncio
import contextlib
import contextvars
import ctypes
import os
import re
import subprocess
import sys
import tempfile
import unittest
import uuid
from datetime import timedelta
from functools import partial
from pathlib import Path
from unittest import mock

import leasehold
import leasehold.aio
from leasehold import _leases, _members

PACKAGE = Path(__file__).parent.parent
ENDPOINTS = os.environ["LEASE_CLIENT_ENDPOINTS"]


def suspended(seconds):
    """Moves the clock of the leases forward, as a suspension of the machine does."""
    clock = _leases.clock
    return mock.patch.object(_leases, "clock", lambda: clock() + seconds)


class BlockingTest(unittest.TestCase):
    def setUp(self):
        self.name = f"python-{uuid.uuid4()}"
        self.client = leasehold.connect(timeout=30)
        self.addCleanup(self.client.close)

    def test_a_held_gil_never_makes_a_lost_lock_look_held(self):
        with self.assertRaises(leasehold.LockLost), self.client.lock(self.name, ttl=2) as hold:
            ctypes.PyDLL(None).usleep(2_200_000)
            self.assertRaises(leasehold.LockLost, hold.require)
            self.assertTrue(hold.wait_for_risk(0))

    def test_a_lock_is_at_risk_before_it_is_lost_and_then_stays_lost(self):
        hold = self.client.lock(self.name, ttl=600)
        self.assertFalse(hold.wait_for_risk(0.01))
        with suspended(595):
            self.assertEqual(hold.state, "lost")
        self.assertEqual(hold.state, "lost")
        hold.release()
        hold = self.client.try_lock(self.name, ttl=600)
        with mock.patch.object(_leases.Lease, "renewed"), suspended(400):
            self.assertRaisesRegex(leasehold.LockLost, "at risk", hold.require)
        hold.release()

    def test_the_decorator_refuses_work_that_would_run_after_the_call(self):
        def rows():
            yield

        for function in (contextlib.contextmanager(rows), lambda: rows()):
            self.assertRaisesRegex(TypeError, "take the lock inside", self.client.locked(self.name)(function))

    def test_a_lazy_client_connects_for_as_long_as_its_caller_waits(self):
        join, failures = _members.Members.join, [leasehold.Unavailable()] * 3

        async def late(members):
            if failures:
                raise failures.pop()
            await join(members)

        with mock.patch.object(_members.Members, "join", late), leasehold.connect(lazy=True) as client:
            self.assertRaises(leasehold.Unavailable, client.try_lock, self.name)
            client.lock(self.name, wait=60).release()

    def test_no_run_starts_beside_itself_or_after_a_risk(self):
        with self.assertRaises(leasehold.LockLost), self.client.lock(self.name, ttl=600) as hold:
            self.assertRaisesRegex(
                RuntimeError, "in progress", hold.run_once, "a", lambda: hold.run_once("a", self.fail)
            )
            with mock.patch.object(_leases.Lease, "renewed"), suspended(400):
                contextvars.Context().run(self.client.try_lock, self.name + "-wakes-the-renewals", ttl=2).release()
                self.assertTrue(hold._claim.risk.wait(30))
            self.assertRaisesRegex(leasehold.LockLost, "take it again", hold.run_once, "a", self.fail)

    def test_a_forked_child_neither_holds_nor_releases(self):
        script = """if True:
            import os, sys, leasehold
            with leasehold.connect(timeout=30) as client, client.lock(sys.argv[1]) as hold:
                if not os.fork():
                    print("child:", hold.state, flush=True)
                    sys.exit()
                os.wait()
                print("parent:", hold.state, client.holder(sys.argv[1]).token == hold.token)
            """
        output = subprocess.check_output([sys.executable, "-B", "-c", script, self.name], cwd=PACKAGE, text=True)
        self.assertEqual(output, "child: lost\nparent: alive True\n")

    def test_many_locks_share_a_few_connections_and_the_close_releases_them(self):
        files = len(os.listdir("/dev/fd"))
        holds = [self.client.lock(f"{self.name}-{i}", ttl=60) for i in range(50)]
        self.assertLessEqual(len(os.listdir("/dev/fd")) - files, 7)
        self.client.close()
        self.assertEqual({hold.state for hold in holds}, {"lost"})
        self.assertRaisesRegex(leasehold.Error, "closed", self.client.lock, self.name)
        with leasehold.connect(timeout=30) as other:
            self.assertIsNone(other.holder(holds[-1].name))

    def test_the_close_leaves_a_lock_that_still_guards_work(self):
        with leasehold.connect(timeout=30) as other:
            with self.assertRaisesRegex(leasehold.LockLost, "closed"), self.client.lock(self.name, ttl=60) as hold:
                self.client.close()
                self.assertTrue(hold.wait_for_risk(0))
                self.assertEqual(other.holder(self.name).token, hold.token)
            self.assertIsNone(other.holder(self.name))

    def test_a_view_yields_each_change_until_it_is_closed(self):
        with self.client.discover(self.name) as view:
            values = iter(view)
            self.assertEqual(next(values), {})
            with self.client.register(self.name, "1", "a:80"):
                self.assertEqual(next(values), {"1": "a:80"})
            self.assertEqual(next(values), {})
        self.assertEqual(list(values), [])

    def test_a_released_hold_guards_no_work(self):
        with self.client.lock(self.name) as hold:
            pass
        with self.assertRaisesRegex(leasehold.LockLost, "released"), hold:
            self.fail("the block ran")

    def test_a_dropped_hold_is_reported_and_stays(self):
        with self.assertWarnsRegex(ResourceWarning, self.name):
            token = self.client.lock(self.name, ttl=timedelta(minutes=1), wait=timedelta(seconds=30)).token
        self.assertEqual(self.client.holder(self.name).token, token)

    def test_the_decorator_names_the_lock_by_arguments_and_refuses_work_that_would_run_later(self):
        async def later():
            self.fail("it ran")

        locked = self.client.locked(self.name + "-{order}")
        self.assertEqual(locked(lambda order=7: leasehold.current_hold().name)(), self.name + "-7")
        self.assertRaises(leasehold.Error, leasehold.current_hold)
        self.assertRaisesRegex(TypeError, "generator", locked, lambda order: (yield))
        self.assertRaisesRegex(TypeError, "without the lock", locked(lambda order: later()), 7)

    def test_a_ttl_that_looks_like_milliseconds_is_refused_and_a_unit_is_accepted(self):
        client, name = self.client, self.name
        calls = [client.lock, client.locked, lambda it, ttl: client.lease(ttl), partial(client.keep_key, value="")]
        for call in [*calls, partial(client.lead, work=self.fail)]:
            self.assertRaisesRegex(ValueError, '"30000ms" or "30000s"', call, name, ttl=30000)
            self.assertRaisesRegex(ValueError, "needs a unit", call, name, ttl="30")
        given = {3600: 3600, timedelta(seconds=5000): 5000, "30000ms": 30, "1000s": 1000, "20m": 1200, "1.1h": 3960}
        for ttl, seconds in given.items():
            with client.lock(name, ttl=ttl, wait="30s") as hold:
                self.assertEqual(hold._claim.ttl, seconds)

    def test_a_name_loses_its_line_ends(self):
        with leasehold.connect(name="web\n3\r\n") as client, client.lock(self.name):
            self.assertEqual(client.holder(self.name).name, "web 3")

    def test_a_refusal_has_the_clusters_text(self):
        self.assertRaisesRegex(leasehold.Refused, "needs a value", self.client.campaign, self.name, "")

    def test_the_readme_works_with_the_wheel(self):
        readme = (PACKAGE / "README.md").read_text("utf-8")
        with tempfile.TemporaryDirectory() as home:
            wheel = subprocess.check_output([sys.executable, PACKAGE / "backend.py", home], text=True).strip()
            examples = re.findall(r"```python\n(import .*?)```", readme, re.DOTALL)[:2]
            for example, line in zip(examples, ["backup orders", "leading with token"], strict=True):
                command = [sys.executable, "-u", "-c", re.sub('"127.0.0.1:.*?"', repr(ENDPOINTS), example)]
                with subprocess.Popen(command, cwd=home, env={"PYTHONPATH": wheel}, stdout=subprocess.PIPE) as run:
                    self.assertRegex(run.stdout.readline().decode(), rf"^{line} \d+$")
                    run.terminate()


class AsyncioTest(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self):
        self.name = f"python-{uuid.uuid4()}"
        self.client = await leasehold.aio.connect(timeout=30)
        self.addAsyncCleanup(self.client.close)

    async def test_the_task_is_cancelled_when_the_lock_is_at_risk(self):
        with self.assertRaises(leasehold.LockLost):
            async with self.client.lock(self.name, ttl=600):
                with suspended(600):
                    await asyncio.Event().wait()
        self.assertIsNone(await self.client.holder(self.name))

    async def test_a_cancelled_waiter_leaves_the_queue_and_a_release_cancels_nothing(self):
        async with self.client.lock(self.name) as hold:
            waiter = asyncio.ensure_future(self.client.lock(self.name, ttl=600))
            self.assertIsNone(await self.client.try_lock(self.name))
            waiter.cancel()
            with self.assertRaises(asyncio.CancelledError):
                await waiter
            await hold.release()
            await hold.wait_for_risk()
        async with self.client.lock(self.name, wait=30) as later:
            self.assertGreater(later.require(), hold.token)

    @unittest.skipUnless(hasattr(asyncio.Task, "cancelling"), "needs Python 3.11")
    async def test_a_cancelled_run_is_not_recorded_although_it_returns(self):
        async def work():
            asyncio.current_task().cancel()
            with contextlib.suppress(asyncio.CancelledError):
                await asyncio.Event().wait()

        async with self.client.lock(self.name) as hold:
            with self.assertRaisesRegex(leasehold.LockLost, "not recorded"):
                await asyncio.create_task(hold.run_once_async("run", work))
            self.assertIsNone(await hold.run_once_async("run", lambda: asyncio.sleep(0)))

    async def test_a_risk_cancels_each_task_that_shares_a_hold(self):
        hold, entered = await self.client.lock(self.name, ttl=600), asyncio.Queue()

        async def work():
            async with hold:
                entered.put_nowait(None)
                await asyncio.Event().wait()

        both = asyncio.gather(work(), work(), return_exceptions=True)
        await asyncio.gather(entered.get(), entered.get())
        with suspended(600):
            self.assertEqual(list(map(type, await both)), [leasehold.LockLost] * 2)

    async def test_the_result_of_a_call_serves_one_use(self):
        lock = self.client.lock(self.name)
        async with lock:
            with self.assertRaisesRegex(RuntimeError, "call the client again"):
                await lock
        self.assertIsNone(await self.client.holder(self.name))

    async def test_a_request_cancels_a_leader_and_only_notifies_the_holder_of_a_lock(self):
        with self.assertRaisesRegex(leasehold.LockLost, "handed over: deploy"):
            async with self.client.campaign(self.name, "me"):
                await self.client.hand_over(self.name, reason="deploy")
                await asyncio.Event().wait()
        with self.assertRaisesRegex(leasehold.Refused, "not held"):
            await self.client.hand_over(self.name)
        async with self.client.lock(self.name) as hold:
            _, request = await asyncio.gather(self.client.hand_over(self.name, within=600), hold.wait_for_hand_over())
            self.assertEqual((request.within, hold.require()), (600, hold.token))

    async def test_a_forgotten_await_is_reported(self):
        with self.assertWarnsRegex(RuntimeWarning, f"lock {self.name} was never awaited"):
            self.client.lock(self.name)

    async def test_an_observer_sees_the_leader(self):
        async with self.client.campaign(self.name, "me") as term, self.client.observe(self.name) as view:
            self.assertEqual(await anext(aiter(view)), leasehold.Leader("me", term.token))
