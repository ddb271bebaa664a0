"""Offers the client to programs with asyncio. The methods are those of :class:`leasehold.Client`."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable, Coroutine, Generator, Mapping, Sequence
from concurrent.futures import Future
from contextlib import AbstractAsyncContextManager
from typing import TYPE_CHECKING, Any, Generic, TypeVar

from ._core import BaseHold, Core, Resource
from ._errors import NotAcquired
from ._locks import Claim, HandOver
from ._settings import Options, Settings
from ._views import Holder, Leader, Observer, ask_holder, find_holder

if TYPE_CHECKING:
    from types import TracebackType

    from typing_extensions import Self, Unpack

__all__ = ["Client", "Hold", "Opening", "Registration", "View", "connect"]

T = TypeVar("T")
C = TypeVar("C", bound=AbstractAsyncContextManager[Any])
R = TypeVar("R", bound="_Opened")


def _finished(future: Future[T]) -> Awaitable[T]:
    """Await work on the client's thread that must go on if the caller is cancelled."""
    return asyncio.shield(asyncio.wrap_future(future))


class Opening(Generic[C]):
    """Is the result of a call, for ``await`` or ``async with``."""

    def __init__(self, open_: Callable[[], Coroutine[Any, Any, C]]) -> None:
        self._unused = [open_]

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


def connect(endpoints: str | Sequence[str] | None = None, **options: Unpack[Options]) -> Opening[Client]:
    """Connect to a cluster, such as "n1:2379,n2:2379,n3:2379"; by default to LEASE_CLIENT_ENDPOINTS."""

    async def open_() -> Client:
        core = Core(Settings(endpoints, options))
        try:
            await asyncio.wrap_future(core.submit(core.cluster.in_time(core.cluster.connect())))
        except BaseException:
            core.close()
            raise
        return Client(core)

    return Opening(open_)


class Hold(BaseHold):
    """Is a held lock. ``async with`` cancels its task when the work must stop, and then raises LockLost."""

    _task: asyncio.Task[object] | None = None
    _has_cancelled = False

    async def wait_for_risk(self) -> None:
        """Wait until require() fails."""
        if self._claim.is_safe:
            await _finished(self._claim.risk)

    async def wait_for_hand_over(self) -> HandOver | None:
        """Wait for a request to release the lock. Return None once it is lost or released."""
        if self.state != "lost":
            await _finished(self._claim.notice)
        return self.hand_over

    async def release(self) -> None:
        await _finished(self._core.release(self._claim))

    async def __aenter__(self) -> Self:
        self._begin_work()
        self._task = asyncio.current_task()
        asyncio.wrap_future(self._claim.risk).add_done_callback(self._cancel)
        return self

    def _cancel(self, _: object) -> None:
        if self._task and not self._claim.is_released:
            self._has_cancelled = self._task.cancel()

    async def __aexit__(self, kind: type[BaseException] | None, *_: object) -> None:
        task, self._task = self._task, None
        # From Python 3.11 on, a task counts its cancellations, and one from elsewhere must get through.
        is_interrupted = self._has_cancelled and not getattr(task, "uncancel", int)()
        is_lost = self._has_cancelled or (self.state == "lost" and not self._claim.is_released)
        loss = self._claim.loss()
        await self.release()
        if is_lost and (not kind or (is_interrupted and kind is asyncio.CancelledError)):
            raise loss from None


class _Opened:
    def __init__(self, core: Core, resource: Resource) -> None:
        self._core = core
        self._resource = resource

    def _opening(self: R) -> Opening[R]:
        async def open_() -> R:
            try:
                await asyncio.wrap_future(self._core.open(self._resource))
            except BaseException:
                self._core.end(self._resource)
                raise
            return self

        return Opening(open_)

    async def close(self) -> None:
        await _finished(self._core.end(self._resource))

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()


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

    async def __aiter__(self) -> AsyncIterator[T]:
        seen: list[T] = []
        while seen := await asyncio.wrap_future(self._core.submit(self._observer.other_than(seen), list)):
            yield seen[0]


class Client:
    """Takes locks and registers instances. One client serves all tasks of a process."""

    def __init__(self, core: Core) -> None:
        self._core = core

    def lock(self, name: str, *, ttl: float = 10, wait: float | None = None) -> Opening[Hold]:
        return self._hold(Claim(self._core.locks, "EXCLUSIVE", name, ttl), wait)

    async def try_lock(self, name: str, *, ttl: float = 10) -> Hold | None:
        try:
            return await self.lock(name, ttl=ttl, wait=0)
        except NotAcquired:
            return None

    def read_lock(self, name: str, *, ttl: float = 10, wait: float | None = None) -> Opening[Hold]:
        return self._hold(Claim(self._core.locks, "READ", name, ttl), wait)

    def write_lock(self, name: str, *, ttl: float = 10, wait: float | None = None) -> Opening[Hold]:
        return self._hold(Claim(self._core.locks, "WRITE", name, ttl), wait)

    def semaphore(self, name: str, permits: int, *, ttl: float = 10, wait: float | None = None) -> Opening[Hold]:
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
    ) -> Opening[Hold]:
        claim = Claim(self._core.locks, "CANDIDATE", name, ttl, value)
        return self._hold(claim.with_priority(priority, priority_after), wait)

    def _hold(self, claim: Claim, wait: float | None) -> Opening[Hold]:
        async def open_() -> Hold:
            try:
                await asyncio.wrap_future(self._core.submit(claim.acquire(wait)))
            except BaseException:
                self._core.release(claim)
                raise
            return Hold(self._core, claim)

        return Opening(open_)

    async def holder(self, name: str) -> Holder | None:
        return await asyncio.wrap_future(self._core.submit(find_holder(self._core.cluster, name)))

    async def hand_over(
        self, name: str, *, reason: str = "", to: str = "", within: float | None = None, token: int = 0
    ) -> bool:
        asked = ask_holder(self._core.cluster, name, reason, to, within, token)
        return await asyncio.wrap_future(self._core.submit(asked))

    def observe(self, name: str) -> Opening[View[Leader | None]]:
        return View(self._core, self._core.observer(name))._opening()

    def register(self, service: str, instance: str, value: str, *, ttl: float = 10) -> Opening[Registration]:
        return Registration(self._core, self._core.registrar(service, instance, value, ttl))._opening()

    def discover(self, service: str) -> Opening[View[Mapping[str, str]]]:
        return View(self._core, self._core.directory(service))._opening()

    async def close(self) -> None:
        await _finished(self._core.close())

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()
