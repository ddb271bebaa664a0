"""Tests plain leases, and the keys of leases and holds."""

import asyncio
from unittest import mock

import pytest

import leasehold.aio
from leasehold._cluster import encode


def test_the_keys_of_a_lease_end_with_it(client):
    with client.view("café") as view:
        values = iter(view)
        assert next(values) == {}
        with client.lease(60) as lease:
            lease.put("cafê", "outside")
            lease.put("café-1", "")
            assert (next(values), client.get("café-1"), lease.require()) == ({"café-1": ""}, "", lease.id)
        assert (next(values), client.get("café-1")) == ({}, None)
    with pytest.raises(leasehold.LockLost, match="released"):
        lease.put("late", "")


def test_a_lease_is_renewed_until_its_client_is_closed(client):
    with leasehold.connect() as own:
        lease = own.lease(3)
        lease.put("key", "value")
        assert not lease.wait_for_risk(2.2)
    assert (lease.state, client.get("key")) == ("lost", None)


@pytest.mark.parametrize("kind", ["lock", "lease"])
def test_the_cluster_rejects_the_put_of_a_former_holder(client, kind):
    held = client.lock("job", ttl=600) if kind == "lock" else client.lease(600)
    held.put("job.last", "1")
    with mock.patch("leasehold._locks._Entry.told"):
        held._core.call("/v3/lease/revoke", {"ID": str(held._claim.lease_id)}).get()
        assert held.state == "alive"
        with pytest.raises(leasehold.LockLost):
            held.put("job.last", "2")
    assert client.get("job.last") == ("1" if kind == "lock" else None)


def test_a_delayed_copy_overwrites_no_later_put(client):
    with client.lock("job") as hold:
        with mock.patch.object(hold._core.cluster, "call", wraps=hold._core.cluster.call) as call:
            hold.put("job.last", "1")
        hold.put("job.last", "2")
        (copy,) = (it.args for it in call.call_args_list if it.args[0].endswith("txn"))
        hold._core.call(*copy).get()
    assert client.get("job.last") == "2"


def test_a_put_in_an_outage_ends_with_its_lock(client):
    hold = client.lock("job", max_hold=0.3)
    silence = mock.patch.object(hold._core.cluster, "call", lambda *_: asyncio.Event().wait())
    with silence, pytest.raises(leasehold.LockLost):
        hold.put("job.last", "1")


def test_the_locks_own_keys_are_refused(client):
    with client.lock("job") as hold:
        for key in ("job/last", "job/a/b", "job.once/runs", "job.once/runs/monday"):
            with pytest.raises(ValueError, match=r"job\.data/last"):
                hold.put(key, "")


def test_tasks_put_in_order_and_are_cancelled_with_their_lease(client):
    async def main():
        async with leasehold.aio.connect() as own, own.lease(3) as lease:
            await asyncio.gather(*(lease.put("key", str(i)) for i in range(20)))
            async with own.view("") as view:
                assert (await own.get("key"), view.current) == ("19", {"key": "19"})
            await lease._core.call("/v3/lease/revoke", {"ID": str(lease.id)})
            await asyncio.Event().wait()

    with pytest.raises(leasehold.LockLost, match="the lease is lost"):
        asyncio.run(asyncio.wait_for(main(), 30))


def test_keys_are_written_read_and_deleted_without_a_lock(client):
    for key, value in ("é/b", ""), ("é/a", "März"), ("é0", "other"):
        client.put(key, value)
    assert list(client.get_prefix("é/").items()) == [("é/a", "März"), ("é/b", "")]
    assert (client.delete("é/a"), client.delete("é/a")) == (True, False)
    with client.register("web", "1", "here"):
        assert client.instances("web") == {"1": "here"}
    with pytest.raises(ValueError, match="without a slash"):
        client.instances("web/1")
    for call in lambda: client.put("a", 1), lambda: client.delete(""), lambda: client.keep_key("", "a"):
        with pytest.raises((TypeError, ValueError), match="the key"):
            call()


def test_a_kept_key_returns_until_it_is_closed(client, until):
    with client.keep_key("worker", "idle", ttl=3) as kept:
        assert client.delete("worker")
        until(lambda: client.get("worker"))
        kept._core.call("/v3/lease/revoke", {"ID": str(kept._registrar._lease.id)}).get()
        until(lambda: client.get("worker") == "idle")
    assert client.get("worker") is None


def test_bytes_that_are_not_utf_8_stay_distinct_and_are_written_back(client):
    core = client._cores.get()
    prefix = core.cluster.key("raw/")
    with client.view("raw/") as view:
        for byte in b"\xfe", b"\xff":
            core.call("/v3/kv/put", {"key": encode(prefix + byte), "value": encode(byte)}).get()
        client.put("raw/end", "")
        assert len(next(it for it in view if "raw/end" in it)) == 3
    for key, value in client.get_prefix("raw/").items():
        client.put(key, value + "!")
    assert core.call("/v3/kv/range", {"key": encode(prefix + b"\xff")}).get()["kvs"][0]["value"] == encode(b"\xff!")
    assert client.get_prefix("raw/\udcff") == {"raw/\udcff": "\udcff!"}


def test_a_kept_key_takes_no_put_until_it_is_closed(client):
    with client.lock("job") as hold, client.lease() as lease:
        with client.keep_key("worker", "idle"):
            with pytest.raises(ValueError, match=r"already keeps the key worker.*update"):
                client.keep_key("worker", "busy")
            for writer in client, hold, lease:
                with pytest.raises(ValueError, match="keeps the key worker"):
                    writer.put("worker", "busy")
        client.put("worker", "gone")
    assert client.get("worker") == "gone"


def test_uwsgi_without_threads_refuses_what_outlasts_a_request(client):
    calls = [lambda: client.keep_key("key", ""), lambda: client.view(""), lambda: client.lead("job", pytest.fail)]
    with mock.patch.dict("sys.modules", uwsgi=mock.Mock(has_threads=0)), client.lock("order"):
        for call in calls:
            with pytest.raises(RuntimeError, match="--enable-threads"):
                call()
