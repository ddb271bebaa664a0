// Tests the client behind a proxy that delays, drops and answers requests, on the cluster at LEASE_CLIENT_ENDPOINTS.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { json } from "node:stream/consumers";
import { describe, test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { Attempts } from "../lib/attempts.js";
import { Batches } from "../lib/batches.js";
import { connect, LockLost, NotAcquired, OutcomeUnknown, Refused, Unavailable } from "../lib/index.js";
import { Lease } from "../lib/leases.js";
import { clock, keepProcess } from "../lib/time.js";
import { HANG, startProxy } from "./servers.js";
import { until, warningsOf } from "./support.js";

async function callMember(proxy, path, body) {
  const answer = await fetch(`http://${proxy.member.text}${path}`, { method: "POST", body: JSON.stringify(body) });
  assert.equal(answer.status, 200);
  return answer.json();
}

/** Runs a test with a proxy, a client behind it, and a name of its own. */
function withProxy(title, { ports = 1, rule = () => 0, ...options }, body) {
  test(title, async (t) => {
    const proxy = await startProxy(t, ports);
    proxy.rule = rule;
    const client = await connect(proxy.endpoints, { discoverMembers: false, ...options });
    try {
      await body(proxy, client, `node-${randomUUID()}`, t);
    } finally {
      proxy.rule = () => 0;
      await client.close();
    }
  });
}

test("the first attempt and the five newest stay open", async (t) => {
  t.after(keepProcess());
  const started = [];
  const attempt = ({ signal }) =>
    new Promise((resolve) => started.push({ signal, resolve }) === 10 && started[0].resolve("first"));
  const members = { failed() {}, prefer() {}, onChange: () => () => {} };
  assert.equal(await new Attempts(members).firstAnswer(attempt, { patience: 0.01 }), "first");
  const stillOpen = started.flatMap(({ signal }, i) => (signal.aborted ? [] : i));
  assert.deepEqual(stillOpen, [0, 5, 6, 7, 8, 9]);
});

test("the answer to an older renewal shortens no lease", () => {
  const lease = new Lease(600).start({ add() {} });
  lease.renewed(clock() - 500, "");
  assert.equal(lease.state(), "alive");
});

test("only the requests of a refused batch get single calls", async (t) => {
  const sendBatch = t.mock.fn(async (_, requests) => requests.map(() => "batched"));
  sendBatch.mock.mockImplementationOnce(() => Promise.reject(new Refused("too large")));
  const cluster = { members: {}, ask: (attempt) => attempt(), send: () => "single", sendBatch };
  const batches = new Batches(cluster, () => undefined);
  const release = () => batches.send({ kind: "release", body: () => ({ key: "a" }) });
  for (const expected of ["single", "batched"]) {
    assert.deepEqual(await Promise.all([release(), release(), release()]), [expected, expected, expected]);
  }
});

describe("behind a proxy", { concurrency: 4 }, () => {
  withProxy("late renewals keep a lock alive", { ports: 5 }, async (proxy, client, name) => {
    const { signal } = await client.lock(name, { ttl: 6 });
    proxy.rule = () => 0.8;
    await setTimeout(5000, null, { signal });
  });

  for (const late of ["status", "authenticate", "follow", "acquire", "range"]) {
    const options = { rule: (call) => call === late && 3.3, user: "any", password: "any" };
    withProxy(`a late answer to ${late} counts`, options, async (proxy, client, name) => {
      const { token } = await client.lock(name, { ttl: 60, wait: 10 });
      assert.equal((await client.holder(name)).token, token);
    });
  }

  withProxy("a waiter keeps its place when its acquire arrives twice", {}, async (proxy, client, name) => {
    await client.lock(name, { ttl: 60 });
    proxy.rule = (call) => /acquire|batch/.test(call) && 3.3;
    await assert.rejects(client.lock(name, { ttl: 60, wait: 5 }), NotAcquired);
  });

  withProxy("an error of a proxy renews nothing, and is named", {}, async (proxy, client, name) => {
    const hold = await client.lock(name, { ttl: 3 });
    proxy.rule = () => [502, { message: "no upstream" }];
    await assert.rejects(client.lock(name, { wait: 2 }), /502.*no upstream/);
    assert.notEqual(hold.state, "alive");
  });

  withProxy("silence does not replace the error of a proxy", { timeout: 5 }, async (proxy, client, name) => {
    proxy.rule = (call) => call === "follow" && (proxy.seen.follow === 1 ? [503, "no upstream"] : HANG);
    await assert.rejects(client.lock(name, { wait: 5 }), /503.*no upstream.*no answer within/);
  });

  withProxy("a wait in the queue names an outage", {}, async (proxy, client, name) => {
    await client.lock(name, { ttl: 60 });
    await assert.rejects(client.lock(name, { wait: 0 }), /not free within 0 s$/);
    proxy.rule = (call) => call === "renewals" && [503, "no upstream"];
    await assert.rejects(client.lock(name, { ttl: 6, wait: 3.5 }), {
      name: "NotAcquired",
      message: /503.*no upstream/,
    });
  });

  for (const [call, take] of Object.entries({
    lock: (client, name) => client.lock(name, { ttl: 60, wait: 4 }),
    withLocks: (client, name) => client.withLocks([name], { ttl: 60, wait: 4 }, assert.fail),
  })) {
    withProxy(`a wait of ${call} that ends in an outage is not busy`, {}, async (proxy, client, name) => {
      await client.lock(name, { ttl: 60 });
      const failed = assert.rejects(take(client, name), /^Unavailable.*no upstream/);
      await until(async () => (await client.getPrefix(`${name}/`)).size === 2);
      proxy.rule = () => [503, "no upstream"];
      proxy.disconnect();
      await failed;
    });
  }

  for (const [kind, take] of Object.entries({
    hold: (client, name) => client.lock(name, { ttl: 600 }),
    lease: (client) => client.lease(600),
  })) {
    withProxy(`a delayed put of a ${kind} overwrites no later one`, {}, async (proxy, client, name) => {
      const writer = await take(client, name);
      let delayed;
      proxy.rule = (call, request) => {
        if (call !== "txn" || delayed) return 0;
        delayed = json(request).finally(() => request.socket.destroy());
        return HANG;
      };
      await Promise.all([writer.put(name, "first"), writer.put(name, "second")]);
      await callMember(proxy, "/v3/kv/txn", await delayed);
      assert.equal(await client.get(name), "second");
    });

    withProxy(`the cluster refuses the put of a ${kind} that has ended meanwhile`, {}, async (proxy, client, name) => {
      const writer = await take(client, name);
      const queue = { key: btoa(`${name}/`), range_end: btoa(`${name}0`) };
      proxy.rule = (call) => call === "txn" && [503, "down"];
      const refused = assert.rejects(writer.put(name, "late"), LockLost);
      await until(() => proxy.seen.txn);
      if (kind === "hold") await callMember(proxy, "/v3/kv/deleterange", queue);
      else await callMember(proxy, "/v3/lease/revoke", { ID: `${writer.id}` });
      proxy.rule = () => 0;
      await refused;
      assert.equal(await client.get(name), null);
    });
  }

  for (const [path, write] of Object.entries({
    put: (client, name) => client.put(name, "value"),
    deleterange: (client, name) => client.delete(name),
  })) {
    withProxy(`a ${path} is repeated only if it had no effect`, { timeout: 4 }, async (proxy, client, name) => {
      const faults = [[502, "no upstream"], HANG, [429, { error: "etcdserver: too many requests", code: 8 }]];
      proxy.rule = (call) => call === path && faults.shift();
      await assert.rejects(write(client, name), /OutcomeUnknown.*502/);
      await assert.rejects(write(client, name), OutcomeUnknown);
      await write(client, name);
      assert.equal(proxy.seen[path], 4);
    });
  }

  withProxy("a write is not sent during an outage", { timeout: 2 }, async (proxy, client, name) => {
    proxy.rule = () => HANG;
    await assert.rejects(client.put(name, "value"), Unavailable);
    assert.equal(proxy.seen.put, undefined);
  });

  withProxy("an unanswered put ends with its lock", { timeout: 600 }, async (proxy, client, name) => {
    const hold = await client.lock(name, { maxHold: 1 });
    proxy.rule = (call) => call === "range" && HANG;
    let failure;
    hold.put(name, "late").catch((error) => (failure = error));
    await until(() => failure instanceof LockLost);
  });

  withProxy("a candidate reports refusals and outages, and leads after them", {}, async (proxy, client, name, t) => {
    const warnings = warningsOf(t);
    proxy.rule = (call) => /acquire|batch/.test(call) && [403, { error: "etcdserver: permission denied", code: 7 }];
    const leadership = client.lead(name, { ttl: 2 }, (hold) => once(hold.signal, "abort"));
    await until(() => /again in 1 s.*permission denied/.test(warnings.join()));
    proxy.rule = () => [503, "no upstream"];
    await until(() => /waits for the cluster.*no upstream/.test(warnings.join()));
    proxy.rule = () => 0;
    await until(() => leadership.isLeader);
  });

  withProxy("a wait names the refusal that it has repeated", {}, async (proxy, client, name) => {
    await client.withLock(name, () => {});
    for (const text of ["too many requests", "no such Follow stream"]) {
      proxy.rule = (call) => /acquire|batch/.test(call) && [400, { error: `leasehold: ${text}`, code: 9 }];
      await assert.rejects(client.lock(name, { wait: 1 }), new RegExp(`^Unavailable.*${text}`));
    }
  });

  withProxy("a failed acquire leaves the stream to the other locks", {}, async (proxy, client, name) => {
    await client.lock(name);
    proxy.rule = (call) => call === "acquire" && proxy.seen.acquire === 2 && [503, "down"];
    await client.lock(`${name}-other`);
    assert.equal(proxy.seen.follow, 1);
  });

  withProxy("only the first short wait allows the timeout for its answer", {}, async (proxy, client, name) => {
    proxy.rule = (call) => call === "acquire" && 1.5;
    await client.withLock(name, { wait: 0.01 }, () => {});
    proxy.rule = (call) => call === "acquire" && 5;
    await assert.rejects(client.lock(name, { wait: 0.01 }), Unavailable);
  });

  withProxy("overlapping waits end in time while the member hangs", {}, async (proxy, client, name) => {
    await client.withLock(name, () => {});
    proxy.rule = () => HANG;
    const begun = performance.now();
    await Promise.all(Array.from({ length: 8 }, () => assert.rejects(client.lock(name, { wait: 1 }), Unavailable)));
    assert.ok(performance.now() - begun < 2500);
  });
});

const NO_MEMORY = [429, { error: "leasehold: the member has no memory for more", code: 8 }];

withProxy("a limit refuses new locks and leases at once", {}, async (proxy, client, name) => {
  proxy.rule = (call) => ["acquire", "grant"].includes(call) && NO_MEMORY;
  for (const call of [() => client.lock(name), () => client.lease(), () => client.register("web", "1", "a")]) {
    await assert.rejects(call, (error) => error instanceof Refused && /^Refused.*memory/.test(error));
  }
  assert.deepEqual([proxy.seen.acquire, proxy.seen.grant], [1, 2]);
});

for (const refused of ["follow", "acquire"]) {
  withProxy(`a holder keeps its lock if a limit refuses its ${refused}`, {}, async (proxy, client, name, t) => {
    const [warnings, hold, begun] = [warningsOf(t), await client.lock(name, { ttl: 60 }), clock()];
    proxy.rule = (call) => call === refused && NO_MEMORY;
    proxy.disconnect();
    await until(() => proxy.seen[refused] >= 3 || hold.state !== "alive");
    assert.equal(hold.state, "alive");
    assert.ok(clock() - begun > 1);
    assert.equal(warnings.filter((text) => /still held.*memory/.test(text)).length, 1);
  });
}

for (const reason of [NO_MEMORY[1].error, "etcdserver: too many requests"]) {
  withProxy(`a view reports a watch that is refused with ${reason}`, {}, async (proxy, client, name, t) => {
    const warnings = warningsOf(t);
    proxy.rule = (call) => call === "watch" && [200, { result: { canceled: true, cancel_reason: reason } }];
    await client.view(name);
    await until(() => warnings.length || proxy.seen.watch > 1);
    assert.ok(warnings[0]?.includes(reason));
  });
}
