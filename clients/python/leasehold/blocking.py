"""Offers the client to programs with threads."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from concurrent import futures
from typing import TYPE_CHECKING, Generic, TypeVar

from ._core import BaseHold, Core, Resource
from ._errors import NotAcquired
from ._locks import Claim, HandOver
from ._settings import Options, Settings
from ._views import Holder, Leader, Observer, ask_holder, find_holder

if TYPE_CHECKING:
    from typing_extensions import Self, Unpack

T = TypeVar("T")


def connect(endpoints: str | Sequence[str] | None = None, **options: Unpack[Options]) -> Client:
    """Connect to a cluster, such as "n1:2379,n2:2379,n3:2379"; by default to LEASE_CLIENT_ENDPOINTS."""
    core = Core(Settings(endpoints, options))
    try:
        core.submit(core.cluster.in_time(core.cluster.connect())).result()
    except BaseException:
        core.close()
        raise
    return Client(core)


class Hold(BaseHold):
    """Is a held lock. A with statement releases it, and raises LockLost if it was lost before."""

    def wait_for_risk(self, timeout: float | None = None) -> bool:
        """Wait until require() fails. Return False after the timeout."""
        return not self._claim.is_safe or bool(futures.wait([self._claim.risk], timeout).done)

    def wait_for_hand_over(self, timeout: float | None = None) -> HandOver | None:
        """Wait for a request to release the lock. Return None after the timeout, or once it is lost."""
        if self.state != "lost":
            futures.wait([self._claim.notice], timeout)
        return self.hand_over

    def release(self) -> None:
        self._core.release(self._claim).result()

    def __enter__(self) -> Self:
        self._begin_work()
        return self

    def __exit__(self, kind: type[BaseException] | None, *_: object) -> None:
        loss = self._claim.loss() if self.state == "lost" and not self._claim.is_released else None
        self.release()
        if loss and not kind:
            raise loss


class _Opened:
    def __init__(self, core: Core, resource: Resource) -> None:
        self._core = core
        self._resource = resource
        opened = core.open(resource)
        try:
            opened.result()
        except BaseException:
            opened.cancel()
            core.end(resource)
            raise

    def close(self) -> None:
        self._core.end(self._resource).result()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class Registration(_Opened):
    """Keeps an instance registered until it is closed."""


class View(_Opened, Generic[T]):
    """Follows a leader or the instances of a service. Iteration yields the current value, and then each new one."""

    def __init__(self, core: Core, observer: Observer[T]) -> None:
        super().__init__(core, observer)
        self._observer = observer

    @property
    def current(self) -> T:
        """The last known value, which is stale while no member answers."""
        return self._observer.current

    def __iter__(self) -> Iterator[T]:
        seen: list[T] = []
        while seen := self._core.submit(self._observer.other_than(seen), list).result():
            yield seen[0]


class Client:
    """Takes locks and registers instances. One client serves all threads of a process.

    ``ttl`` is how many seconds a lock outlasts a dead holder. ``wait`` limits the wait, after which NotAcquired is
    raised; None waits for ever, also through outages.
    """

    def __init__(self, core: Core) -> None:
        self._core = core

    def lock(self, name: str, *, ttl: float = 10, wait: float | None = None) -> Hold:
        """Wait for a lock. It is fair, and not reentrant."""
        return self._hold(Claim(self._core.locks, "EXCLUSIVE", name, ttl), wait)

    def try_lock(self, name: str, *, ttl: float = 10) -> Hold | None:
        """Take a lock if it is free."""
        try:
            return self.lock(name, ttl=ttl, wait=0)
        except NotAcquired:
            return None

    def read_lock(self, name: str, *, ttl: float = 10, wait: float | None = None) -> Hold:
        """Wait until no earlier writer holds or awaits a read-write lock."""
        return self._hold(Claim(self._core.locks, "READ", name, ttl), wait)

    def write_lock(self, name: str, *, ttl: float = 10, wait: float | None = None) -> Hold:
        """Wait until no earlier reader or writer holds or awaits a read-write lock."""
        return self._hold(Claim(self._core.locks, "WRITE", name, ttl), wait)

    def semaphore(self, name: str, permits: int, *, ttl: float = 10, wait: float | None = None) -> Hold:
        """Wait for one of a number of permits. All clients must give the same number."""
        return self._hold(Claim(self._core.locks, "PERMIT", name, ttl, permits=permits), wait)

    def campaign(
        self,
        name: str,
        value: str,
        *,
        ttl: float = 10,
        wait: float | None = None,
        priority: int = 0,
        priority_after: float | None = None,
    ) -> Hold:
        """Wait to become the leader of an election. Observers see the value, and lower priorities give way."""
        claim = Claim(self._core.locks, "CANDIDATE", name, ttl, value)
        return self._hold(claim.with_priority(priority, priority_after), wait)

    def _hold(self, claim: Claim, wait: float | None) -> Hold:
        try:
            self._core.submit(claim.acquire(wait)).result()
        except BaseException:
            self._core.release(claim)
            raise
        return Hold(self._core, claim)

    def holder(self, name: str) -> Holder | None:
        """Return who holds a lock."""
        return self._core.submit(find_holder(self._core.cluster, name)).result()

    def hand_over(
        self, name: str, *, reason: str = "", to: str = "", within: float | None = None, token: int = 0
    ) -> bool:
        """Ask the holder of a lock or leadership to release it. Return whether the holder can be told."""
        return self._core.submit(ask_holder(self._core.cluster, name, reason, to, within, token)).result()

    def observe(self, name: str) -> View[Leader | None]:
        """Follow the leader of an election."""
        return View(self._core, self._core.observer(name))

    def register(self, service: str, instance: str, value: str, *, ttl: float = 10) -> Registration:
        """Register an instance of a service, with a value such as its address."""
        return Registration(self._core, self._core.registrar(service, instance, value, ttl))

    def discover(self, service: str) -> View[Mapping[str, str]]:
        """Follow the values of a service's instances, by instance."""
        return View(self._core, self._core.directory(service))

    def close(self) -> None:
        """End all locks, registrations and views."""
        self._core.close().result()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()
