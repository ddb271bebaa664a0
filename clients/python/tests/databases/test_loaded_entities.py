"""Tests the entities and collections that a SQLAlchemy session has loaded before the fence."""

import asyncio
from contextlib import ExitStack, contextmanager
from copy import copy

import pytest
from models import Account, Item, Order, Report, Shop, Tag
from sqlalchemy import event, exc, orm, select, text
from sqlalchemy.ext.asyncio import AsyncSession, async_session
from sqlalchemy.pool import NullPool
from sqlalchemy.util import await_only
from stacks import run_sql

import leasehold

OPEN_ITEMS = Order.items.and_(~Item.cancelled)


@pytest.fixture(scope="module")
def engine(server):
    Shop.metadata.create_all(it := server.engine(future=True))
    yield it
    Shop.metadata.drop_all(it)
    it.dispose()


@pytest.fixture(autouse=True)
def one_order(engine):
    with orm.Session(engine) as session, session.begin():
        for table in reversed(Shop.metadata.sorted_tables):
            session.execute(table.delete())
        session.add(Order(id=1, items=[Item(price=5), Item(price=100, cancelled=True)], tags=[Tag(name="old")]))


@pytest.fixture(params=["blocking", "asyncio"])
def in_session(request, database, engine):
    """Returns a decorator that runs its function at once, with a Session or with the one inside an AsyncSession."""

    def run_blocking(program):
        with orm.Session(engine) as session:
            program(session)

    async def run_async(program):
        async with AsyncSession(database.async_engine(poolclass=NullPool)) as session:
            await session.run_sync(program)

    return run_blocking if request.param == "blocking" else lambda program: asyncio.run(run_async(program))


under_asyncio = pytest.mark.parametrize("in_session", ["asyncio"], indirect=True)


@contextmanager
def fenced(hold, session):
    with ExitStack() as ends:
        if wrapper := async_session(session):
            transaction = hold.transaction(wrapper)
            await_only(transaction.__aenter__())
            ends.push(lambda *failure: await_only(transaction.__aexit__(*failure)))
        else:
            ends.enter_context(hold.transaction(session))
        yield


def read(entity, key):
    """Read an attribute as a program can: under asyncio, it must be loaded already."""
    return vars(entity)[key] if async_session(orm.object_session(entity)) else getattr(entity, key)


def load(session, *options):
    return session.scalars(select(Order).options(*options)).unique().one()


def total(items):
    return sum(read(item, "price") for item in items)


def column(database, sql):
    return sorted(value for (value,) in run_sql(database.admin, sql))


def record_statements(session):
    statements = []
    event.listen(session.bind, "before_cursor_execute", lambda _, __, sql, *___: statements.append(sql))
    return lambda: [sql for sql in statements if "python_" in sql]


@under_asyncio
def test_a_loop_over_100_accounts_needs_at_most_1000_statements(database, hold, in_session):
    run_sql(database.admin, "INSERT INTO python_account VALUES " + ", ".join(f"({it}, 0)" for it in range(2, 101)))

    @in_session
    def _(session):
        statements = record_statements(session)
        for account in session.scalars(select(Account)).all():
            with fenced(hold, session):
                account.balance = read(account, "balance") + 1
        assert len(statements()) <= 1000

    assert column(database, "SELECT balance FROM python_account") == [1] * 100


@under_asyncio
@pytest.mark.parametrize("loader", [orm.selectinload, orm.subqueryload])
def test_equal_queries_share_batches_of_limited_size(database, hold, in_session, loader, monkeypatch):
    monkeypatch.setattr("leasehold._orm_cache.reload._BATCH_MAX", 6)
    run_sql(database.admin, "INSERT INTO python_order (id) VALUES " + ", ".join(f"({it})" for it in range(2, 11)))

    @in_session
    def _(session):
        orders = [session.get(Order, it, options=[loader(Order.items)]) for it in range(1, 11)]
        session.commit()
        statements = record_statements(session)
        with fenced(hold, session):
            assert [total(read(order, "items")) for order in orders] == [105] + [0] * 9
        assert len(statements()) == 4


def test_changes_of_another_connection_are_seen(database, hold, in_session):
    @in_session
    def _(session):
        order = load(session, orm.selectinload(Order.items))
        (deleted,) = order.tags
        assert order.notes == []
        run_sql(database.admin, "UPDATE python_order SET notes = '[1]'")
        run_sql(database.admin, "UPDATE python_tag SET name = 'new'")
        run_sql(database.admin, "UPDATE python_item SET price = price * 2")
        run_sql(database.admin, "INSERT INTO python_item (order_id, price) VALUES (1, 1)")
        with fenced(hold, session):
            assert read(order, "notes") == [1]
            assert [tag.name for tag in read(order, "tags")] == ["new"]
            assert total(read(order, "items")) == 211
            assert "name" not in vars(deleted)


def assert_items_rejected(order):
    assert order.billed == 0
    with pytest.raises(leasehold.Error, match=r"Order\.items .* repeat the query"):
        total(order.items)


@pytest.mark.parametrize("loader", [orm.selectinload, orm.Load(Order).selectinload], ids=["unbound", "bound"])
def test_a_filtered_relationship_is_rejected_until_its_query_is_repeated(database, hold, in_session, loader):
    @in_session
    def _(session):
        order = load(session, loader(OPEN_ITEMS))
        with fenced(hold, session):
            assert_items_rejected(order)
            session.begin_nested().rollback()
            assert_items_rejected(order)
        assert_items_rejected(order)
        with fenced(hold, session):
            assert_items_rejected(order)
            load(session, loader(OPEN_ITEMS))
            order.billed = total(read(order, "items"))

    assert column(database, "SELECT billed FROM python_order") == [5]


