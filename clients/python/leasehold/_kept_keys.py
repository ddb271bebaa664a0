"""Keeps keys and instances written under their leases, and checks many of them in one request."""

import asyncio
from contextlib import suppress
from itertools import islice

from ._attempts import SILENCE_SECONDS
from ._cluster import Cluster, encode, to_bytes
from ._errors import Error, OutcomeUnknown, Refused, Unavailable
from ._http import Json
from ._leases import LEASE_NOT_FOUND, Lease, Leases
from ._members import log
from ._settings import Duration, ttl_seconds
from ._tasks import spawn
from ._writes import check_entry

# The default of the members' max-txn-ops.
_CHECKS_MAX = 128

# The pause after the cluster has refused to write a key again.
_RETRY_SECONDS = 1


class Registrar:
    """Keeps a key under a lease. It writes the key again when that is deleted or the lease is lost.

    Each write has the newest value, and compares the key's revision. So a write that arrives late never replaces a
    newer value.
    """

    def __init__(self, kept_keys: "KeptKeys", key: str, value: str, ttl: Duration) -> None:
        check_entry(key, value)
        self._kept_keys = kept_keys
        self._cluster = kept_keys.cluster
        self._key = key
        self._name = self._cluster.key(key)
        self._target = {"key": encode(self._name)}
        self._ttl = ttl_seconds(ttl)
        self._value = self._accepted_value = value
        # Counts the updates.
        self._version = 0
        # The version that the key is known to have under the current lease.
        self._written_version: int | None = None
        # The key's mod revision when it was last seen; 0 if it was missing.
        self._revision = 0
        # Only the first write under a lease replaces another client's key, or the two would alternate for ever.
        self._may_replace = True
        self._is_taken = False
        self.is_open = False
        self._lease: Lease | None = None
        self._writing = asyncio.Lock()
        self._restoring: asyncio.Task[None] | None = None

    async def open(self) -> None:
        if self._name in self._cluster.kept_keys:
            raise ValueError(
                f"this client already keeps the key {self._key}; to change the value, call update on that registration"
            )
        self._cluster.kept_keys.add(self._name)
        self.is_open = True
        await self._cluster.in_turn(lambda _: self._write())

    async def update(self, value: str) -> None:
        check_entry(self._key, value)
        version: int | None = None

        async def write() -> None:
            nonlocal version
            self._set(value)
            version = self._version
            await self._write()

        try:
            await self._cluster.in_turn(lambda _: write())
        except Refused:
            if version == self._version:
                # The key could never return with a value that the cluster refuses.
                self._set(self._accepted_value)
            raise
        except Unavailable as e:
            if version is None:
                raise
            raise OutcomeUnknown(f"the client keeps trying to write the new value of key {self._key}: {e}") from None
        finally:
            if version is not None and self._written_version is None:
                self.restore()

    def _set(self, value: str) -> None:
        self._value, self._version, self._written_version = value, self._version + 1, None

    async def _write(self) -> None:
        """Write the newest value, unless another client has written the key."""
        async with self._writing:
            while True:
                lease = await self._granted_lease()
                if self._written_version == self._version:
                    return
                try:
                    await self._try_write(lease)
                except Refused as e:
                    if LEASE_NOT_FOUND not in str(e):
                        raise
                    lease.end("its lease has ended")

    async def _granted_lease(self) -> Lease:
        while self.is_open:
            if not self._lease or self._lease.state == "lost":
                self._lease = Lease(self._kept_keys.leases, self._ttl)
                self._lease.changed.listener = self._on_renewal_or_loss
                self._written_version, self._may_replace, self._is_taken = None, True, False
            if self._lease.is_granted:
                return self._lease
            await self._kept_keys.leases.grant(self._lease)
        raise Error(f"the registration of key {self._key} is closed")

    async def _try_write(self, lease: Lease) -> None:
        value, version = self._value, self._version
        put = {**self._target, "value": encode(to_bytes(value)), "lease": str(lease.id)}
        request = {
            "compare": [self._has_revision(0 if self._is_taken else self._revision)],
            "success": [{"request_put": put}],
            "failure": [{"request_range": {**self._target, "keys_only": True}}],
        }
        answer = await self._cluster.call("/v3/kv/txn", request)
        if answer.get("succeeded"):
            self._revision, self._accepted_value = int(answer["header"]["revision"]), value
            self._may_replace = self._is_taken = False
            is_done = True
        else:
            stored = answer["responses"][0]["response_range"].get("kvs", [{}])[0]
            self._revision = int(stored.get("mod_revision", 0))
            is_foreign = bool(stored) and int(stored.get("lease", 0)) != lease.id
            is_done = self._is_taken = is_foreign and not self._may_replace
        self._written_version = version if is_done and version == self._version else None

    def _has_revision(self, revision: int) -> Json:
        return {**self._target, "target": "MOD", "mod_revision": str(revision)}

    def unchanged(self) -> Json:
        """Return a comparison that fails if the key has changed since it was last seen."""
        return self._has_revision(self._revision)

    def _on_renewal_or_loss(self) -> None:
        if self._lease and self._lease.loss:
            self.restore()
        elif self._written_version is not None:
            self._kept_keys.check_soon(self)

    def restore(self) -> None:
        """Write the key again, in the background."""
        self._written_version = None
        if self.is_open and not self._restoring:
            self._restoring = spawn(self._restore())

    async def _restore(self) -> None:
        has_warned = False
        while self._written_version is None:
            try:
                with await self._cluster.turns.take_eventually():
                    await self._write()
            except Refused as e:
                if not has_warned:
                    has_warned = True
                    log.warning("the cluster refuses a registration: %s", e)
                await asyncio.sleep(_RETRY_SECONDS)
        self._restoring = None

    async def close(self) -> None:
        if not self.is_open:
            return
        self.is_open = False
        self._cluster.kept_keys.remove(self._name)
        if self._restoring:
            self._restoring.cancel()
        if self._lease:
            self._lease.end("it was closed")
            # The caller waits only briefly, as for a release.
            revocation = spawn(self._kept_keys.leases.revoke_before_expiry(self._lease))
            await asyncio.wait([revocation], timeout=SILENCE_SECONDS)


class KeptKeys:
    """Checks the keys whose leases were just renewed. It sends one request at a time, and so needs no turn."""

    def __init__(self, cluster: Cluster, leases: Leases) -> None:
        self.cluster = cluster
        self.leases = leases
        self._due: dict[Registrar, None] = {}
        self._checking: asyncio.Task[None] | None = None

    def check_soon(self, registrar: Registrar) -> None:
        self._due[registrar] = None
        if not self._checking or self._checking.done():
            self._checking = spawn(self._check_due())

    async def _check_due(self) -> None:
        while self._due:
            batch = list(islice(self._due, _CHECKS_MAX))
            for registrar in batch:
                del self._due[registrar]
            await self._check(batch)

    async def _check(self, batch: list[Registrar]) -> None:
        """Find the changed keys by bisection. That also splits a batch that the cluster refuses."""
        if not (batch := [it for it in batch if it.is_open]):
            return
        with suppress(Refused):
            answer = await self.cluster.call("/v3/kv/txn", {"compare": [it.unchanged() for it in batch]})
            if answer.get("succeeded"):
                return
        if len(batch) == 1:
            batch[0].restore()
        else:
            await self._check(batch[: len(batch) // 2])
            await self._check(batch[len(batch) // 2 :])
