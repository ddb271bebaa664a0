"""Sends the acquires and releases that are waiting in one call."""

import asyncio
from collections import deque
from collections.abc import Callable, Sequence
from typing import Literal, NamedTuple

from ._cluster import Cluster
from ._errors import Error, Refused, Unavailable
from ._http import Json, Member
from ._tasks import clock, spawn

Kind = Literal["acquire", "release"]

_REQUESTS_MAX = 128

# How many batches are on their way at once. They never wait for the client's other calls.
_SENDERS_MAX = 4


class _Request(NamedTuple):
    kind: Kind
    body: Callable[[], Json | None]
    answer: "asyncio.Future[Json | Exception]"

    def finish(self, answer: Json | Exception) -> None:
        if not self.answer.done():
            self.answer.set_result(answer)


class Batches:
    def __init__(self, cluster: Cluster, stream_member: Callable[[], Member | None]) -> None:
        # When a request of a refused batch was last resent as a single call. Later requests have queued behind it.
        self.resent_at = 0.0
        # How many requests at the head of the queue need single calls.
        self._to_resend = 0
        self._cluster = cluster
        self._stream_member = stream_member
        self._queue: deque[_Request] = deque()
        self._senders = 0
        self._is_sender_starting = False

    async def send(self, kind: Kind, body: Callable[[], Json | None]) -> Json:
        """Send a request as Cluster.ask does. The body is made for each attempt; None withdraws the request."""
        request = _Request(kind, body, asyncio.get_running_loop().create_future())
        self._queue.append(request)
        self._add_sender()
        if isinstance(answer := await request.answer, Exception):
            raise answer.with_traceback(None)
        return answer

    def _add_sender(self) -> None:
        """Start a sender after the steps that are ready, so that their requests share its batch."""
        if self._queue and not self._is_sender_starting and self._senders < _SENDERS_MAX:
            self._senders += 1
            self._is_sender_starting = True
            spawn(self._drain())

    async def _drain(self) -> None:
        queue, self._is_sender_starting = self._queue, False
        try:
            while queue:
                size = 1 if self._to_resend else _REQUESTS_MAX
                batch = [queue.popleft() for _ in range(min(size, len(queue)))]
                if self._to_resend:
                    self._to_resend, self.resent_at = self._to_resend - 1, clock()
                self._add_sender()
                await self._answer(batch)
        finally:
            self._senders -= 1

    async def _answer(self, batch: list[_Request]) -> None:
        # Any other member would have to relay an acquire to the member of the stream.
        has_acquire = any(request.kind == "acquire" for request in batch)
        first = self._cluster.members.leader or (self._stream_member() if has_acquire else None)
        try:
            if not await self._cluster.ask(lambda member: self._attempt(member, batch), first):
                self._to_resend += len(batch)
                self._queue.extendleft(reversed(batch))
        except Error as error:
            for request in batch:
                request.finish(error)

    async def _attempt(self, member: Member, batch: list[_Request]) -> bool:
        """Answer the requests. Return False if they need single calls."""
        wanted, bodies = [], []
        for request in batch:
            if not request.answer.done() and (body := request.body()):
                wanted.append(request)
                bodies.append((request.kind, body))
            else:
                request.finish(Unavailable("the request is withdrawn"))
        answers = await self._call(member, bodies) if bodies else []
        if answers is None:
            return False
        for request, answer in zip(wanted, answers, strict=True):
            request.finish(answer)
        return True

    async def _call(self, member: Member, bodies: list[tuple[Kind, Json]]) -> Sequence[Json | Exception] | None:
        cluster = self._cluster
        if len(bodies) == 1:
            kind, body = bodies[0]
            return [await cluster.send(cluster.calls, member, f"/leasehold/v1/locks/{kind}", body)]
        try:
            return await cluster.send_batch(member, [{kind: body} for kind, body in bodies])
        except Refused:
            # It is too large, or one request is malformed. Alone, each gets its own answer.
            return None
