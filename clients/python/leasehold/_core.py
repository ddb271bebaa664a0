"""Runs a client on a thread of its own, so that renewals do not depend on the program's threads or event loop."""

import asyncio
import atexit
import os
import sys
from collections.abc import Callable, Coroutine, Iterator, Mapping, Sequence
from contextlib import contextmanager
from typing import Generic, NoReturn, Protocol, TypeVar

from ._attempts import SILENCE_SECONDS
from ._claims import BaseClaim, leave_scopes, open_scopes
from ._cluster import Cluster
from ._enclosing import load_session_check
from ._errors import Error
from ._http import Json
from ._kept_keys import KeptKeys, Registrar
from ._leases import Leases
from ._locks import Locks
from ._reads import Entry, Selection, instances_of
from ._settings import Duration, Options, Settings, namespace_of
from ._tasks import call_later, clock, spawn, spawn_quietly
from ._threads import Inbox, Loop, Result, is_last_thread, require_background, start_thread
from ._views import Observer
from ._writes import Write, check_read

T = TypeVar("T")
V = TypeVar("V")

# The longest wait for a release or close. The wait needs a limit, because a finalizer may hold a mutex that the
# client's thread needs, such as that of a log handler.
END_SECONDS = SILENCE_SECONDS + 1

# How long a close waits for with blocks, and the exit for callbacks.
_BLOCKS_SECONDS = 1

# How often a close checks whether the leases of many registrations have been revoked.
_REVOCATIONS_CHECK_SECONDS = 0.05

# A forked child also keeps its parent's cores here, because their finalizers would close the parent's connections.
_cores: set["Core"] = set()


class Resource(Protocol):
    async def open(self) -> None: ...
    async def close(self) -> None: ...


def _closed() -> NoReturn:
    raise Error("the client is closed")


