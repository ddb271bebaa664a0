"""Sends calls and opens streams, as the client's user and within its incarnation."""

import asyncio
import base64
import os
import socket
from collections.abc import AsyncGenerator, AsyncIterator, Awaitable, Callable, Iterator, Mapping
from contextlib import closing, contextmanager, suppress
from typing import NamedTuple, TypeVar
from urllib.parse import quote

from ._attempts import Attempt, Attempts
from ._errors import Error, Refused, Unavailable
from ._http import FAILURES, Connection, Json, Member, Pool
from ._login import Login
from ._members import Members
from ._probes import INCARNATION
from ._settings import Settings, parse_endpoints
from ._tasks import clock, spawn, within
from ._turns import Turn, Turns

T = TypeVar("T")

BATCH = "/leasehold/v1/locks/batch"

NO_STREAM = "no such Follow stream"

# How many calls run at once. Lock requests, revocations and renewals each have limits of their own.
_CALLS_MAX = 8
_IDLE_CONNECTIONS_MAX = 12
_LABELS = "grpc-metadata-leasehold-labels"

# How often the client lists the members, and how often while no configured one works.
_LIST_SECONDS, _RETURN_SECONDS = 60, 5

# The gRPC codes of failures that another attempt may overcome.
_TRANSIENT = {1, 4, 10, 13, 14}
_RESOURCE_EXHAUSTED = 8
# After these, the same member gets the request again.
_TRY_AGAIN = ("too many requests", "user-requests allows", NO_STREAM)
# As the refusal of a watch, this means that the member has too many watchers, which lasts.
_NO_ROOM = "too many requests"
_LOG_IN = ("invalid auth token", "user name is empty", "rights are checked from now on")


class Origin(NamedTuple):
    """Describes the attempt that has opened a stream."""

    member: Member
    incarnation: str
    request: Json


class _Opened(NamedTuple):
    origin: Origin
    headers: Mapping[str, str]
    connection: Connection
    first: Json
    later: AsyncIterator[Json]


