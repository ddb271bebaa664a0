"""Keeps the client's user logged in, also across a change of the password."""

import asyncio
from collections.abc import Callable, Coroutine
from contextlib import closing, suppress
from functools import partial
from typing import NamedTuple

from ._attempts import Attempts
from ._errors import Refused, Unavailable
from ._http import Member
from ._members import Members, log
from ._password import Password
from ._settings import Settings
from ._tasks import clock, spawn

# Sends a password to a member. Returns a token, and when to replace it.
Authenticate = Callable[[str, Member], Coroutine[object, None, tuple[str, float]]]

# The pause after a failed login.
_RETRY_SECONDS = 1

# A wrong password is sent again only after this long. After 10 in a minute, a member also refuses the right one.
_WRONG_SECONDS = 20


class _Wrong(NamedTuple):
    password: str
    message: str
    until: float


class Login:
    def __init__(self, settings: Settings, members: Members, authenticate: Authenticate) -> None:
        self.password = Password(settings)
        self.has_live_leases: Callable[[], bool] = lambda: False
        self._settings = settings
        self._members = members
        self._authenticate = authenticate
        # None until the first login has succeeded; empty while authentication is off.
        self._token: str | None = None
        # When to log in again; 0 if requests must wait for that.
        self._due = 0.0
        self._task: asyncio.Task[Refused | None] | None = None
        self._wrong: _Wrong | None = None
        self._has_warned = False

    async def token(self) -> str:
        """Return the token for a request. It is replaced at half its lifetime, while it is still in use."""
        if self._settings.user and clock() >= self._due:
            if not self._task or self._task.done():
                self._task = spawn(self._log_in())
            if not self._due and (refusal := await asyncio.shield(self._task)):
                raise refusal
        return self._token or ""

    def invalidate(self, token: str) -> None:
        """Note that a member has refused a token. The cluster may have a new password, which was wrong until now."""
        if token == self._token and self._due:
            self._due, self._wrong = 0, None

    async def _log_in(self) -> Refused | None:
        """Treat a refusal as an outage while leases depend on the login. Otherwise return it."""
        while True:
            try:
                self._token, self._due = await self._send(await self.password.read())
                self._wrong, self._has_warned = None, False
                return None
            except Refused as refusal:
                if self._token is None:
                    return refusal
                self._report(refusal)
                if not self.has_live_leases():
                    self._due = self._due and clock() + _RETRY_SECONDS
                    return refusal
            await asyncio.sleep(_RETRY_SECONDS)

    def _report(self, refusal: Refused) -> None:
        self._members.note("the login", str(refusal))
        if not self._has_warned:
            self._has_warned = True
            log.warning("the login of user %s has failed, and is retried: %s", self._settings.user, refusal)

    async def _send(self, password: str) -> tuple[str, float]:
        if self._wrong and password == self._wrong.password and clock() < self._wrong.until:
            raise Refused(self._wrong.message)
        try:
            while True:
                with suppress(Unavailable), closing(Attempts[tuple[str, float]](self._members)) as attempts:
                    return await attempts.first_answer(partial(self._authenticate, password))
                await self._members.pause()
        except Refused as refusal:
            message = "; ".join([str(refusal), *self._settings.login_hints])
            if self._token is not None and "authentication failed" in message:
                self._wrong = _Wrong(password, message, clock() + _WRONG_SECONDS)
            raise Refused(message) from None
