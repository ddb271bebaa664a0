"""Tests which runs the record keeps, and for how long."""

from datetime import datetime, timedelta, timezone
from unittest import mock

import pytest

import leasehold
from leasehold import _schedules
from leasehold._cluster import encode

LIST = "job.once/runs"
START = datetime(2027, 1, 1, 0, 30, tzinfo=timezone.utc)


@pytest.fixture
def hold(client):
    with client.lock("job", ttl=60) as hold:
        yield hold


@pytest.fixture(autouse=True)
def no_computed_names(monkeypatch):
    monkeypatch.setattr(_schedules, "_remembered", {}, raising=False)


def name_at(minutes, period="minute", **options):
    """Computes a name as if that time were the present."""
    with mock.patch.object(_schedules, "datetime", wraps=datetime) as calendar:
        calendar.now.return_value = START + timedelta(minutes=minutes)
        return leasehold.run_name(period, **options)


def has_run(hold, name, **options):
    return hold.run_once(name, lambda: None, **options) is None


def lines(client):
    return [line.split("\t") for line in client.get(LIST).splitlines()]


def test_no_name_of_the_users_own_is_forgotten_whatever_its_form(client, hold):
    names = [leasehold.run_name("minute", now=START - timedelta(days=400, minutes=it)) for it in range(70)]
    assert all(has_run(hold, name) for name in names)
    assert not any(has_run(hold, name) for name in names)
    assert [(it[0], it[3:]) for it in lines(client)] == [(name, ["kept"]) for name in names[:5:-1]]


def test_a_frequent_job_displaces_no_daily_run_and_leaves_no_keys(client, hold):
    daily = name_at(0, "day", zone="UTC")
    assert has_run(hold, daily)
    assert all(has_run(hold, name_at(minute)) for minute in range(70))
    assert not has_run(hold, daily)
    assert list(client.get_prefix(LIST)) == [LIST]
    assert [it[3] for it in lines(client)] == ["60s"] * 64 + ["86400s"]
    assert lines(client)[-1][4] == "1798761600"
    with pytest.raises(leasehold.Refused, match="may be done"):
        hold.run_once(name_at(5), pytest.fail)


def test_a_catch_up_repeats_no_pruned_run_but_may_go_back_further(hold):
    assert all(has_run(hold, name_at(minute)) for minute in range(70))
    with pytest.raises(leasehold.Refused, match="may be done"):
        hold.run_once(leasehold.run_name("minute", now=START), pytest.fail)
    assert not has_run(hold, leasehold.run_name("minute", now=START + timedelta(minutes=6)))
    assert has_run(hold, leasehold.run_name("minute", now=START - timedelta(minutes=1)))


def test_two_schedules_that_give_one_name_both_run_once(hold):
    daily, frequent = name_at(0, "day", start="00:30", zone="UTC"), name_at(0)
    assert daily == frequent
    assert [has_run(hold, name) for name in (daily, frequent, daily, frequent)] == [True, True, False, False]


def test_only_the_latest_computed_names_count_as_scheduled(client, hold):
    first, second, *_ = [name_at(minute) for minute in range(257)]
    assert has_run(hold, first) and has_run(hold, second)
    assert [it[3] for it in lines(client)] == ["60s", "kept"]


def test_a_run_that_is_only_in_the_list_outlasts_its_line(client, hold):
    client.put(LIST, "".join(f"old-{it}\t2026-01-01T00:00:00Z\tanother\n" for it in range(64)))
    assert has_run(hold, "new")
    assert lines(client)[-1][0] == "old-62"
    assert hold.run_once("old-63", pytest.fail).by == "another"


def test_deleting_the_list_forgets_all_runs_without_a_time_to_keep(client, hold):
    assert has_run(hold, "a") and has_run(hold, "b") and has_run(hold, "timed", keep=600)
    client.delete(LIST)
    assert [has_run(hold, name) for name in ("a", "b", "timed", "a", "b")] == [True, True, False, False, False]


def test_a_run_with_a_time_to_keep_has_only_a_key_that_expires(client, hold, until):
    assert has_run(hold, "day", keep="1d") and has_run(hold, "brief", keep=2)
    assert not has_run(hold, "day")
    until(lambda: list(client.get_prefix(LIST)) == [f"{LIST}/day"])
    assert has_run(hold, "brief", keep=2)
    stored = hold._core.call("/v3/kv/range", {"key": encode(hold._core.cluster.key(f"{LIST}/day"))}).get()
    assert hold._core.call("/v3/lease/timetolive", {"ID": stored["kvs"][0]["lease"]}).get()["grantedTTL"] == "86400"


def test_only_the_lease_of_a_record_asks_for_the_reserve(client, hold):
    calls = hold._core.cluster.calls
    with mock.patch.object(calls, "post", wraps=calls.post) as post:
        assert has_run(hold, "day", keep="1d")
    labels = [(it.args[1], it.args[2].get("grpc-metadata-leasehold-labels", "")) for it in post.call_args_list]
    assert [path for path, text in labels if text.startswith("reserve=true,host=")] == ["/v3/lease/grant"]


@pytest.mark.parametrize("keep", [0, -1, float("inf"), 10**10])
def test_a_wrong_time_to_keep_starts_no_work(hold, keep):
    with pytest.raises(ValueError, match="keep must be"):
        hold.run_once("run", pytest.fail, keep=keep)


def test_a_missing_permission_names_the_prefix(hold):
    denied = mock.patch.object(hold._core.cluster, "call", side_effect=leasehold.Refused("permission denied"))
    with denied, pytest.raises(leasehold.Refused, match=rf"the prefix \S*{LIST}$"):
        hold.run_once("run", pytest.fail)


@pytest.mark.parametrize(("period", "name"), [("minute", "2027-01-02T00:00Z"), ("hour", "2027-01-02T00:00Z")])
def test_a_plain_name_allows_an_early_timer(period, name):
    midnight = datetime(2027, 1, 2, tzinfo=timezone.utc)
    assert leasehold.run_name(period, now=midnight - timedelta(seconds=5)) == name
    assert leasehold.run_name(period, now=midnight - timedelta(seconds=6)) < name
    assert leasehold.run_name("day", now=datetime(2027, 1, 1, 23, 59, 55)) == "2027-01-02"
