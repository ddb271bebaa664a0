"""Provides the clock, and the ways in which the client's tasks wait."""

import asyncio
import time
from collections.abc import Awaitable, Callable, Coroutine
from functools import partial
from typing import TypeVar

T = TypeVar("T")

# These count the time that the machine is suspended, on Linux and macOS; time.monotonic() does so only on Windows.
_CLOCK: int | None = getattr(time, "CLOCK_BOOTTIME", getattr(time, "CLOCK_MONOTONIC", None))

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
    # Keeps asyncio from logging a failure that comes too late to matter.
    task.add_done_callback(lambda _: task.cancelled() or task.exception())
    try:
        done, _ = await asyncio.wait([task], timeout=seconds)
    finally:
        task.cancel()
    if not done:
        raise TimeoutError(f"no answer within {seconds:.1f} s")
    return task.result()


class Signal:
    """Wakes the tasks that wait for a change. A waiter checks its condition again."""

    def __init__(self) -> None:
        self._event = asyncio.Event()

    def notify(self) -> None:
        self._event.set()
        self._event.clear()

    async def wait(self, seconds: float = 3600) -> None:
        timer = asyncio.get_running_loop().call_later(min(seconds, 3600), self.notify)
        try:
            await self._event.wait()
        finally:
            timer.cancel()


class Latch:
    """Is set once. Unlike with asyncio.Event, a waiter leaves in constant time, however many others wait."""

    def __init__(self) -> None:
        self._is_set = False
        self._waiters: dict[asyncio.Future[None], None] = {}

    def is_set(self) -> bool:
        return self._is_set

    def set(self) -> None:
        self._is_set = True
        for waiter in self._waiters:
            if not waiter.done():
                waiter.set_result(None)

    async def wait(self) -> None:
        if not self._is_set:
            waiter = asyncio.get_running_loop().create_future()
            self._waiters[waiter] = None
            try:
                await waiter
            finally:
                del self._waiters[waiter]
