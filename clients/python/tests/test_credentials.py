"""Tests passwords and certificates that change while a client runs."""

import asyncio
import json
import os
import shutil
import ssl
import subprocess
import tempfile
import threading
from pathlib import Path
from unittest import mock

from proxy import BehindProxy, Proxy, until
from servers import listen

import leasehold
import leasehold.aio


class LoginProxy(Proxy):
    """Requires a login, as a member with one user does. A new password invalidates the token."""

    def __init__(self, password):
        super().__init__()
        self.password = password
        self.wrong = []

    def decide(self, call, head, body):
        token = f"token-{self.password.encode().hex()}-end"
        if call == "authenticate":
            if (password := json.loads(body)["password"]) == self.password:
                return 200, {"token": token}
            self.wrong.append(password)
            return 400, {"code": 3, "error": "etcdserver: authentication failed, invalid user ID or password"}
        if call != "status" and token.encode() not in head:
            return 401, {"code": 16, "error": "etcdserver: invalid auth token"}
        return self.rule(call)


class CredentialsTest(BehindProxy):
    async def asyncSetUp(self):
        await super().asyncSetUp()
        self.proxy = LoginProxy("först")
        self.folder = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.folder)
        self.file = self.folder / "password"
        self.file.write_bytes("först\r\n".encode())

    async def test_a_holder_outlasts_a_password_that_arrives_late(self):
        reads = []
        client = await self.connect(self.proxy, user="ann", password=lambda: reads.append(0) or self.read())
        hold = await client.lock(self.name, ttl=60)
        with self.assertLogs("leasehold") as logs:
            self.proxy.cut_off()
            self.proxy.password, self.proxy.rule = "second", lambda call: 0
            call = asyncio.ensure_future(client.holder(self.name))
            await until(lambda: len(reads) >= 3 or call.done())
            self.file.unlink()
            await until(lambda: len(reads) >= 4 or call.done())
            self.file.write_text("second")
            self.assertEqual((await call).token, hold.token)
        self.assertEqual((hold.state, self.proxy.wrong), ("alive", ["först"]))
        self.assertEqual(len([line for line in logs.output if "login of user ann has failed" in line]), 1)
        await hold.release()

    def read(self):
        return self.file.read_bytes().decode().strip()

    async def test_an_outage_of_the_login_names_its_cause(self):
        client = await self.connect(self.proxy, user="ann", password_file=self.file, timeout=1)
        async with client.lock(self.name, ttl=60):
            self.proxy.password = "second"
            with self.assertRaisesRegex(leasehold.Unavailable, "authentication failed"):
                await client.get(self.name)
            self.file.write_text("second")

    async def test_a_client_without_leases_reports_a_wrong_password_and_reads_its_file_again(self):
        with mock.patch.dict(os.environ, LEASE_CLIENT_PASSWORD_FILE=str(self.file)):
            client = await self.connect(self.proxy, user="ann")
        self.proxy.password = " second\n"
        with self.assertRaisesRegex(leasehold.Refused, "authentication failed"):
            await client.get(self.name)
        self.file.write_text(" second\n\n")
        self.assertIsNone(await client.get(self.name))

    async def test_the_first_login_fails_with_its_cause(self):
        self.file.write_bytes(b"\xff")
        returns = threading.Event()
        self.addCleanup(returns.set)
        for options, cause in [
            ({"password_file": self.folder / "missing"}, FileNotFoundError),
            ({"password_file": self.file}, UnicodeDecodeError),
            ({"password": lambda: {}["vault"]}, KeyError),
            ({"password": lambda: None}, TypeError),
            ({"password": returns.wait, "timeout": 2}, TimeoutError),
        ]:
            with self.assertRaisesRegex(leasehold.Refused, "cannot get the password") as refusal:
                await self.connect(self.proxy, user="ann", **options)
            self.assertIsInstance(refusal.exception.__cause__, cause)

    async def test_an_option_overrides_both_variables_and_two_sources_are_refused(self):
        with mock.patch.dict(os.environ, LEASE_CLIENT_PASSWORD="other", LEASE_CLIENT_PASSWORD_FILE="missing"):
            await self.connect(self.proxy, user="ann", password="först")
            await self.connect(self.proxy, user="ann", password_file=self.file)
            for options in {}, {"password": "först", "password_file": self.file}:
                with self.assertRaisesRegex(ValueError, "not both"):
                    await self.connect(self.proxy, user="ann", **options)

    async def test_an_async_function_runs_on_the_loop_of_the_program(self):
        loops = []

        async def password():
            loops.append(asyncio.get_running_loop())
            return "först"

        endpoint, options = await self.endpoint(self.proxy), {"user": "ann", "discover_members": False}
        await self.connect(self.proxy, user="ann", password=password)
        async with leasehold.aio.connect(endpoint, lazy=True, password=password, **options) as lazy:
            await lazy.get(self.name)
        self.assertEqual(loops, [asyncio.get_running_loop()] * 2)
        await asyncio.to_thread(lambda: leasehold.connect(endpoint, password=password, **options).close())

    def issue(self, name):
        """Return a file with a key and its self-signed certificate."""
        command = (
            "openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -keyout - -out - "
            f"-subj /CN={name} -addext subjectAltName=IP:127.0.0.1"
        )
        path = self.folder / name
        path.write_bytes(subprocess.run(command.split(), capture_output=True, check=True).stdout)
        return path

    async def test_a_holder_reconnects_with_a_renewed_certificate(self):
        server, old, new = map(self.issue, ["server", "old", "new"])
        tls, proxy, names = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), Proxy(), []
        tls.load_cert_chain(server)
        tls.verify_mode = ssl.CERT_REQUIRED
        for trusted in old, new:
            tls.load_verify_locations(trusted)

        async def serve(reader, writer):
            names.append(writer.get_extra_info("peercert")["subject"][0][0][1])
            await proxy.serve(reader, writer)

        endpoint = f"127.0.0.1:{await listen(self, serve, ssl=tls)}"
        connecting = leasehold.aio.connect(endpoint, cacert=server, cert=old, discover_members=False)
        async with connecting as client, client.lock(self.name, ttl=60) as hold:
            # The client also meets a file in the middle of its replacement.
            old.write_text("")
            proxy.cut_off()
            proxy.rule = lambda call: 0
            await until(lambda: "PEM" in client._cores.get().cluster.members.problems())
            names.clear()
            new.replace(old)
            await until(lambda: proxy.seen["acquire"] > 1)
            self.assertEqual((hold.state, set(names)), ("alive", {"new"}))
