"""Tracks whether work may go on under a lease, and writes keys on that work's behalf.

Guarded work is a with block, a decorated call, a term or a run. A risk of enclosing work counts as the work's own.

    the lease                       require() outside work   require() in work   commit, record, end of the block
    ------------------------------  -----------------------  ------------------  --------------------------------
    alive since the work began      passes                   passes              succeed
    at risk                         fails                    fails               fail
    alive again after a risk        passes                   fails               fail
    lost                            fails                    fails               fail

A request to stop, such as a close, also fails require(). It fails a run only if the run may have learned of it.
"""

import asyncio
from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable, Iterator, Sequence
from typing import TYPE_CHECKING

from ._attempts import SILENCE_SECONDS
from ._cluster import encode, to_bytes
from ._errors import LockLost
from ._http import Json
from ._leases import Lease, State
from ._members import log
from ._scopes import Scope, Stop, open_scopes
from ._tasks import spawn
from ._threads import Result
from ._writes import check_entry

if TYPE_CHECKING:
    from ._locks import Locks
    from ._runs import NamedRun


class BaseClaim(ABC):
    """Holds locks or a plain lease. Any thread may create it and read it; its coroutines run on the client's."""

    def __init__(self, locks: "Locks", subject: str) -> None:
        self.locks = locks
        # Names it in messages, such as "lock nightly".
        self.subject = subject
        # The work that it guards; a list needs no lock.
        self.scopes: list[Scope] = []
        # The work within which it was taken.
        self.enclosing: list[Scope] = []
        # All locks of its group, if it has one.
        self.group: Sequence[BaseClaim] = ()
        # The runs that its stop can reach: its own, and those of holds within its work.
        self.reachable_runs: set[NamedRun] = set()
        self.is_released = False
        # Whether it is a lock or a group of locks, unlike a permit, a leadership or a plain lease.
        self.is_lock = False
        # Whether it must outlast the caller's database transactions.
        self.guards_database = True
        # Whether it belongs to lead.
        self.is_term = False
        # Whether its client was closed under work that the close does not wait for.
        self.is_abandoned = False
        # Why the work was asked to stop, although the lease goes on.
        self.stop_request = ""
        # Completes when the work must stop: see is_safe.
        self.risk: Result[None] = Result()
        # Notifies the group of locks that it belongs to.
        self.on_stop: Callable[[], object] = lambda: None
        self._cluster = locks.cluster
        self._lease: Lease | None = None
        self._is_request_reported = False
        self._has_warned_of_refusal = False
        self._risk_at_release: Stop | None = None
        self._release: asyncio.Task[None] | None = None

    @property
    def lease_id(self) -> int:
        return self._lease.id if self._lease else 0

    @property
    def state(self) -> State:
        return self._lease.state if self._lease else "lost"

    @property
    def ttl(self) -> int:
        return self._lease.ttl if self._lease else 0

    @property
    def uses(self) -> list[Scope]:
        """The with blocks and the term, the last of which releases it."""
        return [scope for scope in list(self.scopes) if not scope.run]

    @property
    def guards_work(self) -> bool:
        return not self.is_released and any(scope.is_open for scope in self.scopes + self.enclosing)

    @property
    def is_closed(self) -> bool:
        """Whether the close of its client has stopped it. A term is stopped through its leadership instead."""
        return bool(self.stop_request) and not self.is_term

    @property
    def is_safe(self) -> bool:
        """Whether work may go on."""
        return not self._stop()

    def own_stop(self) -> Stop | None:
        if self.has_risk_since(self.mark_of_work()):
            return Stop(self, str(self.risk_error()), is_risk=True)
        return Stop(self, self.stop_request) if self.stop_request else None

    def _stops(self) -> Iterator[Stop]:
        if own := self.own_stop():
            yield own
        yield from self._inherited_stops()
        if lost := self._lost_in_group():
            yield Stop(lost, str(lost.risk_error()), is_risk=True)

    def _stop(self) -> Stop | None:
        return next(self._stops(), None)

    def _inherited_stops(self) -> Iterator[Stop]:
        # Inner work must stop even after the stopped outer work has ended. A hold without work stays usable.
        return filter(None, (scope.stop or (scope.stop_at_close if self.scopes else None) for scope in self.enclosing))

    def _inherited_stop(self) -> Stop | None:
        return next(self._inherited_stops(), None)

    def _lost_in_group(self) -> "BaseClaim | None":
        return next((it for it in self.group if it.state == "lost" and not it.is_released), None)

    def risk_of_work(self) -> Stop | None:
        """Return the risk or loss that fails its work."""
        return next((stop for stop in self._stops() if stop.is_risk), None)

    def add_work(self, scope: Scope) -> None:
        self.scopes.append(scope)
        if self.risk.done() and self.is_safe:
            self._forget_passed_risk()

    def _forget_passed_risk(self) -> None:
        """Keep a risk that has passed before the work from ending that work's waits."""
        self.risk = Result()

    def stop_reason(self) -> str:
        stop = self._stop()
        return stop.reason if stop else str(self.risk_error())

    def stop(self, reason: str) -> None:
        """Ask the work to stop, but keep the lease."""
        self.stop_request = self.stop_request or f"the work under {self.subject} must stop: {reason}"
        self._notify()

    def stop_for_close(self) -> None:
        self.is_abandoned = not self.is_term and not any(scope.claim.is_term for scope in self.enclosing)
        self.stop("the client is closed")

    def inherit(self, scope: Scope) -> None:
        self.enclosing.append(scope)
        scope.listeners.add(self._wake)

    def inherit_stops(self) -> None:
        """Let the stops of the caller's work reach this claim too."""
        for scope in open_scopes():
            self.inherit(scope)
        if (stop := self._inherited_stop()) and not stop.claim._has_warned_of_refusal:
            stop.claim._has_warned_of_refusal = True
            log.warning("%s is refused, because stopped work cannot take it: %s", self.subject, stop.reason)

    def report(self, reason: str = "") -> LockLost:
        """Return the error for work that learns of its stop. That work may end early, so its runs are not recorded."""
        reason = reason or self.stop_reason()
        self.mark_runs(reason)
        for scope in self.enclosing + open_scopes():
            if stop := scope.stop:
                stop.claim.mark_runs(stop.reason)
        return LockLost(reason)

    def mark_runs(self, reason: str) -> None:
        self._is_request_reported = bool(self.stop_request)
        for run in list(self.reachable_runs):
            run.reported_stop = run.reported_stop or reason

    @property
    def has_reported_close(self) -> bool:
        """Whether its work may have ended early for a close that does not wait for it."""
        return self.is_abandoned and self._is_request_reported and not self.is_released

    def failure_of_block(self) -> LockLost | None:
        """Return the error with which a with block ends, whatever the block has done."""
        if risk := self._risk_at_release if self.is_released else self.risk_of_work():
            return self.report(risk.reason)
        return self.report() if self.has_reported_close else None

    def mark(self) -> int:
        return self._lease.risks if self._lease else 0

    def mark_of_work(self) -> int:
        """Return the mark at which its current work began. Work that shares a hold also shares its risks."""
        return min((scope.mark for scope in list(self.scopes)), default=self.mark())

    def has_risk_since(self, mark: int) -> bool:
        return self.state != "alive" or self.mark() > mark

    def risk_error(self) -> LockLost:
        if self.state == "alive":
            return LockLost(f"{self.subject} was at risk during this work; take it again")
        reason = self._lease.loss if self._lease else ""
        return LockLost(f"{self.subject} is " + (f"lost: {reason}" if reason else "at risk: a renewal is overdue"))

    def lose(self, reason: str) -> None:
        if self._lease:
            self._lease.end(reason)

    async def _guard(self, lease: Lease) -> None:
        try:
            while lease.state != "lost":
                self._notify()
                await lease.wait()
        finally:
            self._notify()

    def _notify(self) -> None:
        """Deliver its own stop, if it has one."""
        if stop := self.own_stop():
            for scope in list(self.scopes):
                scope.deliver(stop)
            self._wake(stop)
            self.on_stop()

    def _wake(self, stop: Stop) -> None:
        self.risk.finish(lambda: None)

    def begin_release(self) -> None:
        """Stop guarding work. A release inside a block does not undo that block's earlier risk."""
        if self.scopes and not self.is_released:
            self._risk_at_release = self.risk_of_work()
        self.is_released = True

    async def release(self) -> None:
        """End the lease. Wait for that only briefly; it goes on in the background."""
        self.begin_release()
        for scope in self.enclosing:
            scope.listeners.discard(self._wake)
        self.enclosing = []
        self._release = self._release or spawn(self._leave())
        await asyncio.wait([self._release], timeout=SILENCE_SECONDS)

    @abstractmethod
    async def _leave(self) -> None:
        """Delete the lease and its keys."""


