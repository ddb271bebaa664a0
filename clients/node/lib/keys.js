// Writes keys under a lock or a plain lease.
"use strict";
const { checkEntry, refuseOptions, refuseSurplus } = require("./arguments.js");
const { encode } = require("./bytes.js");
const { expectUnavailable } = require("./cluster.js");
const { Refused, Unavailable } = require("./errors.js");
const { Guard } = require("./guard.js");
const { refuseKeptKey } = require("./kept-keys.js");
const { CLOSED, isLeaseMissing, Lease, RELEASED } = require("./leases.js");
const { clock } = require("./time.js");
const { Slots } = require("./turns.js");

/**
 * @typedef {import("./cluster.js").Cluster} Cluster
 * @typedef {import("../index.js").Lease} Api
 * @typedef {(condition: object, put: {key: string, value: string}) => Promise<boolean>} PutIf sends one transaction,
 *   and returns whether it has written. It reports a loss to the guard
 */

/** Writes keys in the order of the calls, and retries through outages until its guard is lost. */
class Writer {
  #cluster;
  #guard;
  #putIf;
  #others;
  #order = new Slots(1);

  /**
   * @param {Cluster} cluster
   * @param {Guard} guard
   * @param {PutIf} putIf
   * @param {() => Guard[]} others further guards whose loss forbids a write
   */
  constructor(cluster, guard, putIf, others = () => []) {
    this.#cluster = cluster;
    this.#guard = guard;
    this.#putIf = putIf;
    this.#others = others;
  }

  /**
   * @param {string} key
   * @param {string} value
   */
  async put(key, value) {
    checkEntry(key, value);
    refuseKeptKey(this.#cluster, key);
    const write = () => this.#write(encode(this.#cluster.settings.namespace + key), encode(value));
    await this.#cluster.backlog.admit(() => this.#order.run(() => this.#guard.unlessLost(write())));
  }

  /**
   * @param {string} key
   * @param {string} value
   */
  async #write(key, value) {
    const findLost = () => [this.#guard, ...this.#others()].find((guard) => guard.state === "lost");
    for (;;) {
      const lost = findLost();
      if (lost) throw this.#guard.report(lost.loss());
      try {
        const stored = (await this.#cluster.call("/v3/kv/range", { key, keys_only: true })).kvs?.[0];
        // This comparison keeps a delayed attempt from overwriting a later put.
        const unchanged = { key, target: "MOD", mod_revision: stored?.mod_revision ?? "0" };
        if (!findLost() && (await this.#putIf(unchanged, { key, value }))) return;
      } catch (error) {
        if (!findLost()) expectUnavailable(error);
      }
    }
  }
}

/**
 * Keeps a lease that belongs to no lock.
 * @implements {Api}
 */
class PlainLease {
  #queues;
  #lease;
  #isRequested = false;
  #writer;

  /**
   * @param {import("./queue.js").Queues} queues
   * @param {number} ttl
   * @param {() => void} ended runs after the release
   */
  constructor(queues, ttl, ended) {
    this.#queues = queues;
    this.#lease = new Lease(ttl);
    this.guard = new Guard({
      title: () => "the lease",
      lease: () => this.#lease,
      leave: () => this.#revoke().finally(ended),
    });
    this.#writer = new Writer(queues.cluster, this.guard, this.#putIf);
  }

  /** If this fails, the caller must release. */
  async grant() {
    const { cluster } = this.#queues;
    await cluster.backlog.admit(() => cluster.inTurn((seconds) => this.#grantBy(clock() + seconds)));
    void this.guard.monitor();
  }

  /**
   * Runs in a turn, so that the wait for that turn does not use up the TTL.
   * @param {number} deadline
   */
  async #grantBy(deadline) {
    const { cluster, leases } = this.#queues;
    for (; !this.#lease.loss; this.#lease = new Lease(this.#lease.ttl)) {
      this.#isRequested = true;
      await this.#lease.start(leases).grant(cluster, deadline - clock());
      if (this.guard.isReleased) break;
      if (this.guard.state === "alive") return;
      this.#lease.end("it was granted too late");
      if (clock() >= deadline) throw new Unavailable("no member granted a lease within two thirds of its TTL");
    }
    throw new Refused(CLOSED);
  }

  /** @type {PutIf} */
  #putIf = async (condition, put) => {
    const request = { compare: [condition], success: [{ request_put: { ...put, lease: `${this.id}` } }] };
    try {
      return (await this.#queues.cluster.call("/v3/kv/txn", request)).succeeded ?? false;
    } catch (error) {
      if (isLeaseMissing(error)) this.guard.lose("it has ended");
      throw error;
    }
  };

  async #revoke() {
    this.#lease.end(RELEASED);
    if (!this.#isRequested) return;
    this.#queues.rememberEnded(this.id);
    await this.#queues.revoke([this.id]);
  }

  get id() {
    return this.#lease.id;
  }

  get state() {
    return this.guard.reportState();
  }

  get signal() {
    return this.guard.signal;
  }

  require() {
    this.guard.require();
  }

  /** @type {Api["put"]} */
  async put(key, value, ...surplus) {
    refuseSurplus("put", surplus);
    await this.#writer.put(key, value);
  }

  /**
   * @template T
   * @param {(lease: Api) => T | Promise<T>} work
   * @param {unknown[]} surplus
   * @returns {Promise<T>}
   */
  async run(work, ...surplus) {
    refuseSurplus("run", surplus);
    return this.guard.use(() => work(this));
  }

  /** @param {unknown} [ignored] */
  async release(ignored) {
    refuseOptions("release", ignored);
    return this.guard.release();
  }

  /** `await using` reads this when its block begins. */
  get [Symbol.asyncDispose]() {
    return this.guard.beginBlock();
  }
}

module.exports = { Writer, PlainLease };
