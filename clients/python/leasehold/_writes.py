"""Writes and deletes keys without a lock."""

import asyncio
import secrets
import zlib
from collections.abc import Awaitable, Callable
from contextlib import suppress

from ._attempts import SILENCE_SECONDS
from ._cluster import Cluster, encode, to_bytes
from ._errors import Error, OutcomeUnknown, Refused, Unavailable
from ._http import Json, Member
from ._leases import LEASE_NOT_FOUND, Leases
from ._reads import Entry
from ._settings import Duration, ttl_seconds
from ._tasks import within
from ._turns import Turn


def check_entry(key: str, value: str = "") -> None:
    if not isinstance(key, str) or not isinstance(value, str):
        raise TypeError("the key and the value must be text")
    if not key:
        raise ValueError("the key must not be empty")


def check_read(entry: Entry) -> Entry:
    if not isinstance(entry, Entry):
        raise TypeError(f"this needs an Entry from get_entry, and a missing key needs put_if_missing: {entry!r}")
    return entry


class Write:
    """Sends one put or delete. It sends no copy while the outcome is open, since a copy could undo a later write."""

    def __init__(self, cluster: Cluster, leases: Leases, key: str) -> None:
        check_entry(key)
        self._cluster = cluster
        self._leases = leases
        self._key = key
        name = cluster.key(key)
        self._target = {"key": encode(name)}
        # The upper half of the ID of each lease that a put with a TTL grants for this key.
        self._lease_mark = zlib.crc32(name) & 0x3FFFFFFF | 0x40000000
        self._may_take_effect = False
        # Whether the key was changed; None until that is known.
        self._outcome: bool | None = None
        self._unused_lease = 0

    async def put(self, value: str, ttl: Duration | None, revision: int | None = None) -> bool:
        """Write the key. With a revision, do so only if it is the key's mod revision; that of a missing key is 0."""
        check_entry(self._key, value)
        self._cluster.refuse_kept_key(self._key)
        put = {**self._target, "value": encode(to_bytes(value))}
        if ttl is None:
            return await self._run(lambda turn: self._put(turn, put, revision))
        seconds = ttl_seconds(ttl)
        return await self._run(lambda turn: self._put_on_new_lease(turn, put, revision, seconds))

    async def delete(self) -> bool:
        async def delete(turn: Turn) -> bool:
            return bool((await self._send(turn, "/v3/kv/deleterange", self._target)).get("deleted"))

        return await self._run(delete)

    async def delete_if(self, revision: int) -> bool:
        self._cluster.refuse_kept_key(self._key)

        async def delete(turn: Turn) -> bool:
            answer = await self._send_if(turn, revision, "delete_range", self._target)
            for previous in (answer or {}).get("prev_kvs", []):
                self._note_replaced(previous)
            return answer is not None

        return await self._run(delete)

    def outcome_at_close(self) -> bool:
        if self._outcome is not None:
            return self._outcome
        raise self._unknown("the client is closed") if self._may_take_effect else Error("the client is closed")

    async def _run(self, write: Callable[[Turn], Awaitable[bool]]) -> bool:
        async def write_and_clean_up(turn: Turn) -> bool:
            try:
                self._outcome = await write(turn)
            except (Refused, ValueError):
                self._may_take_effect = False
                await self._revoke_unused_lease()
                raise
            await self._revoke_unused_lease()
            return self._outcome

        try:
            return await self._cluster.in_turn(write_and_clean_up)
        except Unavailable as e:
            if self._outcome is not None:
                return self._outcome
            if self._may_take_effect:
                raise self._unknown(str(e) or self._cluster.members.problems()) from None
            raise

    async def _put(self, turn: Turn, put: Json, revision: int | None) -> bool:
        # The key may have become a kept one while this call waited for its turn.
        self._cluster.refuse_kept_key(self._key)
        if revision is None:
            answer: Json | None = await self._send(turn, "/v3/kv/put", put)
        else:
            answer = await self._send_if(turn, revision, "put", put)
        if answer is not None:
            self._note_replaced(answer.get("prev_kv", {}))
        return answer is not None

    async def _put_on_new_lease(self, turn: Turn, put: Json, revision: int | None, ttl: int) -> bool:
        while True:
            lease_id = self._lease_mark << 32 | secrets.randbits(32)
            await self._leases.grant_unrenewed(lease_id, ttl)
            self._unused_lease = lease_id
            try:
                return await self._put(turn, {**put, "lease": str(lease_id), "prev_kv": True}, revision)
            except Refused as e:
                if LEASE_NOT_FOUND not in str(e):
                    raise
            # The lease has expired before the put arrived, so nothing was written.
            self._may_take_effect = False

    def _note_replaced(self, previous: Json) -> None:
        lease_id = int(previous.get("lease", 0))
        self._unused_lease = lease_id if lease_id >> 32 == self._lease_mark else 0

    async def _revoke_unused_lease(self) -> None:
        """Keep a key that is written often from using up the cluster's leases. After a failure, the lease expires."""

        async def revoke(lease: Json) -> None:
            if not (await self._cluster.call("/v3/lease/timetolive", {**lease, "keys": True})).get("keys"):
                await self._cluster.call("/v3/lease/revoke", lease)

        if self._unused_lease:
            with suppress(TimeoutError, Refused):
                await within(SILENCE_SECONDS, revoke({"ID": str(self._unused_lease)}))

    async def _send_if(self, turn: Turn, revision: int, operation: str, fields: Json) -> Json | None:
        """Return the operation's answer, or None if the key has another mod revision."""
        unchanged = {**self._target, "target": "MOD", "mod_revision": str(revision)}
        request = {"compare": [unchanged], "success": [{f"request_{operation}": {**fields, "prev_kv": True}}]}
        answer = await self._send(turn, "/v3/kv/txn", request)
        return answer["responses"][0][f"response_{operation}"] if answer.get("succeeded") else None

    async def _send(self, turn: Turn, path: str, body: Json) -> Json:
        cluster, members = self._cluster, self._cluster.members
        refusals = 0
        while True:
            if members.is_failing or not cluster.calls.has_just_answered(members.current):
                # A read may be repeated, so it can find a working member. A user may be allowed only to write.
                with suppress(Refused):
                    await cluster.call("/v3/kv/range", {**self._target, "count_only": True})
            member, incarnation, self._may_take_effect = members.current, members.incarnation, True
            silence = asyncio.get_running_loop().call_later(SILENCE_SECONDS, self._step_aside, turn, member)
            try:
                return await cluster.send(cluster.calls, member, path, body)
            except Unavailable as e:
                if e.__cause__ or incarnation != members.incarnation:
                    raise
            finally:
                silence.cancel()
            # The member has rejected the request for now, because of a limit or an expired login.
            self._may_take_effect = False
            refusals += 1
            await members.pause(refusals)

    def _step_aside(self, turn: Turn, member: Member) -> None:
        """Let later calls try the next member, while this write still waits for its answer."""
        self._cluster.members.fell_silent(member, f"no answer within {SILENCE_SECONDS:.1f} s")
        turn.end()

    def _unknown(self, reason: str) -> OutcomeUnknown:
        return OutcomeUnknown(f"the write of key {self._key} may have taken effect, or may still do so: {reason}")
