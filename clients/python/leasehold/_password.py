"""Reads the password for a login from its text, file or function."""

import asyncio
import inspect
import re
from collections.abc import Awaitable, Callable
from pathlib import Path

from ._errors import Refused
from ._settings import Settings
from ._tasks import within
from ._threads import Result, start_thread


def _read_file(path: str) -> str:
    return re.sub(r"\r?\n\Z", "", Path(path).read_bytes().decode())


class Password:
    def __init__(self, settings: Settings) -> None:
        # The program's event loop, to which the connections of an async function may belong.
        self.loop: asyncio.AbstractEventLoop | None = None
        self._settings = settings
        # Leaves connect the time to report a function that hangs.
        self._seconds = settings.timeout / 2

    async def read(self) -> str:
        """Return the current password, or raise Refused with the cause."""
        password, file = self._settings.password, self._settings.password_file
        try:
            if file:
                return _read_file(file)
            return await within(self._seconds, self._call(password)) if callable(password) else password
        except Exception as e:
            source = f"the file {file}" if file else "its function"
            raise Refused(f"cannot get the password from {source}: {str(e) or type(e).__name__}") from e

    async def _call(self, function: Callable[[], object]) -> str:
        """Call the function on a thread of its own, so that it delays no renewal."""
        ended: Result[object] = Result()

        def call() -> None:
            try:
                outcome = function()
                if inspect.isawaitable(outcome):
                    outcome = self._run_async(outcome)
            except Exception as e:
                outcome = e
            ended.finish(lambda: outcome)

        start_thread("leasehold-password", call)
        if isinstance(password := await ended, Exception):
            raise password
        if not isinstance(password, str):
            raise TypeError(f"it has returned {type(password).__name__} instead of text")
        return password

    def _run_async(self, pending: Awaitable[object]) -> object:
        work = within(self._seconds, pending)
        if self.loop and self.loop.is_running():
            return asyncio.run_coroutine_threadsafe(work, self.loop).result(self._seconds)
        return asyncio.run(work)
