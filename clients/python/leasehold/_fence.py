"""Raises a lock's token in the table leasehold_fence, on PostgreSQL, MariaDB or MySQL.

Drivers differ in their placeholders, so the statements contain their values: numbers and hexadecimal digits.
"""

import asyncio
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import NoReturn

from ._claims import BaseClaim
from ._cluster import to_text
from ._core import Core
from ._errors import Error, LockLost, Refused, StaleSnapshot
from ._locks import Claim
from ._members import log
from ._runs import require_committable
from ._settings import Duration, whole_seconds
from ._sql import (
    Connection,
    Product,
    Query,
    driver_connection,
    execute,
    is_async,
    is_in_mysql_transaction,
    product_of,
    query_on,
)
from ._tasks import run_blocking

_NAME_BYTES_MAX = 1024
# All supported databases accept an idle timeout of this length.
_IDLE_SECONDS_MAX = 24 * 24 * 3600
# Linux rejects a longer TCP keepalive time.
_KEEPALIVE_SECONDS_MAX = 32767
_WARNING_TTLS = 2
_AUTO_COMMIT = "the fence needs a transaction, but the connection is in auto-commit mode"
_UNFENCED = (
    "SQLite cannot be fenced. For tests that check only the hold, connect with allow_unfenced_databases=True, "
    "or set LEASE_CLIENT_ALLOW_UNFENCED_DATABASES=true"
)
ENDED_EARLY = "the fenced transaction ended within its work, by a commit, a rollback or an error"
# An error frees the row at once, and fails all statements until the rollback.
_ABORT = "DO $$ BEGIN RAISE 'leasehold_fence has a larger token'; END $$"
_READ_ROW = "SELECT CONCAT(token, ' ', uses) AS fence FROM leasehold_fence"
# These identify a table, whatever address leads to it. Servers in containers can share a host name and port, so both
# include the server's start time, which is in the upper bits of UUID_SHORT().
_TABLE_ON_POSTGRES = (
    "extract(epoch FROM pg_postmaster_start_time()), current_database(), CAST(to_regclass('leasehold_fence') AS oid)"
)
_TABLE_ON_MYSQL = "UUID_SHORT() >> 24, @@hostname, @@port, DATABASE()"
_FIND_BLOCKER = {
    "PostgreSQL": "SELECT * FROM pg_stat_activity WHERE pid IN "
    "(SELECT unnest(pg_blocking_pids(pid)) FROM pg_stat_activity)",
    "MariaDB": "SELECT trx_mysql_thread_id FROM information_schema.innodb_trx "
    "JOIN information_schema.innodb_lock_waits ON trx_id = blocking_trx_id",
    "MySQL": "SELECT blocking_pid FROM sys.innodb_lock_waits",
}


