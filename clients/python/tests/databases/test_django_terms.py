"""Tests that each term of a leader has its own connection of Django."""

import gc
from queue import Queue

import django.db
import pytest
from stacks import django_connections, run_sql


@pytest.fixture
def terms(database, client, monkeypatch):
    """Leads, and yields a function that returns the database session of the next term."""
    monkeypatch.setattr(django.db, "connections", django_connections(database))
    sessions = Queue()

    def work(hold):
        sessions.put(run_sql(django.db.connections["default"], database.session_query)[0][0])
        hold.wait_for_risk()

    # The collector would hide a leak.
    gc.disable()
    with client.lead("job", work):
        yield lambda: sessions.get(timeout=30)
    gc.enable()


def test_a_term_works_after_the_database_has_ended_the_former_session(database, client, terms, until):
    first = terms()
    # A restart does the same to the session, but other suites share this server.
    database.end_session(first)
    until(lambda: first not in database.open_sessions())
    client.hand_over("job")
    assert terms() != first


def test_a_hundred_terms_leak_no_connection(database, client, terms, until):
    if not database.is_postgres:
        pytest.skip("one database is enough")
    ended = set()
    for _ in range(100):
        ended.add(terms())
        client.hand_over("job")
    assert len(ended) == 100
    until(lambda: not ended & database.open_sessions())
