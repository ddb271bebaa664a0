"""Offers a held lock to threads and to tasks."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from typing import Any, TypeVar, overload

from ._core import Core
from ._enclosing import refuse_in_transaction, refuse_in_transaction_async
from ._fence import Fence
from ._groups import GroupClaim
from ._guards import AsyncWriter, BlockingWriter, Guard, Writer
from ._locks import Claim, HandOver
from ._run_records import RecordedRun
from ._runs import NamedRun, current_run
from ._settings import Duration, seconds_of
from ._shield import finish_despite_stops
from ._sql import Connection
from ._stacks import TransactionAdapter
from ._stops import unless_stopped, unless_stopped_async
from ._transactions import Engine, Pool, Session, Transaction
from ._work import await_finished, require_finished

T = TypeVar("T")
C = TypeVar("C", bound=Connection | Session)


class FencingGuard(Guard):
    """Runs database transactions under the fences of its locks."""

    def _fenced_locks(self) -> list[Claim]:
        raise NotImplementedError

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
        """Run a ``with`` or ``async with`` block in a transaction that is protected from former holders.

        The transaction commits when the block ends, and rolls back if the block raises. If a lock was at risk in the
        meantime, it rolls back and raises LockLost.

        ``db`` is a DB-API connection or pool; a Django connection; a SQLAlchemy engine, connection, session or
        sessionmaker; or a TransactionAdapter. The block receives the connection or session. The database ends a
        transaction that runs no statement for ``idle`` seconds, which defaults to the TTL.
        """
        return Transaction(self._core, self._claim, self._fenced_locks(), db, idle)


class BaseHold(FencingGuard, Writer):
    """Represents a held lock, permit or leadership. Any thread may use it."""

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
        """The name of the run in progress under :meth:`run_once`, or None."""
        return current_run(self._claim)

    @property
    def hand_over(self) -> HandOver | None:
        """The latest request to release the lock, if any. Finish the current step then, and release."""
        if request := self._claim.hand_over:
            self._claim.report(self._claim.hand_over_reason)
        return request

    def require(self) -> int:
        """Return the fencing token, or raise LockLost if the work must stop. Call it before each step."""
        self._require_safe()
        return self.token

    def _fenced_locks(self) -> list[Claim]:
        return [self._claim]

    def fence(self, connection: Connection, *, idle: Duration | None = None) -> Fence:
        """Protect a transaction that you manage yourself from former holders. Call it first in each transaction.

        Prefer :meth:`transaction`, which also checks the lock before the commit.

        Raise LockLost if the lock is at risk or lost. The database ends a transaction that runs no statement for
        ``idle`` seconds, which defaults to the TTL.
        """
        return Fence(self._core, self._claim, connection, idle)

    def run_once(self, run: str, work: Callable[[], object], *, keep: Duration | None = None) -> RecordedRun | None:
        """Call ``work()`` unless the named run is already recorded as done, and record the run when it returns.

        Return None if the work ran, or the earlier run's record if it was skipped. If the lock was at risk during the
        work, or the work has learned that it must stop, raise LockLost and record nothing. The work can also run again
        if the process dies just before the run is recorded.

        A name of your own is recorded for ever, or for the time ``keep``. Of the names that ``leasehold.run_name`` has
        computed in this process, the latest 64 of each period are recorded, and an older one raises Refused.

        Inside a transaction, raise RuntimeError, unless the lock was taken with ``guards_database=False``.
        """
        refuse_in_transaction(self._claim, "run")
        with NamedRun(self._core.cluster, self._claim, run, keep).in_progress() as named:
            if earlier := self._core.submit(named.earlier).get():
                return earlier
            self.require()
            with named.warning_on_failure():
                require_finished(work(), "await run_once_async instead")
                named.require_recordable()
                self._core.submit(named.record).get()
        return None

    async def run_once_async(
        self, run: str, work: Callable[[], Awaitable[object]], *, keep: Duration | None = None
    ) -> RecordedRun | None:
        """Await ``work()`` unless the named run is already recorded as done; see :meth:`run_once`."""
        await refuse_in_transaction_async(self._claim, "run")
        with NamedRun(self._core.cluster, self._claim, run, keep).in_progress() as named:
            if earlier := await self._core.submit(named.earlier):
                return earlier
            self.require()
            with named.warning_on_failure():
                await await_finished(work(), "use async def, or call run_once")
                named.require_recordable()
                await finish_despite_stops(self._core.submit(named.record))
        return None

    def __repr__(self) -> str:
        return f"<Hold {self.name!r} token={self.token} {self._claim.state}>"


class Hold(BaseHold, BlockingWriter):
    """Represents a held lock, which is released at the end of its ``with`` block.

    If several blocks share the hold, the last block to end releases it. Each block raises LockLost at its end if the
    lock was at risk during it. A block is never interrupted, so call :meth:`require` before each step.
    """

    def wait_for_hand_over(self, timeout: Duration | None = None) -> HandOver | None:
        """Wait for a hand-over request. Return None after ``timeout`` seconds, or once the work must stop for good."""
        if self._claim.state == "lost" or self._claim.notice.wait(None if timeout is None else seconds_of(timeout)):
            self._claim.report(self._claim.hand_over_reason)
        return self.hand_over


class AsyncHold(BaseHold, AsyncWriter):
    """Represents a held lock, which is released at the end of its ``async with`` block.

    When the lock is at risk, the block's task is cancelled and the block raises LockLost. Cancellation does not stop
    threads or child processes: stop them and wait for them before you leave the block.
    """

    async def wait_for_hand_over(self) -> HandOver | None:
        """Wait for a request to release the lock. Return None once the work must stop for good."""
        if self._claim.state != "lost":
            await self._claim.notice
        self._claim.report(self._claim.hand_over_reason)
        return self.hand_over


def take(core: Core, claim: Claim | GroupClaim, wait: Duration | None) -> None:
    claim.refuse_deadlock(wait)
    refuse_in_transaction(claim, "lock")
    with core.taking(claim):
        unless_stopped(core.submit(lambda: claim.acquire(wait)))


async def take_async(core: Core, claim: Claim | GroupClaim, wait: Duration | None) -> None:
    claim.refuse_deadlock(wait)
    await refuse_in_transaction_async(claim, "lock")
    with core.taking(claim):
        await unless_stopped_async(core.submit(lambda: claim.acquire(wait)))


def acquire(core: Core, claim: Claim, wait: Duration | None) -> Hold:
    take(core, claim, wait)
    return Hold(core, claim)


async def acquire_async(core: Core, claim: Claim, wait: Duration | None) -> AsyncHold:
    await take_async(core, claim, wait)
    return AsyncHold(core, claim)