class FenceSteps:
    """Runs the statements that fence one transaction, on the caller's thread or in its task."""

    product: Product

    def __init__(
        self, core: Core, claim: BaseClaim, locks: list[Claim], idle: Duration | None, query: Query, is_blocking: bool
    ) -> None:
        self._core = core
        self._claim = claim
        self._locks = locks
        self._query = query
        self._is_blocking = is_blocking
        self.idle = min(whole_seconds(locks[0].ttl if idle is None else idle, "idle"), _IDLE_SECONDS_MAX)
        self._transaction_id = ""
        # Identifies the table of the fence, after prepare. SQLite has none.
        self.table = ""
        if any(len(lock.exclusive_name()) > _NAME_BYTES_MAX for lock in locks):
            raise ValueError(f"the fence needs a name of at most {_NAME_BYTES_MAX} bytes")
        if not claim.is_safe:
            raise claim.report()
        self._mark = claim.mark()

    async def prepare(self, restore_later: Callable[[str], None]) -> None:
        """Limit the idle time. If that changes the session, ``restore_later`` gets the statement that restores it."""
        self.product = await product_of(self._query)
        if self.product == "SQLite":
            if not self._core.cluster.settings.allows_unfenced:
                raise ValueError(_UNFENCED)
        elif self.product == "PostgreSQL":
            await self._limit_idle_time_on_postgres()
        else:
            await self._limit_idle_time_on_mysql(restore_later)

    async def raise_fence(self) -> None:
        if self.product == "PostgreSQL":
            for lock in self._locks:
                await self._raise_on_postgres(lock)
        elif self.product != "SQLite":
            # The first plain read fixes the snapshot, so it must follow the waits for all rows.
            rows = {lock: await self._lock_row_on_mysql(lock) for lock in self._locks}
            for lock, latest in rows.items():
                await self._raise_on_mysql(lock, latest)

    def _name(self, lock: Claim) -> str:
        """Return a lock's name as an expression."""
        digits = lock.exclusive_name().hex()
        return f"decode('{digits}', 'hex')" if self.product == "PostgreSQL" else f"x'{digits}'"

    async def _reject(self, lock: Claim, stored: int) -> NoReturn:
        """Fail for a stored token that is larger than the lock's."""
        # Frees the rows before the cluster is asked.
        with suppress(Exception):
            await self._query(_ABORT if self.product == "PostgreSQL" else "ROLLBACK")
        name = to_text(lock.exclusive_name())
        found = f"the database has token {stored} for lock {name}, and this hold has {lock.token}"
        if await self._is_confirmed(lock):
            raise Refused(
                f"{found}, which the cluster confirms. So the cluster was set up anew, or two clusters share the "
                f"table. Once no holder of the other one runs: "
                f"DELETE FROM leasehold_fence WHERE name = {self._name(lock)}"
            )
        raise LockLost(f"the lock is lost: {found}")

    @contextmanager
    def _warning_if_blocked(self, lock: Claim) -> Iterator[None]:
        warning = self._core.submit(lambda: self._warn_about_blocker(lock))
        try:
            yield
        finally:
            warning.cancel()

    async def _warn_about_blocker(self, lock: Claim) -> None:
        await asyncio.sleep(seconds := _WARNING_TTLS * lock.ttl)
        text = "the fence of lock %s has waited for %d s, perhaps for a paused holder. To find the blocker, run: %s"
        log.warning(text, lock.name, seconds, _FIND_BLOCKER[self.product])

    async def _is_confirmed(self, lock: Claim) -> bool:
        if lock.state == "lost":
            return False
        answer = self._core.submit(lambda: self._core.cluster.in_time(lock.if_held([], [])))
        try:
            return answer.get() if self._is_blocking else await answer
        except Error:
            return False

    async def _limit_idle_time_on_postgres(self) -> None:
        settings = {
            "idle_in_transaction_session_timeout": self.idle,
            "tcp_user_timeout": self.idle,
            # During COPY the session is not idle and sends nothing, so only probes detect a vanished host.
            "tcp_keepalives_idle": min(self.idle, _KEEPALIVE_SECONDS_MAX),
            "tcp_keepalives_interval": 1,
        }
        calls = (f"set_config('{setting}', '{seconds}s', true)" for setting, seconds in settings.items())
        found = await self._query(f"SELECT concat_ws(' ', txid_current(), {_TABLE_ON_POSTGRES}), {', '.join(calls)}")
        self._transaction_id, _, self.table = found.partition(" ")

    async def _raise_on_postgres(self, lock: Claim) -> None:
        """Write the row even if its token stays, so that PostgreSQL refuses an older snapshot."""
        with self._warning_if_blocked(lock):
            stored = await self._query(
                f"INSERT INTO leasehold_fence AS f (name, token, uses) SELECT {self._name(lock)}, {lock.token}, 1 "
                f"WHERE txid_current() = {self._transaction_id} ON CONFLICT (name) "
                "DO UPDATE SET token = GREATEST(f.token, excluded.token), uses = f.uses + 1 RETURNING token"
            )
        if not stored:
            raise ValueError(_AUTO_COMMIT)
        if int(stored) != lock.token:
            await self._reject(lock, int(stored))

    async def _limit_idle_time_on_mysql(self, restore_later: Callable[[str], None]) -> None:
        query = self._query
        found = await query(f"SELECT CONCAT_WS(' ', @@autocommit + 0, {_TABLE_ON_MYSQL})")
        autocommit, _, self.table = found.partition(" ")
        if autocommit == "1":
            # A savepoint lasts only within a transaction.
            await query("SAVEPOINT leasehold_probe")
            try:
                await query("RELEASE SAVEPOINT leasehold_probe")
            except Exception as e:
                if "leasehold_probe" in str(e):
                    raise ValueError(_AUTO_COMMIT) from None
                raise
        timeout = "idle_write_transaction_timeout" if self.product == "MariaDB" else "wait_timeout"
        # The session keeps its own timeout in a variable, so that several fences can be closed in any order.
        original = f"CAST(COALESCE(@leasehold_idle, @@{timeout}) AS UNSIGNED)"
        restore_later(f"SET {timeout} = {original}, @leasehold_idle = NULL")
        await query(f"SET @leasehold_idle = {original}, {timeout} = {self.idle}")

    async def _lock_row_on_mysql(self, lock: Claim) -> str:
        """Lock the row without changing it, and return its latest content."""
        name = self._name(lock)
        with self._warning_if_blocked(lock):
            # A locking read of a missing row would lock other names too.
            await self._query(
                f"INSERT INTO leasehold_fence (name, token, uses) VALUES ({name}, 0, 0) "
                "ON DUPLICATE KEY UPDATE uses = uses"
            )
        latest = await self._query(f"{_READ_ROW} WHERE name = {name} FOR UPDATE")
        if (stored := int(latest.split()[0])) > lock.token:
            await self._reject(lock, stored)
        return latest

    async def _raise_on_mysql(self, lock: Claim, latest: str) -> None:
        name = self._name(lock)
        # InnoDB accepts writes from an older snapshot, which only a plain read shows.
        if await self._query(f"{_READ_ROW} WHERE name = {name}") != latest:
            raise StaleSnapshot("the snapshot is older than the fence; repeat the transaction")
        await self._query(f"UPDATE leasehold_fence SET token = {lock.token}, uses = uses + 1 WHERE name = {name}")

    async def mark_transaction(self) -> None:
        if self.product in ("MariaDB", "MySQL"):
            await self._query("SAVEPOINT leasehold_fence")

    async def require_marked_transaction(self) -> None:
        """Fail unless the marked transaction is still open, and can commit."""
        try:
            if self.product in ("MariaDB", "MySQL"):
                await self._query("RELEASE SAVEPOINT leasehold_fence")
            current = await self._query("SELECT txid_current()") if self.product == "PostgreSQL" else ""
        except Exception as e:
            raise Error(f"{ENDED_EARLY}: {e}") from e
        if current != self._transaction_id:
            raise Error(ENDED_EARLY)

    def require_no_risk(self, cause: Exception | None = None) -> None:
        if self._claim.has_risk_since(self._mark):
            raise self._claim.report(str(self._claim.risk_error())) from cause
        if risk := self._claim.risk_of_work():
            raise self._claim.report(risk.reason) from cause
        require_committable(self._claim)


