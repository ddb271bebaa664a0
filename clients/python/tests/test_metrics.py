"""Tests the callback on_lock."""

import contextvars
import threading
from queue import Queue

import pytest

import leasehold


def test_each_lock_reports_once_even_if_the_callback_fails(leasehold_sandbox, late_renewal, caplog):
    events = []

    def record(event):
        events.append(event)
        raise SystemExit

    with leasehold.connect(on_lock=record) as client:
        with client.lock("b"), pytest.raises(leasehold.NotAcquired):
            client.locks(["a", "b"], wait=0.2)
        with pytest.raises(leasehold.LockLost), client.locks(["c", "d"]):
            leasehold_sandbox.lose("c")
        with pytest.raises(leasehold.LockLost), client.lock("e") as hold:
            late_renewal(hold)
        hold = client.lock("f")
    assert [f"{event.name} {event.outcome}" for event in events] == [
        *("a not_acquired", "b not_acquired", "b released"),
        *("c lost", "d released", "e lost", "f released"),
    ]
    assert events[0].held is None and 0.2 <= events[0].waited <= events[2].held
    assert caplog.text.count("on_lock has failed") == len(events)


def test_a_coroutine_function_is_refused():
    async def record(event): ...

    with pytest.raises(TypeError, match="plain function"):
        leasehold.connect("127.0.0.1:1", on_lock=record)


def test_a_blocked_callback_delays_no_renewal(client):
    begun, may_end = threading.Event(), threading.Event()
    with leasehold.connect(on_lock=lambda _: (begun.set(), may_end.wait(30))) as own, own.lock("job", ttl=3) as hold:
        try:
            threading.Thread(target=lambda: own.lock("other").release()).start()
            assert begun.wait(30)
            with pytest.raises(leasehold.NotAcquired):
                client.lock("job", wait=4)
            assert hold.require()
        finally:
            may_end.set()


def test_a_callback_runs_in_the_callers_context_and_may_use_the_client(leasehold_sandbox):
    request, seen = contextvars.ContextVar("request"), Queue()

    def record(event):
        if event.name == "inner":
            client.lock("audit").release()
            client.close(timeout=0)
            seen.put(request.get(None))

    with leasehold.connect(on_lock=record) as client:
        client.lock("earlier").release()
        with pytest.raises(leasehold.LockLost), client.lock("outer"):
            request.set("42")
            client.lock("inner")
            leasehold_sandbox.lose("outer")
            leasehold_sandbox.lose("inner")
            assert seen.get(timeout=30) == "42"


def test_a_full_queue_drops_events_with_one_warning_and_the_close_drains_it(leasehold_sandbox, caplog, monkeypatch):
    monkeypatch.setattr("leasehold._callbacks._EVENTS_MAX", 2)
    names, begun, may_end = [], threading.Event(), threading.Event()

    def record(event):
        begun.set()
        assert may_end.wait(30)
        names.append(event.name)

    client = leasehold.connect(on_lock=record)
    for name in "abcde":
        client.lock(name).release()
        assert begun.wait(30)
    client.close(timeout=0)
    assert not names
    threading.Timer(0.5, may_end.set).start()
    client.close()
    assert (names, caplog.text.count("drops events")) == (["a", "b", "c"], 1)
