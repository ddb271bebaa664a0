"""Raises a lock's token in the table leasehold_fence, on PostgreSQL, MariaDB or MySQL.

Drivers differ in their placeholders, so the statements contain their values: numbers and hexadecimal digits.
"""

import asyncio
from collections.abc import Callable
from contextlib import suppress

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
# Below the limits of all databases.
_IDLE_SECONDS_MAX = 24 * 24 * 3600
# The limit of Linux.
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

    def __init__(self, core: Core, claim: Claim, idle: Duration | None, query: Query, is_blocking: bool) -> None:
        self._core = core
        self._claim = claim
        self._query = query
        self._is_blocking = is_blocking
        self.idle = min(whole_seconds(claim.ttl if idle is None else idle), _IDLE_SECONDS_MAX)
        self._lock = claim.exclusive_name()
        self._transaction_id = ""
        if len(self._lock) > _NAME_BYTES_MAX:
            raise ValueError(f"the fence needs a name of at most {_NAME_BYTES_MAX} bytes")
        if not claim.is_safe:
            raise claim.report()
        self._mark = claim.mark()

    async def raise_fence(self, restore_later: Callable[[str], None]) -> None:
        """Raise the fence. If that changes the session, ``restore_later`` gets the statement that restores it."""
        self.product = await product_of(self._query)
        if self.product == "SQLite":
            if not self._core.cluster.settings.allows_unfenced:
                raise ValueError(_UNFENCED)
            return
        warning = self._core.submit(self._warn_about_blocker)
        try:
            if self.product == "PostgreSQL":
                stored = await self._raise_on_postgres(name := f"decode('{self._lock.hex()}', 'hex')")
            else:
                await self._limit_idle_time_on_mysql(restore_later)
                stored = await self._raise_on_mysql(name := f"x'{self._lock.hex()}'")
        finally:
            warning.cancel()
        if stored == (token := self._claim.token):
            return
        found = f"the database has token {stored} for lock {self._lock.decode()}, and this hold has {token}"
        if await self._is_confirmed():
            raise Refused(
                f"{found}, which the cluster confirms. So the cluster was set up anew, or two clusters share the "
                f"table. Once no holder of the other one runs: DELETE FROM leasehold_fence WHERE name = {name}"
            )
        raise LockLost(f"the lock is lost: {found}")

    async def _warn_about_blocker(self) -> None:
        await asyncio.sleep(seconds := _WARNING_TTLS * self._claim.ttl)
        text = "the fence of lock %s has waited for %d s, perhaps for a paused holder. To find the blocker, run: %s"
        log.warning(text, self._claim.name, seconds, _FIND_BLOCKER[self.product])

    async def _is_confirmed(self) -> bool:
        if self._claim.state == "lost":
            return False
        answer = self._core.submit(lambda: self._core.cluster.in_time(self._claim.if_held([], [])))
        try:
            return answer.get() if self._is_blocking else await answer
        except Error:
            return False

    async def _raise_on_postgres(self, name: str) -> int:
        """Return the stored token. Each call writes the row, so that PostgreSQL refuses an older snapshot."""
        settings = {
            "idle_in_transaction_session_timeout": self.idle,
            "tcp_user_timeout": self.idle,
            # During COPY the session is not idle and sends nothing, so only probes detect a vanished host.
            "tcp_keepalives_idle": min(self.idle, _KEEPALIVE_SECONDS_MAX),
            "tcp_keepalives_interval": 1,
        }
        calls = (f"set_config('{setting}', '{seconds}s', true)" for setting, seconds in settings.items())
        self._transaction_id = await self._query(f"SELECT txid_current(), {', '.join(calls)}")
        stored = await self._query(
            f"INSERT INTO leasehold_fence AS f (name, token, uses) SELECT {name}, {self._claim.token}, 1 "
            f"WHERE txid_current() = {self._transaction_id} ON CONFLICT (name) "
            "DO UPDATE SET token = GREATEST(f.token, excluded.token), uses = f.uses + 1 RETURNING token"
        )
        if not stored:
            raise ValueError(_AUTO_COMMIT)
        if int(stored) > self._claim.token:
            with suppress(Exception):
                await self._query(_ABORT)
        return int(stored)

    async def _limit_idle_time_on_mysql(self, restore_later: Callable[[str], None]) -> None:
        query = self._query
        if await query("SELECT @@autocommit") == "1":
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

    async def _raise_on_mysql(self, name: str) -> int:
        """Return the stored token. InnoDB accepts writes from an older snapshot, which only a plain read shows."""
        query, token = self._query, self._claim.token
        # Locks the row without changing it. A locking read of a missing row would lock other names too.
        await query(
            f"INSERT INTO leasehold_fence (name, token, uses) VALUES ({name}, 0, 0) ON DUPLICATE KEY UPDATE uses = uses"
        )
        read = f"SELECT CONCAT(token, ' ', uses) AS fence FROM leasehold_fence WHERE name = {name}"
        latest = await query(f"{read} FOR UPDATE")
        if (stored := int(latest.split()[0])) > token:
            # Frees the row before the cluster is asked.
            with suppress(Exception):
                await query("ROLLBACK")
            return stored
        if await query(read) != latest:
            raise StaleSnapshot("the snapshot is older than the fence; repeat the transaction")
        await query(f"UPDATE leasehold_fence SET token = {token}, uses = uses + 1 WHERE name = {name}")
        return token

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
        require_committable(self._claim)


class Fence:
    """Protects one transaction. Close it after the commit or rollback, before the connection returns to its pool."""

    def __init__(self, core: Core, claim: Claim, connection: Connection, idle: Duration | None) -> None:
        self._restores: list[str] = []
        self._connection = connection
        self._steps = FenceSteps(core, claim, idle, query_on(connection), is_blocking=True)
        if not hasattr(connection, "cursor") or is_async(connection):
            raise TypeError(
                f"the fence needs one blocking DB-API connection, and no pool: {type(connection).__name__}; "
                "use hold.transaction"
            )
        try:
            run_blocking(self._steps.raise_fence(self._restores.append))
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
