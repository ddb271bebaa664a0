"""Writes and deletes keys without a lock."""

from contextlib import suppress
from typing import NoReturn

from ._cluster import Cluster, encode, to_bytes
from ._errors import Error, OutcomeUnknown, Refused, Unavailable
from ._http import Json


def check_entry(key: str, value: str = "") -> None:
    if not isinstance(key, str) or not isinstance(value, str):
        raise TypeError("the key and the value must be text")
    if not key:
        raise ValueError("the key must not be empty")


class Write:
    """Sends one put or delete. It sends no copy while the outcome is open, since a copy could undo a later write."""

    def __init__(self, cluster: Cluster, key: str) -> None:
        check_entry(key)
        self._cluster = cluster
        self._key = key
        self._may_take_effect = False

    async def put(self, value: str) -> None:
        check_entry(self._key, value)
        self._cluster.refuse_kept_key(self._key)
        await self._run("/v3/kv/put", {"value": encode(to_bytes(value))})

    async def delete(self) -> bool:
        return bool((await self._run("/v3/kv/deleterange", {})).get("deleted"))

    def fail_for_close(self) -> NoReturn:
        raise self._unknown("the client is closed") if self._may_take_effect else Error("the client is closed")

    async def _run(self, path: str, fields: Json) -> Json:
        try:
            return await self._cluster.in_time(self._send(path, fields))
        except Unavailable as e:
            if self._may_take_effect:
                raise self._unknown(str(e) or self._cluster.members.problems()) from None
            raise

    async def _send(self, path: str, fields: Json) -> Json:
        cluster, members = self._cluster, self._cluster.members
        target = {"key": encode(cluster.key(self._key))}
        await cluster.connect()
        refusals = 0
        while True:
            # A read may be repeated, so it can find a working member. A user may be allowed only to write.
            with suppress(Refused):
                await cluster.call("/v3/kv/range", {**target, "count_only": True})
            async with cluster.slots:
                incarnation, self._may_take_effect = members.incarnation, True
                try:
                    return await cluster.send(cluster.calls, members.current, path, {**target, **fields})
                except Unavailable as e:
                    if e.__cause__ or incarnation != members.incarnation:
                        raise
            # The member has rejected the request for now, because of a limit or an expired login.
            self._may_take_effect = False
            refusals += 1
            await members.pause(refusals)

    def _unknown(self, reason: str) -> OutcomeUnknown:
        return OutcomeUnknown(f"the write of key {self._key} may have taken effect, or may still do so: {reason}")
