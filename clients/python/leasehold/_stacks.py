"""Defines what a fenced transaction needs from a database stack, and adapts users' own stacks."""

import inspect
from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable
from contextlib import AbstractAsyncContextManager, AbstractContextManager, AsyncExitStack, suppress
from dataclasses import dataclass
from typing import Any, Generic, TypeVar

from ._handles import wrap
from ._members import log
from ._sql import Rows, first_value

T = TypeVar("T")

ENCLOSING = "hold.transaction begins its own transaction, but an enclosing transaction is open; end that first"
EARLY_COMMIT = "the work must not commit; hold.transaction commits when its block ends"
LATE_CALL = "the fenced transaction has ended; wait for all tasks and threads that use it before its block ends"
DISCARDED = "a connection is discarded, because its settings could not be restored: %r"


class Stack(ABC):
    """Drives one transaction through a library's own API. For a blocking caller, its coroutines never suspend."""

    def __init__(self, db: Any, is_blocking: bool) -> None:
        self._db = db
        self._is_blocking = is_blocking
        self._restores: list[str] = []

    @abstractmethod
    async def begin(self, ends: AsyncExitStack) -> Any:
        """Begin, and return what the work uses. ``ends`` commits or rolls back, and returns the connection."""

    @abstractmethod
    async def query(self, sql: str) -> str:
        """Run a statement in the transaction, and return its first value."""

    @property
    def source(self) -> object:
        """Where the connection of the open transaction comes from, as far as that is known."""
        return self._db

    async def after_fence(self) -> None:
        """Drop what was cached before the fence."""
        return

    def handle(self, tx: Any, check: Callable[[], None]) -> Any:
        """Return what the work gets in place of ``tx``. ``check`` raises once the work must not write."""
        return tx

    def after_work(self, has_failed: bool) -> None:
        """Keep the branches that outlive the work from writing, where the handle cannot do so."""
        return

    async def before_commit(self) -> None:
        """Write pending changes, and fail if the library would not commit."""
        return

    async def before_end(self) -> None:
        """Run the last statements that need the open transaction."""
        return

    def restore_later(self, sql: str) -> None:
        self._restores.append(sql)

    async def _restore(self) -> None:
        try:
            while self._restores:
                await self.query(self._restores.pop())
        except BaseException as e:
            log.warning(DISCARDED, e)
            with suppress(Exception):
                await self._discard()
            if not isinstance(e, Exception):
                raise

    async def _discard(self) -> None:
        # Only MariaDB and MySQL have session settings to discard. close() might return the connection to a pool.
        await self.query("KILL CONNECTION_ID()")

    def _require_statement(self, is_async: bool) -> None:
        if is_async == self._is_blocking:
            statement = "async with" if is_async else "with"
            raise TypeError(f"this {type(self._db).__name__} needs '{statement} hold.transaction(db)'")

    async def _enter(self, ends: AsyncExitStack, context: Any) -> Any:
        return ends.enter_context(context) if self._is_blocking else await ends.enter_async_context(context)


@dataclass(frozen=True)
class TransactionAdapter(Generic[T]):
    """Adapts any database library to ``hold.transaction``. Both functions are blocking, or both asynchronous.

    ``transaction()`` returns a context manager that begins a new transaction, and commits it unless its block raises.
    ``query(tx, sql)`` runs one statement in that transaction, and returns its rows, if any.
    """

    transaction: Callable[[], AbstractContextManager[T] | AbstractAsyncContextManager[T]]
    query: Callable[[T, str], Rows | Awaitable[Rows]]


class AdapterStack(Stack):
    async def begin(self, ends: AsyncExitStack) -> Any:
        context = self._db.transaction()
        if hasattr(context, "__aenter__") != hasattr(context, "__enter__"):
            self._require_statement(hasattr(context, "__aenter__"))
        self._tx = await self._enter(ends, context)
        ends.push_async_callback(self._restore)
        return self._tx

    def handle(self, tx: Any, check: Callable[[], None]) -> Any:
        return wrap(tx, lambda _: check())

    async def query(self, sql: str) -> str:
        rows = self._db.query(self._tx, sql)
        if inspect.isawaitable(rows):
            self._require_statement(is_async=True)
            rows = await rows
        return first_value(rows)

    async def before_end(self) -> None:
        # After the commit, the connection is out of reach.
        await self._restore()
