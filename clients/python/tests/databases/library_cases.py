"""Implements the cases that each tested library must pass."""

import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

import pytest
from stacks import DEPOSIT, run_sql

import leasehold

HOLDERS = 4
CLOSED = "(?i)connection|gone away|inactivity|cannot switch to state"


class Cases:
    """Has one method for each line of library-cases.tsv."""

    def __init__(self, database, sandbox, until):
        self._database = database
        self._sandbox = sandbox
        self._until = until

    async def concurrent_deposits(self, library):
        start = threading.Barrier(HOLDERS, timeout=30)

        async def deposit_often(own):
            start.wait()
            for _ in range(100 // HOLDERS):
                await self._deposit(own)

        with ThreadPoolExecutor(HOLDERS) as threads:
            list(threads.map(lambda _: library.run(self._database, deposit_often), range(HOLDERS)))
        assert self._database.balance == 100

    async def paused_holder(self, library):
        hold = self._lock()
        with pytest.raises(leasehold.LockLost):
            async with library.transaction(hold, idle=1) as tx:
                balance = await library.read(tx)
                self._sandbox.lose("account")
                with ThreadPoolExecutor(1) as successor:
                    successor.submit(self._commit_as_successor, 500).result()
                assert hold.wait_for_risk(30)
                await library.write(tx, balance + 1)
        hold.release()
        assert self._database.balance == 500

    async def slow_work(self, library):
        failure = await self._lose_connection(library, idle=1, end=lambda _: None)
        assert "idle=" in str(failure)

    async def late_branch(self, library):
        with self._lock() as hold, pytest.raises(ZeroDivisionError):
            async with library.transaction(hold) as tx:
                await library.write(tx, 1)
                raise ZeroDivisionError
        self._commit_as_successor(500)
        with pytest.raises(Exception, match=r"transaction has ended|closed|same thread"):
            await library.in_branch(library.write(tx, 2))
        await self._deposit(library)
        assert self._database.balance == 501

    async def lost_connection(self, library):
        failure = await self._lose_connection(library, idle=60, end=self._database.end_session)
        assert "idle=" not in str(failure)

    async def loaded_before(self, library):
        assert await library.read_without_lock() == 0
        run_sql(self._database.admin, DEPOSIT)
        await self._deposit(library)
        assert self._database.balance == 2

    def _lock(self):
        return self._sandbox.client.lock("account", ttl=60)

    async def _deposit(self, library):
        with self._lock() as hold:
            async with library.transaction(hold) as tx:
                await library.write(tx, await library.read(tx) + 1)

    def _commit_as_successor(self, balance):
        with closing(self._database.connect()) as connection, self._lock() as hold, hold.transaction(connection):
            run_sql(connection, f"UPDATE python_account SET balance = {balance}")

    async def _lose_connection(self, library, idle, end):
        with self._lock() as hold, pytest.raises(Exception, match=CLOSED) as failure:
            async with library.transaction(hold, idle=idle) as tx:
                await library.write(tx, 100)
                ((session,),) = await library.query(tx, self._database.session_query)
                end(session)
                await library.wait_for_close(self._until, lambda: session not in self._database.open_sessions())
                await library.write(tx, 200)
        assert self._database.balance == 0
        await self._deposit(library)
        assert self._database.balance == 1
        return failure.value
