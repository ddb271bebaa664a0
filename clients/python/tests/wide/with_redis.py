"""The features of ``bench wide`` that redis-py has."""

import redis
from driver import KEY, NAME, TTL


def connect(endpoint):
    host, port = endpoint.split(":")
    return redis.Redis(host, int(port), decode_responses=True)


def _take(client, name):
    with client.lock(name, timeout=TTL):
        pass


def lock(client, cell):
    for name in cell.names:
        cell.enter_context(client.lock(name, timeout=TTL))
    return lambda: _take(client, NAME)


def locks_at_once(client, cell):
    return cell.at_once(lambda name: _take(client, name), cell.names)


def put(client, cell):
    return lambda: client.set(KEY, cell.value)


def put_with_ttl(client, cell):
    return lambda: client.set(KEY, cell.value, ex=TTL)


def get(client, cell):
    client.set(KEY, cell.value)
    return lambda: client.get(KEY)
