"""Reads a key, or the keys under a prefix."""

import base64
from collections.abc import Callable
from dataclasses import dataclass
from typing import Generic, TypeVar

from ._cluster import Cluster, decode, encode, to_text, under
from ._errors import Refused
from ._http import Json

V = TypeVar("V")

# The client's thread also renews leases, so it decodes a large prefix in parts.
_PAGE_KEYS = 5000

# Another revision is needed after a compaction, or in a restored cluster.
_REVISION_GONE = ("required revision has been compacted", "required revision is a future revision")


@dataclass(frozen=True)
class Entry:
    """Describes a key as it was read: its value, and the revision of its latest write."""

    key: str
    value: str
    revision: int


@dataclass(frozen=True)
class Selection(Generic[V]):
    """Describes which keys under a prefix a caller wants, and how they are named and decoded."""

    prefix: str
    # Receives the prefix with its namespace, and an entry. Returns None to leave the entry out.
    decode: Callable[[bytes, Json], V | None]
    # Replaces the prefix in the name of each key.
    label: str = ""

    def name(self, full_prefix: bytes, entry: Json) -> str:
        return self.label + to_text(base64.b64decode(entry["key"]).removeprefix(full_prefix))


def _value(_prefix: bytes, entry: Json) -> str:
    return decode(entry.get("value", ""))


def values_under(prefix: str) -> Selection[str]:
    return Selection(prefix, _value, prefix)


def instances_of(service: str) -> Selection[str]:
    if not service or "/" in service:
        raise ValueError(f"a service needs a name without a slash: {service!r}")
    return Selection(f"services/{service}/", _value)


async def read_entry(cluster: Cluster, key: str) -> Entry | None:
    if not key:
        raise ValueError("the key must not be empty")
    answer = await cluster.call_in_turn("/v3/kv/range", {"key": encode(cluster.key(key))})
    found = (Entry(key, decode(it.get("value", "")), int(it["mod_revision"])) for it in answer.get("kvs", []))
    return next(found, None)


async def read_prefix(cluster: Cluster, selection: Selection[V]) -> dict[str, V]:
    values, _ = await cluster.in_turn(lambda _: read_pages(cluster, selection))
    return values


async def read_pages(cluster: Cluster, selection: Selection[V]) -> tuple[dict[str, V], int]:
    """Return the selected keys in key order, and the one revision at which all of them were read."""
    while True:
        try:
            if found := await _read_one_revision(cluster, selection):
                return found
        except Refused as e:
            if not any(words in str(e) for words in _REVISION_GONE):
                raise


async def _read_one_revision(cluster: Cluster, selection: Selection[V]) -> tuple[dict[str, V], int] | None:
    """Return None if the client has moved to another incarnation meanwhile."""
    prefix, incarnation = cluster.key(selection.prefix), cluster.members.incarnation
    request = {**under(prefix), "limit": _PAGE_KEYS}
    values: dict[str, V] = {}
    revision = 0
    while True:
        answer = await cluster.call("/v3/kv/range", request)
        if incarnation != cluster.members.incarnation:
            return None
        revision = revision or int(answer["header"]["revision"])
        for entry in answer.get("kvs", []):
            if (value := selection.decode(prefix, entry)) is not None:
                values[selection.name(prefix, entry)] = value
        if not answer.get("more"):
            return values, revision
        after_last = base64.b64decode(answer["kvs"][-1]["key"]) + b"\0"
        request = {**request, "key": encode(after_last), "revision": str(revision)}
