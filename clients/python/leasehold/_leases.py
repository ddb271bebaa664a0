"""Renews leases, and computes their state from the local clock."""

import asyncio
import math
import os
import random
from collections.abc import Callable
from contextlib import closing, suppress
from functools import partial
from typing import Literal

from ._attempts import SILENCE_SECONDS, Attempts
from ._cluster import Cluster
from ._errors import Refused, Unavailable
from ._http import Member
from ._members import log
from ._tasks import Signal, call_later, clock, spawn, within
from ._turns import Turns

State = Literal["alive", "at_risk", "lost"]

# Reasons for the end of a lease.
RELEASED = "it was released"
CLOSED = "the client is closed"
MAX_HOLD_ENDED = "its max_hold has passed"

LEASE_NOT_FOUND = "lease not found"

_BATCH_MAX = 4096

# How many leases of closed registrations and released plain leases are revoked at once.
_REVOCATIONS_MAX = 8


class Lease:
    """Tracks one lease with a new ID."""

    def __init__(self, leases: "Leases", ttl: int) -> None:
        self.id = leases.new_id()
        self._leases = leases
        self.ttl = ttl
        self.is_granted = False
        # If it is set, only renewals in this incarnation count.
        self.incarnation = ""
        self.loss = ""
        # Grows whenever it is found at risk. Each renewal checks that first, so no risk passes unnoticed.
        self.risks = 0
        # When it counts as lost despite its renewals.
        self._deadline = math.inf
        self.changed = Signal()
        self._group: _Group | None = None
        self._process = os.getpid()
        # The TTL counts from when the last acknowledged request was sent, since the cluster counts from a later time.
        self._sent = math.inf

    def start(self) -> None:
        """Begin to count and to renew. Call it before each request that may grant the lease."""
        if not self._group:
            self._sent, self._group = clock(), self._leases.group(self.ttl)
            self._group.leases.add(self)

    def limit(self, seconds: float) -> None:
        self._deadline = clock() + seconds

    @property
    def _lifetime(self) -> float:
        # The margin covers a clock that is slower than the cluster's.
        return self.ttl - max(0.03, self.ttl / 100)

    @property
    def state(self) -> State:
        """Read the clock. Any thread; a lease that was lost once stays lost."""
        sent = self._sent
        now = clock()
        age = now - sent
        if is_at_risk := age >= self.ttl * 2 / 3:
            self.risks += 1
        if now >= self._deadline:
            self.loss = self.loss or MAX_HOLD_ENDED
        if age >= self._lifetime:
            self.loss = self.loss or "its lease was not renewed in time"
        if os.getpid() != self._process:
            self.loss = "it belongs to the parent of this process"
        return "lost" if self.loss else "at_risk" if is_at_risk else "alive"

    async def wait(self, seconds: float = math.inf) -> None:
        """Wait for a notification, or until the state changes with time."""
        await self.changed.wait(min(seconds, self._seconds_in(self.state)))

    def _seconds_in(self, state: State) -> float:
        """Return how long a state lasts without a renewal."""
        age_at_change = self.ttl * 2 / 3 if state == "alive" else self._lifetime
        return min(self._sent + age_at_change, self._deadline) - clock()

    def observe(self, listener: Callable[[State], None]) -> None:
        """Report the state now, and whenever ``wait`` would return. The last report is "lost"."""
        timer: asyncio.TimerHandle | None = None

        def report() -> None:
            nonlocal timer
            if timer:
                timer.cancel()
            if (state := self.state) == "lost":
                self.changed.listener = None
            else:
                timer = call_later(self._seconds_in(state), self.changed.notify)
            listener(state)

        self.changed.listener = report
        report()

    def granted(self, ttl: int, incarnation: str = "") -> None:
        """Note that the lease exists. The cluster may have raised its TTL."""
        is_urgent = clock() - self._sent > self.ttl / 3 or self.incarnation not in ("", incarnation)
        self.is_granted, self.ttl, self.incarnation = True, ttl or self.ttl, incarnation
        if is_urgent and self._group:
            self._group.renew_soon()

    def renewed(self, sent: float, incarnation: str) -> None:
        if self.state != "lost" and self.incarnation in ("", incarnation):
            self._sent = max(self._sent, sent)
            self.changed.notify()

    def end(self, loss: str) -> None:
        """Stop the renewals."""
        self.loss = self.loss or loss
        if self._group:
            self._group.leases.discard(self)
        self.changed.notify()


