"""Acquires, follows and releases locks through the service leasehold.v1.Locks."""

import asyncio
import itertools
import math
from collections import deque
from contextlib import aclosing, suppress
from dataclasses import dataclass
from datetime import datetime, timezone
from functools import partial
from typing import Literal
from weakref import WeakValueDictionary

from ._attempts import LEADER_SILENCE_SECONDS, SILENCE_SECONDS
from ._batches import Batches
from ._callbacks import Callbacks
from ._claims import BaseClaim, Scope, Stop, open_scopes
from ._cluster import NO_STREAM, Cluster, Origin, encode, to_bytes
from ._errors import Error, NotAcquired, Refused, Unavailable
from ._guarded_writes import WritingClaim
from ._held_locks import is_behind_other_kind
from ._http import Json, Member
from ._leader_search import LeaderSearch
from ._leases import CLOSED, MAX_HOLD_ENDED, RELEASED, Lease, Leases, State
from ._members import log
from ._metrics import Meter
from ._settings import Duration, millis, seconds_of, ttl_seconds
from ._tasks import Latch, Signal, clock, spawn, within
from ._threads import Result, caller

Mode = Literal["EXCLUSIVE", "READ", "WRITE", "PERMIT", "CANDIDATE"]

_KEYS = {"READ": "/read/{:x}-0", "WRITE": "/write/{:x}-0", "PERMIT": "/{:x}-0"}

# How many released locks are remembered. An older one that a restore brings back expires with its TTL.
_RELEASED_MAX = 1024

# Even a shorter wait allows this long for the first answer to its acquire.
_ANSWER_SECONDS_MIN = 1

# In a burst of acquires, each adds this to the time that a first answer may take.
_BURST_SECONDS_EACH = 0.01

# After an acquire has succeeded on a stream, failures of other acquires do not close that stream for this long.
_UNREACHED_SECONDS = 1

# How long a holder waits before it repeats an acquire that a limit has refused.
_LIMIT_SECONDS = 1

# How often a member sends a heartbeat on the stream.
_HEARTBEAT_SECONDS = 1

# After the close, work keeps its renewals for this long.
_GRACE_SECONDS = 60

# How often a closed client checks for the end of work that releases nothing, such as a run outside a with block.
_GRACE_CHECK_SECONDS = 0.1


def wait_seconds(wait: Duration | None) -> float:
    seconds = math.inf if wait is None else seconds_of(wait)
    if not seconds >= 0:
        raise ValueError(f"wait must be 0 or more seconds, or None: {seconds}")
    return seconds


@dataclass(frozen=True)
class HandOver:
    """Describes a request to release a lock: why, from whom, and within how many seconds, if it has a deadline."""

    reason: str
    by: str
    within: float | None


class _Stream:
    """Reads the grants and losses of all locks from one member. It ends when it is silent or no longer needed."""

    def __init__(self, locks: "Locks") -> None:
        self.origin: Origin | None = None
        # When an acquire has last reached it.
        self.reached_at = -math.inf
        self.refusal: Refused | None = None
        # Both are set if it never opens.
        self.opened = Latch()
        self.ended = Latch()
        self._task = spawn(self._read(locks))

    async def _read(self, locks: "Locks") -> None:
        members = locks.cluster.members
        if members.is_failing:
            await members.pause()
        leader = members.leader
        messages = locks.cluster.stream(
            "/leasehold/v1/locks/follow",
            lambda: {"stream": str(locks.leases.new_id()), "heartbeats": True},
            _HEARTBEAT_SECONDS + LEADER_SILENCE_SECONDS if members.is_only_for_locks(leader) else SILENCE_SECONDS,
            first=leader,
        )
        try:
            async with aclosing(messages):
                async for origin, message in messages:
                    self.origin = origin
                    self.opened.set()
                    locks.leader_search.observe(origin.member, origin.incarnation, message.get("header", {}))
                    for response in message.get("responses", []):
                        entry = locks.attempts.get(int(response.get("status", {}).get("attempt", 0)))
                        if entry and "error" in response:
                            return
                        # SUPERSEDED means that a copy of this attempt has arrived. That copy keeps waiting.
                        if entry and response["status"].get("state") != "SUPERSEDED":
                            entry.told(response["status"], origin.incarnation)
                    if "responses" not in message and (not locks.claims or origin.member not in members.all):
                        return
            members.fell_silent(origin.member, "its stream is silent")
        except (Refused, Unavailable) as error:
            if leader:
                # The usual member may still serve the stream.
                members.leave_leader(leader)
            elif isinstance(error, Refused):
                self.refusal = error
        finally:
            self.opened.set()
            self.ended.set()

    def close(self) -> None:
        self.opened.set()
        self.ended.set()
        self._task.cancel()


