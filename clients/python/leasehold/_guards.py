"""Guards the work of threads and tasks with a lock or a plain lease."""

from __future__ import annotations

import asyncio
import warnings
from collections.abc import Callable
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from ._claims import BaseClaim
from ._core import END_SECONDS, Core
from ._errors import LockLost
from ._leases import State
from ._settings import Duration, seconds_of
from ._threads import Result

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

        A lease is at risk when no renewal has succeeded for two thirds of its TTL. Stop the work then.
        """
        return self._claim.state

    def put(self, key: str, value: str) -> Any:
        """Write a key. In a coroutine under ``@client.locked``, await the result."""
        raise NotImplementedError

    def _put(self, key: str, value: str) -> Result[None]:
        def closed() -> None:
            raise LockLost(f"{self._claim.subject} is lost: its client is closed, or belongs to another process")

        return self._core.submit(lambda: self._claim.put(key, value), closed)

    def _require_safe(self) -> None:
        if not self._claim.is_safe:
            raise self._claim.loss()

    def _begin_work(self) -> None:
        self._claim.uses.append(None)
        if self._claim.is_released:
            self._claim.uses.pop()
            raise LockLost(f"{self._claim.subject} is lost: it was released")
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
            text = f"{self._claim.subject} was dropped without a release, and stays held until its client is closed"
            warnings.warn(text, ResourceWarning, stacklevel=2, source=self)


class BlockingGuard(Guard):
    def put(self, key: str, value: str) -> None:
        """Write a key, or raise LockLost if the lock or lease is lost.

        A key written through a hold remains after the release. A key written through a lease is deleted when the lease
        ends.
        """
        self._put(key, value).get()

    def wait_for_risk(self, timeout: Duration | None = None) -> bool:
        """Wait until the work must stop, and return True. Return False after ``timeout`` seconds."""
        return not self._claim.is_safe or self._claim.risk.wait(None if timeout is None else seconds_of(timeout))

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


class AsyncGuard(Guard):
    def __init__(self, core: Core, claim: BaseClaim) -> None:
        super().__init__(core, claim)
        self._blocks: dict[_Block, Callable[[], None]] = {}

    async def wait_for_risk(self) -> None:
        """Wait until the work must stop, which is when ``require()`` starts to raise LockLost."""
        if self._claim.is_safe:
            await self._claim.risk

    async def put(self, key: str, value: str) -> None:
        """Write a key, or raise LockLost if the lock or lease is lost.

        A key written through a hold remains after the release. A key written through a lease is deleted when the lease
        ends.
        """
        await self._put(key, value)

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
