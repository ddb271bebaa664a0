"""Runs single statements, and knows how the supported databases differ."""

import inspect
import re
from collections.abc import Awaitable, Callable, Iterable, Mapping
from contextlib import closing
from typing import Any, Literal, Protocol

Product = Literal["PostgreSQL", "MariaDB", "MySQL", "SQLite"]

# Runs a statement and returns its first value. With a blocking driver it never suspends: see run_blocking.
Query = Callable[[str], Awaitable[str]]
Rows = Iterable[Iterable[object]] | None

HAS_WRITTEN_ON_POSTGRES = "SELECT count(txid_current_if_assigned())"

_COMMENT = re.compile(r"/\*.*?\*/|--[^\n]*", re.DOTALL)
_WRITE = re.compile(
    r"\s*(with\b.*?[()]\s*)?(insert|update|delete|merge|replace(?!\s*\()|truncate|create|alter|drop)\s",
    re.IGNORECASE | re.DOTALL,
)
_MYSQL_VERSION_MIN = 8
_MYSQL_IN_TRANSACTION = "1568"


class Connection(Protocol):
    def cursor(self) -> Any: ...


def is_async(connection: object) -> bool:
    return inspect.iscoroutinefunction(getattr(connection, "commit", None) or getattr(connection, "close", None))


def driver_connection(connection: Any) -> Any:
    """Unwrap a pool's proxy. That of DBUtils reconnects after a rejected statement, which loses the transaction."""
    while type(connection).__module__.startswith("dbutils."):
        connection = connection._con
    return getattr(connection, "dbapi_connection", connection)


def without_comments(sql: str) -> str:
    return _COMMENT.sub(" ", sql)


def is_write(sql: str) -> bool:
    return bool(_WRITE.match(without_comments(sql)))


def first_value(rows: Rows) -> str:
    """Return the first value of a statement's result; empty if it has none."""
    for row in rows or []:
        value = next(iter(row.values() if isinstance(row, Mapping) else row))
        return value.decode() if isinstance(value, bytes | bytearray) else str(value)
    return ""


def execute(connection: Connection, sql: str) -> str:
    with closing(connection.cursor()) as cursor:
        cursor.execute(sql)
        return first_value(cursor.fetchall() if cursor.description else None)


def query_on(connection: Connection) -> Query:
    async def query(sql: str) -> str:
        return execute(connection, sql)

    return query


async def product_of(query: Query) -> Product:
    try:
        version = await query("SELECT version()")
    except Exception as e:
        if "no such function: version" in str(e):
            return "SQLite"
        raise
    if version.startswith("PostgreSQL"):
        return "PostgreSQL"
    if "MariaDB" in version:
        return "MariaDB"
    # These report a version of MySQL, but lock differently.
    is_imitation = re.search("TiDB|Vitess|OceanBase", version)
    if (major := re.match(r"(\d+)\.", version)) and int(major[1]) >= _MYSQL_VERSION_MIN and not is_imitation:
        return "MySQL"
    raise ValueError(f"the fence needs PostgreSQL, MariaDB or MySQL, and plain rows; version() gave {version!r}")


async def is_in_mysql_transaction(query: Query, product: Product) -> bool:
    if product == "MariaDB":
        return await query("SELECT @@in_transaction") == "1"
    try:
        # MySQL has no such variable, but rejects this statement within a transaction.
        await query("SET @@transaction_read_only = @@transaction_read_only")
    except Exception as e:
        if _MYSQL_IN_TRANSACTION in str(e):
            return True
        raise
    return False