class _Entry:
    """Keeps one key in the queue of a lock, under a lease of its own."""

    def __init__(self, locks: "Locks", request: Json, name: str) -> None:
        self.lease = Lease(locks.leases, request["ttl"])
        # When its first acquire was sent; 0 until then.
        self.sent_at = 0.0
        self.token = 0
        self.state = ""
        self.refusal: Refused | None = None
        self.hand_over: HandOver | None = None
        self._locks = locks
        self._name = name
        full_name = locks.cluster.key(name)
        self._request = {**request, "name": encode(full_name), "lease": str(self.lease.id)}
        self.key = encode(full_name + _KEYS.get(request["mode"], "/{:x}").format(self.lease.id).encode())
        self._attempt = 0
        self._granted_attempt = 0
        self._first_incarnation = ""
        self._task = spawn(self._follow())
        locks.unanswered.add(self)
        locks.leader_search.count_acquire()

    async def _follow(self) -> None:
        """Repeat the acquire for each new stream. That also checks a held lock in another incarnation."""
        failures, has_warned = 0, False
        while self.lease.state != "lost":
            try:
                stream = await self._locks.stream()
                if stream.origin and await self._acquire(stream, stream.origin):
                    failures, has_warned = 0, False
                    await stream.ended.wait()
            except Refused as refusal:
                if not (refusal._is_limit and self._granted_attempt):
                    self.refusal = refusal
                    self.lease.end(str(refusal))
                    return
                if not has_warned:
                    has_warned = True
                    log.warning("lock %s is still held, but the cluster refuses to follow it: %s", self._name, refusal)
                await asyncio.sleep(_LIMIT_SECONDS)
            failures += 1
            await self._locks.cluster.members.pause(failures)

    async def _acquire(self, stream: _Stream, origin: Origin) -> bool:
        """Repeat the acquire until the stream follows the key. Return False if the stream or the lease ends first."""
        self._first_incarnation = self._first_incarnation or origin.incarnation
        if origin.incarnation != self._first_incarnation and not self._granted_attempt:
            # The waiter joins again, so that its token exceeds all tokens of the former incarnation.
            self.lease.end("the cluster was restored or set up again")
        members, begun, failures = self._locks.cluster.members, clock(), 0
        while not stream.ended.is_set() and not self.lease.loss:
            try:
                self.told(await self._send(stream, origin), origin.incarnation)
                stream.reached_at = clock()
                return True
            except Unavailable as e:
                # A new stream repeats all acquires, and behind a load balancer another member may have failed.
                since = max(stream.reached_at, begun) if members.current == origin.member else stream.reached_at
                if (e.__cause__ or NO_STREAM in str(e)) and clock() - since > _UNREACHED_SECONDS:
                    stream.close()
            failures += 1
            await members.pause(failures)
        return False

    async def _send(self, stream: _Stream, origin: Origin) -> Json:
        """Send one acquire. Retries on other members keep its attempt number, so that any of their answers is valid."""
        locks, former = self._locks, self._attempt

        def body() -> Json | None:
            if stream.ended.is_set() or self.lease.loss or origin.incarnation != locks.cluster.members.incarnation:
                return None
            if self._attempt == former:
                locks.attempts.pop(former, None)
                self._attempt = next(locks.counter)
                locks.attempts[self._attempt] = self
            if not self.sent_at:
                self.sent_at = locks.last_sent_at = clock()
                self.lease.start()
            stream_id = origin.request["stream"]
            return {**self._request, "attempt": self._attempt, "token": str(self.token), "stream": stream_id}

        return await locks.batches.send("acquire", body)

    def told(self, status: Json, incarnation: str) -> None:
        """Apply a status of the latest attempt. The stream's HELD may precede the call's QUEUED; a token may rise."""
        self._locks.unanswered.discard(self)
        self._locks.has_answer = True
        state = status.get("state", "")
        if status.get("warning"):
            log.warning("lock %s waits, and %s", self._name, status["warning"])
        if state == "HAND_OVER":
            request = status.get("hand_over", {})
            seconds = int(request.get("within_millis", 0)) / 1000
            self.hand_over = HandOver(request.get("reason", ""), request.get("by", ""), seconds or None)
            self.lease.changed.notify()
        elif state == "HELD" or (state == "QUEUED" and not self._granted_attempt):
            self.state, self.token = state, int(status["token"])
            self._granted_attempt = self._attempt if state == "HELD" else 0
            self.lease.granted(int(status.get("ttl", 0)), incarnation)
            self.lease.changed.notify()
        elif state != "QUEUED" or self._granted_attempt != self._attempt:
            self.state = state
            is_restored = self.lease.incarnation not in ("", incarnation)
            self.lease.end("the cluster was restored without it" if is_restored else "its key is gone")

    async def leave(self) -> None:
        """Delete the key and its lease. If no member answers, both end within a TTL."""
        self._task.cancel()
        self._locks.unanswered.discard(self)
        self._locks.attempts.pop(self._attempt, None)
        self.lease.end(RELEASED)
        if self._attempt and self.state != "NOT_ACQUIRED":
            self._locks.ended_leases.appendleft(self.lease.id)
            with suppress(Refused):
                await self._release()

    async def _release(self) -> None:
        members, deadline = self._locks.cluster.members, clock() + self.lease.ttl
        # Without the token, which may be of another incarnation, this also covers an acquire that is on its way.
        request = {"key": self.key, "attempt": self._attempt}
        for failures in itertools.count():
            with suppress(Unavailable):
                await self._locks.batches.send("release", lambda: request if clock() < deadline else None)
                break
            if clock() >= deadline:
                return
            await members.pause(failures)
        if members.incarnation != self._first_incarnation:
            # A restored key has no attempt, so the release does not match it.
            await self._locks.revoke([self.lease.id])


