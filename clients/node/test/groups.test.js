// Tests several locks at once.
import assert from "node:assert/strict";
import { once } from "node:events";
import { LockLost, NotAcquired } from "../lib/index.js";
import { skipSeconds, ttl, until, warningsOf, withSandbox } from "./support.js";

const untilKeys = (client, prefix, count) => until(async () => (await client.getPrefix(prefix)).size === count);

withSandbox("names are taken once, in the order of their UTF-8 bytes", async ({ client }) => {
  await client.withLocks(["😀", "b", "\uffee", "B", "b"], async (holds) => {
    assert.equal(Array.from(holds, (hold) => hold.name).join(), "B,b,\uffee,😀");
    assert.ok(holds.get("\uffee").token < holds.get("😀").token);
    assert.equal(holds.get("b").token, (await client.holder("b")).token);
    assert.throws(() => holds.get("c"), /lock c is not in/);
  });
  assert.equal((await client.getPrefix("")).size, 0);
});

withSandbox("all names are checked before the first wait", async ({ client }) => {
  await client.lock("a");
  const tooMany = Array.from({ length: 257 }, (_, i) => `n${i}`);
  for (const names of [tooMany, "ab", undefined, [], ["a", ""], ["a", 1], ["a", "\ud800"]]) {
    await assert.rejects(client.withLocks(names, { wait: 0 }, assert.fail), /(Type|Range)Error: .*name/);
  }
});

withSandbox("a failed call has released its locks", async ({ client }) => {
  await client.lock("b");
  for (const wait of [0, 0.1]) {
    await assert.rejects(client.withLocks(["a", "b"], { wait }, assert.fail), /NotAcquired: lock b/);
    assert.equal(await client.holder("a"), null);
  }
});

withSandbox("all locks share one wait", async ({ client }) => {
  const first = await client.lock("a", { ttl });
  await client.lock("b", { ttl });
  const failed = assert.rejects(client.withLocks(["a", "b"], { ttl, wait: 100 }, assert.fail), NotAcquired);
  await untilKeys(client, "a/", 2);
  skipSeconds(99);
  await first.release();
  await failed;
});

withSandbox("a loss during the wait releases all, and begins again", async ({ client, lose }) => {
  const last = await client.lock("c");
  const call = client.withLocks(["a", "b", "c"], (holds) => holds.get("a").require());
  await untilKeys(client, "c/", 2);
  const rival = client.withLocks(["a", "b"], (holds) => holds.get("a").token);
  await untilKeys(client, "a/", 2);
  await lose("a");
  const token = await rival;
  await last.release();
  assert.ok((await call) > token);
});

for (const [lost, other] of ["ab", "ba"]) {
  withSandbox(`the loss of lock ${lost} stops all work`, async ({ client, lose }, t) => {
    warningsOf(t);
    const work = async (holds) => {
      const job = () => Promise.all([once(holds.signal, "abort"), once(holds.get(other).signal, "abort"), lose(lost)]);
      await assert.rejects(holds.get(other).runOnce("run", job), LockLost);
      assert.throws(() => holds.require(), LockLost);
      await assert.rejects(client.lock("inner"), LockLost);
      assert.ok(await client.holder(other));
    };
    await assert.rejects(client.withLocks(["a", "b"], work), new RegExp(`^LockLost: lock ${lost} is lost`));
    assert.equal(await client.holder(other), null);
  });
}

withSandbox("the last work of a hold releases it", async ({ client }) => {
  let end, outlasting;
  await client.withLocks(["a", "b"], async (holds) => {
    await holds.get("a").run(() => {});
    holds.require();
    outlasting = holds.get("b").run(() => new Promise((resolve) => (end = resolve)));
  });
  assert.ok(!(await client.holder("a")) && (await client.holder("b")));
  end();
  await outlasting;
  assert.equal(await client.holder("b"), null);
});

withSandbox("a close ends a wait, and keeps the locks of work", async ({ client, connect }) => {
  const own = await connect();
  await client.lock("b");
  const refused = assert.rejects(own.withLocks(["a", "b"], { ttl }, assert.fail), /closed/);
  await untilKeys(client, "b/", 2);
  const work = async (holds) => {
    await Promise.all([once(holds.get("d").signal, "abort"), own.close(), refused]);
    assert.ok((await client.holder("c")) && (await client.holder("d")));
  };
  await assert.rejects(own.withLocks(["c", "d"], { ttl }, work), /^LockLost.*closed/);
  await untilKeys(client, "", 1);
});

withSandbox("a signal or a stop of the enclosing work ends the wait", async ({ client, lose }) => {
  await client.lock("b");
  for (const end of [(controller) => controller.abort(), () => lose("outer")]) {
    const controller = new AbortController();
    const work = () => client.withLocks(["a", "b"], { ttl, signal: controller.signal }, assert.fail);
    const ended = assert.rejects(client.withLock("outer", work), /AbortError|outer is lost/);
    await untilKeys(client, "b/", 2);
    await Promise.all([end(controller), ended]);
    await untilKeys(client, "", 1);
  }
});
