// Tests the thread that renews locks while the event loop is blocked. Each holder is a process of its own.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { describe, test } from "node:test";
import { newBlock, slotsOf } from "../lib/lease-slots.js";
import { Lease } from "../lib/leases.js";
import { clock } from "../lib/time.js";
import { requireLogin, startProxy } from "./servers.js";
import { temporaryFile, until, withSandbox } from "./support.js";

/** Runs a program in which `block()` blocks the event loop until `resume()`. The program never closes its client. */
function start(t, env, program, options = "") {
  const script = `import { readFileSync, readSync, writeSync } from "node:fs";
    import { connect } from "${new URL("../lib/index.js", import.meta.url)}";
    const client = await connect(undefined, { discoverMembers: false, ${options} });
    const say = (text) => void writeSync(1, text + "\\n");
    const block = () => say("blocked") ?? readSync(0, Buffer.alloc(1));
    const spinUntil = (condition) => { while (!condition()) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10); };
    await (async () => { ${program} })().then(() => say("returned"), say);`;
  const child = spawn(process.execPath, ["--input-type=module", "--eval", script], { env: { ...process.env, ...env } });
  t.after(() => child.kill("SIGKILL"));
  const holder = { child, output: "", log: "", resume: () => child.stdin.write("\n") };
  child.stdout.on("data", (part) => (holder.output += part));
  child.stderr.on("data", (part) => (holder.log += part));
  const closed = once(child, "close");
  holder.says = (text) => until(() => holder.output.includes(text));
  holder.outcome = () => closed.then(() => holder.output.trim().split("\n").at(-1));
  return holder;
}

test("the thread's code is generated from the present sources", () => {
  execFileSync(process.execPath, ["generate.mjs", "--check"], { cwd: new URL("..", import.meta.url) });
});

test("the thread's renewal counts only for its own lease, and undoes no reported risk", () => {
  const block = newBlock();
  const [[program], [standby]] = [slotsOf(block, "program"), slotsOf(block, "standby")];
  const lease = new Lease(600).start({ add() {} }, clock() - 500);
  lease.share(program, {});
  standby.writeProgress(lease.id - 1n, { sent: clock(), risks: 0, hasEnded: false });
  assert.equal(lease.state(), "at_risk");
  standby.writeProgress(lease.id, { sent: clock(), risks: 0, hasEnded: false });
  assert.deepEqual([lease.state(), lease.risks], ["alive", 1]);
});

describe("while the event loop is blocked", { concurrency: 3 }, () => {
  withSandbox("held locks stay, and all else expires", async ({ client, env }, t) => {
    await client.lock("taken", { ttl: 60 });
    const program = `await client.register("web", "1", "here", { ttl: 9 });
      await client.keepKey("kept", "", { ttl: 9 });
      const waiter = new AbortController();
      client.lock("taken", { ttl: 9, signal: waiter.signal }).catch(() => {});
      while ((await client.getPrefix("taken/")).size < 2);
      await client.withLocks(["a", "b"], { ttl: 6 }, (holds) => { block(); holds.require(); });
      await client.close();`;
    const holder = start(t, env, program);
    await holder.says("blocked");
    const keys = async () => Array.from((await client.getPrefix("")).keys(), (key) => key.split("/")[0]).join();
    await until(async () => (await keys()) === "a,b,taken");
    assert.equal(holder.log.match(/LeaseholdWarning: the event loop has been blocked/g).length, 1);
    holder.resume();
    assert.equal(await holder.outcome(), "returned");
  });

  withSandbox("require sees each renewal, and the thread keeps no process alive", async ({ env }, t) => {
    const program = `const end = performance.now() + 8000;
      await client.withLock("a", { ttl: 6 }, (hold) => spinUntil(() => hold.require() && performance.now() > end));`;
    assert.equal(await start(t, env, program).outcome(), "returned");
  });

  withSandbox("maxHold ends the renewals", async ({ client, env }, t) => {
    const holder = start(t, env, `await client.withLock("a", { ttl: 3, maxHold: 4 }, block);`);
    await holder.says("blocked");
    const begun = performance.now();
    await client.lock("a", { wait: 30 });
    assert.ok(performance.now() - begun > 4000);
    holder.resume();
    assert.match(await holder.outcome(), /^LockLost.*maxHold/);
  });

  withSandbox("a broken lock is lost at the next renewal", async ({ env, lose }, t) => {
    const work = `(hold) => say("blocked") ?? spinUntil(() => hold.state !== "alive")`;
    const holder = start(t, env, `await client.withLock("a", { ttl: 6 }, ${work});`);
    await holder.says("blocked");
    await lose("a");
    assert.match(await holder.outcome(), /^LockLost.*its lease has ended/);
  });

  for (const fault of ["cut off", "paused"]) {
    withSandbox(`a holder that is ${fault} has lost its lock when the successor starts`, async ({ client, env }, t) => {
      const proxy = await startProxy(t);
      const holder = start(
        t,
        { ...env, LEASE_CLIENT_ENDPOINTS: proxy.endpoints[0] },
        `await client.withLock("a", { ttl: 3 }, (hold) => block() && say(hold.state));`,
      );
      await until(() => holder.log.includes("a worker thread renews"));
      if (fault === "paused") holder.child.kill("SIGSTOP");
      else proxy.cutOff();
      await client.lock("a", { wait: 30 });
      holder.resume();
      holder.child.kill("SIGCONT");
      await holder.says("LockLost");
      assert.match(holder.output, /^lost$/m);
    });
  }

  for (const source of ["file", "function"]) {
    withSandbox(`the thread logs in with a password from a ${source}`, async ({ env }, t) => {
      const [proxy, file] = [await startProxy(t), temporaryFile(t)];
      const user = requireLogin(proxy, "first");
      writeFileSync(file, "first");
      const option =
        source === "file" ? `passwordFile: "${file}"` : `password: async () => readFileSync("${file}", "utf8")`;
      const program = `await client.withLock("a", { ttl: 6 }, (hold) => block() && hold.require());`;
      const holder = start(
        t,
        { ...env, LEASE_CLIENT_ENDPOINTS: proxy.endpoints[0] },
        program,
        `user: "ann", ${option}`,
      );
      await holder.says("blocked");
      await until(() => proxy.seen.renewals);
      assert.equal(proxy.seen.authenticate, 1, "the thread uses the program's token");
      if (source === "file") writeFileSync(file, (user.password = "second"));
      else user.epoch++;
      await until(() => proxy.seen.authenticate > 1 && proxy.seen.renewals > 2);
      holder.resume();
      assert.deepEqual([await holder.outcome(), user.wrong], ["returned", []]);
    });
  }

  withSandbox("a risk that only the thread has seen fails the work", async ({ env }, t) => {
    const proxy = await startProxy(t);
    // The second lock shows the risk of the first, which the work never looks at.
    const program = `await client.withLock("a", { ttl: 9 }, async () => {
      const witness = await client.lock("b", { ttl: 9 });
      say("blocked");
      spinUntil(() => witness.state !== "alive");
      say("at risk");
      spinUntil(() => witness.state !== "at_risk");
      void witness.release();
    });`;
    const holder = start(t, { ...env, LEASE_CLIENT_ENDPOINTS: proxy.endpoints[0] }, program);
    await holder.says("blocked");
    proxy.cutOff();
    await holder.says("at risk");
    proxy.rule = () => 0;
    assert.match(await holder.outcome(), /^LockLost: lock a was at risk/);
  });
});
