"""Runs each call of a function or coroutine under a lock."""

import functools
import inspect
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from typing import Any, TypeVar, cast

from ._core import Core, Cores
from ._errors import Error
from ._holds import BaseHold, acquire, acquire_async
from ._locks import Claim
from ._names import NameTemplate
from ._settings import Duration, millis, ttl_seconds
from ._work import LAZY, await_finished, require_finished

F = TypeVar("F", bound=Callable[..., Any])

_current: ContextVar[BaseHold] = ContextVar("leasehold.hold")


def current_hold() -> BaseHold:
    """Return the hold of the innermost function that runs under ``@client.locked``."""
    if not (hold := _current.get(None)):
        raise Error("current_hold() works only within a function under @client.locked")
    return hold


@contextmanager
def _being_current(hold: BaseHold) -> Iterator[None]:
    outer = _current.set(hold)
    try:
        yield
    finally:
        _current.reset(outer)


def _signature(function: Callable[..., object]) -> inspect.Signature:
    """Return a function's signature, even if its annotations name a class that is not defined yet."""
    if sys.version_info >= (3, 14):
        from annotationlib import Format

        return inspect.signature(function, annotation_format=Format.FORWARDREF)
    return inspect.signature(function)


class BaseClient:
    def __init__(self, cores: Cores) -> None:
        self._cores = cores

    def locked(
        self,
        name: str,
        *,
        ttl: Duration = 10,
        wait: Duration | None = None,
        max_hold: Duration | None = None,
        guards_database: bool = True,
    ) -> Callable[[F], F]:
        """Decorate a function or coroutine function so that each call runs under a lock.

        The name may refer to the function's arguments, as in "order-{order.id}". A call fails if such a value is None,
        or has only the default ``repr``. The options and exceptions are those of ``lock``. Inside the function,
        ``leasehold.current_hold()`` returns the hold.
        """
        if not isinstance(name, str):
            raise TypeError('the decorator needs the name of a lock: @client.locked("name")')
        ttl_seconds(ttl)
        if max_hold is not None:
            millis(max_hold)

        def decorate(function: F) -> F:
            if inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
                raise TypeError(LAZY)
            if hasattr(function.__class__, "apply_async"):
                raise TypeError("Celery's workers would run this task without the lock; put @client.locked below @task")
            signature = _signature(function)
            template = NameTemplate(name, signature.parameters)

            def claim(args: tuple[object, ...], kwargs: dict[str, object]) -> tuple[Core, Claim]:
                bound, core = signature.bind(*args, **kwargs), self._cores.get()
                bound.apply_defaults()
                lock = Claim(core.locks, "EXCLUSIVE", template.fill(bound.arguments), ttl)
                return core, lock.with_options(max_hold, guards_database)

            def call(*args: object, **kwargs: object) -> object:
                with acquire(*claim(args, kwargs), wait) as hold, _being_current(hold):
                    result = function(*args, **kwargs)
                    require_finished(result, "put @client.locked right above async def")
                    return result

            async def call_async(*args: object, **kwargs: object) -> object:
                async with await acquire_async(*claim(args, kwargs), wait) as hold:
                    with _being_current(hold):
                        return await await_finished(function(*args, **kwargs), "use async def")

            wrapper = functools.wraps(function)(call_async if inspect.iscoroutinefunction(function) else call)
            # FastAPI would resolve the annotations in this module. Some may exist only for type checkers.
            with suppress(Exception):
                vars(wrapper)["__signature__"] = inspect.signature(function, eval_str=True)
            return cast("F", wrapper)

        return decorate
