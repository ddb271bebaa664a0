"""Reads the loader options that an entity keeps from its query. SQLAlchemy has no public view of them."""

from collections.abc import Hashable, Iterable, Iterator
from contextlib import suppress
from typing import Any, NamedTuple

from sqlalchemy.orm import Load, RelationshipProperty

# The relationships that lead from a query's entity to a related one.
Path = tuple[Any, ...]


class Loader(NamedTuple):
    path: Path
    strategy: str
    has_filter: bool
    has_alias: bool


def path_of(elements: Any) -> Path:
    properties = (getattr(it, "property", it) for it in getattr(elements, "path", elements))
    return tuple(it for it in properties if isinstance(it, RelationshipProperty))


def _has_alias(elements: Any) -> bool:
    entities = (getattr(it, "parent", it) for it in getattr(elements, "path", elements))
    return any(getattr(it, "is_aliased_class", False) for it in entities)


def loaders_of(options: Iterable[Any]) -> Iterator[Loader]:
    for element in (it for option in options if isinstance(option, Load) for it in _elements_of(option)):
        if strategy := dict(element.strategy or ()).get("lazy"):
            yield Loader(path_of(element.path), strategy, bool(element._extra_criteria), _has_alias(element.path))


def _elements_of(option: Any) -> list[Any]:
    # The first two forms are those of SQLAlchemy 1.4.
    if hasattr(option, "_to_bind"):
        return list(option._to_bind)
    if isinstance(option.context, dict):
        return [it for it in option.context.values() if isinstance(it, Load)]
    return list(option.context)


def key_of(option: Any) -> Hashable:
    """Return a key that equal options share, so that the entities of similar queries form one batch."""
    with suppress(AttributeError, NotImplementedError, TypeError):
        structure, parameters, *_ = option._generate_cache_key()
        values = (parameter.effective_value for parameter in parameters)
        hash(key := (structure, *(tuple(it) if isinstance(it, list) else it for it in values)))
        return key
    return id(option)
