"""Reloads expired entities of SQLAlchemy in batches, with the options of the queries that loaded them."""

from collections import defaultdict
from collections.abc import Hashable
from contextlib import suppress
from typing import Any

from sqlalchemy import exc, select, tuple_
from sqlalchemy.orm import Load, Query, selectinload, undefer

from .options import key_of, loaders_of

# The size of SQLAlchemy's own batches.
_BATCH_MAX = 500


def reload(session: Any, loaded: dict[Any, set[str]]) -> None:
    """Reload each entity's state, with at least the given attributes. An entity whose row is gone stays expired."""
    groups = defaultdict(list)
    option_keys: dict[int, Hashable] = {}
    for state, keys in loaded.items():
        if None in state.identity or state.identity_token is not None:
            # A list of primary keys cannot find such an entity.
            _refresh(session, state, keys)
            continue
        if id(options := state.load_options) not in option_keys:
            option_keys[id(options)] = tuple(map(key_of, options))
        groups[state.mapper, option_keys[id(options)], state.load_path.path if options else ()].append(state)
    for states in groups.values():
        if remaining := [state for state in states if not _was_loaded_with_parent(state)]:
            load_as_before(session, remaining)
    for states in groups.values():
        _load_missing(session, {state: loaded[state] - state.dict.keys() for state in states if not state.expired})


def _refresh(session: Any, state: Any, keys: set[str]) -> None:
    with suppress(exc.InvalidRequestError):
        session.refresh(state.object, keys.intersection(state.mapper.attrs.keys()) or None)


def _was_loaded_with_parent(state: Any) -> bool:
    return len(state.load_path) > 1 and state.expired_attributes.isdisjoint(state.mapper.column_attrs.keys())


def load_as_before(session: Any, states: list[Any]) -> None:
    """Load the missing attributes of entities that share their class and their query's options."""
    first = states[0]
    statement = select(first.mapper).options(*first.load_options)
    path = {"_current_path": first.load_path.parent} if first.load_options else {}
    strategies = [it.strategy for it in loaders_of(first.load_options)] + [it.lazy for it in first.mapper.relationships]
    if "subquery" not in strategies:
        _load(session, statement, states, **path)
        return
    # Only an ordinary query runs subqueryload. It may hide entities, or reject the options for another class.
    with suppress(exc.ArgumentError):
        _load(session, statement, states, is_refresh=False, **path)
        states = [state for state in states if state.expired]
    for state in states:
        _refresh(session, state, set())


def _load_missing(session: Any, missing: dict[Any, set[str]]) -> None:
    """Load the attributes that the program had loaded after its query."""
    by_attribute = defaultdict(list)
    for state, keys in missing.items():
        for key in keys:
            by_attribute[key].append(state)
    for key, states in by_attribute.items():
        mapper = states[0].mapper
        if key in mapper.relationships or key in mapper.column_attrs:
            loader = selectinload if key in mapper.relationships else undefer
            criteria = [option for option in states[0].load_options if not isinstance(option, Load)]
            _load(session, select(mapper).options(loader(mapper.class_manager[key]), *criteria), states)


def _load(session: Any, statement: Any, states: list[Any], is_refresh: bool = True, **options: Any) -> None:
    # Session.refresh sets these options too. They keep loader criteria from hiding the entities themselves.
    statement = statement._set_compile_options(Query._compile_options + {"_for_refresh_state": is_refresh, **options})
    for start in range(0, len(states), _BATCH_MAX):
        session.execute(statement.where(_is_one_of(states[start : start + _BATCH_MAX]))).unique().all()


def _is_one_of(states: list[Any]) -> Any:
    mapper = states[0].mapper
    columns = [mapper.class_manager[mapper.get_property_by_column(it).key] for it in mapper.primary_key]
    if len(columns) == 1:
        return columns[0].in_([state.identity[0] for state in states])
    return tuple_(*columns).in_([state.identity for state in states])
