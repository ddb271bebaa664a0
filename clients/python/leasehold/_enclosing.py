"""Refuses a lock or a run inside a database transaction, because it would end before that transaction's commit."""

import sys
import threading
from collections.abc import Callable
from contextvars import ContextVar
from typing import Literal

from ._claims import BaseClaim, Scope
from ._django import open_transaction, open_transaction_of_task
from ._threads import caller

Step = Literal["lock", "run"]

_PROBLEMS: dict[Step, str] = {
    "lock": "{} would be released before the commit of {}. Take the lock first, and begin the transaction inside it",
    "run": "a run of {} would be recorded before the commit of {}. Begin the transaction inside the run's work",
}
_DJANGO_ADVICE = (
    "Put @client.locked above @transaction.atomic, and with ATOMIC_REQUESTS, mark the view with non_atomic_requests"
)
_OPT_OUT = "If the lock guards something other than this database, take it with guards_database=False"

_own: ContextVar[tuple["OwnTransaction", ...]] = ContextVar("leasehold.transactions", default=())


class OwnTransaction:
    """Marks the calling thread or task as inside ``hold.transaction``, until any thread closes the mark."""

    def __init__(self) -> None:
        self._owner = caller()
        self._is_open = True
        _own.set((*(it for it in _own.get() if it._is_open), self))

    @property
    def encloses_caller(self) -> bool:
        # Other threads and tasks inherit the context too, but may outlive the transaction.
        return self._is_open and self._owner in (caller(), threading.get_ident())

    def close(self) -> None:
        self._is_open = False


def refuse_in_transaction(claim: BaseClaim, step: Step) -> None:
    if _applies(claim, step):
        _refuse(claim, step, open_transaction())


async def refuse_in_transaction_async(claim: BaseClaim, step: Step) -> None:
    if _applies(claim, step):
        _refuse(claim, step, await open_transaction_of_task())


def load_session_check() -> Callable[[Scope], None] | None:
    """Return what checks SQLAlchemy's sessions within a block, if the program has imported its ORM of 1.4 or later."""
    if not hasattr(sys.modules.get("sqlalchemy.orm"), "ORMExecuteState"):
        return None
    from ._sqlalchemy_locks import watch

    return watch


def check_sessions_within(block: Scope) -> None:
    claim = block.claim
    if _applies(claim, "lock") and not claim.is_shared and (watch := load_session_check()):
        watch(block)


def _applies(claim: BaseClaim, step: Step) -> bool:
    return claim.guards_database and (step == "run" or claim.is_lock)


def _refuse(claim: BaseClaim, step: Step, of_django: str | None) -> None:
    if any(it.encloses_caller for it in _own.get()):
        problem = _PROBLEMS[step].format(claim.subject, "the enclosing hold.transaction")
        raise RuntimeError(f"{problem}. For several locks, use client.locks. {_OPT_OUT}")
    if of_django:
        advice = f" {_DJANGO_ADVICE}." if step != "run" and "atomic" in of_django else ""
        raise RuntimeError(f"{_PROBLEMS[step].format(claim.subject, of_django)}.{advice} {_OPT_OUT}")
