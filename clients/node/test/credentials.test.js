// Tests passwords and certificates that change while a client runs.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { connect, Refused } from "../lib/index.js";
import { Settings } from "../lib/settings.js";
import { requireLogin, startProxy } from "./servers.js";
import { setVariables, temporaryFile, until, warningsOf } from "./support.js";

/** Runs a test with a proxy that requires the password in a file. */
function withLogin(title, body) {
  test(title, async (t) => {
    const clients = [];
    t.after(() => Promise.all(clients.map((client) => client.close())));
    const [proxy, file] = [await startProxy(t), temporaryFile(t)];
    writeFileSync(file, "först\r\n");
    const logIn = async (options) => {
      clients.push(await connect(proxy.endpoints, { user: "ann", discoverMembers: false, ...options }));
      return clients.at(-1);
    };
    const user = requireLogin(proxy, "först");
    await body({ proxy, user, file, logIn, warnings: warningsOf(t), name: `node-${randomUUID()}` }, t);
  });
}

withLogin("a holder outlasts a password that arrives late", async ({ proxy, user, file, logIn, warnings, name }, t) => {
  const password = t.mock.fn(async () => readFileSync(file, "utf8").trim());
  const client = await logIn({ password });
  const hold = await client.lock(name, { ttl: 60 });
  user.password = "second";
  proxy.disconnect();
  const call = client.holder(name);
  await until(() => password.mock.callCount() >= 3);
  rmSync(file);
  await until(() => password.mock.callCount() >= 4);
  writeFileSync(file, "second");
  assert.equal((await call).token, hold.token);
  assert.deepEqual([hold.state, user.wrong], ["alive", ["först"]]);
  assert.equal(warnings.filter((text) => text.includes("login of user ann has failed")).length, 1);
});

withLogin("an outage of the login names its cause", async ({ user, file, logIn, name }) => {
  const client = await logIn({ passwordFile: file, timeout: 1 });
  await client.lock(name, { ttl: 60 });
  user.password = "second";
  await assert.rejects(client.get(name), /^Unavailable.*authentication failed/);
  writeFileSync(file, "second");
});

withLogin("a client without leases reports a wrong password", async ({ user, file, logIn, name }, t) => {
  setVariables(t, { LEASE_CLIENT_PASSWORD_FILE: file });
  const client = await logIn();
  user.password = " second\n";
  await assert.rejects(client.get(name), /^Refused.*authentication failed/);
  writeFileSync(file, " second\n\n");
  assert.equal(await client.get(name), null);
});

withLogin("the first login fails with its cause", async ({ file, logIn }) => {
  writeFileSync(file, Buffer.of(0xff));
  for (const [options, cause] of [
    [{ passwordFile: `${file}.missing` }, /ENOENT/],
    [{ passwordFile: file }, /utf-8/],
    [{ password: () => Promise.reject(new Error("sealed")) }, /sealed/],
    [{ password: () => {} }, /undefined instead of a string/],
    [{ password: () => new Promise(() => {}), timeout: 2 }, /no answer/],
  ]) {
    await assert.rejects(logIn(options), (error) => error instanceof Refused && cause.test(error.cause.message));
  }
});

withLogin("an option overrides both variables, and two sources are refused", async ({ file, logIn }, t) => {
  setVariables(t, { LEASE_CLIENT_PASSWORD: "other", LEASE_CLIENT_PASSWORD_FILE: "missing" });
  await logIn({ password: "först" });
  await logIn({ passwordFile: file });
  await assert.rejects(logIn(), /^TypeError.*not both/);
  await assert.rejects(logIn({ password: "först", passwordFile: file }), /^TypeError.*not both/);
  const ofWorker = new Settings(...new Settings(undefined, { password: () => "" }).toArguments("accepted"));
  assert.deepEqual([ofWorker.password, ofWorker.passwordFile], ["accepted", ""]);
});

/** Returns a key and its self-signed certificate. */
function issue(name) {
  const words = `req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -keyout - -out - -subj /CN=${name}`;
  return execFileSync("openssl", [...words.split(" "), "-addext", "subjectAltName=IP:127.0.0.1"], { stdio: "pipe" });
}

test("a holder reconnects with a renewed certificate", async (t) => {
  const [server, old, renewed] = ["server", "old", "renewed"].map(issue);
  const proxy = await startProxy(t, 1, { key: server, cert: server, ca: [old, renewed], requestCert: true });
  const [cacert, cert, name] = [temporaryFile(t), temporaryFile(t), `node-${randomUUID()}`];
  writeFileSync(cacert, server);
  writeFileSync(cert, old);
  const client = await connect(proxy.endpoints, { cacert, cert, discoverMembers: false });
  try {
    const [hold, warnings, names] = [await client.lock(name, { ttl: 60 }), warningsOf(t), new Set()];
    // The client also meets a file in the middle of its replacement.
    writeFileSync(cert, "");
    proxy.disconnect();
    await until(() => warnings.some((text) => text.includes("PEM")));
    proxy.rule = (_, request) => void names.add(request.socket.getPeerCertificate().subject.CN);
    writeFileSync(cert, renewed);
    await until(() => proxy.seen.acquire > 1);
    assert.deepEqual([hold.state, ...names], ["alive", "renewed"]);
  } finally {
    await client.close();
  }
});
