"""Renews leases, and tells their state by the clock."""

import math
import os
import random
from typing import Literal

from ._cluster import SILENCE_SECONDS, Cluster
from ._errors import Refused, Unavailable
from ._members import log
from ._tasks import Signal, clock, spawn

State = Literal["alive", "at_risk", "lost"]

_BATCH_MAX = 4096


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

    @property
    def _lifetime(self) -> float:
        # The margin covers a clock that is slower than the cluster's.
        return self.ttl - max(0.03, self.ttl / 100)

    @property
    def state(self) -> State:
        """Read the clock. Any thread; a lease that was lost once stays lost."""
        sent = self._sent
        age = clock() - sent
        if age >= self._lifetime:
            self.loss = self.loss or "its lease was not renewed in time"
        if os.getpid() != self._process:
            self.loss = "it belongs to the parent of this process"
        return "lost" if self.loss else "at_risk" if age >= self.ttl * 2 / 3 else "alive"

    async def wait(self, seconds: float = math.inf) -> None:
        """Wait for a notification, or until the state changes with time."""
        age_at_change = self.ttl * 2 / 3 if self.state == "alive" else self._lifetime
        await self.changed.wait(min(seconds, self._sent + age_at_change - clock()))

    def granted(self, ttl: int, incarnation: str = "") -> None:
        """Note that the lease exists. The cluster may have raised its TTL."""
        is_urgent = clock() - self._sent > self.ttl / 3 or self.incarnation not in ("", incarnation)
        self.is_granted, self.ttl, self.incarnation = True, ttl or self.ttl, incarnation
        if is_urgent and self._group:
            self._group.renew_soon()

    def renewed(self, sent: float, incarnation: str) -> None:
        if self.state != "lost" and self.incarnation in ("", incarnation):
            self._sent = sent
            self.changed.notify()

    def end(self, loss: str) -> None:
        """Stop the renewals."""
        self.loss = self.loss or loss
        if self._group:
            self._group.leases.discard(self)
        self.changed.notify()


class _Group:
    """Holds the leases of one TTL, which are renewed together."""

    def __init__(self, ttl: int) -> None:
        self.leases: set[Lease] = set()
        self.due = clock() + ttl / 3
        self.changed = Signal()

    def renew_soon(self) -> None:
        self.due = min(self.due, clock() + 0.1)
        self.changed.notify()


class Leases:
    def __init__(self, cluster: Cluster) -> None:
        self._cluster = cluster
        self._groups: dict[int, _Group] = {}
        # Seeded by the system, whatever the program does with the module's generator.
        self._random = random.Random()

    def new_id(self) -> int:
        return self._random.randrange(1, 2**63)

    def group(self, ttl: int) -> _Group:
        if ttl not in self._groups:
            self._groups[ttl] = _Group(ttl)
            spawn(self._keep(ttl, self._groups[ttl]))
        return self._groups[ttl]

    async def _keep(self, ttl: int, group: _Group) -> None:
        members, failures = self._cluster.members, 0
        undecided: list[Lease] = []
        while group.leases:
            if clock() >= group.due:
                group.due, undecided = clock() + ttl / 3, list(group.leases)
            if not undecided:
                # Timers stand still while the machine is suspended.
                await group.changed.wait(min(group.due - clock(), 0.5))
                continue
            # Three members can be tried before a lease is at risk. Later rounds allow for a slow network.
            seconds = min(max(0.3, ttl / 9), SILENCE_SECONDS) * (1 + min(failures // len(members.all), 2))
            leases, undecided = undecided, []
            try:
                for start in range(0, len(leases), _BATCH_MAX):
                    undecided += await self._renew(leases[start : start + _BATCH_MAX], seconds)
                failures = 0
                if undecided:
                    await members.pause()
            except (Unavailable, Refused) as e:
                if isinstance(e, Refused) and not failures:
                    log.warning("the cluster refuses renewals: %s", e)
                failures += 1
                group.due = 0
                await members.pause()
        del self._groups[ttl]

    async def _renew(self, leases: list[Lease], seconds: float) -> list[Lease]:
        """Return the leases that need another attempt."""
        cluster = self._cluster
        async with cluster.renewals.slots:
            for lease in leases:
                if lease.state == "lost":
                    lease.end(lease.loss)
                elif lease.state == "at_risk":
                    # After a suspension, its own timer is late.
                    lease.changed.notify()
            was_granted = {lease: lease.is_granted for lease in leases if not lease.loss}
            request = {"lease_ids": [str(lease.id) for lease in was_granted]}
            member, incarnation, sent = cluster.members.current, cluster.members.incarnation, clock()
            answer = await cluster.send(
                cluster.renewals, member, incarnation, "/leasehold/v1/renewals", request, seconds
            )
        missing, undecided = (set(map(int, answer.get(name, []))) for name in ("not_found", "undecided"))
        for lease in was_granted:
            if lease.id in missing and was_granted[lease]:
                lease.end("its lease has ended")
            elif lease.id not in missing and lease.id not in undecided:
                lease.renewed(sent, incarnation)
        return [lease for lease in was_granted if lease.id in undecided]
