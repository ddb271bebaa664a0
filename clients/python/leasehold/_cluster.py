"""Sends calls and opens streams, as the client's user and within its incarnation."""

import asyncio
import base64
import os
import socket
from collections.abc import AsyncGenerator, Awaitable, Iterator, Mapping
from contextlib import contextmanager, suppress
from typing import TypeVar
from urllib.parse import quote

from ._errors import Error, Refused, Unavailable
from ._http import FAILURES, Connection, Json, Member, Pool
from ._members import INCARNATION, Members
from ._settings import Settings, parse_endpoints
from ._tasks import clock, spawn, within

T = TypeVar("T")

# A member that does not answer for this long counts as failed.
SILENCE_SECONDS = 3.0

BATCH = "/leasehold/v1/locks/batch"

# How often the client lists the members, and how often while no configured one works.
_LIST_SECONDS, _RETURN_SECONDS = 60, 5

# The gRPC codes of failures that another attempt may overcome.
_TRANSIENT = {1, 4, 10, 13, 14}
# After these, the same member gets the request again.
_TRY_AGAIN = ("too many requests", "user-requests allows", "no such Follow stream")
_LOG_IN = ("invalid auth token", "user name is empty", "rights are checked from now on")


class Cluster:
    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        self.members = Members(settings)
        self.calls = Pool(settings, 4)
        self.renewals = Pool(settings, 2)
        self._logins = Pool(settings, 1)
        self._connecting: asyncio.Task[Error | None] | None = None
        self.is_connected = False
        self._token = ""
        # When to log in again; 0 if requests must wait for that.
        self._login_due = 0.0
        self._login: asyncio.Task[Refused | None] | None = None
        labels = {"host": socket.gethostname(), "process": str(os.getpid()), "service": os.getenv("OTEL_SERVICE_NAME")}
        self._headers = {
            "grpc-metadata-hasleader": "true",
            "grpc-metadata-leasehold-name": quote(settings.name, ""),
            "grpc-metadata-leasehold-labels": ",".join(f"{k}={quote(v, '')}" for k, v in labels.items() if v),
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
                async with self.calls.slots:
                    answer = await self.send(
                        self.calls, members.current, members.incarnation, "/v3/cluster/member/list", {}
                    )
                voters = [member for member in answer.get("members", []) if not member.get("isLearner")]
                members.advertised, _ = parse_endpoints(
                    ",".join(url for it in voters for url in it.get("clientURLs", []))
                )
            await members.lost_one.wait(_RETURN_SECONDS if members.spares or members.is_failing else _LIST_SECONDS)
            await asyncio.sleep(1)

    def key(self, name: str) -> bytes:
        return (self.settings.namespace + name).encode()

    async def in_time(self, work: Awaitable[T]) -> T:
        """Await work that retries without end, for the client's timeout at most."""
        try:
            return await within(self.settings.timeout, work)
        except TimeoutError:
            raise self.unavailable() from None

    def unavailable(self) -> Unavailable:
        return Unavailable(f"no member answered in time: {self.members.problems()}".rstrip(": "))

    async def call(self, path: str, body: Json) -> Json:
        """Send a request that may run twice, to one member after the other, until one answers."""
        await self.connect()
        while True:
            with suppress(Unavailable):
                async with self.calls.slots:
                    return await self.send(self.calls, self.members.current, self.members.incarnation, path, body)
            await self.members.pause()

    async def send(
        self, pool: Pool, member: Member, incarnation: str, path: str, body: Json, seconds: float = SILENCE_SECONDS
    ) -> Json:
        """Make one attempt. After Unavailable, the outcome is unknown."""
        headers = {**await self._authorized(), INCARNATION: incarnation}
        with self._using(member):
            _, message = await within(seconds, pool.post(member, path, headers, body))
            return self._result(member, headers, message)

    async def send_batch(self, member: Member, incarnation: str, requests: list[Json]) -> list[Json | Exception] | None:
        """Make one attempt, and return the status or error of each request; None if the member takes no batches."""
        headers = {**await self._authorized(), INCARNATION: incarnation}
        with self._using(member):
            _, message = await within(SILENCE_SECONDS, self.calls.post(member, BATCH, headers, {"requests": requests}))
            if message.get("error") == "Not Found":
                return None
            responses = self._result(member, headers, message).get("responses", [])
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
        self, member: Member, incarnation: str, path: str, body: Json, seconds: float
    ) -> AsyncGenerator[Json, None]:
        """Yield the messages of a stream until it is silent for some seconds, or raise Unavailable."""
        headers = {**await self._authorized(), INCARNATION: incarnation}
        with self._using(member):
            connection = await within(SILENCE_SECONDS, Connection.open(member, self.settings))
            try:
                messages = (await within(SILENCE_SECONDS, connection.post(path, headers, body))).messages()
                message = await within(SILENCE_SECONDS, anext(messages, None))
                while message is not None and incarnation == self.members.incarnation:
                    yield self._result(member, headers, message)
                    try:
                        message = await within(seconds, anext(messages, None))
                    except TimeoutError:
                        return
                raise EOFError("the stream has ended")
            finally:
                connection.close()

    @contextmanager
    def _using(self, member: Member) -> Iterator[None]:
        try:
            yield
        except FAILURES as e:
            self.members.failed(member, str(e) or type(e).__name__)
            raise Unavailable from e

    def _result(self, member: Member, headers: Mapping[str, str], message: Json) -> Json:
        error = message.get("error")
        if error is None:
            self.members.answered(member)
            result: Json = message.get("result", message)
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
            if token == self._token:
                self._login_due = 0
            return Unavailable(text)
        if any(words in text for words in _TRY_AGAIN):
            return Unavailable(text)
        is_refusal = code not in _TRANSIENT and text.startswith(("etcdserver: ", "leasehold: "))
        return Refused(text) if is_refusal else OSError(text)

    async def _authorized(self) -> dict[str, str]:
        """Return the headers of a request. A token is replaced at half its lifetime, while it is still in use."""
        if self.settings.user and clock() >= self._login_due:
            if not self._login or self._login.done():
                self._login = spawn(self._log_in())
            if not self._login_due and (refusal := await asyncio.shield(self._login)):
                raise refusal
        return {**self._headers, "authorization": self._token} if self._token else self._headers

    async def _log_in(self) -> Refused | None:
        body = {"name": self.settings.user, "password": self.settings.password}
        while True:
            member, sent = self.members.current, clock()
            headers = {**self._headers, INCARNATION: self.members.incarnation}
            try:
                with suppress(Unavailable), self._using(member):
                    if member in self.members.spares and not await self.members.serves(member):
                        raise OSError("it no longer serves this cluster")
                    request = self._logins.post(member, "/v3/auth/authenticate", headers, body)
                    told, message = await within(SILENCE_SECONDS, request)
                    is_off = "authentication is not enabled" in str(message.get("error"))
                    self._token = "" if is_off else self._result(member, headers, message)["token"]
                    self._login_due = sent + int(told.get("grpc-metadata-leasehold-token-ttl-ms", 120_000)) / 2000
                    return None
            except Refused as refusal:
                self._login_due = self._login_due and clock() + 1
                return refusal
            await self.members.pause()

    def close(self) -> None:
        for pool in (self.calls, self.renewals, self._logins):
            pool.close()


def encode(data: bytes) -> str:
    return base64.b64encode(data).decode()


def decode(text: str) -> str:
    return base64.b64decode(text).decode(errors="replace")


def under(prefix: bytes) -> Json:
    """Return the range of the keys under a prefix that ends with a slash."""
    return {"key": encode(prefix), "range_end": encode(prefix[:-1] + b"0")}
