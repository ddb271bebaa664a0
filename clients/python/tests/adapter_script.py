"""Runs the scripts of the conformance suite; docs/reference/lock-protocol.md lists the steps."""

import asyncio
import os
import signal
import sys
import threading
import time
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from pathlib import Path

import leasehold
import leasehold.aio

POLL_SECONDS = 0.02
scripts = []
thread_state = threading.local()
context_marks = ContextVar("marks", default=0)


def parse(words):
    """Consume the words up to the end of the current block, and return each step with its body."""
    steps = []
    while (word := next(words, "}")) != "}":
        if word == "{":
            steps[-1][1].extend(parse(words))
        else:
            steps.append((word, []))
    return steps


def close_options(timeout):
    return {"timeout": int(timeout)} if timeout else {}


class Script:
    def __init__(self, api, journal, ttl):
        self.journal = Path(journal)
        self.ttl = int(ttl)
        self.client = api.connect(lazy=True, namespace=f"{self.journal.name}/", discover_members=False)
        self.leadership = None
        self.database = None

    def close_on_signal(self, timeout=""):
        def handle(*_):
            self.close(timeout)
            sys.exit()

        signal.signal(signal.SIGTERM, handle)

    def transaction(self, hold, port):
        import psycopg2

        # The connection stays open, because closing it would hide a missing rollback.
        self.database = psycopg2.connect(host="127.0.0.1", port=port, user="test", dbname="test")
        return hold.transaction(self.database)

    def perform_without_waiting(self, word, hold):
        match word:
            case "require":
                hold.require()
            case "is-leader":
                self.note(f"leader {self.leadership.is_leader}".lower())
            case "mark":
                thread_state.marks = getattr(thread_state, "marks", 0) + 1
                context_marks.set(context_marks.get() + 1)
                self.note(f"marks: thread {thread_state.marks}, context {context_marks.get()}")
            case _:
                raise ValueError(f"unknown step {word}")

    def is_resumed(self, word):
        return f"resume {word}\n" in self.journal.read_text(encoding="utf-8")

    @contextmanager
    def noting(self, word):
        self.note(f"{word} begins")
        try:
            yield
        except BaseException as e:
            self.note(f"{word} failed: {type(e).__name__}: {e}")
            raise
        self.note(f"{word} returned")

    def note(self, line):
        with self.journal.open("a", encoding="utf-8") as file:
            file.write(f"{line}\n")


class BlockingScript(Script):
    def __init__(self, journal, ttl):
        super().__init__(leasehold, journal, ttl)

    def start(self, steps):
        def run():
            # The journal has the failure.
            with suppress(Exception):
                self.run(steps, None)

        threading.Thread(target=run, daemon=True).start()

    def close(self, timeout):
        self.client.close(**close_options(timeout))

    def run(self, steps, hold):
        for word, body in steps:
            with self.noting(word):
                self.perform(word, body, hold)

    def term(self, steps, hold):
        with self.noting("term"):
            self.run(steps, hold)

    def perform(self, word, body, hold):
        verb, _, argument = word.partition("=")
        match verb:
            case "lead":
                self.leadership = self.client.lead(argument, lambda held: self.term(body, held), ttl=self.ttl)
            case "lock":
                # A script may take a lock inside a transaction, to learn of a stop.
                with self.client.lock(argument, ttl=self.ttl, guards_database=False) as held:
                    self.run(body, held)
            case "read":
                with self.client.read_lock(argument) as held:
                    self.run(body, held)
            case "once":
                hold.run_once(argument, lambda: self.run(body, hold))
            case "transaction":
                with self.transaction(hold, argument):
                    self.run(body, hold)
            case "catch-loss" | "catch-all":
                with suppress(leasehold.LockLost if verb == "catch-loss" else BaseException):
                    self.run(body, hold)
            case "sleep":
                self.sleep(word, hold)
            case "busy":
                self.stay_busy(word)
            case "view":
                with self.client.observe(argument) as view:
                    for leader in view:
                        self.note(f"view {leader.value if leader else 'empty'}")
            case "close-leadership":
                self.leadership.close(**close_options(argument))
            case "close-client":
                self.close(argument)
            case "exit":
                signal.pthread_kill(threading.main_thread().ident, signal.SIGTERM)
                self.stay_busy(word)
            case _:
                self.perform_without_waiting(word, hold)

    def sleep(self, word, hold):
        while not hold.wait_for_risk(POLL_SECONDS):
            if self.is_resumed(word):
                return
        raise leasehold.LockLost("wait_for_risk has reported a stop")

    def stay_busy(self, word):
        while not self.is_resumed(word):
            time.sleep(POLL_SECONDS)


class AsyncScript(Script):
    def __init__(self, journal, ttl):
        super().__init__(leasehold.aio, journal, ttl)
        self.loop = asyncio.new_event_loop()
        self.started = []
        threading.Thread(target=self.loop.run_forever, daemon=True).start()

    def start(self, steps):
        self.started.append(asyncio.run_coroutine_threadsafe(self.run(steps, None), self.loop))

    def close(self, timeout):
        asyncio.run_coroutine_threadsafe(self.client.close(**close_options(timeout)), self.loop).result()

    async def run(self, steps, hold):
        for word, body in steps:
            with self.noting(word):
                await self.perform(word, body, hold)

    async def term(self, steps, hold):
        with self.noting("term"):
            await self.run(steps, hold)

    async def perform(self, word, body, hold):
        verb, _, argument = word.partition("=")
        match verb:
            case "lead":
                self.leadership = self.client.lead(argument, lambda held: self.term(body, held), ttl=self.ttl)
            case "lock":
                async with self.client.lock(argument, ttl=self.ttl, guards_database=False) as held:
                    await self.run(body, held)
            case "read":
                async with self.client.read_lock(argument) as held:
                    await self.run(body, held)
            case "once":
                await hold.run_once_async(argument, lambda: self.run(body, hold))
            case "transaction":
                with self.transaction(hold, argument):
                    await self.run(body, hold)
            case "catch-loss" | "catch-all":
                with suppress(leasehold.LockLost if verb == "catch-loss" else BaseException):
                    await self.run(body, hold)
            case "sleep":
                await self.sleep(word)
            case "busy":
                await self.stay_busy(word)
            case "view":
                async with self.client.observe(argument) as view:
                    async for leader in view:
                        self.note(f"view {leader.value if leader else 'empty'}")
            case "close-leadership":
                await self.leadership.close(**close_options(argument))
            case "close-client":
                await self.client.close(**close_options(argument))
            case "exit":
                signal.pthread_kill(threading.main_thread().ident, signal.SIGTERM)
                await self.stay_busy(word)
            case _:
                self.perform_without_waiting(word, hold)

    async def sleep(self, word):
        while True:
            await asyncio.sleep(POLL_SECONDS)
            if self.is_resumed(word):
                return

    async def stay_busy(self, word):
        while not self.is_resumed(word):
            try:
                await self.sleep(word)
            except asyncio.CancelledError:
                self.note("interrupted")


def answer(command, *words):
    match command:
        case "open":
            kind = AsyncScript if "ADAPTER_USES_ASYNCIO" in os.environ else BlockingScript
            scripts.append(kind(*words))
        case "run":
            scripts[-1].start(parse(iter(words)))
        case "hook":
            scripts[-1].close_on_signal(*words)
        case "return":
            print("ok", flush=True)
            sys.exit()
        case _:
            raise ValueError(f"unknown command script {command}")
