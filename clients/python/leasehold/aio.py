"""Offers the client to programs with asyncio. The methods are those of :class:`leasehold.Client`."""

from __future__ import annotations

import warnings
from collections.abc import AsyncIterator, Awaitable, Callable, Coroutine, Generator, Iterable, Mapping, Sequence
from contextlib import AbstractAsyncContextManager
from typing import TYPE_CHECKING, Any, Generic, Literal, TypeVar, overload

from ._core import BaseView, Core, Cores
from ._decorator import BaseClient
from ._errors import NotAcquired
from ._group_holds import AsyncHolds as Holds
from ._groups import GroupClaim
from ._held_locks import (
    HeldLock,
    Holder,
    Leader,
    ask_holder,
    break_lock,
    find_held_locks,
    find_holder,
    leader_of,
    rivals_of,
)
from ._holds import AsyncHold as Hold
from ._holds import acquire_async, take_async
from ._kept_keys import Registrar
from ._leadership import AsyncLeadership as Leadership
from ._leadership import candidate, close_client, wait_in_task
from ._locks import Claim, Locks
from ._plain_leases import AsyncLease as Lease
from ._plain_leases import LeaseClaim
from ._reads import Entry, instances_of, read_entry, read_prefix, values_under
from ._settings import Duration, Options
from ._stops import unless_stopped_async
from ._views import as_mapping

if TYPE_CHECKING:
    from types import TracebackType

    from typing_extensions import Self, Unpack

__all__ = ["Client", "Hold", "Holds", "Leadership", "Lease", "Opening", "Registration", "View", "connect"]

T = TypeVar("T")
C = TypeVar("C", bound=AbstractAsyncContextManager[Any])


class Opening(Generic[C]):
    """Wraps a call that does nothing until you use it, once, with ``await`` or ``async with``."""

    def __init__(self, open_: Callable[[], Coroutine[Any, Any, C]], what: str = "the call") -> None:
        self._unused = [open_]
        self._what = what

    def __del__(self) -> None:
        if self._unused:
            text = f"{self._what} was never awaited, and had no effect; use await or async with"
            warnings.warn(text, RuntimeWarning, stacklevel=2)

    def __await__(self) -> Generator[Any, None, C]:
        if not self._unused:
            raise RuntimeError("this result was used already; call the client again for each use")
        return self._unused.pop()().__await__()

    async def __aenter__(self) -> C:
        self._opened = await self
        await self._opened.__aenter__()
        return self._opened

    async def __aexit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        await self._opened.__aexit__(kind, error, trace)


@overload
def connect(
    endpoints: str | Sequence[str] | None = None, *, lazy: Literal[True], **options: Unpack[Options]
) -> Client: ...
@overload
def connect(
    endpoints: str | Sequence[str] | None = None, *, lazy: Literal[False] = False, **options: Unpack[Options]
) -> Opening[Client]: ...
def connect(
    endpoints: str | Sequence[str] | None = None, *, lazy: bool = False, **options: Unpack[Options]
) -> Opening[Client] | Client:
    """Connect to a cluster, such as "n1:2379,n2:2379". Raise Unavailable if no member responds in time.

    The endpoints default to the environment variable LEASE_CLIENT_ENDPOINTS, or else LEASEHOLD_ENDPOINTS. With
    ``lazy=True``, the client reads its settings and connects on first use, and this call needs no ``await``.
    """

    async def open_() -> Client:
        cores = Cores(endpoints, options, is_lazy=False, is_async=True)
        core = cores.get()
        try:
            await core.submit(core.cluster.connect)
        except BaseException:
            core.close()
            raise
        return Client(cores)

    return Client(Cores(endpoints, options, is_lazy=True, is_async=True)) if lazy else Opening(open_, "connect")


class _Closing:
    async def close(self) -> None:
        raise NotImplementedError

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()


class Registration(_Closing):
    """Keeps an instance registered, or a key written, until it is closed."""

    def __init__(self, core: Core, registrar: Registrar) -> None:
        self._core = core
        self._registrar = registrar

    async def _started(self) -> Self:
        await self._core.open(self._registrar)
        return self

    async def update(self, value: str) -> None:
        """Change the value, under the same lease. If the key has to be written again, it gets the newest value.

        After OutcomeUnknown, the client keeps trying to write the value. After any other error, the value is unchanged.
        If another client has written the key, the value is written when the key is free again.
        """
        await self._core.submit(lambda: self._registrar.update(value))

    async def close(self) -> None:
        await self._core.end(self._registrar)


