"""Provides the clock, and the ways in which the client's tasks wait."""

import asyncio
import time
from collections.abc import Awaitable, Coroutine
from typing import TypeVar

T = TypeVar("T")

# These count the time that the machine is suspended, on Linux and macOS; time.monotonic() does so only on Windows.
_CLOCK: int | None = getattr(time, "CLOCK_BOOTTIME", getattr(time, "CLOCK_MONOTONIC", None))

# The event loop keeps only weak references to its tasks.
_tasks: set[object] = set()


def clock() -> float:
    """Return the seconds of a clock that never goes back and never stops."""
    return time.monotonic() if _CLOCK is None else time.clock_gettime(_CLOCK)


def spawn(work: Coroutine[object, None, T]) -> "asyncio.Task[T]":
    """Run work in the background."""
    task = asyncio.create_task(work)
    _tasks.add(task)
    task.add_done_callback(_tasks.discard)
    return task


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
