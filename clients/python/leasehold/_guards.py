"""Guards the work of threads and tasks with a lock or a plain lease."""

from __future__ import annotations

import asyncio
import warnings
from typing import TYPE_CHECKING, Any, cast

from ._claims import BaseClaim, Scope
from ._core import END_SECONDS, Core
from ._enclosing import check_sessions_within, refuse_in_transaction
from ._errors import LockLost
from ._guarded_writes import WritingClaim
from ._leases import State
from ._settings import Duration, seconds_of
from ._stops import TaskScope, stopped_task_scopes
from ._threads import Result, caller

if TYPE_CHECKING:
    from typing_extensions import Self


class Guard:
    """Counts the with statements that use a claim. Any thread may use it."""

    def __init__(self, core: Core, claim: BaseClaim) -> None:
        self._core = core
        self._claim = claim

    @property
    def state(self) -> State:
        """The state by the local clock: "alive", "at_risk" or "lost".

        A lease is at risk when no renewal has succeeded for two thirds of its TTL. Stop the work then. Once the
        client is closed, the state is "lost", except for the hold of ``lead``.
        """
        state = "lost" if self._claim.is_closed else self._claim.state
        if state != "alive" and not self._claim.is_released:
            self._claim.report()
        return state

    def _require_safe(self) -> None:
        if not self._claim.is_safe:
            raise self._claim.report()

    def _begin_work(self, scope: Scope) -> None:
        claim = self._claim
        if claim.is_released:
            scope.close()
            raise LockLost(f"{claim.subject} is lost: it was released")
        if claim.has_risk_since(scope.mark) or claim.is_abandoned:
            loss = claim.report()
            self._end_work(scope)
            raise loss
        check_sessions_within(scope)

    def _ending_scope(self) -> Scope:
        # A generator's block may be ended by another thread or task, or by the collector.
        uses = self._claim.uses
        return next((it for it in reversed(uses) if it.owner == caller()), uses[-1])

    def _end_work(self, scope: Scope) -> Result[None] | None:
        """Release the lock if no other with statement uses it."""
        scope.close()
        return None if self._claim.uses else self._core.release(self._claim)

    def __del__(self) -> None:
        # The work may go on without this object, so the lock stays.
        if not self._claim.is_released and not self._claim.uses and self._claim.state != "lost":
            text = f"{self._claim.subject} was dropped without a release, and stays held until its client is closed"
            warnings.warn(text, ResourceWarning, stacklevel=2, source=self)


class BlockingGuard(Guard):
    def wait_for_risk(self, timeout: Duration | None = None) -> bool:
        """Wait until the work must stop, and return True. Return False after ``timeout`` seconds."""
        if self._claim.is_safe and not self._claim.risk.wait(None if timeout is None else seconds_of(timeout)):
            return False
        self._claim.report()
        return True

    def release(self) -> None:
        self._core.release(self._claim).wait(END_SECONDS)

    def __enter__(self) -> Self:
        if not self._claim.uses:
            try:
                # The end of this block releases the lock, even if it was taken before the transaction.
                refuse_in_transaction(self._claim, "lock")
            except RuntimeError:
                self.release()
                raise
        self._begin_work(Scope(self._claim))
        return self

    def __exit__(self, kind: type[BaseException] | None, *_: object) -> None:
        loss = None if kind else self._claim.failure_of_block()
        if release := self._end_work(self._ending_scope()):
            release.wait(END_SECONDS)
        if loss:
            raise loss


class AsyncGuard(Guard):
    async def wait_for_risk(self) -> None:
        """Wait until the work must stop, which is when ``require()`` starts to raise LockLost."""
        if self._claim.is_safe:
            await self._claim.risk
        self._claim.report()

    async def release(self) -> None:
        await self._core.release(self._claim)

    async def __aenter__(self) -> Self:
        self._begin_work(TaskScope(self._claim))
        return self

    async def __aexit__(self, kind: type[BaseException] | None, *_: object) -> None:
        scope = cast("TaskScope", self._ending_scope())
        is_own_cancellation = scope.uncancel()
        loss = self._claim.failure_of_block() or (self._claim.report() if scope.cancellations else None)
        release = self._end_work(scope)
        if release and (kind is not GeneratorExit or scope.owner == caller()):
            await release
        cancelled_outer = [it for it in stopped_task_scopes() if it.cancellations and it.owner == scope.owner]
        if kind is not asyncio.CancelledError:
            # The block has swallowed the cancellation of the outer scopes, or replaced it with an error.
            for outer in cancelled_outer:
                outer.cancel_again()
        if loss and (not kind or (kind is asyncio.CancelledError and is_own_cancellation and not cancelled_outer)):
            raise loss from None


class Writer(Guard):
    """Writes keys under one lock or lease."""

    _claim: WritingClaim

    def put(self, key: str, value: str) -> Any:
        """Write a key. In a coroutine under ``@client.locked``, await the result."""
        raise NotImplementedError

    def _put(self, key: str, value: str) -> Result[None]:
        def closed() -> None:
            raise LockLost(f"{self._claim.subject} is lost: its client is closed, or belongs to another process")

        return self._core.submit(lambda: self._claim.put(key, value), closed)


class BlockingWriter(Writer, BlockingGuard):
    def put(self, key: str, value: str) -> None:
        """Write a key, or raise LockLost if the lock or lease is lost.

        A key written through a hold remains after the release. A key written through a lease is deleted when the lease
        ends.
        """
        self._put(key, value).get()


class AsyncWriter(Writer, AsyncGuard):
    async def put(self, key: str, value: str) -> None:
        """Write a key, or raise LockLost if the lock or lease is lost.

        A key written through a hold remains after the release. A key written through a lease is deleted when the lease
        ends.
        """
        await self._put(key, value)
