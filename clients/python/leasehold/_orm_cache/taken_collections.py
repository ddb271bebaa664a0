"""Stores or refuses each change to a collection that the program took from an entity before it expired."""

from collections.abc import Iterable
from copy import copy
from functools import partial
from typing import Any
from weakref import WeakKeyDictionary, WeakValueDictionary

from sqlalchemy import inspect
from sqlalchemy.ext.mutable import MutableDict, MutableList, MutableSet
from sqlalchemy.orm.attributes import NO_RAISE, PASSIVE_OFF
from sqlalchemy.orm.collections import collection_adapter
from sqlalchemy.orm.interfaces import ONETOMANY

from .._errors import Error
from .filters import guard_of

_MUTABLE = (MutableDict, MutableList, MutableSet)

# Each entity's collections, by attribute and identity. A replaced one stays alive only if the program has taken it.
_collections: WeakKeyDictionary[Any, WeakValueDictionary[tuple[str, int], Any]] = WeakKeyDictionary()


def track_collections(states: list[Any]) -> None:
    """Record the current collections before they are replaced, since any later transaction may change them."""
    for state in states:
        relationships = {it.key for it in state.mapper.relationships if it.uselist and not it.viewonly}
        for key, value in list(state.dict.items()):
            if key in relationships or isinstance(value, _MUTABLE):
                _collections.setdefault(state, WeakValueDictionary())[key, id(value)] = value


def _lost_change(entity: object, key: str) -> Error:
    return Error(
        f"a change to {type(entity).__name__}.{key} cannot be stored, because that collection was taken before the "
        "fence; load it again within hold.transaction, and change the result"
    )


def _count(item: object, items: Iterable[object]) -> int:
    return sum(it is item for it in items)


def _reduce_without_adapter(collection: object, protocol: int) -> object:
    """Describe a collection for ``copy``. A copy that shared the adapter would forward its own items and changes."""
    attributes = vars(collection)
    collection.__dict__ = {name: it for name, it in attributes.items() if name not in ("_sa_adapter", "__reduce_ex__")}
    try:
        return collection.__reduce_ex__(protocol)
    finally:
        collection.__dict__ = attributes


class _Forwarder:
    """Receives the events of a replaced collection in place of its attribute, and changes the current collection."""

    def __init__(self, entity: object, collection: Any, is_blocking: bool) -> None:
        self._entity = entity
        self._collection = collection
        self._adapter = collection._sa_adapter
        self._attribute = self._adapter.attr
        self._is_blocking = is_blocking

    def start(self) -> None:
        self._adapter.attr = self
        self._adapter.invalidated = False
        self._collection.__reduce_ex__ = partial(_reduce_without_adapter, self._collection)

    def stop(self) -> None:
        self._adapter.attr = self._attribute
        self._adapter.invalidated = True
        del self._collection.__reduce_ex__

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
        # The current collection may have gained the item already. A swap, however, needs it twice for a moment.
        if _count(item, current) <= _count(item, self._adapter):
            current.append_with_event(item)
        else:
            # This cascades a new item into the session, which a back reference does not.
            current.fire_append_wo_mutation_event(item)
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
    """Guards the replaced collections of a session's entities, for one transaction."""

    def __init__(self, states: list[Any], is_blocking: bool) -> None:
        self._is_blocking = is_blocking
        self._forwarders: list[_Forwarder] = []
        self._of_relationships: WeakValueDictionary[int, Any] = WeakValueDictionary()
        self._of_columns: list[tuple[object, str, object, object]] = []
        track_collections(states)
        for state in filter(_collections.__contains__, states):
            for (key, identity), value in _collections[state].items():
                if isinstance(value, _MUTABLE):
                    self._of_columns.append((state.object, key, value, copy(value)))
                else:
                    self._of_relationships[identity] = value

    def forward_changes(self) -> None:
        for collection in self._of_relationships.values():
            adapter = getattr(collection, "_sa_adapter", None)
            if adapter and adapter.invalidated and (entity := adapter.owner_state.object) is not None:
                forwarder = _Forwarder(entity, collection, self._is_blocking)
                forwarder.start()
                self._forwarders.append(forwarder)

    def stop_forwarding(self) -> None:
        while self._forwarders:
            self._forwarders.pop().stop()

    def require_no_lost_change(self) -> None:
        """Fail if the work has changed the replaced value of a column, and has not assigned that value again."""
        for entity, key, value, original in self._of_columns:
            if value != original and value != getattr(entity, key):
                raise _lost_change(entity, key)
