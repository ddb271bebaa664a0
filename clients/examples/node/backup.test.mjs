// Tests that a job stops when it loses its lock.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { LockLost } from "leasehold";
import { startCluster } from "leasehold/testing";

/**
 * The code under test.
 * @param {import("leasehold").Client} client
 * @param {(table: string) => Promise<void>} copy
 */
function backUp(client, copy) {
  return client.withLock("backup", async (hold) => {
    for (const table of ["orders", "invoices"]) {
      hold.require();
      await copy(table);
    }
  });
}

const cluster = await startCluster();
after(cluster.close);

test("stops when its lock is lost", async () => {
  const { client, lose } = await cluster.sandbox();
  const copied = new Set();
  const backup = backUp(client, async (table) => {
    copied.add(table);
    if (table === "orders") await lose("backup");
  });
  await assert.rejects(backup, LockLost);
  assert.deepEqual([...copied], ["orders"]);
});
