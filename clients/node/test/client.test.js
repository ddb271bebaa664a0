// Tests what is particular to Node, on the cluster at LEASE_CLIENT_ENDPOINTS. The conformance suite runs it.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import os from "node:os";
import { test } from "node:test";
import { setImmediate, setTimeout } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { connect, LockLost } from "../lib/index.js";
import { Settings } from "../lib/settings.js";
import { startCluster } from "../lib/testing.js";
import { withClient } from "./support.js";

const PACKAGE = fileURLToPath(new URL("..", import.meta.url));

test("the endpoints of all clients come last", (t) => {
  const { env } = process;
  t.after(() => (process.env = env));
  for (const own of ["", "own:1"]) {
    process.env = { LEASE_CLIENT_ENDPOINTS: own, LEASEHOLD_ENDPOINTS: "all:1" };
    assert.equal(new Settings(undefined, {}).endpoints[0].text, own || "all:1");
  }
});

test("endpoints are read as people write them, and mistakes are named", async () => {
  const { endpoints } = new Settings(' "HTTP://n1:1/, n2 [::1]:3"\r\n', {});
  assert.deepEqual(
    endpoints.map(({ text }) => text),
    ["n1:1", "n2:2379", "[::1]:3"],
  );
  for (const [text, options, message] of [
    ["", {}, /no endpoints/],
    ["n1:99999", {}, /n1:99999: expected/],
    ["orders/=n1:2379", {}, /no key prefixes/],
    ["http://n1,https://n2", {}, /asks for TLS/],
    ["n1", { cacert: `${PACKAGE}README.md` }, /README.md is no PEM file/],
    ["n1", { username: "me" }, /unknown option username/],
  ]) {
    await assert.rejects(connect(text, options), message);
  }
});

withClient("a loop that blocks for less than a third of the TTL keeps its lock", async (client, name) => {
  await client.withLock(name, { ttl: 10 }, async (hold) => {
    for (const seconds of ["1.8", "1.8", "1.8", "1.8", "2.8", "2.8", "0"]) {
      hold.require();
      execFileSync("sleep", [seconds]);
      await setImmediate();
    }
    assert.ok(!hold.signal.aborted);
  });
});

withClient("no run starts beside itself, and a generator is not recorded", async (client, name) => {
  const hold = await client.lock(name);
  await assert.rejects(
    hold.runOnce("a", () => hold.runOnce("a", assert.fail)),
    /in progress/,
  );
  await assert.rejects(
    hold.runOnce("a", async function* () {}),
    /generator/,
  );
  assert.equal(await hold.runOnce("a", () => {}), null);
});

withClient("a TTL that looks like milliseconds needs a unit", async (client, name) => {
  const calls = [
    (ttl) => client.withLock(name, { ttl }, assert.fail),
    (ttl) => client.withLocks([name], { ttl }, assert.fail),
    async (ttl) => void client.lead(name, { ttl }, assert.fail),
    (ttl) => client.keepKey(name, "", { ttl }),
    client.lease,
  ];
  for (const call of calls) {
    await assert.rejects(call(30000), /^RangeError.*500 minutes.*"30000ms" or "30000s"/);
    for (const ttl of ["30", "0s", "30 s", "1w", null]) await assert.rejects(call(ttl), /ttl must be/);
  }
  const seconds = { "30s": 30, "4500ms": 5, "20m": 1200, "8h": 28800, "1000s": 1000 };
  for (const [ttl, expected] of [...Object.entries(seconds), [3600, 3600]]) {
    assert.equal(await client.withLock(name, { ttl }, (hold) => hold.entry.lease.ttl), expected);
  }
});

withClient("a name loses its line ends", async (client, name, t) => {
  const named = await connect(undefined, { name: "web\n3\r\n" });
  t.after(named.close);
  await named.lock(name);
  assert.equal((await client.holder(name)).name, "web 3");
});

test("on Windows, the helper names the other ways to a cluster", async (t) => {
  t.mock.method(os, "platform", () => "win32");
  await assert.rejects(startCluster(""), /Windows.*Testcontainers.*LEASE_TEST_ENDPOINTS/);
});

withClient("the fence refuses a pool", async (client, name) => {
  const hold = await client.lock(name);
  for (const pool of [new (await import("pg")).Pool(), (await import("mysql2/promise")).createPool({})]) {
    await assert.rejects(hold.fence(pool), /no pool/);
    await pool.end();
  }
});

