"""Tests puts with a TTL, conditional writes, and the requests that a put takes."""

import asyncio
import zlib
from unittest import mock

import pytest

import leasehold.aio
from leasehold import _http
from leasehold._cluster import encode
from leasehold._leases import Leases


def call(client, path, body):
    return client._cores.get().call(path, body).get()


def lease_of(client, key):
    stored = call(client, "/v3/kv/range", {"key": encode(client._cores.get().cluster.key(key))})["kvs"][0]
    return int(stored.get("lease", 0))


def leases_for(client, key):
    mark = zlib.crc32(client._cores.get().cluster.key(key)) & 0x3FFFFFFF | 0x40000000
    leases = (int(it["ID"]) for it in call(client, "/v3/lease/leases", {}).get("leases", []))
    return [lease for lease in leases if lease >> 32 == mark]


@pytest.mark.parametrize(("just_seconds", "expected"), [(600, ["put"]), (0, ["range", "put"])])
def test_a_put_reads_first_unless_its_member_has_just_answered(client, requests, monkeypatch, just_seconds, expected):
    monkeypatch.setattr(_http, "_JUST_SECONDS", just_seconds)
    client.get("key")
    client.put("key", "value")
    assert [call for call, _ in requests[1:]] == expected


def test_a_key_with_a_ttl_outlives_its_client_and_has_one_lease(client):
    with leasehold.connect() as own:
        for value in "123":
            own.put("key", value, ttl=599.5)
        assert not own.put_if_missing("key", "4", ttl=600)
    assert (client.get("key"), leases_for(client, "key")) == ("3", [lease := lease_of(client, "key")])
    assert call(client, "/v3/lease/timetolive", {"ID": str(lease)})["grantedTTL"] == "600"
    assert client.put_if_unchanged(client.get_entry("key"), "5")
    assert (lease_of(client, "key"), leases_for(client, "key")) == (0, [])


def test_a_refused_put_and_a_conditional_delete_leave_no_lease(client):
    with pytest.raises(leasehold.Refused):
        client.put("key", "x" * 1_600_000, ttl=600)
    assert client.put_if_missing("key", "value", ttl=600)
    assert client.delete_if_unchanged(client.get_entry("key"))
    assert leases_for(client, "key") == []


def test_a_replaced_lease_stays_if_it_has_another_key_or_another_origin(client):
    client.put("key", "1", ttl=600)
    other = {"key": encode(client._cores.get().cluster.key("other")), "lease": str(lease_of(client, "key"))}
    call(client, "/v3/kv/put", other)
    client.put("key", "2", ttl=600)
    with client.lease(600) as lease:
        lease.put("key", "3")
        client.put("key", "4", ttl=600)
        lease.put("proof", "")
    assert client.get("other") == ""


def test_a_put_whose_lease_has_expired_takes_a_new_one(client, requests):
    grant, expired = Leases.grant_unrenewed, []

    async def grant_briefly(leases, lease_id, ttl):
        await grant(leases, lease_id, ttl)
        if not expired:
            expired.append(await leases.revoke(lease_id))

    with mock.patch.object(Leases, "grant_unrenewed", grant_briefly):
        client.put("key", "value", ttl=600)
    assert ([call for call, _ in requests].count("put"), client.get("key")) == (2, "value")


def test_conditional_writes_notice_each_change(client):
    assert (client.get_entry("key"), client.put_if_missing("key", "1")) == (None, True)
    first = client.get_entry("key")
    assert (first.key, first.value, client.put_if_missing("key", "2")) == ("key", "1", False)
    assert client.put_if_unchanged(first, "1")
    assert (client.put_if_unchanged(first, "3"), client.delete_if_unchanged(first)) == (False, False)
    assert client.delete_if_unchanged(second := client.get_entry("key"))
    assert (client.put_if_unchanged(second, "4"), client.get("key")) == (False, None)


def test_tasks_lose_no_increment(client):
    async def increment(own):
        while True:
            entry = await own.get_entry("count")
            if await own.put_if_unchanged(entry, str(int(entry.value) + 1)):
                return

    async def main():
        async with leasehold.aio.connect() as own:
            assert sum(await asyncio.gather(*(own.put_if_missing("count", "0") for _ in range(5)))) == 1
            await asyncio.gather(*(increment(own) for _ in range(5)))
            entry = await own.get_entry("count")
            assert (entry.value, await own.delete_if_unchanged(entry)) == ("5", True)

    asyncio.run(main())


def test_mistakes_send_nothing(client, requests):
    with client.keep_key("kept", "value"):
        entry = client.get_entry("kept")
        requests.clear()
        for write, text in [
            (lambda: client.put("key", "", ttl=0), "more than 0"),
            (lambda: client.put_if_missing("key", "", ttl=30000), "30000ms"),
            (lambda: client.put_if_unchanged(None, ""), "put_if_missing"),
            (lambda: client.put_if_missing("kept", ""), "keeps the key"),
            (lambda: client.put_if_unchanged(entry, "", ttl=5), "keeps the key"),
            (lambda: client.delete_if_unchanged(entry), "keeps the key"),
        ]:
            with pytest.raises((TypeError, ValueError), match=text):
                write()
        assert not [call for call, body in requests if call != "txn" or "success" in body]
