// Tests runs, leaderships, leases and keys, on the cluster at LEASE_CLIENT_ENDPOINTS.
import assert from "node:assert/strict";
import { once } from "node:events";
import { setImmediate } from "node:timers/promises";
import { connect, LockLost } from "../lib/index.js";
import { passThroughRisk, skipSeconds, ttl, until, warningsOf, withClient } from "./support.js";

withClient("a run that was at risk pays nothing, so its repetition pays once", async (client, name) => {
  let paid = 0;
  const pay = (hold) => {
    hold.require();
    paid += 100;
  };
  const hold = await client.lock(name, { ttl });
  const payAfterRisk = () => passThroughRisk(hold).then(() => pay(hold));
  await assert.rejects(hold.runOnce("january", payAfterRisk), LockLost);
  assert.equal(hold.require(), hold.token, "outside a run, the hold recovers");
  await hold.release();
  await client.withLock(name, {}, (next) => next.runOnce("january", pay));
  assert.equal(paid, 100);
});

withClient("options may be left out, and mistakes take no lock", async (client, name) => {
  assert.equal(await client.withLock(name, (hold) => hold.name), name);
  await assert.rejects(client.withLock(name, assert.fail, { ttl }), /last argument must be the work/);
  await assert.rejects(client.withLock(name, { maxHold: 0 }, assert.fail), /maxHold must be/);
  for (const options of [{ value: "" }, { ttl: 0 }, { priority: -1 }, { wait: 1 }]) {
    assert.throws(() => client.lead(name, options, assert.fail), new RegExp(Object.keys(options)[0]));
  }
  assert.equal(await client.holder(name), null);
});

withClient("concurrent runs read their own names", async (client, name) => {
  const hold = await client.lock(name);
  const names = [];
  const run = (own) =>
    hold.runOnce(own, async () => {
      names.push(own);
      await until(() => names.length === 2);
      assert.equal(hold.runName, own);
    });
  await Promise.all([run("a"), run("b")]);
  assert.equal(hold.runName, null);
});

withClient("maxHold stops the work, and the lock stays until the work has ended", async (client, name) => {
  const work = async (hold) => {
    await once(hold.signal, "abort");
    assert.equal((await client.holder(name)).token, hold.token);
  };
  await assert.rejects(client.withLock(name, { ttl, maxHold: 0.5 }, work), { name: "LockLost", message: /maxHold/ });
  assert.equal(await client.holder(name), null);
  await client.tryLock(name, { ttl: 2, maxHold: 0.1 });
  await client.lock(name, { wait: 30 });
});

withClient("a hold writes lasting keys in order, but none in its queue", async (client, name) => {
  const [hold, key] = [await client.lock(name), `${name}.data/last`];
  assert.equal(await client.get(key), null);
  await Promise.all(["1", "2", "3", "4", "fünf"].map((value) => hold.put(key, value)));
  for (const own of [`${name}/last`, `${name}/a/b`, `${name}.once/runs`, `${name}.once/runs/a`]) {
    await assert.rejects(hold.put(own, ""), { name: "TypeError", message: new RegExp(key) });
  }
  await assert.rejects(hold.put(key, 6), /must be a string/);
  await hold.release();
  await assert.rejects(hold.put(key, "late"), LockLost);
  assert.equal(await client.get(key), "fünf");
});

withClient("the keys of a lease end with it, and a view shows them without the namespace", async (client, name, t) => {
  const inner = await connect(undefined, { namespace: `${name}:` });
  t.after(inner.close);
  const [view, lease] = [await inner.view("é"), await inner.lease(ttl)];
  const work = async () => {
    await lease.put("ê", "outside");
    await lease.put("é/1", "");
    await until(() => view.current.size);
    assert.deepEqual(view.current, new Map([["é/1", ""]]));
    assert.equal(await inner.get("é/1"), "");
    assert.equal((await client.view("")).current.get(`${name}:ê`), "outside");
    await passThroughRisk(lease);
  };
  await assert.rejects(lease.run(work), LockLost);
  await until(() => !view.current.size);
  assert.throws(() => lease.require(), LockLost);
  await assert.rejects(lease.put("é/1", ""), LockLost);
  await (await inner.lease(ttl)).put("other", "1");
  await inner.close();
  assert.equal(await client.get(`${name}:other`), null);
});

/** Leads with work that ends only when the test ends it. */
function leadByHand(client, name, options = { ttl }) {
  const terms = [];
  const leadership = client.lead(name, options, (hold) => new Promise((end, fail) => terms.push({ hold, end, fail })));
  return { leadership, term: (index) => until(() => terms[index]).then(() => terms[index]) };
}

withClient("a stopped leader keeps its key until its work has ended", async (client, name, t) => {
  const warnings = warningsOf(t);
  const { leadership, term } = leadByHand(client, name);
  const stops = [passThroughRisk, () => client.handOver(name), () => void leadership.close()];
  for (const [index, stop] of stops.entries()) {
    const { hold, end } = await term(index);
    try {
      assert.ok(leadership.isLeader);
      await stop(hold);
      await until(() => !leadership.isLeader);
      assert.throws(() => hold.require(), LockLost);
      await hold.put(`${name}.last`, "saved");
      assert.match((await client.holder(name)).name, /^process \d+ on /);
      assert.equal(await Promise.race([leadership, setImmediate("running")]), "running");
    } finally {
      end();
    }
  }
  await leadership;
  assert.equal(await client.holder(name), null);
  assert.deepEqual(warnings, []);
});

withClient("a leader whose work ends unasked resigns, and backs off", async (client, name, t) => {
  const warnings = warningsOf(t);
  const { leadership, term } = leadByHand(client, name);
  (await term(0)).end();
  const ended = performance.now();
  const second = await term(1);
  const pause = performance.now() - ended;
  skipSeconds(10);
  second.fail(new Error("broken"));
  (await term(2)).end();
  await until(() => warnings.length === 3);
  await leadership.close();
  assert.ok(pause > 990);
  assert.match(warnings.join(), /in 1 s.*has returned.*in 1 s.*broken.*in 2 s/s);
  assert.equal(await client.holder(name), null);
});

withClient("a client that is closing renews the key of its leader's work", async (client, name, t) => {
  const warnings = warningsOf(t);
  const own = await connect();
  const { hold, end } = await leadByHand(own, name, { ttl: 3, value: "me" }).term(0);
  const closed = own.close();
  try {
    await until(() => /still runs 3 s after/.test(warnings.join()));
    assert.equal(hold.state, "alive");
    assert.equal((await client.holder(name)).name, "me");
  } finally {
    end();
  }
  await closed;
  assert.equal(await client.holder(name), null);
});

withClient("a closed standby leaves the queue, and work may close its leadership or client", async (client, name) => {
  const [first, queue] = [await client.campaign(name, "first"), await client.view(`${name}/`)];
  const standby = client.lead(name, { ttl }, assert.fail);
  await until(() => queue.current.size === 2);
  await standby[Symbol.asyncDispose]();
  await first.release();
  assert.equal(await client.holder(name), null);
  const leadership = client.lead(name, () => setImmediate().then(leadership.close));
  await leadership;
  await client.lead(name, () => setImmediate().then(client.close));
});

withClient("a leader's work can read keys while its client is closing", async (client, name) => {
  const { hold, end } = await leadByHand(client, name).term(0);
  const closed = client.close();
  await hold.put(`${name}.last`, "saved");
  assert.equal(await client.get(`${name}.last`).finally(end), "saved");
  await closed;
  await assert.rejects(client.get(name), { name: "Refused", message: /closed/ });
});
