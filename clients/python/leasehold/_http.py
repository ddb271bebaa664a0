"""Speaks as much HTTP/1.1 as the JSON gateway needs; the standard library has no client for asyncio."""

import asyncio
import json
from collections.abc import AsyncIterator, Mapping
from functools import lru_cache
from typing import Any, NamedTuple

from ._settings import Endpoint, Settings
from ._tasks import call_later, clock

Json = dict[str, Any]

# What a connection raises when it breaks, is silent, or carries something else than HTTP and JSON.
FAILURES = (OSError, EOFError, ValueError)

# For this long after an answer, a connection is assumed to work.
_JUST_SECONDS = 0.25

_VERSION = b"HTTP/1."
_CLOSED = "the connection was closed; check the TLS settings if this lasts"

# The heads of answers differ only in the length, so the parsed ones are cached.
_HEADS_MAX = 64

_BUFFER_BYTES = 32768


class Member(NamedTuple):
    """Names one address of an endpoint."""

    endpoint: Endpoint
    address: str

    def __str__(self) -> str:
        return f"{self.endpoint}" + ("" if self.address == self.endpoint.host else f" ({self.address})")


@lru_cache(_HEADS_MAX)
def _parse_head(head: bytes) -> tuple[int, Mapping[str, str]]:
    """Return the status and the headers of what follows "HTTP/1."."""
    first, *lines = head.decode("latin-1").strip().split("\r\n")
    fields = (line.partition(":") for line in lines)
    return int(first[2:5]), {name.lower(): value.strip() for name, _, value in fields}


class Response:
    """Reads one response."""

    def __init__(self, reader: asyncio.StreamReader) -> None:
        self._reader = reader
        self.status = 0
        self.headers: Mapping[str, str] = {}

    async def begin(self) -> None:
        try:
            # A proxy may send interim responses, such as 100 Continue, which have no body.
            while self.status < 200:
                if await self._reader.readexactly(len(_VERSION)) != _VERSION:
                    raise ValueError("the port does not speak plain HTTP; does it need https://?")
                self.status, self.headers = _parse_head(await self._reader.readuntil(b"\r\n\r\n"))
        except asyncio.IncompleteReadError:
            raise EOFError(_CLOSED) from None
        except asyncio.LimitOverrunError:
            raise ValueError("the headers of its answer are too long") from None
        if self.headers.get("content-length") == "0":
            raise ValueError(f"HTTP status {self.status} without a body")

    async def _line(self) -> str:
        line = await self._reader.readline()
        if not line.endswith(b"\n"):
            raise EOFError(_CLOSED)
        return line.decode("latin-1").strip()

    async def _parts(self) -> AsyncIterator[bytes]:
        if "chunked" in self.headers.get("transfer-encoding", "").lower():
            while size := int((await self._line()).partition(";")[0], 16):
                yield await self._reader.readexactly(size)
                await self._line()
            while await self._line():
                pass
        elif "content-length" in self.headers:
            yield await self._reader.readexactly(int(self.headers["content-length"]))
        else:
            while part := await self._reader.read(65536):
                yield part

    async def message(self) -> Json:
        """Read the whole body, and return its first message."""
        if "content-length" in self.headers and "transfer-encoding" not in self.headers:
            body = await self._reader.readexactly(int(self.headers["content-length"]))
        else:
            body = b"".join([part async for part in self._parts()])
        if not (line := body.lstrip().partition(b"\n")[0]):
            raise ValueError(f"HTTP status {self.status} without a body")
        return self._parse(line)

    async def messages(self) -> AsyncIterator[Json]:
        """Yield the JSON object of each line of the body."""
        unfinished = bytearray()
        async for part in self._parts():
            *ends, rest = part.split(b"\n")
            for end in ends:
                if (line := unfinished + end).strip():
                    yield self._parse(line)
                unfinished.clear()
            unfinished += rest
        if unfinished.strip():
            yield self._parse(unfinished)

    def _parse(self, line: bytes | bytearray) -> Json:
        if line.startswith(b"{") and line.rstrip().endswith(b"}"):
            message: Json = json.loads(line.decode())
            # A proxy may describe its own failure in JSON too.
            if self.status == 200 or message.get("error"):
                return message
        raise ValueError(f"HTTP status {self.status}: {line[:200].decode(errors='replace').strip()}")