class Core:
    """Holds the parts of a client in one process, and accepts work for its thread from any other."""

    def __init__(self, settings: Settings, is_lazy: bool) -> None:
        self.cluster = Cluster(settings)
        self.locks = Locks(self.cluster, Leases(self.cluster))
        self.kept_keys = KeptKeys(self.cluster, self.locks.leases)
        self.is_lazy = is_lazy
        self.is_closing = False
        self.is_stopped = False
        self._resources: set[Resource] = set()
        self._closed: Result[None] | None = None
        self._process = os.getpid()
        self._loop = Loop()
        self._inbox = Inbox(self._loop)
        _cores.add(self)
        start_thread("leasehold", self._run)
        # A child of multiprocessing exits without running the handlers of atexit.
        if (processes := sys.modules.get("multiprocessing")) and processes.parent_process():
            processes.util.Finalize(None, _release_at_exit, exitpriority=0)

    @property
    def is_inherited(self) -> bool:
        return self._process != os.getpid()

    @property
    def is_working(self) -> bool:
        """Whether its thread has run lately, and so is not blocked."""
        return clock() - self._loop.ran_at < END_SECONDS

    def _run(self) -> None:
        loop = self._loop
        loop.run_forever()
        # Work that was submitted last must start before it can be cancelled.
        loop.call_soon(self._inbox.run)
        loop.run_until_complete(asyncio.sleep(0))
        while tasks := asyncio.all_tasks(loop):
            for task in tasks:
                task.cancel()
            loop.run_until_complete(asyncio.wait(tasks))
        self.cluster.close()
        loop.run_until_complete(loop.shutdown_asyncgens())
        loop.close()
        self.locks.callbacks.close()
        _cores.discard(self)

    def submit(
        self, work: Callable[[], Coroutine[object, None, T]], closed: Callable[[], T] = _closed, is_end: bool = False
    ) -> Result[T]:
        """Start work on the client's thread. If the client is closed, the result is that of ``closed``.

        With ``is_end``, the work goes on even if the caller's wait is cancelled.
        """
        result: Result[T] = Result()
        tasks: list[asyncio.Task[T]] = []

        def start() -> None:
            tasks.append(spawn_quietly(work()))
            tasks[0].add_done_callback(lambda task: result.finish(closed if task.cancelled() else task.result))

        if self._send(start, result, closed) and not is_end:
            result.cancel = lambda: self._inbox.put(lambda: tasks[0].cancel())
        return result

    def _send(self, start: Callable[[], None], result: Result[T], closed: Callable[[], T]) -> bool:
        """Pass a function to the client's thread. Return False if that has ended, with the result of ``closed``."""

        def start_outside_work() -> None:
            # The inbox runs in the context of any one of its callers.
            leave_scopes()
            start()

        if not (self.is_stopped or self.is_inherited or sys.is_finalizing()):
            self._inbox.put(start_outside_work)
            # Otherwise the thread may have ended without seeing it.
            if not self.is_stopped:
                return True
        result.finish(closed)
        return False

    def call(self, path: str, body: Json) -> Result[Json]:
        return self.submit(lambda: self.cluster.call_in_turn(path, body))

    def _write(self, key: str, run: Callable[[Write], Coroutine[object, None, bool]]) -> Result[bool]:
        write = Write(self.cluster, key)
        return self.submit(lambda: run(write), write.outcome_at_close)

    def put(self, key: str, value: str, ttl: Duration | None, revision: int | None = None) -> Result[bool]:
        return self._write(key, lambda write: write.put(value, ttl, revision))

    def put_if_unchanged(self, entry: Entry, value: str, ttl: Duration | None) -> Result[bool]:
        return self.put(check_read(entry).key, value, ttl, entry.revision)

    def delete(self, key: str) -> Result[bool]:
        return self._write(key, Write.delete)

    def delete_if_unchanged(self, entry: Entry) -> Result[bool]:
        return self._write(check_read(entry).key, lambda write: write.delete_if(entry.revision))

    def _end(self, work: Callable[[], Coroutine[object, None, None]]) -> Result[None]:
        return self.submit(work, lambda: None, is_end=True)

    def release(self, claim: BaseClaim) -> Result[None]:
        """Do what ``claim.release`` does, without a task that only waits."""
        result: Result[None] = Result()

        def start() -> None:
            def finish(_task: object = None) -> None:
                timer.cancel()
                result.finish(lambda: None)

            timer = call_later(SILENCE_SECONDS, finish)
            claim.start_release().add_done_callback(finish)

        claim.begin_release()
        self._send(start, result, lambda: None)
        return result

    @contextmanager
    def taking(self, claim: BaseClaim) -> Iterator[None]:
        """Make a claim part of the caller's work, and release it if the wait for it fails."""
        try:
            claim.inherit_stops()
            yield
        except BaseException:
            self.report_close()
            self.release(claim)
            raise

    def report_close(self) -> None:
        """Note that the caller's work learns of the close, if there is one."""
        for scope in open_scopes():
            if self.is_closing and scope.claim.cluster is self.cluster:
                scope.claim.mark_runs("the client is closed")

    def require_open(self) -> None:
        if self.is_closing or self.locks.is_closed:
            self.report_close()
            _closed()

    def open(self, resource: Resource) -> Result[None]:
        """Open an observer or a registration. If this fails or is cancelled, it is ended."""
        require_background("a view, registration or kept key")
        self.report_close()

        async def open_() -> None:
            try:
                self.require_open()
                await resource.open()
            except BaseException:
                self.end(resource)
                raise

        self._resources.add(resource)
        result = self.submit(open_)
        cancel = result.cancel
        result.cancel = lambda: (cancel(), self.end(resource))
        return result

    def end(self, resource: Resource) -> Result[None]:
        self._resources.discard(resource)
        return self._end(resource.close)

    def begin_close(self) -> None:
        """Refuse new views, registrations and leaderships."""
        self.is_closing = True

    def stop_work(self) -> None:
        """Ask all work to stop, and end all views and all waits for locks."""

        async def stop() -> None:
            self.locks.stop_work()

        self._end(stop)
        for resource in list(self._resources):
            if isinstance(resource, Observer):
                self.end(resource)

    def registrar(self, service: str, instance: str, value: str, ttl: Duration) -> Registrar:
        if not instance:
            raise ValueError("an instance needs a name")
        return Registrar(self.kept_keys, instances_of(service).prefix + instance, value, ttl)

    def release_all(self) -> Result[None]:
        async def release() -> None:
            ends = [claim.release() for claim in self.locks.claims]
            await asyncio.gather(*ends, *(resource.close() for resource in list(self._resources)))

        return self._end(release)

    def close(self) -> Result[None]:
        """End everything that guards no work. The client's thread goes on for the remaining work."""

        async def close() -> None:
            deadline = clock() + _BLOCKS_SECONDS
            self.locks.is_closed = True
            resources = asyncio.gather(*(resource.close() for resource in list(self._resources)))
            busy = await self.locks.close()
            await resources
            while self.locks.leases.revocations.is_advancing:  # noqa: ASYNC110
                await asyncio.sleep(_REVOCATIONS_CHECK_SECONDS)
            await asyncio.wait([spawn(stop_after(busy))], timeout=deadline - clock())

        async def stop_after(busy: set[BaseClaim]) -> None:
            await self.locks.outlast(busy)
            if not self.is_stopped:
                self.is_stopped = True
                self._loop.stop()

        # A second close must not stop the thread while the first is still releasing.
        self._closed = self._closed or self._end(close)
        return self._closed


