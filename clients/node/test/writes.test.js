// Tests keys with a TTL, conditional writes, and updates of kept keys.
import assert from "node:assert/strict";
import { Pool } from "../lib/http.js";
import { OutcomeUnknown, Refused } from "../lib/index.js";
import { running } from "../lib/leases.js";
import { Settings } from "../lib/settings.js";
import { skipSeconds, ttl, until, withSandbox } from "./support.js";

async function callMember(path, body) {
  const url = `http://${new Settings(undefined, {}).endpoints[0].text}${path}`;
  return (await fetch(url, { method: "POST", body: JSON.stringify(body) })).json();
}

const storedOf = async (key) => (await callMember("/v3/kv/range", { key: btoa(key) })).kvs?.[0];

/** Passes each request of all clients to a rule, with a function that sends it. Returns the IDs of granted leases. */
function intercept(t, rule = (path, body, send) => send()) {
  const [{ call }, granted] = [Pool.prototype, []];
  t.mock.method(Pool.prototype, "call", async function (target, path, headers, body) {
    if (path.endsWith("/grant")) granted.push(body.ID);
    return rule(path, body, () => call.call(this, target, path, headers, body));
  });
  return granted;
}

async function liveOf(ids) {
  const answers = await Promise.all(ids.map((ID) => callMember("/v3/lease/timetolive", { ID })));
  return ids.filter((_, i) => answers[i].TTL !== "-1");
}

withSandbox("a key with a TTL outlasts its client, and then expires", async ({ client, connect }) => {
  const other = await connect();
  await Promise.all([other.put("brief", "1", { ttl: "500ms" }), other.put("long", "1", { ttl })]);
  await other.close();
  await until(async () => (await client.get("brief")) === null);
  assert.equal(await client.get("long"), "1");
  for (const bad of [0, -1, null, 30_000]) await assert.rejects(client.put("a", "", { ttl: bad }), RangeError);
  await assert.rejects(client.put("a", "", { lease: 1 }), /unknown option lease/);
});

withSandbox("writes with a TTL leave no unused lease, and revoke no other", async ({ client, namespace }, t) => {
  const lease = await client.lease();
  await lease.put("a", "0");
  const granted = intercept(t);
  for (const value of "123") await client.put("a", value, { ttl });
  const entry = await client.getEntry("a");
  assert.equal(await client.putIfMissing("a", "4", { ttl }), false);
  assert.equal(await client.putIfUnchanged(entry, "5", { ttl }), true);
  await assert.rejects(client.put("a", "x".repeat(1_600_000), { ttl }), Refused);
  assert.deepEqual(await liveOf([...granted, `${lease.id}`]), [(await storedOf(`${namespace}a`)).lease, `${lease.id}`]);
  assert.equal(await client.deleteIfUnchanged(await client.getEntry("a")), true);
  assert.deepEqual(await liveOf(granted), []);

  await client.put("a", "6", { ttl });
  await callMember("/v3/kv/put", { key: btoa(`${namespace}b`), lease: granted.at(-1) });
  await client.put("a", "7", { ttl });
  assert.equal(await client.get("b"), "");
});

withSandbox("a put whose lease has expired on the way takes another", async ({ client, namespace }, t) => {
  const granted = intercept(t, async (path, body, send) => {
    if (path.endsWith("/put") && granted.length === 1) await callMember("/v3/lease/revoke", { ID: body.lease });
    return send();
  });
  await client.put("a", "1", { ttl });
  assert.equal((await storedOf(`${namespace}a`)).lease, granted[1]);
});

withSandbox("a put whose lease ID is taken takes another, and leaves no unused lease", async (sandbox, t) => {
  const granted = intercept(t, async (path, body, send) => {
    if (path.endsWith("/grant") && granted.length === 1) await callMember(path, body);
    return send();
  });
  await sandbox.client.put("a", "1", { ttl });
  assert.deepEqual(
    [(await storedOf(`${sandbox.namespace}a`)).lease, await liveOf(granted)],
    [granted[1], [granted[1]]],
  );
});

withSandbox("a conditional write happens only if the key is as it was read", async ({ client, namespace }) => {
  assert.equal(await client.getEntry("a"), null);
  assert.deepEqual([await client.putIfMissing("a", "1", { ttl }), await client.putIfMissing("a", "2")], [true, false]);
  const entry = await client.getEntry("a");
  assert.deepEqual([entry.key, entry.value, typeof entry.revision, Object.isFrozen(entry)], ["a", "1", "bigint", true]);
  assert.deepEqual([await client.putIfUnchanged(entry, "1"), await client.putIfUnchanged(entry, "3")], [true, false]);
  assert.equal(await client.deleteIfUnchanged(entry), false);
  const { value, lease } = await storedOf(`${namespace}a`);
  assert.deepEqual([atob(value), lease], ["1", undefined]);
  for (const bad of [null, "a"]) await assert.rejects(client.putIfUnchanged(bad, ""), /^TypeError.*putIfMissing/);

  await client.keepKey("kept", "");
  const kept = await client.getEntry("kept");
  await assert.rejects(client.putIfMissing("kept", ""), /already keeps/);
  await assert.rejects(client.putIfUnchanged(kept, ""), /already keeps/);
  await assert.rejects(client.deleteIfUnchanged(kept), /already keeps/);
});