class Claim(WritingClaim):
    """Waits for a lock and holds it. Any thread may create it and read it; its coroutines run on the client's."""

    def __init__(self, locks: "Locks", mode: Mode, name: str, ttl: Duration, value: str = "", permits: int = 0) -> None:
        if not name:
            raise ValueError("a lock needs a name")
        super().__init__(locks.cluster, f"lock {name}")
        self.locks = locks
        self.name = name
        self.is_lock = mode not in ("PERMIT", "CANDIDATE")
        self.is_shared = mode == "READ"
        self.runs: dict[str, object] = {}
        # The callers of the open fenced transactions, with the IDs of their pools and of their fences' tables.
        self.transactions: set[tuple[object, int | str]] = set()
        # Completes when the holder is asked to hand over, or the lock is lost or released.
        self.notice: Result[None] = Result()
        holder = locks.cluster.settings.name
        if holder and mode != "CANDIDATE":
            value = f"{datetime.now(timezone.utc):%Y-%m-%dT%H:%M:%S.%fZ} {holder}"
        self._request = {
            "mode": mode,
            "ttl": ttl_seconds(ttl),
            "value": encode(to_bytes(value)),
            "permits": str(permits),
        }
        self._permits = permits
        self._report_event = locks.callbacks.in_callers_context()
        self._is_nested_read = False
        self._entry: _Entry | None = None
        self._max_hold = math.inf

    @property
    def token(self) -> int:
        return self._entry.token if self._entry else 0

    @property
    def hand_over(self) -> HandOver | None:
        return self._entry.hand_over if self._entry else None

    @property
    def hand_over_reason(self) -> str:
        return f"lock {self.name} is to be handed over: {self.hand_over.reason}".rstrip(": ") if self.hand_over else ""

    def own_stop(self) -> Stop | None:
        # A leader stops when it is asked to, so that priorities need no further code.
        is_asked = self.hand_over and self._request["mode"] == "CANDIDATE"
        return super().own_stop() or (Stop(self, self.hand_over_reason) if is_asked else None)

    def refuse_deadlock(self, wait: Duration | None) -> None:
        """Fail if the calling thread or task would wait without a limit for the end of its own work.

        A read lock or permit within another of its name fails later, if it is behind another kind of lock. That waiter
        waits for the enclosing work.
        """
        self._is_nested_read = self._request["mode"] == "READ" and self._note_read()
        if wait_seconds(wait) != math.inf:
            return
        owner = caller()
        own = {scope.claim for scope in open_scopes() if scope.owner == owner}
        if self._waits_for([it._request["mode"] for it in own if isinstance(it, Claim) and self._has_name_of(it)]):
            raise RuntimeError(
                f"lock {self.name} is not reentrant, and this thread or task already holds it, so it would wait for "
                "itself; pass the hold on instead"
            )

    def _note_read(self) -> bool:
        """Return whether the enclosing work, or this thread or task, holds a read lock of this name already."""
        reader = (caller(), self.name)
        first = self.locks.readers.get(reader)
        if first and first.token and first.state != "lost":
            return True
        self.locks.readers[reader] = self
        return self._is_within_own("READ", open_scopes())

    def _is_within_own(self, mode: Mode, scopes: list[Scope]) -> bool:
        claims = (scope.claim for scope in scopes if scope.is_open)
        return self._request["mode"] == mode and any(
            isinstance(it, Claim) and it._request["mode"] == mode and self._has_name_of(it) for it in claims
        )

    async def _refuse_blocked_permit(self) -> bool:
        """Fail if another kind of lock waits between this permit and the enclosing one. Return False in an outage."""
        try:
            is_blocked = await is_behind_other_kind(self.cluster, self.name, self.token)
        except Unavailable:
            await self.cluster.members.pause()
            return False
        except Refused:
            # The wait itself needs no read.
            return True
        if is_blocked and self._is_within_own("PERMIT", self.enclosing):
            raise self._blocked_by_own("a permit")
        return True

    def _blocked_by_own(self, kind: str) -> RuntimeError:
        return RuntimeError(
            f"lock {self.name} is not reentrant, and this work already holds {kind} while another kind of lock waits, "
            "so it would wait for itself; pass the hold on instead"
        )

    def _waits_for(self, held: list[object]) -> bool:
        """Return whether holds of its name in these modes keep it waiting. Readers share, and so do permits."""
        mode = self._request["mode"]
        if any(it != mode for it in held):
            return True
        return mode != "READ" and len(held) >= max(1, self._permits)

    def _has_name_of(self, other: "Claim") -> bool:
        return (
            self.cluster.key(self.name) == other.cluster.key(other.name)
            and set(self.cluster.settings.endpoints) == set(other.cluster.settings.endpoints)
            and other.state != "lost"
        )

    def exclusive_name(self) -> bytes:
        """Return the name with its namespace, unless others may hold it at the same time."""
        if self._request["mode"] in ("READ", "PERMIT"):
            raise ValueError(f"this needs an exclusive lock, but other holders share {self.name}")
        return self.locks.cluster.key(self.name)

    async def if_held(self, conditions: list[Json], operations: list[Json]) -> bool:
        """Run a transaction that may be repeated. Return whether the lock was held and the conditions were met."""
        held = {"key": self._entry and self._entry.key, "target": "CREATE", "create_revision": str(self.token)}
        answer = await self.locks.cluster.call("/v3/kv/txn", {"compare": [held, *conditions], "success": operations})
        return bool(answer.get("succeeded"))

    def _check_key(self, key: str) -> None:
        advice = f"use a key such as {self.name}.data/last"
        if key.startswith(f"{self.name}/"):
            raise ValueError(f"the key {key} belongs to the queue of lock {self.name}; {advice}")
        if f"{key}/".startswith(f"{self.name}.once/runs/"):
            raise ValueError(f"the key {key} records the runs of lock {self.name}; {advice}")

    async def _put_if(self, condition: Json, put: Json) -> bool:
        if await self.if_held([condition], [{"request_put": put}]):
            return True
        if await self.if_held([], []):
            return False
        self.lose("its key is gone")
        raise self.report()

    def with_options(self, max_hold: Duration | None, guards_database: bool = True) -> "Claim":
        self._max_hold = math.inf if max_hold is None else millis(max_hold) / 1000
        self.guards_database = guards_database
        return self

    def with_priority(self, priority: int, after: Duration | None) -> "Claim":
        self._request.update(priority=str(priority), priority_after_millis=0 if after is None else millis(after))
        return self

    async def acquire(self, wait: Duration | None) -> None:
        """Wait for the lock. If this fails or is cancelled, the caller must release."""
        limit, meter = wait_seconds(wait), Meter(self._report_event)
        try:
            with meter.waiting([self.name]):
                await self.wait_until_held(0 if self._is_nested_read else limit, meter.begun)
        except NotAcquired:
            if not self._is_nested_read:
                raise
            raise self._blocked_by_own("it for reading") from None
        self.begin_hold(meter)

    async def wait_until_held(self, limit: float, begun: float) -> None:
        """Wait until ``limit`` seconds after the time ``begun``."""
        # Stopped work that retries in a loop must not flood the cluster.
        if any(scope.claim.risk.done() for scope in self.enclosing) and (stop := self._inherited_stop()):
            raise self.report(stop.reason)
        cluster = self.cluster
        if not cluster.is_connected:
            await self._connect(limit)
        connected = clock()
        answer_due = max(begun + limit, connected + self._answer_seconds(limit))
        if self.is_released:
            raise Error(CLOSED)
        self.locks.claims.add(self)
        entry = first = self._join(limit)
        joined, burst = clock(), 0
        is_nested_permit = limit == math.inf and self._is_within_own("PERMIT", self.enclosing)
        checked: _Entry | None = None
        while entry.state != "HELD" or entry.lease.state != "alive":
            remaining = (begun + limit if entry.state == "QUEUED" else answer_due) - clock()
            if entry is first and not entry.state:
                burst = max(burst, len(self.locks.unanswered))
                turn = max(entry.sent_at or max(joined, self.locks.last_sent_at), self.locks.batches.resent_at)
                remaining = max(remaining, turn + min(burst * _BURST_SECONDS_EACH, SILENCE_SECONDS) - clock())
            if self.locks.is_closed or self.is_released:
                raise Error(CLOSED)
            if entry.refusal:
                raise entry.refusal
            # During an outage, the client cannot know whether the lock has become free.
            is_queued = entry.state == "QUEUED" and entry.lease.state == "alive" and not cluster.members.is_failing
            if entry.state == "NOT_ACQUIRED" or (remaining <= 0 and is_queued):
                raise NotAcquired(
                    f"lock {self.name} was not free within {limit:g} s; {cluster.members.problems()}".rstrip("; ")
                )
            if remaining <= 0:
                raise cluster.unavailable()
            if entry.lease.state == "lost":
                spawn(entry.leave())
                answer_due = max(begun + limit, connected + self._answer_seconds(limit))
                entry = self._join(limit)
            elif is_nested_permit and is_queued and entry is not checked:
                checked = entry if await self._refuse_blocked_permit() else None
            else:
                await entry.lease.wait(remaining)

    async def wait_until_lost(self) -> None:
        while self._lease and self.state != "lost":
            await self._lease.wait()

    def begin_hold(self, meter: Meter) -> None:
        """Start to count the maximum hold, and to deliver stops."""
        if self._lease:
            self._lease.limit(self._max_hold)
            self._lease.observe(partial(self._observe_hold, self._lease, meter, self.mark()))

    def _answer_seconds(self, wait: float) -> float:
        """Return how long even a short wait allows for an answer. A client's first acquire also opens connections."""
        timeout = self.cluster.settings.timeout
        if not wait:
            return timeout
        return _ANSWER_SECONDS_MIN if self.locks.has_answer else max(_ANSWER_SECONDS_MIN, timeout)

    async def _connect(self, wait: float) -> None:
        """Connect for as long as the caller waits, and at least for the timeout. Warn if that takes long."""
        cluster = self.cluster
        deadline = clock() + max(wait, cluster.settings.timeout)
        if not wait:
            return await cluster.connect()
        while True:
            with suppress(Unavailable, TimeoutError):
                return await within(min(deadline - clock(), SILENCE_SECONDS), cluster.connect())
            if clock() >= deadline:
                raise cluster.unavailable()
            cluster.members.warn_of_outage()

    def _join(self, wait: float) -> _Entry:
        request = {**self._request, "wait_millis": 0 if wait == 0 else -1}
        self._entry = _Entry(self.locks, request, self.name)
        self._lease = self._entry.lease
        return self._entry

    def _observe_hold(self, lease: Lease, meter: Meter, mark: int, state: State) -> None:
        self._notify()
        if state == "lost":
            was_safe = lease.loss in (RELEASED, CLOSED) and self.mark() == mark
            meter.hold_ended(self.name, "released" if was_safe else "lost")
            if lease.loss == MAX_HOLD_ENDED:
                spawn(self._leave_after_expiry(lease))

    async def _leave_after_expiry(self, lease: Lease) -> None:
        # The lease is no longer renewed, but an election in the cluster could extend it.
        await asyncio.sleep(lease.ttl)
        if self._entry and not self.is_released:
            await self._entry.leave()

    def _notify(self) -> None:
        super()._notify()
        if self.hand_over:
            self.notice.finish(lambda: None)

    def _wake(self, stop: Stop) -> None:
        super()._wake(stop)
        may_recover = stop.claim is self and self.state == "at_risk" and not self.scopes and not self.stop_request
        if not may_recover:
            self.notice.finish(lambda: None)

    def _forget_passed_risk(self) -> None:
        super()._forget_passed_risk()
        if self.notice.done():
            self.notice = Result()
            if self.hand_over:
                self.notice.finish(lambda: None)

    async def _leave(self) -> None:
        if self._entry:
            await self._entry.leave()
        self.locks.forget(self)


