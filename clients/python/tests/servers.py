"""Provides what the proxy and the fake members of the tests share."""

import asyncio
import re

HANG, DROP = "hang", "drop"


async def listen(test, serve, **options):
    """Serve connections on a free port until the test ends, and return the port."""
    server = await asyncio.start_server(serve, "127.0.0.1", 0, **options)
    test.addCleanup(server.close)
    return server.sockets[0].getsockname()[1]


async def read_request(reader):
    """Return the last segment of a request's path, its head and its body."""
    head = await reader.readuntil(b"\r\n\r\n")
    body = await reader.readexactly(int(re.search(rb"Content-Length: (\d+)", head)[1]))
    return head.split()[1].decode().rpartition("/")[2], head, body
