"""The features of ``bench wide`` with ``leasehold.aio``."""

import asyncio
import os
import threading
import time
from contextlib import contextmanager

from driver import BATCH, KEY, NAME, PREFIX, REST_TTL, SERVICE, TTL, answer_runs, require_success

import leasehold.aio

# The main thread waits for commands, while this loop goes on renewing.
_loop = asyncio.new_event_loop()


def _run(awaitable):
    async def wait():
        return await awaitable

    return asyncio.run_coroutine_threadsafe(wait(), _loop).result()


@contextmanager
def connect(endpoint):
    threading.Thread(target=_loop.run_forever, daemon=True).start()
    client = _run(leasehold.aio.connect(endpoint))
    yield client
    _run(client.close())


def measure(feature, client, cell):
    async def repeat(seconds):
        calls = 0
        end = time.monotonic() + seconds
        while calls == 0 or time.monotonic() < end:
            await operation()
            calls += 1
        return calls

    cell.ends = []
    cell.callback(lambda: _run(_in_batches(cell.ends, lambda end: end())))
    operation = _run(feature(client, cell))
    answer_runs(cell, lambda seconds: _run(repeat(seconds)))


async def _own(cell, opening):
    opened = await opening
    cell.ends.append(getattr(opened, "release", None) or opened.close)
    return opened


async def _take(opening):
    async with opening:
        pass


async def _at_once(calls):
    require_success(await asyncio.gather(*calls, return_exceptions=True))


async def _in_batches(items, call):
    for first in range(0, len(items), BATCH):
        await _at_once(map(call, items[first : first + BATCH]))


async def _nothing():
    pass


def _unique():
    return os.urandom(8).hex()


async def _hold_others(client, cell):
    await _at_once(_own(cell, client.lock(name, ttl=TTL)) for name in cell.names)


async def lock(client, cell):
    await _hold_others(client, cell)
    return lambda: _take(client.lock(NAME))


async def contended_lock(client, cell):
    return lambda: _at_once(_take(client.lock(NAME)) for _ in range(cell.size))


async def locks_at_once(client, cell):
    return lambda: _at_once(_take(client.lock(name)) for name in cell.names)


async def read_lock(client, cell):
    await _at_once(_own(cell, client.read_lock(NAME, ttl=TTL)) for _ in range(cell.size))
    return lambda: _take(client.read_lock(NAME))


async def semaphore(client, cell):
    await _at_once(_own(cell, client.semaphore(NAME, cell.size + 1, ttl=TTL)) for _ in range(cell.size))
    return lambda: _take(client.semaphore(NAME, cell.size + 1))


async def several_locks(client, cell):
    return lambda: _take(client.locks(cell.names))


async def election(client, cell):
    await _hold_others(client, cell)
    return lambda: _take(client.campaign(NAME, "value"))


async def run_once(client, cell):
    await _hold_others(client, cell)

    async def operation():
        async with client.lock(NAME) as hold:
            await hold.run_once_async(_unique(), _nothing)

    return operation


async def lease(client, cell):
    await _hold_others(client, cell)
    return lambda: _take(client.lease())


async def put(client, cell):
    return lambda: client.put(KEY, cell.value)


async def put_with_ttl(client, cell):
    await client.get_entry(KEY)  # A release without this call has no TTL for a put either.
    return lambda: client.put(KEY, cell.value, ttl=TTL)


async def conditional_put(client, cell):
    async def operation():
        await client.put_if_unchanged(await client.get_entry(KEY), cell.value)

    return operation


async def get(client, cell):
    return lambda: client.get(KEY)


async def puts_at_once(client, cell):
    return lambda: _at_once(client.put(key, "value") for key in cell.names)


async def lock_behind_gets(client, cell):
    async def operation():
        gets = [asyncio.create_task(client.get(KEY)) for _ in range(cell.size)]
        await asyncio.sleep(0)  # Starts the tasks.
        async with client.lock(NAME):
            cell.total += sum(task.done() for task in gets)
        await _at_once(gets)

    return operation


async def read_prefix(client, cell):
    return lambda: client.get_prefix(PREFIX)


def _lookup(view, key):
    async def operation():
        return view.current[key]

    return operation


async def view_lookup(client, cell):
    return _lookup(await _own(cell, client.view(PREFIX)), PREFIX + "0")


async def view_change(client, cell):
    states = aiter(await _own(cell, client.view(PREFIX)))

    async def operation():
        value = _unique()
        await client.put(PREFIX + "0", value)
        while (await anext(states))[PREFIX + "0"] != value:
            pass

    return operation


async def service_lookup(client, cell):
    return _lookup(await _own(cell, client.discover(SERVICE)), "0")


async def register(client, cell):
    states = aiter(await _own(cell, client.discover(SERVICE)))

    async def operation():
        async with client.register(SERVICE, "new", "value"):
            while "new" not in await anext(states):
                pass
        while "new" in await anext(states):
            pass

    return operation


async def leases_at_rest(client, cell):
    await _in_batches(cell.names, lambda _: _own(cell, client.lease(REST_TTL)))


async def kept_keys_at_rest(client, cell):
    await _in_batches(cell.names, lambda key: _own(cell, client.keep_key(key, "value", ttl=REST_TTL)))


async def list_locks(client, cell):
    return lambda: client.held_locks(NAME)
