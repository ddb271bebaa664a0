"""Offers a lease without a lock, whose keys end with it."""

from ._errors import Error, Refused
from ._guarded_writes import WritingClaim
from ._guards import AsyncWriter, BlockingWriter, Guard
from ._http import Json
from ._leases import LEASE_NOT_FOUND
from ._leases import Lease as RenewedLease
from ._locks import Locks
from ._settings import Duration, ttl_seconds


class LeaseClaim(WritingClaim):
    """Grants a plain lease, and revokes it at the release."""

    def __init__(self, locks: Locks, ttl: Duration) -> None:
        super().__init__(locks.cluster, "the lease")
        self.locks = locks
        self._requested_ttl = ttl_seconds(ttl)

    async def grant(self) -> None:
        """Grant the lease. If this fails or is cancelled, the caller must release."""
        lease = await self.cluster.in_turn(lambda _: self._grant())
        lease.observe(lambda _: self._notify())

    async def _grant(self) -> RenewedLease:
        while not self.locks.is_closed and not self.is_released:
            self.locks.claims.add(self)
            lease = self._lease = RenewedLease(self.locks.leases, self._requested_ttl)
            # A restore may keep the lease without its keys, so the lease is lost in another incarnation.
            await self.locks.leases.grant(lease, self.cluster.members.incarnation)
            while lease.state == "at_risk":
                await lease.wait()
            if lease.state == "alive":
                return lease
        raise Error("the client is closed")

    async def _put_if(self, condition: Json, put: Json) -> bool:
        request = {"compare": [condition], "success": [{"request_put": {**put, "lease": str(self.lease_id)}}]}
        try:
            return bool((await self.cluster.call("/v3/kv/txn", request)).get("succeeded"))
        except Refused as e:
            if LEASE_NOT_FOUND not in str(e):
                raise
            self.lose("it has ended")
            raise self.report() from None

    async def _leave(self) -> None:
        if self._lease:
            self.lose("it was released")
            self.locks.ended_leases.appendleft(self.lease_id)
            await self.locks.leases.revoke_before_expiry(self._lease)
        self.locks.forget(self)


class _BaseLease(Guard):
    @property
    def id(self) -> int:
        return self._claim.lease_id

    def require(self) -> int:
        """Return the lease's ID, or raise LockLost if the lease is at risk or lost."""
        self._require_safe()
        return self.id

    def __repr__(self) -> str:
        return f"<Lease {self.id:x} {self._claim.state}>"


class Lease(_BaseLease, BlockingWriter):
    """Renews a lease until it is released or its ``with`` block ends. The lease's keys are then deleted."""

    def close(self) -> None:
        self.release()


class AsyncLease(_BaseLease, AsyncWriter):
    """Renews a lease until it is released or its ``async with`` block ends. The lease's keys are then deleted.

    When the lease is at risk, the block's task is cancelled and the block raises LockLost.
    """

    async def close(self) -> None:
        await self.release()
