"""Skips a run of a job that is done, and records a run that has ended undisturbed."""

import asyncio
import os
import re
import socket
from collections.abc import Awaitable, Callable, Iterator
from contextlib import closing, contextmanager
from datetime import datetime, timezone
from functools import partial

from ._claims import BaseClaim, Scope, open_scopes
from ._cluster import Cluster, to_text
from ._errors import LockLost, Refused, Unavailable
from ._http import Json
from ._locks import Claim
from ._members import log
from ._run_records import Record, RecordedRun
from ._schedules import schedule_of
from ._settings import Duration, whole_seconds
from ._tasks import clock
from ._threads import caller

_RETRY_SECONDS = 0.25
_DENIED = "permission denied"
_CONTROL = re.compile(r"[\x00-\x1f\x7f]")

# The work is done, so the record needs its lease even at the cluster's memory limit for leases.
_RESERVE_LABEL = "reserve=true"

# The longest TTL that the cluster grants.
_KEEP_SECONDS_MAX = 9_000_000_000

# Returns the operations of a transaction on the record.
_Change = Callable[[Record], Awaitable[list[Json]]]


def current_run(claim: Claim) -> str | None:
    """Return the name of the caller's run. A thread that the work has started gets that of the hold's latest run."""
    runs = [it.run for it in claim.scopes + open_scopes() if it.run and it.claim is claim]
    return runs[-1].name if runs else None


def require_committable(claim: BaseClaim) -> None:
    """Fail within a run that will be repeated. Outside a run, fail if the close has abandoned the work."""
    runs = [scope.run for scope in claim.scopes + open_scopes() if scope.run]
    for run in runs:
        run.require_recordable()
    if claim.is_abandoned and not runs:
        raise claim.report()


class NamedRun:
    def __init__(self, cluster: Cluster, claim: Claim, name: str, keep: Duration | None) -> None:
        if not 0 < len(name) <= 200 or _CONTROL.search(name):
            raise ValueError("the name of a run needs 1 to 200 characters, and no control character")
        self._cluster = cluster
        self._claim = claim
        self.name = name
        self._keep = None if keep is None else whole_seconds(keep, "keep")
        if self._keep and self._keep > _KEEP_SECONDS_MAX:
            raise ValueError(f"keep must be at most {_KEEP_SECONDS_MAX} seconds; without it, a run is kept for ever")
        self._scheduled = None if self._keep else schedule_of(name)
        self._key = claim.exclusive_name() + b".once/runs"
        # The reason of a stop that the work has learned of.
        self.reported_stop = ""
        # Only tasks count their cancellations, from Python 3.11 on.
        self._cancellations = getattr(caller(), "cancelling", int)
        self._earlier_cancellations = self._cancellations()

    @contextmanager
    def in_progress(self) -> Iterator["NamedRun"]:
        if self._claim.runs.setdefault(self.name, self) is not self:
            raise RuntimeError(f"run {self.name} is already in progress on this hold")
        claims = {self._claim, *(scope.claim for scope in self._claim.enclosing + open_scopes())}
        try:
            for claim in claims:
                claim.reachable_runs.add(self)
            with closing(Scope(self._claim, self)):
                yield self
        finally:
            del self._claim.runs[self.name]
            for claim in claims:
                claim.reachable_runs.discard(self)

    def _interruption(self) -> str:
        if risk := self._claim.risk_of_work():
            return risk.reason
        is_cancelled = self._cancellations() > self._earlier_cancellations
        return self.reported_stop or ("its task was cancelled" if is_cancelled else "")

    def require_recordable(self) -> None:
        """Fail if the work may have been interrupted. Such a run must neither commit nor be recorded as done."""
        if reason := self._interruption():
            raise LockLost(f"run {self.name} was told to stop, and is not recorded: {reason}")

    @contextmanager
    def warning_on_failure(self) -> Iterator[None]:
        try:
            yield
        except BaseException as failure:
            reason = self._interruption() or repr(failure)
            log.warning("run %s of lock %s is not recorded: %s", self.name, self._claim.name, reason)
            raise

    async def earlier(self) -> RecordedRun | None:
        """Return the run if it is on record. Otherwise prove that it can be recorded."""
        return await self._change_unless_done(self._prove)

    async def _prove(self, record: Record) -> list[Json]:
        if self._scheduled:
            record.refuse_if_pruned(self._scheduled)
        return record.prove_writable(uses_list=not self._keep)

    async def record(self) -> None:
        runner = self._cluster.settings.name or f"process {os.getpid()}"
        by = _CONTROL.sub(" ", f"{runner} on {socket.gethostname()}")
        run = RecordedRun(self.name, datetime.now(timezone.utc).replace(microsecond=0), by)
        add = partial(self._add, run, self._claim.locks.leases.new_id())
        if await self._change_despite_refusals(add) not in (None, run):
            raise self._lost()

    async def _add(self, run: RecordedRun, lease_id: int, record: Record) -> list[Json]:
        if not self._keep:
            return record.add(run, self._scheduled)
        await self._claim.locks.leases.grant_unrenewed(lease_id, self._keep, _RESERVE_LABEL)
        return record.add_on_lease(run, lease_id)

    async def _change_despite_refusals(self, change: _Change) -> RecordedRun | None:
        end = clock() + self._claim.ttl
        while True:
            try:
                return await self._change_unless_done(change)
            except Refused as e:
                if self._claim.state == "lost" or clock() >= end:
                    raise Refused(f"run {self.name} has succeeded, but may run again: {e}") from None
            await asyncio.sleep(_RETRY_SECONDS)

    async def _change_unless_done(self, change: _Change) -> RecordedRun | None:
        while True:
            try:
                return await self._cluster.in_turn(lambda _: self._try_change(change))
            except Refused as e:
                key = to_text(self._key)
                advice = f"; the user must be allowed to read and write the prefix {key}" if _DENIED in str(e) else ""
                raise Refused(f"cannot keep the record {key}: {e}{advice}") from None
            except Unavailable:
                if self._claim.state == "lost":
                    raise self._claim.risk_error() from None

    async def _try_change(self, change: _Change) -> RecordedRun | None:
        is_held = True
        while True:
            record = await Record.read(self._cluster, self._key, self.name)
            if found := record.find(self._scheduled):
                return found
            if not is_held:
                raise self._lost()
            if await self._claim.if_held(record.unchanged(), await change(record)):
                return None
            is_held = await self._claim.if_held([], [])

    def _lost(self) -> LockLost:
        return LockLost(f"lock {self._claim.name} is lost, so run {self.name} is not recorded")
