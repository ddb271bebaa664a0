"""Repeats a slow request on the next member, and keeps the earlier attempts open."""

import asyncio
from collections.abc import Callable, Coroutine
from typing import Generic, TypeVar

from ._errors import Unavailable
from ._http import Member
from ._members import Members
from ._tasks import Signal, clock, spawn_quietly

T = TypeVar("T")

Attempt = Callable[[Member], Coroutine[object, None, T]]

# A member that does not answer for this long counts as failed.
SILENCE_SECONDS = 3.0

# The same limit for a leader that gets only lock requests. If it hangs, its followers soon elect a successor.
LEADER_SILENCE_SECONDS = 1.0

# The most attempts that stay open. A renewal starts after 3/9 of the TTL and is repeated every 1/9, so six
# attempts start before the lease is lost.
_OPEN_MAX = 6

# After this long, the caller decides whether it still needs an answer.
_ROUND_SECONDS = 20


class Attempts(Generic[T]):
    """Holds the open attempts of a request. An answer cancels older attempts; newer ones run until the close."""

    def __init__(self, members: Members) -> None:
        self._members = members
        # The oldest first.
        self._open: dict[asyncio.Task[T], Member] = {}
        self._changed = Signal()

    async def first_answer(
        self, attempt: Attempt[T], patience: float = SILENCE_SECONDS, member: Member | None = None
    ) -> T:
        """Start an attempt, and another after each silence. Raise Unavailable once all of them have failed."""
        members, end = self._members, clock() + _ROUND_SECONDS
        awaited: set[asyncio.Task[T]] = set()
        leader = member if members.is_only_for_locks(member) else None
        repeats = 0
        while clock() < end:
            member = member or members.current
            seconds = LEADER_SILENCE_SECONDS if leader and not repeats else patience
            latest, due = self._start(attempt, member), clock() + seconds
            awaited = awaited.intersection(self._open) | {latest}
            while True:
                change = members.next_change()
                done = await self._wait(awaited, change, due)
                if not done and not change.done():
                    if not latest.done():
                        members.fell_silent(member, f"no answer within {seconds:.1f} s")
                    break
                for task in done:
                    awaited.remove(task)
                    if not awaited or not isinstance(task.exception(), Unavailable):
                        # A late answer of the leader must not replace the usual member.
                        return self._accept(task, prefers_member=repeats > 0 and self._open[task] != leader)
                    del self._open[task]
                if latest in done:
                    due = clock() + members.pause_seconds(repeats)
                if change.done() and member not in members.all:
                    # The name no longer has this address, so an answer is unlikely.
                    break
            member, repeats = None, repeats + 1
        raise Unavailable from TimeoutError()

    async def _wait(
        self, awaited: "set[asyncio.Task[T]]", change: "asyncio.Future[None]", due: float
    ) -> "list[asyncio.Task[T]]":
        """Return the attempts that have ended; none if the addresses change or the time passes first."""
        change.add_done_callback(self._notify)
        try:
            while not (done := [task for task in awaited if task.done()]) and not change.done() and clock() < due:
                await self._changed.wait(due - clock())
            return done
        finally:
            change.remove_done_callback(self._notify)

    def _notify(self, _change: object) -> None:
        self._changed.notify()

    async def _run(self, attempt: Attempt[T], member: Member) -> T:
        try:
            return await attempt(member)
        finally:
            # A callback of the task would take a further step of the loop.
            self._changed.notify()

    def _start(self, attempt: Attempt[T], member: Member) -> "asyncio.Task[T]":
        if len(self._open) >= _OPEN_MAX:
            # The oldest stays: if all members are slow, it is answered first.
            oldest, second, *_ = self._open
            self._cancel(oldest if oldest.done() else second)
        task = spawn_quietly(self._run(attempt, member))
        self._open[task] = member
        return task

    def _accept(self, task: "asyncio.Task[T]", prefers_member: bool) -> T:
        older = list(self._open)[: list(self._open).index(task)]
        member = self._open.pop(task)
        answer = task.result()
        for needless in older:
            self._cancel(needless)
        if prefers_member:
            self._members.prefer(member)
        return answer

    def _cancel(self, task: "asyncio.Task[T]") -> None:
        del self._open[task]
        task.cancel()

    def close(self) -> None:
        for task in list(self._open):
            self._cancel(task)
