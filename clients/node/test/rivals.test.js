// Tests which keys count as the holder or leader of a name, and what a waiter is told about them.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { encode } from "../lib/bytes.js";
import { Cluster } from "../lib/cluster.js";
import { kindIn, lockKeyOf } from "../lib/lock-keys.js";
import { until, warningsOf, withSandbox } from "./support.js";

const TABLE = new URL("../../../tests/lock-keys.tsv", import.meta.url);

test("the cases of all clients", () => {
  const rows = readFileSync(TABLE, "utf8").match(/^[^#\n].*/gm);
  for (const namespace of ["", "t\u00e9am/\udcff\n"]) {
    for (const [key, lease, version, value, ...expected] of rows.map((row) => row.split("\t"))) {
      // The gateway omits an empty value and the lease 0.
      const rest = { ...(value !== "-" && { value: encode(value) }), ...(lease !== "0" && { lease }) };
      const found = lockKeyOf({ key: encode(namespace + key), version, ...rest });
      const kind = found && kindIn(found, `${namespace}x`);
      assert.deepEqual([kind ?? "none", kind && found.isInDoubt ? "yes" : "no"], expected, `${key} ${value}`);
    }
  }
});

withSandbox("a reader has the key of a permit with a longer name", async ({ client }) => {
  const { token } = await client.semaphore("x/read", 2);
  for (const name of ["x/read", "x"]) assert.equal((await client.holder(name))?.token, token);
});

withSandbox("a name in escaped bytes is the name that they spell", async ({ client }) => {
  const { token } = await client.lock("\u00e9");
  assert.equal((await client.holder("\udcc3\udca9"))?.token, token);
});

withSandbox("the user's own keys neither hold nor lead", async ({ client, lose }) => {
  const [lease, early] = [await client.lease(), await client.observe("workers")];
  await client.put("workers/status", "done");
  await lease.put("workers/7", "host-7");
  assert.equal(await client.holder("workers"), null);
  await assert.rejects(lose("workers"), /not held/);
  assert.equal((await client.observe("workers")).current, null);
  const candidate = `workers/${lease.id.toString(16)}`;
  await lease.put(candidate, "host-1");
  await until(() => early.current?.value === "host-1");
  assert.equal((await client.holder("workers")).name, "host-1");
  await client.put(candidate, "without a lease");
  await until(() => early.current === null);
});

for (const prefix of ["x/read/", "x/write/", "x/"]) {
  withSandbox(`an older key ${prefix}ID-0 holds, and no candidate leads`, async ({ client }) => {
    const [first, second] = [await client.lease(), await client.lease()];
    await first.put(`${prefix}${first.id.toString(16)}-0`, "first");
    await second.put(`x/${second.id.toString(16)}`, "second");
    assert.equal((await client.holder("x")).name, "first");
    const view = await client.observe("x");
    assert.equal(view.current, null);
    await first.release();
    await until(() => view.current?.value === "second");
  });
}

withSandbox("a key in doubt holds, and is never deleted", async ({ client, lose }) => {
  const lease = await client.lease();
  for (let i = 0; i < 2; i++) await lease.put("x/694d8e2f1a3b5c07", "host-1");
  assert.equal((await client.holder("x")).name, "host-1");
  for (const end of [lose, client.breakLock, (name) => client.handOver(name, { within: 1 })]) {
    await assert.rejects(end("x"), /^Refused.*x\/694d8e2f1a3b5c07 may not belong to a lock/);
  }
  assert.equal(await client.get("x/694d8e2f1a3b5c07"), "host-1");
});

withSandbox("only the first key is read if it holds", async ({ client }, t) => {
  const [first] = [await client.readLock("x"), await client.readLock("x")];
  const { mock } = t.mock.method(Cluster.prototype, "call");
  assert.equal((await client.holder("x"))?.token, first.token);
  assert.deepEqual(
    mock.calls.flatMap((call) => (call.arguments[0] === "/v3/kv/range" ? [call.arguments[1].limit] : [])),
    [1],
  );
});

withSandbox("a member's warning names the lock", async ({ client }, t) => {
  const [{ entry }, warnings] = [await client.lock("sync"), warningsOf(t)];
  entry.told({ state: "QUEUED", warning: "the key sync/4d is ahead" }, entry.lease.incarnation);
  assert.deepEqual(warnings, ["lock sync waits, and the key sync/4d is ahead"]);
});

withSandbox("work that waits for its own name under any other kind gets a warning", async ({ client }, t) => {
  const warnings = warningsOf(t);
  const kinds = {
    lock: client.lock,
    candidate: (name, options) => client.campaign(name, "me", options),
    read: client.readLock,
    write: client.writeLock,
    permit: (name, options) => client.semaphore(name, 2, options),
  };
  const silent = [];
  for (const [outer, takeOuter] of Object.entries(kinds)) {
    for (const [inner, takeInner] of Object.entries(kinds)) {
      const [name, abort] = [`${inner} in ${outer}`, new AbortController()];
      const hasWarned = () => warnings.some((it) => it.startsWith(`lock ${name} is not reentrant`));
      const hold = await takeOuter(name);
      await hold.run(async () => {
        let isHeld = false;
        const taken = takeInner(name, { signal: abort.signal }).then(
          () => (isHeld = true),
          (error) => assert.equal(error, abort.signal.reason),
        );
        await until(() => isHeld || hasWarned());
        abort.abort();
        await taken;
      });
      if (!hasWarned()) silent.push(name);
    }
  }
  assert.deepEqual(silent, ["read in read", "permit in permit"]);
});

withSandbox("held locks are listed by name, with their queues", async ({ client, connect }) => {
  const [a, b] = [await connect({ name: "a" }), await connect({ name: "b" })];
  const queue = async (take, name) => {
    const before = (await client.getPrefix(`${name}/`)).size;
    take(name).catch(() => {});
    await until(async () => (await client.getPrefix(`${name}/`)).size > before);
  };
  for (const take of [a.lock, b.lock]) await queue(take, "j/lock");
  for (const take of [b.readLock, a.readLock, a.writeLock, b.readLock]) await queue(take, "j/lock-2");
  for (const it of [a, b]) await queue((name) => it.semaphore(name, 1), "j/permit");
  await Promise.all([a.campaign("j/election", "host"), a.lock("j"), client.put("j/lock/status", "")]);
  const names = (holders) => holders.map(({ name }) => name).join("");
  const locks = await client.heldLocks("j/");
  assert.deepEqual(
    locks.map(({ name, holders, waiters, permits }) => [name, ...[holders, waiters, permits].map(names)]),
    [
      ["j/election", "host", "", ""],
      ["j/lock", "a", "b", ""],
      ["j/lock-2", "ba", "ab", ""],
      ["j/permit", "", "", "ab"],
    ],
  );
  assert.deepEqual(locks[1].holders, [await client.holder("j/lock")]);
  assert.equal((await client.heldLocks()).length, 5);
});

withSandbox("a broken lock passes to the next waiter", async ({ client }) => {
  const first = await client.lock("x");
  const second = client.lock("x");
  assert.equal(await client.breakLock("x"), true);
  await (await second).release();
  await until(() => first.state === "lost");
  assert.equal(await client.breakLock("x"), false);
});

withSandbox("a read lock within an await using block of itself does not wait behind a writer", async ({ client }) => {
  const outer = await client.readLock("x");
  const writer = client.writeLock("x");
  await until(async () => (await client.getPrefix("x/")).size === 2);
  const endBlock = outer[Symbol.asyncDispose];
  await assert.rejects(client.readLock("x", { wait: 2 }), /would wait for itself/);
  await endBlock();
  await writer;
  await assert.rejects(client.readLock("x", { wait: 0 }), /was not free/);
});

withSandbox("a permit within a permit waits for other permits, but not behind a lock", async ({ client }) => {
  const permit = () => client.semaphore("x", 2);
  const untilKeys = (count) => until(async () => (await client.getPrefix("x/")).size === count);
  const [other, outer] = [await permit(), await permit()];
  const endBlock = outer[Symbol.asyncDispose];
  const inner = permit();
  await untilKeys(3);
  const lock = client.lock("x", { wait: 60 });
  await untilKeys(4);
  await assert.rejects(permit(), /^NotAcquired.*would wait for itself/);
  await other.release();
  await (await inner).release();
  await endBlock();
  await lock;
});
