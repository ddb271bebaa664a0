"""Finds the open transactions of Django 3.2 and newer. It imports Django only after the program has done so."""

import sys
import threading
import traceback
from collections.abc import Iterator
from types import FrameType
from typing import Any


def _loaded(module: str, name: str) -> Any:
    return getattr(sys.modules.get(module), name, None)


def configured_connections() -> Any:
    """Return ``django.db.connections``, or None if the program does not use them."""
    settings = _loaded("django.conf", "settings")
    return _loaded("django.db", "connections") if settings is not None and settings.configured else None


def open_transaction() -> str | None:
    """Describe a transaction that the caller's statements would join, if there is one. This opens no connection."""
    connections = configured_connections()
    for alias in connections or ():
        # Django has no public way to skip unused connections before 4.1.
        connection = getattr(connections._connections, alias, None)
        if connection is not None and connection.in_atomic_block:
            if is_in_application_block(connection):
                return f"Django's atomic block on the database {alias!r}"
        elif not _autocommits(connection, connections.databases[alias] if alias == "default" else {}):
            return f"a transaction of Django, whose database {alias!r} has autocommit turned off"
    return None


def _autocommits(connection: Any, settings: dict[str, object]) -> bool:
    """Before its first statement, only the default database counts: the program may never use another."""
    is_connected = connection is not None and connection.connection is not None
    return bool(connection.autocommit if is_connected else settings.get("AUTOCOMMIT", True))


def is_in_application_block(connection: Any) -> bool:
    """Return whether an atomic block is open, other than those that TestCase wraps around a test."""
    if not connection.in_atomic_block:
        return False
    if hasattr(connection, "atomic_blocks"):
        return not all(block._from_testcase for block in connection.atomic_blocks)
    return 1 + len(connection.savepoint_ids) > _unmarked_test_blocks()


def _unmarked_test_blocks() -> int:
    """Count the blocks of TestCase before Django 4.1, which only turns a flag off while it has any."""
    test_case = _loaded("django.test.testcases", "TestCase")
    if not test_case or _loaded("django.db.transaction", "Atomic")._ensure_durability:
        return 0
    tests = (frame.f_locals["self"] for frame in _frames() if frame.f_code is test_case.__call__.__code__)
    if any(hasattr(test, "atomics") for test in tests):
        # One is around the class, and one around the test.
        return 2
    # setUpTestData has only the first, and the fixtures of pytest-django only the second.
    return int(threading.current_thread() is threading.main_thread())


async def open_transaction_of_task() -> str | None:
    """Like ``open_transaction``. Under ``async_to_sync``, the task's statements run on the thread that waits for it."""
    bridge = _loaded("asgiref.sync", "AsyncToSync")
    # The thread does not wait for other tasks, which may outlive its transaction.
    if bridge and configured_connections() and any(it.f_code is bridge.main_wrap.__code__ for it in _frames()):
        found: str | None = await _loaded("asgiref.sync", "sync_to_async")(open_transaction, thread_sensitive=True)()
        return found
    return open_transaction()


def _frames() -> Iterator[FrameType]:
    return (frame for frame, _ in traceback.walk_stack(sys._getframe(1)))
