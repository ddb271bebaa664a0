"""Reads keys, reads and asks holders, observes prefixes, and registers instances."""

import asyncio
import base64
import re
from collections.abc import Callable, Mapping
from contextlib import aclosing, suppress
from dataclasses import dataclass
from datetime import datetime
from typing import Generic, TypeVar

from ._attempts import SILENCE_SECONDS
from ._cluster import Cluster, decode, encode, to_bytes, to_text, under
from ._errors import Refused, Unavailable
from ._http import Json
from ._leases import Lease, Leases
from ._lock_keys import lock_key_of
from ._members import log
from ._settings import Duration, millis, ttl_seconds
from ._tasks import Signal, spawn, within
from ._writes import check_entry

T = TypeVar("T")

# Decides whether a view keeps an entry, given the view's prefix.
KeyFilter = Callable[[bytes, Json], bool]

# A quiet watch looks the same as a member that hangs, so the watch is reopened after this long.
_QUIET_SECONDS = 5

# A watch that could not catch up gets twice the time on the next member, up to this limit.
_CATCH_UP_SECONDS_MAX = 60

# The watch ID of the answer to a progress request.
_PROGRESS_ID = "-1"


@dataclass(frozen=True)
class Holder:
    """Describes the holder of a lock: its client's name, when it requested the lock, and its fencing token."""

    name: str
    since: datetime | None
    token: int


@dataclass(frozen=True)
class Leader:
    """Describes the leader of an election: the value of its campaign, and its fencing token."""

    value: str
    token: int


def _name(prefix: bytes, entry: Json) -> str:
    return to_text(base64.b64decode(entry["key"]).removeprefix(prefix))


async def read_value(cluster: Cluster, key: str) -> str | None:
    if not key:
        raise ValueError("the key must not be empty")
    answer = await cluster.in_time(cluster.call("/v3/kv/range", {"key": encode(cluster.key(key))}))
    return next((decode(entry.get("value", "")) for entry in answer.get("kvs", [])), None)


async def read_prefix(cluster: Cluster, prefix: str, summarize: Callable[[Mapping[str, Json]], T]) -> T:
    full = cluster.key(prefix)
    answer = await cluster.in_time(cluster.call("/v3/kv/range", under(full)))
    return summarize({_name(full, entry): entry for entry in answer.get("kvs", [])})


def is_rival(prefix: bytes, entry: Json) -> bool:
    """Return whether a key holds or awaits a lock. The prefix is that lock's name and a slash."""
    key = lock_key_of(entry)
    return bool(key and key.kind_in(prefix[:-1]))


async def find_oldest_rival(cluster: Cluster, lock: str) -> Json | None:
    prefix, limit = cluster.key(lock + "/"), 1
    while True:
        request = {**under(prefix), "sort_target": "CREATE", "sort_order": "ASCEND", "limit": limit}
        answer = await cluster.in_time(cluster.call("/v3/kv/range", request))
        oldest: Json | None = next((entry for entry in answer.get("kvs", []) if is_rival(prefix, entry)), None)
        if oldest or not answer.get("more"):
            return oldest
        limit *= 64


def refuse_key_in_doubt(entry: Json) -> None:
    """Fail before a step that would delete a rival, if that key may be the user's own."""
    if (key := lock_key_of(entry)) and key.is_in_doubt:
        raise Refused(
            f"the key {decode(entry['key'])} may not belong to a lock, so this call does not end it; "
            "if it is a lock's key, delete it yourself"
        )


async def find_holder(cluster: Cluster, lock: str) -> Holder | None:
    if not (entry := await find_oldest_rival(cluster, lock)):
        return None
    value, token = decode(entry.get("value", "")), int(entry["create_revision"])
    if match := re.match(r"(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)[.\d]*Z ", value):
        with suppress(ValueError):
            return Holder(value[match.end() :], datetime.fromisoformat(match[1] + "+00:00"), token)
    return Holder(value, None, token)


