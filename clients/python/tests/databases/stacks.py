"""Opens each supported stack on a database. Pools have one connection, so that a leaked one or its settings show."""

from contextlib import closing
from urllib.parse import parse_qs, urlsplit

import django.conf
import django.db
import MySQLdb
import psycopg
import psycopg2.pool
import psycopg_pool
import pymysql
import sqlalchemy
from sqlalchemy import orm
from sqlalchemy.ext.asyncio import create_async_engine

import leasehold

DEPOSIT = "UPDATE python_account SET balance = balance + 1"
ONE_CONNECTION = {"pool_size": 1, "max_overflow": 0, "pool_timeout": 5}


def run_sql(tx, sql):
    if not hasattr(tx, "cursor"):
        result = tx.execute(sqlalchemy.text(sql))
        return [tuple(row) for row in result] if result.returns_rows else None
    with closing(tx.cursor()) as cursor:
        cursor.execute(sql)
        return list(cursor.fetchall()) if cursor.description else None


class Database:
    def __init__(self, url):
        parts = urlsplit(url)
        (user,) = parse_qs(parts.query)["user"]
        self.url, self.is_postgres = url, parts.scheme == "postgresql"
        self.options = {"host": parts.hostname, "port": parts.port, "user": user, "database": parts.path[1:]}
        self._address = f"{user}@{parts.netloc}{parts.path}"
        self.idle_query = {
            "postgresql": "SELECT extract(epoch FROM current_setting('idle_in_transaction_session_timeout')::interval)",
            "mariadb": "SELECT @@idle_write_transaction_timeout",
            "mysql": "SELECT @@wait_timeout",
        }[parts.scheme]
        self.session_query = "SELECT pg_backend_pid()" if self.is_postgres else "SELECT connection_id()"
        self.admin = self.connect(autocommit=True)
        self.default_idle = run_sql(self.admin, self.idle_query)

    @property
    def balance(self):
        return run_sql(self.admin, "SELECT balance FROM python_account WHERE id = 1")[0][0]

    def open_sessions(self):
        table = "pid FROM pg_stat_activity" if self.is_postgres else "id FROM information_schema.processlist"
        return {row[0] for row in run_sql(self.admin, f"SELECT {table}")}

    def end_session(self, session):
        run_sql(self.admin, f"SELECT pg_terminate_backend({session})" if self.is_postgres else f"KILL {session}")

    def connect(self, autocommit=False):
        if not self.is_postgres:
            return pymysql.connect(**self.options, autocommit=autocommit)
        connection = psycopg2.connect(self.url)
        connection.autocommit = autocommit
        return connection

    def engine(self, **options):
        driver = "postgresql+psycopg2" if self.is_postgres else "mysql+pymysql"
        return sqlalchemy.create_engine(f"{driver}://{self._address}", **options)

    def async_engine(self, **options):
        driver = "postgresql+asyncpg" if self.is_postgres else "mysql+aiomysql"
        return create_async_engine(f"{driver}://{self._address}", **options)


# Each of these yields the argument of hold.transaction, and a connection to inspect afterwards.


def psycopg2_or_pymysql(database, autocommit=False):
    with closing(database.connect(autocommit)) as connection:
        yield connection, connection
        assert (connection.autocommit if database.is_postgres else connection.get_autocommit()) == autocommit


def autocommit(database):
    yield from psycopg2_or_pymysql(database, autocommit=True)


def psycopg_or_mysqlclient(database):
    with psycopg.connect(database.url) if database.is_postgres else closing(MySQLdb.connect(**database.options)) as it:
        yield it, it


def _queue_pool(connection):
    with closing(connection):
        yield sqlalchemy.pool.QueuePool(lambda: connection, pool_size=1, max_overflow=0, timeout=5), connection


class _CurrentConnection:
    """Stands for the only connection of a pool of psycopg2, which is replaced after failed work."""

    def __init__(self, pool):
        self._pool = pool

    def __getattr__(self, name):
        self._pool.putconn(connection := self._pool.getconn())
        return getattr(connection, name)


def pool_of_psycopg2_or_pymysql(database):
    if database.is_postgres:
        pool = psycopg2.pool.ThreadedConnectionPool(1, 1, database.url)
        yield pool, _CurrentConnection(pool)
        pool.closeall()
    else:
        yield from _queue_pool(database.connect())


def pool_of_psycopg_or_mysqlclient(database):
    if database.is_postgres:
        with psycopg_pool.ConnectionPool(database.url, min_size=1, kwargs={"autocommit": True}) as pool:
            pool.putconn(connection := pool.getconn())
            yield pool, connection
    else:
        yield from _queue_pool(MySQLdb.connect(**database.options))


def django_connections(database):
    if not django.conf.settings.configured:
        django.conf.settings.configure()
        django.setup()
    settings = {name.replace("database", "name").upper(): value for name, value in database.options.items()}
    settings["ENGINE"] = "django.db.backends." + ("postgresql" if database.is_postgres else "mysql")
    return django.db.ConnectionHandler({"default": settings})


def django_connection(database):
    django.db.connections["default"] = django_connections(database)["default"]
    with closing(django.db.connection) as connection:
        yield connection, connection


def engine(database):
    with closing(database.connect()) as connection:
        yield database.engine(creator=lambda: connection, **ONE_CONNECTION), connection


def engine_connection(database):
    for it, raw in engine(database):
        with it.connect() as connection:
            yield connection, raw


def sessionmaker(database):
    for it, raw in engine(database):
        yield orm.sessionmaker(it), raw


def session(database):
    for maker, raw in sessionmaker(database):
        with maker() as it:
            yield it, raw


def scoped_session(database):
    for maker, raw in sessionmaker(database):
        yield orm.scoped_session(maker), raw


def adapter(database):
    for it, raw in engine(database):
        yield leasehold.TransactionAdapter(it.begin, run_sql), raw


CONNECTIONS = [psycopg2_or_pymysql, autocommit, psycopg_or_mysqlclient]
POOLS = [pool_of_psycopg2_or_pymysql, pool_of_psycopg_or_mysqlclient]
ALL = [
    *CONNECTIONS,
    *POOLS,
    django_connection,
    engine,
    engine_connection,
    sessionmaker,
    session,
    scoped_session,
    adapter,
]
