"""Tracks whether work may go on under a lease, and writes keys on that work's behalf."""

import asyncio
from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager

from ._attempts import SILENCE_SECONDS
from ._cluster import Cluster, encode
from ._errors import LockLost
from ._http import Json
from ._leases import Lease, State
from ._tasks import spawn
from ._threads import Result


class BaseClaim(ABC):
    """Holds a lock or a plain lease. Any thread may create it and read it; its coroutines run on the client's."""

    def __init__(self, cluster: Cluster, subject: str) -> None:
        # Names it in messages, such as "lock nightly".
        self.subject = subject
        # Has an item for each with statement that guards work with it; a list needs no lock.
        self.uses: list[None] = []
        self.is_released = False
        # Completes when the work must first stop: see is_safe.
        self.risk: Result[None] = Result()
        self._cluster = cluster
        self._lease: Lease | None = None
        self._marks: list[int] = []
        self._putting = asyncio.Lock()
        self._release: asyncio.Task[None] | None = None

    @property
    def lease_id(self) -> int:
        return self._lease.id if self._lease else 0

    @property
    def state(self) -> State:
        return self._lease.state if self._lease else "lost"

    @property
    def ttl(self) -> int:
        return self._lease.ttl if self._lease else 0

    @property
    def is_safe(self) -> bool:
        """Whether work may go on."""
        return not self.has_risk_since(self.mark())

    def mark(self) -> int:
        return self._lease.risks if self._lease else 0

    def has_risk_since(self, mark: int) -> bool:
        """Return whether it was at risk or lost since a mark, or within the current run or term."""
        return self.state != "alive" or self.mark() > min([mark, *self._marks])

    @contextmanager
    def remembering_risks(self) -> Iterator[None]:
        """Keep the claim unsafe after a risk, even if renewals succeed again."""
        self._marks.append(mark := self.mark())
        try:
            yield
        finally:
            self._marks.remove(mark)

    def loss(self) -> LockLost:
        """Return why the work must stop."""
        return self.risk_error()

    def risk_error(self) -> LockLost:
        if self.state == "alive":
            return LockLost(f"{self.subject} was at risk during this work; take it again")
        reason = self._lease.loss if self._lease else ""
        return LockLost(f"{self.subject} is " + (f"lost: {reason}" if reason else "at risk: a renewal is overdue"))

    def lose(self, reason: str) -> None:
        if self._lease:
            self._lease.end(reason)

    async def _guard(self, lease: Lease) -> None:
        try:
            while lease.state != "lost":
                self._notify(is_over=False)
                await lease.wait()
        finally:
            self._notify(is_over=True)

    def _notify(self, is_over: bool) -> None:
        if is_over or not self.is_safe:
            self.risk.finish(lambda: None)

    async def put(self, key: str, value: str) -> None:
        """Write a key, after all earlier puts. Retry through outages until the lease is lost."""
        if not isinstance(key, str) or not isinstance(value, str):
            raise TypeError("the key and the value must be text")
        self._check_key(key)
        target = {"key": encode(self._cluster.key(key))}

        async def write() -> None:
            while True:
                stored = (await self._cluster.call("/v3/kv/range", {**target, "keys_only": True})).get("kvs", [{}])[0]
                # With this, an attempt that arrives late undoes no later put.
                unchanged = {**target, "target": "MOD", "mod_revision": stored.get("mod_revision", "0")}
                if await self._put_if(unchanged, {**target, "value": encode(value.encode())}):
                    return

        async with self._putting:
            await self._until_lost(write)

    def _check_key(self, key: str) -> None:
        if not key:
            raise ValueError("the key must not be empty")

    async def _until_lost(self, work: Callable[[], Awaitable[None]]) -> None:
        lease = self._lease
        if self.is_released:
            raise LockLost(f"{self.subject} is lost: it was released")
        if not lease or self.state == "lost":
            raise self.risk_error()
        task = asyncio.ensure_future(work())
        task.add_done_callback(lambda _: lease.changed.notify())
        try:
            while not task.done():
                if lease.state == "lost":
                    raise self.risk_error()
                await lease.wait()
            task.result()
        finally:
            task.cancel()

    async def release(self) -> None:
        """End the lease. Wait for that only briefly; it goes on in the background."""
        self.is_released = True
        self._release = self._release or spawn(self._leave())
        await asyncio.wait([self._release], timeout=SILENCE_SECONDS)

    @abstractmethod
    async def _put_if(self, condition: Json, put: Json) -> bool:
        """Return whether the condition was met, or raise LockLost."""

    @abstractmethod
    async def _leave(self) -> None:
        """Delete the lease and its keys."""
