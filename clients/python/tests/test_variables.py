"""Tests namespaces, and variables from a file with CRLF line ends."""

import asyncio
from functools import partial
from unittest import mock

import pytest

import leasehold.aio
from leasehold._http import Pool


async def connect_async(**options):
    await leasehold.aio.connect(**options)


CONNECTS = {
    "blocking": leasehold.connect,
    "lazy": partial(leasehold.connect, lazy=True),
    "aio": lambda **options: asyncio.run(connect_async(**options)),
    "lazy aio": partial(leasehold.aio.connect, lazy=True),
}


@pytest.mark.parametrize("connect", CONNECTS.values(), ids=CONNECTS)
def test_a_control_character_in_a_namespace_is_refused(leasehold_sandbox, monkeypatch, connect):
    for namespace in "a\n", "a\tb", "\0", "a\x7f", "a\x85":
        with pytest.raises(ValueError, match=r"the option namespace has the control character U\+00"):
            connect(namespace=namespace)
    monkeypatch.setenv("LEASE_CLIENT_NAMESPACE", "prod/\r")
    with pytest.raises(ValueError, match=r"LEASE_CLIENT_NAMESPACE has the control character U\+000D.*CRLF"):
        connect()


def test_a_lazy_client_checks_the_namespace_again_at_its_first_use(leasehold_sandbox, monkeypatch):
    with leasehold.connect(lazy=True) as lazy:
        monkeypatch.setenv("LEASE_CLIENT_NAMESPACE", "prod/\r")
        with pytest.raises(ValueError, match="LEASE_CLIENT_NAMESPACE"):
            lazy.locked("job")(list)()


def test_the_other_variables_work_with_crlf(leasehold_sandbox, client, monkeypatch):
    values = {"ENDPOINTS": leasehold_sandbox.endpoints, "NAME": "web", "ALLOW_UNFENCED_DATABASES": "true"}
    for name, value in {**values, "CACERT": "", "CERT": "", "KEY": ""}.items():
        monkeypatch.setenv(f"LEASE_CLIENT_{name}", f"{value}\r")
    monkeypatch.setenv("OTEL_SERVICE_NAME", "shop\r")
    with leasehold.connect() as other, other.lock("job"):
        assert client.holder("job").name == "web"
        assert other._cores.get().cluster._headers["grpc-metadata-leasehold-labels"].endswith("service=shop")


@pytest.mark.parametrize("variable", ["LEASE_CLIENT_USER", "LEASE_CLIENT_PASSWORD"])
def test_a_refused_login_names_a_line_end(leasehold_sandbox, monkeypatch, variable):
    post = Pool.post

    async def refuse_login(pool, member, path, *rest):
        if path == "/v3/auth/authenticate":
            return {}, {"code": 3, "error": "etcdserver: authentication failed, invalid user ID or password"}
        return await post(pool, member, path, *rest)

    monkeypatch.setenv("LEASE_CLIENT_USER", "billing")
    monkeypatch.setenv(variable, "secret\r")
    with mock.patch.object(Pool, "post", refuse_login), pytest.raises(leasehold.Refused) as refusal:
        leasehold.connect()
    refusal.match(rf"authentication failed.*{variable} has the control character U\+000D.*CRLF")
    assert "secret" not in str(refusal.value)
