"""Checks that the caller's work is of the expected kind, and that it has finished when it returns."""

import asyncio
import concurrent.futures
import inspect
from contextlib import AsyncContextDecorator, ContextDecorator
from types import AsyncGeneratorType, GeneratorType

LAZY = "a generator or lazy iterator runs after its call has returned; take the lock inside it, or return a list"

_LAZY_TYPES = (GeneratorType, AsyncGeneratorType, map, filter, ContextDecorator, AsyncContextDecorator)
_UNFINISHED = "the work would run without the lock, because it returned"


def require_finished(result: object, advice: str) -> None:
    """Fail if the result of blocking work shows that the work would run later."""
    _refuse_deferred(result, advice)
    if inspect.isawaitable(result):
        raise TypeError(f"{_UNFINISHED} an awaitable; {advice}")


async def await_finished(call: object, advice: str) -> object:
    """Return the result of asynchronous work, or fail if it shows that the work would run later."""
    if not inspect.isawaitable(call):
        raise TypeError(f"the work must return a coroutine, but returned {type(call).__name__}; {advice}")
    result = await call
    # Other awaitables pass, because some libraries make their entities and clients awaitable.
    _refuse_deferred(result, "await it inside the work")
    return result


def _refuse_deferred(result: object, advice: str) -> None:
    if inspect.iscoroutine(result):
        result.close()
        raise TypeError(f"{_UNFINISHED} a coroutine; {advice}")
    if isinstance(result, asyncio.Future) and result.cancel():
        raise TypeError(f"{_UNFINISHED} a pending task or future; {advice}")
    if isinstance(result, concurrent.futures.Future) and not result.done():
        result.cancel()
        raise TypeError(f"{_UNFINISHED} a pending future; wait for its result inside the work")
    if isinstance(result, _LAZY_TYPES):
        raise TypeError(LAZY)
