"""Gives a test a real member and a namespace of its own. With pytest, use the fixture ``leasehold_sandbox``."""

import os
import shutil
import socket
import subprocess
import sys
import tempfile
import uuid
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from functools import partial
from pathlib import Path
from unittest import mock

from ._core import END_SECONDS, Core, running_cores
from ._errors import Error, Unavailable
from ._held_locks import find_oldest_rival, refuse_key_in_doubt
from ._tasks import clock
from .blocking import Client, connect

__all__ = ["Sandbox", "cluster", "sandbox"]

_START_SECONDS = 120

# Ends the member when its input ends, also if the tests are killed.
_SUPERVISOR = 'exec 3<&0; (read -r _ <&3; kill -9 $$; rm -rf "$0") & exec "$@" >"$0/log" 2>&1'


@contextmanager
def cluster() -> Iterator[str]:
    """Yield the endpoints in LEASE_TEST_ENDPOINTS. If it is not set, start leasehold-server and yield its endpoint."""
    if given := os.getenv("LEASE_TEST_ENDPOINTS"):
        yield given
        return
    if sys.platform == "win32":
        raise Error("no member runs on Windows; start one with Testcontainers, and set LEASE_TEST_ENDPOINTS")
    if not (program := shutil.which("leasehold-server")):
        raise Error("no leasehold-server on the PATH; add its directory, or set LEASE_TEST_ENDPOINTS")
    with socket.create_server(("127.0.0.1", 0)) as one, socket.create_server(("127.0.0.1", 0)) as other:
        endpoint, peer = (f"http://127.0.0.1:{port.getsockname()[1]}" for port in (one, other))
    home = tempfile.mkdtemp(prefix="leasehold-")
    flags = [f"--data-dir={home}/data", f"--listen-client-urls={endpoint}", f"--listen-peer-urls={peer}"]
    # The settings of another member must not reach this one.
    variables = {name: value for name, value in os.environ.items() if not name.startswith(("LEASEHOLD_", "ETCD_"))}
    member = subprocess.Popen(
        ["sh", "-c", _SUPERVISOR, home, program, *flags, "--listen-metrics-urls="],
        env={**variables, "LEASEHOLD_JAVA_OPTS": "-Xmx256m"},
        stdin=subprocess.PIPE,
        stderr=subprocess.DEVNULL,
        start_new_session=True,
    )
    try:
        deadline = clock() + _START_SECONDS
        while not _serves(endpoint):
            if member.poll() is not None or clock() > deadline:
                raise Error(f"leasehold-server did not start:\n{Path(home, 'log').read_text(errors='replace')}")
        yield endpoint
    finally:
        member.communicate(b"\n")


def _serves(endpoint: str) -> bool:
    with suppress(Unavailable), connect(endpoint, timeout=2) as client, client.lock(uuid.uuid4().hex, wait=2):
        return True
    return False


class Sandbox:
    """Holds the namespace of one test, and a client in it."""

    def __init__(self, endpoints: str, namespace: str, client: Client) -> None:
        self.endpoints = endpoints
        self.namespace = namespace
        self.client = client

    def lose(self, name: str) -> None:
        """Make the oldest holder of the named lock lose it. Raise Error if the lock is not held.

        A holder in this process sees the loss before the call returns.
        """
        own = self.client._cores.get()
        if not (oldest := own.submit(lambda: find_oldest_rival(own.cluster, name)).get()):
            raise Error(f"lock {name} is not held in the namespace {self.namespace}")
        _, entry = oldest
        refuse_key_in_doubt(entry)
        own.call("/v3/lease/revoke", {"ID": entry["lease"]}).get()
        for core in running_cores():
            core.submit(partial(_lose, core, int(entry["lease"])), lambda: None).get()


async def _lose(core: Core, lease_id: int) -> None:
    for claim in core.locks.claims:
        if claim.lease_id == lease_id:
            claim.lose("its key is gone")


@contextmanager
def sandbox(endpoints: str) -> Iterator[Sandbox]:
    """Point LEASE_CLIENT_ENDPOINTS and LEASE_CLIENT_NAMESPACE to a new namespace. Lazy clients follow them."""
    namespace = f"test-{uuid.uuid4().hex}/"
    with ExitStack() as ends:
        ends.enter_context(
            mock.patch.dict(os.environ, LEASE_CLIENT_ENDPOINTS=endpoints, LEASE_CLIENT_NAMESPACE=namespace)
        )
        _disconnect_lazy_clients()
        ends.callback(_disconnect_lazy_clients)
        yield Sandbox(endpoints, namespace, ends.enter_context(connect()))


def _disconnect_lazy_clients() -> None:
    for core in running_cores():
        if core.is_lazy:
            core.release_all().wait(END_SECONDS)
            core.close().wait(END_SECONDS)
