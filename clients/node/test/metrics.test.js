// Tests the callback onLock.
import assert from "node:assert/strict";
import { LockLost, NotAcquired } from "../lib/index.js";
import { passThroughRisk, ttl, warningsOf, withSandbox } from "./support.js";

for (const [kind, fail] of Object.entries({ throws: assert.fail, rejects: async () => assert.fail() })) {
  withSandbox(`each lock reports once, even if the callback ${kind}`, async ({ connect, lose }, t) => {
    const [events, warnings] = [[], warningsOf(t)];
    const client = await connect({ onLock: (event) => events.push(event) && fail() });
    await assert.rejects(
      client.withLock("b", () => client.withLocks(["a", "b"], { wait: 0.2 }, assert.fail)),
      NotAcquired,
    );
    await assert.rejects(
      client.withLocks(["c", "d"], () => lose("c")),
      LockLost,
    );
    await assert.rejects(client.withLock("e", { ttl }, passThroughRisk), LockLost);
    await client.lock("f");
    await client.close();
    assert.deepEqual(
      events.map(({ name, outcome }) => `${name} ${outcome}`),
      ["a not_acquired", "b not_acquired", "b released", "c lost", "d released", "e lost", "f released"],
    );
    assert.ok(events[0].held === null && events[0].waited >= 0.2 && events[2].held >= events[0].waited);
    assert.equal(warnings.filter((text) => text.includes("onLock has failed")).length, events.length);
  });
}
