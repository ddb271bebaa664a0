"""Runs a leader's work in each term of an election, and campaigns again after the work has ended."""

from __future__ import annotations

import asyncio
import contextvars
import gc
import inspect
import math
import os
import socket
import threading
from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable, Coroutine, Generator
from contextlib import closing, suppress
from typing import TYPE_CHECKING, Any

from ._claims import Scope, leave_scopes
from ._core import END_SECONDS, Core, Cores
from ._django import configured_connections
from ._errors import Error, LockLost
from ._holds import AsyncHold, Hold
from ._locks import Claim
from ._members import log
from ._settings import Duration, seconds_of
from ._stops import TaskScope
from ._tasks import clock, run_blocking, spawn, within
from ._threads import Result, can_wait, require_background
from ._work import await_finished, require_finished

if TYPE_CHECKING:
    from typing_extensions import Self

_BACKOFF_SECONDS_MIN, _BACKOFF_SECONDS_MAX = 1, 10

# Even after its timeout, a close waits this long to release the locks and leases that no work uses.
_RELEASE_SECONDS_MIN = 0.25

# The longest wait of a close for callbacks, so that a callback that hangs cannot keep the process from exiting.
_DRAIN_SECONDS = 10

# Waits for a result with a timeout in seconds. Threads block in it, and tasks await it.
Wait = Callable[[Result[None], float], Awaitable[None]]

# The claim of the leadership under which the calling code runs.
_term: contextvars.ContextVar[Claim] = contextvars.ContextVar("leasehold.term")

# The leaderships of all clients, until they have ended.
_running: set[BaseLeadership] = set()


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


async def wait_in_thread(result: Result[None], seconds: float) -> None:
    result.wait(seconds)


async def wait_in_task(result: Result[None], seconds: float) -> None:
    with suppress(TimeoutError):
        await (result if seconds == math.inf or result.done() else within(seconds, result))


def _deadline_of(timeout: Duration | None) -> float:
    seconds = math.inf if timeout is None else seconds_of(timeout)
    if not seconds >= 0:
        raise ValueError(f"timeout must be 0 or more seconds, or None: {timeout}")
    return clock() + seconds


class BaseLeadership(ABC):
    """Campaigns in a loop, on a thread or in a task of the program. Any thread may stop it."""

    def __init__(self, core: Core, new_claim: Callable[[], Claim], work: object) -> None:
        if not callable(work) or inspect.isgeneratorfunction(work) or inspect.isasyncgenfunction(work):
            raise TypeError("the work must be a function that takes the hold, and no generator")
        require_background("lead")
        core.require_open()
        self._core = core
        self._new_claim = new_claim
        self._claim = new_claim()
        self._is_closed = False
        self._pending: Result[None] = Result()
        self._ended: Result[None] = Result()
        # Wakes callers that wait without a timeout, so that the process can exit after a close has timed out.
        self._ended_or_timed_out: Result[None] = Result()
        self._has_closed_client = False
        _running.add(self)

    @property
    def is_leader(self) -> bool:
        """Whether the work runs, and has not been asked to stop. After False, a run in progress is not recorded."""
        claim = self._claim
        is_leader = bool(claim.uses) and claim.is_safe
        if not is_leader and claim.uses:
            claim.report()
        return is_leader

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

    def _limit_waits(self, deadline: float) -> None:
        """Run the timeout of a close on the client's thread, because the work and some signal handlers cannot block."""

        async def expire() -> None:
            try:
                await wait_in_task(self._ended_or_timed_out, deadline - clock())
                if self._claim.uses and not self._ended_or_timed_out.done():
                    log.warning("the close has timed out; the work for %s still runs as the leader", self._claim.name)
            finally:
                # If the client's thread ends first, a leadership without work is about to end by itself.
                if self._claim.uses or not self._core.is_stopped:
                    self._ended_or_timed_out.finish(lambda: None)

        if deadline < math.inf:
            self._core.submit(expire)

    async def _wait_for_end(self, deadline: float, wait: Wait) -> None:
        if not self._is_called_by_work and not self._core.is_inherited:
            await wait(self._ended_or_timed_out if deadline == math.inf else self._ended, deadline - clock())

    async def _close(self, deadline: float, wait: Wait) -> None:
        self._stop()
        self._limit_waits(deadline)
        await self._wait_for_end(deadline, wait)

    async def _run(self) -> None:
        leave_scopes()
        backoff = _BACKOFF_SECONDS_MIN
        try:
            while self._is_open:
                was_stopped, seconds = await self._campaign()
                if seconds >= _BACKOFF_SECONDS_MAX:
                    backoff = _BACKOFF_SECONDS_MIN
                if not was_stopped:
                    await self._pause(backoff)
                    backoff = min(2 * backoff, _BACKOFF_SECONDS_MAX)
            if self._has_closed_client:
                await self._wait(self._core.close())
        finally:
            self._finish()

    def _finish(self) -> None:
        _running.discard(self)
        self._ended.finish(lambda: None)
        self._ended_or_timed_out.finish(lambda: None)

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
        claim.is_term = True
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
        mark = claim.mark()
        if not self._is_open or not claim.is_safe or claim.risk.done():
            return True
        _term.set(claim)
        warning = self._core.submit(lambda: _warn_about_slow_stop(claim))
        try:
            failure = await self._work_once(claim)
        finally:
            warning.cancel()
        was_stopped = self._is_closed or (not claim.is_released and (claim.has_risk_since(mark) or not claim.is_safe))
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


