"""Tests what needs no cluster."""

import asyncio
import json
import random
import shutil
import ssl
import subprocess
import tempfile
import unittest
from unittest import mock

from servers import listen

import leasehold
import leasehold.testing
from leasehold import _leases
from leasehold._attempts import Attempts
from leasehold._batches import Batches
from leasehold._http import FAILURES, Connection, Member, Response
from leasehold._settings import Settings


async def parse(data):
    reader = asyncio.StreamReader()
    reader.feed_data(data)
    reader.feed_eof()
    response = Response(reader)
    await response.begin()
    return [message async for message in response.messages()]


def chunked(body, rng):
    data = b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"
    while body:
        part = body[: rng.randint(1, 20)]
        data, body = data + b"%x\r\n%s\r\n" % (len(part), part), body[len(part) :]
    return data + b"0\r\n\r\n"


class ResponseTest(unittest.IsolatedAsyncioTestCase):
    async def test_messages_survive_any_chunks_and_damage_is_an_ordinary_failure(self):
        for seed in range(1000):
            rng = random.Random(seed)
            messages = [{"text": "é\n" * rng.randrange(9)} for _ in range(rng.randrange(4))]
            data = bytearray(chunked("\n".join(json.dumps(m, ensure_ascii=False) for m in messages).encode(), rng))
            self.assertEqual(await parse(bytes(data)), messages, seed)
            with self.assertRaises(FAILURES):
                await parse(bytes(data[: rng.randrange(len(data))]))
            for _ in range(3):
                data[rng.randrange(len(data))] = rng.choice(b"\r\n-0f:{}\xff ")
            try:
                self.assertTrue(all(isinstance(m, dict) for m in await parse(bytes(data))), seed)
            except FAILURES:
                continue

    async def test_interim_responses_are_skipped(self):
        interim = b"HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early Hints\r\nContent-Length: 0\r\n\r\n"
        self.assertEqual(await parse(interim + b'HTTP/1.1 200 OK\r\n\r\n{"a": 1}'), [{"a": 1}])


class TlsTest(unittest.IsolatedAsyncioTestCase):
    @unittest.skipUnless(shutil.which("openssl"), "needs openssl")
    async def test_the_certificate_matches_a_name_with_a_trailing_dot(self):
        with tempfile.TemporaryDirectory() as home:
            options = (
                "-x509 -newkey rsa:2048 -nodes -subj /CN=n1 -addext subjectAltName=DNS:n1.test -keyout key -out cert"
            )
            await asyncio.to_thread(subprocess.run, ["openssl", "req", *options.split()], cwd=home, check=True)
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(f"{home}/cert", f"{home}/key")
            port = await listen(self, lambda _, writer: writer.close(), ssl=context)
            settings = Settings(f"n1.test.:{port},n2.test.:{port}", {"cacert": f"{home}/cert"})
            right, wrong = (Member(it, "127.0.0.1") for it in settings.endpoints)
            (await Connection.open(right, settings)).close()
            with self.assertRaises(ssl.SSLCertVerificationError):
                await Connection.open(wrong, settings)


class SlowAnswersTest(unittest.IsolatedAsyncioTestCase):
    async def test_the_first_attempt_and_the_five_newest_stay_open(self):
        answers, still_open = [], []

        async def attempt(_member):
            answers.append(asyncio.Future())
            if len(answers) == 10:
                still_open.extend(i for i, answer in enumerate(answers) if not answer.cancelled())
                answers[0].set_result("first")
            return await answers[-1]

        self.assertEqual(await Attempts(mock.Mock(next_change=asyncio.Future)).first_answer(attempt, 0.05), "first")
        self.assertEqual(still_open, [0, 5, 6, 7, 8, 9])

    async def test_the_answer_to_an_older_renewal_shortens_no_lease(self):
        lease = _leases.Lease(mock.Mock(), 600)
        lease.start()
        lease.renewed(_leases.clock() - 500, "")
        self.assertEqual(lease.state, "alive")


class BatchesTest(unittest.IsolatedAsyncioTestCase):
    async def test_only_the_requests_of_a_refused_batch_get_single_calls(self):
        cluster = mock.Mock(
            ask=lambda attempt, member: attempt(member),
            send=mock.AsyncMock(return_value="single"),
            send_batch=mock.AsyncMock(side_effect=[leasehold.Refused("too large"), ["batched"] * 3]),
        )
        batches = Batches(cluster, lambda: None)
        for expected in "single", "batched":
            answers = asyncio.gather(*(batches.send("release", lambda: {"key": "a"}) for _ in range(3)))
            self.assertEqual(await asyncio.wait_for(answers, 30), [expected] * 3)


class SettingsTest(unittest.TestCase):
    def test_endpoints_are_read_as_people_write_them(self):
        endpoints = Settings(' "HTTP://n1:1/, n2 [::1]:3"\r\n', {}).endpoints
        self.assertEqual(list(map(str, endpoints)), ["n1:1", "n2:2379", "[::1]:3"])

    def test_mistakes_are_named(self):
        for endpoints, options, text in [
            ("", {}, "no endpoints"),
            ("n1:99999", {}, "n1:99999: expected"),
            ("orders/=n1:2379", {}, "no key prefixes"),
            ("http://n1,https://n2", {}, "asks for TLS"),
            ("n1", {"cacert": __file__}, "cannot use the PEM files .*test_offline"),
            ("n1", {"key": __file__}, "needs its certificate"),
            ("n1", {"discover_members": "no"}, "must be true or false"),
            ("n1", {"username": "me"}, "unknown option username"),
        ]:
            with self.subTest(text), self.assertRaisesRegex((ValueError, TypeError), text):
                leasehold.connect(endpoints, **options)


class VariablesTest(unittest.TestCase):
    def test_the_endpoints_of_all_clients_come_last(self):
        for own, expected in ("", "all:1"), ("own:1", "own:1"):
            with mock.patch.dict("os.environ", LEASE_CLIENT_ENDPOINTS=own, LEASEHOLD_ENDPOINTS="all:1"):
                self.assertEqual(Settings(None, {}).endpoints, Settings(expected, {}).endpoints)


class TestingTest(unittest.TestCase):
    def test_on_windows_the_helper_names_the_other_ways_to_a_cluster(self):
        with mock.patch("sys.platform", "win32"), mock.patch.dict("os.environ", LEASE_TEST_ENDPOINTS="", PATH=""):
            start = leasehold.testing.cluster().__enter__
            self.assertRaisesRegex(leasehold.Error, "Windows.*Testcontainers.*LEASE_TEST_ENDPOINTS", start)
