"""Provides a proxy in front of the member at LEASE_CLIENT_ENDPOINTS."""

import asyncio
import json
import os
import time
import unittest
import uuid
from collections import Counter
from contextlib import closing, suppress

from servers import DROP, HANG, listen, read_request

import leasehold.aio
from leasehold._settings import parse_endpoints

MEMBER = parse_endpoints(os.environ["LEASE_CLIENT_ENDPOINTS"])[0][0]


async def until(condition):
    deadline = time.monotonic() + 30
    while not condition():
        assert time.monotonic() < deadline
        await asyncio.sleep(0.01)


class Proxy:
    """Passes each request on. Its rule may give the answer's delay in seconds, HANG, DROP, or a status and a body."""

    def __init__(self):
        self.rule = lambda call: 0
        self.seen = Counter()
        self._writers = []

    def cut_off(self):
        """End the open connections, and each later one at its first request."""
        self.rule = lambda call: DROP
        for writer in self._writers:
            writer.close()

    def decide(self, call, head, body):
        return self.rule(call)

    async def serve(self, reader, writer):
        self._writers.append(writer)
        with closing(writer), suppress(OSError, EOFError, asyncio.CancelledError):
            while True:
                call, head, body = await read_request(reader)
                self.seen[call] += 1
                action = self.decide(call, head, body) or 0
                if action == DROP:
                    return
                if action == HANG:
                    await reader.read()
                elif isinstance(action, tuple):
                    text = json.dumps(action[1])
                    writer.write(f"HTTP/1.1 {action[0]} Error\r\nContent-Length: {len(text)}\r\n\r\n{text}".encode())
                else:
                    await self._pass(head + body, action, writer)

    async def _pass(self, request, delay, client):
        reader, writer = await asyncio.open_connection(*MEMBER)
        with closing(writer):
            writer.write(request.replace(b"\r\n", b"\r\nConnection: close\r\n", 1))
            await asyncio.sleep(delay)
            while part := await reader.read(65536):
                client.write(part.replace(b"connection: close\r\n", b""))
                await client.drain()


class BehindProxy(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self):
        asyncio.get_running_loop().set_debug(False)
        self.name, self.proxy = f"python-{uuid.uuid4()}", Proxy()

    async def endpoint(self, proxy):
        return f"127.0.0.1:{await listen(self, proxy.serve)}"

    async def connect(self, proxy, ports=1, **options):
        endpoints = [await self.endpoint(proxy) for _ in range(ports)]
        client = await leasehold.aio.connect(endpoints, discover_members=False, **options)
        self.addAsyncCleanup(client.close)
        self.addCleanup(setattr, proxy, "rule", lambda call: 0)
        return client
