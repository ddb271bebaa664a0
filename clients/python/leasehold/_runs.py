"""Checks and records the runs of a job under its lock; docs/reference/lock-protocol.md has the format."""

import asyncio
import os
import re
import socket
from collections.abc import Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass
from datetime import datetime, timezone

from ._claims import BaseClaim
from ._cluster import Cluster, decode, encode
from ._errors import LockLost, Refused, Unavailable
from ._locks import Claim
from ._members import log
from ._scopes import Scope, caller, open_scopes
from ._tasks import clock

_RUNS_MAX = 64
_RETRY_SECONDS = 0.25
_CONTROL = re.compile(r"[\x00-\x1f\x7f]")
_TIME = "%Y-%m-%dT%H:%M:%SZ"


@dataclass(frozen=True)
class RecordedRun:
    """Describes a completed run of a job: its name, when it was recorded, and which process ran it."""

    name: str
    time: datetime
    by: str

    def __str__(self) -> str:
        return f"run {self.name} was done by {self.by} at {self.time:{_TIME}}"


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


def _parse(line: str) -> RecordedRun:
    try:
        name, time, by, *_ = line.split("\t")
        return RecordedRun(name, datetime.fromisoformat(time.replace("Z", "+00:00")), by)
    except ValueError:
        raise Refused("its value is no list of runs") from None


class NamedRun:
    def __init__(self, cluster: Cluster, claim: Claim, name: str) -> None:
        if not 0 < len(name) <= 200 or _CONTROL.search(name):
            raise ValueError("the name of a run needs 1 to 200 characters, and no control character")
        self._cluster = cluster
        self._claim = claim
        self.name = name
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
            with self._claim.remembering_risks(), closing(Scope(self._claim, self)):
                yield self
        finally:
            del self._claim.runs[self.name]
            for claim in claims:
                claim.reachable_runs.discard(self)

    def _interruption(self) -> str:
        if self._claim.has_risk_since(self._claim.mark()):
            return str(self._claim.risk_error())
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
        """Return the run if it is on record. Otherwise prove that it can be recorded, by a write without a change."""
        earlier = await self._add_unless_recorded([])
        if not earlier and self._claim.risk.done() and self._claim.is_safe:
            raise LockLost(f"lock {self._claim.name} was at risk, which tells its work to stop; take it again")
        return earlier

    async def record(self) -> None:
        runner = self._cluster.settings.name or f"process {os.getpid()}"
        by = _CONTROL.sub(" ", f"{runner} on {socket.gethostname()}")
        line = f"{self.name}\t{datetime.now(timezone.utc):{_TIME}}\t{by}"
        if await self._add_despite_refusals(line) not in (None, _parse(line)):
            raise self._lost()

    async def _add_despite_refusals(self, line: str) -> RecordedRun | None:
        end = clock() + self._claim.ttl
        while True:
            try:
                return await self._add_unless_recorded([line])
            except Refused as e:
                if self._claim.state == "lost" or clock() >= end:
                    raise Refused(f"run {self.name} has succeeded, but may run again: {e}") from None
            await asyncio.sleep(_RETRY_SECONDS)

    async def _add_unless_recorded(self, lines: list[str]) -> RecordedRun | None:
        while True:
            try:
                return await self._cluster.in_time(self._add(lines))
            except Refused as e:
                raise Refused(f"cannot keep the record {self._key.decode()}: {e}") from None
            except Unavailable:
                if self._claim.state == "lost":
                    raise self._claim.risk_error() from None

    async def _add(self, lines: list[str]) -> RecordedRun | None:
        key, is_held = {"key": encode(self._key)}, True
        while True:
            stored = (await self._cluster.call("/v3/kv/range", key)).get("kvs", [{}])[0]
            runs = [line for line in decode(stored.get("value", "")).split("\n") if line]
            if found := next((run for run in map(_parse, runs) if run.name == self.name), None):
                return found
            if not is_held:
                raise self._lost()
            # This comparison keeps a delayed attempt from overwriting a later record.
            unchanged = {**key, "target": "MOD", "mod_revision": stored.get("mod_revision", "0")}
            put = {**key, "value": encode("\n".join((lines + runs)[:_RUNS_MAX]).encode())}
            if await self._claim.if_held([unchanged], [{"request_put": put}]):
                return None
            is_held = await self._claim.if_held([], [])

    def _lost(self) -> LockLost:
        return LockLost(f"lock {self._claim.name} is lost, so run {self.name} is not recorded")
