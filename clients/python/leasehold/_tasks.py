"""Provides the clock, and the ways in which the client's tasks wait."""

import asyncio
import math
import time
from collections.abc import Awaitable, Callable, Coroutine
from functools import partial
from typing import TypeVar

T = TypeVar("T")

# These count the time that the machine is suspended, on Linux and macOS; time.monotonic() does so only on Windows.
_CLOCK: int | None = getattr(time, "CLOCK_BOOTTIME", getattr(time, "CLOCK_MONOTONIC", None))

_TIMER_SECONDS_MAX = 3600

# The event loop keeps only weak references to its tasks.
_tasks: set[object] = set()

# Returns the seconds of a clock that never goes back and never stops. Inside a partial, freezegun cannot replace it.
clock: Callable[[], float] = partial(time.monotonic) if _CLOCK is None else partial(time.clock_gettime, _CLOCK)


def spawn(work: Coroutine[object, None, T]) -> "asyncio.Task[T]":
    """Run work in the background."""
    task = asyncio.create_task(work)
    _tasks.add(task)
    task.add_done_callback(_tasks.discard)
    return task


def spawn_quietly(work: Coroutine[object, None, T]) -> "asyncio.Task[T]":
    """Run work whose failure may come too late to matter, so that asyncio must not log it."""
    task = asyncio.create_task(work)
    _tasks.add(task)
    task.add_done_callback(_forget)
    return task


def _forget(task: "asyncio.Future[T]") -> None:
    _tasks.discard(task)
    if not task.cancelled():
        task.exception()


def run_blocking(work: Coroutine[object, None, T]) -> T:
    """Run a coroutine that never suspends, without an event loop. So threads and tasks can share one algorithm."""
    try:
        work.send(None)
    except StopIteration as end:
        result: T = end.value
        return result
    work.close()
    raise RuntimeError("a blocking call has tried to await")


async def within(seconds: float, work: Awaitable[T]) -> T:
    """Await work or raise TimeoutError. Unlike asyncio.wait_for before Python 3.12, it never loses a cancellation."""
    task = asyncio.ensure_future(work)
    task.add_done_callback(_forget)
    try:
        done, _ = await asyncio.wait([task], timeout=seconds)
    finally:
        task.cancel()
    if not done:
        raise TimeoutError(f"no answer within {seconds:.1f} s")
    return task.result()


def call_later(seconds: float, function: Callable[..., object], *arguments: object) -> asyncio.TimerHandle:
    """Call a function after some time, but within an hour. The function checks whether it is due."""
    return asyncio.get_running_loop().call_later(min(seconds, _TIMER_SECONDS_MAX), function, *arguments)


def wake_waiter(waiter: "asyncio.Future[None]") -> None:
    if not waiter.done():
        waiter.set_result(None)


class Signal:
    """Wakes the tasks that wait for a change. A waiter checks its condition again, and leaves in constant time."""

    def __init__(self) -> None:
        # Runs within each notification.
        self.listener: Callable[[], None] | None = None
        self._waiters: dict[asyncio.Future[None], None] = {}

    def notify(self) -> None:
        for waiter in self._waiters:
            wake_waiter(waiter)
        if self.listener:
            self.listener()

    async def wait(self, seconds: float = math.inf) -> None:
        waiter = asyncio.get_running_loop().create_future()
        timer = None if seconds == math.inf else call_later(seconds, wake_waiter, waiter)
        self._waiters[waiter] = None
        try:
            await waiter
        finally:
            del self._waiters[waiter]
            if timer:
                timer.cancel()


class Latch:
    """Is set once. Unlike with asyncio.Event, a waiter leaves in constant time, however many others wait."""

    def __init__(self) -> None:
        self._is_set = False
        self._changed = Signal()

    def is_set(self) -> bool:
        return self._is_set

    def set(self) -> None:
        self._is_set = True
        self._changed.notify()

    async def wait(self) -> None:
        if not self._is_set:
            await self._changed.wait()