async def ask_holder(cluster: Cluster, lock: str, reason: str, to: str, within: Duration | None, token: int) -> bool:
    request = {"reason": reason, "to": to, "within_millis": 0 if within is None else millis(within)}
    # A retry of this call must not reach the next holder.
    if not token:
        if not (holder := await find_oldest_rival(cluster, lock)):
            raise Refused(f"lock {lock} is not held")
        if within is not None:
            refuse_key_in_doubt(holder)
        token = int(holder["create_revision"])
    request.update(name=encode(cluster.key(lock)), token=str(token))
    answer = await cluster.in_time(cluster.call("/leasehold/v1/locks/hand-over", request))
    return bool(answer.get("is_told"))


def leader_of(rivals: Mapping[str, Json]) -> Leader | None:
    oldest = min(rivals.values(), key=lambda entry: int(entry["create_revision"]), default=None)
    if oldest and (key := lock_key_of(oldest)) and key.kind == "EXCLUSIVE":
        return Leader(decode(oldest.get("value", "")), int(oldest["create_revision"]))
    return None


def instances_of(entries: Mapping[str, Json]) -> Mapping[str, str]:
    return {name: decode(entry.get("value", "")) for name, entry in entries.items()}


def values_under(prefix: str) -> Callable[[Mapping[str, Json]], Mapping[str, str]]:
    return lambda entries: {prefix + name: value for name, value in instances_of(entries).items()}


def service_prefix(service: str) -> str:
    if not service or "/" in service:
        raise ValueError(f"a service needs a name without a slash: {service!r}")
    return f"services/{service}/"


class Observer(Generic[T]):
    """Keeps the keys under a prefix in memory. Any thread may read ``current``."""

    def __init__(
        self,
        cluster: Cluster,
        prefix: str,
        summarize: Callable[[Mapping[str, Json]], T],
        keeps: KeyFilter | None = None,
    ) -> None:
        self._cluster = cluster
        self._keeps: KeyFilter = keeps or (lambda _prefix, _entry: True)
        self._prefix = cluster.key(prefix)
        self._summarize = summarize
        # Each change replaces the dictionary, because other threads may be reading it.
        self._entries: dict[str, Json] = {}
        # The entries include all changes up to this revision.
        self._revision = 0
        # The incarnation of that revision; empty if the keys must be read again.
        self._incarnation = ""
        self._quiet_seconds = _QUIET_SECONDS
        self._changed = Signal()
        self._task: asyncio.Task[None] | None = None

    @property
    def current(self) -> T:
        return self._summarize(self._entries)

    async def open(self) -> None:
        await self._cluster.in_time(self._read())
        self._task = spawn(self._follow())
        self._task.add_done_callback(lambda _: self._changed.notify())

    async def other_than(self, seen: list[T]) -> list[T]:
        """Wait until the value differs from the previous result, ``seen``, which is empty at first.

        Return ``[value]``, or ``[]`` once the view is closed. The list is needed because None is a valid value.
        """
        while self._task and not self._task.done():
            if (current := self.current) not in seen:
                return [current]
            await self._changed.wait()
        return []

    async def close(self) -> None:
        if self._task:
            self._task.cancel()

    async def _read(self) -> None:
        incarnation = self._cluster.members.incarnation
        answer = await self._cluster.call("/v3/kv/range", under(self._prefix))
        kept = (entry for entry in answer.get("kvs", []) if self._keeps(self._prefix, entry))
        self._entries = {_name(self._prefix, entry): entry for entry in kept}
        self._incarnation, self._revision = incarnation, int(answer["header"]["revision"])
        self._changed.notify()

    async def _follow(self) -> None:
        members = self._cluster.members
        while True:
            try:
                if self._incarnation != members.incarnation:
                    await self._read()
                with suppress(Unavailable):
                    await self._watch()
                await members.pause()
            except Refused as e:
                log.warning("the cluster refuses to show the keys under %s: %s", to_text(self._prefix), e)
                # Without a watch, only a read can update the view.
                self._incarnation = ""
                await asyncio.sleep(_QUIET_SECONDS)

    async def _watch(self) -> None:
        """Apply the changes after the view's revision, until the watch is quiet or cannot continue from there."""
        request = {"create_request": {**under(self._prefix), "start_revision": str(self._revision + 1)}}
        messages = self._cluster.stream("/v3/watch", lambda: request, self._quiet_seconds, {"progress_request": {}})
        has_caught_up = False
        async with aclosing(messages):
            async for origin, message in messages:
                if message.get("canceled") or origin.incarnation != self._incarnation:
                    self._incarnation = ""
                    return
                if events := message.get("events"):
                    self._apply(events)
                elif message.get("watch_id") == _PROGRESS_ID:
                    # Unlike the confirmation of the watch, this answer follows all events up to its revision.
                    self._revision = max(self._revision, int(message["header"]["revision"]))
                    has_caught_up = True
                    if self._quiet_seconds > _QUIET_SECONDS:
                        self._quiet_seconds = _QUIET_SECONDS
                        return
        if not has_caught_up:
            self._cluster.members.fell_silent(origin.member, "its watch is silent")
            self._quiet_seconds = min(2 * self._quiet_seconds, _CATCH_UP_SECONDS_MAX)

    def _apply(self, events: list[Json]) -> None:
        entries = dict(self._entries)
        for event in events:
            name = _name(self._prefix, event["kv"])
            if event.get("type") == "DELETE" or not self._keeps(self._prefix, event["kv"]):
                entries.pop(name, None)
            else:
                entries[name] = event["kv"]
        self._entries, self._revision = entries, int(events[-1]["kv"]["mod_revision"])
        self._changed.notify()


