// Counts the requests and the decoding that many calls, kept keys and large views need.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Cluster } from "../lib/cluster.js";
import { Pool } from "../lib/http.js";
import { Refused, Unavailable } from "../lib/index.js";
import { running } from "../lib/leases.js";
import { Leader, Values } from "../lib/snapshots.js";
import { Backlog, Turns } from "../lib/turns.js";
import { skipSeconds, ttl, until, withSandbox } from "./support.js";

const times = (count, call) => Array.from({ length: count }, (_, i) => call(i));

/** Counts the requests of all clients by the last word of their path. `before` may delay a request. */
function countRequests(t, before = () => {}) {
  const [{ call }, counts] = [Pool.prototype, {}];
  t.mock.method(Pool.prototype, "call", async function (target, path, ...rest) {
    const name = path.split("/").at(-1);
    counts[name] = (counts[name] ?? 0) + 1;
    await before(name);
    return call.call(this, target, path, ...rest);
  });
  return counts;
}

/** Stops the clock, so that a slow machine does not change what counts as just answered. */
function stopClock(t) {
  const now = process.uptime();
  t.mock.method(process, "uptime", () => now);
}

withSandbox("a put is one request if its member has just answered, and otherwise two", async ({ client }, t) => {
  stopClock(t);
  await client.get("a");
  const counts = countRequests(t);
  await Promise.all(times(50, (i) => client.put(`${i}`, "").then(() => client.delete(`${i}`))));
  assert.deepEqual([counts.put, counts.deleterange, counts.range], [50, 50, undefined]);
  skipSeconds(1);
  await client.put("a", "");
  assert.deepEqual([counts.put, counts.range], [51, 1]);
});

withSandbox("calls outlast their timeout and TTL in the queue while the member answers", async (sandbox, t) => {
  const client = await sandbox.connect({ timeout: 100 });
  const hold = await client.lock("job", { ttl: "8h" });
  // Each request takes 2 seconds, so the last calls wait for several minutes.
  const counts = countRequests(t, (name) => ["range", "put", "deleterange", "grant"].includes(name) && skipSeconds(2));
  const calls = [
    (i) => client.get(`${i}`),
    (i) => client.put(`${i}`, ""),
    (i) => client.delete(`${i}`),
    (i) => hold.put(`held-${i}`, ""),
    (i) => client.keepKey(`kept-${i}`, "", { ttl: "8h" }),
    () => client.lease(120),
  ];
  await Promise.all(calls.flatMap((call) => times(25, call)));
  assert.deepEqual([counts.put, counts.deleterange, counts.grant], [25, 25, 50]);
});

test("all queued calls fail within one timeout once no call is answered", async () => {
  const turns = new Turns(4, () => assert.fail(new Unavailable("late")));
  let started = 0;
  const hang = async (seconds) => {
    if (++started === 4) skipSeconds(seconds);
    await null;
    throw new Unavailable("silent");
  };
  const results = await Promise.allSettled(
    times(1000, () => turns.run(10, (seconds) => Promise.resolve(seconds).then(hang))),
  );
  assert.ok(results.every(({ reason }) => reason instanceof Unavailable));
  assert.equal(started, 4);
});

withSandbox("a full queue refuses calls without effect, but no lock or release", async ({ client }, t) => {
  const { mock } = t.mock.method(Backlog.prototype, "admit");
  const [lease, kept] = [await client.lease(), await client.keepKey("kept", "")];
  const backlog = mock.calls[0].this;
  mock.restore();
  let finish;
  const finished = new Promise((resolve) => (finish = resolve));
  const admitted = times(100_000, () => backlog.admit(() => finished));
  const counts = countRequests(t);
  const calls = [client.get, client.delete, client.view, client.holder, kept.update, () => client.lease()];
  for (const call of [...calls, client.put, client.keepKey, (key) => lease.put(key, "")]) {
    const result = [client.put, client.keepKey].includes(call) ? call("a", "") : call("a");
    await assert.rejects(result, (error) => error instanceof Refused && /queue is full: 100000/.test(error.message));
  }
  assert.deepEqual(
    [counts.range, counts.put, counts.grant, counts.revoke],
    times(4, () => undefined),
  );
  await client.withLock("job", () => lease.release());
  finish();
  await admitted.at(-1);
  await client.keepKey("a", "");
});

