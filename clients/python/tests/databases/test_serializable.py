"""Tests that the fence causes no conflicts of its own at the isolation level SERIALIZABLE."""

from contextlib import ExitStack

import pytest
from sqlalchemy import orm
from stacks import DEPOSIT, ONE_CONNECTION, run_sql


@pytest.fixture
def new_engine(database):
    with ExitStack() as ends:

        def create():
            engine = database.engine(isolation_level="SERIALIZABLE", **ONE_CONNECTION)
            ends.callback(engine.dispose)
            return engine

        yield create


def test_leftover_predicate_locks_are_no_enclosing_transaction(database, hold, new_engine):
    engine = new_engine()
    with new_engine().begin() as bystander, orm.Session(engine) as session:
        # PostgreSQL keeps the predicate locks of all transactions that overlap with this one.
        run_sql(bystander, "SELECT 1")
        for db in [engine, engine.pool, session] * 7:
            with hold.transaction(db) as tx:
                run_sql(tx, "SELECT balance FROM python_account")
                run_sql(tx, DEPOSIT)
        if database.is_postgres:
            assert run_sql(database.admin, "SELECT 1 FROM pg_locks WHERE mode = 'SIReadLock'")
    assert database.balance == 21


def test_the_fences_of_unrelated_locks_do_not_conflict(database, client, leasehold_sandbox, new_engine):
    one, other = new_engine(), new_engine()
    with client.lock("a", ttl=60) as a, client.lock("b", ttl=60) as b:
        # The first round inserts the rows, and the second updates them.
        for _ in range(2):
            with a.transaction(one), b.transaction(other):
                pass
    uses = f"SELECT uses FROM leasehold_fence WHERE name LIKE '{leasehold_sandbox.namespace}%'"
    assert run_sql(database.admin, uses) == [(2,), (2,)]
