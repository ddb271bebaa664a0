"""Finds the leader for a client that takes many locks, which saves each lock request the detour over a follower."""

import asyncio
import math
import random
from collections.abc import Sized
from contextlib import closing
from typing import NamedTuple

from ._attempts import LEADER_SILENCE_SECONDS
from ._cluster import Cluster
from ._errors import Error
from ._http import FAILURES, Json, Member, Pool
from ._tasks import clock, spawn, within

# A client is busy after this many seconds in a row, with at least this many acquires in each.
_BUSY_SECONDS, _BUSY_ACQUIRES = 2, 10

# A move repeats the acquire of each lock, and new acquires wait behind those. A client with more locks stays.
_LOCKS_MAX = 32

# Spreads the moves of all clients after a leader change.
_DELAY_SECONDS_MAX = 1

# The shortest time between two moves to the same leader.
_PAUSE_SECONDS = 30

# The time until the second search of a term, if an endpoint has failed in the first.
_RETRY_SECONDS = 5

# A leader that answers this much later than the usual member, in each comparison, has a worse link.
_LATER_SECONDS_MAX, _COMPARISONS_MAX = 0.005, 20


class _Term(NamedTuple):
    incarnation: str
    number: str


class _Status(NamedTuple):
    member_id: str
    is_leader: bool
    received_at: float


class LeaderSearch:
    """Searches once in each Raft term, twice if an endpoint fails, and again after the stream has left the leader."""

    def __init__(self, cluster: Cluster, locks: Sized) -> None:
        self._cluster = cluster
        # The locks that the client holds or awaits.
        self._locks = locks
        self._members = cluster.members
        # Seeded by the system, whatever the program does with the module's generator.
        self._random = random.Random()
        self._second_begun = clock()
        self._acquires = 0
        self._busy_seconds = 0
        # From the latest message of the lock stream.
        self._term: _Term | None = None
        self._stream_member_id = ""
        # From the latest search.
        self._searched: _Term | None = None
        self._leader_id: str | None = None
        self._next_search_at = math.inf

    def observe(self, member: Member, incarnation: str, header: Json) -> None:
        """Record the header of a message on the lock stream."""
        if "raft_term" not in header:
            return
        self._term, self._stream_member_id = _Term(incarnation, header["raft_term"]), header.get("member_id", "")
        if member == self._members.leader and self._leader_id not in (None, self._stream_member_id):
            # The endpoint is a load balancer, which has sent the stream to another member.
            self._next_search_at = math.inf
            self._members.use_leader(None)

    def count_acquire(self) -> None:
        elapsed = clock() - self._second_begun
        if elapsed >= 2 and not self._locks:
            # An idle client has no stream, so it would not have noticed a new leader or a silent one.
            self._members.use_leader(None)
        if elapsed >= 1:
            was_busy = self._acquires >= _BUSY_ACQUIRES and elapsed < 2
            self._busy_seconds = self._busy_seconds + 1 if was_busy else 0
            self._second_begun, self._acquires = clock(), 0
            if self._busy_seconds >= _BUSY_SECONDS and len(self._locks) <= _LOCKS_MAX:
                self._search_if_due()
        self._acquires += 1

    @property
    def _is_at_leader(self) -> bool:
        return self._stream_member_id == self._leader_id

    def _search_if_due(self) -> None:
        if not self._cluster.settings.prefers_leader or not self._term or len(self._members.configured) < 2:
            return
        is_new_term = self._term != self._searched
        if is_new_term or (clock() >= self._next_search_at and not self._is_at_leader):
            self._searched, self._leader_id, self._next_search_at = self._term, None, math.inf
            spawn(self._search(self._term, may_retry=is_new_term))

    def _is_current(self, term: _Term) -> bool:
        return term == self._term and term.incarnation == self._members.incarnation

    async def _search(self, term: _Term, may_retry: bool) -> None:
        await asyncio.sleep(self._random.uniform(0, _DELAY_SECONDS_MAX))
        members = self._members.configured
        with closing(Pool(self._cluster.settings, len(members))) as pool:
            statuses = await asyncio.gather(*(self._ask(pool, member, term) for member in members))
            if not self._is_current(term):
                return
            for member, status in zip(members, statuses, strict=True):
                if status and status.is_leader:
                    return await self._move(pool, member, status.member_id, term)
            if may_retry and not all(statuses):
                self._next_search_at = clock() + _RETRY_SECONDS

    async def _move(self, pool: Pool, leader: Member, leader_id: str, term: _Term) -> None:
        if leader_id != self._stream_member_id:
            if not await self._is_near(pool, leader, term) or not self._is_current(term):
                return
            if len(self._locks) <= _LOCKS_MAX:
                self._members.use_leader(leader)
        self._leader_id, self._next_search_at = leader_id, clock() + _PAUSE_SECONDS

    async def _is_near(self, pool: Pool, leader: Member, term: _Term) -> bool:
        """Ask the leader and the usual member together, until the leader is about as quick."""
        for _ in range(_COMPARISONS_MAX):
            at_leader, at_usual = await asyncio.gather(
                self._ask(pool, leader, term), self._ask(pool, self._members.current, term)
            )
            if not at_leader or not at_leader.is_leader:
                return False
            if not at_usual or at_leader.received_at - at_usual.received_at <= _LATER_SECONDS_MAX:
                return True
        return False

    async def _ask(self, pool: Pool, member: Member, term: _Term) -> _Status | None:
        """Return None if the member fails or refuses the call, as a member of another incarnation does."""
        try:
            status = await within(LEADER_SILENCE_SECONDS, self._cluster.status(pool, member))
        except (Error, *FAILURES):
            return None
        header = status.get("header", {})
        if not (member_id := header.get("member_id")):
            return None
        return _Status(member_id, status.get("leader") == member_id and header.get("raft_term") == term.number, clock())
