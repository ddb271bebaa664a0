"""Tests hold.transaction on each asynchronous stack."""

import asyncio
from contextlib import AsyncExitStack

import psycopg
import psycopg_pool
import pytest
import sqlalchemy.ext.asyncio as asynchronous
from sqlalchemy import orm
from stacks import DEPOSIT, ONE_CONNECTION, run_sql

import leasehold.aio


async def query(tx, sql):
    return await (tx.run_sync(run_sql, sql) if hasattr(tx, "run_sync") else tx.execute(sql))


async def stacks_of(database, engine, ends):
    maker = getattr(asynchronous, "async_sessionmaker", orm.sessionmaker)(engine, class_=asynchronous.AsyncSession)
    scoped = asynchronous.async_scoped_session(maker, asyncio.current_task)
    stacks = [engine, maker, maker(), scoped, leasehold.TransactionAdapter(engine.begin, query)]
    other = database.async_engine()
    ends.push_async_callback(other.dispose)
    contexts = [other.connect()]
    if database.is_postgres:
        contexts.append(await psycopg.AsyncConnection.connect(database.url))
        contexts.append(psycopg_pool.AsyncConnectionPool(database.url, min_size=1, open=False))
    return stacks + [await ends.enter_async_context(it) for it in contexts]


def test_only_undisturbed_work_commits_and_no_setting_stays(database, leasehold_sandbox, late_renewal):
    async def check(client, db):
        async with client.lock("account") as hold:
            with pytest.raises(TypeError, match="async with"), hold.transaction(db):
                pytest.fail("the work ran")
        with pytest.raises(leasehold.LockLost):
            async with client.lock("account") as hold, hold.transaction(db) as tx:
                await query(tx, DEPOSIT)
                leasehold_sandbox.lose("account")
                await asyncio.Event().wait()
        hold = await client.lock("account", ttl=60)
        with pytest.raises(leasehold.LockLost, match="was at risk"):
            async with hold.transaction(db) as tx:
                await query(tx, DEPOSIT)
                late_renewal(hold)
        async with hold.transaction(db) as tx:
            await query(tx, DEPOSIT)
        await hold.release()

    async def main():
        async with leasehold.aio.connect() as client, AsyncExitStack() as ends:
            engine = database.async_engine(**ONE_CONNECTION)
            ends.push_async_callback(engine.dispose)
            for count, db in enumerate(await stacks_of(database, engine, ends), 1):
                await check(client, db)
                assert database.balance == count, db
                async with engine.connect() as connection:
                    assert await query(connection, database.idle_query) == database.default_idle, db

    asyncio.run(main())
