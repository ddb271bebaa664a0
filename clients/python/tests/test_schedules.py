"""Tests the names of runs with the table that all clients share."""

import os
import time
from contextlib import contextmanager
from datetime import datetime
from pathlib import Path
from unittest import mock

import pytest

import leasehold

TABLE = (Path(__file__).parents[3] / "tests/run-names.tsv").read_text("utf-8")
CASES = [[None if it == "-" else it for it in line.split("\t")] for line in TABLE.splitlines() if line[0] != "#"]


@contextmanager
def system_zone(zone):
    try:
        with mock.patch.dict(os.environ, TZ=zone):
            time.tzset()
            yield
    finally:
        time.tzset()


@pytest.mark.parametrize(("period", "start", "zone", "now", "name"), CASES)
def test_a_run_is_named_by_its_scheduled_time(period, start, zone, now, name):
    now = datetime.fromisoformat(now.replace("Z", "+00:00"))
    if name == "error":
        with pytest.raises(ValueError, match=r"must be|unknown time zone"):
            leasehold.run_name(period, start=start, zone=zone, now=now)
        return
    with system_zone("UTC"):
        assert leasehold.run_name(period, start=start, zone=zone, now=now) == name
    if start and zone:
        with system_zone(zone):
            assert leasehold.run_name(period, start=start, now=now) == name


@pytest.mark.parametrize(("zone", "name"), [("europe/berlin", "2026-12-31T23:00Z"), ("utc", "2027-01-01T00:00Z")])
def test_the_case_of_a_zone_is_ignored(zone, name):
    assert leasehold.run_name("day", zone=zone, now=datetime.fromisoformat("2027-01-01T12:00+00:00")) == name
