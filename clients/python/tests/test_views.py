"""Tests from which revision a view continues, with scripted watches."""

import asyncio
from unittest import mock

import pytest

from leasehold._cluster import Origin, encode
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
        cluster = mock.Mock(members=members, call=call, stream=stream, key=str.encode, in_time=lambda work: work)
        await Observer(cluster, "", dict).open()
        await asyncio.wait_for(reopened.wait(), 30)

    asyncio.run(follow())
    assert steps == ["read", "watch from 11 for 5 s", *expected]
