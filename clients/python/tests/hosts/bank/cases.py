"""Tests locks, runs and fenced transactions within Django's transactions."""

import asyncio
import threading
import uuid
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from contextvars import copy_context
from functools import partial
from unittest import mock

from asgiref.sync import async_to_sync, sync_to_async
from django.db import connection, connections, transaction
from django.test import TestCase, TransactionTestCase, override_settings

import leasehold.aio

from .models import Account, Rate
from .views import client

aio = leasehold.aio.connect(lazy=True)
CALLS = {"lock": "a", "try_lock": "a", "read_lock": "a", "write_lock": "a", "locks": ["a", "b"]}


def lock():
    with client.lock("a", wait=30) as hold:
        return hold.token


async def lock_async():
    async with aio.lock("a", wait=30) as hold:
        return hold.token


class Checks:
    databases = "__all__"

    def refused(self, text="Take the lock first.*guards_database=False"):
        return self.assertRaisesRegex(RuntimeError, text)


class Common(Checks):
    """Holds what is the same with and without the atomic blocks of TestCase."""

    def test_a_lock_outside_atomic_is_allowed(self):
        self.assertTrue(lock())
        self.assertTrue(async_to_sync(lock_async)())

    def test_each_lock_is_refused_in_atomic_on_any_alias(self):
        for alias in "default", "other":
            for call, name in CALLS.items():
                with self.subTest(call), transaction.atomic(alias), self.refused(f"'{alias}'. Take the lock first"):
                    getattr(client, call)(name).release()

    def test_a_block_without_a_savepoint_counts(self):
        with transaction.atomic(savepoint=False), self.refused():
            lock()

    def test_a_coroutine_that_the_transaction_waits_for_is_refused(self):
        with transaction.atomic(), self.refused():
            async_to_sync(lock_async)()

    def test_a_lock_that_guards_something_else_is_allowed(self):
        with transaction.atomic():
            for call, name in CALLS.items():
                with getattr(client, call)(name, guards_database=False) as hold:
                    hold.require()
            self.assertEqual(client.locked("a", guards_database=False)(lambda: 7)(), 7)

    def test_permits_leaders_and_further_blocks_of_a_hold_are_allowed(self):
        leading = threading.Event()

        def work(term):
            with client.lock("b"):
                leading.set()
            term.wait_for_risk()

        with client.lock("a") as hold, transaction.atomic(), hold, client.semaphore("p", 2), client.lead("l", work):
            self.assertTrue(leading.wait(30))

    def test_the_decorator_belongs_above_atomic(self):
        self.assertEqual(client.locked("a")(transaction.atomic(lambda: 7))(), 7)
        with self.refused("@client.locked above @transaction.atomic"):
            transaction.atomic(client.locked("a")(self.fail))()

    def test_an_earlier_lock_must_not_end_with_a_block_inside_atomic(self):
        hold = client.try_lock("a")
        with self.refused(), transaction.atomic(), hold:
            pass
        self.assertIsNone(client.holder("a"))

    def test_a_run_is_not_recorded_in_a_transaction_that_may_roll_back(self):
        run = uuid.uuid4().hex
        with client.lock("a") as hold:
            with transaction.atomic(), self.refused("inside the run's work"):
                hold.run_once(run, Account.objects.create)
            with transaction.atomic(), self.refused("inside the run's work"):
                async_to_sync(hold.run_once_async)(run, sync_to_async(Account.objects.create))
            self.assertIsNone(hold.run_once(run, transaction.atomic(Account.objects.create)))
        self.assertEqual(Account.objects.count(), 1)

    def test_a_run_that_guards_something_else_is_allowed(self):
        with transaction.atomic(), client.locks(["a"], guards_database=False) as holds:
            self.assertIsNone(holds["a"].run_once(uuid.uuid4().hex, list))

    def test_atomic_requests_need_an_exempt_view(self):
        with mock.patch.dict(connection.settings_dict, ATOMIC_REQUESTS=True):
            self.assertEqual(self.client.get("/own").status_code, 200)
            with self.refused("non_atomic_requests"), self.assertLogs("django.request"):
                self.client.get("/atomic")

    def test_a_fenced_transaction_is_refused_only_within_the_applications_block(self):
        with client.lock("a") as hold:
            with hold.transaction(connection):
                Account.objects.create()
            with transaction.atomic(), self.assertRaisesRegex(ValueError, "enclosing"), hold.transaction(connection):
                pass


class InTestCase(Common, TestCase):
    @classmethod
    def setUpTestData(cls):
        cls.token = lock()

    async def test_an_asynchronous_test_takes_locks(self):
        self.assertLess(await lock_async(), await sync_to_async(lock)())

    def test_captured_callbacks_take_locks(self):
        tokens = []
        with self.captureOnCommitCallbacks(execute=True), transaction.atomic():
            transaction.on_commit(lambda: tokens.append(lock()))
        self.assertGreater(tokens.pop(), self.token)

    def test_the_block_of_another_thread_counts(self):
        with ThreadPoolExecutor(1) as thread, self.refused():
            try:
                thread.submit(transaction.atomic(lock)).result(30)
            finally:
                thread.submit(connections.close_all)


