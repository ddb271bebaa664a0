"""Tracks which work encloses the caller, and whether that work may go on under its lease.

Guarded work is a with block, a decorated call, a term or a run. A risk of enclosing work counts as the work's own.

    the lease                       require() outside work   require() in work   commit, record, end of the block
    ------------------------------  -----------------------  ------------------  --------------------------------
    alive since the work began      passes                   passes              succeed
    at risk                         fails                    fails               fail
    alive again after a risk        passes                   fails               fail
    lost                            fails                    fails               fail

A request to stop, such as a close, also fails require(). It fails a run only if the run may have learned of it.
"""

from __future__ import annotations

import asyncio
import itertools
import os
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterator, Sequence
from contextvars import ContextVar
from typing import NamedTuple, Protocol

from ._attempts import SILENCE_SECONDS
from ._cluster import Cluster
from ._errors import LockLost
from ._leases import Lease, State
from ._members import log
from ._tasks import spawn
from ._threads import Result, caller

# The outermost first. A generator may end its block in another context, so a scope is closed instead of removed.
_scopes: ContextVar[tuple[Scope, ...]] = ContextVar("leasehold.scopes", default=())

# Orders claims and other events of this process.
next_serial = itertools.count().__next__


class Stop(NamedTuple):
    """Describes why the work under a claim must stop: for a risk or loss, or on request."""

    claim: BaseClaim
    reason: str
    is_risk: bool = False


class Run(Protocol):
    """Describes a run of a job, which is not recorded once its work has learned of a stop."""

    name: str
    reported_stop: str

    def require_recordable(self) -> None: ...


class Scope:
    """Encloses one with block, term or run, from its creation to its close. Any thread may call its listeners."""

    def __init__(self, claim: BaseClaim, run: Run | None = None) -> None:
        self.claim = claim
        self.run = run
        self.owner = caller()
        # Any risk of the claim after this mark stops the work for good.
        self.mark: int = claim.mark_of_work()
        self.listeners: set[Callable[[Stop], object]] = set()
        self.stop_at_close: Stop | None = None
        self.on_close: Callable[[], object] = lambda: None
        self._process = os.getpid()
        self._is_closed = False
        _scopes.set((*(scope for scope in _scopes.get() if not scope._is_closed), self))
        claim.add_work(self)

    @property
    def is_open(self) -> bool:
        return not self._is_closed and not self.claim.is_released and self._process == os.getpid()

    @property
    def stop(self) -> Stop | None:
        stop = self.claim.own_stop()
        return stop if stop and self.is_open else None

    def deliver(self, stop: Stop) -> None:
        if self.is_open:
            for listener in list(self.listeners):
                listener(stop)

    def close(self) -> None:
        self.stop_at_close = self.stop
        self._is_closed = True
        self.listeners.clear()
        self.claim.scopes.remove(self)
        self.on_close()


def open_scopes() -> list[Scope]:
    return [scope for scope in _scopes.get() if scope.is_open]


def leave_scopes() -> None:
    """Make the current context independent of the work from which it was copied."""
    _scopes.set(())


class BaseClaim(ABC):
    """Holds locks or a plain lease. Any thread may create it and read it; its coroutines run on the client's."""

    def __init__(self, cluster: Cluster, subject: str) -> None:
        self.cluster = cluster
        # Names it in messages, such as "lock nightly".
        self.subject = subject
        # The work that it guards; a list needs no lock.
        self.scopes: list[Scope] = []
        # The work within which it was taken.
        self.enclosing: list[Scope] = []
        # All locks of its group, if it has one.
        self.group: Sequence[BaseClaim] = ()
        # The runs that its stop can reach: its own, and those of holds within its work.
        self.reachable_runs: set[Run] = set()
        self.is_released = False
        # Whether it is a lock or a group of locks, unlike a permit, a leadership or a plain lease.
        self.is_lock = False
        # Whether it is a read lock.
        self.is_shared = False
        self.serial = next_serial()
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

    def _lost_in_group(self) -> BaseClaim | None:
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
        await asyncio.wait([self.start_release()], timeout=SILENCE_SECONDS)

    def start_release(self) -> asyncio.Task[None]:
        self.begin_release()
        for scope in self.enclosing:
            scope.listeners.discard(self._wake)
        self.enclosing = []
        self._release = self._release or spawn(self._leave())
        return self._release

    @abstractmethod
    async def _leave(self) -> None:
        """Delete the lease and its keys."""
