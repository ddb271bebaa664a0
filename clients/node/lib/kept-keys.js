// Keeps keys under leases, and writes them again after a deletion or a lost lease.
"use strict";
const { checkEntry, refuseOptions, refuseSurplus } = require("./arguments.js");
const { SILENCE_SECONDS } = require("./attempts.js");
const { encode } = require("./bytes.js");
const { Refused } = require("./errors.js");
const { isLeaseMissing, Lease } = require("./leases.js");
const { Repeater } = require("./repeater.js");
const { afterInput, clock } = require("./time.js");

/**
 * @typedef {import("./cluster.js").Cluster} Cluster
 * @typedef {import("../index.js").Registration} Api
 * @typedef {{condition: object, resolve: (isMet: boolean) => void, reject: (error: unknown) => void}} Check
 * @typedef {{cluster: Cluster, leases: import("./leases.js").Leases, checks: KeyChecks}} Context
 */

// Members allow this many comparisons in a transaction by default.
const CHECKS_MAX = 128;

/**
 * Throws for a key that this client keeps, since a put would detach it from its lease.
 * @param {Cluster} cluster
 * @param {string} key
 */
function refuseKeptKey({ keptKeys, settings }, key) {
  if (!keptKeys.has(encode(settings.namespace + key))) return;
  throw new TypeError(
    `this client already keeps key ${key} under a lease. ` +
      "To change the value, call update on its registration, or close the kept key first",
  );
}

/** Tests the conditions of many keys in one transaction. Leases are renewed together, so their checks coincide. */
class KeyChecks {
  #cluster;
  /** @type {Check[]} */
  #waiting = [];

  /** @param {Cluster} cluster */
  constructor(cluster) {
    this.#cluster = cluster;
  }

  /**
   * @param {object} condition
   * @returns {Promise<boolean>}
   */
  isMet(condition) {
    if (!this.#waiting.length) void this.#sendSoon();
    return new Promise((resolve, reject) => this.#waiting.push({ condition, resolve, reject }));
  }

  async #sendSoon() {
    await afterInput();
    const checks = this.#waiting.splice(0);
    for (let i = 0; i < checks.length; i += CHECKS_MAX) void this.#send(checks.slice(i, i + CHECKS_MAX));
  }

  /**
   * Halves a batch that fails or is refused, until it has found the keys that are the cause.
   * @param {Check[]} checks
   */
  async #send(checks) {
    const isSingle = checks.length === 1;
    try {
      const compare = checks.map(({ condition }) => condition);
      const { succeeded = false } = await this.#cluster.call("/v3/kv/txn", { compare });
      if (succeeded || isSingle) return checks.forEach(({ resolve }) => resolve(succeeded));
    } catch (error) {
      const isDivisible = error instanceof Refused && !isSingle && !this.#cluster.members.isClosed;
      if (!isDivisible) return checks.forEach(({ reject }) => reject(error));
    }
    const half = checks.length >> 1;
    void this.#send(checks.slice(0, half));
    void this.#send(checks.slice(half));
  }
}

/**
 * Keeps a key under a lease. Each write compares the key's revision, so a delayed one overwrites no newer value.
 * @implements {Api}
 */
class Registration extends Repeater {
  #context;
  #name;
  #key;
  #ttl;
  /** The newest value, in base64. */
  #value;
  /** The value that a refused update leaves. */
  #acceptedValue;
  /** Whether the newest value still has to be written. */
  #isPending = true;
  /** The key's mod revision when it was last seen; 0 if it was missing. */
  #revision = "0";
  /** @type {Lease | undefined} */
  #lease;
  /** Whether the key was ever written under the current lease. */
  #isWritten = false;
  /** Whether the key belonged to another writer when it was last seen. */
  #isTaken = false;
  /** @type {Promise<unknown>} */
  #lastWrite = Promise.resolve();
  /** @type {Promise<void> | undefined} a write that has not begun, and so will take the newest value */
  #nextWrite;