@pytest.mark.parametrize("loader", [orm.joinedload, orm.lazyload])
def test_a_filter_that_outlasts_a_refresh_still_applies(hold, in_session, loader):
    @in_session
    def _(session):
        order = load(session, loader(OPEN_ITEMS))
        assert total(order.items) == 5
        with fenced(hold, session):
            load(session)
            assert total(order.items) == 5


def test_the_filter_of_a_second_query_is_found(hold, in_session):
    @in_session
    def _(session):
        order = load(session)
        load(session, orm.selectinload(OPEN_ITEMS))
        with fenced(hold, session):
            assert_items_rejected(order)


def test_the_filter_of_an_alias_is_found(hold, in_session):
    @in_session
    def _(session):
        alias = orm.aliased(Order)
        order = session.scalars(select(alias).options(orm.joinedload(alias.items.and_(~Item.cancelled)))).unique().one()
        with fenced(hold, session):
            assert_items_rejected(order)


def test_a_nested_filter_is_found(hold, in_session):
    @in_session
    def _(session):
        query = select(Item).where(Item.cancelled).options(orm.joinedload(Item.order).selectinload(OPEN_ITEMS))
        item = session.scalar(query)
        order = item.order
        with fenced(hold, session):
            assert_items_rejected(order)
            session.scalar(query)
            assert total(read(order, "items")) == 5


def test_an_entity_with_a_filtered_relationship_can_be_deleted(database, hold, in_session):
    @in_session
    def _(session):
        order = load(session, orm.selectinload(OPEN_ITEMS))
        with fenced(hold, session):
            session.delete(order)

    assert column(database, "SELECT id FROM python_item") == []


@pytest.mark.parametrize("loader", [orm.selectinload, orm.lazyload])
def test_loader_criteria_still_apply(hold, in_session, loader):
    @in_session
    def _(session):
        order = load(session, loader(Order.items), orm.with_loader_criteria(Item, ~Item.cancelled))
        assert total(order.items) == 5
        with fenced(hold, session):
            assert total(read(order, "items")) == 5


def test_contains_eager_works_after_a_query_with_populate_existing(hold, in_session):
    @in_session
    def _(session):
        query = select(Order).join(Order.items).where(~Item.cancelled).options(orm.contains_eager(Order.items))
        order = session.scalars(query).unique().one()
        with fenced(hold, session):
            session.scalars(query.execution_options(populate_existing=True)).unique().one()
            assert total(read(order, "items")) == 5


def test_changes_to_a_collection_that_was_taken_earlier_are_stored(database, hold, in_session):
    @in_session
    def _(session):
        order = load(session, orm.selectinload(Order.tags))
        tags, items = order.tags, order.items
        run_sql(database.admin, "INSERT INTO python_tag VALUES (1, 'other')")
        with fenced(hold, session):
            tags.pop()
            tags.append(Tag(name="first"))
        with fenced(hold, session):
            tags.append(Tag(name="second"))
            items.append(Item(price=7))

    assert column(database, "SELECT name FROM python_tag") == ["first", "other", "second"]
    assert column(database, "SELECT price FROM python_item WHERE order_id = 1") == [5, 7, 100]


def test_an_item_that_a_back_reference_has_added_is_not_added_twice(hold, in_session):
    @in_session
    def _(session):
        order = load(session)
        items = order.items
        with fenced(hold, session):
            items.append(Item(price=1000, order=order))
            assert total(order.items) == 1105


def test_a_copy_of_a_taken_collection_changes_nothing(hold, in_session):
    @in_session
    def _(session):
        order = load(session)
        items = order.items
        with fenced(hold, session):
            copy(items).pop()
            assert total(order.items) == 105


def test_a_swap_in_a_taken_collection_keeps_both_items(database, hold, in_session):
    run_sql(database.admin, "INSERT INTO python_tag VALUES (1, 'other')")

    @in_session
    def _(session):
        order = load(session)
        tags = order.tags
        with fenced(hold, session):
            tags[0], tags[1] = tags[1], tags[0]
            assert sorted(tag.name for tag in order.tags) == ["old", "other"]


def test_a_taken_collection_is_not_forwarded_after_the_block(hold, in_session):
    @in_session
    def _(session):
        order = load(session)
        tags = order.tags
        with fenced(hold, session):
            order.billed = 1
        with pytest.warns(exc.SAWarning, match="invalidated"):
            tags.pop()
        assert len(order.tags) == 1


def test_a_later_call_refuses_a_change_to_the_old_value_of_a_column(hold, in_session):
    @in_session
    def _(session):
        order = load(session)
        taken_before = order.notes
        with fenced(hold, session):
            taken_within = order.notes
        for notes in (taken_before, taken_within):
            with pytest.raises(leasehold.Error, match=r"Order\.notes cannot be stored"), fenced(hold, session):
                notes.append(len(order.notes))


def test_a_change_that_cannot_be_stored_is_refused(database, hold, in_session):
    @in_session
    def _(session):
        order = load(session, orm.selectinload(Order.tags.and_(Tag.name != "old")))
        tags, notes = order.tags, order.notes
        with pytest.raises(leasehold.Error, match=r"Order\.notes cannot be stored"), fenced(hold, session):
            notes.append(len(order.notes))
        with pytest.raises(leasehold.Error, match=r"Order\.tags cannot be stored"), fenced(hold, session):
            tags.append(Tag(name="new"))


def test_an_entity_without_a_table_is_left_alone(database, hold, in_session):
    @in_session
    def _(session):
        report = session.scalar(select(Report).from_statement(text("SELECT 1 AS id, 42 AS total")))
        with fenced(hold, session):
            session.get(Account, 1).balance = read(report, "total")

    assert database.balance == 42