class InSetUpTestData(Checks, TestCase):
    @classmethod
    def setUpTestData(cls):
        try:
            cls.outcome = str(transaction.atomic(lock)())
        except RuntimeError as e:
            cls.outcome = str(e)

    def test_the_applications_block_counts(self):
        self.assertIn("Take the lock first", self.outcome)


class InProduction(Common, TransactionTestCase):
    def test_nothing_is_sent_before_the_refusal(self):
        with leasehold.connect(lazy=True) as unused, transaction.atomic():
            with self.refused():
                unused.lock("a").release()
            self.assertFalse(unused._cores.get().cluster.is_connected)

    def test_a_lock_is_refused_without_autocommit(self):
        transaction.set_autocommit(False, "other")
        try:
            with self.refused("'other' has autocommit turned off"):
                lock()
        finally:
            transaction.set_autocommit(True, "other")
        self.assertTrue(lock())

    def test_the_setting_autocommit_counts_before_the_first_statement(self):
        settings = connections["default"].settings_dict
        with mock.patch.dict(settings, AUTOCOMMIT=False), ThreadPoolExecutor() as threads, self.refused():
            threads.submit(lock).result(30)

    def test_an_unused_database_without_autocommit_does_not_count(self):
        with mock.patch.dict(connections["other"].settings_dict, AUTOCOMMIT=False), ThreadPoolExecutor() as threads:
            self.assertTrue(threads.submit(lock).result(30))

    def test_a_lock_opens_no_connection(self):
        connections.close_all()
        lock()
        self.assertEqual([it.connection for it in connections.all()], [None] * 4)

    def test_callbacks_after_the_commit_take_locks(self):
        tokens = []
        with client.lock("account") as hold:
            for block in transaction.atomic(), hold.transaction(connection):
                with block:
                    transaction.on_commit(lambda: tokens.append(lock()))
        self.assertEqual(len(tokens), 2)

    def test_other_threads_and_tasks_are_outside_the_transaction(self):
        async def in_task():
            return await asyncio.create_task(lock_async())

        with transaction.atomic(), ThreadPoolExecutor() as threads:
            self.assertTrue(threads.submit(copy_context().run, lock).result(30))
            self.assertTrue(async_to_sync(in_task)())

    def test_sync_to_async_sees_only_its_own_transaction(self):
        async def main():
            async with aio.lock("account"):
                await sync_to_async(transaction.atomic(Account.objects.create))()
            with self.refused():
                await sync_to_async(transaction.atomic(lock))()
            await sync_to_async(lock)()
            await sync_to_async(connections.close_all)()

        asyncio.run(main())


class Router:
    def db_for_read(self, model, **hints):
        return "other" if model is Rate else "replica"

    def db_for_write(self, model, **hints):
        return "other" if model is Rate else "default"


@contextmanager
def fenced():
    with client.lock("account") as hold, hold.transaction(connection):
        yield hold


@override_settings(DATABASE_ROUTERS=[Router()])
class WithRouter(Checks, TransactionTestCase):
    def setUp(self):
        for alias in "default", "replica":
            Account.objects.using(alias).create(id=1)

    def test_a_fenced_transaction_reads_its_own_database(self):
        for _ in range(6):
            with fenced():
                account = Account.objects.get()
                account.balance += 1
                account.save()
        self.assertEqual(Account.objects.using("default").get().balance, 6)

    def test_other_reads_keep_their_route(self):
        Rate.objects.create(percent=3)
        with fenced(), ThreadPoolExecutor() as threads:
            self.assertEqual(Rate.objects.get().percent, 3)
            self.assertEqual(threads.submit(lambda: Account.objects.all().db).result(30), "replica")
        self.assertEqual(Account.objects.all().db, "replica")

    def test_a_write_through_another_alias_of_the_same_database_is_refused(self):
        def raw(sql):
            with connections["twin"].cursor() as cursor:
                cursor.execute(sql)

        twin = Account.objects.using("twin")
        for write in (
            partial(twin.create, balance=4),
            partial(twin.update, balance=4),
            twin.all().delete,
            partial(raw, "/* why */ WITH new AS (SELECT 4) UPDATE bank_account SET balance = (SELECT * FROM new)"),
        ):
            with self.assertRaisesRegex(leasehold.Error, "'twin' would be outside the fenced"), fenced():
                Account.objects.update(balance=1)
                write()
        self.assertEqual(Account.objects.using("default").get().balance, 0)

    def test_another_database_takes_writes(self):
        with fenced():
            Rate.objects.create(percent=3)
        self.assertEqual(Rate.objects.get().percent, 3)

    def test_another_alias_takes_writes_under_its_own_fence_and_after_the_commit(self):
        with fenced() as hold:
            with hold.transaction(connections["other"]):
                Rate.objects.create(percent=1)
                Account.objects.update(balance=1)
            transaction.on_commit(partial(Rate.objects.create, percent=2))
        Rate.objects.create(percent=3)
        self.assertEqual(Rate.objects.count(), 3)
