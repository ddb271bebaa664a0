"""Looks up the addresses of endpoints in the background, and remembers them."""

import asyncio
import ipaddress
import math
import socket
from collections.abc import Callable, Sequence

from ._http import FAILURES, Member
from ._settings import Endpoint
from ._tasks import clock, spawn
from ._threads import Result, original, start_thread

# The shortest pause between two lookups of one name.
_PAUSE_SECONDS = 1

# Callers stop waiting for a lookup that has run for this long. Its answer still counts.
_SLOW_SECONDS = 1


class Addresses:
    """Runs at most one lookup of each endpoint at a time. A failed lookup keeps the known addresses."""

    def __init__(self, on_answer: Callable[[], None], note: Callable[[Endpoint, str], None]) -> None:
        self.known: dict[Endpoint, list[Member]] = {}
        self._on_answer = on_answer
        self._note = note
        self._lookups: dict[Endpoint, asyncio.Task[None]] = {}
        # When the current lookup starts, or else when the next one may start.
        self._starts: dict[Endpoint, float] = {}

    def of(self, endpoints: Sequence[Endpoint]) -> list[Member]:
        return list(dict.fromkeys(member for endpoint in endpoints for member in self._of(endpoint)))

    def _of(self, endpoint: Endpoint) -> list[Member]:
        return [Member(endpoint, endpoint.host)] if _is_address(endpoint.host) else self.known.get(endpoint, [])

    def refresh(self, endpoints: Sequence[Endpoint]) -> None:
        """Schedule a lookup of each name, unless one is already scheduled or running."""
        for endpoint in endpoints:
            if endpoint not in self._lookups and not _is_address(endpoint.host):
                self._starts[endpoint] = max(clock(), self._starts.get(endpoint, -math.inf))
                self._lookups[endpoint] = spawn(self._look_up(endpoint))

    async def wait(self, endpoints: Sequence[Endpoint]) -> None:
        """Wait until each running lookup has ended or counts as slow."""
        now = clock()
        for endpoint in endpoints:
            if (lookup := self._lookups.get(endpoint)) and self._starts[endpoint] <= now:
                await asyncio.wait([lookup], timeout=self._starts[endpoint] + _SLOW_SECONDS - clock())
                if not lookup.done():
                    self._note(endpoint, "no answer to the lookup of its name")

    async def _look_up(self, endpoint: Endpoint) -> None:
        try:
            await asyncio.sleep(self._starts[endpoint] - clock())
            self.known[endpoint] = await resolve(endpoint)
        except FAILURES as e:
            self._note(endpoint, f"the name has no address: {e}")
        else:
            self._on_answer()
        finally:
            self._starts[endpoint] = clock() + _PAUSE_SECONDS
            del self._lookups[endpoint]


def _is_address(host: str) -> bool:
    try:
        ipaddress.ip_address(host)
    except ValueError:
        return False
    return True


async def resolve(endpoint: Endpoint) -> list[Member]:
    """Look up a name on a daemon thread. asyncio's executor delays the exit, and fails after the main thread's end."""
    found: Result[list[Member] | Exception] = Result()

    def look_up() -> None:
        outcome: list[Member] | Exception
        try:
            addresses = original("socket", "getaddrinfo")(*endpoint, socket.AF_UNSPEC, socket.SOCK_STREAM)
            outcome = [Member(endpoint, str(address[4][0])) for address in addresses]
        except FAILURES as e:
            outcome = e
        found.finish(lambda: outcome)

    start_thread("leasehold-dns", look_up)
    if isinstance(members := await found, Exception):
        raise members
    if not members:
        raise OSError("the answer is empty")
    return members
