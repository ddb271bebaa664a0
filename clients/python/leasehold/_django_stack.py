"""Drives transactions of Django, and keeps their work on the fenced database alias."""

from collections.abc import Callable, Iterator, Mapping
from contextlib import AsyncExitStack, ExitStack, contextmanager
from importlib import import_module
from typing import Any
from weakref import WeakSet

from ._django import is_in_application_block
from ._errors import Error
from ._fence import ENDED_EARLY
from ._sql import execute, is_write
from ._stacks import ENCLOSING, Stack

# The connections within hold.transaction. Django gives each thread its own.
_fenced: WeakSet[object] = WeakSet()


class _FencedReads:
    """Routes a model's reads to the database of its writes while that is fenced, because a replica may lag."""

    def db_for_read(self, model: type, **hints: object) -> str | None:
        db = import_module("django.db")
        if not any(getattr(db.connections._connections, alias, None) in _fenced for alias in db.connections):
            return None
        alias: str = db.router.db_for_write(model, **hints)
        return alias if db.connections[alias] in _fenced else None


_ROUTER = _FencedReads()


def _refuse_unfenced_write(
    run: Callable[..., object], sql: object, parameters: object, many: bool, context: Mapping[str, Any]
) -> object:
    connection = context["connection"]
    if connection not in _fenced and is_write(str(sql)):
        raise Error(
            f"a write through the alias {connection.alias!r} would be outside the fenced transaction, and survive its "
            "rollback. Write through the fenced alias, or move the write into transaction.on_commit"
        )
    return run(sql, parameters, many, context)


def _address(connection: Any) -> list[object]:
    return [connection.vendor, *(connection.settings_dict[key] for key in ("HOST", "PORT", "NAME"))]


@contextmanager
def _confined_to(alias: str) -> Iterator[None]:
    db = import_module("django.db")
    # All threads share this list, so the router stays. It has no effect outside a fenced transaction.
    if (routers := db.router.routers) and _ROUTER not in routers:
        db.router.routers = [_ROUTER, *routers]
    with ExitStack() as ends:
        _fenced.add(own := db.connections[alias])
        ends.callback(_fenced.discard, own)
        for connection in db.connections.all():
            if connection is not own and _address(connection) == _address(own):
                ends.enter_context(connection.execute_wrapper(_refuse_unfenced_write))
        yield


class DjangoStack(Stack):
    async def begin(self, ends: AsyncExitStack) -> Any:
        self._require_statement(is_async=False)
        db = self._db
        if is_in_application_block(db):
            raise ValueError(f"{ENCLOSING}. With ATOMIC_REQUESTS, mark the view with non_atomic_requests")
        if not db.in_atomic_block and not db.get_autocommit():
            raise ValueError(ENCLOSING)
        ends.push_async_callback(self._restore)
        ends.enter_context(import_module("django.db.transaction").atomic(using=db.alias))
        # This ends before the commit, so the callbacks of on_commit may use any database.
        ends.enter_context(_confined_to(db.alias))
        return db

    async def query(self, sql: str) -> str:
        return execute(self._db, sql)

    async def before_commit(self) -> None:
        if self._db.get_rollback():
            raise Error(ENDED_EARLY)

    async def _discard(self) -> None:
        self._db.close()
