"""Writes keys on behalf of the work under a lock or a plain lease."""

import asyncio
from abc import abstractmethod
from collections.abc import Awaitable, Callable

from ._claims import BaseClaim
from ._cluster import Cluster, encode, to_bytes
from ._errors import LockLost
from ._http import Json
from ._writes import check_entry


class WritingClaim(BaseClaim):
    """Writes keys while its lease lasts."""

    def __init__(self, cluster: Cluster, subject: str) -> None:
        super().__init__(cluster, subject)
        self._putting = asyncio.Lock()

    async def put(self, key: str, value: str) -> None:
        """Write a key, after all earlier puts. Retry through outages until the lease is lost."""
        check_entry(key, value)
        self._check_key(key)
        self.cluster.refuse_kept_key(key)
        target, turns = {"key": encode(self.cluster.key(key))}, self.cluster.turns

        async def write() -> None:
            with await turns.take_eventually():
                while not await try_write():
                    pass

        async def try_write() -> bool:
            stored = (await self.cluster.call("/v3/kv/range", {**target, "keys_only": True})).get("kvs", [{}])[0]
            # This comparison keeps a delayed attempt from overwriting a later put.
            unchanged = {**target, "target": "MOD", "mod_revision": stored.get("mod_revision", "0")}
            self._require_group()
            return await self._put_if(unchanged, {**target, "value": encode(to_bytes(value))})

        with turns.counting():
            async with self._putting:
                await self._until_lost(write)

    def _check_key(self, key: str) -> None:
        """Fail for a key that this claim must not write."""

    def _require_group(self) -> None:
        if lost := self._lost_in_group():
            raise self.report(str(lost.risk_error()))

    async def _until_lost(self, work: Callable[[], Awaitable[None]]) -> None:
        lease = self._lease
        if self.is_released:
            raise LockLost(f"{self.subject} is lost: it was released")
        if not lease or self.state == "lost":
            raise self.report()
        task = asyncio.ensure_future(work())
        task.add_done_callback(lambda _: lease.changed.notify())
        try:
            while not task.done():
                if lease.state == "lost":
                    raise self.report()
                await lease.wait()
            task.result()
        finally:
            task.cancel()

    @abstractmethod
    async def _put_if(self, condition: Json, put: Json) -> bool:
        """Return whether the condition was met, or raise LockLost."""