withSandbox("locks, releases and renewals wait behind no other call", async ({ client }, t) => {
  const [lease, kept] = [await client.lease(2), await client.keepKey("kept", "")];
  let resume;
  const resumed = new Promise((resolve) => (resume = resolve));
  const counts = countRequests(t, (name) => name === "range" && resumed);
  const gets = times(20, () => client.get("a"));
  await client.withLock("job", () => until(() => counts.renewals));
  await Promise.all([lease.release(), kept.close()]);
  assert.deepEqual([counts.range, counts.release, counts.revoke], [4, 1, 2]);
  resume();
  await Promise.all(gets);
});

withSandbox("kept keys share their checks, a deleted one returns, and a close revokes each", async (sandbox, t) => {
  const client = await sandbox.connect();
  await Promise.all(times(256, (i) => client.keepKey(`kept/${i}`, "", { ttl })));
  const { mock } = t.mock.method(Cluster.prototype, "call");
  const counts = countRequests(t);
  skipSeconds(ttl / 3);
  await until(() => mock.callCount());
  await Promise.all(mock.calls.map(({ result }) => result));
  assert.deepEqual([counts.txn, counts.range], [2, undefined]);

  await client.delete("kept/7");
  skipSeconds(ttl / 3);
  await until(async () => (await sandbox.client.get("kept/7")) !== null);
  // Two more checks, two for each of the 7 halvings, and two for the write.
  assert.ok(counts.txn <= 2 + 2 + 14 + 2, `${counts.txn}`);

  await Promise.all(times(50, () => client.lease(ttl)));
  await client.close();
  assert.deepEqual([counts.revoke, running.size], [306, 0]);
  assert.equal((await sandbox.client.getPrefix("kept/")).size, 0);
});

withSandbox("a free lock takes two requests", async ({ client }, t) => {
  await client.lock("first", { ttl });
  const counts = countRequests(t);
  for (let i = 0; i < 10; i++) await client.withLock("job", { ttl }, () => {});
  assert.deepEqual(counts, { acquire: 10, release: 10 });
});

/** Returns a function that makes entries, and counts how often their values are read. */
function countDecodes() {
  const entryOf = (key, value, fields) => ({
    key: btoa(key),
    get value() {
      entryOf.decodes++;
      return btoa(value);
    },
    ...fields,
  });
  return entryOf;
}

test("a snapshot is a shared, read-only Map, and a change decodes one value", () => {
  const [values, entryOf] = [new Values("app/k/", "k/"), countDecodes()];
  const entries = times(1000, (i) => entryOf(`app/k/${i}`, "old"));
  values.replace(entries);
  const first = values.snapshot();
  values.replace(entries);
  entryOf.decodes = 0;
  values.put(entryOf("app/k/1", "old"));
  assert.equal(values.snapshot(), first);
  values.put(entryOf("app/k/1", "new"));
  values.delete(entryOf("app/k/2"));
  const second = values.snapshot();
  assert.deepEqual([first.get("k/1"), first.size, second.get("k/1"), second.size], ["old", 1000, "new", 999]);
  assert.equal(entryOf.decodes, 2);
  assert.deepEqual(structuredClone(second), new Map(second));
  assert.deepEqual(second, new Map(second));
  for (const method of ["set", "delete", "clear"]) assert.throws(() => second[method]("k/1", ""), /read-only/);
});

test("the leader is decoded only when the oldest candidate changes", () => {
  const [leader, entryOf] = [new Leader("x/"), countDecodes()];
  const candidate = (i) => entryOf(`x/${i + 1}`, `host-${i}`, { lease: `${i + 1}`, create_revision: `${i + 1}` });
  leader.replace(times(1000, candidate));
  const first = leader.snapshot();
  entryOf.decodes = 0;
  leader.put(candidate(1000));
  leader.delete(candidate(1));
  assert.equal(leader.snapshot(), first);
  assert.equal(entryOf.decodes, 0);
  leader.delete(candidate(0));
  assert.deepEqual([leader.snapshot(), entryOf.decodes], [{ value: "host-2", token: 3n }, 1]);
});