class _Receiver(asyncio.StreamReaderProtocol, asyncio.BufferedProtocol):
    """Receives into one buffer. Otherwise asyncio would allocate 256 KiB for each read, with three system calls."""

    def __init__(self, reader: asyncio.StreamReader) -> None:
        super().__init__(reader)
        self.reader = reader
        self.received_at = clock()
        self._buffer = memoryview(bytearray(_BUFFER_BYTES))

    def get_buffer(self, sizehint: int) -> memoryview:
        return self._buffer

    def buffer_updated(self, nbytes: int) -> None:
        self.received_at = clock()
        self.data_received(bytes(self._buffer[:nbytes]))


class Connection:
    """Carries requests to one member, one after the other."""

    def __init__(self, member: Member, transport: asyncio.Transport, receiver: _Receiver) -> None:
        self.member = member
        self._receiver = receiver
        self._reader = receiver.reader
        self._silence: asyncio.TimerHandle | None = None
        self._transport = transport
        self._common_headers = f"Host: {member.endpoint}\r\nContent-Type: application/json\r\n"

    @classmethod
    async def open(cls, member: Member, settings: Settings) -> "Connection":
        tls = settings.tls()
        host, port = member.endpoint
        # Certificates name a host without the dot that ends an absolute name.
        name = host.removesuffix(".") if tls else None
        transport, receiver = await asyncio.get_running_loop().create_connection(
            lambda: _Receiver(asyncio.StreamReader()), member.address, port, ssl=tls, server_hostname=name
        )
        return cls(member, transport, receiver)

    async def post(self, path: str, headers: Mapping[str, str], *requests: Json) -> Response:
        content = "\n".join(map(json.dumps, requests))
        fields = "".join([f"{name}: {value}\r\n" for name, value in headers.items()])
        head = f"POST {path} HTTP/1.1\r\n{self._common_headers}Content-Length: {len(content)}\r\n{fields}"
        self._transport.write(f"{head}\r\n{content}".encode())
        response = Response(self._reader)
        await response.begin()
        return response

    @property
    def is_open(self) -> bool:
        return not self._reader.at_eof() and not self._transport.is_closing()

    @property
    def silent_seconds(self) -> float:
        return clock() - self._receiver.received_at

    def limit_silence(self, seconds: float) -> None:
        """Make reads raise TimeoutError once nothing has arrived for some time."""
        if (remaining := seconds - self.silent_seconds) > 0:
            self._silence = call_later(remaining, self.limit_silence, seconds)
        else:
            self._reader.set_exception(TimeoutError())

    def close(self) -> None:
        if self._silence:
            self._silence.cancel()
        self._transport.abort()


class Pool:
    """Keeps a few idle connections for calls."""

    def __init__(self, settings: Settings, size: int) -> None:
        self._size = size
        self._settings = settings
        self._idle: list[Connection] = []

    async def post(
        self, member: Member, path: str, headers: Mapping[str, str], body: Json
    ) -> tuple[Mapping[str, str], Json]:
        """Return the headers and the message of a response."""
        connection = await self._take(member)
        try:
            response = await connection.post(path, headers, body)
            message = await response.message()
        except BaseException:
            connection.close()
            raise
        if response.status == 200 and response.headers.get("connection", "").lower() != "close":
            self._idle.append(connection)
            if len(self._idle) > self._size:
                self._idle.pop(0).close()
        else:
            # Behind a load balancer, the next connection may reach another member.
            connection.close()
        return response.headers, message

    def has_just_answered(self, member: Member) -> bool:
        """Return whether the next request to a member gets a connection that has just carried an answer."""
        latest = next((it for it in reversed(self._idle) if it.member == member and it.is_open), None)
        return latest is not None and latest.silent_seconds < _JUST_SECONDS

    async def _take(self, member: Member) -> Connection:
        for connection in [idle for idle in reversed(self._idle) if idle.member == member]:
            self._idle.remove(connection)
            if connection.is_open:
                return connection
            connection.close()
        return await Connection.open(member, self._settings)

    def close(self) -> None:
        while self._idle:
            self._idle.pop().close()
