"""Drives transactions of DB-API connections, of psycopg's asynchronous ones, and of their pools."""

import inspect
from collections.abc import Callable, Iterator
from contextlib import AsyncExitStack, ExitStack, contextmanager, suppress
from importlib import import_module
from typing import Any

from ._errors import Error
from ._fence import ENDED_EARLY
from ._handles import can_wrap, wrap
from ._members import log
from ._sql import (
    HAS_WRITTEN_ON_POSTGRES,
    driver_connection,
    execute,
    first_value,
    is_async,
    is_in_mysql_transaction,
    product_of,
    query_on,
)
from ._stacks import DISCARDED, EARLY_COMMIT, ENCLOSING, Stack

# The states of libpq within a transaction: active, idle and failed.
_IN_TRANSACTION = (1, 2, 3)
# How the pools of DBUtils, MySQL Connector and SQLAlchemy lend a connection, whose close() returns it.
_LENDERS = ("dedicated_connection", "get_connection", "connect")


class DbApiStack(Stack):
    _is_sqlite = False
    _has_rolled_back = False

    async def begin(self, ends: AsyncExitStack) -> Any:
        connection = self._connection = await self._borrow(ends)
        self._driver = driver_connection(connection)
        self._before_return = ends.enter_context(ExitStack())
        # psycopg 3 has transaction blocks, which reject a commit within them.
        self._is_psycopg = hasattr(connection, "pgconn")
        if not hasattr(connection, "cursor") or (is_async(connection) and not self._is_psycopg):
            raise self._unsupported()
        self._require_statement(is_async(connection))
        if await self._is_in_transaction():
            raise ValueError(ENCLOSING)
        ends.push_async_callback(self._restore)
        if self._is_psycopg:
            await self._enter(ends, connection.transaction())
        else:
            self._disable_autocommit(ends)
            ends.enter_context(self._transaction())
        return connection

    def handle(self, tx: Any, check: Callable[[], None]) -> Any:
        def check_call(method: str) -> None:
            check()
            # psycopg refuses an early end by itself. On SQLite, an early end is not an error.
            if not self._is_psycopg and not self._is_sqlite:
                self._refuse_early_end(method)

        return tx if tx is self._db else wrap(tx, check_call)

    def _refuse_early_end(self, method: str) -> None:
        if method == "rollback":
            # Work may roll back before it raises its own error.
            self._has_rolled_back = True
        elif self._has_rolled_back:
            raise Error(ENDED_EARLY)
        elif method == "commit":
            raise Error(EARLY_COMMIT)

    def after_work(self, has_failed: bool) -> None:
        if has_failed and self._connection is not self._db and not can_wrap(self._driver):
            # Otherwise a branch's cursor could write in the transaction of the connection's next user.
            self._before_return.callback(self._close)

    def _unsupported(self) -> TypeError:
        return TypeError(
            "hold.transaction needs a connection or pool of DB-API, psycopg, Django or SQLAlchemy; "
            f"for {type(self._db).__name__}, use leasehold.TransactionAdapter"
        )

    async def _borrow(self, ends: AsyncExitStack) -> Any:
        db = self._db
        if hasattr(db, "cursor"):
            return db
        if hasattr(db, "getconn"):
            self._require_statement(inspect.iscoroutinefunction(db.getconn))
            if self._is_blocking:
                ends.callback(db.putconn, connection := db.getconn())
            else:
                ends.push_async_callback(db.putconn, connection := await db.getconn())
            return connection
        lend = next((getattr(db, name) for name in _LENDERS if hasattr(db, name)), None)
        if not lend or inspect.iscoroutinefunction(lend):
            raise self._unsupported()
        self._require_statement(is_async=False)
        connection = lend()
        ends.callback(connection.close)
        return connection

    async def _is_in_transaction(self) -> bool:
        connection = self._driver
        if hasattr(connection, "pgconn"):
            return connection.pgconn.transaction_status in _IN_TRANSACTION
        if hasattr(connection, "get_transaction_status"):
            return connection.get_transaction_status() in _IN_TRANSACTION
        product = await product_of(query := query_on(connection))
        if product == "SQLite":
            self._is_sqlite = True
            # With autocommit=False, sqlite3 always has an open transaction.
            return getattr(connection, "in_transaction", False) and getattr(connection, "autocommit", None) is not False
        if product == "PostgreSQL":
            return await query(HAS_WRITTEN_ON_POSTGRES) == "1"
        return await is_in_mysql_transaction(query, product)

    def _disable_autocommit(self, ends: AsyncExitStack) -> None:
        connection = self._driver
        if getattr(connection, "autocommit", None) is True:
            connection.autocommit = False
            ends.callback(self._or_close, lambda: setattr(connection, "autocommit", True))
        elif hasattr(connection, "get_autocommit") and connection.get_autocommit():
            connection.autocommit(False)
            ends.callback(self._or_close, lambda: connection.autocommit(True))

    @contextmanager
    def _transaction(self) -> Iterator[None]:
        connection = self._connection
        if hasattr(connection, "begin"):
            # This also keeps DBUtils from repeating a failed statement on a new connection.
            connection.begin()
        elif not getattr(connection, "in_transaction", True):
            execute(connection, "BEGIN")
        try:
            yield
            connection.commit()
        except BaseException:
            self._or_close(connection.rollback)
            raise

    def _or_close(self, restore: Callable[[], object]) -> None:
        """Close the connection if it cannot be restored. That failure must not hide the transaction's outcome."""
        try:
            restore()
        except Exception as e:
            log.warning(DISCARDED, e)
            self._close()

    def _close(self) -> None:
        with suppress(Exception):
            getattr(self._connection, "invalidate", self._connection.close)()

    async def _discard(self) -> None:
        try:
            await super()._discard()
        finally:
            self._close()

    async def query(self, sql: str) -> str:
        if not self._is_psycopg:
            return execute(self._connection, sql)
        # The connection's own factory may build the program's classes.
        cursor = self._connection.cursor(row_factory=import_module("psycopg.rows").tuple_row)
        if self._is_blocking:
            with cursor:
                cursor.execute(sql, prepare=False)
                return first_value(cursor.fetchall() if cursor.description else None)
        async with cursor:
            await cursor.execute(sql, prepare=False)
            return first_value(await cursor.fetchall() if cursor.description else None)
