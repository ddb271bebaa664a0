// Tests how a stop reaches work, and what a close leaves to it, on the cluster at LEASE_CLIENT_ENDPOINTS.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { once } from "node:events";
import { setImmediate, setTimeout } from "node:timers/promises";
import { promisify } from "node:util";
import { Worker } from "node:worker_threads";
import { connect, LockLost, NotAcquired } from "../lib/index.js";
import { skipSeconds, ttl, until, warningsOf, withClient } from "./support.js";

const isRecorded = async (client, name) => Boolean(await client.get(`${name}.once/runs`));

/** Runs a program with a client until it exits by itself, and returns its output. */
async function runProgram(name, program) {
  const script = `import { connect } from "${new URL("../lib/index.js", import.meta.url)}";
    const [client, name] = [await connect(), "${name}"];
    ${program}`;
  const options = { timeout: 30_000, killSignal: "SIGKILL" };
  return (await promisify(execFile)(process.execPath, ["--input-type=module", "--eval", script], options)).stdout;
}

const waits = {
  lock: (client, order) => client.lock(order.name, { wait: 60 }),
  signal: (_, order) => setTimeout(60_000, null, { signal: order.signal }),
  async view(client, order) {
    for await (const keys of await client.view(`${order.name}/`)) assert.equal(keys.size, 1);
  },
};

for (const [kind, wait] of Object.entries(waits)) {
  withClient(`a leader's stop ends the wait for a ${kind} within its inner lock`, async (client, name) => {
    const errors = [];
    client.lead(name, async () => {
      for (const order of [1, 2]) {
        await client.withLock(`${name}-${order}`, (hold) => wait(client, hold)).catch((it) => errors.push(it.reason));
      }
    });
    await until(() => client.holder(`${name}-1`));
    await client.handOver(name, { reason: "deploy" });
    await until(() => errors.length === 2);
    assert.deepEqual(errors, ["deploy", "deploy"]);
  });
}

withClient("an inner loss and an outer release stop nothing", async (client, name) => {
  await client.withLock(name, { ttl }, async (hold) => {
    const loseOrder = () => client.withLock(`${name}-1`, { maxHold: 0.1 }, (order) => once(order.signal, "abort"));
    assert.equal(await hold.runOnce("run", () => assert.rejects(loseOrder, LockLost)), null);
    await client.withLock(`${name}-2`, async (next) => {
      await hold.release();
      assert.ok(!next.signal.aborted);
    });
  });
});

/** Each prepares a job before its run. The job gets a function that closes the leadership. */
const jobs = {
  "never looks": [true, () => (stop) => stop()],
  "follows a pause with the signal": [true, ({ signal }) => setImmediate((stop) => stop(), { signal })],
  "obtains the signal": [false, (hold) => (stop) => hold.signal && stop()],
  "catches the error of require": [false, (hold) => (stop) => stop().then(() => assert.throws(() => hold.require()))],
  "reads an earlier signal": [false, (hold) => readAfterStop(hold.signal)],
  "reads a dependent signal": [false, (hold) => readAfterStop(AbortSignal.any([hold.signal]))],
  "has an earlier listener": [false, (hold) => awaitAfterStop(once(hold.signal, "abort"))],
  "reads the signal of an inner lock": [
    false,
    (hold, client) => (stop) => client.withLock(`${hold.name}-1`, (order) => readAfterStop(order.signal)(stop)),
  ],
};
const readAfterStop = (signal) => (stop) => stop().then(() => signal.aborted);
const awaitAfterStop = (promise) => (stop) => stop().then(() => promise);

for (const [title, [isExpected, prepare]] of Object.entries(jobs)) {
  withClient(`a stopped job that ${title} is ${isExpected ? "" : "not "}recorded`, async (client, name, t) => {
    const warnings = warningsOf(t);
    const leadership = client.lead(name, async (hold) => {
      const job = await prepare(hold, client);
      await hold.runOnce("run", () => job(leadership.close));
    });
    await leadership;
    assert.equal(await isRecorded(client, name), isExpected);
    assert.equal(/is not recorded: the leadership of .* is closed/.test(warnings.join()), !isExpected);
  });
}

withClient("a job that finishes after SIGTERM is recorded", async (client, name) => {
  const program = `process.once("SIGTERM", client.close);
    const job = () => new Promise((end) => process.once("SIGTERM", end).kill(process.pid));
    await client.lead(name, (hold) => hold.runOnce("run", job));`;
  await runProgram(name, program);
  assert.ok(await isRecorded(client, name));
  assert.equal(await client.holder(name), null);
});

const listenerCalls = {
  isLeader: ({ leadership }) => leadership.isLeader,
  lock: ({ own }) => assert.rejects(own.lock("other"), /closed/),
  require: ({ order }) => assert.throws(() => order.require(), /closed/),
  view: ({ view }) => view[Symbol.asyncIterator]().next(),
};

for (const [title, call] of Object.entries(listenerCalls)) {
  withClient(
    `outside its context, only its own leadership reports a close to a run: ${title}`,
    async (client, name) => {
      const own = await connect();
      const [order, view] = [await own.lock(`${name}-1`), await own.view(name)];
      let end;
      const leadership = own.lead(name, (hold) => hold.runOnce("run", () => new Promise((it) => (end = it))));
      await until(() => end);
      const closed = own.close();
      await call({ own, leadership, order, view });
      end();
      await closed;
      assert.equal(Boolean(await isRecorded(client, name)), title !== "isLeader");
    },
  );
}

