"""Keeps the keys under a prefix in memory, and follows their changes."""

import asyncio
from collections.abc import Callable, Mapping
from contextlib import aclosing, suppress
from typing import Any, Generic, TypeVar

from ._cluster import Cluster, to_text, under
from ._errors import Refused, Unavailable
from ._http import Json
from ._members import log
from ._reads import Selection, read_pages
from ._snapshots import Snapshot
from ._tasks import Signal, spawn

T = TypeVar("T")
V = TypeVar("V")

# A quiet watch looks the same as a member that hangs, so the watch is reopened after this long.
_QUIET_SECONDS = 5

# A watch that could not catch up gets twice the time on the next member, up to this limit.
_CATCH_UP_SECONDS_MAX = 60

# The watch ID of the answer to a progress request.
_PROGRESS_ID = "-1"


def as_mapping(entries: Mapping[str, str]) -> Mapping[str, str]:
    return entries


class Observer(Generic[T]):
    """Keeps the keys under a prefix in memory. Any thread may read ``current``."""

    def __init__(self, cluster: Cluster, selection: Selection[V], summarize: Callable[[Mapping[str, V]], T]) -> None:
        self._cluster = cluster
        self._selection: Selection[Any] = selection
        self._prefix = cluster.key(selection.prefix)
        self._summarize: Callable[[Mapping[str, Any]], T] = summarize
        self._entries = Snapshot[Any]({})
        # The latest value that was read, and the entries from which it was computed.
        self._summary = self._entries, summarize(self._entries)
        # The entries include all changes up to this revision.
        self._revision = 0
        # The incarnation of that revision; empty if the keys must be read again.
        self._incarnation = ""
        self._quiet_seconds = _QUIET_SECONDS
        self._changed = Signal()
        self._task: asyncio.Task[None] | None = None

    @property
    def current(self) -> T:
        entries, (summarized, value) = self._entries, self._summary
        if summarized is not entries:
            value = self._summarize(entries)
            self._summary = entries, value
        return value

    async def open(self) -> None:
        await self._cluster.in_turn(lambda _: self._read())
        self._task = spawn(self._follow())
        self._task.add_done_callback(lambda _: self._changed.notify())

    async def other_than(self, seen: list[T]) -> list[T]:
        """Wait until the value differs from the previous result, ``seen``, which is empty at first.

        Return ``[value]``, or ``[]`` once the view is closed. The list is needed because None is a valid value.
        """
        while self._task and not self._task.done():
            if (current := self.current) not in seen:
                return [current]
            await self._changed.wait()
        return []

    async def close(self) -> None:
        if self._task:
            self._task.cancel()

    async def _read(self) -> None:
        incarnation = self._cluster.members.incarnation
        entries, self._revision = await read_pages(self._cluster, self._selection)
        self._entries, self._incarnation = Snapshot(entries), incarnation
        self._changed.notify()

    async def _follow(self) -> None:
        members = self._cluster.members
        while True:
            try:
                if self._incarnation != members.incarnation:
                    with await self._cluster.turns.take_eventually():
                        await self._read()
                with suppress(Unavailable):
                    await self._watch()
                await members.pause()
            except Refused as e:
                log.warning("the cluster refuses to show the keys under %s: %s", to_text(self._prefix), e)
                # Without a watch, only a read can update the view.
                self._incarnation = ""
                await asyncio.sleep(_QUIET_SECONDS)

    async def _watch(self) -> None:
        """Apply the changes after the view's revision, until the watch is quiet or cannot continue from there."""
        request = {"create_request": {**under(self._prefix), "start_revision": str(self._revision + 1)}}
        messages = self._cluster.stream("/v3/watch", lambda: request, self._quiet_seconds, {"progress_request": {}})
        has_caught_up = False
        async with aclosing(messages):
            async for origin, message in messages:
                if message.get("canceled") or origin.incarnation != self._incarnation:
                    self._incarnation = ""
                    return
                if events := message.get("events"):
                    self._apply(events)
                elif message.get("watch_id") == _PROGRESS_ID:
                    # Unlike the confirmation of the watch, this answer follows all events up to its revision.
                    self._revision = max(self._revision, int(message["header"]["revision"]))
                    has_caught_up = True
                    if self._quiet_seconds > _QUIET_SECONDS:
                        self._quiet_seconds = _QUIET_SECONDS
                        return
        if not has_caught_up:
            self._cluster.members.fell_silent(origin.member, "its watch is silent")
            self._quiet_seconds = min(2 * self._quiet_seconds, _CATCH_UP_SECONDS_MAX)

    def _apply(self, events: list[Json]) -> None:
        selection, prefix = self._selection, self._prefix
        changes = {}
        for event in events:
            is_deletion = event.get("type") == "DELETE"
            changes[selection.name(prefix, event["kv"])] = (
                None if is_deletion else selection.decode(prefix, event["kv"])
            )
        self._entries, self._revision = self._entries._with(changes), int(events[-1]["kv"]["mod_revision"])
        self._changed.notify()
