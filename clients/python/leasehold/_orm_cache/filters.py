"""Keeps SQLAlchemy from reloading a relationship without the ``and_()`` that it was loaded with."""

import sys
from dataclasses import dataclass
from functools import cache
from typing import Any

from sqlalchemy import inspect
from sqlalchemy.orm import attributes
from sqlalchemy.orm.collections import collection_adapter

from .._errors import Error
from .options import Path, loaders_of, path_of
from .reload import load_as_before

# SQLAlchemy applies the filters of joinedload and lazyload again when it refreshes an entity. It drops the others.
_LASTING_STRATEGIES = ("joined", "select")


def _filters_of(options: tuple[Any, ...]) -> dict[Path, bool]:
    """Return the paths that the options filter, and whether each filter outlasts a refresh."""
    return {
        it.path: it.strategy in _LASTING_STRATEGIES and not it.has_alias for it in loaders_of(options) if it.has_filter
    }


def _is_cascading() -> bool:
    """Return whether a delete loads the relationship. SQLAlchemy 1.4 passes the same flags as for a read."""
    frame: Any = sys._getframe(2)
    while frame.f_globals["__name__"].startswith("sqlalchemy.") and frame.f_back:
        if frame.f_code.co_name == "cascade_iterator":
            return True
        frame = frame.f_back
    return False


@dataclass(frozen=True)
class _Guard:
    """Replaces the lazy loader of one entity's relationship. A query that loads the relationship removes it."""

    key: str
    is_filter_lasting: bool

    def __call__(self, state: Any, passive: int) -> Any:
        key = self.key
        if not passive & attributes.SQL_OK or passive & attributes.NO_RAISE or not state.session or _is_cascading():
            # A flush or a delete needs all related rows. The other calls load nothing.
            load = state.manager[key].impl.callable_
            return load(state, passive) if load else attributes.ATTR_EMPTY
        if self.is_filter_lasting:
            load_as_before(state.session, [state])
            if key in state.dict:
                return attributes.ATTR_WAS_SET
            if (load := state.callables.get(key, self)) is not self:
                return load(state, passive)
        raise Error(
            f"{state.class_.__name__}.{key} was loaded with a filter before the fence; repeat the query "
            "within hold.transaction, with populate_existing=True if it is a Session.get"
        )


def guard_of(state: Any, key: str) -> _Guard | None:
    loader = dict(state.callables).get(key)
    return loader if isinstance(loader, _Guard) else None


class FilteredRelationships:
    """Finds and guards the filtered relationships of a session's entities, for one transaction."""

    def __init__(self, states: list[Any]) -> None:
        self._filters_of = cache(_filters_of)
        self._guards = {
            (state, relationship.key): guard
            for state in states
            for relationship in state.mapper.relationships
            if (guard := self._guard_for(state, relationship))
        }

    def _guard_for(self, state: Any, relationship: Any) -> _Guard | None:
        key = relationship.key
        filters = self._filters_of(tuple(state.load_options))
        if filters and (path := (*path_of(state.load_path), relationship)) in filters:
            return _Guard(key, is_filter_lasting=filters[path])
        if key not in state.dict:
            return guard_of(state, key)
        # An entity that a query reaches on two paths records only one of them.
        if any(it[-1] is relationship for it in filters):
            return _Guard(key, is_filter_lasting=False)
        # An entity keeps the options of its first query. Those of a later query show only in the targets that it added.
        targets = collection_adapter(state.dict[key]) if relationship.uselist else [state.dict[key]]
        if any(self._came_through_filter(inspect(it), relationship) for it in targets if it is not None):
            return _Guard(key, is_filter_lasting=False)
        return None

    def _came_through_filter(self, target: Any, relationship: Any) -> bool:
        filters = self._filters_of(tuple(target.load_options))
        return bool(filters) and (path := path_of(target.load_path)) in filters and path[-1] is relationship

    def other_loaded_keys(self, state: Any) -> set[str]:
        return {key for key in state.dict if (state, key) not in self._guards}

    def expire(self) -> None:
        """Expire the relationships that a reload may have filled without their filter."""
        for (state, key), guard in self._guards.items():
            if key in state.dict and not guard.is_filter_lasting:
                state.session.expire(state.object, [key])

    def guard(self) -> None:
        for (state, key), guard in self._guards.items():
            # Each expiry of a whole entity removes its loaders, and lets a read of a column load the relationship.
            if key not in state.dict and key not in state.callables:
                state.callables = {**dict(state.callables), key: guard}
                if not guard.is_filter_lasting:
                    state.expired_attributes.discard(key)

    def forget_repeated(self) -> None:
        self._guards = {(state, key): it for (state, key), it in self._guards.items() if key not in state.dict}
