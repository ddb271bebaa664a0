"""Offers a held lock to threads and to tasks."""

from __future__ import annotations

import asyncio
import inspect
import warnings
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from typing import TYPE_CHECKING

from ._core import END_SECONDS, Core
from ._errors import Error, LockLost
from ._fence import Connection, Fence
from ._leases import State
from ._locks import Claim, HandOver
from ._runs import NamedRun, RecordedRun
from ._settings import Duration, seconds_of, whole_seconds
from ._threads import Result

if TYPE_CHECKING:
    from typing_extensions import Self


def _cancellations() -> int:
    """Return how often the current task was cancelled. Python 3.10 does not count that."""
    return int(getattr(asyncio.current_task(), "cancelling", int)())


class BaseHold:
    """Is a held lock, permit or leadership. Any thread may use it."""

    def __init__(self, core: Core, claim: Claim) -> None:
        self._core = core
        self._claim = claim

    @property
    def name(self) -> str:
        return self._claim.name

    @property
    def token(self) -> int:
        """The fencing token. Each later holder has a larger one."""
        return self._claim.token

    @property
    def state(self) -> State:
        """The state by the clock. A lock is at risk after two thirds of its TTL without a renewal."""
        return self._claim.state

    @property
    def hand_over(self) -> HandOver | None:
        """The latest request to release the lock, if any. Finish the current step then, and release."""
        self._claim.heeds_hand_over = True
        return self._claim.hand_over

    def require(self) -> int:
        """Return the fencing token, or raise LockLost if the work must stop. Call it before each step."""
        if not self._claim.is_safe:
            raise self._claim.loss()
        return self.token

    def fence(self, connection: Connection, *, idle: Duration | None = None) -> Fence:
        """Keep former holders out of a transaction on PostgreSQL or MariaDB, or raise LockLost. Call it first in each.

        The database ends a transaction that is idle for longer than ``idle``; by default for the TTL.
        """
        seconds = whole_seconds(self._claim.ttl if idle is None else idle)
        return Fence(connection, self._claim.exclusive_name(), self.require(), seconds, self._is_confirmed)

    def _is_confirmed(self) -> bool:
        core = self._core
        try:
            return self.state != "lost" and core.submit(lambda: core.cluster.in_time(self._claim.if_held([], []))).get()
        except Error:
            return False

    def run_once(self, run: str, work: Callable[[], object]) -> RecordedRun | None:
        """Call work and record the run, or return the record of an earlier run of this name."""
        with NamedRun(self._core.cluster, self._claim, run) as named:
            if earlier := self._core.submit(named.earlier).get():
                return earlier
            self.require()
            if inspect.isawaitable(result := work()) or inspect.isgenerator(result) or inspect.isasyncgen(result):
                raise TypeError("the work has not run yet; for a coroutine, await run_once_async")
            self._core.submit(named.record).get()
        return None

    async def run_once_async(self, run: str, work: Callable[[], Awaitable[object]]) -> RecordedRun | None:
        """As run_once, for a coroutine function."""
        with NamedRun(self._core.cluster, self._claim, run) as named:
            if earlier := await self._core.submit(named.earlier):
                return earlier
            self.require()
            cancellations = _cancellations()
            await work()
            if _cancellations() > cancellations:
                raise LockLost(f"run {run} was cancelled, and is not recorded")
            await self._core.submit(named.record)
        return None

    def _begin_work(self) -> None:
        self._claim.uses.append(None)
        if self._claim.is_released:
            self._claim.uses.pop()
            raise LockLost(f"lock {self.name} is lost: it was released")
        if self.state != "alive":
            loss = self._claim.loss()
            self._end_work()
            raise loss

    def _end_work(self) -> Result[None] | None:
        """Release the lock if no other with statement uses it."""
        self._claim.uses.pop()
        return None if self._claim.uses else self._core.release(self._claim)

    @property
    def _is_lost(self) -> bool:
        return not self._claim.is_released and self.state == "lost"

    def __del__(self) -> None:
        # The work may go on without this object, so the lock stays.
        if not self._claim.is_released and not self._claim.uses and self.state != "lost":
            text = f"lock {self.name} was dropped without a release, and stays held until its client is closed"
            warnings.warn(text, ResourceWarning, stacklevel=2, source=self)

    def __repr__(self) -> str:
        return f"<Hold {self.name!r} token={self.token} {self.state}>"