withClient("an aborted waiter leaves the queue, and await using releases", async (client, name) => {
  const hold = await client.lock(name);
  const abort = new AbortController();
  const waiter = client.lock(name, { ttl: 600, signal: abort.signal });
  assert.equal(await client.tryLock(name), null);
  abort.abort(new Error("enough"));
  await assert.rejects(waiter, /enough/);
  await hold[Symbol.asyncDispose]();
  await assert.rejects(hold.run(assert.fail), /released/);
  assert.ok((await client.withLock(name, { wait: 30 }, (later) => later.require())) > hold.token);
  await assert.rejects(client.campaign(name, ""), { name: "Refused", message: /needs a value/ });
});

const countSockets = () =>
  readdirSync("/dev/fd").filter((fd) => statSync(`/dev/fd/${fd}`, { throwIfNoEntry: false })?.isSocket()).length;

withClient("many locks share a few connections, and the close releases those without work", async (client, name, t) => {
  const other = await connect(undefined, { timeout: 30 });
  t.after(other.close);
  const sockets = countSockets();
  const holds = await Promise.all(Array.from({ length: 200 }, (_, i) => client.lock(`${name}-${i}`, { ttl: 60 })));
  assert.ok(countSockets() - sockets <= 7);
  const work = async (hold) => {
    await client.close();
    assert.ok(hold.signal.aborted);
    assert.equal((await other.holder(hold.name)).token, hold.token);
  };
  await assert.rejects(holds[0].run(work), /closed/);
  assert.equal(await other.holder(holds[0].name), null);
  assert.equal(await other.holder(holds[1].name), null);
  await assert.rejects(client.lock(name), /closed/);
});

withClient("a request aborts a leader's work, and only notifies the holder of a lock", async (client, name) => {
  const ask = (signal) =>
    Promise.all([setTimeout(3_600_000, null, { signal }), client.handOver(name, { reason: "deploy" })]);
  const term = await client.campaign(name, "me");
  await assert.rejects(
    term.run(() => ask(term.signal)),
    { name: "HandOver", reason: "deploy", within: null },
  );
  await assert.rejects(client.handOver(name), { name: "Refused", message: /not held/ });
  await client.withLock(name, {}, async (hold) => {
    await assert.rejects(ask(hold.handOver), { name: "AbortError" });
    assert.equal(hold.require(), hold.token);
    assert.ok(!hold.signal.aborted);
  });
});

withClient("a view yields each change until it is closed", async (client, name) => {
  const view = await client.discover(name);
  const values = view[Symbol.asyncIterator]();
  assert.deepEqual((await values.next()).value, new Map());
  const registration = await client.register(name, "1", "a:80");
  assert.deepEqual((await values.next()).value, new Map([["1", "a:80"]]));
  await registration.close();
  assert.deepEqual((await values.next()).value, new Map());
  await view.close();
  assert.ok((await values.next()).done);
});

test("the README works with the tarball", async (t) => {
  const cwd = mkdtempSync(`${os.tmpdir()}/leasehold-`);
  t.after(() => rmSync(cwd, { recursive: true }));
  const script = `npm pack "$0" && npm install --prefix . --offline --no-audit ./leasehold-*.tgz`;
  execFileSync("sh", ["-c", script, PACKAGE], { cwd, stdio: "pipe" });
  const [lock, election] = Array.from(
    readFileSync(`${PACKAGE}README.md`, "utf8").matchAll(/```js\n(.*?)```/gs),
    (it) => ["--input-type=module", "--eval", it[1].replace(/"127\.0\.0\.1:.*"/, "undefined")],
  );
  assert.match(execFileSync(process.execPath, lock, { cwd, encoding: "utf8" }), /^backup orders \d+\nbackup invoices/);
  const candidate = spawn(process.execPath, election, { cwd });
  t.after(() => candidate.kill());
  assert.match(String(await once(candidate.stdout, "data")), /^leading with token \d+/);
});

withClient("a suspension of the machine aborts the work", async (client, name, t) => {
  if (process.platform !== "linux") return t.skip("only Linux reads the uptime");
  const uptime = os.uptime;
  const work = (hold) => {
    t.mock.method(os, "uptime", () => uptime() + 600);
    return setTimeout(3_600_000, null, { signal: hold.signal });
  };
  await assert.rejects(client.withLock(name, { ttl: 600 }, work), LockLost);
});