class View(BaseView[T], _Closing):
    """Watches a leader, a service or a key prefix. Iteration yields the current value, and then each new value."""

    async def _started(self) -> Self:
        await unless_stopped_async(self._open())
        return self

    async def __aiter__(self) -> AsyncIterator[T]:
        seen: list[T] = []
        while seen := await unless_stopped_async(self._other_than(seen)):
            yield seen[0]
        self._end_loop()

    async def close(self) -> None:
        await self._close()


class Client(_Closing, BaseClient):
    """Provides locks, elections, leases and service discovery. One client serves all tasks of a process.

    Durations are seconds, ``timedelta`` objects, or text such as "500ms". See :meth:`lock` for the options.
    """

    def lock(
        self,
        name: str,
        *,
        ttl: Duration = 10,
        wait: Duration | None = None,
        max_hold: Duration | None = None,
        guards_database: bool = True,
    ) -> Opening[Hold]:
        """Wait for a lock, which is fair and not reentrant.

        Use the result in ``async with``. When the lock is at risk, the task is cancelled and the block raises LockLost.
        With a plain ``await``, you must check and release the hold yourself.

        ``ttl`` is how long the lock outlives a process that dies. It does not limit your work, because the client keeps
        renewing the lock. ``max_hold`` sets such a limit, after which the lock counts as lost.

        If the lock is still taken after ``wait``, raise NotAcquired. By default, wait indefinitely, even through
        outages.

        Inside a transaction of Django or of ``hold.transaction``, raise RuntimeError, because the lock would be
        released before the commit. ``guards_database=False`` states that the lock guards something else.
        """
        return self._hold(
            lambda locks: Claim(locks, "EXCLUSIVE", name, ttl).with_options(max_hold, guards_database), wait
        )

    def locks(
        self,
        names: Iterable[str],
        *,
        ttl: Duration = 10,
        wait: Duration | None = None,
        max_hold: Duration | None = None,
        guards_database: bool = True,
    ) -> Opening[Holds]:
        """Wait for several locks. All clients take them in the same order, so two such calls cannot deadlock.

        Use the result in ``async with``. The work must stop when any lock is at risk. ``wait`` limits the whole call,
        and a call that fails releases the locks that it has taken. See :meth:`lock` for the options.
        """
        core = self._cores.get()
        claim = GroupClaim(core.locks, names, ttl, max_hold, guards_database)

        async def acquire() -> Holds:
            await take_async(core, claim, wait)
            return Holds(core, claim)

        return Opening(acquire, claim.subject)

    async def try_lock(
        self, name: str, *, ttl: Duration = 10, max_hold: Duration | None = None, guards_database: bool = True
    ) -> Hold | None:
        """Acquire a lock if it is free now, or return None. See :meth:`lock` for the options."""
        try:
            return await self.lock(name, ttl=ttl, wait=0, max_hold=max_hold, guards_database=guards_database)
        except NotAcquired:
            return None

    def read_lock(
        self,
        name: str,
        *,
        ttl: Duration = 10,
        wait: Duration | None = None,
        max_hold: Duration | None = None,
        guards_database: bool = True,
    ) -> Opening[Hold]:
        """Acquire a read-write lock for reading, shared with other readers. Wait for earlier locks of other kinds.

        Inside work that holds a read lock of this name, raise RuntimeError instead of waiting.
        """
        return self._hold(lambda locks: Claim(locks, "READ", name, ttl).with_options(max_hold, guards_database), wait)

    def write_lock(
        self,
        name: str,
        *,
        ttl: Duration = 10,
        wait: Duration | None = None,
        max_hold: Duration | None = None,
        guards_database: bool = True,
    ) -> Opening[Hold]:
        """Acquire a read-write lock for writing. Wait for all earlier holders and waiters of this name."""
        return self._hold(lambda locks: Claim(locks, "WRITE", name, ttl).with_options(max_hold, guards_database), wait)

    def semaphore(
        self,
        name: str,
        permits: int,
        *,
        ttl: Duration = 10,
        wait: Duration | None = None,
        max_hold: Duration | None = None,
    ) -> Opening[Hold]:
        """Wait for one permit of a semaphore. All clients must pass the same total number of ``permits``."""
        return self._hold(lambda locks: Claim(locks, "PERMIT", name, ttl, permits=permits).with_options(max_hold), wait)

    def lead(
        self,
        name: str,
        work: Callable[[Hold], Awaitable[object]],
        *,
        value: str | None = None,
        ttl: Duration = 10,
        priority: int = 0,
        priority_after: Duration | None = None,
    ) -> Leadership:
        """Run ``work(hold)`` whenever this process leads the election, until the result is closed. Return at once.

        The work runs in its own task, which is cancelled when the leadership is at risk, a hand-over is requested, or
        the result is closed. If the work ends by itself, the candidate resigns, and campaigns again after 1 to 10
        seconds.

        Observers see ``value``, which defaults to the client's name. See :meth:`campaign` for priorities.
        """
        core = self._cores.get()
        return Leadership(core, candidate(core, name, value, ttl, priority, priority_after), work)

    def campaign(
        self,
        name: str,
        value: str,
        *,
        ttl: Duration = 10,
        wait: Duration | None = None,
        priority: int = 0,
        priority_after: Duration | None = None,
    ) -> Opening[Hold]:
        """Wait to become the leader of an election once. Prefer :meth:`lead`, which campaigns again after a loss.

        Observers see ``value``. After waiting for ``priority_after`` seconds (twice the TTL by default), the candidate
        asks a leader of lower ``priority`` to hand over.
        """
        return self._hold(
            lambda locks: Claim(locks, "CANDIDATE", name, ttl, value).with_priority(priority, priority_after), wait
        )

    def _hold(self, new_claim: Callable[[Locks], Claim], wait: Duration | None) -> Opening[Hold]:
        core = self._cores.get()
        claim = new_claim(core.locks)
        return Opening(lambda: acquire_async(core, claim, wait), f"lock {claim.name}")

    async def holder(self, name: str) -> Holder | None:
        """Return the oldest holder of a name under any kind of lock, or None if the name is free."""
        core = self._cores.get()
        return await core.submit(lambda: find_holder(core.cluster, name))

    async def held_locks(self, prefix: str = "") -> list[HeldLock]:
        """Read the holders and waiters of all locks and elections whose names start with a prefix, sorted by name."""
        core = self._cores.get()
        return await core.submit(lambda: find_held_locks(core.cluster, prefix))

    async def break_lock(self, name: str) -> bool:
        """Take a lock from its oldest holder, and return whether it had one. The next waiter gets the lock at once.

        Only the fencing token stops the former holder's writes. To let it finish its step, use :meth:`hand_over`.
        Raise Refused if the oldest key may be one of your own instead of a lock's.
        """
        core = self._cores.get()
        return await core.submit(lambda: break_lock(core.cluster, name))

    async def hand_over(
        self, name: str, *, reason: str = "", to: str = "", within: Duration | None = None, token: int = 0
    ) -> bool:
        """Ask a lock's holder or an election's leader to release it, without waiting for the release.

        ``to`` chooses the next holder by name, value or hexadecimal lease ID. ``within`` is a deadline in seconds,
        after which the holder's lease is no longer renewed. ``token`` restricts the request to the holder with that
        fencing token.

        Return False if the holder's client cannot receive such requests, as with etcd's clients. Raise Refused if the
        lock is not held.
        """
        core = self._cores.get()
        return await core.submit(lambda: ask_holder(core.cluster, name, reason, to, within, token))

    def lease(self, ttl: Duration = 10) -> Opening[Lease]:
        """Grant a lease of ``ttl`` seconds, and renew it until it is released. Its keys are deleted when it ends."""
        core = self._cores.get()
        claim = LeaseClaim(core.locks, ttl)

        async def grant() -> Lease:
            with core.taking(claim):
                await unless_stopped_async(core.submit(claim.grant))
            return Lease(core, claim)

        return Opening(grant, "lease")

    async def get(self, key: str) -> str | None:
        """Return the value of a key, or None if the key does not exist."""
        entry = await self.get_entry(key)
        return entry.value if entry else None

    async def get_entry(self, key: str) -> Entry | None:
        """Return a key with its value and revision, for a conditional write. Return None if the key does not exist."""
        core = self._cores.get()
        return await core.submit(lambda: read_entry(core.cluster, key))

    async def get_prefix(self, prefix: str) -> Mapping[str, str]:
        """Read the keys that start with a prefix once. The result maps each full key to its value, in key order."""
        core = self._cores.get()
        return await core.submit(lambda: read_prefix(core.cluster, values_under(prefix)))

    async def put(self, key: str, value: str, *, ttl: Duration | None = None) -> None:
        """Write a key that stays until it is deleted, or until ``ttl`` has passed. It outlives this process.

        No lock protects this write, unlike ``hold.put``. Raise OutcomeUnknown if the write was sent but not confirmed.
        After Unavailable, it has had no effect.
        """
        await self._cores.get().put(key, value, ttl)

    async def put_if_missing(self, key: str, value: str, *, ttl: Duration | None = None) -> bool:
        """Write a key unless it exists, and return whether it was written. See :meth:`put` for the rest."""
        return await self._cores.get().put(key, value, ttl, revision=0)

    async def put_if_unchanged(self, entry: Entry, value: str, *, ttl: Duration | None = None) -> bool:
        """Write a key unless it has changed since :meth:`get_entry`, and return whether it was written.

        Without ``ttl``, the key no longer expires. The exceptions are those of :meth:`put`.
        """
        return await self._cores.get().put_if_unchanged(entry, value, ttl)

    async def delete(self, key: str) -> bool:
        """Delete a key, and return whether it existed. The exceptions are those of :meth:`put`."""
        return await self._cores.get().delete(key)

    async def delete_if_unchanged(self, entry: Entry) -> bool:
        """Delete a key unless it has changed since :meth:`get_entry`, and return whether it was deleted.

        The exceptions are those of :meth:`put`.
        """
        return await self._cores.get().delete_if_unchanged(entry)

    def keep_key(self, key: str, value: str, *, ttl: Duration = 10) -> Opening[Registration]:
        """Write a key, and keep it until the result is closed. If this process dies, the key expires after ``ttl``.

        If the key is deleted or expires during an outage, the client writes it again. Raise ValueError if this
        client already keeps the key; change its value with ``update`` instead.
        """
        core = self._cores.get()
        registration = Registration(core, Registrar(core.kept_keys, key, value, ttl))
        return Opening(registration._started, f"keep_key {key}")

    def view(self, prefix: str) -> Opening[View[Mapping[str, str]]]:
        """Watch the keys that start with a prefix. The view maps each full key to its value."""
        return Opening(View(self._cores, values_under(prefix), as_mapping)._started, f"view {prefix}")

    def observe(self, name: str) -> Opening[View[Leader | None]]:
        """Watch the leader of an election. The view's value is None while there is no leader."""
        return Opening(View(self._cores, rivals_of(name), leader_of)._started, f"observe {name}")

    def register(self, service: str, instance: str, value: str, *, ttl: Duration = 10) -> Opening[Registration]:
        """Register an instance of a service, with a value such as its address.

        Close the result to unregister. If this process dies, the registration expires after ``ttl`` seconds.
        """
        core = self._cores.get()
        registration = Registration(core, core.registrar(service, instance, value, ttl))
        return Opening(registration._started, f"register {service}")

    async def instances(self, service: str) -> Mapping[str, str]:
        """Read the instances of a service once. The result maps each instance's name to its value."""
        core, selection = self._cores.get(), instances_of(service)
        return await core.submit(lambda: read_prefix(core.cluster, selection))

    def discover(self, service: str) -> Opening[View[Mapping[str, str]]]:
        """Watch the instances of a service. The view maps each instance's name to its value."""
        return Opening(View(self._cores, instances_of(service), as_mapping)._started, f"discover {service}")

    async def close(self, timeout: Duration | None = None) -> None:
        """Ask all work to stop, and end all locks, leases, leaderships, registrations and views.

        Wait for the work of :meth:`lead`, up to a second for other work, and up to 10 seconds for ``on_lock``.
        ``timeout`` limits these waits. Work that still runs then keeps its lock until it ends, for up to 60 seconds.

        A hold that you manage yourself outside such work is released at once, even if your code still uses it. In a
        shutdown handler, stop that code before you close the client.
        """
        await close_client(self._cores, timeout, wait_in_task)
