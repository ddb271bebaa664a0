"""Reads the settings of a client from its arguments and from the variables LEASE_CLIENT_*."""

import inspect
import math
import os
import re
import ssl
from collections.abc import Awaitable, Callable, Mapping, Sequence
from datetime import timedelta
from decimal import Decimal
from functools import partial
from typing import NamedTuple, TypedDict, cast

from ._metrics import LockEvent

_ENDPOINT = re.compile(r"(?:(https?)://)?(?:\[([0-9a-f:.]+)\]|([\w.-]+))(?::([0-9]{1,5}))?/?", re.IGNORECASE)
# Brackets around a whole list, as JSON and templates print them, unless the first opens an IPv6 address.
_ARRAY = re.compile(r"\[(?![0-9a-f:.]*:[0-9a-f.]*:[0-9a-f.]*\])(.*)\]", re.IGNORECASE | re.DOTALL)

_DURATION = re.compile(r"([0-9]+(?:\.[0-9]+)?)(ms|s|m|h|d)")
_UNIT_MILLIS = {"ms": 1, "s": 1000, "m": 60_000, "h": 3_600_000, "d": 86_400_000}

_CONTROL = re.compile(r"[\x00-\x1f\x7f-\x9f]")

Duration = float | timedelta | str

PasswordFunction = Callable[[], str | Awaitable[str]]


def seconds_of(duration: Duration) -> float:
    if not isinstance(duration, str):
        return duration.total_seconds() if isinstance(duration, timedelta) else duration
    if not (match := _DURATION.fullmatch(duration)):
        raise ValueError(f'a duration in text needs a unit, as in "500ms", "30s", "20m" or "8h": {duration!r}')
    return float(Decimal(match[1]) * _UNIT_MILLIS[match[2]] / 1000)


def whole_seconds(duration: Duration, option: str) -> int:
    if not 0 < (seconds := seconds_of(duration)) < math.inf:
        raise ValueError(f"{option} must be more than 0 seconds: {duration}")
    return math.ceil(seconds)


def ttl_seconds(ttl: Duration) -> int:
    """Return the TTL of a lease that the client renews. Refuse a number that looks like milliseconds."""
    seconds = whole_seconds(ttl, "ttl")
    if seconds % 1000 == 0 and not isinstance(ttl, timedelta | str):
        raise ValueError(
            f"ttl {ttl} is in seconds, so the lease would outlast a dead client by {seconds // 60} minutes; "
            f'pass "{seconds}ms" or "{seconds}s"'
        )
    return seconds


def millis(duration: Duration) -> int:
    if not 0 < (seconds := seconds_of(duration)) < math.inf:
        raise ValueError(f"a duration must be more than 0 seconds: {duration}")
    return math.ceil(seconds * 1000)


class Options(TypedDict, total=False):
    """Lists the options of ``connect``.

    Each string or path defaults to an environment variable: ``user`` to LEASE_CLIENT_USER, and so on. ``timeout`` is
    the request timeout in seconds, 10 by default.

    For each login, the client reads ``password_file``, or calls ``password`` if that is a function. The call runs on a
    thread of its own. With ``leasehold.aio``, an async function runs on the program's event loop.

    ``on_lock`` receives a LockEvent when a hold ends or a wait for a lock fails. It runs on a thread of its own, in a
    copy of the context in which the lock was requested. Its exceptions are logged.
    """

    name: str
    namespace: str
    user: str
    password: str | PasswordFunction
    password_file: str | os.PathLike[str]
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
        raise ValueError(f"{name} must be true or false: {value!r}")
    return text == "true"


def _text(options: Options, name: str) -> str:
    given = cast("Mapping[str, str | None]", options).get(name)
    return os.environ.get(f"LEASE_CLIENT_{name.upper()}", "") if given is None else os.fspath(given)


def _describe_control_character(options: Options, name: str) -> str:
    """Name the first control character of a setting, and its source. Return "" if there is none."""
    if not (found := _CONTROL.search(_text(options, name))):
        return ""
    source = f"LEASE_CLIENT_{name.upper()}" if options.get(name) is None else f"the option {name}"
    cause = ", a carriage return, as from a file with CRLF line ends" if found[0] == "\r" else ""
    return f"{source} has the control character U+{ord(found[0]):04X}{cause}"


def namespace_of(options: Options) -> str:
    # Removing the character would rename the locks, while running processes hold them under the former name.
    if problem := _describe_control_character(options, "namespace"):
        raise ValueError(f"{problem}; this client would not share its locks with the clients of the intended namespace")
    return _text(options, "namespace")


def _password_of(options: Options) -> tuple[str | PasswordFunction, str]:
    """Return the password and the path of its file, one of which is empty. Either option overrides both variables."""
    password, file = options.get("password"), options.get("password_file")
    sources = "password or password_file"
    if password is None and file is None:
        password, file = _text(options, "password"), _text(options, "password_file")
        sources = "LEASE_CLIENT_PASSWORD or LEASE_CLIENT_PASSWORD_FILE"
    if not isinstance(password, str | None) and not callable(password):
        raise TypeError("password must be text, or a function that returns it")
    path = os.fspath(file or "").strip()
    if password and path:
        raise ValueError(f"set {sources}, but not both")
    return password or "", path


class Settings:
    def __init__(self, endpoints: str | Sequence[str] | None, options: Options) -> None:
        text = partial(_text, options)
        # With a line end in it, members take the value of a lock for that of a candidate.
        self.name = " ".join(filter(None, text("name").splitlines()))
        self.namespace = namespace_of(options)
        self.user = text("user")
        self.password, self.password_file = _password_of(options)
        texts = ["user", "password"] if self.password and not callable(self.password) else ["user"]
        # The likely causes of a refused login. A password may have any character, so they are no errors.
        self.login_hints = [hint for it in texts if (hint := _describe_control_character(options, it))]
        self._files = [text(name).strip() for name in ("cacert", "cert", "key")]
        self.discovers_members = _is_true("discover_members", options.get("discover_members", True))
        self.prefers_leader = _is_true("prefer_leader", options.get("prefer_leader", True))
        unfenced = options.get("allow_unfenced_databases", os.getenv("LEASE_CLIENT_ALLOW_UNFENCED_DATABASES"))
        self.allows_unfenced = _is_true("allow_unfenced_databases or LEASE_CLIENT_ALLOW_UNFENCED_DATABASES", unfenced)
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
