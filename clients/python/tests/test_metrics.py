"""Tests the callback on_lock."""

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
