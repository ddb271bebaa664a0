"""Tests which keys count as the holder or leader of a name, and what a waiter is told about them."""

from pathlib import Path
from unittest import mock

import pytest

import leasehold
from leasehold._cluster import encode
from leasehold._lock_keys import lock_key_of

TABLE = Path(__file__).parents[3] / "tests" / "lock-keys.tsv"


@pytest.mark.parametrize("namespace", [b"", b"team/\xff\n"])
def test_the_cases_of_all_clients(namespace):
    rows = [line.split("\t") for line in TABLE.read_text().splitlines() if not line.startswith("#")]
    assert rows
    for key, lease, version, value, *expected in rows:
        # The gateway omits an empty value and the lease 0.
        entry = {"key": encode(namespace + key.encode()), "version": version}
        entry |= {} if value == "-" else {"value": encode(value.encode())}
        entry |= {} if lease == "0" else {"lease": lease}
        found = lock_key_of(entry)
        kind = found and found.kind_in(namespace + b"x")
        assert [kind or "none", "yes" if kind and found.is_in_doubt else "no"] == expected, entry


def test_a_reader_has_the_key_of_a_permit_with_a_longer_name(client):
    with client.semaphore("x/read", 2) as permit:
        assert client.holder("x/read").token == client.holder("x").token == permit.token


def test_the_users_own_keys_neither_hold_nor_lead(leasehold_sandbox, client, until):
    with client.lease() as lease, client.observe("workers") as early:
        client.put("workers/status", "done")
        lease.put("workers/7", "host-7")
        assert client.holder("workers") is None
        with pytest.raises(leasehold.Error, match="not held"):
            leasehold_sandbox.lose("workers")
        with client.observe("workers") as late:
            assert late.current is None
        lease.put(candidate := f"workers/{lease.id:x}", "host-1")
        until(lambda: early.current and early.current.value == "host-1")
        assert client.holder("workers").name == "host-1"
        client.put(candidate, "without a lease")
        until(lambda: early.current is None)


@pytest.mark.parametrize("shape", ["x/read/{:x}-0", "x/write/{:x}-0", "x/{:x}-0"])
def test_the_oldest_key_of_any_kind_holds_but_only_a_candidate_leads(client, until, shape):
    with client.lease() as first, client.lease() as second:
        first.put(shape.format(first.id), "first")
        second.put(f"x/{second.id:x}", "second")
        assert client.holder("x").name == "first"
        with client.observe("x") as view:
            assert view.current is None
            first.release()
            until(lambda: view.current and view.current.value == "second")


def test_a_key_in_doubt_holds_and_is_never_deleted(leasehold_sandbox, client):
    with client.lease() as lease:
        for _ in range(2):
            lease.put("x/694d8e2f1a3b5c07", "host-1")
        assert client.holder("x").name == "host-1"
        for end in leasehold_sandbox.lose, client.break_lock, lambda name: client.hand_over(name, within=1):
            with pytest.raises(leasehold.Refused, match="x/694d8e2f1a3b5c07 may not belong to a lock"):
                end("x")
        assert client.get("x/694d8e2f1a3b5c07") == "host-1"


def test_only_the_first_key_is_read_if_it_holds(client):
    with client.read_lock("x") as first, client.read_lock("x"):
        cluster = client._cores.get().cluster
        with mock.patch.object(cluster, "call", wraps=cluster.call) as call:
            assert client.holder("x").token == first.token
        assert [it.args[1]["limit"] for it in call.call_args_list] == [1]


def test_a_members_warning_names_the_lock(client, caplog):
    with client.lock("sync") as hold:

        async def warn():
            entry = hold._claim._entry
            entry.told({"state": "QUEUED", "warning": "the key sync/4d is ahead"}, entry.lease.incarnation)

        hold._core.submit(warn).get()
    assert "lock sync waits, and the key sync/4d is ahead" in caplog.messages
