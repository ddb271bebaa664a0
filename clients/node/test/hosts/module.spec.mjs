// Runs in jest's mode for ES modules.
import { execSync } from "node:child_process";
import { setTimeout } from "node:timers/promises";
import { LockLost } from "leasehold";
import { startCluster } from "leasehold/testing";

test("a lock is renewed while the event loop is blocked", async () => {
  const cluster = await startCluster();
  const { client } = await cluster.sandbox();
  await client.withLock("job", { ttl: 4 }, () => execSync("sleep 4.5"));
  await cluster.close();
});

test("a loss throws LockLost", async () => {
  const cluster = await startCluster();
  const { client, lose } = await cluster.sandbox();
  const work = ({ signal }) => Promise.all([setTimeout(60_000, null, { signal }), lose("job")]);
  await expect(client.withLock("job", {}, work)).rejects.toThrow(LockLost);
  await cluster.close();
});
