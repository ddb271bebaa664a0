"""Lets the conformance suite drive this client; docs/reference/lock-protocol.md lists the commands."""

import asyncio
import functools
import keyword
import os
import socket
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, nullcontext
from queue import Queue
from urllib.parse import urlsplit

import adapter_script

import leasehold
import leasehold.aio

NAME = os.environ["LEASE_CLIENT_NAME"]
OPTIONS = {
    "discover_members": "ADAPTER_DISCOVERS" in os.environ,
    "prefer_leader": "ADAPTER_IGNORES_LEADER" not in os.environ,
}
threads = ThreadPoolExecutor(1000)
holds = {}
runs = {}
leaderships = {}
endings = {}
transactions = {}
database = {}
entries = {}
registrations = {}
client = functools.cache(lambda: leasehold.connect(**OPTIONS))
observe = functools.cache(lambda name: client().observe(name))
discover = functools.cache(lambda service: client().discover(service))
script = adapter_script.answer


def look_up(host, port, *options, system=socket.getaddrinfo, **named):
    """Resolve the suite's names with the file in ADAPTER_HOSTS."""
    if not host.endswith(".test"):
        return system(host, port, *options, **named)
    with open(os.environ["ADAPTER_HOSTS"], encoding="utf-8") as hosts:
        return [found for line in hosts for found in system(line.split()[0], port, *options, **named)]


if "ADAPTER_HOSTS" in os.environ:
    socket.getaddrinfo = look_up


def hold(mode, name, **options):
    if mode == "permit":
        return client().semaphore(name, 2, **options)
    if mode == "campaign":
        return client().campaign(name, NAME, **options)
    return getattr(client(), "lock" if mode == "lock" else f"{mode}_lock")(name, **options)


def acquire(mode, name, ttl, wait, priority=None):
    options = {"priority": int(priority), "priority_after": 1} if priority else {}
    holds[name] = threads.submit(hold, mode, name, ttl=int(ttl), wait=float(wait), **options)


def take(name, ttl):
    acquire("lock", name, ttl, 3600)
    return holds[name].result().token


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


def once(name, run):
    said, outcome = runs[name] = Queue(), Queue()

    def work():
        said.put(lambda: "working")
        if outcome.get() != "success":
            raise RuntimeError("the work has failed")

    ended = threads.submit(holds[name].result().run_once, run, work)
    ended.add_done_callback(lambda _: said.put(lambda: f"skipped {it.by}" if (it := ended.result()) else "recorded"))
    return said.get()()


def finish(name, how):
    said, outcome = runs.pop(name)
    outcome.put(how)
    return said.get()()


def period(unit):
    return leasehold.run_name(unit)


def connect(url):
    import psycopg2
    import pymysql

    if url.startswith(("mariadb", "mysql")):
        options = {"user": "test", "database": "test", "cursorclass": pymysql.cursors.DictCursor}
        it = pymysql.connect(host="127.0.0.1", port=urlsplit(url).port, **options)
        database.update(connection=it, autocommit=it.autocommit)
    else:
        it = psycopg2.connect(url)
        database.update(connection=it, autocommit=lambda is_on: it.set_session(autocommit=is_on))
    database.pop("fence", None)
    database["autocommit"](True)


def sql(*words):
    if words == ("BEGIN",):
        return database["autocommit"](False)
    if words in (("COMMIT",), ("ROLLBACK",)):
        with database.pop("fence", nullcontext()):
            getattr(database["connection"], words[0].lower())()
        return database["autocommit"](True)
    with database["connection"].cursor() as cursor:
        cursor.execute(" ".join(words))
        row = cursor.fetchone() if cursor.description else None
        return row and next(iter(row.values() if isinstance(row, dict) else row))


def fence(name):
    database["fence"] = holds[name].result().fence(database["connection"])


def begin(name):
    transaction = holds[name].result().transaction(database["connection"])
    transaction.__enter__()
    transactions[name] = transaction


def end(name, how):
    with ExitStack() as block:
        block.push(transactions.pop(name))
        if how != "success":
            raise RuntimeError("the work has failed")


def lead(name, ttl, path):
    def note(event, token):
        with open(path, "a", encoding="utf-8") as file:
            file.write(f"{event} {NAME} {token}\n")

    def work(held):
        note("begin", held.token)
        try:
            while not (how := endings.pop(name, None)):
                held.require()
                time.sleep(0.02)
            if how == "throw":
                raise RuntimeError("the work has failed")
        finally:
            time.sleep(0.3)
            note("end", held.token)

    leaderships[name] = client().lead(name, work, ttl=int(ttl))


def end_work(name, how):
    endings[name] = how


def unlead(name):
    leaderships.pop(name).close()


def put(name, key, value):
    holds[name].result().put(key, value)


def transfer(source, target, amount):
    with client().locks([source, target], ttl=60, wait=60) as both:
        for account, change in ((source, -int(amount)), (target, int(amount))):
            key = f"{account}.balance"
            both[account].put(key, str(int(client().get(key)) + change))


def get(key):
    return client().get(key) or ""


def outcome(is_changed):
    return "changed" if is_changed else "unchanged"


def put_for(key, value, ttl):
    client().put(key, value, ttl=int(ttl))


def put_if_missing(key, value, ttl=None):
    return outcome(client().put_if_missing(key, value, ttl=ttl and int(ttl)))


def read(key):
    entry = entries[key] = client().get_entry(key)
    return entry.value if entry else ""


def put_if_unchanged(key, value):
    return outcome(client().put_if_unchanged(entries[key], value))


def delete_if_unchanged(key):
    return outcome(client().delete_if_unchanged(entries[key]))


def keep(key, value, ttl):
    registrations[key] = client().keep_key(key, value, ttl=int(ttl))


def update(key, value):
    registrations[key].update(value)


def held(prefix=""):
    def names(holders):
        return ",".join(it.name for it in holders)

    return "; ".join(
        f"{it.name} holders={names(it.holders)} waiters={names(it.waiters)} permits={names(it.permits)}"
        for it in client().held_locks(prefix)
    )


def break_(name):
    return "broken" if client().break_lock(name) else "free"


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
        answer = globals()[command.replace("-", "_") + ("_" if keyword.iskeyword(command) else "")](*words)
    except Exception as e:
        answer = f"error {type(e).__name__}: {e}".replace("\n", " ")
    print("ok" if answer is None else answer, flush=True)
os._exit(0)
