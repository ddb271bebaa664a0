"""Speaks as much HTTP/1.1 as the JSON gateway needs; the standard library has no client for asyncio."""

import asyncio
import json
from collections.abc import AsyncIterator, Mapping
from typing import Any, NamedTuple

from ._settings import Endpoint, Settings

Json = dict[str, Any]

# What a connection raises when it breaks, is silent, or carries something else than HTTP and JSON.
FAILURES = (OSError, EOFError, ValueError)


class Member(NamedTuple):
    """Names one address of an endpoint."""

    endpoint: Endpoint
    address: str

    def __str__(self) -> str:
        return f"{self.endpoint}" + ("" if self.address == self.endpoint.host else f" ({self.address})")


class Response:
    """Reads one response."""

    def __init__(self, reader: asyncio.StreamReader) -> None:
        self._reader = reader
        self.status = 0
        self.headers: dict[str, str] = {}

    async def begin(self) -> None:
        # A proxy may send interim responses, such as 100 Continue, which have no body.
        while self.status < 200:
            await self._read_head()
        if self.headers.get("content-length") == "0":
            raise ValueError(f"HTTP status {self.status} without a body")

    async def _read_head(self) -> None:
        first = await self._line()
        if not first.startswith("HTTP/1."):
            raise ValueError("the port does not speak plain HTTP; does it need https://?")
        self.status, self.headers = int(first[9:12]), {}
        while line := await self._line():
            name, _, value = line.partition(":")
            self.headers[name.lower()] = value.strip()

    async def _line(self) -> str:
        line = await self._reader.readline()
        if not line.endswith(b"\n"):
            raise EOFError("the connection was closed; check the TLS settings if this lasts")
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

    def _parse(self, line: bytearray) -> Json:
        if line.startswith(b"{") and line.rstrip().endswith(b"}"):
            message: Json = json.loads(line)
            # A proxy may describe its own failure in JSON too.
            if self.status == 200 or message.get("error"):
                return message
        raise ValueError(f"HTTP status {self.status}: {line[:200].decode(errors='replace').strip()}")


class Connection:
    """Carries requests to one member, one after the other."""

    def __init__(self, member: Member, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self.member = member
        self._reader = reader
        self._writer = writer

    @classmethod
    async def open(cls, member: Member, settings: Settings) -> "Connection":
        tls = settings.tls()
        host, port = member.endpoint
        # Certificates name a host without the dot that ends an absolute name.
        name = host.removesuffix(".") if tls else None
        streams = await asyncio.open_connection(member.address, port, ssl=tls, server_hostname=name)
        return cls(member, *streams)

    async def post(self, path: str, headers: Mapping[str, str], *requests: Json) -> Response:
        content = "\n".join(map(json.dumps, requests))
        fields = {"Host": self.member.endpoint, "Content-Type": "application/json", "Content-Length": len(content)}
        head = "".join(f"{name}: {value}\r\n" for name, value in {**fields, **headers}.items())
        self._writer.write(f"POST {path} HTTP/1.1\r\n{head}\r\n{content}".encode())
        response = Response(self._reader)
        await response.begin()
        return response

    @property
    def is_open(self) -> bool:
        return not self._reader.at_eof() and not self._writer.is_closing()

    def close(self) -> None:
        self._writer.transport.abort()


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
            messages = [message async for message in response.messages()]
            if not messages:
                raise ValueError(f"HTTP status {response.status} without a body")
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
        return response.headers, messages[0]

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
