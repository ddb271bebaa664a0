"""Opens each tested library in the form that the manual teaches, behind one interface for threads and tasks."""

import asyncio
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import AsyncExitStack, asynccontextmanager, closing, contextmanager, nullcontext
from functools import cache

import asyncpg
import django.db.models
import MySQLdb
import psycopg2.pool
import psycopg_pool
import sqlalchemy
import sqlalchemy.ext.asyncio as asynchronous
from models import Account
from sqlalchemy import orm
from stacks import ONE_CONNECTION, django_connections, run_sql

import leasehold
from leasehold._tasks import run_blocking


class Library:
    """Drives a blocking library. Connections use auto-commit where they can, so that a stray write is stored."""

    on_postgres = on_mysql = True
    run_loop = staticmethod(run_blocking)

    def __init__(self, database):
        self.database = database

    @classmethod
    def supports(cls, database):
        return cls.on_postgres if database.is_postgres else cls.on_mysql

    @classmethod
    def run(cls, database, program):
        async def main():
            async with AsyncExitStack() as ends:
                library = cls(database)
                library.db = await library.open(ends)
                await program(library)

        cls.run_loop(main())

    @asynccontextmanager
    async def transaction(self, hold, **options):
        with hold.transaction(self.db, **options) as tx:
            yield tx

    async def in_branch(self, work):
        with ThreadPoolExecutor(1) as thread:
            thread.submit(run_blocking, work).result()

    async def wait_for_close(self, until, is_closed):
        until(is_closed)

    async def query(self, tx, sql):
        return run_sql(tx, sql)

    async def read(self, tx):
        return (await self.query(tx, "SELECT balance FROM python_account WHERE id = 1"))[0][0]

    async def write(self, tx, balance):
        await self.query(tx, f"UPDATE python_account SET balance = {balance}")

    async def read_without_lock(self):
        with self.borrow() as connection:
            return await self.read(connection)


class AsyncLibrary(Library):
    run_loop = staticmethod(asyncio.run)

    def transaction(self, hold, **options):
        return hold.transaction(self.db, **options)

    async def in_branch(self, work):
        await asyncio.create_task(work)

    async def wait_for_close(self, until, is_closed):
        await asyncio.to_thread(until, is_closed)

    async def read_without_lock(self):
        async with self.borrow() as connection:
            return await self.read(connection)


class Psycopg2(Library):
    on_mysql = False

    async def open(self, ends):
        pool = psycopg2.pool.ThreadedConnectionPool(1, 1, self.database.url)
        ends.callback(pool.closeall)
        return pool

    @contextmanager
    def borrow(self):
        yield (connection := self.db.getconn())
        self.db.putconn(connection)


class Psycopg(Library):
    on_mysql = False

    async def open(self, ends):
        pool = psycopg_pool.ConnectionPool(self.database.url, min_size=1, kwargs={"autocommit": True})
        self.borrow = pool.connection
        return ends.enter_context(pool)


class AsyncPsycopg(AsyncLibrary):
    on_mysql = False

    async def open(self, ends):
        pool = psycopg_pool.AsyncConnectionPool(self.database.url, min_size=1, kwargs={"autocommit": True}, open=False)
        self.borrow = pool.connection
        return await ends.enter_async_context(pool)

    async def query(self, tx, sql):
        cursor = await tx.execute(sql)
        return await cursor.fetchall() if cursor.description else None


class Asyncpg(AsyncLibrary):
    on_mysql = False

    async def open(self, ends):
        pool = await ends.enter_async_context(asyncpg.create_pool(**self.database.options, min_size=1, max_size=1))
        self._pool, self.borrow = pool, pool.acquire

        @asynccontextmanager
        async def begin():
            async with pool.acquire() as connection, connection.transaction():
                yield connection

        return leasehold.TransactionAdapter(begin, self.query)

    async def query(self, tx, sql):
        return await tx.fetch(sql)

    async def wait_for_close(self, until, is_closed):
        # asyncpg's pool loses a connection that runs a statement between the server's last message and its close.
        await super().wait_for_close(until, lambda: is_closed() and self._pool.get_size() == 0)


class PyMySql(Library):
    on_postgres = False

    def connect(self):
        return self.database.connect(autocommit=True)

    async def open(self, ends):
        pool = sqlalchemy.pool.QueuePool(self.connect, pool_size=1, max_overflow=0)
        ends.callback(pool.dispose)
        return pool

    def borrow(self):
        return closing(self.db.connect())


class MySqlClient(PyMySql):
    def connect(self):
        return MySQLdb.connect(**self.database.options, autocommit=True)


@cache
def _django_accounts():
    class DjangoAccount(django.db.models.Model):
        id = django.db.models.IntegerField(primary_key=True)
        balance = django.db.models.IntegerField()

        class Meta:
            app_label = "bank"
            db_table = "python_account"

    return DjangoAccount.objects


class Django(Library):
    _setup = threading.Lock()

    async def open(self, ends):
        with self._setup:
            django.db.connections["default"] = django_connections(self.database)["default"]
            self._accounts = _django_accounts()
        return ends.enter_context(closing(django.db.connections["default"]))

    def borrow(self):
        return nullcontext(self.db)

    async def read(self, tx):
        return self._accounts.get(id=1).balance


class Engine(Library):
    async def open(self, ends):
        engine = self.database.engine(**ONE_CONNECTION)
        ends.callback(engine.dispose)
        self.borrow = engine.connect
        return engine


class Sessionmaker(Engine):
    async def open(self, ends):
        self.borrow = orm.sessionmaker(await super().open(ends))
        return self.borrow

    async def read(self, tx):
        return tx.get(Account, 1).balance

    async def write(self, tx, balance):
        tx.get(Account, 1).balance = balance
        tx.flush()


class AsyncEngine(AsyncLibrary):
    async def open(self, ends):
        # SQLAlchemy 1.4 can return a closed connection of asyncpg to its pool.
        engine = self.database.async_engine(pool_pre_ping=True, **ONE_CONNECTION)
        ends.push_async_callback(engine.dispose)
        self.borrow = engine.connect
        return engine

    async def query(self, tx, sql):
        return await tx.run_sync(run_sql, sql)


class AsyncSessionmaker(AsyncEngine):
    async def open(self, ends):
        sessionmaker = getattr(asynchronous, "async_sessionmaker", orm.sessionmaker)
        self.borrow = sessionmaker(await super().open(ends), class_=asynchronous.AsyncSession)
        return self.borrow

    async def read(self, tx):
        return (await tx.get(Account, 1)).balance

    async def write(self, tx, balance):
        (await tx.get(Account, 1)).balance = balance
        await tx.flush()


DRIVERS = [Psycopg2, Psycopg, AsyncPsycopg, Asyncpg, PyMySql, MySqlClient]
ALL = [*DRIVERS, Django, Engine, Sessionmaker, AsyncEngine, AsyncSessionmaker]
