"""Tracks which work encloses the caller, and delivers that work's stop to its waits, inner holds and task."""

from __future__ import annotations

import asyncio
import os
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from typing import TYPE_CHECKING, NamedTuple, TypeVar

from ._errors import Error, LockLost
from ._threads import Inbox, Result, inbox_of

if TYPE_CHECKING:
    from ._claims import BaseClaim
    from ._runs import NamedRun

T = TypeVar("T")

# The outermost first. A generator may end its block in another context, so a scope is closed instead of removed.
_scopes: ContextVar[tuple[Scope, ...]] = ContextVar("leasehold.scopes", default=())


class Stop(NamedTuple):
    """Describes why the work under a claim must stop: for a risk or loss, or on request."""

    claim: BaseClaim
    reason: str
    is_risk: bool = False


def caller() -> object:
    """Return the current task, or else the ID of the thread or greenlet."""
    return (asyncio._get_running_loop() and asyncio.current_task()) or threading.get_ident()


class Scope:
    """Encloses one with block, term or run, from its creation to its close. Any thread may call its listeners."""

    def __init__(self, claim: BaseClaim, run: NamedRun | None = None) -> None:
        self.claim = claim
        self.run = run
        self.owner = caller()
        # Any risk of the claim after this mark stops the work for good.
        self.mark: int = claim.mark_of_work()
        self.listeners: set[Callable[[Stop], object]] = set()
        self.stop_at_close: Stop | None = None
        self._process = os.getpid()
        self._is_closed = False
        _scopes.set((*(scope for scope in _scopes.get() if not scope._is_closed), self))
        claim.add_work(self)

    @property
    def is_open(self) -> bool:
        return not self._is_closed and not self.claim.is_released and self._process == os.getpid()

    @property
    def stop(self) -> Stop | None:
        stop = self.claim.own_stop()
        return stop if stop and self.is_open else None

    def deliver(self, stop: Stop) -> None:
        if self.is_open:
            for listener in list(self.listeners):
                listener(stop)

    def close(self) -> None:
        self.stop_at_close = self.stop
        self._is_closed = True
        self.listeners.clear()
        self.claim.scopes.remove(self)


class TaskScope(Scope):
    """Cancels its task when the work must stop. Its own methods run on the task's event loop."""

    def __init__(self, claim: BaseClaim) -> None:
        loop = asyncio.get_running_loop()
        # The enclosing work that the close of the same client will cancel.
        self._outer: list[TaskScope] = [
            it
            for it in open_task_scopes()
            if it.claim.locks is claim.locks and it._inbox.loop is loop and not it.cancellations
        ]
        self._inner: set[TaskScope] = set()
        for outer in self._outer:
            outer._inner.add(self)
        super().__init__(claim)
        self.cancellations: int = 0
        # The tasks within it that are committing, rolling back or recording.
        self.finishing: list[object] = []
        self._task = asyncio.current_task()
        self._inbox: Inbox = inbox_of(loop)
        self._is_due = False
        self.listeners.add(lambda _: self._inbox.put(self.cancel_once))
        if stop := self.stop:
            self.deliver(stop)

    def cancel_once(self) -> None:
        self._is_due |= not self.cancellations
        self._cancel_if_due()

    def cancel_again(self) -> None:
        self._is_due = True
        self.resume()

    def resume(self) -> None:
        """Deliver a cancellation that is due at the task's next wait."""
        if self._is_due:
            self._inbox.put(self._cancel_if_due)

    def close(self) -> None:
        super().close()
        for outer in self._outer:
            outer._inner.discard(self)
        for inner in list(self._inner):
            inner.resume()

    @property
    def _is_left_to_outer_work(self) -> bool:
        """Whether the close arrives through the enclosing work. A second cancellation would interrupt the clean-up."""
        if not self._outer or not self.claim.is_closed or self.claim.state != "alive":
            return False
        return any(outer.is_open for outer in self._outer) or getattr(self._task, "cancelling", int)() > 0

    def _cancel_if_due(self) -> None:
        # Work whose lock is at risk has no time to wait for another task.
        is_postponed = self.owner in self.finishing or (self.finishing and self.claim.state == "alive")
        if self._task and self._is_due and self.is_open and not is_postponed and not self._is_left_to_outer_work:
            self._is_due = False
            self.cancellations += self._task.cancel()
            self.claim.mark_runs(self.claim.stop_reason())

    def uncancel(self) -> bool:
        """Undo this scope's cancellations, and return whether none remains. Python 3.10 cannot detect other ones."""
        return 0 in [getattr(self._task, "uncancel", int)() for _ in range(self.cancellations)]


def open_scopes() -> list[Scope]:
    return [scope for scope in _scopes.get() if scope.is_open]


def leave_scopes() -> None:
    """Make the current context independent of the work from which it was copied."""
    _scopes.set(())


def open_task_scopes() -> list[TaskScope]:
    return [scope for scope in open_scopes() if isinstance(scope, TaskScope)]


def stopped_task_scopes() -> list[TaskScope]:
    return [scope for scope in open_task_scopes() if scope.stop]


@contextmanager
def _ending_at_stop(result: Result[T]) -> Iterator[None]:
    scopes = open_scopes()
    stops: list[Stop] = []

    def end(stop: Stop) -> None:
        stops.append(stop)
        result.cancel()

    try:
        for scope in scopes:
            scope.listeners.add(end)
            if stop := scope.stop:
                end(stop)
        yield
    except Error:
        if not stops:
            raise
    finally:
        for scope in scopes:
            scope.listeners.discard(end)
    if stops:
        raise stops[0].claim.report(stops[0].reason) from None


def unless_stopped(result: Result[T]) -> T:
    """Wait for a result, but raise LockLost as soon as the enclosing work must stop."""
    with _ending_at_stop(result):
        return result.get()


async def unless_stopped_async(result: Result[T]) -> T:
    """Wait for a result until the enclosing work must stop. Then raise LockLost, or cancel a stopped task."""
    try:
        with _ending_at_stop(result):
            return await result
    except LockLost:
        if not (scopes := stopped_task_scopes()):
            raise
    for scope in scopes:
        scope.cancel_once()
    await asyncio.sleep(0)
    raise asyncio.CancelledError