class Hold(BaseHold):
    """Is a held lock. Its last with statement releases it, and each raises LockLost if it was lost before."""

    def wait_for_risk(self, timeout: Duration | None = None) -> bool:
        """Wait until require() fails. Return False after the timeout."""
        return not self._claim.is_safe or self._claim.risk.wait(None if timeout is None else seconds_of(timeout))

    def wait_for_hand_over(self, timeout: Duration | None = None) -> HandOver | None:
        """Wait for a request to release the lock. Return None after the timeout, or once it is lost."""
        if self.state != "lost":
            self._claim.notice.wait(None if timeout is None else seconds_of(timeout))
        return self.hand_over

    def release(self) -> None:
        self._core.release(self._claim).wait(END_SECONDS)

    def __enter__(self) -> Self:
        self._begin_work()
        return self

    def __exit__(self, kind: type[BaseException] | None, *_: object) -> None:
        loss = self._claim.loss() if not kind and self._is_lost else None
        if release := self._end_work():
            release.wait(END_SECONDS)
        if loss:
            raise loss


@dataclass(eq=False)
class _Block:
    """Describes one ``async with`` of a hold."""

    task: asyncio.Task[object] | None
    has_cancelled: bool = False


class AsyncHold(BaseHold):
    """Is a held lock. ``async with`` cancels its task when the work must stop, and then raises LockLost."""

    def __init__(self, core: Core, claim: Claim) -> None:
        super().__init__(core, claim)
        self._blocks: dict[_Block, Callable[[], None]] = {}

    async def wait_for_risk(self) -> None:
        """Wait until require() fails."""
        if self._claim.is_safe:
            await self._claim.risk

    async def wait_for_hand_over(self) -> HandOver | None:
        """Wait for a request to release the lock. Return None once it is lost or released."""
        if self.state != "lost":
            await self._claim.notice
        return self.hand_over

    async def release(self) -> None:
        await self._core.release(self._claim)

    async def __aenter__(self) -> Self:
        self._begin_work()
        block = _Block(asyncio.current_task())
        self._blocks[block] = self._claim.risk.notify_loop(lambda: self._cancel(block))
        return self

    def _cancel(self, block: _Block) -> None:
        if block.task and block in self._blocks and not self._claim.is_released:
            block.has_cancelled = block.task.cancel()

    async def __aexit__(self, kind: type[BaseException] | None, *_: object) -> None:
        # A generator's block may be ended by another task, or by the collector without any.
        task = asyncio.current_task() if asyncio._get_running_loop() else None
        blocks = list(self._blocks)
        block = next((it for it in reversed(blocks) if it.task is task), blocks[-1])
        self._blocks.pop(block)()
        # From Python 3.11 on, a task counts its cancellations, and one from elsewhere must get through.
        is_interrupted = block.has_cancelled and not getattr(block.task, "uncancel", int)()
        loss = self._claim.loss() if block.has_cancelled or self._is_lost else None
        release = self._end_work()
        if release and (kind is not GeneratorExit or (task and task is block.task)):
            await release
        if loss and (not kind or (is_interrupted and kind is asyncio.CancelledError)):
            raise loss from None


def acquire(core: Core, claim: Claim, wait: Duration | None) -> Hold:
    try:
        core.submit(lambda: claim.acquire(wait)).get()
    except BaseException:
        core.release(claim)
        raise
    return Hold(core, claim)


async def acquire_async(core: Core, claim: Claim, wait: Duration | None) -> AsyncHold:
    try:
        await core.submit(lambda: claim.acquire(wait))
    except BaseException:
        core.release(claim)
        raise
    return AsyncHold(core, claim)
