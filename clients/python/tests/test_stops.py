"""Tests how a stop reaches blocking work, and what a close leaves to that work."""

import asyncio
import contextvars
import socket
import sqlite3
import threading
import weakref
from concurrent.futures import Future
from contextlib import closing, suppress
from queue import Queue
from types import SimpleNamespace

import pytest

import leasehold
from leasehold import _locks


def in_thread(work):
    result = Future()

    def run():
        try:
            result.set_result(work())
        except BaseException as e:
            result.set_exception(e)

    threading.Thread(target=run, daemon=True).start()
    return result


class Step:
    """Blocks work until the test lets it go on, without looking for a stop."""

    def __init__(self):
        self.begun, self.may_end = threading.Event(), threading.Event()

    def __call__(self, *_):
        self.begun.set()
        assert self.may_end.wait(30)


def is_recorded(client, name="job"):
    return bool(client.get(f"{name}.once/runs"))


WAITS = {
    "lock": lambda client, _: client.lock("taken"),
    "view": lambda client, _: list(client.view("keys/")),
    "risk": lambda _, order: (order.wait_for_risk(), order.require()),
    "hand-over": lambda _, order: (order.wait_for_hand_over(), order.require()),
}


@pytest.mark.parametrize("wait", WAITS)
def test_a_leaders_stop_ends_the_waits_within_its_inner_lock(client, until, wait):
    errors = Queue()

    def work(_):
        with client.lock("order") as order, pytest.raises(leasehold.LockLost) as error:
            order.put("begun", "yes")
            WAITS[wait](client, order)
        errors.put(str(error.value))

    with client.lock("taken"):
        client.lead("job", work)
        until(lambda: client.get("begun"))
        client.hand_over("job", reason="deploy")
        assert errors.get(timeout=30) == "lock job is to be handed over: deploy"


def test_stopped_work_takes_no_further_lock(client, leasehold_sandbox):
    with pytest.raises(leasehold.LockLost, match="lock job is lost"), client.lock("job"):
        leasehold_sandbox.lose("job")
        with client.lock("order"):
            pytest.fail("the work ran")


def test_an_inner_loss_and_an_outer_release_stop_nothing(client, leasehold_sandbox):
    def skip_order():
        with pytest.raises(leasehold.LockLost), client.lock("order") as order:
            leasehold_sandbox.lose("order")
            order.require()

    with client.lock("job") as hold:
        hold.run_once("run", skip_order)
        with client.lock("next") as following:
            hold.release()
            assert not following.wait_for_risk(0)
    assert is_recorded(client)


CALLS = {
    "none": lambda *_: None,
    "require": lambda hold, *_: hold.require(),
    "wait_for_risk": lambda hold, *_: hold.wait_for_risk(),
    "is_leader": lambda _, leadership, __: leadership.is_leader,
    "lock": lambda _, __, client: client.lock("other", guards_database=False),
}


@pytest.mark.parametrize("call", CALLS)
def test_a_run_commits_and_is_recorded_unless_a_call_has_reported_the_stop(client, caplog, call):
    own, step = leasehold.connect(allow_unfenced_databases=True), Step()

    def pay(hold, order):
        with suppress(leasehold.LockLost), order.transaction(db):
            db.execute("INSERT INTO paid VALUES (1)")
            step()
            with suppress(leasehold.LockLost):
                CALLS[call](hold, leadership, own)

    def work(hold):
        with own.lock("order") as order:
            hold.run_once("run", lambda: pay(hold, order))

    with closing(sqlite3.connect(":memory:", check_same_thread=False)) as db:
        db.execute("CREATE TABLE paid (amount int)")
        leadership = own.lead("job", work)
        assert step.begun.wait(30)
        own.close(timeout=0)
        step.may_end.set()
        assert leadership.wait(30)
        assert is_recorded(client) == bool(db.execute("SELECT * FROM paid").fetchall()) == (call == "none")
    assert ("is not recorded: the work under lock job must stop" in caplog.text) == (call != "none")


LATE_CALLS = {
    "is_leader": lambda it: it.leadership.is_leader,
    "lock": lambda it: it.client.lock("other"),
    "lease": lambda it: it.client.lease(),
    "register": lambda it: it.client.register("service", "one", "address"),
    "lead": lambda it: it.client.lead("other", print),
    "view": lambda it: list(it.view),
}


@pytest.mark.parametrize("call", LATE_CALLS)
@pytest.mark.parametrize("is_inside", [False, True])
def test_a_call_reports_the_close_only_to_its_own_run(client, call, is_inside):
    own, step = leasehold.connect(), Step()

    def learn():
        with suppress(leasehold.Error):
            LATE_CALLS[call](opened)

    leadership = own.lead("job", lambda hold: hold.run_once("run", lambda: (step(), is_inside and learn())))
    assert step.begun.wait(30)
    opened = SimpleNamespace(client=own, leadership=leadership, view=own.view("keys/"))
    own.close(timeout=0)
    if not is_inside:
        learn()
    step.may_end.set()
    assert leadership.wait(30)
    assert is_recorded(client) == (not is_inside and call != "is_leader")


@pytest.mark.parametrize("take", [lambda it: it.lock("job"), lambda it: it.lease()])
def test_the_state_reports_the_close(client, take):
    with pytest.raises(leasehold.LockLost, match="closed"), take(client) as guard:
        client.close(timeout=0)
        assert guard.state == "lost"


def test_stopped_work_that_asks_for_locks_is_warned_once(client, caplog):
    def work(_):
        client.close()
        for _ in range(2):
            with suppress(leasehold.LockLost):
                client.lock("flush")

    assert client.lead("job", work).wait(30)
    assert caplog.text.count("lock flush is refused") == 1