class Fence:
    """Protects one transaction. Close it after the commit or rollback, before the connection returns to its pool."""

    def __init__(self, core: Core, claim: Claim, connection: Connection, idle: Duration | None) -> None:
        self._restores: list[str] = []
        self._connection = connection
        self._steps = FenceSteps(core, claim, [claim], idle, query_on(connection), is_blocking=True)
        if not hasattr(connection, "cursor") or is_async(connection):
            raise TypeError(
                f"the fence needs one blocking DB-API connection, and no pool: {type(connection).__name__}; "
                "use hold.transaction"
            )
        try:
            run_blocking(self._steps.prepare(self._restores.append))
            run_blocking(self._steps.raise_fence())
        except BaseException:
            if self._restores:
                # The row must not stay locked without the timeout.
                self._execute_unless_ended("ROLLBACK")
                self.close()
            raise

    def _execute_unless_ended(self, sql: str) -> None:
        try:
            execute(self._connection, sql)
        except Exception as e:
            log.warning("%s failed, which is harmless only if the connection has ended: %r", sql, e)

    def close(self) -> None:
        """Restore the session's idle timeout on MariaDB and MySQL."""
        if self._restores:
            with suppress(Exception):
                query = query_on(driver_connection(self._connection))
                if run_blocking(is_in_mysql_transaction(query, self._steps.product)):
                    log.warning(
                        "a fence was closed before its commit or rollback, so a paused holder can block its successor"
                    )
            self._execute_unless_ended(self._restores.pop())

    def __enter__(self) -> "Fence":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __del__(self) -> None:
        if self._restores:
            log.warning("a fence was not closed, so its idle timeout stays on a connection to %s", self._steps.product)
