"""Stores or refuses each change to a collection that the program took from an entity before it expired."""

import weakref
from collections.abc import Callable
from copy import copy
from typing import Any

from sqlalchemy import inspect
from sqlalchemy.ext.mutable import MutableDict, MutableList, MutableSet
from sqlalchemy.orm.attributes import NO_RAISE, PASSIVE_OFF
from sqlalchemy.orm.collections import collection_adapter
from sqlalchemy.orm.interfaces import ONETOMANY

from ._errors import Error
from ._sqlalchemy_filters import guard_of


def _lost_change(entity: object, key: str) -> Error:
    return Error(
        f"a change to {type(entity).__name__}.{key} cannot be stored, because that collection was taken before the "
        "fence; load it again within hold.transaction, and change the result"
    )


class _Forwarder:
    """Receives the events of a replaced collection in place of its attribute, and changes the current collection."""

    def __init__(self, entity: object, attribute: Any, is_blocking: bool) -> None:
        self._entity = entity
        self._attribute = attribute
        self._is_blocking = is_blocking

    def __getattr__(self, name: str) -> Any:
        return getattr(self._attribute, name)

    def _current(self, state: Any, item: object) -> Any:
        """Return the adapter of the current collection, or None if only a back reference can store the change."""
        key = self._attribute.key
        if key in state.dict:
            return collection_adapter(state.dict[key])
        if self._is_blocking and state.session and not guard_of(state, key):
            with state.session.no_autoflush:
                return collection_adapter(self._attribute.get(state, state.dict, PASSIVE_OFF | NO_RAISE))
        relationship = state.mapper.relationships[key]
        if reverse := relationship.back_populates:
            target = inspect(item)
            if relationship.direction is ONETOMANY or reverse in target.dict or not target.has_identity:
                return None
        raise _lost_change(self._entity, key)

    def fire_append_event(self, state: Any, values: Any, item: object, *args: object, **options: object) -> object:
        if (current := self._current(state, item)) is None:
            return self._attribute.fire_append_event(state, values, item, *args, **options)
        current.append_with_event(item)
        return item

    # The replaced set may contain an item that the current set lacks.
    fire_append_wo_mutation_event = fire_append_event

    def fire_remove_event(self, state: Any, values: Any, item: object, *args: object, **options: object) -> None:
        if (current := self._current(state, item)) is None:
            self._attribute.fire_remove_event(state, values, item, *args, **options)
        elif item in current:
            current.remove_with_event(item)

    def fire_pre_remove_event(self, *_: object, **__: object) -> None:
        pass


class TakenCollections:
    """Tracks the collections of a session's entities, for one transaction."""

    def __init__(self, states: list[Any], is_blocking: bool) -> None:
        self._is_blocking = is_blocking
        # A replaced collection stays alive only if the program has taken it.
        self._of_relationships: list[Callable[[], Any]] = []
        self._of_columns = [
            (state.object, key, value, copy(value))
            for state in states
            for key, value in state.dict.items()
            if isinstance(value, MutableDict | MutableList | MutableSet)
        ]
        self.track(states)

    def track(self, states: list[Any]) -> None:
        self._of_relationships += [
            weakref.ref(state.dict[it.key])
            for state in states
            for it in state.mapper.relationships
            if it.uselist and not it.viewonly and it.key in state.dict
        ]

    def forward_changes(self) -> None:
        for collection in self._of_relationships:
            adapter = getattr(collection(), "_sa_adapter", None)
            if adapter and adapter.invalidated and (entity := adapter.owner_state.object) is not None:
                adapter.attr = _Forwarder(entity, adapter.attr, self._is_blocking)
                adapter.invalidated = False

    def require_no_lost_change(self) -> None:
        """Fail if the work has changed the replaced value of a column, and has not assigned that value again."""
        for entity, key, value, original in self._of_columns:
            if value != original and value != getattr(entity, key):
                raise _lost_change(entity, key)
