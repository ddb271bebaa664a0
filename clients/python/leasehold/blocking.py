"""Offers the client to programs with threads."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, TypeVar

from ._core import END_SECONDS, BaseView, Core, Cores
from ._decorator import BaseClient
from ._errors import LockLost, NotAcquired
from ._group_holds import Holds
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
from ._holds import Hold, acquire, take
from ._kept_keys import Registrar
from ._leadership import Leadership, candidate, close_client, wait_in_thread
from ._locks import Claim, Locks
from ._plain_leases import Lease, LeaseClaim
from ._reads import Entry, instances_of, read_entry, read_prefix, values_under
from ._settings import Duration, Options
from ._stops import unless_stopped
from ._tasks import run_blocking
from ._views import as_mapping

if TYPE_CHECKING:
    from typing_extensions import Self, Unpack

__all__ = ["Client", "Hold", "Holds", "Leadership", "Lease", "Registration", "View", "connect"]

T = TypeVar("T")


def connect(endpoints: str | Sequence[str] | None = None, *, lazy: bool = False, **options: Unpack[Options]) -> Client:
    """Connect to a cluster, such as "n1:2379,n2:2379". Raise Unavailable if no member responds in time.

    The endpoints default to the environment variable LEASE_CLIENT_ENDPOINTS, or else LEASEHOLD_ENDPOINTS. With
    ``lazy=True``, the client reads its settings and connects on first use.
    """
    cores = Cores(endpoints, options, lazy)
    if not lazy:
        core = cores.get()
        try:
            core.submit(core.cluster.connect).get()
        except BaseException:
            core.close()
            raise
    return Client(cores)


class _Closing:
    def close(self) -> None:
        raise NotImplementedError

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class Registration(_Closing):
    """Keeps an instance registered, or a key written, until it is closed."""

    def __init__(self, core: Core, registrar: Registrar) -> None:
        self._core = core
        self._registrar = registrar
        core.open(registrar).get()

    def update(self, value: str) -> None:
        """Change the value, under the same lease. If the key has to be written again, it gets the newest value.

        After OutcomeUnknown, the client keeps trying to write the value. After any other error, the value is unchanged.
        If another client has written the key, the value is written when the key is free again.
        """
        self._core.submit(lambda: self._registrar.update(value)).get()

    def close(self) -> None:
        self._core.end(self._registrar).wait(END_SECONDS)


class View(BaseView[T], _Closing):
    """Watches a leader, a service or a key prefix. Iteration yields the current value, and then each new value."""

    def _started(self) -> Self:
        unless_stopped(self._open())
        return self

    def __iter__(self) -> Iterator[T]:
        seen: list[T] = []
        try:
            while seen := unless_stopped(self._other_than(seen)):
                yield seen[0]
        except LockLost:
            # The loop over a closed view ends without an error.
            if not self._is_closed and not self._opened[0].is_closing:
                raise
        self._end_loop()

    def close(self) -> None:
        self._close().wait(END_SECONDS)


class Client(_Closing, BaseClient):
    """Provides locks, elections, leases and service discovery. One client serves all threads of a process.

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
    ) -> Hold:
        """Wait for a lock, which is fair and not reentrant.

        Use the result in a ``with`` statement. The block is not interrupted when the lock is at risk, so call
        ``hold.require()`` before each step.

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
    ) -> Holds:
        """Wait for several locks. All clients take them in the same order, so two such calls cannot deadlock.

        Use the result in ``with``. The work must stop when any lock is at risk. ``wait`` limits the whole call,
        and a call that fails releases the locks that it has taken. See :meth:`lock` for the options.
        """
        core = self._cores.get()
        claim = GroupClaim(core.locks, names, ttl, max_hold, guards_database)
        take(core, claim, wait)
        return Holds(core, claim)

    def try_lock(
        self, name: str, *, ttl: Duration = 10, max_hold: Duration | None = None, guards_database: bool = True
    ) -> Hold | None:
        """Acquire a lock if it is free now, or return None. See :meth:`lock` for the options."""
        try:
            return self.lock(name, ttl=ttl, wait=0, max_hold=max_hold, guards_database=guards_database)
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
    ) -> Hold:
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
    ) -> Hold:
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
    ) -> Hold:
        """Wait for one permit of a semaphore. All clients must pass the same total number of ``permits``."""
        return self._hold(lambda locks: Claim(locks, "PERMIT", name, ttl, permits=permits).with_options(max_hold), wait)

    def lead(
        self,
        name: str,
        work: Callable[[Hold], object],
        *,
        value: str | None = None,
        ttl: Duration = 10,
        priority: int = 0,
        priority_after: Duration | None = None,
    ) -> Leadership:
        """Run ``work(hold)`` whenever this process leads the election, until the result is closed. Return at once.

        Each term runs on a new daemon thread, in a copy of the caller's context.

        The work must call ``hold.require()`` before each step. That call raises LockLost when the leadership is at
        risk, a hand-over is requested, or the result is closed. If the work ends by itself, the candidate resigns, and
        campaigns again after 1 to 10 seconds.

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
    ) -> Hold:
        """Wait to become the leader of an election once. Prefer :meth:`lead`, which campaigns again after a loss.

        Observers see ``value``. After waiting for ``priority_after`` seconds (twice the TTL by default), the candidate
        asks a leader of lower ``priority`` to hand over.
        """
        return self._hold(
            lambda locks: Claim(locks, "CANDIDATE", name, ttl, value).with_priority(priority, priority_after), wait
        )

    def _hold(self, claim: Callable[[Locks], Claim], wait: Duration | None) -> Hold:
        core = self._cores.get()
        return acquire(core, claim(core.locks), wait)

    def holder(self, name: str) -> Holder | None:
        """Return the oldest holder of a name under any kind of lock, or None if the name is free."""
        core = self._cores.get()
        return core.submit(lambda: find_holder(core.cluster, name)).get()

    def held_locks(self, prefix: str = "") -> list[HeldLock]:
        """Read the holders and waiters of all locks and elections whose names start with a prefix, sorted by name."""
        core = self._cores.get()
        return core.submit(lambda: find_held_locks(core.cluster, prefix)).get()

    def break_lock(self, name: str) -> bool:
        """Take a lock from its oldest holder, and return whether it had one. The next waiter gets the lock at once.

        Only the fencing token stops the former holder's writes. To let it finish its step, use :meth:`hand_over`.
        Raise Refused if the oldest key may be one of your own instead of a lock's.
        """
        core = self._cores.get()
        return core.submit(lambda: break_lock(core.cluster, name)).get()

    def hand_over(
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
        return core.submit(lambda: ask_holder(core.cluster, name, reason, to, within, token)).get()

    def lease(self, ttl: Duration = 10) -> Lease:
        """Grant a lease of ``ttl`` seconds, and renew it until it is released. Its keys are deleted when it ends."""
        core = self._cores.get()
        claim = LeaseClaim(core.locks, ttl)
        with core.taking(claim):
            unless_stopped(core.submit(claim.grant))
        return Lease(core, claim)

    def get(self, key: str) -> str | None:
        """Return the value of a key, or None if the key does not exist."""
        entry = self.get_entry(key)
        return entry.value if entry else None

    def get_entry(self, key: str) -> Entry | None:
        """Return a key with its value and revision, for a conditional write. Return None if the key does not exist."""
        core = self._cores.get()
        return core.submit(lambda: read_entry(core.cluster, key)).get()

    def get_prefix(self, prefix: str) -> Mapping[str, str]:
        """Read the keys that start with a prefix once. The result maps each full key to its value, in key order."""
        core = self._cores.get()
        return core.submit(lambda: read_prefix(core.cluster, values_under(prefix))).get()

    def put(self, key: str, value: str, *, ttl: Duration | None = None) -> None:
        """Write a key that stays until it is deleted, or until ``ttl`` has passed. It outlives this process.

        No lock protects this write, unlike ``hold.put``. Raise OutcomeUnknown if the write was sent but not confirmed.
        After Unavailable, it has had no effect.
        """
        self._cores.get().put(key, value, ttl).get()

    def put_if_missing(self, key: str, value: str, *, ttl: Duration | None = None) -> bool:
        """Write a key unless it exists, and return whether it was written. See :meth:`put` for the rest."""
        return self._cores.get().put(key, value, ttl, revision=0).get()

    def put_if_unchanged(self, entry: Entry, value: str, *, ttl: Duration | None = None) -> bool:
        """Write a key unless it has changed since :meth:`get_entry`, and return whether it was written.

        Without ``ttl``, the key no longer expires. The exceptions are those of :meth:`put`.
        """
        return self._cores.get().put_if_unchanged(entry, value, ttl).get()

    def delete(self, key: str) -> bool:
        """Delete a key, and return whether it existed. The exceptions are those of :meth:`put`."""
        return self._cores.get().delete(key).get()

    def delete_if_unchanged(self, entry: Entry) -> bool:
        """Delete a key unless it has changed since :meth:`get_entry`, and return whether it was deleted.

        The exceptions are those of :meth:`put`.
        """
        return self._cores.get().delete_if_unchanged(entry).get()

    def keep_key(self, key: str, value: str, *, ttl: Duration = 10) -> Registration:
        """Write a key, and keep it until the result is closed. If this process dies, the key expires after ``ttl``.

        If the key is deleted or expires during an outage, the client writes it again. Raise ValueError if this
        client already keeps the key; change its value with ``update`` instead.
        """
        core = self._cores.get()
        return Registration(core, Registrar(core.kept_keys, key, value, ttl))

    def view(self, prefix: str) -> View[Mapping[str, str]]:
        """Watch the keys that start with a prefix. The view maps each full key to its value."""
        return View(self._cores, values_under(prefix), as_mapping)._started()

    def observe(self, name: str) -> View[Leader | None]:
        """Watch the leader of an election. The view's value is None while there is no leader."""
        return View(self._cores, rivals_of(name), leader_of)._started()

    def register(self, service: str, instance: str, value: str, *, ttl: Duration = 10) -> Registration:
        """Register an instance of a service, with a value such as its address.

        Close the result to unregister. If this process dies, the registration expires after ``ttl`` seconds.
        """
        core = self._cores.get()
        return Registration(core, core.registrar(service, instance, value, ttl))

    def instances(self, service: str) -> Mapping[str, str]:
        """Read the instances of a service once. The result maps each instance's name to its value."""
        core, selection = self._cores.get(), instances_of(service)
        return core.submit(lambda: read_prefix(core.cluster, selection)).get()

    def discover(self, service: str) -> View[Mapping[str, str]]:
        """Watch the instances of a service. The view maps each instance's name to its value."""
        return View(self._cores, instances_of(service), as_mapping)._started()

    def close(self, timeout: Duration | None = None) -> None:
        """Ask all work to stop, and end all locks, leases, leaderships, registrations and views.

        Wait for the work of :meth:`lead`, up to a second for other work, and up to 10 seconds for ``on_lock``.
        ``timeout`` limits these waits. Work that still runs then keeps its lock until it ends, for up to 60 seconds.

        A hold that you manage yourself outside such work is released at once, even if your code still uses it. In a
        shutdown handler, stop that code before you close the client.
        """
        run_blocking(close_client(self._cores, timeout, wait_in_thread))
