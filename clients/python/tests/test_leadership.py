"""Tests lead with threads and with tasks."""

import asyncio
import os
import threading
from queue import Queue
from unittest import mock

import pytest

import leasehold.aio
from leasehold import _leadership


@pytest.mark.parametrize("closed", ["leadership", "client"])
def test_a_close_keeps_the_key_until_the_work_has_ended(client, until, caplog, closed):
    own, terms, may_end = leasehold.connect(), Queue(), threading.Event()
    leadership = own.lead("job", lambda hold: (terms.put(hold), may_end.wait()), ttl=2)
    hold = terms.get(timeout=30)
    assert leadership.is_leader
    threading.Thread(target=(own if closed == "client" else leadership).close, daemon=True).start()
    assert hold.wait_for_risk(30) and not leadership.is_leader
    until(lambda: "still runs" in caplog.text)
    hold.put("job.last", "saved")
    assert client.holder("job").name.startswith(f"process {os.getpid()} on ")
    assert not leadership.wait(0)
    may_end.set()
    assert leadership.wait(30) and not client.holder("job")
    own.close()


def test_each_stop_begins_a_new_term(leasehold_sandbox, client, late_renewal, caplog):
    terms = Queue()
    with client.lead("job", lambda hold: (terms.put(hold), hold.wait_for_risk(), hold.require()), ttl=60):
        hold = terms.get(timeout=30)
        for stop in (late_renewal, lambda _: client.hand_over("job"), lambda _: leasehold_sandbox.lose("job")):
            stop(former := hold)
            hold = terms.get(timeout=30)
            assert hold.token > former.token
    assert "resigning" not in caplog.text


def test_work_that_ends_unasked_resigns_and_backs_off(client, caplog):
    pauses, ends = [], iter([lambda _: None, lambda _: 1 / 0, leasehold.Hold.release] * 2)

    async def pause(leadership, seconds):
        pauses.append((seconds, client.holder("job")))
        if len(pauses) == 6:
            leadership._stop()

    with mock.patch.object(_leadership.BaseLeadership, "_pause", pause):
        assert client.lead("job", lambda hold: next(ends)(hold)).wait(30)
    assert pauses == [(seconds, None) for seconds in (1, 2, 4, 8, 10, 10)]
    assert "has returned" in caplog.text and "ZeroDivisionError" in caplog.text


def test_a_closed_standby_leaves_the_queue(client, until):
    with client.campaign("job", "first"), client.view("job/") as queue:
        with client.lead("job", print, value="second", ttl=600):
            until(lambda: "second" in queue.current.values())
        until(lambda: list(queue.current.values()) == ["first"])


def test_the_work_may_close_its_client(client):
    own = leasehold.connect()
    assert own.lead("job", lambda hold: (own.close(), hold.put("job.last", "saved"))).wait(30)
    assert (client.get("job.last"), client.holder("job")) == ("saved", None)
    with pytest.raises(leasehold.Error, match="closed"):
        own.get("job.last")


def test_bad_arguments_fail_at_the_call(client):
    for bad in ({"name": ""}, {"work": None}, {"work": asyncio.sleep}, {"ttl": 0}, {"value": ""}):
        with pytest.raises((TypeError, ValueError)):
            client.lead(**{"name": "job", "work": print, **bad})


@pytest.mark.parametrize("end", ["close", "client", "cancel", "exit"])
def test_a_task_is_cancelled_once_and_cleans_up_as_the_leader(client, end):
    own, terms, cleaned = leasehold.aio.connect(lazy=True), asyncio.Queue(), []

    async def work(hold):
        try:
            terms.put_nowait(hold.token)
            await asyncio.Event().wait()
        finally:
            await hold.put("job.last", "saved")
            cleaned.append(hold.token)

    async def main():
        leadership = own.lead("job", work)
        waiter = asyncio.ensure_future(leadership)
        first = await terms.get()
        await own.hand_over("job")
        second = await terms.get()
        if end == "cancel":
            waiter.cancel()
        elif end != "exit":
            await (own if end == "client" else leadership).close()
        if end != "exit":
            await asyncio.wait([waiter])
            assert len(cleaned) == 2
        return [first, second]

    assert asyncio.run(asyncio.wait_for(main(), 30)) == cleaned
    assert not client.holder("job")


def test_a_negative_priority_fails_at_the_call(client):
    with pytest.raises(ValueError, match="priority"):
        client.lead("job", print, priority=-1)


def test_closing_the_client_ends_work_that_waits_for_a_view(client):
    own, seen = leasehold.connect(), Queue()
    leadership = own.lead("job", lambda _: [seen.put(values) for values in own.view("workers/")])
    seen.get(timeout=30)
    threading.Thread(target=own.close, daemon=True).start()
    assert leadership.wait(10) and not client.holder("job")