def running_cores() -> list[Core]:
    return [core for core in list(_cores) if not core.is_inherited and not core.is_stopped]


@atexit.register
def _release_at_exit() -> None:
    # A daemon thread works on until the process is gone, so its locks must expire instead.
    if is_last_thread():
        for result in [core.release_all() for core in running_cores()]:
            result.wait(END_SECONDS)
    for core in [it for it in list(_cores) if not it.is_inherited]:
        core.locks.callbacks.drain().wait(_BLOCKS_SECONDS)


class Cores:
    """Gives a client its core: at the first use, and a new one after each fork."""

    def __init__(
        self, endpoints: str | Sequence[str] | None, options: Options, is_lazy: bool, is_async: bool = False
    ) -> None:
        if unknown := options.keys() - Options.__annotations__.keys():
            raise TypeError(f"unknown option {min(unknown)}")
        if is_lazy:
            # A mistake must fail the program's start, and not its first request.
            namespace_of(options)
        # The check must know the sessions that the program uses before its first lock.
        load_session_check()
        self._read_settings: Callable[[], Settings] = lambda: Settings(endpoints, options)
        self._settings = None if is_lazy else self._read_settings()
        self._is_async = is_async
        self._is_closed = False
        self._current: Core | None = None
        self._successors: dict[Core | None, Core] = {}

    def get(self) -> Core:
        core = self._current
        while not core or core.is_inherited or core.is_stopped:
            if self._is_closed or sys.is_finalizing():
                _closed()
            new = Core(self._settings or self._read_settings(), is_lazy=not self._settings)
            if self._is_async:
                new.cluster.login.password.loop = asyncio._get_running_loop()
            if core and core.is_inherited and not core.is_stopped:
                new.cluster.members.inherited = core.cluster.members
            # setdefault gives concurrent threads the same core. A mutex that is held at a fork would stay locked.
            core = self._current = self._successors.setdefault(core, new)
            if core is not new:
                new.close()
        return core

    def close(self) -> Core | None:
        """Create no further core, and return the one that this process must close."""
        self._is_closed = True
        core = self._current
        return core if core and not core.is_inherited else None


class BaseView(Generic[T]):
    """Follows the keys under a prefix. In a forked child, its first use reads them again."""

    def __init__(self, cores: Cores, selection: Selection[V], summarize: Callable[[Mapping[str, V]], T]) -> None:
        self._cores = cores
        self._observe: Callable[[Cluster], Observer[T]] = lambda cluster: Observer(cluster, selection, summarize)
        self._is_closed = False
        self._opened = self._new_observer()

    def _new_observer(self) -> tuple[Core, Observer[T]]:
        core = self._cores.get()
        return core, self._observe(core.cluster)

    def _open(self) -> Result[None]:
        core, observer = self._opened
        return core.open(observer)

    def _here(self) -> tuple[Core, Observer[T]]:
        inherited = self._opened
        if inherited[0].is_inherited and not self._is_closed:
            core, observer = self._new_observer()
            core.open(observer).get()
            if self._opened is inherited:
                self._opened = core, observer
            else:
                core.end(observer)
        return self._opened

    @property
    def current(self) -> T:
        """The last known value, which is stale while no member answers."""
        return self._here()[1].current

    def _other_than(self, seen: list[T]) -> Result[list[T]]:
        core, observer = self._here()
        return core.submit(lambda: observer.other_than(seen), list)

    def _end_loop(self) -> None:
        if not self._is_closed:
            self._opened[0].report_close()

    def _close(self) -> Result[None]:
        self._is_closed = True
        core, observer = self._opened
        return core.end(observer)
