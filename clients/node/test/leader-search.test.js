// Tests when the lock requests of a client move to the leader, and when they return, on fake members.
import assert from "node:assert/strict";
import http from "node:http";
import { json } from "node:stream/consumers";
import { test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { connect } from "../lib/index.js";
import { DROP, HANG, listen } from "./servers.js";
import { skipSeconds, until, warningsOf } from "./support.js";

const DENIED = { error: "etcdserver: permission denied", code: 7 };
const INCARNATION = "grpc-metadata-leasehold-history";
const BUSY = 10;
const ttl = 6001;

/** Grants each lock. Its rule may give a delay of the answer in seconds, HANG, DROP, or an error. */
class FakeMember {
  rule = () => 0;
  seen = { status: 0, follow: 0, range: 0, acquire: 0, release: 0 };
  acquires = [];
  streams = new Set();
  server = http.createServer((request, response) => this.#serve(request, response).catch(() => response.destroy()));

  constructor(cluster, id) {
    Object.assign(this, { cluster, id });
  }

  header = () => ({ member_id: this.id, raft_term: `${this.cluster.term}` });

  beat() {
    for (const stream of this.streams)
      stream.write(`${JSON.stringify({ result: { header: this.header("follow") } })}\n`);
  }

  async #serve(request, response) {
    const [body, named] = [await json(request), request.headers[INCARNATION]];
    const call = named === "none" ? "probe" : request.url.split("/").at(-1);
    // Timing decides which requests share a batch, so each counts as a call, and gets its rule.
    const calls = call === "batch" ? body.requests.flatMap(Object.keys) : [call];
    for (const it of calls) this.seen[it]++;
    const isForeign = call !== "probe" && named !== this.cluster.incarnation;
    const action = isForeign ? DROP : (calls.map((it) => this.rule(it)).find(Boolean) ?? 0);
    if (action === HANG) return;
    if (action === DROP) return response.destroy();
    response.writeHead(200, { [INCARNATION]: this.cluster.incarnation, "grpc-metadata-leasehold-has-leader": "true" });
    if (action.error) return response.end(JSON.stringify(action));
    if (call === "follow") {
      this.streams.add(response.on("close", () => this.streams.delete(response)));
      return this.beat();
    }
    // In steps, so that one pause of this process cannot use up the delay.
    for (let step = 0; action && step < 5; step++) await setTimeout(action * 200);
    response.end(JSON.stringify(this.#answer(call, body)));
  }

  #answer(call, body) {
    if (call === "batch")
      return { responses: body.requests.map((it) => ({ status: this.#answer(...Object.entries(it)[0]) })) };
    if (call !== "acquire") return { header: this.header(call), leader: this.cluster.leaderId };
    this.acquires.push(body);
    return { state: "HELD", token: "7", ttl: body.ttl };
  }
}

/** Runs three fake members, and a client that begins at the first. */
class FakeCluster {
  incarnation = "1-1";
  term = 1;
  leaderId = "3";
  members = ["1", "2", "3"].map((id) => new FakeMember(this, id));
  #locks = 0;

  async connect(options = {}, members = this.members) {
    // The client begins with its last endpoint.
    const endpoints = members.map(({ endpoint }) => endpoint).reverse();
    this.client = await connect(endpoints, { discoverMembers: false, ...options });
    // A held lock keeps the stream open.
    this.kept = await this.client.lock("kept", { ttl });
  }

  /** Takes and releases a lock, and returns the ID of the member that has got the acquire. */
  async lock() {
    const name = `free-${this.#locks++}`;
    await (await this.client.lock(name, { ttl })).release();
    return this.members.find(({ acquires }) => acquires.slice(-2).some((it) => it.name === btoa(name))).id;
  }

  /** Takes locks for some seconds of the client's clock, and returns the member of the last lock. */
  async takeLocks(seconds, rate = BUSY) {
    let last;
    for (let second = 0; second < seconds; second++) {
      skipSeconds(1);
      for (let i = 0; i < rate; i++) last = await this.lock();
    }
    return last;
  }

  /** Stays busy beyond the times at which the client may search again, and returns the member of the last lock. */
  async outlastPauses() {
    await this.takeLocks(7);
    skipSeconds(30);
    return this.takeLocks(5);
  }

  awaitMove = ({ id }) => until(async () => (await this.takeLocks(1)) === id);

  /** Becomes busy, and waits until the search has begun. */
  search = (count = 1) => until(async () => (await this.takeLocks(1)) && this.members[0].seen.status >= count);

  counts = (call) => this.members.map(({ seen }) => seen[call]);

  async assertOnlyLocksGoTo({ id }) {
    const before = this.members.map(({ seen }) => ({ ...seen }));
    await this.lock();
    await this.client.get("key");
    const receivers = (...calls) =>
      this.members.filter(({ seen }, i) => calls.some((call) => seen[call] > before[i][call])).map((it) => it.id);
    assert.deepEqual(receivers("range"), ["1"]);
    assert.deepEqual(receivers("follow", "acquire", "release"), [id]);
  }
}

function withMembers(title, body) {
  test(title, { timeout: 60_000 }, async (t) => {
    const cluster = new FakeCluster();
    for (const member of cluster.members) member.endpoint = await listen(member.server);
    const heartbeats = setInterval(() => cluster.members.forEach((it) => it.rule("beat") === HANG || it.beat()), 50);
    // The search then begins almost at once. Lease IDs have another source.
    t.mock.method(Math, "random", () => 0);
    try {
      await body(cluster, cluster.members, t);
    } finally {
      for (const member of cluster.members) member.rule = () => 0;
      await cluster.client?.close();
      clearInterval(heartbeats);
      for (const { server } of cluster.members) server.close().closeAllConnections();
    }
  });
}

const only = (name, action) => (call) => call === name && action;

withMembers(
  "only the locks follow each leader, and a holder keeps its key",
  async (cluster, [usual, second, third]) => {
    await cluster.connect();
    const [{ lease }] = usual.acquires;
    for (const leader of [third, second, usual]) {
      [cluster.term, cluster.leaderId] = [cluster.term + 1, leader.id];
      await cluster.awaitMove(leader);
      await until(() => leader.acquires.some((it) => it.lease === lease && it.token === "7"));
      await cluster.assertOnlyLocksGoTo(leader);
    }
    assert.equal(cluster.kept.state, "alive");
  },
);

withMembers("a quiet client and a single burst stay", async (cluster) => {
  await cluster.connect();
  await cluster.takeLocks(5, BUSY - 1);
  await cluster.takeLocks(1, 5 * BUSY);
  await cluster.takeLocks(5, BUSY - 1);
  assert.deepEqual(cluster.counts("status"), [0, 0, 0]);
});

withMembers("a client with many locks stays until it has released them", async (cluster, [, , third]) => {
  await cluster.connect();
  const holds = await Promise.all(Array.from({ length: 32 }, (_, i) => cluster.client.lock(`many-${i}`, { ttl })));
  await cluster.takeLocks(8);
  assert.deepEqual(cluster.counts("status"), [0, 0, 0]);
  await Promise.all(holds.map((hold) => hold.release()));
  await cluster.awaitMove(third);
});

withMembers("an idle client does not begin at its former leader", async (cluster, [usual, , third]) => {
  await cluster.connect();
  await cluster.awaitMove(third);
  await cluster.kept.release();
  skipSeconds(2);
  assert.equal(await cluster.lock(), usual.id);
});

withMembers("the option turns the search off", async (cluster) => {
  await cluster.connect({ preferLeader: false });
  await cluster.takeLocks(8);
  assert.deepEqual(cluster.counts("status"), [0, 0, 0]);
});

withMembers("a client with one endpoint does not search", async (cluster, [usual]) => {
  await cluster.connect({}, [usual]);
  await cluster.takeLocks(8);
  assert.deepEqual(cluster.counts("status"), [0, 0, 0]);
});

withMembers("a client at the leader, or without its endpoint, searches once in each term", async (cluster) => {
  cluster.leaderId = "1";
  await cluster.connect();
  await cluster.search();
  await cluster.outlastPauses();
  assert.deepEqual(cluster.counts("status"), [1, 1, 1]);
  [cluster.term, cluster.leaderId] = [2, "4"];
  await cluster.search(2);
  await cluster.outlastPauses();
  assert.deepEqual(cluster.counts("status"), [2, 2, 2]);
  assert.deepEqual(cluster.counts("follow"), [1, 0, 0]);
});

withMembers("a refused or failed status call is repeated once, and changes nothing", async (cluster, members) => {
  members.forEach((member, i) => (member.rule = only("status", i ? DENIED : DROP)));
  await cluster.connect();
  await cluster.search();
  await cluster.outlastPauses();
  assert.deepEqual(cluster.counts("status"), [2, 2, 2]);
  await cluster.assertOnlyLocksGoTo(members[0]);
});

withMembers("a leader behind a slower link is not used", async (cluster, [usual, , third]) => {
  third.rule = only("status", 0.05);
  await cluster.connect();
  await cluster.search();
  await until(() => third.seen.status === 21);
  assert.equal(await cluster.outlastPauses(), usual.id);
  assert.deepEqual(cluster.counts("status"), [21, 1, 21]);
});

withMembers("a balancer that sends the stream to a follower is tried once", async (cluster, [usual, , third]) => {
  third.header = (call) => ({ member_id: call === "follow" ? "2" : "3", raft_term: "1" });
  await cluster.connect();
  await cluster.search();
  await until(() => third.seen.follow);
  assert.equal(await cluster.outlastPauses(), usual.id);
  assert.equal(third.seen.follow, 1);
});

withMembers("a leader that refuses the stream fails no lock", async (cluster, [usual, , third]) => {
  third.rule = only("follow", DENIED);
  await cluster.connect();
  await cluster.search();
  await until(() => third.seen.follow && usual.seen.follow === 2);
  assert.equal(await cluster.lock(), usual.id);
  assert.equal(cluster.kept.state, "alive");
});

withMembers(
  "a failed leader is left for the usual member, and tried again later",
  async (cluster, [usual, , third]) => {
    await cluster.connect();
    for (const fault of [DROP, HANG]) {
      await cluster.awaitMove(third);
      third.rule = () => fault;
      assert.equal(await cluster.lock(), usual.id);
      third.rule = () => 0;
      const calls = cluster.counts("status");
      assert.equal(await cluster.takeLocks(10), usual.id);
      assert.deepEqual(cluster.counts("status"), calls);
      await cluster.assertOnlyLocksGoTo(usual);
    }
  },
);

withMembers("a failed leader is the last choice if the usual member fails too", async (cluster, [usual, , third]) => {
  await cluster.connect();
  await cluster.awaitMove(third);
  third.rule = () => DROP;
  await cluster.lock();
  usual.rule = only("range", DROP);
  await cluster.client.get("key");
  assert.deepEqual(cluster.counts("range"), [1, 1, 0]);
});

withMembers("a silent leader is skipped while the others have no leader", async (cluster, [usual, second, third]) => {
  await cluster.connect();
  await cluster.awaitMove(third);
  third.rule = () => HANG;
  await cluster.lock();
  const isElecting = () => usual.seen.range + second.seen.range <= 4;
  usual.rule = second.rule = (call) => call === "range" && isElecting() && { error: "etcdserver: no leader", code: 14 };
  await cluster.client.get("key");
  assert.deepEqual(cluster.counts("range"), [3, 2, 0]);
});

withMembers("a holder leaves a leader whose stream is silent", async (cluster, [usual, , third]) => {
  await cluster.connect();
  await cluster.awaitMove(third);
  third.rule = () => HANG;
  await until(() => usual.seen.follow === 2);
  assert.equal(await cluster.lock(), usual.id);
});

withMembers("a late answer of the leader does not replace the usual member", async (cluster, [usual, , third]) => {
  await cluster.connect();
  await cluster.awaitMove(third);
  const [hold, { release }] = [await cluster.client.lock("late", { ttl }), usual.seen];
  [third.rule, usual.rule] = [only("release", 1.8), only("release", HANG)];
  await hold.release();
  assert.equal(usual.seen.release, release + 1, "the usual member gets a copy before the leader answers");
  await cluster.client.get("key");
  assert.deepEqual(cluster.counts("range"), [1, 0, 0]);
});

withMembers("the client searches again in a new incarnation with the same term", async (cluster, members, t) => {
  const warnings = warningsOf(t);
  await cluster.connect();
  await cluster.awaitMove(members[2]);
  const asked = members[1].seen.status;
  cluster.incarnation = "1-2";
  await cluster.client.get("key");
  assert.match(warnings.join(), /moves from incarnation/);
  await until(async () => (await cluster.takeLocks(1)) === "3" && members[1].seen.status > asked);
  assert.equal(members[1].seen.status, asked + 1);
});
