"""Refuses the changes of a SQLAlchemy session that the lock around them does not protect.

Any read begins a session's transaction, so a lock inside a transaction cannot be refused. Instead, the import of this
module adds listeners to all sessions, which check their flushes and commits. They run in the session's thread or task.
"""

from contextvars import ContextVar
from typing import Any
from weakref import WeakKeyDictionary, WeakSet

from sqlalchemy import event, inspect
from sqlalchemy.ext.mutable import Mutable
from sqlalchemy.orm import Mapper, Session
from sqlalchemy.sql import ClauseElement

from ._claims import BaseClaim, Scope, next_serial, open_scopes
from ._threads import caller

_OPT_OUT = "If the lock guards something other than this database, take it with guards_database=False"

# The sessions that a thread or task has used. Its children inherit the context, so the owner is noted too.
_sessions: ContextVar[tuple[object, WeakSet[Any]] | None] = ContextVar("leasehold.sessions", default=None)

# For each block of a lock, the states of the entities whose changes were pending when it began.
_earlier_changes: WeakKeyDictionary[Scope, set[Any]] = WeakKeyDictionary()

# For each open transaction, the locks under which it has made changes.
_changed_under: WeakKeyDictionary[Any, set[BaseClaim]] = WeakKeyDictionary()


def watch(block: Scope) -> None:
    """Check the caller's sessions within the block of a lock that has just begun."""
    earlier = _earlier_changes[block] = {state for session in _own_sessions() for state in _changes(session)}
    claim = block.claim

    def note_pending_changes() -> None:
        for session in _own_sessions():
            _note_changes(session, claim, earlier)

    block.on_close = note_pending_changes


def _own_sessions() -> WeakSet[Any]:
    own = _sessions.get()
    if own is None or own[0] != caller():
        _sessions.set(own := (caller(), WeakSet()))
    return own[1]


def _changes(session: Any) -> set[Any]:
    return set(map(inspect, [*session.new, *session.deleted, *filter(session.is_modified, session.dirty)]))


def _note_changes(session: Any, claim: BaseClaim, earlier: set[Any]) -> None:
    if _changes(session) - earlier and (transaction := session.get_transaction()):
        _changed_under.setdefault(transaction, set()).add(claim)


def _note_load(state: Any, _context: object = None) -> None:
    # This runs for each row of each query. An attribute costs less than a weak dictionary, and is not pickled.
    state.leasehold_loads = {None: next_serial()}


def _note_refresh(state: Any, context: object, keys: set[str] | None) -> None:
    if keys is None:
        _note_load(state)
    elif context is not None:
        # Without a context, a bulk update has computed these values from the old ones.
        vars(state).setdefault("leasehold_loads", {}).update(dict.fromkeys(keys, next_serial()))


def _replaces_value_from_before(state: Any, lock: BaseClaim) -> bool:
    """Return whether an update may rest on an old value. The database itself computes an expression."""
    loads = vars(state).get("leasehold_loads", {})
    for column in state.mapper.column_attrs:
        added, _, deleted = state.attrs[column.key].history
        is_replaced = added and (deleted or isinstance(added[0], Mutable)) and not isinstance(added[0], ClauseElement)
        if is_replaced and loads.get(column.key, loads.get(None, -1)) < lock.serial:
            return True
    return False


def _check_flush(session: Any, *_: object) -> None:
    blocks = [scope for scope in open_scopes() if scope in _earlier_changes]
    if not blocks:
        return
    # An inner lock often guards other rows than the outer one, so a read under any of them counts.
    lock, earlier = blocks[0].claim, _earlier_changes[blocks[0]]
    # Other transactions cannot see a new row. SQLAlchemy has no public view of those rows.
    inserted = transaction._new if (transaction := session.get_transaction()) else ()
    for state in set(map(inspect, session.dirty)) - earlier:
        is_safe = state.mapper.version_id_col is not None or state in inserted
        if not is_safe and _replaces_value_from_before(state, lock):
            raise RuntimeError(
                f"this {state.class_.__name__} was read before {lock.subject} was taken, so its update could undo "
                f"another holder's. Call session.refresh on it under the lock, before you change it. {_OPT_OUT}"
            )
    _note_changes(session, blocks[-1].claim, _earlier_changes[blocks[-1]])


def _check_commit(session: Any) -> None:
    for lock in _changed_under.get(session.get_transaction(), ()):
        if lock.is_released:
            raise RuntimeError(
                f"{lock.subject} was released before the commit of the changes under it, so its next holder may have "
                f"read the old rows. Commit inside the lock, or use hold.transaction. {_OPT_OUT}"
            )


event.listen(Mapper, "load", _note_load, raw=True)
event.listen(Mapper, "refresh", _note_refresh, raw=True)
event.listen(Session, "pending_to_persistent", lambda _session, entity: _note_load(inspect(entity)))
event.listen(Session, "do_orm_execute", lambda execution: _own_sessions().add(execution.session))
event.listen(Session, "after_attach", lambda session, _entity: _own_sessions().add(session))
event.listen(Session, "before_flush", _check_flush)
event.listen(Session, "before_commit", _check_commit)