class Cluster:
    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        self.members = Members(settings)
        self.turns = Turns(_CALLS_MAX, settings.timeout)
        # Keeps connections to both the usual member and the leader.
        self.calls = Pool(settings, _IDLE_CONNECTIONS_MAX)
        self.renewals = Pool(settings, 2)
        self._logins = Pool(settings, 1)
        self._connecting: asyncio.Task[Error | None] | None = None
        self.is_connected = False
        # The keys of the open registrations.
        self.kept_keys: set[bytes] = set()
        self.login = Login(settings, self.members, self._authenticate)
        service = os.getenv("OTEL_SERVICE_NAME", "").strip()
        labels = {"host": socket.gethostname(), "process": str(os.getpid()), "service": service}
        self._headers = {
            "grpc-metadata-hasleader": "true",
            "grpc-metadata-leasehold-name": quote(settings.name, ""),
            _LABELS: ",".join(f"{k}={quote(v, '')}" for k, v in labels.items() if v),
        }

    async def connect(self) -> None:
        """Choose an incarnation and log in, once for all callers. After a failure, the next caller tries again."""
        if not self.is_connected:
            if not self._connecting or self._connecting.done():
                self._connecting = spawn(self._connect())
            if failure := await asyncio.shield(self._connecting):
                raise failure

    async def _connect(self) -> Error | None:
        async def join() -> None:
            await self.members.join()
            await self._authorized()

        try:
            await self.in_time(join())
        except Error as failure:
            return failure
        self.is_connected = True
        if self.settings.discovers_members:
            spawn(self._learn_members())
        return None

    async def _learn_members(self) -> None:
        members = self.members
        while True:
            if members.spares:
                await members.leave_spares()
            with suppress(Error, ValueError):
                answer = await self._try_call("/v3/cluster/member/list", {})
                voters = [member for member in answer.get("members", []) if not member.get("isLearner")]
                members.advertised, _ = parse_endpoints(
                    ",".join(url for it in voters for url in it.get("clientURLs", []))
                )
            await members.lost_one.wait(_RETURN_SECONDS if members.spares or members.is_failing else _LIST_SECONDS)
            await asyncio.sleep(1)

    def key(self, name: str) -> bytes:
        return to_bytes(self.settings.namespace + name)

    def refuse_kept_key(self, key: str) -> None:
        """Fail for a put that would detach a kept key from its lease, so that the key would outlast this process."""
        if self.key(key) in self.kept_keys:
            raise ValueError(
                f"this client keeps the key {key} under a lease, so it refuses other writes of that key; "
                "to change the value, call update on its registration"
            )

    async def in_time(self, work: Awaitable[T]) -> T:
        """Await work that retries without end, for the client's timeout at most."""
        try:
            return await within(self.settings.timeout, work)
        except TimeoutError:
            raise self.unavailable() from None

    async def in_turn(self, work: Callable[[Turn], Awaitable[T]]) -> T:
        """Wait in the client's queue, and then run work that retries without end, until its turn times out."""
        await self.connect()
        try:
            with await self.turns.take() as turn:
                return await within(turn.deadline - clock(), work(turn))
        except TimeoutError:
            raise self.unavailable() from None

    async def call_in_turn(self, path: str, body: Json) -> Json:
        return await self.in_turn(lambda _: self.call(path, body))

    def unavailable(self) -> Unavailable:
        return Unavailable(f"no member answered in time: {self.members.problems()}".rstrip(": "))

    async def call(self, path: str, body: Json, label: str = "") -> Json:
        """Send a request that may run twice, to one member after the other, until one answers.

        A caller of which there may be many must have a turn.
        """
        await self.connect()
        while True:
            with suppress(Unavailable):
                return await self._try_call(path, body, label)
            await self.members.pause()

    async def _try_call(self, path: str, body: Json, label: str = "") -> Json:
        return await self.ask(lambda member: self.send(self.calls, member, path, body, label))

    async def ask(self, attempt: Attempt[T], first: Member | None = None) -> T:
        """Ask a member, and further ones while no answer comes. After Unavailable, the outcome is unknown."""
        # The time of a login must not count against the member.
        await self._authorized()
        with closing(Attempts[T](self.members)) as attempts:
            return await attempts.first_answer(attempt, member=first)

    async def send(self, pool: Pool, member: Member, path: str, body: Json, label: str = "") -> Json:
        """Make one attempt, without a time limit. Unavailable has a cause if the member has failed."""
        headers = await self._authorized()
        if label:
            headers = {**headers, _LABELS: f"{label},{headers[_LABELS]}"}
        with self._using(member):
            _, message = await pool.post(member, path, headers, body)
            return self._result(headers, message)

    async def status(self, pool: Pool, member: Member) -> Json:
        """Return a member's status or error. A failure neither counts against the member nor causes a login."""
        _, message = await pool.post(member, "/v3/maintenance/status", await self._authorized(), {})
        return message

    async def send_batch(self, member: Member, requests: list[Json]) -> list[Json | Exception]:
        """Make one attempt, and return the status or error of each request."""
        headers = await self._authorized()
        with self._using(member):
            _, message = await self.calls.post(member, BATCH, headers, {"requests": requests})
            responses = self._result(headers, message).get("responses", [])
            if len(responses) != len(requests):
                raise ValueError("its answer does not match the batch")
        return [self._outcome(member, headers, response) for response in responses]

    def _outcome(self, member: Member, headers: Mapping[str, str], response: Json) -> Json | Exception:
        if "error_code" not in response:
            status: Json = response.get("status", {})
            return status
        try:
            with self._using(member):
                raise self.failure(headers, response["error_code"], response.get("error", ""))
        except Error as error:
            return error

    async def stream(
        self, path: str, new_request: Callable[[], Json], seconds: float, *further: Json, first: Member | None = None
    ) -> AsyncGenerator[tuple[Origin, Json], None]:
        """Open a stream with one or more requests, and yield its messages until it is silent for ``seconds``.

        Raise Unavailable if the stream breaks.
        """
        opened = await self._open_stream(path, new_request, first, *further)
        with closing(opened.connection), self._using(opened.origin.member):
            yield opened.origin, opened.first
            opened.connection.limit_silence(seconds)
            with suppress(TimeoutError):
                while True:
                    yield opened.origin, self._result(opened.headers, await _next(opened.later))

    async def _open_stream(
        self, path: str, new_request: Callable[[], Json], first_member: Member | None, *further: Json
    ) -> _Opened:
        unused: list[Connection] = []

        async def open_(member: Member) -> _Opened:
            headers, request = await self._authorized(), new_request()
            with self._using(member):
                connection = await Connection.open(member, self.settings)
                try:
                    messages = (await connection.post(path, headers, request, *further)).messages()
                    first = self._result(headers, await _next(messages))
                except BaseException:
                    connection.close()
                    raise
            unused.append(connection)
            return _Opened(Origin(member, headers[INCARNATION], request), headers, connection, first, messages)

        try:
            opened = await self.ask(open_, first_member)
            unused.remove(opened.connection)
            return opened
        finally:
            for connection in unused:
                connection.close()

    @contextmanager
    def _using(self, member: Member) -> Iterator[None]:
        try:
            yield
        except Unavailable as e:
            self.members.note(member, str(e))
            raise
        except FAILURES as e:
            self.members.failed(member, str(e) or type(e).__name__)
            raise Unavailable from e

    def _result(self, headers: Mapping[str, str], message: Json) -> Json:
        if headers[INCARNATION] != self.members.incarnation:
            raise Unavailable("its answer belongs to a former incarnation")
        error = message.get("error")
        if error is None:
            self.members.answered()
            result: Json = message.get("result", message)
            if "cancel_reason" in result and "compact_revision" not in result:
                # A watch reports its refusal in an ordinary message.
                reason = result["cancel_reason"]
                raise Refused(reason) if _NO_ROOM in reason else self.failure(headers, 0, reason)
            return result
        if isinstance(error, dict):
            raise self.failure(headers, error.get("grpc_code", 0), error.get("message", ""))
        raise self.failure(headers, message.get("code", 0), str(error))

    def failure(self, headers: Mapping[str, str], code: int, text: str) -> Exception:
        """Return Unavailable to try the member again, OSError to try another one, or Refused."""
        token = headers.get("authorization", "")
        # Without a token, the member may have taken the certificate for the user.
        needs_login = any(words in text for words in _LOG_IN) or (not token and "permission denied" in text)
        if needs_login and self.settings.user:
            self.login.invalidate(token)
            return Unavailable(text)
        if any(words in text for words in _TRY_AGAIN):
            return Unavailable(text)
        if code in _TRANSIENT or not text.startswith(("etcdserver: ", "leasehold: ")):
            return OSError(text)
        refusal = Refused(text)
        refusal._is_limit = code == _RESOURCE_EXHAUSTED
        return refusal

    async def _authorized(self) -> dict[str, str]:
        """Return the headers of a request."""
        headers = {**self._headers, INCARNATION: self.members.incarnation}
        token = await self.login.token()
        return {**headers, "authorization": token} if token else headers

    async def _authenticate(self, password: str, member: Member) -> tuple[str, float]:
        """Return a token, and when to replace it."""
        body = {"name": self.settings.user, "password": password}
        headers, sent = {**self._headers, INCARNATION: self.members.incarnation}, clock()
        with self._using(member):
            if member.endpoint not in self.settings.endpoints and not await self.members.serves(member):
                raise OSError("it no longer serves this cluster")
            told, message = await self._logins.post(member, "/v3/auth/authenticate", headers, body)
            is_off = "authentication is not enabled" in str(message.get("error"))
            token = "" if is_off else self._result(headers, message)["token"]
            return token, sent + int(told.get("grpc-metadata-leasehold-token-ttl-ms", 120_000)) / 2000

    def close(self) -> None:
        for pool in (self.calls, self.renewals, self._logins):
            pool.close()


async def _next(messages: AsyncIterator[Json]) -> Json:
    if (message := await anext(messages, None)) is None:
        raise EOFError("the stream has ended")
    return message


def to_text(data: bytes) -> str:
    """Decode UTF-8. Each other byte becomes a lone surrogate, from which ``to_bytes`` restores it."""
    return data.decode(errors="surrogateescape")


def to_bytes(text: str) -> bytes:
    return text.encode(errors="surrogateescape")


def encode(data: bytes) -> str:
    return base64.b64encode(data).decode()


def decode(text: str) -> str:
    return to_text(base64.b64decode(text))


def under(prefix: bytes) -> Json:
    """Return the range of the keys under a prefix."""
    stem = prefix.rstrip(b"\xff")
    end = stem[:-1] + bytes([stem[-1] + 1]) if stem else b"\0"
    return {"key": encode(prefix or b"\0"), "range_end": encode(end)}
