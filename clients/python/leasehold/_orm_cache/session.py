"""Expires the entities that a SQLAlchemy session has loaded before the fence."""

from typing import Any
from weakref import WeakSet

from sqlalchemy import text
from sqlalchemy.orm.attributes import set_committed_value
from sqlalchemy.sql.expression import TableClause

from .filters import FilteredRelationships
from .reload import reload
from .taken_collections import TakenCollections, track_collections

# These search all schemas, since the work may still select its own.
_FIND_ON_MYSQL = "SELECT 1 FROM information_schema.tables WHERE lower(table_name) = lower(:name)"
_FIND_TABLE = {
    "postgresql": "SELECT 1 FROM pg_class WHERE lower(relname) = lower(:name)",
    "mariadb": _FIND_ON_MYSQL,
    "mysql": _FIND_ON_MYSQL,
}

_mappers_with_table: WeakSet[Any] = WeakSet()


def _has_table(session: Any, mapper: Any) -> bool:
    """Return False only for a class whose table is known to be missing, so that only a textual query can load it."""
    table = mapper.local_table
    if mapper in _mappers_with_table or not isinstance(table, TableClause) or not table.name.isidentifier():
        return True
    connection = session.connection(bind_arguments={"mapper": mapper})
    if sql := _FIND_TABLE.get(connection.dialect.name):
        exists = bool(connection.execute(text(sql), {"name": str(table.name)}).all())
    else:
        exists = connection.dialect.has_table(connection, table.name, connection.schema_for_object(table))
    if exists:
        _mappers_with_table.add(mapper)
    return exists


def _loaded_columns(state: Any) -> dict[str, object]:
    return {it.key: state.dict[it.key] for it in state.mapper.column_attrs if it.key in state.dict}


class SessionCache:
    """Serves one transaction, in its thread or task. Create it before a rollback can expire what is loaded."""

    def __init__(self, session: Any, is_blocking: bool) -> None:
        self._session = session
        states = session.identity_map.all_states()
        self._filtered = FilteredRelationships(states)
        self._collections = TakenCollections(states, is_blocking)
        self._columns = {it: _loaded_columns(it) for it in states if it.mapper not in _mappers_with_table}
        # An asynchronous session cannot load an expired attribute when the work reads it.
        self._to_reload = {} if is_blocking else {it: self._filtered.other_loaded_keys(it) for it in states}
        # The session refers to its entities only weakly.
        self._entities = [it.object for it in self._to_reload]

    def expire(self) -> None:
        self._session.expire_all()
        self._restore_entities_without_table()
        reload(self._session, self._to_reload)
        self._filtered.expire()
        self.guard()

    def _restore_entities_without_table(self) -> None:
        mappers = {state.mapper for state in self._columns}
        without_table = {mapper for mapper in mappers if not _has_table(self._session, mapper)}
        for state, columns in self._columns.items():
            if state.mapper in without_table and (entity := state.object) is not None:
                self._to_reload.pop(state, None)
                for key, value in columns.items():
                    set_committed_value(entity, key, value)

    def guard(self) -> None:
        """Guard the relationships and collections that have expired. Call it after each commit and rollback."""
        self._filtered.guard()
        self._collections.forward_changes()

    def before_commit(self) -> None:
        self._collections.require_no_lost_change()
        self._filtered.forget_repeated()

    def before_end(self) -> None:
        # Both a commit and a rollback replace the work's own collections.
        track_collections(self._session.identity_map.all_states())

    def close(self) -> None:
        self._collections.stop_forwarding()