  /**
   * @param {Context} context
   * @param {string} key without the namespace
   * @param {string} value
   * @param {number} ttl
   */
  constructor(context, key, value, ttl) {
    super();
    refuseKeptKey(context.cluster, key);
    this.#context = context;
    this.#name = key;
    this.#key = encode(context.cluster.settings.namespace + key);
    this.#ttl = ttl;
    this.#value = this.#acceptedValue = encode(value);
    context.cluster.keptKeys.add(this.#key);
  }

  async open() {
    await this.#writeSoon();
    void this.repeat("a registration", 1, () => this.#check());
  }

  /** @type {Api["update"]} */
  update = async (value, ...surplus) => {
    refuseSurplus("update", surplus);
    checkEntry(this.#name, value);
    await this.#context.cluster.backlog.admit(() => {
      this.#requireOpen();
      [this.#value, this.#isPending] = [encode(value), true];
      return this.#writeSoon();
    });
  };

  #requireOpen() {
    if (this.isClosed) throw new Refused(`the registration of key ${this.#name} is closed`);
  }

  /** Waits for the next renewal, and writes the key if it needs that. */
  async #check() {
    if (this.#isWritten) await this.#lease?.wait();
    if (this.isClosed) return;
    const mayBeIntact = this.#isWritten && !this.#isPending && this.#lease?.state() !== "lost";
    if (!mayBeIntact || !(await this.#context.checks.isMet(this.#unchanged))) await this.#writeSoon();
  }

  get #unchanged() {
    return { key: this.#key, target: "MOD", mod_revision: this.#revision };
  }

  /** Writes after the write that is in flight. Callers that wait together share one write. */
  #writeSoon() {
    if (!this.#nextWrite) {
      const write = (/** @type {number} */ seconds) => this.#write(clock() + seconds);
      const begin = () => {
        this.#nextWrite = undefined;
        return this.#context.cluster.inTurn(write);
      };
      this.#nextWrite = this.#lastWrite.then(begin);
      this.#lastWrite = this.#nextWrite.catch(() => {});
    }
    return this.#nextWrite;
  }

  /** @param {number} deadline */
  async #write(deadline) {
    for (let isDone = false; !isDone;) {
      this.#requireOpen();
      const lease =
        this.#lease?.isGranted && this.#lease.state() !== "lost" ? this.#lease : await this.#grant(deadline);
      this.#requireOpen();
      const value = this.#value;
      try {
        isDone = await this.#putIfUnchanged(lease, value, deadline);
      } catch (error) {
        if (isLeaseMissing(error)) {
          lease.end("its lease has ended");
          continue;
        }
        // A value that is too large must not keep the key from returning.
        if (error instanceof Refused && this.#value === value) this.#value = this.#acceptedValue;
        throw error;
      }
      if (isDone) [this.#acceptedValue, this.#isPending] = [value, this.#value !== value];
    }
  }

  /** @param {number} deadline */
  async #grant(deadline) {
    const { cluster, leases } = this.#context;
    this.#lease?.end("it was not granted");
    const lease = (this.#lease = new Lease(this.#ttl).start(leases));
    this.#isWritten = false;
    await lease.grant(cluster, deadline - clock());
    return lease;
  }

  /**
   * Returns false if the write must be repeated with the revision that it has found.
   * @param {Lease} lease
   * @param {string} value
   * @param {number} deadline
   */
  async #putIfUnchanged(lease, value, deadline) {
    const [key, id] = [this.#key, `${lease.id}`];
    const request = {
      compare: [this.#unchanged],
      success: [{ request_put: { key, value, lease: id } }],
      failure: [{ request_range: { key, keys_only: true } }],
    };
    // A key that another instance has written stays: the two would overwrite each other for ever.
    if (this.#isWritten && this.#isTaken) request.success = [];
    const answer = await this.#context.cluster.request("/v3/kv/txn", request, deadline - clock());
    if (!answer.succeeded) {
      const stored = answer.responses?.[0]?.response_range?.kvs?.[0];
      [this.#revision, this.#isTaken] = [stored?.mod_revision ?? "0", Boolean(stored) && stored?.lease !== id];
      return this.#isWritten && this.#isTaken;
    }
    if (request.success.length) {
      [this.#revision, this.#isWritten, this.#isTaken] = [answer.header?.revision ?? "0", true, false];
    }
    return true;
  }

  /**
   * @override
   * @param {unknown} [ignored]
   */
  async close(ignored) {
    refuseOptions("close", ignored);
    const { cluster } = this.#context;
    if (!this.isClosed) cluster.keptKeys.delete(this.#key);
    const lease = this.isClosed ? undefined : this.#lease;
    this.isClosed = true;
    lease?.end("it was closed");
    if (lease) await cluster.revoke(lease.id, SILENCE_SECONDS).catch(() => {});
    await super.close();
  }
}

module.exports = { KeyChecks, refuseKeptKey, Registration };
