"""Provides the read-only mapping that a view shares with all its readers."""

from collections.abc import ItemsView, Iterator, KeysView, Mapping, ValuesView
from typing import TypeVar

V = TypeVar("V")


class Snapshot(Mapping[str, V]):
    """Maps keys to values, and never changes. Any thread may read it.

    Successive snapshots share one large dictionary, and each has a small one with the later changes.
    """

    def __init__(self, base: dict[str, V], changes: dict[str, V | None] | None = None, size: int = 0) -> None:
        self._base = base
        # None marks a deleted key.
        self._changes = changes or {}
        self._size = size if changes else len(base)
        self._merged = None if changes else base

    def _with(self, changes: Mapping[str, V | None]) -> "Snapshot[V]":
        """Return the snapshot after some changes."""
        growth = sum((value is not None) - (key in self) for key, value in changes.items())
        changed = Snapshot(self._base, {**self._changes, **changes}, self._size + growth)
        # At this size, copying the changes each time costs as much as an occasional merge.
        return Snapshot(changed._all()) if len(changed._changes) ** 2 > len(self._base) else changed

    def _all(self) -> dict[str, V]:
        if self._merged is None:
            merged = self._base.copy()
            for key, value in self._changes.items():
                if value is None:
                    merged.pop(key, None)
                else:
                    merged[key] = value
            self._merged = merged
        return self._merged

    def __getitem__(self, key: str) -> V:
        if (value := self._changes[key] if key in self._changes else self._base[key]) is None:
            raise KeyError(key)
        return value

    def __len__(self) -> int:
        return self._size

    def __iter__(self) -> Iterator[str]:
        return iter(self._all())

    def keys(self) -> KeysView[str]:
        return self._all().keys()

    def values(self) -> ValuesView[V]:
        return self._all().values()

    def items(self) -> ItemsView[str, V]:
        return self._all().items()

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, Mapping):
            return NotImplemented
        if len(self) != len(other):
            return False
        if not isinstance(other, Snapshot):
            return self._all() == other
        # The changes nearly always show a difference, so the large dictionaries are rarely compared.
        if any(self.get(key) != other.get(key) for key in self._changes.keys() | other._changes.keys()):
            return False
        return self._base is other._base or self._all() == other._all()

    def __repr__(self) -> str:
        return repr(self._all())