class WritingClaim(BaseClaim):
    """Writes keys while its lease lasts."""

    def __init__(self, locks: "Locks", subject: str) -> None:
        super().__init__(locks, subject)
        self._putting = asyncio.Lock()

    async def put(self, key: str, value: str) -> None:
        """Write a key, after all earlier puts. Retry through outages until the lease is lost."""
        check_entry(key, value)
        self._check_key(key)
        self._cluster.refuse_kept_key(key)
        target = {"key": encode(self._cluster.key(key))}

        async def write() -> None:
            while True:
                stored = (await self._cluster.call("/v3/kv/range", {**target, "keys_only": True})).get("kvs", [{}])[0]
                # This comparison keeps a delayed attempt from overwriting a later put.
                unchanged = {**target, "target": "MOD", "mod_revision": stored.get("mod_revision", "0")}
                self._require_group()
                if await self._put_if(unchanged, {**target, "value": encode(to_bytes(value))}):
                    return

        async with self._putting:
            await self._until_lost(write)

    def _check_key(self, key: str) -> None:
        """Fail for a key that this claim must not write."""

    def _require_group(self) -> None:
        if lost := self._lost_in_group():
            raise self.report(str(lost.risk_error()))

    async def _until_lost(self, work: Callable[[], Awaitable[None]]) -> None:
        lease = self._lease
        if self.is_released:
            raise LockLost(f"{self.subject} is lost: it was released")
        if not lease or self.state == "lost":
            raise self.report()
        task = asyncio.ensure_future(work())
        task.add_done_callback(lambda _: lease.changed.notify())
        try:
            while not task.done():
                if lease.state == "lost":
                    raise self.report()
                await lease.wait()
            task.result()
        finally:
            task.cancel()

    @abstractmethod
    async def _put_if(self, condition: Json, put: Json) -> bool:
        """Return whether the condition was met, or raise LockLost."""
