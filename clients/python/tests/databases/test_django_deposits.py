"""Tests concurrent deposits in Django, with the lock inside and outside the transaction."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

import django.db
import pytest
from django.db.transaction import atomic
from stacks import django_connections, run_sql


def deposit():
    ((balance,),) = run_sql(django.db.connection, "SELECT balance FROM python_account")
    run_sql(django.db.connection, f"UPDATE python_account SET balance = {balance + 1}")


@pytest.fixture
def hundred_times(database):
    """Returns a function that makes the calls on four threads, and returns their errors."""
    django_connections(database)

    def on_own_connection(work):
        django.db.connections["default"] = django_connections(database)["default"]
        with closing(django.db.connection):
            work()

    def run(work):
        with ThreadPoolExecutor(4) as threads:
            calls = [threads.submit(on_own_connection, work) for _ in range(100)]
        return [str(call.exception()) for call in calls if call.exception()]

    return run


def test_a_lock_inside_atomic_loses_no_deposit_in_silence(database, client, hundred_times):
    errors = hundred_times(atomic(client.locked("account")(deposit)))
    assert (database.balance, sum("Take the lock first" in it for it in errors)) == (0, 100)


def test_atomic_inside_a_lock_stores_each_deposit(database, client, hundred_times):
    errors = hundred_times(client.locked("account")(atomic(deposit)))
    assert (database.balance, errors) == (100, [])