def test_a_closed_client_renews_records_and_then_releases(client):
    own, step = leasehold.connect(), Step()
    job = in_thread(own.locked("job", ttl=3)(lambda: leasehold.current_hold().run_once("run", step)))
    assert step.begun.wait(30)
    own.close()
    with pytest.raises(leasehold.NotAcquired):
        client.lock("job", wait=3)
    step.may_end.set()
    assert job.result(30) is None
    assert is_recorded(client) and not client.holder("job")


def test_the_renewals_after_a_close_have_a_limit(client, until, monkeypatch):
    monkeypatch.setattr(_locks, "_GRACE_SECONDS", 0.1)
    own = leasehold.connect()
    with pytest.raises(leasehold.LockLost, match="closed"), own.lock("job", ttl=600) as hold:
        own.close()
        until(lambda: hold._claim.state == "lost")
        assert client.holder("job")


@pytest.mark.parametrize("closed", ["leadership", "client"])
def test_a_close_that_times_out_releases_nothing_under_the_work(client, closed):
    step = Step()

    def work(_):
        order = own.lock("order")
        step()
        order.release()

    with leasehold.connect() as own, own.lead("job", work) as leadership:
        assert step.begun.wait(30)
        (own if closed == "client" else leadership).close(timeout=0.1)
        assert not leadership.wait()
    assert client.holder("job") and client.holder("order")
    step.may_end.set()
    assert leadership.wait(30) and not client.holder("job")


def test_the_timeout_also_counts_when_the_work_itself_closes(client):
    step = Step()
    leadership = client.lead("job", lambda _: (client.close(timeout=0.1), step()))
    assert not leadership.wait()
    step.may_end.set()
    assert leadership.wait(30)


def test_each_term_has_a_fresh_thread_and_a_copy_of_the_context(client):
    local, variable, terms = threading.local(), contextvars.ContextVar("test"), Queue()

    def work(hold):
        found = (dict(vars(local)), variable.get(None))
        variable.set("term")
        with socket.socket() as connection:
            local.cycle = [connection]
            local.cycle.append(local.cycle)
        terms.put((found, weakref.ref(connection)))
        hold.wait_for_risk()

    variable.set("caller")
    with client.lead("job", work):
        first, connection = terms.get(timeout=30)
        client.hand_over("job")
        assert terms.get(timeout=30)[0] == first == ({}, "caller")
        assert not connection()


def test_an_unlimited_wait_for_ones_own_lock_fails(client, until, caplog):
    def permit(name):
        return client.semaphore(name, 2)

    def nest(name, outer, *inner):
        with outer(name):
            return nest(name, *inner) if inner else "held"

    read, write = client.read_lock, client.write_lock
    for calls in [client.lock] * 2, [write, write], [permit] * 3:
        assert "not reentrant" in str(in_thread(lambda calls=calls: nest("own", *calls)).exception(30))
    assert nest("shared", read, read) == nest("pool", permit, permit) == "held"
    with client.lead("job", lambda _: client.lock("job")):
        until(lambda: "not reentrant" in caplog.text)


def test_a_coroutine_in_place_of_blocking_work_is_named(client, until, caplog):
    with client.lead("job", lambda _: asyncio.sleep(0)):
        until(lambda: "it returned a coroutine" in caplog.text)


KINDS = {
    "lock": lambda client: client.lock("x"),
    "group": lambda client: client.locks(["x", "y"]),
    "candidate": lambda client: client.campaign("x", "me"),
    "read": lambda client: client.read_lock("x"),
    "write": lambda client: client.write_lock("x"),
    "permit": lambda client: client.semaphore("x", 2),
}


@pytest.mark.parametrize("outer", KINDS)
def test_an_unlimited_wait_for_ones_own_name_fails_under_any_other_kind(client, outer):
    def nest():
        with KINDS[outer](client):
            for inner in sorted(KINDS.keys() - {outer}):
                with pytest.raises(RuntimeError, match=r"lock x is not reentrant.*itself"):
                    KINDS[inner](client)

    in_thread(nest).result(30)


def test_a_second_read_lock_of_one_thread_fails_without_a_with_block_too(client, until):
    def read():
        client.read_lock("x").release()
        outer = client.read_lock("x")
        client.read_lock("x").release()
        writer = in_thread(lambda: client.write_lock("x").release())
        until(lambda: client.get_prefix("x/write/"))
        with pytest.raises(RuntimeError, match="itself"):
            client.read_lock("x")
        outer.release()
        client.read_lock("x").release()
        writer.result(30)

    in_thread(read).result(30)


@pytest.mark.parametrize("wait", [None, 0, 600])
def test_a_nested_read_lock_fails_instead_of_waiting_for_a_writer(client, until, wait):
    def read():
        with client.read_lock("x"):
            client.read_lock("x", wait=wait).release()
            writer = in_thread(lambda: client.write_lock("x").release())
            until(lambda: client.get_prefix("x/write/"))
            with pytest.raises(RuntimeError, match=r"not reentrant.*itself"):
                client.read_lock("x", wait=wait)
        writer.result(30)

    in_thread(read).result(30)


def test_a_nested_permit_waits_for_other_permits_but_not_behind_a_lock(client, until):
    def when_queued(count, step):
        until(lambda: len(client.get_prefix("x/")) == count)
        return step()

    def nest():
        other = client.semaphore("x", 2)
        with client.semaphore("x", 2):
            in_thread(lambda: when_queued(3, other.release))
            client.semaphore("x", 2).release()
            lock = in_thread(lambda: client.lock("x").release())
            with pytest.raises(RuntimeError, match=r"holds a permit.*itself"):
                when_queued(2, lambda: client.semaphore("x", 2))
        lock.result(30)

    in_thread(nest).result(30)
