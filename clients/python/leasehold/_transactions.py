"""Runs the block of a with statement in a fenced transaction."""

import asyncio
import threading
import warnings
from contextlib import AsyncExitStack
from types import TracebackType
from typing import Generic, Protocol, TypeVar

from ._claims import BaseClaim
from ._core import Core
from ._dbapi import DbApiStack
from ._django_stack import DjangoStack
from ._enclosing import OwnTransaction
from ._errors import Error, LockLost
from ._fence import FenceSteps
from ._idle import explain_idle_timeout, may_report_closed_connection
from ._locks import Claim
from ._members import log
from ._settings import Duration
from ._shield import finish_despite_stops
from ._stacks import ENCLOSING, LATE_CALL, AdapterStack, Stack, TransactionAdapter
from ._tasks import clock, run_blocking

T_co = TypeVar("T_co", covariant=True)


class Pool(Protocol[T_co]):
    def getconn(self) -> T_co: ...


class Engine(Protocol[T_co]):
    def connect(self) -> T_co: ...


class Session(Protocol):
    def in_transaction(self) -> bool: ...


def _stack_of(db: object) -> type[Stack]:
    if isinstance(db, TransactionAdapter):
        return AdapterStack
    if hasattr(db, "in_atomic_block"):
        return DjangoStack
    modules = ("sqlalchemy.engine", "sqlalchemy.orm", "sqlalchemy.ext.asyncio")
    if any(it.__module__.startswith(modules) for it in type(db).__mro__):
        from ._sqlalchemy import SqlAlchemyStack

        return SqlAlchemyStack
    return DbApiStack


class Transaction(Generic[T_co]):
    """Begins and fences a transaction for ``with`` or ``async with``, and commits it unless the lock was at risk."""

    def __init__(self, core: Core, claim: BaseClaim, locks: list[Claim], db: object, idle: Duration | None) -> None:
        self._core = core
        self._claim = claim
        self._locks = locks
        self._db = db
        self._idle = idle
        self._is_used = False
        self._has_work_ended = False
        self._ends = AsyncExitStack()

    async def _begin(self, is_blocking: bool) -> T_co:
        if self._is_used:
            raise RuntimeError("this transaction was used already; call hold.transaction again for each use")
        self._is_used = True
        self._began = clock()
        stack = self._stack = _stack_of(self._db)(self._db, is_blocking)
        fence = self._fence = FenceSteps(self._core, self._claim, self._locks, self._idle, stack.query, is_blocking)
        try:
            caller = threading.get_ident() if is_blocking else asyncio.current_task()
            self._refuse_nesting(caller, id(self._db))
            tx = await stack.begin(self._ends)
            if stack.source is not self._db:
                self._refuse_nesting(caller, id(stack.source))
            await fence.prepare(stack.restore_later)
            if fence.table:
                self._refuse_nesting(caller, fence.table)
            await fence.raise_fence()
            await fence.mark_transaction()
            await stack.after_fence()
            fence.require_no_risk()
            handle: T_co = stack.handle(tx, self._require_open)
        except BaseException as failure:
            await self._roll_back(failure)
            raise
        self._enclosing = OwnTransaction()
        return handle

    def _require_open(self) -> None:
        if self._has_work_ended:
            raise Error(LATE_CALL)
        self._fence.require_no_risk()

    def _refuse_nesting(self, caller: object, database: int | str) -> None:
        # On a second connection to the database, the caller would wait for its own fence.
        key = (caller, database)
        for lock in self._locks:
            if key in lock.transactions:
                raise ValueError(ENCLOSING)
            lock.transactions.add(key)
            self._ends.callback(lock.transactions.discard, key)

    async def _commit(self) -> None:
        try:
            self._fence.require_no_risk()
            await self._stack.before_commit()
            await self._fence.require_marked_transaction()
            await self._stack.before_end()
            # These statements may have waited for a long time.
            self._fence.require_no_risk()
        except BaseException as failure:
            await self._fail(failure)
            raise
        await finish_despite_stops(self._ends.aclose())

    async def _fail(self, failure: BaseException) -> None:
        try:
            if clock() - self._began >= self._fence.idle and may_report_closed_connection(failure):
                # If the transaction is still open, the error concerns another connection.
                await self._fence.require_marked_transaction()
        except Error:
            explain_idle_timeout(failure, self._fence.idle)
        finally:
            await self._roll_back(failure)

    async def _roll_back(self, failure: BaseException) -> None:
        try:
            # Even if the library suppresses the failure, the caller must learn that nothing was committed.
            await finish_despite_stops(self._ends.__aexit__(type(failure), failure, failure.__traceback__))
        except Exception as e:
            log.warning("the rollback failed, which is harmless only if the connection has ended: %r", e)
        # A long pause ends both the lock and the connection. Report the lost lock, which callers handle.
        if isinstance(failure, Exception) and not isinstance(failure, LockLost):
            self._fence.require_no_risk(cause=failure)

    def __enter__(self) -> T_co:
        return run_blocking(self._begin(is_blocking=True))

    def __exit__(
        self, kind: type[BaseException] | None, failure: BaseException | None, trace: TracebackType | None
    ) -> None:
        run_blocking(self.__aexit__(kind, failure, trace))

    async def __aenter__(self) -> T_co:
        return await self._begin(is_blocking=False)

    async def __aexit__(
        self, kind: type[BaseException] | None, failure: BaseException | None, trace: TracebackType | None
    ) -> None:
        self._has_work_ended = True
        self._enclosing.close()
        self._stack.after_work(has_failed=failure is not None)
        await (self._commit() if failure is None else self._fail(failure))

    def __del__(self) -> None:
        if not self._is_used:
            warnings.warn("hold.transaction had no effect; use with or async with", RuntimeWarning, stacklevel=2)
