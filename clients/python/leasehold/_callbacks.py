"""Calls the program's callbacks on a thread of their own, so that a blocked callback delays no renewal."""

import contextvars
import logging
from collections import deque
from collections.abc import Callable
from functools import partial

from ._claims import leave_scopes
from ._metrics import LockEvent
from ._threads import Result, start_thread

_EVENTS_MAX = 10_000

_log = logging.getLogger("leasehold")
_calling: contextvars.ContextVar["Callbacks"] = contextvars.ContextVar("leasehold.callbacks")


class Callbacks:
    """Queues the events of one client, and delivers them in order. Any thread may use it."""

    def __init__(self, on_lock: Callable[[LockEvent], object] | None) -> None:
        self._on_lock = on_lock
        self._queue: deque[Callable[[], object]] = deque()
        self._arrived: Result[None] = Result()
        self._ended: Result[None] = Result()
        self._is_closed = False
        self._has_warned = False
        if on_lock:
            start_thread("leasehold-callbacks", self._run)

    def in_callers_context(self) -> Callable[[LockEvent], None]:
        """Return a function that queues an event, for delivery in a copy of the present context."""
        return partial(self._report, contextvars.copy_context()) if self._on_lock else lambda _: None

    def _report(self, context: contextvars.Context, event: LockEvent) -> None:
        if len(self._queue) < _EVENTS_MAX:
            self._put(partial(context.copy().run, self._call, event))
        elif not self._has_warned:
            self._has_warned = True
            _log.warning("on_lock is %d events behind, so the client drops events while that lasts", _EVENTS_MAX)

    def _call(self, event: LockEvent) -> None:
        # The callback is no part of the work that took the lock.
        leave_scopes()
        _calling.set(self)
        try:
            if self._on_lock:
                self._on_lock(event)
        except BaseException:
            # Even SystemExit must not end the thread.
            _log.warning("on_lock has failed for lock %s", event.name, exc_info=True)

    def _put(self, function: Callable[[], object]) -> None:
        self._queue.append(function)
        self._arrived.finish(lambda: None)

    def _run(self) -> None:
        while self._arrived.wait():
            self._arrived = Result()
            is_last_round = self._is_closed
            while self._queue:
                self._queue.popleft()()
            if is_last_round:
                break
        self._ended.finish(lambda: None)

    def drain(self) -> Result[None]:
        """Return a result that completes after the events queued so far. A callback does not wait for itself."""
        drained: Result[None] = Result()
        finish = partial(drained.finish, lambda: None)
        if not self._on_lock or _calling.get(None) is self:
            finish()
            return drained
        self._put(finish)
        return self._ended if self._is_closed else drained

    def close(self) -> None:
        """End the thread after the queued events, and wait for that."""
        if self._on_lock:
            self._is_closed = True
            self._arrived.finish(lambda: None)
            self._ended.wait()
