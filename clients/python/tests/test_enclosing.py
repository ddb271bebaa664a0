"""Tests locks and runs inside hold.transaction."""

import asyncio
import sqlite3
from concurrent.futures import ThreadPoolExecutor
from contextlib import asynccontextmanager, closing, suppress
from contextvars import Context, copy_context

import pytest

import leasehold.aio

CALLS = [("lock", "b"), ("try_lock", "b"), ("read_lock", "b"), ("write_lock", "b"), ("locks", ["b", "c"])]


@pytest.fixture
def db(leasehold_sandbox, monkeypatch):
    monkeypatch.setenv("LEASE_CLIENT_ALLOW_UNFENCED_DATABASES", "true")
    with closing(sqlite3.connect(":memory:", check_same_thread=False)) as db:
        yield db


@pytest.fixture
def hold(db):
    with leasehold.connect() as client, client.lock("a") as hold:
        yield hold


@pytest.fixture
def async_db(db):
    @asynccontextmanager
    async def begin():
        yield db

    return leasehold.TransactionAdapter(begin, lambda tx, sql: tx.execute(sql))


def refused():
    return pytest.raises(RuntimeError, match=r"commit of the enclosing hold\.transaction.*guards_database=False")


@pytest.mark.parametrize(("call", "name"), CALLS)
def test_a_new_lock_is_refused_unless_it_guards_something_else(client, hold, db, call, name):
    with hold.transaction(db):
        with refused():
            getattr(client, call)(name).release()
        getattr(client, call)(name, guards_database=False).release()
    getattr(client, call)(name).release()


@pytest.mark.parametrize(("call", "name"), CALLS)
def test_a_task_is_refused_too(hold, async_db, call, name):
    async def main():
        async with leasehold.aio.connect() as client:
            async with hold.transaction(async_db):
                with refused():
                    await (await getattr(client, call)(name)).release()
                await (await getattr(client, call)(name, guards_database=False)).release()
            await (await getattr(client, call)(name)).release()

    asyncio.run(main())


def test_the_decorator_is_refused_for_functions_and_coroutines(client, hold, db):
    with hold.transaction(db):
        with refused():
            client.locked("b")(lambda: None)()
        with refused():
            asyncio.run(client.locked("b")(asyncio.sleep)(0))
        assert asyncio.run(client.locked("b", guards_database=False)(asyncio.sleep)(0, 7)) == 7


def test_a_run_is_refused_and_stays_due(hold, db):
    with hold.transaction(db):
        with refused():
            hold.run_once("run", list)
        with refused():
            asyncio.run(hold.run_once_async("run", lambda: asyncio.sleep(0)))
    assert hold.run_once("run", list) is None


def test_a_failed_transaction_encloses_nothing(client, hold, db):
    with suppress(KeyError), hold.transaction(db):
        raise KeyError
    assert client.locked("b")(lambda: 7)() == 7


def test_threads_and_tasks_that_the_transaction_starts_are_outside_it(client, hold, db, async_db):
    async def main():
        async with hold.transaction(async_db):
            return await asyncio.create_task(client.locked("b")(asyncio.sleep)(0, 7))

    assert asyncio.run(main()) == 7
    with hold.transaction(db), ThreadPoolExecutor() as threads:
        assert threads.submit(copy_context().run, client.locked("b")(lambda: 7)).result(30) == 7


def test_a_pools_thread_serves_other_requests_while_a_dependency_keeps_its_transaction(client, hold, db):
    block = hold.transaction(db)
    Context().run(block.__enter__)
    assert client.locked("b")(lambda: 7)() == 7
    Context().run(block.__exit__, None, None, None)
