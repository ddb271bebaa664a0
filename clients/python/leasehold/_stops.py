"""Delivers a stop of the enclosing work to its task and its waits."""

from __future__ import annotations

import asyncio
from collections.abc import Iterator
from contextlib import contextmanager
from typing import TypeVar

from ._claims import BaseClaim, Scope, Stop, open_scopes
from ._errors import Error, LockLost
from ._threads import Inbox, Result, inbox_of

T = TypeVar("T")


class TaskScope(Scope):
    """Cancels its task when the work must stop. Its own methods run on the task's event loop."""

    def __init__(self, claim: BaseClaim) -> None:
        loop = asyncio.get_running_loop()
        # The enclosing work that the close of the same client will cancel.
        self._outer: list[TaskScope] = [
            it
            for it in open_task_scopes()
            if it.claim.cluster is claim.cluster and it._inbox.loop is loop and not it.cancellations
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


def open_task_scopes() -> list[TaskScope]:
    return [scope for scope in open_scopes() if isinstance(scope, TaskScope)]


def stopped_task_scopes() -> list[TaskScope]:
    return [scope for scope in open_task_scopes() if scope.stop]


@contextmanager
def _ending_at_stop(result: Result[T], scopes: list[Scope]) -> Iterator[None]:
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
    if not (scopes := open_scopes()):
        return result.get()
    with _ending_at_stop(result, scopes):
        return result.get()


async def unless_stopped_async(result: Result[T]) -> T:
    """Wait for a result until the enclosing work must stop. Then raise LockLost, or cancel a stopped task."""
    if not (enclosing := open_scopes()):
        return await result
    try:
        with _ending_at_stop(result, enclosing):
            return await result
    except LockLost:
        if not (scopes := stopped_task_scopes()):
            raise
    for scope in scopes:
        scope.cancel_once()
    await asyncio.sleep(0)
    raise asyncio.CancelledError
