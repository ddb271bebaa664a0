"""Tests that a job stops when it loses its lock."""

from collections.abc import Callable

import pytest

import leasehold
from leasehold.testing import Sandbox


def back_up(client: leasehold.Client, copy: Callable[[str], None]) -> None:
    """The code under test."""
    with client.lock("backup") as hold:
        for table in ["orders", "invoices"]:
            hold.require()
            copy(table)


def test_stops_when_its_lock_is_lost(leasehold_sandbox: Sandbox) -> None:
    copied = []

    def copy(table: str) -> None:
        copied.append(table)
        if table == "orders":
            leasehold_sandbox.lose("backup")

    with pytest.raises(leasehold.LockLost):
        back_up(leasehold_sandbox.client, copy)
    assert copied == ["orders"]
