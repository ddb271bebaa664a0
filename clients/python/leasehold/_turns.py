"""Limits how many calls run at once, and queues the others in the order of their arrival."""

import asyncio
import math
from collections import OrderedDict
from collections.abc import Iterator
from contextlib import contextmanager, suppress

from ._errors import Refused
from ._tasks import clock

_QUEUED_MAX = 100_000

# How often a queue checks whether the client's own thread is running late.
_CHECK_SECONDS = 0.5


class Turn:
    """Permits one call to run until its ``with`` block ends. A result or a refusal counts as the cluster's answer."""

    def __init__(self, turns: "Turns", deadline: float) -> None:
        # When the call times out.
        self.deadline = deadline
        self._turns = turns
        self._has_ended = False

    def end(self) -> None:
        """Let the next call start."""
        if not self._has_ended:
            self._has_ended = True
            self._turns._pass_on()

    def __enter__(self) -> "Turn":
        return self

    def __exit__(self, kind: type[BaseException] | None, *_: object) -> None:
        if kind in (None, Refused):
            self._turns._answered_at = self._turns._advanced_at = clock()
        self.end()


class Turns:
    """Queues calls on the client's thread.

    A call's timeout counts from its arrival, or from the latest answer to a call ahead of it. A long queue therefore
    fails no call while the cluster answers, and all calls fail together once it stops. Time in which the
    client's own thread could not run does not count.
    """

    def __init__(self, size: int, timeout: float) -> None:
        self._size = size
        self._timeout = timeout
        self._running = 0
        self._queued = 0
        # The time of each arrival, the oldest first. A waiter learns whether it has got a turn.
        self._waiters: OrderedDict[asyncio.Future[bool], float] = OrderedDict()
        self._answered_at = -math.inf
        # The latest answer, or the arrival at an idle queue. Unlike a deadline, it ignores later arrivals.
        self._advanced_at = -math.inf
        self._is_check_due = False

    @property
    def is_advancing(self) -> bool:
        """Whether calls are running, and the cluster has not been silent for the timeout."""
        return self._running > 0 and clock() < self._advanced_at + self._timeout

    @contextmanager
    def counting(self) -> Iterator[None]:
        """Count a waiting call against the bound of the queue, or raise Refused."""
        if self._queued >= _QUEUED_MAX:
            raise Refused(
                f"this client's queue is full: {_QUEUED_MAX:,} calls are waiting, so this call has had no effect; "
                "start fewer calls at once"
            )
        self._queued += 1
        try:
            yield
        finally:
            self._queued -= 1

    async def take(self) -> Turn:
        """Wait for a turn. Raise Refused if the queue is full, or TimeoutError."""
        with self.counting():
            return await self._take()

    async def take_eventually(self) -> Turn:
        """Wait for a turn through any outage. The caller bounds the number of such waits."""
        while True:
            with suppress(TimeoutError):
                return await self._take()

    async def _take(self) -> Turn:
        arrival = clock()
        if not self._running:
            self._advanced_at = arrival
        if self._running < self._size:
            self._running += 1
        elif not await self._wait(arrival):
            raise TimeoutError
        return Turn(self, self._deadline(arrival))

    async def _wait(self, arrival: float) -> bool:
        waiter: asyncio.Future[bool] = asyncio.get_running_loop().create_future()
        self._waiters[waiter] = arrival
        if not self._is_check_due:
            self._check_later()
        try:
            return await waiter
        except asyncio.CancelledError:
            self._waiters.pop(waiter, None)
            if not waiter.cancelled() and waiter.result():
                self._pass_on()
            raise

    def _deadline(self, arrival: float) -> float:
        return max(arrival, self._answered_at) + self._timeout

    def _pass_on(self) -> None:
        while self._waiters:
            waiter, arrival = self._waiters.popitem(last=False)
            if not waiter.cancelled():
                is_in_time = clock() < self._deadline(arrival)
                waiter.set_result(is_in_time)
                if is_in_time:
                    return
        self._running -= 1

    def _check_later(self) -> None:
        loop, self._is_check_due = asyncio.get_running_loop(), True
        # As an answer does, the check waits behind the steps that are ready.
        loop.call_later(_CHECK_SECONDS, loop.call_soon, self._check, clock() + _CHECK_SECONDS)

    def _check(self, due: float) -> None:
        """Fail the waiters whose time has passed. One timer serves all, because the oldest is due first."""
        now, self._is_check_due = clock(), False
        lateness = max(0, now - due)
        oldest_arrival = next(iter(self._waiters.values()), -math.inf)
        self._answered_at = min(now, max(oldest_arrival, self._answered_at) + lateness)
        self._advanced_at = min(now, self._advanced_at + lateness)
        while self._waiters:
            waiter, arrival = next(iter(self._waiters.items()))
            if now < self._deadline(arrival):
                return self._check_later()
            del self._waiters[waiter]
            if not waiter.cancelled():
                waiter.set_result(False)