async def close_client(cores: Cores, timeout: Duration | None, wait: Wait) -> None:
    """Stop all work of a client, wait for its leaderships, and close it."""
    deadline = _deadline_of(timeout)
    if not (core := cores.close()):
        return
    core.begin_close()
    leaderships = [it for it in list(_running) if it._core is core]
    for leadership in leaderships:
        leadership._stop()
    core.stop_work()
    for leadership in leaderships:
        leadership._limit_waits(deadline)
    if own := next((it for it in leaderships if it._is_called_by_work), None):
        own._has_closed_client = True
        # Two leaders that close the client must not wait for each other.
        leaderships = [it for it in leaderships if not it._has_closed_client]
    try:
        for leadership in leaderships:
            await leadership._wait_for_end(deadline, wait)
    finally:
        closed = core.close()
    if not own:
        await wait(closed, min(END_SECONDS, max(deadline - clock(), _RELEASE_SECONDS_MIN)))
        # Thousands of leases take longer to revoke. The close itself ends once the cluster is silent.
        while not closed.done() and core.is_working and clock() < deadline and can_wait():
            await wait(closed, min(END_SECONDS, deadline - clock()))
        await wait(core.locks.callbacks.drain(), min(_DRAIN_SECONDS, max(deadline - clock(), _RELEASE_SECONDS_MIN)))


def _close_django_connections() -> None:
    """Close the connections of this thread, as Django does after a request."""
    if connections := configured_connections():
        connections.close_all()


class Leadership(BaseLeadership):
    """Runs work on a new daemon thread whenever this candidate leads, until it is closed."""

    def __init__(self, core: Core, new_claim: Callable[[], Claim], work: Callable[[Hold], object]) -> None:
        if inspect.iscoroutinefunction(work):
            raise TypeError("a coroutine function needs a client of leasehold.aio")
        super().__init__(core, new_claim, work)
        self._work = work
        self._start_thread("campaign", lambda: run_blocking(self._run()))

    def _start_thread(self, role: str, run: Callable[[], None]) -> threading.Thread:
        name = f"leasehold-{role}-{self._claim.name}"
        thread = threading.Thread(target=contextvars.copy_context().run, args=[run], name=name, daemon=True)
        thread.start()
        return thread

    async def _campaign(self) -> tuple[bool, float]:
        outcome = await super()._campaign()
        if self._claim.token and self._is_open and gc.isenabled():
            # A connection in a thread-local of the ended thread may be part of a reference cycle.
            gc.collect()
        return outcome

    async def _wait(self, result: Result[None]) -> None:
        result.get()

    async def _work_once(self, claim: Claim) -> BaseException | None:
        failures: list[BaseException] = []

        def work() -> None:
            try:
                with closing(Scope(claim)):
                    if claim.is_safe:
                        require_finished(self._work(Hold(self._core, claim)), "use a client of leasehold.aio")
            except BaseException as failure:
                failures.append(failure)
            _close_django_connections()

        self._start_thread("lead", work).join()
        return failures.pop() if failures else None

    def wait(self, timeout: Duration | None = None) -> bool:
        """Wait until this or its client is closed, and the work has ended. Return False after the timeout.

        Without a timeout, return False once a close has timed out.
        """
        if self._core.is_inherited:
            return True
        if timeout is None:
            self._ended_or_timed_out.wait()
        return self._ended.wait(seconds_of(timeout or 0))

    def close(self, timeout: Duration | None = None) -> None:
        """Ask the work to stop, and resign when it has ended. Wait for that, unless the work is the caller.

        After ``timeout`` seconds, return without resigning. The work stays the leader until it or the process ends.
        """
        run_blocking(self._close(_deadline_of(timeout), wait_in_thread))

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class AsyncLeadership(BaseLeadership):
    """Runs work in a task whenever this candidate leads.

    Await this object to wait until it is closed and the work has ended, or until a close has timed out. Cancelling that
    wait closes the leadership.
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
        scope: TaskScope | None = None

        async def work() -> None:
            nonlocal scope
            with closing(scope := TaskScope(claim)):
                if claim.is_safe:
                    result = self._work(AsyncHold(self._core, claim))
                    await await_finished(result, "use async def, or the blocking client")

        task = spawn(work())
        while not task.done():
            try:
                await asyncio.wait([task])
            except asyncio.CancelledError:
                # The program cancels all its tasks. A second cancellation would interrupt the work's clean-up.
                if scope:
                    scope.cancellations += 1
                    claim.mark_runs("its task was cancelled")
                self._stop()
        return None if task.cancelled() else task.exception()

    async def _join(self) -> None:
        try:
            if not self._core.is_inherited:
                await self._ended_or_timed_out
        except asyncio.CancelledError:
            await self.close()
            raise

    def __await__(self) -> Generator[Any, None, None]:
        return self._join().__await__()

    async def close(self, timeout: Duration | None = None) -> None:
        """Cancel the work, and resign when it has ended. Wait for that, unless the work is the caller.

        After ``timeout`` seconds, return without resigning. The work stays the leader until it or the process ends.
        """
        await self._close(_deadline_of(timeout), wait_in_task)

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()