withClient("the state reports the close", async (client, name) => {
  const work = async (hold) => {
    await client.close({ timeout: 0 });
    assert.equal(hold.state, "lost");
  };
  await assert.rejects(client.withLock(name, work), LockLost);
});

withClient("stopped work that asks for locks is warned once", async (client, name, t) => {
  const warnings = warningsOf(t);
  await client.lead(name, async () => {
    await client.close();
    await Promise.allSettled([client.lock("flush"), client.lock("flush")]);
  });
  assert.equal(warnings.filter((it) => it.startsWith("lock flush is refused")).length, 1);
});

withClient("close refuses a number, but serves as a listener of the process", async (client, name) => {
  await assert.rejects(client.close(20), /close\({ timeout: 20 }\)/);
  await assert.rejects(client.lead(name, ({ signal }) => once(signal, "abort")).close(20), TypeError);
  await client.close.bind(client)("SIGTERM", 15);
  await runProgram(name, `process.once("beforeExit", client.close);`);
});

withClient("connects that hang keep no closed client's process alive", async (_, name, t) => {
  // This server never accepts, so a connect hangs once the backlog is full.
  const server = `const server = require("node:net").createServer();
    server.listen({ host: "127.0.0.1", port: 0, backlog: 1 }, () => {
      require("node:worker_threads").parentPort.postMessage(server.address().port);
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
    });`;
  const worker = new Worker(server, { eval: true });
  t.after(() => worker.terminate());
  const [port] = await once(worker, "message");
  const program = `const { default: net } = await import("node:net");
    const [open, sockets] = [net.connect, []];
    const hang = () => open(${port}, "127.0.0.1").unref();
    await Promise.all([hang(), hang()].map((socket) => new Promise((end) => socket.on("connect", end))));
    net.connect = (address) => sockets[sockets.push(open(address)) - 1];
    const own = await connect();
    const hold = await own.lock(name, { ttl: 15 });
    void hold.run(() => new Promise(() => {}));
    net.connect = hang;
    for (const socket of sockets) socket.destroy();
    await Promise.all([client.close(), own.close()]);
    process.on("exit", () => console.log(hold.guard.state));`;
  assert.equal(await runProgram(name, program), "alive\n");
});

withClient("a closed client renews, records and then releases", async (client, name) => {
  const own = await connect();
  let end;
  const job = own.withLock(name, { ttl: 3 }, (hold) => hold.runOnce("run", () => new Promise((it) => (end = it))));
  await until(() => end);
  await own.close();
  await assert.rejects(client.lock(name, { wait: 3 }), NotAcquired);
  end();
  assert.equal(await job, null);
  assert.ok(await isRecorded(client, name));
  assert.equal(await client.holder(name), null);
});

withClient("the renewals after a close end within a minute", async (client, name) => {
  const own = await connect();
  const work = async (hold) => {
    await own.close({ timeout: 0 });
    assert.equal(hold.guard.state, "alive");
    skipSeconds(60);
    await until(() => hold.guard.state === "lost");
    assert.ok(await client.holder(name));
  };
  await assert.rejects(own.withLock(name, { ttl }, work), /closed/);
});

for (const closed of ["client", "leadership"]) {
  withClient(
    `after the close of the ${closed} has timed out, the process exits as the leader`,
    async (client, name) => {
      const program = `process.once("SIGTERM", () => ${closed}.close({ timeout: 0.1 }));
      const hang = () => new Promise(() => process.kill(process.pid));
      const leadership = client.lead(name, { ttl: 600 }, () => client.lock(name + "-1", { ttl: 600 }).then(hang));
      await leadership;
      await client.close();
      console.log("closed");`;
      assert.equal(await runProgram(name, program), "closed\n");
      assert.ok((await client.holder(name)) && (await client.holder(`${name}-1`)));
    },
  );
}

withClient("a release that gets no answer keeps no closed client's process alive", async (_, name) => {
  const program = `const { Batches } = await import("${new URL("../lib/batches.js", import.meta.url)}");
    await client.lock(name + "-1", { ttl: 600 });
    void (await client.lock(name, { ttl: 600 })).run(() => new Promise(() => {}));
    Batches.prototype.send = () => new Promise(() => {});
    await client.close();
    console.log("closed");`;
  assert.equal(await runProgram(name, program), "closed\n");
});

withClient("each thing that is open keeps the process alive", async (_, name) => {
  const program = `const pause = () => new Promise((end) => setTimeout(end, 50).unref());
    const opens = [client.lock, () => client.lease(), client.view, () => client.register(name, "1", "a")];
    for (const open of opens) {
      const opened = await open(name);
      await pause();
      await opened[Symbol.asyncDispose]();
    }
    await client.lead(name, () => pause().then(client.close));
    console.log("done");`;
  assert.equal(await runProgram(name, program), "done\n");
});

withClient("an unlimited wait for the work's own lock warns", async (client, name, t) => {
  const warnings = warningsOf(t);
  await client.withLock(name, () => client.tryLock(name));
  await (await client.readLock(`${name}-1`)).run(() => client.readLock(`${name}-1`));
  assert.deepEqual(warnings, []);
  client.lead(name, () => client.lock(name));
  await until(() => /not reentrant/.test(warnings.join()));
});
