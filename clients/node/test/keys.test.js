// Tests the keys that need no lock.
import assert from "node:assert/strict";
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

withSandbox("a kept key returns until it is closed", async ({ client }) => {
  const kept = await client.keepKey("worker", "idle", { ttl: 3 });
  assert.ok(await client.delete("worker"));
  await until(() => client.get("worker"));
  await client.put("worker", "stale");
  for (const lease of [...running.values()]) lease.end("an outage");
  await until(async () => (await client.get("worker")) === "idle");
  await kept.close();
  assert.equal(await client.get("worker"), null);
});
