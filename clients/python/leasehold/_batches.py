"""Sends the acquires and releases that are waiting in one call."""

import asyncio
from collections import deque
from collections.abc import Callable, Sequence
from typing import Literal, NamedTuple

from ._cluster import SILENCE_SECONDS, Cluster
from ._errors import Error, Refused, Unavailable
from ._http import Json, Member
from ._tasks import clock, spawn

Kind = Literal["acquire", "release"]

_REQUESTS_MAX = 128

# For this long, a member that has refused a batch gets single calls. It may be upgraded meanwhile.
_SINGLE_SECONDS = 60


class _Request(NamedTuple):
    kind: Kind
    body: Callable[[], Json]
    answer: "asyncio.Future[Json | Exception]"


class Batches:
    def __init__(self, cluster: Cluster) -> None:
        # Until then, a request without an answer may merely be behind others of this client.
        self.busy_until = 0.0
        self._cluster = cluster
        self._queues: dict[tuple[Member, str], deque[_Request]] = {}
        self._single_until: dict[Member, float] = {}

    async def send(self, member: Member, incarnation: str, kind: Kind, body: Callable[[], Json]) -> Json:
        """Make one attempt, as Cluster.send does. The body is made when its turn has come."""
        request = _Request(kind, body, asyncio.get_running_loop().create_future())
        self._queue(member, incarnation).append(request)
        if isinstance(answer := await request.answer, Exception):
            raise answer.with_traceback(None)
        return answer

    def note_backlog(self) -> None:
        self.busy_until = clock() + SILENCE_SECONDS

    def _queue(self, member: Member, incarnation: str) -> deque[_Request]:
        if (member, incarnation) not in self._queues:
            self._queues[member, incarnation] = deque()
            spawn(self._drain(member, incarnation))
        return self._queues[member, incarnation]

    async def _drain(self, member: Member, incarnation: str) -> None:
        queue, slots = self._queues[member, incarnation], self._cluster.calls.slots
        while queue:
            await slots.acquire()
            if len(queue) > 1:
                self.note_backlog()
            size = 1 if clock() < self._single_until.get(member, 0) else _REQUESTS_MAX
            batch = [queue.popleft() for _ in range(min(size, len(queue)))]
            spawn(self._answer(member, incarnation, batch)).add_done_callback(lambda _: slots.release())
        del self._queues[member, incarnation]

    async def _answer(self, member: Member, incarnation: str, batch: list[_Request]) -> None:
        batch = [request for request in batch if not request.answer.done()]
        try:
            answers = await self._call(member, incarnation, batch) if batch else []
        except Error as error:
            if isinstance(error, Unavailable) and error.__cause__:
                # The member has failed, so those behind must not wait for it in turn.
                batch += self._queues.get((member, incarnation), [])
            answers = [error] * len(batch)
        if answers is None:
            self._single_until[member] = clock() + _SINGLE_SECONDS
            self._queue(member, incarnation).extendleft(reversed(batch))
            return
        for request, answer in zip(batch, answers, strict=True):
            if not request.answer.done():
                request.answer.set_result(answer)

    async def _call(self, member: Member, incarnation: str, batch: list[_Request]) -> Sequence[Json | Exception] | None:
        cluster = self._cluster
        if len(batch) == 1:
            path = f"/leasehold/v1/locks/{batch[0].kind}"
            return [await cluster.send(cluster.calls, member, incarnation, path, batch[0].body())]
        try:
            return await cluster.send_batch(member, incarnation, [{it.kind: it.body()} for it in batch])
        except Refused:
            # It is too large, or one request is malformed. Alone, each gets its own answer.
            return None
