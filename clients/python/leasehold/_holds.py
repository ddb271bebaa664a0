"""Offers a held lock to threads and to tasks."""

from __future__ import annotations

import asyncio
import inspect
from collections.abc import Awaitable, Callable
from typing import Any, TypeVar, overload

from ._core import Core
from ._errors import LockLost
from ._fence import Fence
from ._guards import AsyncGuard, BlockingGuard, Guard
from ._locks import Claim, HandOver
from ._runs import NamedRun, RecordedRun, current_run
from ._settings import Duration, seconds_of
from ._sql import Connection
from ._stacks import TransactionAdapter
from ._transactions import Engine, Pool, Session, Transaction

T = TypeVar("T")
C = TypeVar("C", bound=Connection | Session)


def _cancellations() -> int:
    """Return how often the current task was cancelled. Python 3.10 does not count that."""
    return int(getattr(asyncio.current_task(), "cancelling", int)())


class BaseHold(Guard):
    """Is a held lock, permit or leadership. Any thread may use it."""

    _claim: Claim

    @property
    def name(self) -> str:
        return self._claim.name

    @property
    def token(self) -> int:
        """The fencing token. Each later holder has a larger one."""
        return self._claim.token

    @property
    def run_name(self) -> str | None:
        """The name of the run, within the work of run_once."""
        return current_run(self._claim)

    @property
    def hand_over(self) -> HandOver | None:
        """The latest request to release the lock, if any. Finish the current step then, and release."""
        self._claim.heeds_hand_over = True
        return self._claim.hand_over

    def require(self) -> int:
        """Return the fencing token, or raise LockLost if the work must stop. Call it before each step."""
        self._require_safe()
        return self.token

    @overload
    def transaction(self, db: TransactionAdapter[T], *, idle: Duration | None = None) -> Transaction[T]: ...
    @overload
    def transaction(self, db: C, *, idle: Duration | None = None) -> Transaction[C]: ...
    @overload
    def transaction(self, db: Pool[Awaitable[T]], *, idle: Duration | None = None) -> Transaction[T]: ...
    @overload
    def transaction(
        self, db: Pool[T] | Engine[T] | Callable[[], T], *, idle: Duration | None = None
    ) -> Transaction[T]: ...
    @overload
    def transaction(self, db: object, *, idle: Duration | None = None) -> Transaction[Any]: ...
    def transaction(self, db: object, *, idle: Duration | None = None) -> Transaction[Any]:
        """Run a ``with`` or ``async with`` block in a fenced transaction, and commit unless the lock was at risk.

        ``db`` is a DB-API connection or pool, a connection of Django, an engine, connection, session or sessionmaker
        of SQLAlchemy, or a TransactionAdapter. The block gets the connection or session. ``idle`` is as for fence.
        """
        return Transaction(self._core, self._claim, db, idle)

    def fence(self, connection: Connection, *, idle: Duration | None = None) -> Fence:
        """Keep former holders out of a transaction that you manage, or raise LockLost. Call it first in each.

        The database ends a transaction that is idle for longer than ``idle``; by default for the TTL.
        """
        return Fence(self._core, self._claim, connection, idle)

    def run_once(self, run: str, work: Callable[[], object]) -> RecordedRun | None:
        """Call work and record the run, or return the record of an earlier run of this name."""
        with NamedRun(self._core.cluster, self._claim, run).in_progress() as named:
            if earlier := self._core.submit(named.earlier).get():
                return earlier
            self.require()
            if inspect.isawaitable(result := work()) or inspect.isgenerator(result) or inspect.isasyncgen(result):
                raise TypeError("the work has not run yet; for a coroutine, await run_once_async")
            self._core.submit(named.record).get()
        return None

    async def run_once_async(self, run: str, work: Callable[[], Awaitable[object]]) -> RecordedRun | None:
        """As run_once, for a coroutine function."""
        with NamedRun(self._core.cluster, self._claim, run).in_progress() as named:
            if earlier := await self._core.submit(named.earlier):
                return earlier
            self.require()
            cancellations = _cancellations()
            await work()
            if _cancellations() > cancellations:
                raise LockLost(f"run {run} was cancelled, and is not recorded")
            await self._core.submit(named.record)
        return None

    def __repr__(self) -> str:
        return f"<Hold {self.name!r} token={self.token} {self.state}>"


class Hold(BaseHold, BlockingGuard):
    """Is a held lock. Its last with statement releases it, and each raises LockLost if it was lost before."""

    def wait_for_hand_over(self, timeout: Duration | None = None) -> HandOver | None:
        """Wait for a request to release the lock. Return None after the timeout, or once it is lost."""
        if self.state != "lost":
            self._claim.notice.wait(None if timeout is None else seconds_of(timeout))
        return self.hand_over


class AsyncHold(BaseHold, AsyncGuard):
    """Is a held lock. ``async with`` cancels its task when the work must stop, and then raises LockLost."""

    async def wait_for_hand_over(self) -> HandOver | None:
        """Wait for a request to release the lock. Return None once it is lost or released."""
        if self.state != "lost":
            await self._claim.notice
        return self.hand_over


def acquire(core: Core, claim: Claim, wait: Duration | None) -> Hold:
    with core.releasing_on_failure(claim):
        core.submit(lambda: claim.acquire(wait)).get()
    return Hold(core, claim)


async def acquire_async(core: Core, claim: Claim, wait: Duration | None) -> AsyncHold:
    with core.releasing_on_failure(claim):
        await core.submit(lambda: claim.acquire(wait))
    return AsyncHold(core, claim)
