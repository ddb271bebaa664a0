"""Tests SQLAlchemy sessions under a lock without hold.transaction."""

import asyncio
from concurrent.futures import ThreadPoolExecutor

import pytest
from models import Account, Order, Shop
from sqlalchemy import orm, select
from sqlalchemy.ext.asyncio import AsyncSession

import leasehold.aio


@pytest.fixture
def session(database):
    engine = database.engine(future=True)
    with orm.Session(engine) as it:
        yield it
    engine.dispose()


@pytest.fixture
def order(session):
    Shop.metadata.create_all(session.bind)
    session.add(Order(id=1))
    session.commit()
    yield session.get(Order, 1, options=[orm.undefer(Order.notes)], populate_existing=True)
    session.close()
    Shop.metadata.drop_all(session.bind)


def test_a_change_of_what_was_read_before_the_lock_is_refused(database, session, client):
    account = session.get(Account, 1)
    with client.lock("account"):
        account.balance += 1
        with pytest.raises(RuntimeError, match="this Account was read before lock account"):
            session.commit()
    assert database.balance == 0


def test_only_a_refresh_of_the_changed_column_counts(session, order, client):
    with client.lock("order"):
        # A query does not overwrite what the session has loaded.
        session.execute(select(Order).options(orm.selectinload(Order.items))).all()
        session.refresh(order, ["notes"])
        order.notes.append("fresh")
        session.flush()
        order.billed += 1
        with pytest.raises(RuntimeError, match="read before"):
            session.flush()


def test_a_change_within_a_mutable_value_is_checked(session, order, client):
    with client.lock("order"):
        order.notes.append("stale")
        with pytest.raises(RuntimeError, match="read before"):
            session.commit()


def test_a_read_under_an_earlier_hold_does_not_count(database, session, client):
    session.expire_on_commit = False
    with client.lock("account"):
        account = session.get(Account, 1)
        session.commit()
    with client.lock("account"):
        account.balance += 1
        with pytest.raises(RuntimeError, match="read before"):
            session.commit()
    assert database.balance == 0


@pytest.mark.parametrize("change", ["update", "flush", "add", "delete"])
def test_a_commit_after_the_release_is_refused(database, session, client, change):
    account = session.get(Account, 1)
    with client.lock("job"):
        with client.lock("account"):
            if change == "add":
                session.add(Account(id=2))
            elif change == "delete":
                session.delete(account)
            else:
                session.refresh(account)
                account.balance += 1
            if change == "flush":
                session.flush()
        with pytest.raises(RuntimeError, match="lock account was released before"):
            session.commit()
    session.rollback()
    session.commit()
    assert database.balance == 0


def test_a_lock_is_not_blamed_for_changes_before_or_after_it(database, session, client):
    session.add(Account(id=2))
    with client.lock("account"):
        account = session.get(Account, 1)
    account.balance += 1
    session.commit()
    session.add(new := Account(id=3, balance=0))
    session.flush()
    with client.lock("account"), ThreadPoolExecutor(1) as worker:
        worker.submit(session.refresh, account).result()
        account.balance += 1
        new.balance += 1
        session.commit()
    assert database.balance == 2


def test_changes_that_cannot_lose_an_update_are_stored(database, session, client):
    account = session.get(Account, 1)
    with client.lock("account"):
        session.refresh(account)
        account.balance += 1
        session.commit()
        account.balance += 1
        with client.locks(["other", "third"]):
            session.flush()
        session.commit()
    assert account.balance == 2
    with client.lock("account"):
        account.balance = Account.balance + 1
        session.commit()
    assert account.balance == 3
    for hold in (lambda: client.lock("file", guards_database=False), lambda: client.read_lock("catalogue")):
        with hold():
            account.balance += 1
            session.flush()
    session.commit()
    with client.lock("account"):
        session.add(new := Account(id=2, balance=0))
        session.flush()
        new.balance += 1
        session.commit()
    assert database.balance == 5


def test_an_asynchronous_session_is_checked_too(database, client):
    async def main():
        engine = database.async_engine()
        async with leasehold.aio.connect() as own, AsyncSession(engine) as session:
            account = await session.get(Account, 1)
            async with own.lock("account"):
                account.balance += 1
                with pytest.raises(RuntimeError, match="read before"):
                    await session.commit()
                await session.refresh(account)
                account.balance += 1
                await session.commit()
        await engine.dispose()

    asyncio.run(main())
    assert database.balance == 1
