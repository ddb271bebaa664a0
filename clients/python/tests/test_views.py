"""Tests the snapshots of views, and from which revision a view continues."""

import asyncio
import random
from unittest import mock

import pytest

from leasehold import _held_locks, _reads
from leasehold._cluster import Origin, encode
from leasehold._reads import values_under
from leasehold._snapshots import Snapshot
from leasehold._turns import Turns
from leasehold._views import Observer

CREATED = {"header": {"revision": "90"}, "created": True}
EVENT = {"header": {"revision": "90"}, "events": [{"kv": {"key": encode(b"a"), "mod_revision": "20"}}]}
PROGRESS = {"header": {"revision": "30"}, "watch_id": "-1"}
COMPACTED = {"header": {"revision": "90"}, "canceled": True, "compact_revision": "50"}


@pytest.mark.parametrize(
    ("incarnation", "messages", "expected"),
    [
        ("first", [CREATED], ["member failed", "watch from 11 for 10 s"]),
        ("first", [CREATED, EVENT], ["member failed", "watch from 21 for 10 s"]),
        ("first", [CREATED, EVENT, PROGRESS], ["watch from 31 for 5 s"]),
        ("first", [CREATED, COMPACTED], ["read", "watch from 11 for 5 s"]),
        ("restored", [CREATED, PROGRESS], ["read", "watch from 11 for 5 s"]),
    ],
)
def test_only_events_and_progress_advance_a_view(incarnation, messages, expected):
    steps, reopened = [], asyncio.Event()
    members = mock.Mock(
        incarnation="first", pause=mock.AsyncMock(), fell_silent=lambda *_: steps.append("member failed")
    )

    async def call(*_):
        steps.append("read")
        return {"header": {"revision": "10"}}

    async def stream(_path, request, seconds, *_):
        steps.append(f"watch from {request()['create_request']['start_revision']} for {seconds} s")
        if len(steps) > 2:
            reopened.set()
            await asyncio.Future()
        members.incarnation = incarnation
        for message in messages:
            yield Origin(None, incarnation, {}), message

    async def follow():
        cluster = mock.Mock(members=members, call=call, stream=stream, key=str.encode, turns=Turns(1, 30))
        cluster.in_turn = lambda work: work(None)
        await Observer(cluster, values_under(""), dict).open()
        await asyncio.wait_for(reopened.wait(), 30)

    asyncio.run(follow())
    assert steps == ["read", "watch from 11 for 5 s", *expected]


def test_each_snapshot_equals_a_dictionary_and_never_changes():
    rng, history = random.Random(1), [(Snapshot({}), {})]
    for _ in range(1000):
        snapshot, model = history[-1]
        changes = {str(rng.randrange(100)): rng.choice(["", "a", None]) for _ in range(rng.randint(1, 3))}
        changed, expected = snapshot._with(changes), {k: v for k, v in (model | changes).items() if v is not None}
        assert [changed.get(str(key)) for key in range(100)] == [expected.get(str(key)) for key in range(100)]
        assert (len(changed), changed == snapshot) == (len(expected), expected == model)
        history.append((changed, expected))
    assert all(dict(snapshot) == model == snapshot for snapshot, model in history)


def test_neither_a_change_nor_a_lookup_copies_the_keys():
    first = Snapshot({str(key): "" for key in range(10_000)})
    with mock.patch.object(Snapshot, "_all", side_effect=AssertionError):
        second = first._with({"1": "new", "2": None})
        assert (second["1"], "2" in second, len(second), first["1"], second == first) == ("new", False, 9999, "", False)


@pytest.mark.parametrize("kind", ["view", "discover"])
def test_a_view_shares_one_snapshot_and_decodes_only_changes(client, until, kind):
    for number in range(20):
        client.put(f"services/web/{number}", "old")
    view, key = (client.view("services/"), "services/web/7") if kind == "view" else (client.discover("web"), "7")
    with view, mock.patch.object(_reads, "decode", wraps=_reads.decode) as decode:
        before = view.current
        assert view.current is before
        client.put("services/web/7", "new")
        until(lambda: view.current[key] == "new")
        assert (decode.call_count, before[key], len(view.current)) == (1, "old", 20)
    with pytest.raises(TypeError):
        before[key] = "mine"


def test_an_observer_examines_only_the_key_that_changes(client):
    with client.lease() as first, client.lease() as second:
        for lease, value in (first, "first"), (second, "second"):
            lease.put(f"job/{lease.id:x}", value)
        examining = mock.patch.object(_held_locks, "lock_key_of", wraps=_held_locks.lock_key_of)
        with client.observe("job") as view, examining as examine:
            assert view.current is view.current
            second.put(f"job/{second.id:x}", "next")
            first.release()
            assert next(it.value for it in view if it.value != "first") == "next"
            assert examine.call_count == 1


def test_the_pages_of_a_prefix_have_one_revision_also_after_a_compaction(client, monkeypatch):
    for key in "abcde":
        client.put(key, "old")
    cluster, requests = client._cores.get().cluster, []
    call = cluster.call

    async def change_after_first_pages(path, body):
        answer = await call(path, body)
        requests.append(body)
        if "revision" not in body:
            changed = await call(
                "/v3/kv/put", {"key": encode(cluster.key("e")), "value": encode(b"%d" % len(requests))}
            )
            if len(requests) == 1:
                await call("/v3/kv/compaction", {"revision": changed["header"]["revision"]})
        return answer

    monkeypatch.setattr(_reads, "_PAGE_KEYS", 2)
    monkeypatch.setattr(cluster, "call", change_after_first_pages)
    assert list(client.get_prefix("").items()) == [*((key, "old") for key in "abcd"), ("e", "1")]
    assert len(requests) == 4
