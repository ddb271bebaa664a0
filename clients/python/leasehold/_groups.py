"""Acquires several locks in the order that all clients share, and combines their stops."""

import asyncio
from collections.abc import Iterable

from ._claims import BaseClaim, Stop
from ._cluster import to_bytes
from ._errors import Error, LockLost, NotAcquired
from ._leases import CLOSED, State
from ._locks import Claim, Locks, wait_seconds
from ._metrics import Meter
from ._settings import Duration
from ._tasks import clock, spawn, spawn_quietly

_WORST_FIRST = ("lost", "at_risk", "alive")

# All clients have this limit, because each check of one lock reads the state of all locks in its group.
_LOCKS_MAX = 256


def _in_lock_order(names: Iterable[str]) -> list[str]:
    if isinstance(names, str | bytes):
        raise TypeError(f"locks needs a list of names; for one lock, call lock({names!r})")
    if not (given := list(names)):
        raise ValueError("locks needs at least one name")
    if not all(isinstance(name, str) for name in given):
        raise TypeError(f"the name of each lock must be text: {given!r}")
    if len(unique := set(given)) > _LOCKS_MAX:
        raise ValueError(f"locks takes at most {_LOCKS_MAX} names, but got {len(unique)}")
    return sorted(unique, key=to_bytes)


class GroupClaim(BaseClaim):
    """Holds several locks as one. It has no lease of its own, and is as safe as its least safe lock."""

    def __init__(
        self, locks: Locks, names: Iterable[str], ttl: Duration, max_hold: Duration | None, guards_database: bool
    ) -> None:
        self._names = _in_lock_order(names)
        super().__init__(locks.cluster, f"the group of locks {', '.join(self._names)}")
        self.locks = locks
        self.is_lock = True
        self.guards_database = guards_database
        self._ttl = ttl
        self._report_event = locks.callbacks.in_callers_context()
        self._max_hold = max_hold
        self.parts = self._new_parts()
        # The parts whose own with block has outlasted the group's. That block releases them.
        self.outlasting: set[Claim] = set()
        self._is_notification_due = False

    def _new_parts(self) -> list[Claim]:
        parts = (Claim(self.locks, "EXCLUSIVE", name, self._ttl) for name in self._names)
        return [part.with_options(self._max_hold, self.guards_database) for part in parts]

    @property
    def _least_safe(self) -> Claim:
        return min(self.parts, key=lambda part: _WORST_FIRST.index(part.state))

    @property
    def state(self) -> State:
        return self._least_safe.state

    @property
    def has_reported_close(self) -> bool:
        return super().has_reported_close or any(part.has_reported_close for part in self.parts)

    def own_stop(self) -> Stop | None:
        # A close reaches the group and its parts one after the other.
        requests = (Stop(self, part.stop_request) for part in self.parts if part.stop_request)
        return super().own_stop() or next(requests, None)

    def mark(self) -> int:
        return sum(part.mark() for part in self.parts)

    def risk_error(self) -> LockLost:
        return super().risk_error() if self.state == "alive" else self._least_safe.risk_error()

    def refuse_deadlock(self, wait: Duration | None) -> None:
        for part in self.parts:
            part.refuse_deadlock(wait)

    async def acquire(self, wait: Duration | None) -> None:
        """Wait for all locks. If this fails or is cancelled, the caller must release."""
        limit, meter = wait_seconds(wait), Meter(self._report_event)
        try:
            with meter.waiting(self._names):
                while not await self._take_all(limit, meter.begun):
                    self._begin_again(limit, meter.begun)
        except NotAcquired:
            # The caller's next try must not find these locks taken. An outage must not extend the wait, however.
            if not self.cluster.members.is_failing:
                await self.release()
            raise
        self.locks.claims.add(self)
        for part in self.parts:
            part.group = self.parts
            part.on_stop = self._notify_soon
            part.begin_hold(meter)

    async def _take_all(self, limit: float, begun: float) -> bool:
        """Return whether all locks are held and alive. Return False as soon as one is lost."""
        losses: list[asyncio.Task[None]] = []
        try:
            for part in self.parts:
                for scope in self.enclosing:
                    part.inherit(scope)
                waiting = spawn_quietly(part.wait_until_held(limit, begun))
                try:
                    done, _ = await asyncio.wait([waiting, *losses], return_when=asyncio.FIRST_COMPLETED)
                finally:
                    waiting.cancel()
                if self.locks.is_closed or self.is_released:
                    raise Error(CLOSED)
                if waiting not in done:
                    return False
                waiting.result()
                losses.append(spawn(part.wait_until_lost()))
            return self.state == "alive"
        finally:
            for loss in losses:
                loss.cancel()

    def _begin_again(self, limit: float, begun: float) -> None:
        if clock() >= begun + limit:
            if self.cluster.members.is_failing:
                raise self.cluster.unavailable()
            raise NotAcquired(f"{self.subject} was not acquired within {limit:g} s: {self.risk_error()}")
        for part in self.parts:
            part.start_release()
        self.parts = self._new_parts()

    def _notify_soon(self) -> None:
        """Notify once for all parts that stop together, because each notification reads every part."""
        if not self._is_notification_due:
            self._is_notification_due = True
            asyncio.get_running_loop().call_soon(self._notify)

    def _notify(self) -> None:
        self._is_notification_due = False
        super()._notify()

    async def _leave(self) -> None:
        await asyncio.gather(*(part.release() for part in self.parts if part not in self.outlasting))
        self.locks.forget(self)
