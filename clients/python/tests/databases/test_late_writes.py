"""Tests writes that come after the work, its connection or its lock has ended."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from functools import partial

import libraries
import psycopg
import psycopg2.sql
import pytest
import sqlalchemy
import stacks
from sqlalchemy import orm
from stacks import DEPOSIT, run_sql

import leasehold


@pytest.fixture
def adapter(database):
    """Adapts one connection in auto-commit mode, which would store each late write."""
    connect = partial(psycopg.connect, database.url) if database.is_postgres else database.connect
    with closing(connect(autocommit=True)) as connection:

        @contextmanager
        def begin():
            run_sql(connection, "BEGIN")
            try:
                yield connection
                connection.commit()
            finally:
                connection.rollback()

        yield leasehold.TransactionAdapter(begin, run_sql)


@pytest.fixture
def engine(database):
    yield (it := database.engine(future=True))
    it.dispose()


@pytest.mark.parametrize("library", [libraries.Psycopg2, libraries.AsyncPsycopg, libraries.AsyncSessionmaker])
def test_a_late_branch_cannot_write(run_case, library):
    run_case(library, "late_branch")


def test_slow_work_fails_with_a_message_that_names_idle(run_case):
    run_case(libraries.Sessionmaker, "slow_work")


def test_an_adapter_and_its_cursors_reject_statements_after_the_work(database, hold, adapter):
    with hold.transaction(adapter) as tx:
        cursor = tx.cursor()
        cursor.execute("SELECT 7")
    for write in (partial(run_sql, tx), cursor.execute):
        with pytest.raises(leasehold.Error, match="transaction has ended"):
            write(DEPOSIT)
    assert list(cursor) == [(7,)]
    assert database.balance == 0


def test_an_adapter_that_has_left_its_transaction_cannot_write_after_a_risk(database, hold, adapter, late_renewal):
    with pytest.raises(leasehold.LockLost), hold.transaction(adapter) as tx:
        # A library that reconnects is in the same state.
        run_sql(tx, "ROLLBACK")
        late_renewal(hold)
        run_sql(tx, DEPOSIT)
    assert database.balance == 0


def test_a_library_accepts_the_wrapper_of_its_connection(database, hold, engine):
    with hold.transaction(leasehold.TransactionAdapter(engine.begin, run_sql)) as tx:
        assert sqlalchemy.inspect(tx).has_table("python_account")
        with orm.Session(tx) as session:
            run_sql(session, DEPOSIT)
    assert database.balance == 1


def test_the_helpers_of_psycopg2_accept_a_borrowed_connection(database, hold):
    if not database.is_postgres:
        pytest.skip("psycopg2 needs PostgreSQL")
    for pool, _ in stacks.pool_of_psycopg2_or_pymysql(database):
        with hold.transaction(pool) as tx:
            assert psycopg2.sql.Identifier("a").as_string(tx) == '"a"'


def test_the_caller_may_reuse_the_closed_session_of_a_sessionmaker(database, hold, engine):
    with hold.transaction(orm.sessionmaker(engine)) as session:
        run_sql(session, DEPOSIT)
    with session.begin():
        run_sql(session, DEPOSIT)
    assert database.balance == 2


def test_another_thread_gets_no_connection_from_the_closed_session_of_a_sessionmaker(hold, engine):
    with hold.transaction(orm.sessionmaker(engine)) as session:
        pass
    with session, ThreadPoolExecutor() as threads:
        with pytest.raises(leasehold.Error, match="transaction has ended"):
            threads.submit(session.connection).result()
        assert not session.in_transaction()
        assert run_sql(session.connection(), "SELECT 1") == [(1,)]


def test_a_cursor_of_failed_work_cannot_write_in_the_next_transaction(database, hold, engine):
    with pytest.raises(KeyError), hold.transaction(engine.pool) as tx:
        cursor = tx.cursor()
        raise KeyError
    with hold.transaction(engine.pool), pytest.raises((leasehold.Error, psycopg2.InterfaceError)):
        cursor.execute(DEPOSIT)
    assert database.balance == 0


def test_a_borrowed_connection_refuses_a_commit(database, hold, engine):
    with pytest.raises(leasehold.Error, match="must not commit"), hold.transaction(engine.pool) as tx:
        run_sql(tx, DEPOSIT)
        tx.commit()
    assert database.balance == 0


def test_a_borrowed_connection_refuses_statements_after_a_rollback(database, hold, engine):
    with pytest.raises(leasehold.Error, match="ended within its work"), hold.transaction(engine.pool) as tx:
        tx.rollback()
        run_sql(tx, DEPOSIT)
        run_sql(tx, "COMMIT")
    assert database.balance == 0
