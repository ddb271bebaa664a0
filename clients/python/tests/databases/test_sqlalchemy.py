"""Tests the cached entities and implicit transactions of SQLAlchemy."""

import asyncio
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from unittest import mock

import pytest
import sqlalchemy
from models import Account
from sqlalchemy import orm
from sqlalchemy.ext.asyncio import AsyncSession
from stacks import DEPOSIT, run_sql

import leasehold.aio


@pytest.fixture
def engine(database):
    yield (it := database.engine(future=True))
    it.dispose()


def test_100_deposits_count_although_the_account_was_read_before_the_lock(database, engine, client):
    have_read = threading.Barrier(4, timeout=30)

    def deposit(_):
        with orm.Session(engine) as session:
            account = session.get(Account, 1)
            have_read.wait()
            with client.lock("account") as hold, hold.transaction(session):
                account.balance += 1

    with ThreadPoolExecutor(4) as threads:
        list(threads.map(deposit, range(100)))
    assert database.balance == 100


def test_an_asynchronous_session_refreshes_its_entities(database, client):
    async def deposit(own, session, account):
        async with session, own.lock("account") as hold, hold.transaction(session):
            account.balance += 1

    async def main():
        engine = database.async_engine()
        async with leasehold.aio.connect() as own:
            for _ in range(2):
                sessions = [AsyncSession(engine) for _ in range(4)]
                await asyncio.gather(*[deposit(own, it, await it.get(Account, 1)) for it in sessions])
        await engine.dispose()

    asyncio.run(main())
    assert database.balance == 8


def test_entities_of_an_earlier_transaction_are_expired_too(database, engine, hold):
    with orm.Session(engine, expire_on_commit=False) as session:
        account = session.get(Account, 1)
        session.commit()
        run_sql(database.admin, DEPOSIT)
        with hold.transaction(session), session.begin_nested():
            account.balance += 1
    assert database.balance == 2


def test_a_run_that_was_at_risk_pays_once(database, engine, client, late_renewal):
    def attempt(fault):
        def pay():
            with orm.Session(engine) as session, hold.transaction(session):
                session.get(Account, 1).balance += 100
                fault(hold)

        with suppress(leasehold.LockLost), client.lock("account", ttl=60) as hold:
            hold.run_once("january", pay)

    attempt(late_renewal)
    assert database.balance == 0
    for _ in range(2):
        attempt(lambda _: None)
    assert database.balance == 100


def assert_refused(hold, db, text):
    with pytest.raises(ValueError, match=text), hold.transaction(db):
        pytest.fail("the work ran")


@pytest.mark.parametrize("is_first_use", [True, False])
def test_earlier_changes_are_refused_and_kept(database, engine, hold, is_first_use):
    if not is_first_use:
        with hold.transaction(engine):
            pass
    with orm.Session(engine) as session:
        session.get(Account, 1).balance += 1
        assert_refused(hold, session, "changes from before the fence")
        session.flush()
        assert_refused(hold, session, "enclosing")
        session.commit()
    for open_ in (engine.connect, orm.sessionmaker(engine)):
        with open_() as db:
            with db.begin():
                assert_refused(hold, db, "enclosing")
            run_sql(db, DEPOSIT)
            assert_refused(hold, db, "enclosing")
            db.commit()
    with engine.begin() as connection, orm.Session(connection) as session:
        assert_refused(hold, session, "enclosing")
    with engine.connect() as connection:
        run_sql(connection, "SELECT * FROM python_account")
        with hold.transaction(connection):
            run_sql(connection, DEPOSIT)
    assert database.balance == 4


def test_a_transaction_that_may_have_written_is_joined(database, engine, hold):
    with orm.Session(engine) as session, mock.patch("leasehold._sqlalchemy.has_written", return_value=None):
        run_sql(session, DEPOSIT)
        with hold.transaction(session):
            run_sql(session, DEPOSIT)
    assert database.balance == 2


def test_a_session_cannot_commit_within_the_work(database, engine, hold):
    with orm.Session(engine) as session:
        with pytest.raises(leasehold.Error, match="must not commit"), hold.transaction(session):
            session.get(Account, 1).balance += 100
            session.commit()
        session.get(Account, 1).balance += 1
        session.commit()
    assert database.balance == 1


def test_sqlite_works_under_the_setting(client):
    engine = sqlalchemy.create_engine("sqlite://")
    Account.metadata.create_all(engine)
    with leasehold.connect(allow_unfenced_databases=True) as lenient, orm.Session(engine) as session:
        assert not session.get(Account, 1)
        with lenient.lock("account") as hold, hold.transaction(session):
            session.add(Account(id=1, balance=5))
        session.rollback()
        assert session.get(Account, 1).balance == 5


def test_the_options_and_settings_of_an_implicit_transaction_stay(database, engine, hold):
    tenant = {"tenant": "acme"}
    with orm.Session(engine) as session:
        session.connection(execution_options={"schema_translate_map": tenant})
        if database.is_postgres:
            run_sql(session, "SET LOCAL search_path = acme, public")
        with hold.transaction(session):
            assert session.connection().get_execution_options().get("schema_translate_map") == tenant
            if database.is_postgres:
                assert run_sql(session, "SHOW search_path") == [("acme, public",)]


def test_an_older_snapshot_ends_and_its_isolation_level_stays(database, engine, hold):
    with orm.Session(engine) as session:
        session.connection(execution_options={"isolation_level": "REPEATABLE READ"})
        account = session.get(Account, 1)
        run_sql(database.admin, DEPOSIT)
        with hold.transaction(session):
            assert session.connection().get_isolation_level() == "REPEATABLE READ"
            account.balance += 1
    assert database.balance == 2


def test_a_second_session_of_the_engine_is_refused_within_the_work(database, engine, hold):
    with orm.Session(engine) as session, hold.transaction(session, idle=5):
        run_sql(session, DEPOSIT)
        for inner in (engine, orm.sessionmaker(engine)):
            assert_refused(hold, inner, "enclosing")
    assert database.balance == 1


def test_a_session_needs_a_default_database(engine, hold):
    assert_refused(hold, orm.sessionmaker(binds={Account: engine}), "bind=")


@pytest.mark.parametrize("has_read", [False, True])
def test_a_session_only_reads_through_its_other_binds(database, engine, hold, has_read):
    def through_entity():
        with session.begin_nested():
            session.get(Account, 1).balance += 100

    def through_statement():
        session.execute(sqlalchemy.update(Account).values(balance=100))

    def during_commit():
        sqlalchemy.event.listen(session, "before_commit", lambda _: through_statement(), once=True)

    other = database.engine(future=True)
    with orm.Session(engine, binds={Account: other}) as session:
        for write in (through_entity, through_statement, during_commit):
            if has_read:
                session.get(Account, 1)
            with pytest.raises(leasehold.Error, match="would have no fence"), hold.transaction(session):
                write()
        with hold.transaction(session):
            assert session.get(Account, 1).balance == 0
            run_sql(session, DEPOSIT)
        session.get(Account, 1).balance += 1
        session.commit()
    other.dispose()
    assert database.balance == 2


def test_a_session_with_two_phases_may_write_through_its_other_binds(database, engine, hold):
    other = database.engine(future=True)
    sessions = orm.sessionmaker(engine, binds={Account: other}, twophase=True)
    with suppress(InterruptedError), hold.transaction(sessions) as session:
        assert session.execute(sqlalchemy.update(Account).values(balance=100)).rowcount == 1
        # By default, PostgreSQL cannot commit in two phases.
        raise InterruptedError
    other.dispose()
    assert database.balance == 0
