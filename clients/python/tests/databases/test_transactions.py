"""Tests hold.transaction on each blocking stack."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from unittest import mock

import django.db.transaction
import pytest
import stacks
from stacks import DEPOSIT, run_sql

import leasehold


@pytest.fixture
def stack(request, database):
    yield from request.param(database)


def on(*kinds):
    return pytest.mark.parametrize("stack", kinds, indirect=True)


def deposit(hold, db, then=lambda tx: None):
    with hold.transaction(db) as tx:
        run_sql(tx, DEPOSIT)
        then(tx)


@on(*stacks.ALL)
def test_only_undisturbed_work_commits_and_no_setting_stays(database, stack, client, hold, late_renewal):
    db, connection = stack

    def assert_clean(balance):
        assert (database.balance, run_sql(connection, database.idle_query)) == (balance, database.default_idle)
        connection.rollback()

    with hold.transaction(db, idle=77) as tx:
        run_sql(tx, DEPOSIT)
        assert run_sql(tx, database.idle_query) == [(77,)]
    assert_clean(1)
    for fault, error, text in [
        (lambda _: next(iter([])), StopIteration, None),
        (lambda _: late_renewal(hold), leasehold.LockLost, "was at risk"),
        (lambda tx: run_sql(tx, "ROLLBACK"), leasehold.Error, "ended within its work"),
        (lambda _: deposit(hold, db), ValueError, "enclosing"),
    ]:
        with pytest.raises(error, match=text):
            deposit(hold, db, fault)
        assert_clean(1)
    with pytest.raises(leasehold.Error, match="ended within its work"):
        deposit(hold, db, lambda tx: run_sql(tx, "COMMIT"))
    assert_clean(2)
    name = hold._claim.exclusive_name().decode()
    run_sql(database.admin, f"UPDATE leasehold_fence SET token = token + 1 WHERE name = '{name}'")
    with pytest.raises(leasehold.Refused, match="the database has token"):
        deposit(hold, db)
    assert_clean(2)


@on(*stacks.CONNECTIONS)
def test_an_enclosing_transaction_is_refused_and_left_open(database, stack, hold):
    db, _ = stack
    for sql in ("BEGIN", DEPOSIT):
        run_sql(db, sql)
    with pytest.raises(ValueError, match="enclosing"):
        deposit(hold, db)
    assert database.balance == 0
    run_sql(db, "COMMIT")
    assert database.balance == 1


@on(stacks.psycopg2_or_pymysql, stacks.adapter)
def test_a_nested_transaction_is_refused_only_on_the_same_table(database, stack, hold):
    if database.is_postgres:
        kind, columns, use = "SCHEMA", "(LIKE leasehold_fence INCLUDING ALL)", "SET search_path ="
    else:
        kind, columns, use = "DATABASE", "LIKE leasehold_fence", "USE"
    run_sql(database.admin, f"CREATE {kind} python_other")
    try:
        run_sql(database.admin, f"CREATE TABLE python_other.leasehold_fence {columns}")
        with closing(database.connect(autocommit=True)) as second, hold.transaction(stack[0], idle=5) as tx:
            with pytest.raises(ValueError, match="enclosing"):
                deposit(hold, second)
            assert run_sql(second, database.idle_query) == database.default_idle
            run_sql(second, f"{use} python_other")
            with hold.transaction(second):
                run_sql(tx, DEPOSIT)
    finally:
        run_sql(database.admin, "DROP TABLE IF EXISTS python_other.leasehold_fence")
        run_sql(database.admin, f"DROP {kind} python_other")
    assert database.balance == 1


@on(stacks.autocommit)
def test_the_bare_fence_needs_a_transaction_and_restores_the_session(database, stack, hold):
    db, _ = stack
    with pytest.raises(ValueError, match="auto-commit"):
        hold.fence(db)
    run_sql(db, "BEGIN")
    with hold.fence(db):
        assert run_sql(db, database.idle_query) == [(60,)]
        run_sql(db, "COMMIT")
    assert run_sql(db, database.idle_query) == database.default_idle


@on(stacks.django_connection)
def test_django_knows_the_transaction(database, stack, hold):
    db, balances = stack[0], []
    with django.db.transaction.atomic(), pytest.raises(ValueError, match="enclosing"):
        deposit(hold, db)
    with pytest.raises(leasehold.Error, match="ended within"):
        deposit(hold, db, lambda _: django.db.transaction.set_rollback(True))
    deposit(hold, db, lambda _: django.db.transaction.on_commit(lambda: balances.append(database.balance)))
    assert balances == [1]


@on(stacks.psycopg2_or_pymysql)
def test_a_swallowed_error_never_looks_like_a_commit(database, stack, hold):
    committed = 0
    with suppress(leasehold.Error):
        with hold.transaction(stack[0]) as tx, suppress(tx.IntegrityError):
            run_sql(tx, DEPOSIT)
            run_sql(tx, "INSERT INTO python_account VALUES (1, 0)")
        committed = 1
    assert database.balance == committed == (0 if database.is_postgres else 1)


@on(stacks.psycopg2_or_pymysql)
def test_a_hand_over_vetoes_nothing(database, stack, client):
    with client.campaign("account", "me") as term:
        deposit(term, stack[0], lambda _: (client.hand_over("account"), term.wait_for_risk()))
    assert database.balance == 1


@on(stacks.psycopg2_or_pymysql)
def test_a_hand_over_that_keeps_a_run_from_its_record_vetoes_the_commit(database, stack, client):
    def work():
        deposit(term, stack[0], lambda _: (client.hand_over("account"), term.wait_for_risk()))

    with client.campaign("account", "me") as term, pytest.raises(leasehold.LockLost):
        term.run_once("handed over", work)
    assert database.balance == 0


def test_a_connection_that_cannot_be_restored_is_discarded(database, hold):
    engine = database.engine(**stacks.ONE_CONNECTION)
    prepare = leasehold._fence.FenceSteps.prepare

    def with_bad_restore(steps, restore_later):
        return prepare(steps, lambda _: restore_later("no SQL"))

    with mock.patch("leasehold._fence.FenceSteps.prepare", with_bad_restore):
        for db in (engine, engine.pool):
            deposit(hold, db)
            with engine.connect() as connection:
                assert run_sql(connection, database.idle_query) == database.default_idle
    engine.dispose()
    assert database.balance == 2


@on(stacks.psycopg2_or_pymysql)
def test_a_blocked_fence_says_how_to_find_the_blocker(database, stack, hold, until, caplog):
    with closing(database.connect()) as other, ThreadPoolExecutor() as threads:
        with hold.transaction(stack[0]) as tx, mock.patch("leasehold._fence._WARNING_TTLS", 0.001):
            ((blocker,),) = run_sql(tx, "SELECT pg_backend_pid()" if database.is_postgres else "SELECT CONNECTION_ID()")
            waiter = threads.submit(deposit, hold, other)
            until(lambda: "To find the blocker" in caplog.text)
            query = caplog.messages[-1].partition("run: ")[2]
            # InnoDB refreshes its tables only after 100 ms without a read.
            until(lambda: any(blocker in row for row in run_sql(database.admin, query)), pause=0.15)
        waiter.result()


@on(stacks.psycopg2_or_pymysql)
def test_a_failure_after_a_risk_is_reported_as_the_loss(database, stack, hold, late_renewal):
    with pytest.raises(leasehold.LockLost) as loss:
        deposit(hold, stack[0], lambda tx: (late_renewal(hold), run_sql(tx, "no SQL")))
    assert isinstance(loss.value.__cause__, stack[0].Error)
    assert database.balance == 0


@on(*stacks.ALL)
def test_several_locks_share_one_transaction(database, stack, client, leasehold_sandbox, late_renewal):
    (db, connection), namespace = stack, leasehold_sandbox.namespace
    with pytest.raises(leasehold.LockLost, match="was at risk"), client.locks(["b", "a"], ttl=60) as holds:
        deposit(holds, db)
        tokens = f"SELECT token FROM leasehold_fence WHERE name IN ('{namespace}a', '{namespace}b') ORDER BY name"
        assert run_sql(database.admin, tokens) == [(hold.token,) for hold in holds]
        with pytest.raises(ValueError, match="enclosing"):
            deposit(holds, db, lambda _: deposit(holds["b"], db))
        run_sql(database.admin, f"UPDATE leasehold_fence SET token = token + 1 WHERE name = '{namespace}b'")
        with pytest.raises(leasehold.Refused, match=f"for lock {namespace}b"):
            deposit(holds, db)
        run_sql(database.admin, f"UPDATE leasehold_fence SET token = token - 1 WHERE name = '{namespace}b'")
        deposit(holds, db, lambda _: late_renewal(holds["b"]))
    assert (database.balance, run_sql(connection, database.idle_query)) == (1, database.default_idle)
    connection.rollback()


@on(stacks.adapter)
def test_a_commit_just_before_the_second_fence_is_visible(database, stack, client, leasehold_sandbox):
    def query(tx, sql):
        if sql.startswith("INSERT") and f"{leasehold_sandbox.namespace}b".encode().hex() in sql:
            threads.submit(deposit, holds["b"], database.admin).result(30)
        return run_sql(tx, sql)

    db = leasehold.TransactionAdapter(stack[0].transaction, query)
    with ThreadPoolExecutor() as threads, client.locks(["a", "b"], ttl=60) as holds, holds.transaction(db) as tx:
        assert run_sql(tx, "SELECT balance FROM python_account") == [(1,)]
