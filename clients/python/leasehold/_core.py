"""Runs a client on a thread of its own, so that renewals do not depend on the program's threads or event loop."""

import asyncio
import os
import selectors
import threading
from collections.abc import Callable, Coroutine, Mapping
from concurrent.futures import Future
from typing import Protocol, TypeVar

from ._cluster import Cluster
from ._errors import Error
from ._leases import Leases, State
from ._locks import Claim, HandOver, Locks
from ._settings import Settings
from ._views import Leader, Observer, Registrar, instances_of, leader_of, service_prefix

T = TypeVar("T")


class Resource(Protocol):
    async def open(self) -> None: ...
    async def close(self) -> None: ...


class Core:
    """Holds the parts of a client, and accepts coroutines for its thread from any other."""

    def __init__(self, settings: Settings) -> None:
        self.cluster = Cluster(settings)
        self.locks = Locks(self.cluster, Leases(self.cluster))
        self._resources: set[Resource] = set()
        self._process = os.getpid()
        # Reentrant for signal handlers.
        self._guard = threading.RLock()
        self._is_stopped = False
        # A forked child would share the state of epoll with its parent.
        self._loop = asyncio.SelectorEventLoop(getattr(selectors, "PollSelector", selectors.SelectSelector)())
        threading.Thread(target=self._run, name="leasehold", daemon=True).start()

    def _run(self) -> None:
        loop = self._loop
        loop.run_forever()
        with self._guard:
            # Work that was submitted last must start before it can be cancelled.
            loop.run_until_complete(asyncio.sleep(0))
        while tasks := asyncio.all_tasks(loop):
            for task in tasks:
                task.cancel()
            loop.run_until_complete(asyncio.wait(tasks))
        self.cluster.close()
        loop.run_until_complete(loop.shutdown_asyncgens())
        loop.close()

    def submit(self, work: Coroutine[object, None, T], fallback: Callable[[], T] | None = None) -> Future[T]:
        """Start work. If the client is closed, the result is that of ``fallback``, or else an Error."""

        def closed() -> T:
            if fallback:
                return fallback()
            raise Error("the client is closed" if os.getpid() == self._process else "connect again after a fork")

        async def guarded() -> T:
            try:
                return await work
            except asyncio.CancelledError:
                if not self._is_stopped:
                    raise
                return closed()

        if os.getpid() == self._process:
            with self._guard:
                if not self._is_stopped:
                    return asyncio.run_coroutine_threadsafe(guarded(), self._loop)
        work.close()
        result: Future[T] = Future()
        result.set_result(closed())
        return result

    def release(self, claim: Claim) -> Future[None]:
        claim.is_released = True
        return self.submit(claim.release(), lambda: None)

    def open(self, resource: Resource) -> Future[None]:
        """Open an observer or a registration. If this fails or is cancelled, the caller must end it."""
        self._resources.add(resource)
        return self.submit(resource.open())

    def end(self, resource: Resource) -> Future[None]:
        self._resources.discard(resource)
        return self.submit(resource.close(), lambda: None)

    def observer(self, election: str) -> Observer[Leader | None]:
        return Observer(self.cluster, election + "/", leader_of)

    def directory(self, service: str) -> Observer[Mapping[str, str]]:
        return Observer(self.cluster, service_prefix(service), instances_of)

    def registrar(self, service: str, instance: str, value: str, ttl: float) -> Registrar:
        if not instance:
            raise ValueError("an instance needs a name")
        return Registrar(self.cluster, self.locks.leases, service_prefix(service) + instance, value, ttl)

    def close(self) -> Future[None]:
        async def close() -> None:
            await asyncio.gather(self.locks.close(), *(resource.close() for resource in list(self._resources)))
            if not self._is_stopped:
                self._is_stopped = True
                # Later, so that the caller gets its result first.
                self._loop.call_soon(self._loop.call_soon, self._loop.stop)

        return self.submit(close(), lambda: None)


class BaseHold:
    """Is a held lock, permit or leadership. Any thread may use it."""

    def __init__(self, core: Core, claim: Claim) -> None:
        self._core = core
        self._claim = claim

    @property
    def name(self) -> str:
        return self._claim.name

    @property
    def token(self) -> int:
        """The fencing token. Each later holder has a larger one."""
        return self._claim.token

    @property
    def state(self) -> State:
        """The state by the clock. A lock is at risk after two thirds of its TTL without a renewal."""
        return self._claim.state

    @property
    def hand_over(self) -> HandOver | None:
        """The latest request to release the lock, if any. Finish the current step then, and release."""
        return self._claim.hand_over

    def require(self) -> int:
        """Return the fencing token, or raise LockLost if the work must stop. Call it before each step."""
        if not self._claim.is_safe:
            raise self._claim.loss()
        return self.token

    def _begin_work(self) -> None:
        self._claim.is_in_use = True
        if self.state != "alive":
            loss = self._claim.loss()
            self._core.release(self._claim)
            raise loss

    def __repr__(self) -> str:
        return f"<Hold {self.name!r} token={self.token} {self.state}>"