class _Group:
    """Holds leases of similar TTLs, which are renewed in one request and as often as the shortest needs it."""

    def __init__(self, ttl: int) -> None:
        self.ttl = ttl
        self.leases: set[Lease] = set()
        self.due = clock() + ttl / 3
        self.changed = Signal()

    def takes(self, ttl: int) -> bool:
        return ttl.bit_length() == self.ttl.bit_length() and len(self.leases) < _BATCH_MAX

    def renew_soon(self) -> None:
        self.due = min(self.due, clock() + 0.1)
        self.changed.notify()


class Leases:
    def __init__(self, cluster: Cluster) -> None:
        self._cluster = cluster
        self._groups: list[_Group] = []
        # A release must not wait behind the calls in the client's queue.
        self.revocations = Turns(_REVOCATIONS_MAX, SILENCE_SECONDS)
        # Seeded by the system, whatever the program does with the module's generator.
        self._random = random.Random()
        cluster.login.has_live_leases = self._has_live_leases

    def _has_live_leases(self) -> bool:
        return any(lease.is_granted and lease.state != "lost" for group in self._groups for lease in group.leases)

    def new_id(self) -> int:
        return self._random.randrange(1, 2**63)

    async def grant(self, lease: Lease, incarnation: str = "") -> None:
        """Grant a lease that belongs to no lock, and begin to renew it."""
        lease.start()
        lease.granted(await self.grant_unrenewed(lease.id, lease.ttl), incarnation)

    async def grant_unrenewed(self, lease_id: int, ttl: int, label: str = "") -> int:
        """Grant a lease unless it exists, and return its TTL. The label is added to those of the client."""
        try:
            return int((await self._cluster.call("/v3/lease/grant", {"ID": str(lease_id), "TTL": ttl}, label))["TTL"])
        except Refused as e:
            # An earlier attempt has granted it.
            if "lease already exists" not in str(e):
                raise
            return ttl

    async def revoke(self, lease_id: int) -> None:
        """Revoke a lease if it exists. Retry through outages."""
        with await self.revocations.take_eventually(), suppress(Refused):
            await self._cluster.call("/v3/lease/revoke", {"ID": str(lease_id)})

    async def revoke_before_expiry(self, lease: Lease) -> None:
        with suppress(TimeoutError):
            await within(lease.ttl, self.revoke(lease.id))

    def group(self, ttl: int) -> _Group:
        group = next((group for group in self._groups if group.takes(ttl)), None)
        if not group:
            self._groups.append(group := _Group(ttl))
            spawn(self._keep(group))
        group.ttl, group.due = min(group.ttl, ttl), min(group.due, clock() + ttl / 3)
        return group

    async def _keep(self, group: _Group) -> None:
        members, has_warned = self._cluster.members, False
        undecided: list[Lease] = []
        with closing(Attempts[list[Lease]](members)) as attempts:
            while group.leases:
                if clock() >= group.due:
                    group.due, undecided = clock() + group.ttl / 3, list(group.leases)
                if not undecided:
                    # Timers stand still while the machine is suspended.
                    await group.changed.wait(min(group.due - clock(), 0.5))
                    continue
                # Leaves time to ask three members before a lease is at risk.
                patience = min(max(0.25, group.ttl / 9), SILENCE_SECONDS)
                try:
                    undecided = await attempts.first_answer(partial(self._renew, group, undecided), patience)
                    has_warned = False
                except (Unavailable, Refused) as e:
                    if isinstance(e, Refused) and not has_warned:
                        has_warned = True
                        log.warning("the cluster refuses renewals: %s", e)
                    group.due = 0
                if undecided:
                    await members.pause()
        self._groups.remove(group)

    async def _renew(self, group: _Group, leases: list[Lease], member: Member) -> list[Lease]:
        """Renew some leases, or the whole group once it is due again. Return those that need another attempt."""
        if clock() >= group.due:
            leases = list(group.leases)
        for lease in leases:
            if lease.state == "lost":
                lease.end(lease.loss)
            elif lease.state == "at_risk":
                # After the machine was suspended, the lease's own timer fires late.
                lease.changed.notify()
        was_granted = {lease: lease.is_granted for lease in leases if not lease.loss}
        if not was_granted:
            return []
        cluster, request = self._cluster, {"lease_ids": [str(lease.id) for lease in was_granted]}
        incarnation, sent = cluster.members.incarnation, clock()
        answer = await cluster.send(cluster.renewals, member, "/leasehold/v1/renewals", request)
        missing, undecided = (set(map(int, answer.get(name, []))) for name in ("not_found", "undecided"))
        for lease in was_granted:
            if lease.id in missing and was_granted[lease]:
                lease.end("its lease has ended")
            elif lease.id not in missing and lease.id not in undecided:
                lease.renewed(sent, incarnation)
        return [lease for lease in was_granted if lease.id in undecided]
