"""Runs each test on each database in LEASE_TEST_DATABASES, with one account whose balance is 0."""

import os
from contextlib import closing

import pytest
from library_cases import Cases
from stacks import Database, run_sql

URLS = os.environ["LEASE_TEST_DATABASES"].split()


@pytest.fixture(scope="session", params=URLS, ids=lambda url: url.partition(":")[0])
def server(request):
    database = Database(request.param)
    with closing(database.admin):
        run_sql(database.admin, "CREATE TABLE IF NOT EXISTS python_account (id int PRIMARY KEY, balance int)")
        yield database
        run_sql(database.admin, "DROP TABLE python_account")


@pytest.fixture
def database(server):
    run_sql(server.admin, "DELETE FROM python_account")
    run_sql(server.admin, "INSERT INTO python_account VALUES (1, 0)")
    return server


@pytest.fixture
def hold(client):
    """A hold outside guarded work, so that it recovers from the risks of a test."""
    hold = client.lock("account", ttl=60)
    yield hold
    hold.release()


@pytest.fixture
def run_case(database, leasehold_sandbox, until):
    def run(library, name):
        case = getattr(Cases(database, leasehold_sandbox, until), name)
        if not library.supports(database):
            pytest.skip("the driver is for another database")
        library.run(database, case)

    return run
