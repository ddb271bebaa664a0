"""Checks and records the runs of a job under its lock; docs/reference/lock-protocol.md has the format."""

import asyncio
import os
import re
import socket
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass
from datetime import datetime, timezone

from ._cluster import Cluster, decode, encode
from ._errors import LockLost, Refused, Unavailable
from ._locks import Claim
from ._tasks import clock

_RUNS_MAX = 64
_RETRY_SECONDS = 0.25
_CONTROL = re.compile(r"[\x00-\x1f\x7f]")
_TIME = "%Y-%m-%dT%H:%M:%SZ"

_current: ContextVar["NamedRun"] = ContextVar("leasehold.run")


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
    runs, own = dict(claim.runs), _current.get(None)
    return next((name for name, run in runs.items() if run is own), next(reversed(runs), None))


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
        self._name = name
        self._key = claim.exclusive_name() + b".once/runs"

    @contextmanager
    def in_progress(self) -> Iterator["NamedRun"]:
        if self._claim.runs.setdefault(self._name, self) is not self:
            raise RuntimeError(f"run {self._name} is already in progress on this hold")
        outer = _current.set(self)
        try:
            with self._claim.remembering_risks():
                yield self
        finally:
            del self._claim.runs[self._name]
            _current.reset(outer)

    async def earlier(self) -> RecordedRun | None:
        """Return the run if it is on record. Otherwise prove that it can be recorded, by a write without a change."""
        earlier = await self._add_unless_recorded([])
        if not earlier and self._claim.risk.done() and self._claim.is_safe:
            raise LockLost(f"lock {self._claim.name} was at risk, which tells its work to stop; take it again")
        return earlier

    async def record(self) -> None:
        self._claim.require_recordable(self._name)
        runner = self._cluster.settings.name or f"process {os.getpid()}"
        by = _CONTROL.sub(" ", f"{runner} on {socket.gethostname()}")
        line = f"{self._name}\t{datetime.now(timezone.utc):{_TIME}}\t{by}"
        if await self._add_despite_refusals(line) not in (None, _parse(line)):
            raise self._lost()

    async def _add_despite_refusals(self, line: str) -> RecordedRun | None:
        end = clock() + self._claim.ttl
        while True:
            try:
                return await self._add_unless_recorded([line])
            except Refused as e:
                if self._claim.state == "lost" or clock() >= end:
                    raise Refused(f"run {self._name} has succeeded, but may run again: {e}") from None
            await asyncio.sleep(_RETRY_SECONDS)

    async def _add_unless_recorded(self, lines: list[str]) -> RecordedRun | None:
        while True:
            try:
                return await self._cluster.in_time(self._add(lines))
            except Refused as e:
                raise Refused(f"cannot keep the record {self._key.decode()}: {e}") from None
            except Unavailable:
                if self._claim.state == "lost":
                    raise self._claim.loss() from None

    async def _add(self, lines: list[str]) -> RecordedRun | None:
        key, is_held = {"key": encode(self._key)}, True
        while True:
            stored = (await self._cluster.call("/v3/kv/range", key)).get("kvs", [{}])[0]
            runs = [line for line in decode(stored.get("value", "")).split("\n") if line]
            if found := next((run for run in map(_parse, runs) if run.name == self._name), None):
                return found
            if not is_held:
                raise self._lost()
            # With this, an attempt that arrives late undoes no later one.
            unchanged = {**key, "target": "MOD", "mod_revision": stored.get("mod_revision", "0")}
            put = {**key, "value": encode("\n".join((lines + runs)[:_RUNS_MAX]).encode())}
            if await self._claim.if_held([unchanged], [{"request_put": put}]):
                return None
            is_held = await self._claim.if_held([], [])

    def _lost(self) -> LockLost:
        return LockLost(f"lock {self._claim.name} is lost, so run {self._name} is not recorded")
