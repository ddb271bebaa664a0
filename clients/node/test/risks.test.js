// Tests that work fails after any risk, and that a nested read lock never waits.
import assert from "node:assert/strict";
import { setImmediate } from "node:timers/promises";
import { LockLost } from "../lib/index.js";
import { passThroughRisk, skipSeconds, ttl, until, withSandbox } from "./support.js";

const calls = {
  withLock: (client, work) => client.withLock("a", { ttl }, work),
  withLocks: (client, work) => client.withLocks(["a", "b"], { ttl }, work),
  "hold.run": async (client, work) => (await client.lock("a", { ttl })).run(work),
  "lease.run": async (client, work) => (await client.lease(ttl)).run(work),
  async "await using"(client, work) {
    const hold = await client.lock("a", { ttl });
    const end = hold[Symbol.asyncDispose];
    await work(hold);
    await end();
  },
};

for (const [title, call] of Object.entries(calls)) {
  withSandbox(`${title} fails if its work leaves a loop at the signal`, async ({ client }) => {
    const work = async ({ signal }) => {
      for (let row = 0; !signal.aborted; await setImmediate()) if (++row === 20) skipSeconds(ttl * 0.7);
    };
    await assert.rejects(call(client, work), LockLost);
  });

  withSandbox(`${title} fails after a risk that has passed`, async ({ client }) => {
    let refusal;
    const work = async (held) => {
      await passThroughRisk(held);
      await (async () => held.require())().catch((error) => (refusal = error));
    };
    await assert.rejects(call(client, work), /^LockLost.*was at risk/);
    assert.ok(refusal instanceof LockLost);
  });
}

withSandbox("work fails after a risk that it has not noticed, also if it releases", async ({ client }) => {
  for (const end of [() => {}, (hold) => hold.release()]) {
    const work = (hold) => {
      skipSeconds(ttl * 0.7);
      return end(hold);
    };
    await assert.rejects(client.withLock("a", { ttl }, work), /^LockLost.*at risk/);
  }
  await client.withLock("a", (hold) => hold.release());
});

withSandbox("inner work fails after a risk of the outer lock", async ({ client }) => {
  let inner;
  const work = (outer) =>
    (inner = client.withLock("b", { ttl: 3 * ttl }, () => passThroughRisk(outer))).catch(() => {});
  await assert.rejects(client.withLock("a", { ttl }, work), LockLost);
  await assert.rejects(inner, /lock a was at risk/);
});

withSandbox("outside guarded work a hold recovers, and later work starts fresh", async ({ client }) => {
  const hold = await client.lock("a", { ttl });
  await passThroughRisk(hold);
  assert.equal(hold.require(), hold.token);
  assert.equal(await hold.run(({ signal }) => signal.aborted), false);
});

withSandbox("no hold of a group writes after a loss", async ({ client, lose }) => {
  const removals = [() => lose("a"), (holds) => client.delete(`a/${holds.get("a").entry.lease.id.toString(16)}`)];
  for (const remove of removals) {
    const work = (holds) => remove(holds).then(() => holds.get("b").put("key", "late"));
    await assert.rejects(client.withLocks(["a", "b"], work), /lock a is lost/);
    assert.equal(await client.get("key"), null);
  }
});

/** Returns a writer's wait, once it has joined the queue behind one reader. */
async function queueWriter(client, other) {
  const written = other.writeLock("a").then((hold) => hold.release());
  await until(async () => (await client.getPrefix("a/write/")).size);
  return { written };
}

withSandbox("a nested read lock fails at once if it would wait", async ({ client, connect }) => {
  const other = await connect();
  const { written } = await (
    await client.readLock("a")
  ).run(async () => {
    await (await client.readLock("a")).release();
    const writer = await queueWriter(client, other);
    for (const wait of [30, Infinity]) await assert.rejects(client.readLock("a", { wait }), /^NotAcquired.*for itself/);
    return writer;
  });
  await written;
});

withSandbox("a read lock that outlasts the work of its caller waits", async ({ client, connect }) => {
  const [other, outer] = [await connect(), await client.readLock("a")];
  let end;
  const otherWork = outer.run(() => new Promise((resolve) => (end = resolve)));
  const { written } = await queueWriter(client, other);
  const { later } = await outer.run(() => ({ later: client.readLock("a") }));
  await until(async () => (await client.getPrefix("a/read/")).size === 2);
  end();
  await Promise.all([otherWork, written]);
  assert.equal((await later).state, "alive");
});
