"""Provides the faults and waits that several tests need."""

import os
import time
from unittest import mock

import pytest

from leasehold import _leases
from leasehold._http import Pool

collect_ignore = [] if os.getenv("LEASE_TEST_DATABASES") else ["databases"]


@pytest.fixture
def client(leasehold_sandbox):
    return leasehold_sandbox.client


@pytest.fixture
def requests():
    """Records the last segment of the path and the body of each call of all clients, except those on a timer."""
    seen, post = [], Pool.post

    def record(pool, member, path, headers, body):
        if (call := path.rpartition("/")[2]) not in ("renewals", "list", "status"):
            seen.append((call, body))
        return post(pool, member, path, headers, body)

    with mock.patch.object(Pool, "post", record):
        yield seen


@pytest.fixture
def until():
    def wait(condition, pause=0.01):
        deadline = time.monotonic() + 30
        while not condition():
            assert time.monotonic() < deadline
            time.sleep(pause)

    return wait


@pytest.fixture
def late_renewal():
    """Renews a lock after 70 % of its TTL, so that it was at risk without the work having seen that."""

    def renew_late(hold):
        async def renew():
            lease, now = hold._claim._entry.lease, _leases.clock()
            with mock.patch.object(lease, "_sent", now - 0.7 * lease.ttl):
                lease.renewed(now, lease.incarnation)
            return hold.state

        # The state is read in the same step of the client's loop. In the next one, a leader may already resign.
        assert hold._core.submit(renew).get() == "alive"

    return renew_late