class Registrar:
    """Keeps a key under a lease. It writes the key again when that is deleted or the lease is lost."""

    def __init__(self, cluster: Cluster, leases: Leases, key: str, value: str, ttl: Duration) -> None:
        check_entry(key, value)
        self._cluster = cluster
        self._leases = leases
        self._name = cluster.key(key)
        self._key = {"key": encode(self._name)}
        self._value = encode(to_bytes(value))
        self._ttl = ttl_seconds(ttl)
        self._lease: Lease | None = None
        self._task: asyncio.Task[None] | None = None

    async def open(self) -> None:
        self._cluster.kept_keys.setdefault(self._name, set()).add(self)
        await self._cluster.in_time(self._ensure())
        self._task = spawn(self._keep())

    async def _ensure(self) -> Lease:
        call, lease = self._cluster.call, self._lease
        if not lease or lease.state == "lost":
            lease = self._lease = Lease(self._leases, self._ttl)
            await self._leases.grant(lease)
        elif (await call("/v3/kv/range", {**self._key, "count_only": True})).get("count"):
            # A key that another instance has written stays, or the two would overwrite each other for ever.
            return lease
        await call("/v3/kv/put", {**self._key, "value": self._value, "lease": str(lease.id)})
        return lease

    async def _keep(self) -> None:
        while True:
            try:
                lease = await self._ensure()
                if lease.state != "lost":
                    await lease.wait()
            except Refused as e:
                log.warning("the cluster refuses a registration: %s", e)
                if self._lease:
                    self._lease.end(str(e))
                await asyncio.sleep(1)

    async def close(self) -> None:
        if self._task:
            self._task.cancel()
        keepers = self._cluster.kept_keys.pop(self._name, set()) - {self}
        if keepers:
            self._cluster.kept_keys[self._name] = keepers
        lease, self._lease = self._lease, None
        if lease:
            lease.end("it was closed")
            with suppress(TimeoutError, Refused):
                await within(SILENCE_SECONDS, self._cluster.call("/v3/lease/revoke", {"ID": str(lease.id)}))
