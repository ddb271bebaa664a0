"""Lets a client's event loop run in a green thread of eventlet, whose locks do not work across real threads."""

import asyncio
import importlib
import os
import selectors
import sys

# eventlet's hub fails if its nearest timer is weeks away, as that of a wait without a limit is.
_SLEEP_SECONDS_MAX = 3600


def has_eventlet() -> bool:
    patcher = sys.modules.get("eventlet.patcher")
    return bool(patcher and patcher.is_monkey_patched("thread"))


class GreenSelector(selectors.SelectSelector):
    """Lets the other green threads run while the loop waits, and hides the loop from them."""

    def __init__(self) -> None:
        super().__init__()
        vars(self)["_select"] = importlib.import_module("eventlet.green.select").select
        self._process = os.getpid()
        self._other_loop: asyncio.AbstractEventLoop | None = None
        self._other_hooks = sys.get_asyncgen_hooks()

    def select(self, timeout: float | None = None) -> list[tuple[selectors.SelectorKey, int]]:
        self._swap_loops()
        try:
            ready = super().select(_SLEEP_SECONDS_MAX if timeout is None else timeout)
            # Green threads survive a fork, but the connections are the parent's.
            while os.getpid() != self._process:
                sys.modules["eventlet"].sleep(_SLEEP_SECONDS_MAX)
            return ready
        finally:
            self._swap_loops()

    def _swap_loops(self) -> None:
        """Exchange the running loop and its hooks for generators, which Python keeps once for each real thread."""
        running = asyncio._get_running_loop(), sys.get_asyncgen_hooks()
        asyncio._set_running_loop(self._other_loop)
        sys.set_asyncgen_hooks(*self._other_hooks)
        self._other_loop, self._other_hooks = running
