"""Wraps the object that a transaction gives to its work, so that a branch which outlives the work cannot write."""

import inspect
from collections.abc import Callable
from functools import lru_cache, wraps
from types import BuiltinMethodType, MethodType, MethodWrapperType
from typing import Any

_CLASSES_MAX = 64
# Python looks these up in the class, so that __getattribute__ does not see them.
_SPECIAL_METHODS = (
    *("__enter__", "__exit__", "__aenter__", "__aexit__", "__iter__", "__next__", "__aiter__", "__anext__"),
    *("__call__", "__await__", "__getitem__", "__setitem__", "__delitem__", "__contains__", "__len__", "__bool__"),
    *("__setattr__", "__delattr__", "__hash__", "__repr__", "__str__"),
)
# The rows of a cursor stay readable after the transaction.
_CURSOR_STATEMENTS = {"execute", "executemany", "executescript", "callproc", "copy", "stream"}


def can_wrap(target: object) -> bool:
    """Return False for plain values, and for the objects of psycopg2, whose C functions reject a wrapper."""
    if isinstance(target, str | int | tuple | list | dict | type | None):
        return False
    return not any(it.__module__ == "psycopg2.extensions" for it in type(target).__mro__)


def wrap(target: Any, check: Callable[[str], None]) -> Any:
    """Return an object that acts as ``target``, but first passes each called method's name to ``check``.

    Its cursors do the same.
    """
    if not can_wrap(target):
        return target
    handle: object = object.__new__(_class_for(target.__class__))
    object.__setattr__(handle, "_leasehold", _Delegate(target, check))
    return handle


class _Delegate:
    def __init__(self, target: Any, check: Callable[[str], None]) -> None:
        self.target = target
        self._check = check
        self._is_cursor = _is_cursor(target)

    def attribute(self, handle: object, name: str) -> Any:
        value = getattr(self.target, name)
        if not isinstance(value, MethodType | BuiltinMethodType | MethodWrapperType):
            return value

        def start(*args: object, **options: object) -> Any:
            if self._needs_check(name):
                self._check(name)
            return value(*args, **options)

        def call(*args: object, **options: object) -> Any:
            return self._wrap_result(handle, start(*args, **options))

        async def call_async(*args: object, **options: object) -> Any:
            return self._wrap_result(handle, await start(*args, **options))

        return wraps(value)(call_async if inspect.iscoroutinefunction(value) else call)

    def _needs_check(self, name: str) -> bool:
        if self._is_cursor:
            return name in _CURSOR_STATEMENTS
        return name == "__call__" or not (name.startswith("__") or name == "close")

    def _wrap_result(self, handle: object, result: object) -> Any:
        if result is self.target:
            return handle
        return wrap(result, self._check) if _is_cursor(result) else result


def _is_cursor(target: object) -> bool:
    return hasattr(type(target), "execute") and hasattr(type(target), "fetchone") and hasattr(target, "arraysize")


def _delegate_of(handle: object) -> _Delegate:
    delegate: _Delegate = object.__getattribute__(handle, "_leasehold")
    return delegate


def _attribute(handle: object, name: str) -> Any:
    return _delegate_of(handle).attribute(handle, name)


def _forwarding(name: str) -> Callable[..., Any]:
    return lambda handle, /, *args, **options: _attribute(handle, name)(*args, **options)


@lru_cache(_CLASSES_MAX)
def _class_for(original: type) -> type:
    members = {
        **{name: _forwarding(name) for name in _SPECIAL_METHODS if name in dir(original)},
        "__getattribute__": _attribute,
        "__eq__": lambda handle, other: handle is other or _delegate_of(handle).target == other,
        "__del__": lambda _: None,
    }
    try:
        # Some functions, such as sqlalchemy.inspect, dispatch on the real class.
        object.__new__(subclass := type(original.__name__, (original,), members))
    except Exception:
        # The class is final, or written in C. isinstance still accepts the wrapper, because of its __class__.
        return type(original.__name__, (), members)
    return subclass
