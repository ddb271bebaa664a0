// Tests that locks and runs enclose their transactions, and not the other way round.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { setImmediate } from "node:timers/promises";
import { describeServers, withAccount } from "./libraries/account.js";
import { driverPool, knexAdapter } from "./libraries/forms.js";

const ignore = () => {};

const locks = {
  withLock: (client, name, options) => client.withLock(name, options, ignore),
  withLocks: (client, name, options) => client.withLocks([name], options, ignore),
  lock: (client, name, options) => client.lock(name, options),
  tryLock: (client, name, options) => client.tryLock(name, options),
  readLock: (client, name, options) => client.readLock(name, options),
  writeLock: (client, name, options) => client.writeLock(name, options),
};

describeServers("inside a transaction", 1, (server) => {
  for (const [call, take] of Object.entries(locks)) {
    for (const form of [driverPool, knexAdapter]) {
      withAccount(server, form, `${call} needs guardsDatabase: false`, async ({ client, fenced, write, stored }) => {
        const name = randomUUID();
        const work = (options) => (tx) => write(tx, 1).then(() => take(client, name, options));
        await assert.rejects(fenced(work()), /^TypeError.*inside a transaction.*withLocks.*guardsDatabase: false/);
        assert.deepEqual([await stored(), (await client.getPrefix(name)).size], [0, 0]);
        await fenced(work({ guardsDatabase: false }));
        assert.equal(await stored(), 1);
      });
    }
  }

  withAccount(server, driverPool, "the option covers only its own lock", async ({ client, fenced }) => {
    const inner = () => client.withLock(randomUUID(), ignore);
    await assert.rejects(
      fenced(() => client.withLock(randomUUID(), { guardsDatabase: false }, inner)),
      /inside a transaction/,
    );
    await assert.rejects(client.lock(randomUUID(), { guardsDatabase: "false" }), /true or false/);
  });

  withAccount(server, driverPool, "a run is refused, and not recorded", async ({ lock, transaction, write, ...it }) => {
    const hold = await lock();
    const work = (tx) => hold.runOnce("wages", () => write(tx, 1)).then(() => assert.fail("broken"));
    await assert.rejects(transaction(hold, work), /^TypeError.*Call runOnce first.*guardsDatabase: false/);
    assert.equal(await hold.runOnce("wages", () => transaction(hold, (tx) => write(tx, 1))), null);
    assert.equal(await it.stored(), 1);
  });

  withAccount(server, driverPool, "a lock that guards something else may run a job", async ({ client, fenced }) => {
    const [name, options] = [randomUUID(), { guardsDatabase: false }];
    assert.equal(await fenced(() => client.withLock(name, options, (hold) => hold.runOnce("a", ignore))), null);
    const run = (holds) => fenced(() => holds.get(name).runOnce("a", assert.fail));
    assert.equal((await client.withLocks([name], options, run)).name, "a");
  });

  withAccount(server, driverPool, "permits, elections and later calls are allowed", async ({ client, fenced }) => {
    const lockAndRun = () => client.withLock(randomUUID(), (hold) => hold.runOnce("a", ignore));
    let resume, later;
    await fenced(async () => {
      await client.semaphore(randomUUID(), 2);
      await client.campaign(randomUUID(), "me");
      await new Promise((resolve, reject) => {
        const leadership = client.lead(randomUUID(), () => lockAndRun().then(resolve, reject).then(leadership.close));
      });
      later = new Promise((resolve) => (resume = resolve)).then(lockAndRun);
    });
    resume();
    assert.equal(await later, null);
  });

  withAccount(server, driverPool, "the commit waits for an array of promises", async ({ fenced, write, stored }) => {
    await fenced((tx) => [1].map((balance) => setImmediate().then(() => write(tx, balance))));
    assert.equal(await stored(), 1);
  });
});
