// Tests the keys that need no lock.
import assert from "node:assert/strict";
import { connect, runName } from "../lib/index.js";
import { running } from "../lib/leases.js";
import { until, withSandbox } from "./support.js";

withSandbox("keys are written, read and deleted", async ({ client }) => {
  await Promise.all([client.put("é/b", ""), client.put("é/a", "März"), client.put("é0", "other")]);
  assert.equal([...(await client.getPrefix("é/"))].join(";"), "é/a,März;é/b,");
  assert.deepEqual([await client.delete("é/a"), await client.delete("é/a")], [true, false]);
  await client.register("web", "1", "here");
  assert.deepEqual(await client.instances("web"), new Map([["1", "here"]]));
  for (const call of [() => client.put("a", 1), () => client.delete(""), () => client.keepKey("", "a")]) {
    await assert.rejects(call, TypeError);
  }
});

withSandbox("a kept key returns until it is closed", async ({ client, ...sandbox }) => {
  const kept = await client.keepKey("worker", "idle", { ttl: 3 });
  assert.ok(await client.delete("worker"));
  await until(() => client.get("worker"));
  await (await sandbox.connect()).put("worker", "stale");
  for (const lease of [...running.values()]) lease.end("an outage");
  await until(async () => (await client.get("worker")) === "idle");
  await kept.close();
  assert.equal(await client.get("worker"), null);
});

withSandbox("no put detaches a kept key from its lease", async ({ client }) => {
  const kept = [await client.keepKey("worker", "idle"), await client.register("web", "1", "idle")];
  for (const writer of [client, await client.lock("job"), await client.lease()]) {
    for (const key of ["worker", "services/web/1"]) await assert.rejects(writer.put(key, "busy"), /close the kept key/);
  }
  await kept[0].close();
  await client.put("worker", "gone");
});

withSandbox("no call ignores options or arguments", async ({ client }) => {
  const [hold, lease, view] = [await client.lock("job"), await client.lease(), await client.view("")];
  const [kept, work] = [await client.keepKey("kept", ""), () => {}];
  const entry = { key: "a", value: "", revision: 1n };
  const calls = [
    ...["put", "putIfMissing"].map((it) => [client, it, "a", "1", {}]),
    [client, "putIfUnchanged", entry, "1", {}],
    [client, "deleteIfUnchanged", entry],
    [kept, "update", "1"],
    ...["getEntry", "heldLocks", "breakLock"].map((it) => [client, it, "a"]),
    ...["get", "getPrefix", "delete", "view", "holder", "observe", "discover", "instances"].map((it) => [
      client,
      it,
      "a",
    ]),
    ...["lock", "tryLock", "readLock", "writeLock", "handOver"].map((it) => [client, it, "a", {}]),
    [client, "lease", 5],
    [client, "semaphore", "a", 2, {}],
    ...["campaign", "keepKey"].map((it) => [client, it, "a", "1", {}]),
    [client, "register", "web", "1", "here", {}],
    ...["withLock", "lead"].map((it) => [client, it, "a", {}, work]),
    [client, "withLocks", ["a"], {}, work],
    [hold, "runOnce", "a", {}, work],
    ...[hold, lease].flatMap((it) => [
      [it, "put", "a", "1"],
      [it, "run", work],
      [it, "release"],
    ]),
    ...[view, kept, client].map((it) => [it, "close"]),
    [{ connect }, "connect", undefined, {}],
    [{ runName }, "runName", "day", {}],
  ];
  for (const [target, call, ...given] of calls) {
    await assert.rejects(async () => void (await target[call](...given, { ttl: 2 })), /^TypeError.*option/, call);
  }
  await assert.rejects(client.lock("a", AbortSignal.abort()), /expected an object with the options/);
  assert.deepEqual(await Promise.all(["a", "kept"].map(client.get)), [null, ""]);
});

withSandbox("bytes that are not UTF-8 stay apart, and are written back unchanged", async ({ client, namespace }) => {
  const raw = (text) => Buffer.from(text, "latin1").toString("base64");
  const call = async (path, body) => {
    const url = `http://${process.env.LEASE_CLIENT_ENDPOINTS.split(",")[0].replace("http://", "")}/v3/kv/${path}`;
    return (await fetch(url, { method: "POST", body: JSON.stringify(body) })).json();
  };
  const view = await client.view("k");
  const value = raw("\xc3\xa9\xc3 \xed\xa0\x80\xef\xbf\xbd\xf0\x9f\x92\x80\xff");
  for (const key of ["k\xfe", "k\xff", "k\xff\xff"]) await call("put", { key: raw(namespace + key), value });
  const keys = ["k\udcfe", "k\udcff", "k\udcff\udcff"];
  assert.deepEqual([...(await client.getPrefix("k")).keys()], keys);
  assert.deepEqual([...(await client.getPrefix("k\udcff")).keys()], keys.slice(1));
  await until(() => view.current.size === 3);
  assert.equal(await client.get(keys[0]), "é\udcc3 \udced\udca0\udc80\ufffd💀\udcff");
  await client.put("copy", view.current.get(keys[0]));
  assert.equal((await call("range", { key: raw(`${namespace}copy`) })).kvs[0].value, value);
  for (const write of [() => client.put("\ud83d", ""), () => client.put("a", "\ud83d"), () => client.lock("\ud83d")]) {
    await assert.rejects(write, /^TypeError.*lone surrogate/);
  }
});
