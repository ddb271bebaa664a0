"""Reads who holds and awaits locks, asks holders to hand over, and breaks locks."""

import re
from collections import defaultdict
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime
from itertools import takewhile
from typing import NamedTuple

from ._cluster import Cluster, decode, encode, to_text, under
from ._errors import Refused
from ._http import Json
from ._lock_keys import Kind, lock_key_of
from ._reads import Selection, read_prefix
from ._settings import Duration, millis


@dataclass(frozen=True)
class Holder:
    """Describes the holder of a lock: its client's name, when it requested the lock, and its fencing token."""

    name: str
    since: datetime | None
    token: int


@dataclass(frozen=True)
class HeldLock:
    """Describes the queue of a lock, the oldest key first.

    The cluster does not know the size of a semaphore. The permits at the head of a queue are therefore in ``permits``,
    of which the first N hold, and ``holders`` is then empty.
    """

    name: str
    holders: tuple[Holder, ...]
    waiters: tuple[Holder, ...]
    permits: tuple[Holder, ...]


@dataclass(frozen=True)
class Leader:
    """Describes the leader of an election: the value of its campaign, and its fencing token."""

    value: str
    token: int


class Rival(NamedTuple):
    """Describes a key in the queue of a lock. Rivals sort in the order of that queue."""

    token: int
    lock: bytes
    kind: Kind
    value: str

    @property
    def holder(self) -> Holder:
        if match := re.match(r"(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)[.\d]*Z ", self.value):
            with suppress(ValueError):
                return Holder(self.value[match.end() :], datetime.fromisoformat(match[1] + "+00:00"), self.token)
        return Holder(self.value, None, self.token)


def _rival_in_queue(prefix: bytes, entry: Json) -> Rival | None:
    """Return None unless a key holds or awaits the lock whose name and a slash are the prefix."""
    if (key := lock_key_of(entry)) and (kind := key.kind_in(prefix[:-1])):
        return Rival(int(entry["create_revision"]), prefix[:-1], kind, decode(entry.get("value", "")))
    return None


def _rival_under(prefix: bytes, entry: Json) -> Rival | None:
    """Return None unless a key holds or awaits a lock whose name begins with the prefix."""
    if (key := lock_key_of(entry)) and key.name.startswith(prefix):
        return Rival(int(entry["create_revision"]), key.name, key.kind, decode(entry.get("value", "")))
    return None


def rivals_of(lock: str) -> Selection[Rival]:
    return Selection(lock + "/", _rival_in_queue)


def leader_of(rivals: Mapping[str, Rival]) -> Leader | None:
    oldest = min(rivals.values(), default=None)
    return Leader(oldest.value, oldest.token) if oldest and oldest.kind == "EXCLUSIVE" else None


async def find_oldest_rival(cluster: Cluster, lock: str) -> tuple[Rival, Json] | None:
    """Return the oldest key of a lock, and its entry."""
    prefix, limit = cluster.key(lock + "/"), 1
    while True:
        request = {**under(prefix), "sort_target": "CREATE", "sort_order": "ASCEND", "limit": limit}
        answer = await cluster.call_in_turn("/v3/kv/range", request)
        for entry in answer.get("kvs", []):
            if rival := _rival_in_queue(prefix, entry):
                return rival, entry
        if not answer.get("more"):
            return None
        limit *= 64


async def is_behind_other_kind(cluster: Cluster, lock: str, token: int) -> bool:
    """Return whether a key of another kind than a permit is ahead of a token in a lock's queue."""
    rivals = await read_prefix(cluster, rivals_of(lock))
    return any(it.token < token and it.kind != "PERMIT" for it in rivals.values())


def refuse_key_in_doubt(entry: Json) -> None:
    """Fail before a step that would delete a rival, if that key may be the user's own."""
    if (key := lock_key_of(entry)) and key.is_in_doubt:
        raise Refused(
            f"the key {decode(entry['key'])} may not belong to a lock, so this call does not end it; "
            "if it is a lock's key, delete it yourself"
        )


async def find_holder(cluster: Cluster, lock: str) -> Holder | None:
    oldest = await find_oldest_rival(cluster, lock)
    return oldest[0].holder if oldest else None


async def find_held_locks(cluster: Cluster, prefix: str) -> list[HeldLock]:
    queues = defaultdict[bytes, list[Rival]](list)
    for rival in (await read_prefix(cluster, Selection(prefix, _rival_under))).values():
        queues[rival.lock].append(rival)
    namespace = cluster.key("")
    return [_held_lock(to_text(name.removeprefix(namespace)), sorted(queues[name])) for name in sorted(queues)]


def _held_lock(name: str, queue: list[Rival]) -> HeldLock:
    kind = queue[0].kind
    sharing = len(list(takewhile(lambda rival: rival.kind == kind, queue))) if kind in ("READ", "PERMIT") else 1
    everyone = tuple(rival.holder for rival in queue)
    head, waiters = everyone[:sharing], everyone[sharing:]
    return HeldLock(name, (), waiters, head) if kind == "PERMIT" else HeldLock(name, head, waiters, ())


async def break_lock(cluster: Cluster, lock: str) -> bool:
    if not (oldest := await find_oldest_rival(cluster, lock)):
        return False
    holder, entry = oldest
    refuse_key_in_doubt(entry)
    # If the lock changes hands meanwhile, the next holder keeps it.
    unchanged = {"key": entry["key"], "target": "CREATE", "create_revision": str(holder.token)}
    request = {"compare": [unchanged], "success": [{"request_delete_range": {"key": entry["key"]}}]}
    await cluster.call_in_turn("/v3/kv/txn", request)
    # The comparison also fails if an attempt whose answer was lost has deleted the key.
    return True


async def ask_holder(cluster: Cluster, lock: str, reason: str, to: str, within: Duration | None, token: int) -> bool:
    request = {"reason": reason, "to": to, "within_millis": 0 if within is None else millis(within)}
    # A retry of this call must not reach the next holder.
    if not token:
        if not (oldest := await find_oldest_rival(cluster, lock)):
            raise Refused(f"lock {lock} is not held")
        holder, entry = oldest
        if within is not None:
            refuse_key_in_doubt(entry)
        token = holder.token
    request.update(name=encode(cluster.key(lock)), token=str(token))
    return bool((await cluster.call_in_turn("/leasehold/v1/locks/hand-over", request)).get("is_told"))
