"""Passes work and results between the program and the client's threads.

Nothing here holds a lock, because finalizers and signal handlers call it at any point. Under gevent, the client's
threads are still those of the system, and a greenlet that waits for them lets the others run.
"""

import asyncio
import selectors
import sys
import threading
from collections import deque
from collections.abc import Callable, Generator
from contextlib import suppress
from functools import partial
from typing import Any, Generic, TypeVar

from ._errors import Error
from ._eventlet import GreenSelector, has_eventlet
from ._tasks import clock, wake_waiter

T = TypeVar("T")


def caller() -> object:
    """Return the current task, or else the ID of the thread or greenlet."""
    return (asyncio._get_running_loop() and asyncio.current_task()) or threading.get_ident()


def _has_gevent() -> bool:
    monkey = sys.modules.get("gevent.monkey")
    return bool(monkey and monkey.is_module_patched("threading"))


def original(module: str, name: str) -> Any:
    """Return a function of the standard library as it is without gevent."""
    monkey = sys.modules.get("gevent.monkey")
    return monkey.get_original(module, name) if monkey else getattr(sys.modules[module], name)


class _OwnThread(threading.Thread):
    """Marks the threads of this package."""


def start_thread(name: str, run: Callable[[], None]) -> None:
    if _has_gevent():
        # In a greenlet, an event loop would count as running in all other greenlets too.
        original("_thread", "start_new_thread")(run, ())
    elif has_eventlet():
        # Unlike Thread.start, this runs no other green thread in the middle of a client's step.
        sys.modules["eventlet"].spawn_n(run)
    else:
        _OwnThread(target=run, name=name, daemon=True).start()


def require_background(subject: str) -> None:
    """Fail under uWSGI without threads, which keeps the GIL between requests."""
    if not getattr(sys.modules.get("uwsgi"), "has_threads", True):
        raise RuntimeError(f"{subject} needs a thread that runs between requests; start uWSGI with --enable-threads")


def is_last_thread() -> bool:
    """Return whether the program has no other thread, and no child of multiprocessing."""
    processes = sys.modules.get("multiprocessing")
    others = [it for it in threading.enumerate() if it is not threading.current_thread()]
    return all(isinstance(it, _OwnThread) for it in others) and not (processes and processes.active_children())


class Loop(asyncio.SelectorEventLoop):
    """Runs a client, by a clock that the program's tests cannot stop."""

    def __init__(self) -> None:
        # When it has last read its clock, which it does in each turn. Any thread may read this.
        self.ran_at = clock()
        # A forked child would share the state of epoll with its parent.
        selector = GreenSelector() if has_eventlet() else getattr(selectors, "PollSelector", selectors.SelectSelector)()
        if _has_gevent():
            # gevent's poll belongs to the thread that has created it.
            vars(selector)["_selector"] = original("select", "poll")()
        super().__init__(selector)

    def time(self) -> float:
        self.ran_at = clock()
        return self.ran_at


def _is_own_thread() -> bool:
    loop = asyncio._get_running_loop()
    # A green thread sees a client's loop while that loop waits for a lock, such as that of a log.
    return isinstance(loop, Loop) and (not has_eventlet() or vars(loop)["_thread_id"] == threading.get_ident())


def _is_hub() -> bool:
    """Return whether the caller is the hub of gevent or eventlet, which runs signal handlers and must not wait."""
    if _has_gevent():
        return sys.modules["gevent"].getcurrent() is sys.modules["gevent"].get_hub()
    return has_eventlet() and sys.modules["eventlet"].getcurrent() is sys.modules["eventlet.hubs"].get_hub().greenlet


def can_wait() -> bool:
    """Return False where a wait would never end, as in a finalizer on a client's own thread."""
    return not (_is_own_thread() or _is_hub() or sys.is_finalizing())


class Inbox:
    """Runs functions on an event loop, which it wakes only once for all that are waiting."""

    def __init__(self, loop: asyncio.AbstractEventLoop) -> None:
        self.loop = loop
        self._functions: deque[Callable[[], object]] = deque()
        self._is_awake = False

    def put(self, function: Callable[[], object]) -> None:
        self._functions.append(function)
        if not self._is_awake:
            try:
                self._is_awake = True
                self.loop.call_soon_threadsafe(self.run)
            except BaseException:
                # Such as a KeyboardInterrupt, after which the next function must still wake the loop.
                self._is_awake = False
                if not self.loop.is_closed():
                    raise

    def run(self) -> None:
        self._is_awake = False
        while self._functions:
            self._functions.popleft()()


_latest_inbox: Inbox | None = None


def inbox_of(loop: asyncio.AbstractEventLoop) -> Inbox:
    global _latest_inbox
    inbox = _latest_inbox
    if not inbox or inbox.loop is not loop:
        inbox = _latest_inbox = Inbox(loop)
    return inbox


class Result(Generic[T]):
    """Carries an outcome to the threads, greenlets and tasks that wait for it."""

    def __init__(self) -> None:
        # Stops the work when its caller is interrupted.
        self.cancel: Callable[[], object] = lambda: None
        self._outcome: Callable[[], T] | None = None
        self._waiters: set[Callable[[], object]] = set()

    def done(self) -> bool:
        return self._outcome is not None

    def finish(self, outcome: Callable[[], T]) -> None:
        """Set the outcome, as a function that returns the value or raises the error. Later calls are ignored."""
        self._outcome = self._outcome or outcome
        self._wake()

    def _wake(self) -> None:
        with suppress(KeyError):
            while self._outcome and self._waiters:
                self._waiters.pop()()

    def wait(self, seconds: float | None = None) -> bool:
        """Return whether the work has ended in time."""
        if self.done() or not can_wait():
            return self.done()
        ended = threading.Lock()
        ended.acquire()
        hub = sys.modules["gevent"].get_hub() if _has_gevent() else None
        wake = ended.release if hub is None else lambda: hub.loop.run_callback_threadsafe(ended.release)
        self._waiters.add(wake)
        try:
            self._wake()
            # Without any timeout, gevent takes the wait for a deadlock.
            limit = threading.TIMEOUT_MAX / 2
            ended.acquire(timeout=limit if seconds is None else min(max(seconds, 0), limit))
        finally:
            self._waiters.discard(wake)
        return self.done()

    def get(self) -> T:
        try:
            self.wait()
        finally:
            if not self.done():
                self.cancel()
        if not self._outcome:
            raise Error("a finalizer or signal handler cannot wait for the cluster")
        return self._outcome()

    def notify_loop(self, function: Callable[[], object]) -> Callable[[], None]:
        """Run a function on the caller's event loop when the work has ended. Return how to withdraw that."""
        inbox = inbox_of(asyncio.get_running_loop())

        def wake() -> None:
            inbox.put(function)

        self._waiters.add(wake)
        self._wake()
        return lambda: self._waiters.discard(wake)

    def __await__(self) -> Generator[Any, None, T]:
        if not self.done():
            ended = asyncio.get_running_loop().create_future()
            withdraw = self.notify_loop(partial(wake_waiter, ended))
            try:
                yield from ended
            except BaseException:
                withdraw()
                self.cancel()
                raise
        return self.get()
