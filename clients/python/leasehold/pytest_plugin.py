"""Offers leasehold.testing as fixtures. pytest finds them when the package is installed."""

from collections.abc import Iterator

import pytest

from . import testing


@pytest.fixture(scope="session")
def leasehold_endpoints() -> Iterator[str]:
    """The endpoints in LEASE_TEST_ENDPOINTS, or else the endpoint of a server started for this test session."""
    with testing.cluster() as endpoints:
        yield endpoints


@pytest.fixture
def leasehold_sandbox(leasehold_endpoints: str) -> Iterator[testing.Sandbox]:
    """A namespace for one test, with a ``client`` in it and the call ``lose(name)``."""
    with testing.sandbox(leasehold_endpoints) as sandbox:
        yield sandbox
