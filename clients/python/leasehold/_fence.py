"""Raises a lock's token in the table leasehold_fence, through any DB-API driver for PostgreSQL or MariaDB.

Drivers differ in their placeholders, so the statements contain their values: numbers and hexadecimal digits.
"""

from collections.abc import Callable, Mapping
from contextlib import closing, suppress
from inspect import iscoroutinefunction
from typing import Any, Protocol

from ._errors import LockLost, Refused, StaleSnapshot
from ._members import log

_NAME_BYTES_MAX = 1024
# Below the limits of both databases.
_IDLE_SECONDS_MAX = 24 * 24 * 3600
_AUTO_COMMIT = "the fence needs a transaction, but the connection is in auto-commit mode"
# The session keeps its own timeout in a variable, so that several fences can be closed in any order.
_SAVE_IDLE = "SET @leasehold_idle = COALESCE(@leasehold_idle, @@idle_write_transaction_timeout)"
_RESTORE_IDLE = (
    "SET idle_write_transaction_timeout = "
    "CAST(COALESCE(@leasehold_idle, @@idle_write_transaction_timeout) AS UNSIGNED), @leasehold_idle = NULL"
)
# An error frees the row at once, and fails all statements until the rollback.
_ABORT = "DO $$ BEGIN RAISE 'leasehold_fence has a larger token'; END $$"


class Connection(Protocol):
    def cursor(self) -> Any: ...


class Fence:
    """Is a raised fence. Close it after the commit or rollback, before the connection returns to its pool."""

    def __init__(self, connection: Connection, lock: bytes, token: int, idle: int, is_held: Callable[[], bool]) -> None:
        self._connection = connection
        self._token = token
        self._idle = min(idle, _IDLE_SECONDS_MAX)
        self._replaces_idle = False
        if not hasattr(connection, "cursor") or iscoroutinefunction(
            getattr(connection, "commit", None) or getattr(connection, "close", None)
        ):
            raise TypeError(f"the fence needs one blocking DB-API connection, and no pool: {type(connection).__name__}")
        if len(lock) > _NAME_BYTES_MAX:
            raise ValueError(f"the fence needs a name of at most {_NAME_BYTES_MAX} bytes")
        product = self._execute("SELECT version()")
        if product.startswith("PostgreSQL"):
            stored = self._raise_on_postgres(name := f"decode('{lock.hex()}', 'hex')")
        elif "MariaDB" in product:
            stored = self._raise_on_mariadb(name := f"x'{lock.hex()}'")
        else:
            raise ValueError(f"the fence needs PostgreSQL or MariaDB, and plain rows; version() gave {product!r}")
        if stored == token:
            return
        found = f"the database has token {stored} for lock {lock.decode()}, and this hold has {token}"
        if is_held():
            raise Refused(
                f"{found}, which the cluster confirms. So the cluster was set up anew, or two clusters share the "
                f"table. Once no holder of the other one runs: DELETE FROM leasehold_fence WHERE name = {name}"
            )
        raise LockLost(f"the lock is lost: {found}")

    def _raise_on_postgres(self, name: str) -> int:
        """Return the stored token. Each call writes the row, so that PostgreSQL refuses an older snapshot."""
        transaction = self._execute(
            f"SELECT txid_current(), set_config('idle_in_transaction_session_timeout', '{self._idle}s', true), "
            f"set_config('tcp_user_timeout', '{self._idle}s', true)"
        )
        stored = self._execute(
            f"INSERT INTO leasehold_fence AS f (name, token, uses) SELECT {name}, {self._token}, 1 "
            f"WHERE txid_current() = {transaction} ON CONFLICT (name) "
            "DO UPDATE SET token = GREATEST(f.token, excluded.token), uses = f.uses + 1 RETURNING token"
        )
        if not stored:
            raise ValueError(_AUTO_COMMIT)
        if int(stored) > self._token:
            with suppress(Exception):
                self._execute(_ABORT)
        return int(stored)

    def _raise_on_mariadb(self, name: str) -> int:
        """Return the stored token. MariaDB accepts writes from an older snapshot, which only a plain read shows."""
        if self._execute("SELECT @@in_transaction OR NOT @@autocommit") != "1":
            raise ValueError(_AUTO_COMMIT)
        self._replaces_idle = True
        is_raised = False
        try:
            self._execute(f"{_SAVE_IDLE}, idle_write_transaction_timeout = {self._idle}")
            # Locks the row without changing it. A locking read of a missing row would lock other names too.
            self._execute(
                f"INSERT INTO leasehold_fence (name, token, uses) VALUES ({name}, 0, 0) "
                "ON DUPLICATE KEY UPDATE uses = uses"
            )
            read = f"SELECT CONCAT(token, ' ', uses) AS fence FROM leasehold_fence WHERE name = {name}"
            latest = self._execute(f"{read} FOR UPDATE")
            if (stored := int(latest.split()[0])) > self._token:
                return stored
            if self._execute(read) != latest:
                raise StaleSnapshot("the snapshot is older than the fence; repeat the transaction")
            self._execute(f"UPDATE leasehold_fence SET token = {self._token}, uses = uses + 1 WHERE name = {name}")
            is_raised = True
            return self._token
        finally:
            if not is_raised:
                # The row must not stay locked without the timeout.
                self._execute_unless_ended("ROLLBACK")
                self.close()

    def _execute(self, sql: str) -> str:
        """Return the first value of a statement's result; empty if it has none."""
        with closing(self._connection.cursor()) as cursor:
            cursor.execute(sql)
            for row in cursor.fetchall() if cursor.description else []:
                value = next(iter(row.values() if isinstance(row, Mapping) else row))
                return value.decode() if isinstance(value, bytes | bytearray) else str(value)
        return ""

    def _execute_unless_ended(self, sql: str) -> str:
        try:
            return self._execute(sql)
        except Exception as e:
            log.warning("%s failed, which is harmless only if the connection has ended: %r", sql, e)
            return ""

    def close(self) -> None:
        """Restore the session's idle timeout on MariaDB."""
        if self._replaces_idle:
            self._replaces_idle = False
            if self._execute_unless_ended("SELECT @@in_transaction") == "1":
                log.warning(
                    "a fence was closed before its commit or rollback, so a paused holder can block its successor"
                )
            self._execute_unless_ended(_RESTORE_IDLE)

    def __enter__(self) -> "Fence":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __del__(self) -> None:
        if self._replaces_idle:
            log.warning("a fence was not closed, so its idle timeout stays on a connection to MariaDB")