withSandbox("a conditional write whose answer is lost is not repeated, and keeps its lease", async ({ client }, t) => {
  let writes = 0;
  intercept(t, async (path, body, send) => {
    const answer = await send();
    if (path.endsWith("/txn") && ++writes) throw new Error("socket hang up");
    return answer;
  });
  await assert.rejects(client.putIfMissing("a", "1", { ttl }), OutcomeUnknown);
  assert.deepEqual([writes, await client.get("a")], [1, "1"]);
});

withSandbox("a put that could not connect is sent again", async ({ client }, t) => {
  const failures = [Object.assign(new Error("connect ECONNREFUSED"), { syscall: "connect" })];
  intercept(t, (path, body, send) =>
    path.endsWith("/put") && failures.length ? Promise.reject(failures.pop()) : send(),
  );
  await client.put("a", "1");
  assert.deepEqual([failures, await client.get("a")], [[], "1"]);
});

withSandbox("a kept key returns with its newest value", async ({ client, namespace }) => {
  const kept = await client.keepKey("a", "0", { ttl });
  const { lease } = await storedOf(`${namespace}a`);
  await assert.rejects(client.keepKey("a", "again"), /^TypeError.*call update/);
  await Promise.all(["1", "2", "3"].map(kept.update));
  const stored = await storedOf(`${namespace}a`);
  assert.deepEqual([atob(stored.value), stored.lease, stored.version], ["3", lease, "2"]);
  await assert.rejects(kept.update("x".repeat(1_600_000)), Refused);
  await client.delete("a");
  running.get(BigInt(lease)).end("an outage");
  await until(async () => (await client.get("a")) === "3");
  await kept.close();
  await assert.rejects(kept.update("4"), /^Refused.*closed/);
  assert.equal(await client.get("a"), null);
});

withSandbox("a delayed write of a kept key overwrites no update", async ({ client }, t) => {
  let delayed;
  intercept(t, (path, body, send) => {
    if (!path.endsWith("/txn") || delayed) return send();
    delayed = body;
    throw new Error("socket hang up");
  });
  await (await client.keepKey("a", "old")).update("new");
  await callMember("/v3/kv/txn", delayed);
  assert.equal(await client.get("a"), "new");
});

withSandbox("an update waits until a key that another client has written is free", async ({ client, connect }) => {
  const [kept, other] = [await client.keepKey("a", "old", { ttl }), await connect()];
  await other.put("a", "other");
  for (const value of ["new", "newest"]) await kept.update(value);
  assert.equal(await client.get("a"), "other");
  await other.delete("a");
  skipSeconds(ttl / 3);
  await until(async () => (await client.get("a")) === "newest");
});

withSandbox("an update that times out has an unknown outcome, and is written later", async ({ client }, t) => {
  const kept = await client.keepKey("a", "old", { ttl: 60 });
  let isDown = true;
  intercept(t, (path, body, send) => {
    if (!isDown || !path.endsWith("/txn")) return send();
    skipSeconds(11);
    throw new Error("socket hang up");
  });
  await assert.rejects(kept.update("new"), OutcomeUnknown);
  isDown = false;
  skipSeconds(20);
  await until(async () => (await client.get("a")) === "new");
});

withSandbox("a refusal undoes no update whose outcome was unknown", async ({ client }, t) => {
  const kept = await client.keepKey("a", "old", { ttl: 60 });
  let fault = "loses answers";
  intercept(t, async (path, body, send) => {
    if (!fault || !path.endsWith("/txn")) return send();
    if (fault === "refuses") return [{ error: "etcdserver: mvcc: database space exceeded", code: 8 }];
    await send();
    skipSeconds(11);
    throw new Error("socket hang up");
  });
  await assert.rejects(kept.update("new"), OutcomeUnknown);
  fault = "refuses";
  await assert.rejects(kept.update("refused"), Refused);
  fault = "";
  await client.delete("a");
  skipSeconds(20);
  await until(() => client.get("a"));
  assert.equal(await client.get("a"), "new");
});

withSandbox("writes that get no answer let the calls behind them pass", async ({ client }, t) => {
  let answer;
  const answered = new Promise((resolve) => (answer = resolve));
  intercept(t, (path, body, send) => (path.endsWith("/put") ? answered.then(send) : send()));
  const puts = Array.from({ length: 4 }, (_, i) => client.put(`${i}`, ""));
  assert.equal(await client.get("0"), null);
  answer();
  await Promise.all(puts);
});

withSandbox("breaking a lock reports the holder, also if the first answer is lost", async ({ client, connect }, t) => {
  await (await connect()).lock("job");
  const failures = [new Error("socket hang up")];
  intercept(t, async (path, body, send) => {
    const answer = await send();
    if (path.endsWith("/txn") && failures.length) throw failures.pop();
    return answer;
  });
  assert.deepEqual([await client.breakLock("job"), failures, await client.holder("job")], [true, [], null]);
});
