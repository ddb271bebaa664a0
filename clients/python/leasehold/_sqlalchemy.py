"""Drives transactions of SQLAlchemy 1.4 and 2. It is imported only when the program passes one of their objects."""

from collections.abc import Callable
from contextlib import AsyncExitStack, ExitStack
from functools import partial
from typing import Any, TypeVar

from sqlalchemy import event, exc
from sqlalchemy.engine import Connection
from sqlalchemy.orm import Session
from sqlalchemy.pool import Pool

from ._errors import Error
from ._fence import ENDED_EARLY
from ._members import log
from ._orm_cache.session import SessionCache
from ._sql import execute, is_write
from ._sqlalchemy_writes import has_written, query, track_writes
from ._stacks import DISCARDED, EARLY_COMMIT, ENCLOSING, LATE_CALL, Stack
from ._threads import caller

T = TypeVar("T")

_RESTORE = "leasehold.restore"
_DIRTY = "the session has changes from before the fence, which may rest on stale values; make them in the transaction"


def _restore_settings(connection: Any, record: Any) -> None:
    if connection is not None and record is not None and (sql := record.info.pop(_RESTORE, None)):
        try:
            execute(connection, sql)
        except BaseException as e:
            log.warning(DISCARDED, e)
            record.invalidate()
            if not isinstance(e, Exception):
                raise


# A session returns its connection within commit(), so only the pool can restore it in time.
event.listen(Pool, "checkin", _restore_settings)


def _is_explicit(owner: Any) -> bool:
    """Return whether the program has begun a session's or connection's transaction itself, as far as that is known."""
    if owner.in_nested_transaction() or getattr(owner, "_trans_context_manager", None):
        return True
    if origin := getattr(owner.get_transaction(), "origin", None):
        return bool(origin.name != "AUTOBEGIN")
    # The legacy connections of 1.4 have no implicit transactions.
    return not hasattr(owner, "rollback")


def _can_continue(connection: Any) -> bool:
    """Return whether a transaction has no old snapshot. On PostgreSQL, a rollback would undo each SET."""
    if connection.dialect.name != "postgresql":
        return False
    return query(connection, "SHOW transaction_isolation") == "read committed"


def _default_bind(session: Any) -> Any:
    try:
        return session.get_bind()
    except exc.UnboundExecutionError:
        raise ValueError("the session has no default database; give it the one to fence with bind=") from None


def _listen(ends: AsyncExitStack | ExitStack, target: Any, name: str, listener: Callable[..., None]) -> None:
    event.listen(target, name, listener)
    ends.callback(event.remove, target, name, listener)


def _refuse_unfenced_writes(ends: ExitStack, session: Any, fenced: Any) -> None:
    """Let a session only read through its other binds, whose connections have no fence."""
    seen = {fenced}

    def refuse(connection: Any, _cursor: object, sql: str, *_: object) -> None:
        if is_write(sql):
            raise Error(
                f"a write to {connection.engine.url!r} would have no fence, which covers only the session's default "
                "bind. Use another session for it, and give that session its own hold.transaction if it needs a fence"
            )

    def guard(connection: Any) -> None:
        if connection not in seen:
            seen.add(connection)
            _listen(ends, connection, "before_cursor_execute", refuse)

    # An implicit transaction that continues has its connections already.
    for connection, *_ in session.get_transaction()._connections.values():
        guard(connection)
    _listen(ends, session, "after_begin", lambda _session, _transaction, connection: guard(connection))


def _is_sessionmaker(db: object) -> bool:
    # A scoped session belongs to its scope, but that of a sessionmaker to one transaction.
    return callable(db) and not hasattr(db, "registry")


def _refuse_other_callers(session: Any) -> None:
    """Let only the current thread or task use a closed session, which would begin an unfenced transaction."""
    owner = caller()
    connect = session.connection

    def refuse(*_: object) -> None:
        if caller() != owner:
            raise Error(LATE_CALL)

    def connection(*args: object, **options: object) -> object:
        refuse()
        return connect(*args, **options)

    # This method's events come only after it has begun a transaction.
    session.connection = connection
    for name in ("do_orm_execute", "before_attach", "before_commit"):
        event.listen(session, name, refuse)


