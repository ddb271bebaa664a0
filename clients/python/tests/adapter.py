"""Lets the conformance suite drive this client; docs/use/locks.md lists the commands."""

import asyncio
import functools
import os
import sys
from concurrent.futures import ThreadPoolExecutor

import leasehold
import leasehold.aio

NAME = os.environ["LEASE_CLIENT_NAME"]
threads = ThreadPoolExecutor(100)
holds = {}
client = functools.cache(lambda: leasehold.connect(discover_members="ADAPTER_DISCOVERS" in os.environ))
observe = functools.cache(lambda name: client().observe(name))
discover = functools.cache(lambda service: client().discover(service))


def hold(mode, name, **options):
    if mode == "permit":
        return client().semaphore(name, 2, **options)
    if mode == "campaign":
        return client().campaign(name, NAME, **options)
    return getattr(client(), "lock" if mode == "lock" else f"{mode}_lock")(name, **options)


def acquire(mode, name, ttl, wait, priority=None):
    options = {"priority": int(priority), "priority_after": 1} if priority else {}
    holds[name] = threads.submit(hold, mode, name, ttl=int(ttl), wait=int(wait), **options)


def state(name):
    if not holds[name].done():
        return "waiting"
    try:
        held = holds[name].result()
    except leasehold.NotAcquired:
        return "not_acquired"
    return f"{held.state} {held.token}" + (" signalled" if held._claim.risk.done() else "")


def release(name):
    holds.pop(name).result().release()


def ask(name, within, to=""):
    return "told" if client().hand_over(name, reason=NAME, to=to, within=int(within) or None) else "not_told"


def asked(name):
    request = holds[name].result().wait_for_hand_over(0)
    return f"{request.reason} {request.within or 0:.0f}" if request else ""


def register(service, ttl):
    client().register(service, NAME, f"at {NAME}", ttl=int(ttl))


def burst(name, count):
    async def take():
        async with leasehold.aio.connect() as many:
            calls = [many.lock(f"{name}/{i}", ttl=60, wait=1) for i in range(int(count))]
            results = await asyncio.gather(*calls, many.campaign(name, ""), return_exceptions=True)
            await asyncio.gather(*(it.release() for it in results if isinstance(it, leasehold.aio.Hold)))
            return " ".join(type(it).__name__ for it in results if isinstance(it, Exception))

    return asyncio.run(take())


def enter(name):
    holds[name].result().__enter__()


def leave(name):
    holds[name].result().__exit__(None)


def fake(_timers):
    import freezegun

    freezegun.freeze_time("2020-01-01").start()


def holder(name):
    found = client().holder(name)
    return f"{found.name} {found.token}" if found else ""


def leader(name):
    found = observe(name).current
    return found.value if found else ""


def instances(service):
    return ",".join(sorted(" ".join(instance) for instance in discover(service).current.items()))


for line in sys.stdin.buffer:
    command, *words = line.decode().split()
    try:
        answer = globals()[command](*words)
    except leasehold.Error as e:
        answer = f"error {e}"
    print("ok" if answer is None else answer, flush=True)
os._exit(0)
