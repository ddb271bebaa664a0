"""Offers the client to programs with threads."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, TypeVar

from ._core import END_SECONDS, BaseView, Core, Cores
from ._decorator import BaseClient
from ._errors import NotAcquired
from ._holds import Hold, acquire
from ._leadership import Leadership, candidate, stop_leaderships
from ._locks import Claim, Locks
from ._plain_leases import Lease, LeaseClaim
from ._settings import Duration, Options
from ._views import (
    Holder,
    Leader,
    Registrar,
    ask_holder,
    find_holder,
    instances_of,
    leader_of,
    read_value,
    service_prefix,
    values_under,
)

if TYPE_CHECKING:
    from typing_extensions import Self, Unpack

__all__ = ["Client", "Hold", "Leadership", "Lease", "Registration", "View", "connect"]

T = TypeVar("T")


def connect(endpoints: str | Sequence[str] | None = None, *, lazy: bool = False, **options: Unpack[Options]) -> Client:
    """Connect to a cluster, such as "n1:2379,n2:2379"; by default to LEASE_CLIENT_ENDPOINTS or LEASEHOLD_ENDPOINTS.

    A ``lazy`` client reads its settings and connects at its first use.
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
    """Keeps an instance registered until it is closed."""

    def __init__(self, core: Core, registrar: Registrar) -> None:
        self._core = core
        self._registrar = registrar
        core.open(registrar).get()

    def close(self) -> None:
        self._core.end(self._registrar).wait(END_SECONDS)


class View(BaseView[T], _Closing):
    """Follows a leader, a service or a prefix. Iteration yields the current value, and then each new one."""

    def _started(self) -> Self:
        self._open().get()
        return self

    def __iter__(self) -> Iterator[T]:
        seen: list[T] = []
        while seen := self._other_than(seen).get():
            yield seen[0]

    def close(self) -> None:
        self._close().wait(END_SECONDS)


class Client(_Closing, BaseClient):
    """Takes locks and registers instances. One client serves all threads of a process.

    ``ttl`` is how many seconds a lock outlasts a dead holder. ``wait`` limits the wait, after which NotAcquired is
    raised; None waits for ever, also through outages. After ``max_hold``, a lock counts as lost.
    """

    def lock(
        self, name: str, *, ttl: Duration = 10, wait: Duration | None = None, max_hold: Duration | None = None
    ) -> Hold:
        """Wait for a lock. It is fair, and not reentrant."""
        return self._hold(lambda locks: Claim(locks, "EXCLUSIVE", name, ttl).with_max_hold(max_hold), wait)

    def try_lock(self, name: str, *, ttl: Duration = 10, max_hold: Duration | None = None) -> Hold | None:
        """Take a lock if it is free."""
        try:
            return self.lock(name, ttl=ttl, wait=0, max_hold=max_hold)
        except NotAcquired:
            return None

    def read_lock(
        self, name: str, *, ttl: Duration = 10, wait: Duration | None = None, max_hold: Duration | None = None
    ) -> Hold:
        """Wait until no earlier writer holds or awaits a read-write lock."""
        return self._hold(lambda locks: Claim(locks, "READ", name, ttl).with_max_hold(max_hold), wait)

    def write_lock(
        self, name: str, *, ttl: Duration = 10, wait: Duration | None = None, max_hold: Duration | None = None
    ) -> Hold:
        """Wait until no earlier reader or writer holds or awaits a read-write lock."""
        return self._hold(lambda locks: Claim(locks, "WRITE", name, ttl).with_max_hold(max_hold), wait)

    def semaphore(
        self,
        name: str,
        permits: int,
        *,
        ttl: Duration = 10,
        wait: Duration | None = None,
        max_hold: Duration | None = None,
    ) -> Hold:
        """Wait for one of a number of permits. All clients must give the same number."""
        return self._hold(
            lambda locks: Claim(locks, "PERMIT", name, ttl, permits=permits).with_max_hold(max_hold), wait
        )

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
        """Run work whenever this client leads an election. Return at once. The value defaults to the client's name."""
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
        """Wait to become the leader of an election. Observers see the value, and lower priorities give way."""
        return self._hold(
            lambda locks: Claim(locks, "CANDIDATE", name, ttl, value).with_priority(priority, priority_after), wait
        )

    def _hold(self, claim: Callable[[Locks], Claim], wait: Duration | None) -> Hold:
        core = self._cores.get()
        return acquire(core, claim(core.locks), wait)

    def holder(self, name: str) -> Holder | None:
        """Return who holds a lock."""
        core = self._cores.get()
        return core.submit(lambda: find_holder(core.cluster, name)).get()

    def hand_over(
        self, name: str, *, reason: str = "", to: str = "", within: Duration | None = None, token: int = 0
    ) -> bool:
        """Ask the holder of a lock or leadership to release it. Return whether the holder can be told."""
        core = self._cores.get()
        return core.submit(lambda: ask_holder(core.cluster, name, reason, to, within, token)).get()

    def lease(self, ttl: Duration = 10) -> Lease:
        """Take a lease, which is renewed until its release. Its keys end with it."""
        core = self._cores.get()
        claim = LeaseClaim(core.locks, ttl)
        with core.releasing_on_failure(claim):
            core.submit(claim.grant).get()
        return Lease(core, claim)

    def get(self, key: str) -> str | None:
        """Return the value of a key, or None if the key does not exist."""
        core = self._cores.get()
        return core.submit(lambda: read_value(core.cluster, key)).get()

    def view(self, prefix: str) -> View[Mapping[str, str]]:
        """Follow the values of the keys that start with a prefix, by their whole keys."""
        return View(self._cores, prefix, values_under(prefix))._started()

    def observe(self, name: str) -> View[Leader | None]:
        """Follow the leader of an election."""
        return View(self._cores, name + "/", leader_of)._started()

    def register(self, service: str, instance: str, value: str, *, ttl: Duration = 10) -> Registration:
        """Register an instance of a service, with a value such as its address."""
        core = self._cores.get()
        return Registration(core, core.registrar(service, instance, value, ttl))

    def discover(self, service: str) -> View[Mapping[str, str]]:
        """Follow the values of a service's instances, by instance."""
        return View(self._cores, service_prefix(service), instances_of)._started()

    def close(self) -> None:
        """End all views, stop the work of lead and wait for it. Then end all locks, leases and registrations."""
        ends, closes_client = stop_leaderships(self._cores)
        for end in ends:
            end.wait()
        if closes_client:
            self._cores.close().wait(END_SECONDS)
