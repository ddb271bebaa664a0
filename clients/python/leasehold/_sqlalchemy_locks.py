"""Refuses the changes of a SQLAlchemy session that the lock around them does not protect.

Its import adds listeners to all sessions. The first lock of a program that has imported SQLAlchemy's ORM imports it.
"""

from typing import Any, NamedTuple
from weakref import WeakKeyDictionary

from sqlalchemy import event, inspect
from sqlalchemy.orm import Mapper, Session
from sqlalchemy.sql import ClauseElement

from ._claims import BaseClaim, open_scopes

# The keys in a session's info. Both last until the end of its transaction.
_TRANSACTION = "leasehold.transaction"
_LOCKS_OF_FLUSH = "leasehold.flushed"

_ADVICE = (
    "Use hold.transaction(session), or read, change and commit under the lock. "
    "If the lock guards something other than this database, take it with guards_database=False"
)


class _Read(NamedTuple):
    locks: list[BaseClaim]
    transaction: object


# The last load under a lock, by the entity's state.
_reads: WeakKeyDictionary[Any, _Read] = WeakKeyDictionary()


def _held_locks() -> list[BaseClaim]:
    return [scope.claim for scope in open_scopes() if scope.claim.is_lock and scope.claim.guards_database]


def _note_read(session: Any, entity: object) -> None:
    if session is not None and (locks := _held_locks()):
        _reads[inspect(entity)] = _Read(locks, session.info.setdefault(_TRANSACTION, object()))
    elif _reads:
        _reads.pop(inspect(entity), None)


def _note_refresh(entity: Any, *_: object) -> None:
    _note_read(inspect(entity).session, entity)


def _replaces_loaded_value(state: Any) -> bool:
    """Return whether an update may rest on what was loaded. The database checks a version, and computes expressions."""
    histories = (state.attrs[column.key].history for column in state.mapper.column_attrs)
    return state.mapper.version_id_col is None and any(
        it.added and it.deleted and not isinstance(it.added[0], ClauseElement) for it in histories
    )


def _require_unreleased(locks: list[BaseClaim]) -> None:
    if all(lock.is_released for lock in locks):
        raise RuntimeError(
            f"{locks[0].subject} was released before the session's commit, so its next holder may have read the old "
            f"rows. {_ADVICE}"
        )


def _check_flush(session: Any, *_: object) -> None:
    locks = _held_locks()
    if not locks and _TRANSACTION not in session.info:
        return
    for state in filter(_replaces_loaded_value, map(inspect, session.dirty)):
        read = _reads.get(state)
        if locks and not (read and any(lock in locks for lock in read.locks)):
            raise RuntimeError(
                f"this {state.class_.__name__} was read before {locks[0].subject} was taken, so its update could undo "
                f"another holder's. Call session.refresh on it before you change it. {_ADVICE}"
            )
        if read and read.transaction is session.info.get(_TRANSACTION):
            _require_unreleased(read.locks)
    if locks:
        session.info.setdefault(_LOCKS_OF_FLUSH, locks)


def _check_commit(session: Any) -> None:
    if locks := session.info.get(_LOCKS_OF_FLUSH):
        _require_unreleased(locks)


def _forget_transaction(session: Any, transaction: Any) -> None:
    if transaction.parent is None:
        session.info.pop(_TRANSACTION, None)
        session.info.pop(_LOCKS_OF_FLUSH, None)


event.listen(Session, "loaded_as_persistent", _note_read)
event.listen(Session, "pending_to_persistent", _note_read)
event.listen(Mapper, "refresh", _note_refresh)
event.listen(Session, "before_flush", _check_flush)
event.listen(Session, "before_commit", _check_commit)
event.listen(Session, "after_transaction_end", _forget_transaction)