class SqlAlchemyStack(Stack):
    """Drives the blocking session or connection, which an asynchronous one wraps."""

    async def begin(self, ends: AsyncExitStack) -> Any:
        tx = self._tx = await self._open(ends)
        self._owner = tx if self._is_blocking else await tx.run_sync(lambda owner: owner)
        self._session: Any = self._owner if isinstance(self._owner, Session) else None
        self._connection: Any = None
        self._options: dict[str, object] = {}
        self._cache = None if self._session is None else SessionCache(self._session, self._is_blocking)
        ends.push_async_callback(self._call, self._restore_own_connection)
        self._transaction = await self._call(self._begin)
        self._transaction.__enter__()
        if cache := self._cache:
            ends.callback(cache.close)
            _listen(ends, self._session, "after_transaction_end", lambda *_: cache.guard())
        # The program's own listeners may write during the commit.
        after_end = ends.enter_context(ExitStack())
        ends.push_async_exit(self._end)
        if cache:
            ends.callback(cache.before_end)
        if self._session is None:
            self._connection = self._owner
        else:
            self._connection = await self._call(partial(self._session.connection, execution_options=self._options))
            _listen(ends, self._session, "before_commit", self._refuse_commit)
            # With two phases, the other binds commit only together with the fenced one.
            if not self._session.twophase:
                _refuse_unfenced_writes(after_end, self._session, self._connection)
        track_writes(self._connection.engine)
        return tx

    @property
    def source(self) -> object:
        return self._connection.engine.pool

    async def _open(self, ends: AsyncExitStack) -> Any:
        db = self._db
        if hasattr(db, "raw_connection"):
            self._require_statement(hasattr(db, "sync_engine"))
            return await self._enter(ends, db.connect())
        tx = db() if callable(db) else db
        self._require_statement(hasattr(tx, "run_sync"))
        return await self._enter(ends, tx) if _is_sessionmaker(db) else tx

    async def _call(self, function: Callable[[], T]) -> T:
        result: T = function() if self._is_blocking else await self._tx.run_sync(lambda _: function())
        return result

    def _begin(self) -> Any:
        owner = self._owner
        if owner.in_transaction() and _is_explicit(owner):
            raise ValueError(ENCLOSING)
        connections = [owner] if self._session is None else self._connections_of_clean_session()
        if owner.in_transaction():
            writes = [has_written(connection) for connection in connections]
            if True in writes:
                raise ValueError(ENCLOSING)
            if None in writes or all(map(_can_continue, connections)):
                # A rollback might lose writes or settings. The fence detects a snapshot that is too old.
                return owner.get_transaction()
            if self._session is not None:
                self._options = self._options_of_transaction()
            owner.rollback()
        return owner.begin()

    def _options_of_transaction(self) -> dict[str, object]:
        """Return the options that a session loses with its connection, such as a tenant's schema_translate_map."""
        defaults = self._session.get_bind().get_execution_options()
        options = self._session.connection().get_execution_options()
        return {name: value for name, value in options.items() if defaults.get(name) != value}

    def _connections_of_clean_session(self) -> list[Any]:
        session, transaction = self._session, self._session.get_transaction()
        if session.new or session.deleted or any(map(session.is_modified, session.dirty)):
            raise ValueError(_DIRTY)
        # SQLAlchemy has no public view of what a transaction has flushed, or of its connections.
        if transaction and (transaction._new or transaction._deleted or transaction._dirty):
            raise ValueError(ENCLOSING)
        entries = set(transaction._connections.values()) if transaction else set()
        own = [it for it, _, commits, *_ in entries if commits and not it.in_nested_transaction()]
        bind = _default_bind(session)
        if isinstance(bind, Connection) and bind.in_transaction() and bind not in own:
            raise ValueError(ENCLOSING)
        return [entry[0] for entry in entries]

    def _refuse_commit(self, session: Any) -> None:
        if not session.in_nested_transaction():
            raise Error(EARLY_COMMIT)

    async def query(self, sql: str) -> str:
        return await self._call(lambda: query(self._connection, sql))

    def restore_later(self, sql: str) -> None:
        self._connection.info[_RESTORE] = sql

    async def after_fence(self) -> None:
        if self._cache:
            await self._call(self._cache.expire)

    def after_work(self, has_failed: bool) -> None:
        if _is_sessionmaker(self._db):
            _refuse_other_callers(self._session)

    async def before_commit(self) -> None:
        if not self._transaction.is_active:
            raise Error(ENDED_EARLY)
        if self._cache:
            await self._call(self._session.flush)
            await self._call(self._cache.before_commit)

    async def _end(self, *failure: object) -> None:
        await self._call(lambda: self._transaction.__exit__(*failure))

    def _restore_own_connection(self) -> None:
        """Restore a connection that has not returned to its pool."""
        connection = self._connection
        if connection is not None and not connection.closed and not connection.invalidated:
            _restore_settings(connection.connection, connection)
