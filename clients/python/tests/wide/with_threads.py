"""The features of ``bench wide`` with ``leasehold.blocking``."""

import os
from concurrent.futures import ThreadPoolExecutor

from driver import BATCH, KEY, NAME, PREFIX, REST_TTL, SERVICE, TTL

import leasehold.blocking

connect = leasehold.blocking.connect


def _take(hold):
    with hold:
        pass


def _unique():
    return os.urandom(8).hex()


def _own_all(cell, open_one, end=lambda hold: hold.release()):
    """Open something for each name on other threads, so that no ``with`` block encloses the measured calls."""
    threads = cell.enter_context(ThreadPoolExecutor(BATCH))
    opened = list(threads.map(open_one, cell.names))
    cell.callback(lambda: list(threads.map(end, opened)))


def _hold_others(client, cell):
    _own_all(cell, lambda name: client.lock(name, ttl=TTL))


def lock(client, cell):
    _hold_others(client, cell)
    return lambda: _take(client.lock(NAME))


def contended_lock(client, cell):
    return cell.at_once(lambda name: _take(client.lock(name)), [NAME] * cell.size)


def locks_at_once(client, cell):
    return cell.at_once(lambda name: _take(client.lock(name)), cell.names)


def read_lock(client, cell):
    _own_all(cell, lambda _: client.read_lock(NAME, ttl=TTL))
    return lambda: _take(client.read_lock(NAME))


def semaphore(client, cell):
    _own_all(cell, lambda _: client.semaphore(NAME, cell.size + 1, ttl=TTL))
    return lambda: _take(client.semaphore(NAME, cell.size + 1))


def several_locks(client, cell):
    return lambda: _take(client.locks(cell.names))


def election(client, cell):
    _hold_others(client, cell)
    return lambda: _take(client.campaign(NAME, "value"))


def run_once(client, cell):
    _hold_others(client, cell)

    def operation():
        with client.lock(NAME) as hold:
            hold.run_once(_unique(), lambda: None)

    return operation


def lease(client, cell):
    _hold_others(client, cell)
    return lambda: _take(client.lease())


def put(client, cell):
    return lambda: client.put(KEY, cell.value)


def put_with_ttl(client, cell):
    client.get_entry(KEY)  # A release without this call has no TTL for a put either.
    return lambda: client.put(KEY, cell.value, ttl=TTL)


def conditional_put(client, cell):
    return lambda: client.put_if_unchanged(client.get_entry(KEY), cell.value)


def get(client, cell):
    return lambda: client.get(KEY)


def puts_at_once(client, cell):
    return cell.at_once(lambda key: client.put(key, "value"), cell.names)


def read_prefix(client, cell):
    return lambda: client.get_prefix(PREFIX)


def view_lookup(client, cell):
    view = cell.enter_context(client.view(PREFIX))
    key = PREFIX + "0"
    return lambda: view.current[key]


def view_change(client, cell):
    states = iter(cell.enter_context(client.view(PREFIX)))

    def operation():
        value = _unique()
        client.put(PREFIX + "0", value)
        while next(states)[PREFIX + "0"] != value:
            pass

    return operation


def service_lookup(client, cell):
    view = cell.enter_context(client.discover(SERVICE))
    return lambda: view.current["0"]


def register(client, cell):
    states = iter(cell.enter_context(client.discover(SERVICE)))

    def operation():
        with client.register(SERVICE, "new", "value"):
            while "new" not in next(states):
                pass
        while "new" in next(states):
            pass

    return operation


def leases_at_rest(client, cell):
    _own_all(cell, lambda _: client.lease(REST_TTL))


def kept_keys_at_rest(client, cell):
    _own_all(cell, lambda key: client.keep_key(key, "value", ttl=REST_TTL), lambda kept: kept.close())


def list_locks(client, cell):
    return lambda: client.held_locks(NAME)
