"""The features of ``bench wide`` that kazoo has."""

from contextlib import contextmanager

from driver import NAME
from kazoo.client import KazooClient


@contextmanager
def connect(endpoint):
    client = KazooClient(endpoint)
    client.start()
    yield client
    client.stop()


def _take(recipe):
    with recipe:
        pass


def lock(client, cell):
    for name in cell.names:
        cell.enter_context(client.Lock(f"/{name}"))
    return lambda: _take(client.Lock(f"/{NAME}"))


def contended_lock(client, cell):
    return cell.at_once(lambda name: _take(client.Lock(f"/{name}")), [NAME] * cell.size)


def locks_at_once(client, cell):
    return cell.at_once(lambda name: _take(client.Lock(f"/{name}")), cell.names)


def read_lock(client, cell):
    for _ in range(cell.size):
        cell.enter_context(client.ReadLock(f"/{NAME}"))
    return lambda: _take(client.ReadLock(f"/{NAME}"))


def semaphore(client, cell):
    def permit():
        # A semaphore's node records its size.
        return client.Semaphore(f"/kazoo-permits-{cell.size}", max_leases=cell.size + 1)

    for _ in range(cell.size):
        cell.enter_context(permit())
    return lambda: _take(permit())
