"""Determines whether the implicit transaction of a SQLAlchemy connection has written.

PostgreSQL reports that to each user. For other databases, the statements of an engine are observed from its first
fenced transaction on.
"""

import re
import uuid
from contextlib import suppress
from typing import Any
from weakref import WeakKeyDictionary, WeakSet

from sqlalchemy import event, exc

from ._sql import HAS_WRITTEN_ON_POSTGRES, first_value, without_comments

_WORD = re.compile(r"\w+")
_READS = {"select", "show", "describe", "explain", "set", "do", "pragma", "begin", "savepoint", "release", "rollback"}
_INNODB_ATTEMPTS_MAX = 3

_engines: WeakSet[Any] = WeakSet()
_writes: WeakKeyDictionary[Any, bool] = WeakKeyDictionary()


def query(connection: Any, sql: str) -> str:
    result = connection.exec_driver_sql(sql, execution_options={"stream_results": False})
    return first_value(map(tuple, result.fetchall()) if result.returns_rows else None)


def track_writes(engine: Any) -> None:
    if engine.dialect.name != "postgresql" and engine not in _engines:
        _engines.add(engine)
        event.listen(engine, "after_cursor_execute", _on_statement)
        event.listen(engine, "begin", _on_begin)


def _on_begin(connection: Any) -> None:
    _writes[connection] = False


def _on_statement(connection: Any, cursor: Any, statement: str, *_: object) -> None:
    word = _WORD.search(without_comments(statement))
    verb = word[0].lower() if word else ""
    if verb not in _READS and not (verb == "with" and cursor.description):
        _writes[connection] = True


def has_written(connection: Any) -> bool | None:
    """Return whether the open transaction has written, or None if that is unknown."""
    if connection in _writes:
        return _writes[connection]
    if connection.dialect.name == "postgresql":
        return query(connection, HAS_WRITTEN_ON_POSTGRES) == "1"
    if connection.dialect.name == "sqlite":
        # The driver begins at the first write.
        return bool(connection.connection.driver_connection.in_transaction)
    return _has_written_on_mysql(connection) if connection.dialect.name in ("mysql", "mariadb") else None


def _has_written_on_mysql(connection: Any) -> bool | None:
    counters = "SHOW SESSION STATUS WHERE Variable_name REGEXP '^Com_(insert|update|delete|replace|load)' AND Value > 0"
    if not query(connection, counters):
        return False
    # This table needs the privilege PROCESS. It is a cache, which is current if it shows the query itself.
    with suppress(exc.OperationalError, exc.ProgrammingError):
        for _ in range(_INNODB_ATTEMPTS_MAX):
            sql = (
                "SELECT trx_rows_modified FROM information_schema.innodb_trx "
                f"WHERE trx_mysql_thread_id = CONNECTION_ID() AND INSTR(trx_query, '{uuid.uuid4().hex}')"
            )
            if rows := query(connection, sql):
                return rows != "0"
            # InnoDB refreshes the cache only after 100 ms without a read.
            query(connection, "DO SLEEP(0.11)")
    return None