class Locks:
    """Holds what all locks of a client share."""

    def __init__(self, cluster: Cluster, leases: Leases) -> None:
        self.cluster = cluster
        self.leases = leases
        self.callbacks = Callbacks(cluster.settings.on_lock)
        self.batches = Batches(cluster, self._stream_member)
        self.claims: set[BaseClaim] = set()
        # The outermost read lock of each thread or task, by that caller and the lock's name.
        self.readers = WeakValueDictionary[tuple[object, str], Claim]()
        self.released = Signal()
        self.unanswered: set[_Entry] = set()
        # Whether any acquire of this client has been answered.
        self.has_answer = False
        # When an entry has last sent its first acquire.
        self.last_sent_at = 0.0
        # Attempts start at 2. The cluster forgets a failed attempt 1, so a late copy could still take the lock.
        self.counter = itertools.count(2)
        # The entries by their latest attempt.
        self.attempts: dict[int, _Entry] = {}
        self.leader_search = LeaderSearch(cluster, self.attempts)
        self.is_closed = False
        # The IDs of the leases of released locks, the newest first. A restore may bring them back.
        self.ended_leases: deque[int] = deque(maxlen=_RELEASED_MAX)
        self._stream: _Stream | None = None
        cluster.members.on_move = lambda: spawn(self.revoke(list(self.ended_leases)))
        cluster.members.on_leader_change = self._close_stream

    def _close_stream(self) -> None:
        """Make each entry repeat its acquire on a new stream. The entry keeps its key."""
        if self._stream:
            self._stream.close()

    def _stream_member(self) -> Member | None:
        stream = self._stream
        return stream.origin.member if stream and stream.origin and not stream.ended.is_set() else None

    def forget(self, claim: BaseClaim) -> None:
        self.claims.discard(claim)
        self.released.notify()

    async def revoke(self, lease_ids: list[int]) -> None:
        """Revoke the leases that exist, one after the other, so that many clients do not flood a restored cluster."""
        for lease_id in lease_ids:
            await self.leases.revoke(lease_id)

    async def stream(self) -> _Stream:
        if not self._stream or self._stream.ended.is_set():
            self._stream = _Stream(self)
        stream = self._stream
        await stream.opened.wait()
        if stream.refusal:
            raise stream.refusal
        return stream

    def stop_work(self) -> None:
        """Ask all work to stop, and end all waits for locks."""
        self.is_closed = True
        for claim in self.claims:
            if claim.guards_work:
                claim.stop_for_close()
        for entry in [*self.unanswered, *self.attempts.values()]:
            entry.lease.changed.notify()

    async def close(self) -> set[BaseClaim]:
        """Release the claims without work, and return the others."""
        for claim in self.claims:
            claim.stop_for_close()
        return await self._release_idle(self.claims)

    async def outlast(self, claims: set[BaseClaim]) -> None:
        """Release each claim when its work has ended. A claim whose work takes too long is left to expire."""
        deadline = clock() + _GRACE_SECONDS
        while (claims := await self._release_idle(claims)) and clock() < deadline:
            await self.released.wait(_GRACE_CHECK_SECONDS)
        for claim in claims:
            claim.lose(CLOSED)

    async def _release_idle(self, claims: set[BaseClaim]) -> set[BaseClaim]:
        busy = {claim for claim in claims if claim.guards_work}
        for claim in claims - busy:
            claim.lose(CLOSED)
        await asyncio.gather(*(claim.release() for claim in claims - busy))
        return busy
