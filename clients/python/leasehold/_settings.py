"""Reads the settings of a client from its arguments and from the variables LEASE_CLIENT_*."""

import functools
import inspect
import logging
import math
import os
import re
import ssl
from collections.abc import Callable, Mapping, Sequence
from datetime import timedelta
from typing import NamedTuple, TypedDict, cast

from ._metrics import LockEvent

_ENDPOINT = re.compile(r"(?:(https?)://)?(?:\[([0-9a-f:.]+)\]|([\w.-]+))(?::([0-9]{1,5}))?/?", re.IGNORECASE)
# Brackets around a whole list, as JSON and templates print them, unless the first opens an IPv6 address.
_ARRAY = re.compile(r"\[(?![0-9a-f:.]*:[0-9a-f.]*:[0-9a-f.]*\])(.*)\]", re.IGNORECASE | re.DOTALL)

Duration = float | timedelta


def seconds_of(duration: Duration) -> float:
    return duration.total_seconds() if isinstance(duration, timedelta) else duration


def whole_seconds(duration: Duration, option: str) -> int:
    if not 0 < (seconds := seconds_of(duration)) < math.inf:
        raise ValueError(f"{option} must be more than 0 seconds: {duration}")
    return math.ceil(seconds)


def ttl_seconds(ttl: Duration) -> int:
    """Return the TTL of a lease, and warn about a number that looks like milliseconds."""
    seconds = whole_seconds(ttl, "ttl")
    if seconds % 1000 == 0 and not isinstance(ttl, timedelta):
        _warn_once_about_millis(seconds)
    return seconds


@functools.lru_cache
def _warn_once_about_millis(ttl: int) -> None:
    logging.getLogger("leasehold").warning(
        "ttl %d is in seconds, so the lease outlasts a dead client by %d minutes. If you meant milliseconds, pass %d",
        ttl,
        ttl // 60,
        ttl // 1000,
    )


def millis(duration: Duration) -> int:
    if not 0 < (seconds := seconds_of(duration)) < math.inf:
        raise ValueError(f"a duration must be more than 0 seconds: {duration}")
    return math.ceil(seconds * 1000)


class Options(TypedDict, total=False):
    """Lists the options of ``connect``.

    Each string or path defaults to an environment variable: ``user`` to LEASE_CLIENT_USER, and so on. ``timeout`` is
    the request timeout in seconds, 10 by default.

    ``on_lock`` receives a LockEvent when a hold ends or a wait for a lock fails. It runs on the thread that renews the
    locks, so it must not block or call the client. Its exceptions are logged.
    """

    name: str
    namespace: str
    user: str
    password: str
    cacert: str | os.PathLike[str]
    cert: str | os.PathLike[str]
    key: str | os.PathLike[str]
    timeout: Duration
    discover_members: bool
    prefer_leader: bool
    allow_unfenced_databases: bool
    on_lock: Callable[[LockEvent], object] | None


class Endpoint(NamedTuple):
    host: str
    port: int

    def __str__(self) -> str:
        return f"[{self.host}]:{self.port}" if ":" in self.host else f"{self.host}:{self.port}"


def _is_true(name: str, value: object) -> bool:
    if (text := str(value or "").strip().lower()) not in ("true", "false", ""):
        raise ValueError(f"{name} and LEASE_CLIENT_{name.upper()} must be true or false: {value!r}")
    return text == "true"


class Settings:
    def __init__(self, endpoints: str | Sequence[str] | None, options: Options) -> None:
        def text(name: str) -> str:
            given = cast("Mapping[str, str | None]", options).get(name)
            return os.environ.get(f"LEASE_CLIENT_{name.upper()}", "") if given is None else os.fspath(given)

        # With a line end in it, members take the value of a lock for that of a candidate.
        self.name = " ".join(filter(None, text("name").splitlines()))
        self.namespace, self.user, self.password = map(text, ("namespace", "user", "password"))
        self._files = [text(name).strip() for name in ("cacert", "cert", "key")]
        self.discovers_members = options.get("discover_members", True)
        self.prefers_leader = options.get("prefer_leader", True)
        unfenced = options.get("allow_unfenced_databases", os.getenv("LEASE_CLIENT_ALLOW_UNFENCED_DATABASES"))
        self.allows_unfenced = _is_true("allow_unfenced_databases", unfenced)
        self.timeout = seconds_of(options.get("timeout", 10.0))
        if not self.timeout > 0:
            raise ValueError(f"timeout must be more than 0 seconds: {self.timeout}")
        self.on_lock = options.get("on_lock")
        if self.on_lock is not None and (not callable(self.on_lock) or inspect.iscoroutinefunction(self.on_lock)):
            raise TypeError("on_lock must be a plain function that takes a LockEvent")
        if endpoints is None:
            endpoints = os.getenv("LEASE_CLIENT_ENDPOINTS", "").strip() or os.getenv("LEASEHOLD_ENDPOINTS", "")
        self.endpoints, schemes = parse_endpoints(endpoints if isinstance(endpoints, str) else ",".join(endpoints))
        self._has_tls = "https" in schemes or any(self._files)
        if self._has_tls and "http" in schemes:
            raise ValueError("an endpoint begins with http://, but another one or a certificate file asks for TLS")
        if self._files[2] and not self._files[1]:
            raise ValueError("a key needs its certificate: set cert or LEASE_CLIENT_CERT")
        self.tls()

    def tls(self) -> ssl.SSLContext | None:
        """Return the context for a new connection. It reads the files, so replaced ones take effect."""
        if not self._has_tls:
            return None
        cacert, cert, key = self._files
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        try:
            if cacert:
                context.load_verify_locations(cacert)
            else:
                context.load_default_certs()
            if cert:
                # With an empty password, an encrypted key fails instead of prompting.
                context.load_cert_chain(cert, key or None, "")
        except OSError as e:
            files = ", ".join(filter(None, self._files))
            raise ValueError(f"cannot use the PEM files {files} (a key must be unencrypted): {e}") from e
        return context


def parse_endpoints(text: str) -> tuple[list[Endpoint], set[str]]:
    """Return the endpoints of a list, and their schemes."""
    endpoints, schemes = [], set()
    array = _ARRAY.fullmatch(text.strip())
    for word in re.findall(r"""[^\s,;"'\ufeff]+""", array[1] if array else text):
        if "=" in word:
            raise ValueError(f"endpoint {word}: this client has no key prefixes; connect once for each cluster")
        match = _ENDPOINT.fullmatch(word)
        if not match or not 0 < (port := int(match[4] or 2379)) < 65536:
            raise ValueError(f"endpoint {word}: expected host:port, [IPv6]:port, or either after https://")
        schemes.add((match[1] or "").lower())
        endpoints.append(Endpoint(match[2] or match[3], port))
    if not endpoints:
        raise ValueError("no endpoints: pass them to connect, or set LEASE_CLIENT_ENDPOINTS or LEASEHOLD_ENDPOINTS")
    return endpoints, schemes
