// Tests that no work runs after the release of its lock, and that no lock is taken under a mistaken name.
import assert from "node:assert/strict";
import { setImmediate } from "node:timers/promises";
import { until, warningsOf, withClient } from "./support.js";

const calls = {
  withLock: (client, name, work) => client.withLock(name, work),
  withLocks: (client, name, work) => client.withLocks([name], work),
  "hold.run": async (client, name, work) => (await client.lock(name)).run(work),
  "lease.run": async (client, _, work) => (await client.lease()).run(work),
  runOnce: (client, name, work) => client.withLock(name, (hold) => hold.runOnce("a", work)),
};

function* steps() {}
async function* asyncSteps() {}

/** Has the methods of an observable of RxJS. */
const observable = { subscribe: assert.fail, "@@observable": () => observable };

for (const [title, call] of Object.entries(calls)) {
  withClient(`${title} refuses work that would run after the release`, async (client, name) => {
    const helper = steps().map ? [() => steps().map(String)] : [];
    for (const work of [steps, asyncSteps, async () => asyncSteps(), ...helper]) {
      await assert.rejects(call(client, name, work), /^TypeError: a generator.*Iterate it inside the work/);
    }
    await assert.rejects(
      call(client, name, () => observable),
      /^TypeError: an observable.*lastValueFrom/,
    );
    assert.equal(await client.holder(name), null);
    await call(client, name, () => ({ subscribe: assert.fail }));
  });

  withClient(`${title} waits for each promise of an array, also after a failure`, async (client, name) => {
    let hasEnded = false;
    const slow = async () => {
      for (let turn = 0; turn < 10; turn++) await client.get(name);
      hasEnded = true;
    };
    const failing = setImmediate().then(() => assert.fail("broken"));
    failing.catch(() => {});
    await assert.rejects(
      call(client, name, () => [failing, slow()]),
      /broken/,
    );
    assert.ok(hasEnded);
  });
}

withClient("lead refuses a generator at once, and names an observable", async (client, name, t) => {
  const warnings = warningsOf(t);
  assert.throws(() => client.lead(name, asyncSteps), /a generator/);
  client.lead(name, () => observable);
  await until(() => warnings.length);
  assert.match(warnings[0], /an observable/);
});

withClient("a name whose template lacked its value is refused", async (client, name) => {
  const hold = await client.lock(`${name}-undefinedness`);
  const takers = [
    (it) => client.lock(it),
    (it) => client.withLocks([name, it], assert.fail),
    (it) => client.semaphore(it, 2),
    async (it) => void client.lead(it, assert.fail),
    (it) => hold.runOnce(it, assert.fail),
  ];
  for (const take of takers) {
    for (const value of [undefined, null, {}]) await assert.rejects(take(value), TypeError);
    for (const value of [undefined, {}, Promise.resolve()]) {
      await assert.rejects(take(`${name}_${value}`), /^TypeError.*contains.*such as an ID/);
    }
  }
});
