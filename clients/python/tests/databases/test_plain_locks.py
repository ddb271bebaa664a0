"""Tests SQLAlchemy sessions under a lock without hold.transaction."""

import asyncio

import pytest
from models import Account
from sqlalchemy import orm, select
from sqlalchemy.ext.asyncio import AsyncSession

import leasehold.aio


@pytest.fixture
def session(database):
    engine = database.engine(future=True)
    with orm.Session(engine) as it:
        yield it
    engine.dispose()


@pytest.mark.parametrize("queries_again", [False, True])
def test_a_change_of_what_was_read_before_the_lock_is_refused(database, session, client, queries_again):
    account = session.get(Account, 1)
    with client.lock("account"):
        if queries_again:
            # A query does not overwrite what the session has loaded.
            session.execute(select(Account)).all()
        account.balance += 1
        with pytest.raises(RuntimeError, match="this Account was read before lock account"):
            session.commit()
    assert database.balance == 0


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


@pytest.mark.parametrize("flushes", [False, True])
def test_a_commit_after_the_release_is_refused(database, session, client, flushes):
    with pytest.raises(RuntimeError, match="lock account was released before"), session.begin(), client.lock("account"):
        session.get(Account, 1).balance += 1
        if flushes:
            session.flush()
    assert database.balance == 0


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
    for hold in (lambda: client.lock("file", guards_database=False), lambda: client.semaphore("workers", 2)):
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
