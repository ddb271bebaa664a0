"""Provides the event loop of a client's thread, which spends little time between the steps of a request."""

import asyncio
import contextvars
import math
import selectors
from collections import deque
from collections.abc import Callable

from ._tasks import clock

# How often a busy loop looks for input and for timers.
_BUSY_SECONDS = 0.001


class _Step:
    """Stands in for asyncio.Handle, without the cost of its aids for debugging."""

    __slots__ = ("arguments", "context", "function")

    def __init__(self, function: Callable[..., object], arguments: tuple[object, ...], context: contextvars.Context):
        self.function: Callable[..., object] | None = function
        self.arguments = arguments
        self.context = context

    def cancel(self) -> None:
        self.function = None


def _poll_sparingly(selector: selectors.BaseSelector) -> None:
    """Skip a poll that would not wait and follows another closely. Each poll also passes the GIL on."""
    select, polled_at = selector.select, -math.inf

    def select_if_due(timeout: float | None = None) -> list[tuple[selectors.SelectorKey, int]]:
        nonlocal polled_at
        if timeout == 0 and clock() - polled_at < _BUSY_SECONDS:
            return []
        ready = select(timeout)
        polled_at = clock()
        return ready

    vars(selector)["select"] = select_if_due


class Loop(asyncio.SelectorEventLoop):
    """Runs a client, by a clock that the program's tests cannot stop.

    One turn runs a whole chain of callbacks, in their usual order. asyncio would take a turn for each link.
    """

    def __init__(self, selector: selectors.BaseSelector) -> None:
        self._steps: deque[_Step] = deque()
        self._has_turn = False
        # When it has last begun to run steps. Any thread may read it.
        self.ran_at = clock()
        _poll_sparingly(selector)
        super().__init__(selector)

    def time(self) -> float:
        return clock()

    def call_soon(  # type: ignore[override]
        self, callback: Callable[..., object], *args: object, context: contextvars.Context | None = None
    ) -> _Step:
        if not self._has_turn:
            super().call_soon(self._run_steps)
            self._has_turn = True
        step = _Step(callback, args, contextvars.copy_context() if context is None else context)
        self._steps.append(step)
        return step

    def _run_steps(self) -> None:
        """Run steps for a short time. asyncio logs the exception of a step, and the others go on in the next turn."""
        self.ran_at = clock()
        steps, end = self._steps, self.ran_at + _BUSY_SECONDS
        try:
            while steps:
                step = steps.popleft()
                if step.function:
                    step.context.run(step.function, *step.arguments)
                if clock() >= end:
                    break
        finally:
            self._has_turn = bool(steps)
            if steps:
                super().call_soon(self._run_steps)
