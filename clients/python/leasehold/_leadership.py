"""Runs a leader's work in each term of an election, and campaigns again after the work has ended."""

from __future__ import annotations

import asyncio
import contextvars
import inspect
import os
import socket
import threading
from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable, Coroutine, Generator
from contextlib import suppress
from typing import TYPE_CHECKING, Any

from ._core import Core, Cores
from ._errors import Error, LockLost
from ._holds import AsyncHold, Hold
from ._locks import Claim
from ._members import log
from ._settings import Duration, seconds_of
from ._tasks import clock, run_blocking, spawn
from ._threads import Result

if TYPE_CHECKING:
    from typing_extensions import Self

_BACKOFF_SECONDS_MIN, _BACKOFF_SECONDS_MAX = 1, 10

# The term whose work is the caller.
_term: contextvars.ContextVar[Claim] = contextvars.ContextVar("leasehold.term")


def candidate(
    core: Core, name: str, value: str | None, ttl: Duration, priority: int, priority_after: Duration | None
) -> Callable[[], Claim]:
    """Return a function that creates the claim of each campaign."""
    if value == "":
        raise ValueError("a candidate's value must not be empty")
    if not isinstance(priority, int):
        raise TypeError(f"the priority must be an integer: {priority!r}")
    if priority < 0:
        raise ValueError(f"the priority must be 0 or more: {priority}")
    text = value or core.cluster.settings.name or f"process {os.getpid()} on {socket.gethostname()}"
    return lambda: Claim(core.locks, "CANDIDATE", name, ttl, text).with_priority(priority, priority_after)


class BaseLeadership(ABC):
    """Campaigns in a loop, on a thread or in a task of the program. Any thread may stop it."""

    def __init__(self, core: Core, new_claim: Callable[[], Claim], work: object) -> None:
        if not callable(work) or inspect.isgeneratorfunction(work) or inspect.isasyncgenfunction(work):
            raise TypeError("the work must be a function that takes the hold, and no generator")
        self._core = core
        self._new_claim = new_claim
        self._claim = new_claim()
        self._is_closed = False
        self._pending: Result[None] = Result()
        self._ended: Result[None] = Result()
        # The client that the work has closed. It must renew until the work has ended.
        self._client_to_close: Cores | None = None
        core.leaderships.add(self)

    @property
    def is_leader(self) -> bool:
        """Whether the work runs, and has not been asked to stop."""
        claim = self._claim
        return bool(claim.uses) and claim.is_safe

    @property
    def _is_open(self) -> bool:
        return not (self._is_closed or self._core.locks.is_closed or self._core.is_inherited)

    @property
    def _is_called_by_work(self) -> bool:
        return _term.get(None) is self._claim and bool(self._claim.uses)

    def _stop(self) -> None:
        if not self._core.is_inherited:
            self._is_closed = True
            self._claim.stop("its leadership is closed")
            self._pending.cancel()

    async def _run(self) -> None:
        backoff = _BACKOFF_SECONDS_MIN
        try:
            while self._is_open:
                was_stopped, seconds = await self._campaign()
                if seconds >= _BACKOFF_SECONDS_MAX:
                    backoff = _BACKOFF_SECONDS_MIN
                if not was_stopped:
                    await self._pause(backoff)
                    backoff = min(2 * backoff, _BACKOFF_SECONDS_MAX)
            if self._client_to_close:
                await self._wait(self._client_to_close.close())
        finally:
            self._finish()

    def _finish(self) -> None:
        self._core.leaderships.discard(self)
        self._ended.finish(lambda: None)

    async def _pause(self, seconds: float) -> None:
        with suppress(Error):
            await self._unless_closed(lambda: asyncio.sleep(seconds))

    async def _unless_closed(self, step: Callable[[], Coroutine[object, None, None]]) -> None:
        self._pending = self._core.submit(step)
        if not self._is_open:
            self._pending.cancel()
        await self._wait(self._pending)

    async def _campaign(self) -> tuple[bool, float]:
        """Win, work and resign. Return whether the work was asked to stop, and how many seconds the term lasted."""
        claim = self._claim = self._new_claim()
        try:
            await self._unless_closed(lambda: claim.acquire(None))
            begun = clock()
            return await self._serve(claim), clock() - begun
        except Exception as e:
            if self._is_open:
                log.warning("the campaign for %s has failed, and is retried: %s", claim.name, e)
            return False, 0
        finally:
            await self._wait(self._core.release(claim))

    async def _serve(self, claim: Claim) -> bool:
        """Run the work of one term. Return whether it was asked to stop."""
        with claim.remembering_risks():
            if not self._is_open or not claim.is_safe or claim.risk.done():
                return True
            _term.set(claim)
            claim.uses.append(None)
            warning = self._core.submit(lambda: _warn_about_slow_stop(claim))
            try:
                failure = await self._work_once(claim)
            finally:
                warning.cancel()
                claim.uses.pop()
            was_stopped = not claim.is_safe and not claim.is_released
        if not was_stopped:
            how = "failed" if failure else "returned"
            log.warning("the work for %s has %s; resigning, to campaign again", claim.name, how, exc_info=failure)
        elif failure and not isinstance(failure, LockLost):
            log.warning("the work for %s has failed while stopping", claim.name, exc_info=failure)
        return was_stopped

    @abstractmethod
    async def _wait(self, result: Result[None]) -> None:
        """Wait for the client's thread."""

    @abstractmethod
    async def _work_once(self, claim: Claim) -> BaseException | None:
        """Run the work to its end, and return its failure."""


