"""Checks that the caller's work is of the expected kind: blocking, or a coroutine."""

import inspect
from collections.abc import Awaitable


def require_finished(result: object, advice: str) -> None:
    """Fail if the result of blocking work shows that the work would run later."""
    if inspect.iscoroutine(result):
        result.close()
    if inspect.isawaitable(result):
        raise TypeError(f"the work has not run yet, because it returned a coroutine or another awaitable; {advice}")
    if inspect.isgenerator(result) or inspect.isasyncgen(result):
        raise TypeError("the work has not run yet, because it returned a generator")


def require_awaitable(result: object, advice: str) -> Awaitable[object]:
    if not inspect.isawaitable(result):
        raise TypeError(f"the work must return a coroutine, but returned {type(result).__name__}; {advice}")
    return result
