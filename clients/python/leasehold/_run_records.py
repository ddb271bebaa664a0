"""Reads and writes the record of a lock's runs; docs/reference/lock-protocol.md has the format."""

from collections import Counter
from dataclasses import dataclass
from datetime import datetime
from typing import NamedTuple

from ._cluster import Cluster, decode, encode, to_bytes
from ._errors import Refused
from ._http import Json
from ._schedules import Scheduled

_LINES_MAX = 64
_TIME = "%Y-%m-%dT%H:%M:%SZ"


@dataclass(frozen=True)
class RecordedRun:
    """Describes a completed run of a job: its name, when it was recorded, and which process ran it."""

    name: str
    time: datetime
    by: str

    def __str__(self) -> str:
        return f"run {self.name} was done by {self.by} at {self.time:{_TIME}}"


class _JobFields(NamedTuple):
    job: str
    time: int
    # The earliest scheduled time that the job has recorded in this list.
    since: int


class _Line(NamedTuple):
    text: str
    run: RecordedRun
    further: list[str]

    @property
    def scheduled(self) -> _JobFields | None:
        match self.further:
            case [job, time, since, *_] if time.isdecimal() and since.isdecimal():
                return _JobFields(job, int(time), int(since))
        return None

    def records(self, name: str, run: Scheduled | None) -> bool:
        """Return whether this is the line of a run. Another job's run may have the same name."""
        own = self.scheduled
        return self.run.name == name and (not own or not run or own.job == run.job or own.job.endswith("?"))


def _parse(text: str) -> _Line:
    try:
        name, time, by, *further = text.split("\t")
        return _Line(text, RecordedRun(name, datetime.fromisoformat(time.replace("Z", "+00:00")), by), further)
    except ValueError:
        raise Refused("its value is no list of runs") from None


def _format(run: RecordedRun, *further: str) -> str:
    return "\t".join([run.name, f"{run.time:{_TIME}}", run.by, *further])


def _prune(lines: list[_Line]) -> tuple[list[_Line], list[_Line]]:
    """Return the lines that stay in the list, and those that drop out."""
    kept: list[_Line] = []
    dropped: list[_Line] = []
    counts = Counter[str]()
    for position, line in enumerate(lines):
        stays = position < _LINES_MAX
        if scheduled := line.scheduled:
            counts[scheduled.job] += 1
            stays |= counts[scheduled.job] <= _LINES_MAX
        (kept if stays else dropped).append(line)
    return kept, dropped


def _own_key(list_key: bytes, name: str) -> bytes:
    return list_key + b"/" + to_bytes(name)


def _put(key: bytes, value: str, lease_id: int = 0) -> Json:
    return {"request_put": {"key": encode(key), "value": encode(to_bytes(value)), "lease": str(lease_id)}}


class Record:
    """Holds the list and one run's own key as of one revision, and builds the operations that change them."""

    def __init__(self, list_key: bytes, name: str, stored_list: Json, stored_own: Json) -> None:
        self._list_key = list_key
        self._own_key = _own_key(list_key, name)
        self._name = name
        self._list = stored_list
        self._own = stored_own
        self._text = decode(stored_list.get("value", ""))
        self._lines = [_parse(line) for line in self._text.split("\n") if line]

    @classmethod
    async def read(cls, cluster: Cluster, list_key: bytes, name: str) -> "Record":
        reads = [{"request_range": {"key": encode(key)}} for key in (list_key, _own_key(list_key, name))]
        answer = await cluster.call("/v3/kv/txn", {"success": reads})
        return cls(list_key, name, *(it["response_range"].get("kvs", [{}])[0] for it in answer["responses"]))

    def find(self, scheduled: Scheduled | None) -> RecordedRun | None:
        """Return the run if it is done."""
        if run := next((line.run for line in self._lines if line.records(self._name, scheduled)), None):
            return run
        if not self._own:
            return None
        is_of_this_list = self._list and int(self._list["create_revision"]) <= int(self._own["mod_revision"])
        return _parse(decode(self._own.get("value", ""))).run if is_of_this_list or self._has_lease else None

    @property
    def _has_lease(self) -> bool:
        return int(self._own.get("lease", 0)) != 0

    def _runs_of(self, job: str) -> list[_JobFields]:
        return [it for line in self._lines if (it := line.scheduled) and it.job == job]

    def refuse_if_pruned(self, run: Scheduled) -> None:
        listed = self._runs_of(run.job)
        if any(it.since <= run.time for it in listed) and all(it.time > run.time for it in listed):
            raise Refused(f"run {self._name} may be done: it is older than the {_LINES_MAX} recorded runs of its job")

    def unchanged(self) -> list[Json]:
        """Return the comparisons that keep a delayed attempt from overwriting a later record."""
        return [
            {"key": encode(key), "target": "MOD", "mod_revision": stored.get("mod_revision", "0")}
            for key, stored in ((self._list_key, self._list), (self._own_key, self._own))
        ]

    def prove_writable(self, uses_list: bool) -> list[Json]:
        delete = {"request_delete_range": {"key": encode(self._own_key)}}
        return [_put(self._list_key, self._text), delete] if uses_list else [delete]

    def add_on_lease(self, run: RecordedRun, lease_id: int) -> list[Json]:
        return [_put(self._own_key, _format(run), lease_id)]

    def add(self, run: RecordedRun, scheduled: Scheduled | None) -> list[Json]:
        further = ["kept"]
        if scheduled and not scheduled.is_backfill:
            since = min([scheduled.time, *(it.since for it in self._runs_of(scheduled.job))])
            further = [scheduled.job, str(scheduled.time), str(since)]
        line = _parse(_format(run, *further))
        kept, dropped = _prune([line, *self._lines])
        # A line without further fields is the only record of its run.
        own = {it.run.name: it.text for it in dropped if not it.further}
        if not line.scheduled:
            own[run.name] = line.text
        puts = [_put(_own_key(self._list_key, name), text) for name, text in own.items()]
        return [_put(self._list_key, "\n".join(it.text for it in kept)), *puts]