async def _warn_about_slow_stop(claim: Claim) -> None:
    await claim.risk
    await asyncio.sleep(claim.ttl)
    log.warning("the work for %s was asked to stop %d s ago, and still runs; call require()", claim.name, claim.ttl)


def stop_leaderships(cores: Cores) -> tuple[list[Result[None]], bool]:
    """Stop a client's leaderships. Return the ends to await, and whether the caller must then close the client."""
    leaderships = cores.leaderships()
    for leadership in leaderships:
        leadership._stop()
    if leaderships:
        # Work that waits for a view would never notice the stop.
        leaderships[0]._core.end_views()
    own = next((it for it in leaderships if it._is_called_by_work), None)
    if own:
        own._client_to_close = cores
        # Two leaders that close the client must not wait for each other.
        leaderships = [it for it in leaderships if not it._client_to_close]
    return [it._ended for it in leaderships], not own


class Leadership(BaseLeadership):
    """Runs work on a daemon thread whenever this candidate leads, until it is closed."""

    def __init__(self, core: Core, new_claim: Callable[[], Claim], work: Callable[[Hold], object]) -> None:
        if inspect.iscoroutinefunction(work):
            raise TypeError("a coroutine function needs a client of leasehold.aio")
        super().__init__(core, new_claim, work)
        self._work = work
        name = f"leasehold-lead-{self._claim.name}"
        threading.Thread(target=lambda: run_blocking(self._run()), name=name, daemon=True).start()

    async def _wait(self, result: Result[None]) -> None:
        result.get()

    async def _work_once(self, claim: Claim) -> BaseException | None:
        try:
            self._work(Hold(self._core, claim))
        except BaseException as failure:
            return failure
        return None

    def wait(self, timeout: Duration | None = None) -> bool:
        """Wait until this or its client is closed, and the work has ended. Return False after the timeout."""
        return self._core.is_inherited or self._ended.wait(None if timeout is None else seconds_of(timeout))

    def close(self) -> None:
        """Ask the work to stop, and resign when it has ended. Wait for that, unless the work is the caller."""
        self._stop()
        if not self._is_called_by_work:
            self.wait()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class AsyncLeadership(BaseLeadership):
    """Runs work in a task whenever this candidate leads.

    Await this object to wait until it is closed and the work has ended. Cancelling that wait closes the leadership.
    """

    def __init__(
        self, core: Core, new_claim: Callable[[], Claim], work: Callable[[AsyncHold], Awaitable[object]]
    ) -> None:
        # Fails without an event loop, before the client knows this leadership.
        asyncio.get_running_loop()
        super().__init__(core, new_claim, work)
        self._work = work
        # The task may be cancelled before its first step.
        spawn(self._run()).add_done_callback(lambda _: self._finish())

    async def _wait(self, result: Result[None]) -> None:
        await result

    async def _work_once(self, claim: Claim) -> BaseException | None:
        async def work() -> None:
            await self._work(AsyncHold(self._core, claim))

        def cancel() -> None:
            if not is_cancelled and not claim.is_released:
                task.cancel()

        task, is_cancelled = spawn(work()), False
        withdraw = claim.risk.notify_loop(cancel)
        while not task.done():
            try:
                await asyncio.wait([task])
            except asyncio.CancelledError:
                # The program cancels all its tasks. A second cancellation would interrupt the work's clean-up.
                is_cancelled = True
                self._stop()
        withdraw()
        return None if task.cancelled() else task.exception()

    async def _join(self) -> None:
        try:
            if not self._core.is_inherited:
                await self._ended
        except asyncio.CancelledError:
            await self.close()
            raise

    def __await__(self) -> Generator[Any, None, None]:
        return self._join().__await__()

    async def close(self) -> None:
        """Cancel the work, and resign when it has ended. Wait for that, unless the work is the caller."""
        self._stop()
        if not self._is_called_by_work and not self._core.is_inherited:
            await self._ended

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()
