"""Keeps a stop from cancelling a commit, rollback or record."""

import asyncio
from collections.abc import Awaitable, Generator
from typing import Any

from ._stops import TaskScope, open_task_scopes
from ._threads import caller


async def finish_despite_stops(step: Awaitable[object]) -> None:
    """Await a step, and postpone a stop to the caller's next wait. The program's own cancellations get through."""
    scopes, task = open_task_scopes(), caller()
    parents = [scope for scope in scopes if scope.owner != task]
    for scope in scopes:
        scope.finishing.append(task)
    try:
        await (_Shield(step, task, parents) if parents and isinstance(task, asyncio.Task) else step)
    finally:
        for scope in scopes:
            scope.finishing.remove(task)
            scope.resume()


class _Shield:
    """Postpones the cancellations that stopped parent tasks pass on to a step.

    Unlike with asyncio.shield, the step stays in its task, to which database libraries bind their transactions.
    """

    def __init__(self, step: Awaitable[object], task: "asyncio.Task[Any]", parents: list[TaskScope]) -> None:
        self._step = step.__await__()
        self._task = task
        self._parents = parents
        # An earlier cancellation may still be on its way to this task. Python 3.10 cannot detect that.
        self._received = min(self._sent(), getattr(task, "cancelling", self._sent)())
        self._is_postponing = False

    def _sent(self) -> int:
        return sum(scope.cancellations for scope in self._parents)

    def __await__(self) -> Generator[Any, None, None]:
        failure: BaseException | None = None
        try:
            while True:
                awaited = self._step.throw(failure) if failure else self._step.send(None)
                failure = yield from self._wait(awaited).__await__()
        except StopIteration:
            return
        finally:
            self._step.close()
            if self._is_postponing:
                self._task.cancel()

    async def _wait(self, awaited: "asyncio.Future[object] | None") -> BaseException | None:
        """Wait as a task does for a future, or for one turn of the loop. Return what to raise in the step."""
        if awaited:
            awaited._asyncio_future_blocking = False
        while True:
            try:
                await (asyncio.wait([awaited]) if awaited else asyncio.sleep(0))
                return None
            except asyncio.CancelledError as cancellation:
                if self._received < self._sent():
                    self._received += 1
                    self._is_postponing = True
                    getattr(self._task, "uncancel", int)()
                elif not (awaited and awaited.cancel(*cancellation.args)):
                    return cancellation
