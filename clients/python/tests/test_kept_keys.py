"""Tests updates of kept keys, and what many kept keys cost."""

import asyncio
from unittest import mock

import pytest

import leasehold.aio
from leasehold._tasks import clock


def renew(*registrations):
    """Act as a renewal does, and wait for the checks and writes that follow."""
    core = registrations[0]._core

    async def check():
        for lease in (it._registrar._lease for it in registrations):
            lease.renewed(clock(), lease.incarnation)
        await core.kept_keys._checking
        await asyncio.gather(*filter(None, (it._registrar._restoring for it in registrations)))

    core.submit(check).get()


def test_a_key_returns_with_its_newest_value(client):
    with client.keep_key("worker", "idle", ttl=600) as kept:
        lease = kept._registrar._lease
        kept.update("busy")
        assert (client.get("worker"), client.delete("worker")) == ("busy", True)
        renew(kept)
        assert (client.get("worker"), kept._registrar._lease) == ("busy", lease)
        kept._core.call("/v3/lease/revoke", {"ID": str(lease.id)}).get()
        kept.update("done")
        assert client.get("worker") == "done"
    with pytest.raises(leasehold.Error, match="closed"):
        kept.update("late")
    assert client.get("worker") is None


def test_a_delayed_copy_overwrites_no_update(client, requests):
    with client.keep_key("worker", "1", ttl=600) as kept:
        kept.update("2")
        kept.update("3")
        for copy in [body for call, body in requests if call == "txn"]:
            kept._core.call("/v3/kv/txn", copy).get()
            assert client.get("worker") == "3"


def test_the_last_of_many_updates_stays(client, requests):
    async def main():
        async with leasehold.aio.connect() as own, own.register("web", "1", "0", ttl=600) as instance:
            await asyncio.gather(*(instance.update(str(value)) for value in range(1, 21)))
            assert await own.instances("web") == {"1": "20"}
            assert len(requests) < 20

    asyncio.run(main())


def test_the_key_of_another_client_stays_until_it_is_free(client):
    with client.keep_key("worker", "mine", ttl=600) as kept, leasehold.connect() as other:
        with other.keep_key("worker", "theirs", ttl=600):
            renew(kept)
            kept.update("newer")
            renew(kept)
            assert client.get("worker") == "theirs"
        renew(kept)
        assert client.get("worker") == "newer"


def test_a_refused_value_is_forgotten(client):
    with client.keep_key("worker", "idle", ttl=600) as kept:
        with pytest.raises(leasehold.Refused):
            kept.update("x" * 1_600_000)
        kept._core.submit(lambda: asyncio.wait_for(kept._registrar._write(), 30)).get()
        client.delete("worker")
        renew(kept)
        assert client.get("worker") == "idle"


def test_an_update_in_an_outage_is_written_afterwards(client, until):
    with client.keep_key("worker", "idle", ttl=600) as kept:
        cluster = kept._core.cluster
        outage = mock.patch.object(cluster, "_try_call", side_effect=leasehold.Unavailable)
        with outage, mock.patch.object(cluster.turns, "_timeout", 0.2), pytest.raises(leasehold.OutcomeUnknown):
            kept.update("busy")
        until(lambda: client.get("worker") == "busy")


def test_one_request_checks_128_keys_without_tasks_and_finds_a_deleted_one(client, requests):
    async def count_tasks():
        return len(asyncio.all_tasks())

    async def main():
        async with leasehold.aio.connect() as own:
            kept = await asyncio.gather(*(own.keep_key(str(key), "value", ttl=600) for key in range(256)))
            assert await kept[0]._core.submit(count_tasks) < 10
            requests.clear()
            await asyncio.to_thread(renew, *kept)
            assert [call for call, _ in requests] == ["txn"] * 2
            client.delete("77")
            await asyncio.to_thread(renew, *kept)
            assert client.get("77") == "value"
            assert len([body for _, body in requests if "success" in body]) == 2

    asyncio.run(main())
