"""Tells the keys that hold or await a lock from the other keys under its name.

The members have the same test in LockKey.java, and tests/lock-keys.tsv in the repository has the cases of all.
"""

import base64
import re
from typing import Literal, NamedTuple

from ._http import Json

# EXCLUSIVE is a plain lock, or a candidate of an election.
Kind = Literal["EXCLUSIVE", "PERMIT", "READ", "WRITE"]

_FOLDERS: dict[Kind, bytes] = {"READ": b"/read", "WRITE": b"/write"}

# What follows the last slash: the ID of a lease, and perhaps a number.
_ENTRY = re.compile(rb"(-?[0-9a-f]{1,20})(-[0-9]{1,20})?")

# The RWMutex of etcd's Go client names its keys by the time in nanoseconds.
_NANOSECONDS = re.compile(r"[0-9]{19}")

# An ID as a cluster or one of our clients chooses it.
_GENERATED_ID = re.compile(r"[0-9a-f]{13,16}")

# The beginning of the value that a client with a name gives its keys.
_TIME = re.compile(rb"\d{4}-\d\d-\d\dT[0-9:.]{5,18}Z ")

# The upper half of the ID of each lease that a put with a TTL grants.
TTL_MARK = 0x54544C4B


class LockKey(NamedTuple):
    """Describes a key that holds or awaits a lock. A key in doubt may be the user's own, but competes all the same."""

    name: bytes
    kind: Kind
    is_in_doubt: bool

    def kind_in(self, lock: bytes) -> Kind | None:
        """Return how it competes for a lock. The readers of x have the keys of the permits of a semaphore x/read."""
        if lock == self.name:
            return self.kind
        return "PERMIT" if lock == self.name + _FOLDERS.get(self.kind, b"") else None


def lock_key_of(entry: Json) -> LockKey | None:
    """Return None if the key is not a lock's. The entry must have its value."""
    if not (lease := int(entry.get("lease", 0))):
        return None
    parent, _, last = base64.b64decode(entry["key"]).rpartition(b"/")
    if not parent or not (match := _ENTRY.fullmatch(last)):
        return None
    key_id, is_numbered, unsigned = match[1].decode(), bool(match[2]), lease % 2**64
    # Clients write an ID in hexadecimal, with a sign, or in decimal, and etcdctl pads it.
    if key_id in (f"{unsigned:x}", f"{unsigned:016x}", f"{lease:x}", str(lease)):
        return _in(parent, is_numbered, False)
    if lease >> 32 == TTL_MARK:
        return None
    value = base64.b64decode(entry.get("value", ""))
    if not is_numbered and not value and _NANOSECONDS.fullmatch(key_id):
        shared = _in(parent, True, False)
        return None if shared.kind == "PERMIT" else shared
    # A lock's key may have been moved to another lease, by Java's closeNotBefore or a resumed election.
    has_lock_id, has_lock_value = bool(_GENERATED_ID.fullmatch(key_id)), not value or bool(_TIME.match(value))
    if int(entry["version"]) > 1 and (has_lock_id or has_lock_value):
        return _in(parent, is_numbered, has_lock_id != has_lock_value)
    return None


def _in(parent: bytes, is_numbered: bool, is_in_doubt: bool) -> LockKey:
    if not is_numbered:
        return LockKey(parent, "EXCLUSIVE", is_in_doubt)
    for kind, folder in _FOLDERS.items():
        if parent.endswith(folder) and parent != folder:
            return LockKey(parent.removesuffix(folder), kind, is_in_doubt)
    return LockKey(parent, "PERMIT", is_in_doubt)
