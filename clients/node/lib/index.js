// Implements the API that index.d.ts describes.
"use strict";
const { checkName, checkOptions, optionsAndWork } = require("./arguments.js");
const { Cluster, decode, encode } = require("./cluster.js");
const { HandOver, LeaseholdError, LockLost, NotAcquired, Refused, StaleSnapshot, Unavailable } = require("./errors.js");
const { Hold } = require("./hold.js");
const { PlainLease } = require("./keys.js");
const { Leadership } = require("./leadership.js");
const { Lease, Leases, millis, wholeSeconds } = require("./leases.js");
const { os } = require("./node.js");
const { Queues } = require("./queue.js");
const { runName } = require("./schedule.js");
const { scopeOf } = require("./scopes.js");
const { Settings } = require("./settings.js");
const { clock, requireRealTimers, Signal } = require("./time.js");
const { findHolder, valuesOf, leaderOf, Registration, View } = require("./views.js");

/**
 * @typedef {import("../index.js").Client} Api
 * @typedef {import("./guard.js").Guard} Guard
 */

/** @type {typeof import("../index.js").connect} */
async function connect(endpoints, options = {}) {
  requireRealTimers();
  const cluster = new Cluster(new Settings(endpoints, options));
  try {
    await cluster.connect();
  } catch (error) {
    cluster.close();
    throw error;
  }
  return new Client(cluster);
}

/**
 * Returns the part of a request that only a candidate has.
 * @param {string} value
 * @param {number} [priority]
 * @param {number} [priorityAfter]
 */
function candidateFields(value, priority = 0, priorityAfter) {
  if (!Number.isInteger(priority) || priority < 0) throw new RangeError(`priority must be 0 or more: ${priority}`);
  return { value: encode(value), priority, priority_after_millis: millis(priorityAfter) };
}

/** @implements {Api} */
class Client {
  #cluster;
  #queues;
  /** @type {Set<Guard>} of all holds and plain leases, except those of leaderships */
  #guards = new Set();
  /** @type {Set<Leadership>} */
  #leaderships = new Set();
  #released = new Signal();
  /** @type {Set<{close(): Promise<void>}>} */
  #opened = new Set();
  /** @type {Promise<void> | undefined} */
  #closing;

  /** @param {Cluster} cluster */
  constructor(cluster) {
    this.#cluster = cluster;
    this.#queues = new Queues(cluster, new Leases(cluster));
  }

  /**
   * @template T
   * @param {string} name
   * @param {import("../index.js").OptionsAndWork<import("../index.js").LockOptions, Hold, T>} rest
   * @returns {Promise<T>}
   */
  withLock = async (name, ...rest) => {
    const [options, work] = optionsAndWork(rest);
    const hold = await this.#hold("EXCLUSIVE", name, options);
    return hold.guard.use(() => work(hold));
  };

  /** @type {Api["lead"]} */
  lead = (name, ...rest) => {
    const [options, work] = optionsAndWork(rest);
    checkOptions(options, ["value", "ttl", "priority", "priorityAfter"]);
    const { value = this.#cluster.settings.name || `process ${process.pid} on ${os.hostname()}` } = options;
    checkName(value, "the value of a candidate");
    const fields = candidateFields(value, options.priority, options.priorityAfter);
    const request = { ...this.#request("CANDIDATE", name, options.ttl, Infinity), ...fields };
    const newHold = () => new Hold(this.#queues, name, request);
    const leadership = new Leadership(this.#cluster.members, { name, ttl: request.ttl, newHold, work });
    this.#leaderships.add(leadership);
    void leadership.then(() => this.#leaderships.delete(leadership));
    return leadership;
  };

  /** @type {Api["lease"]} */
  lease = async (ttl) => {
    this.#requireOpen();
    /** @type {PlainLease} */
    const lease = new PlainLease(this.#queues, wholeSeconds(ttl), () => this.#forget(lease.guard));
    await this.#track(lease.guard, lease.grant());
    return lease;
  };

  /** @type {Api["get"]} */
  get = async (key) => {
    checkName(key, "a key");
    // The work of a leader may read and save its state while the close waits for it.
    if (!this.#leaderships.size) this.#requireOpen();
    const request = { key: encode(this.#cluster.settings.namespace + key) };
    const stored = (await this.#cluster.call("/v3/kv/range", request)).kvs?.[0];
    return stored ? decode(stored.value) : null;
  };

  /** @type {Api["view"]} */
  view = async (prefix) => {
    this.#requireOpen();
    if (typeof prefix !== "string") throw new TypeError("a prefix must be a string");
    const { namespace } = this.#cluster.settings;
    return this.#open(new View(this.#cluster, namespace + prefix, (entries) => valuesOf(entries, prefix)));
  };

  /** @type {Api["lock"]} */
  lock = (name, options) => this.#hold("EXCLUSIVE", name, options);

  /** @type {Api["tryLock"]} */
  tryLock = async (name, options = {}) => {
    checkOptions(options, ["ttl", "maxHold"]);
    return this.lock(name, { ...options, wait: 0 }).catch((error) => {
      if (error instanceof NotAcquired) return null;
      throw error;
    });
  };

  /** @type {Api["readLock"]} */
  readLock = (name, options) => this.#hold("READ", name, options);

  /** @type {Api["writeLock"]} */
  writeLock = (name, options) => this.#hold("WRITE", name, options);

  /** @type {Api["semaphore"]} */
  semaphore = async (name, permits, options) => {
    if (!Number.isInteger(permits) || permits < 1) throw new RangeError(`permits must be 1 or more: ${permits}`);
    return this.#hold("PERMIT", name, options, { permits });
  };

  /** @type {Api["campaign"]} */
  campaign = async (name, value, options = {}) => {
    checkOptions(options, ["ttl", "wait", "maxHold", "signal", "priority", "priorityAfter"]);
    const { priority, priorityAfter, ...rest } = options;
    return this.#hold("CANDIDATE", name, rest, candidateFields(value, priority, priorityAfter));
  };

  /** @type {Api["handOver"]} */
  handOver = async (name, options = {}) => {
    checkOptions(options, ["reason", "to", "within", "token"]);
    const { reason, to, within } = options;
    const request = { name: encode(this.#key(name)), reason, to, within_millis: millis(within) };
    // The call may be repeated, and must not hit the next holder then.
    const token = options.token || (await this.holder(name))?.token;
    if (!token) throw new Refused(`lock ${name} is not held`);
    const answer = await this.#cluster.call("/leasehold/v1/locks/hand-over", { ...request, token: `${token}` });
    return answer.is_told ?? false;
  };

  /** @type {Api["holder"]} */
  holder = async (name) => findHolder(this.#cluster, `${this.#key(name)}/`);

  /** @type {Api["observe"]} */
  observe = async (name) => this.#open(new View(this.#cluster, `${this.#key(name)}/`, leaderOf));

  /** @type {Api["discover"]} */
  discover = async (service) => this.#open(new View(this.#cluster, this.#servicePrefix(service), valuesOf));

  /** @type {Api["register"]} */
  register = async (service, instance, value, options = {}) => {
    checkOptions(options, ["ttl"]);
    if (typeof instance !== "string" || !instance) throw new TypeError("an instance needs a name");
    const [key, ttl] = [this.#servicePrefix(service) + instance, wholeSeconds(options.ttl)];
    return this.#open(new Registration(this.#cluster, () => new Lease(ttl).start(this.#queues.leases), key, value));
  };

  close = async () => {
    this.#closing ??= this.#close();
    // A leader's work cannot wait for its own end.
    if (![...this.#leaderships].some(scopeOf)) await this.#closing;
  };

  [Symbol.asyncDispose] = this.close;

  /** Releases all locks. One that still guards work is left to expire, so that no successor starts beside it. */
  async #close() {
    const deadline = clock() + 1;
    for (const leadership of this.#leaderships) void leadership.close();
    for (const guard of this.#guards) guard.lose("the client is closed");
    const released = [...this.#guards].filter((guard) => !guard.uses).map((guard) => guard.release());
    await Promise.all([...released, ...this.#leaderships, ...Array.from(this.#opened, (opened) => opened.close())]);
    while (this.#guards.size && clock() < deadline) await this.#released.wait(deadline - clock());
    this.#queues.leases.close();
    this.#cluster.close();
  }

  #requireOpen() {
    if (this.#closing) throw new Refused("the client is closed");
  }

  /** @param {string} name */
  #key(name) {
    this.#requireOpen();
    checkName(name);
    return this.#cluster.settings.namespace + name;
  }

  /** @param {string} service */
  #servicePrefix(service) {
    if (!service || service.includes("/")) throw new TypeError(`a service needs a name without a slash: "${service}"`);
    return this.#key(`services/${service}/`);
  }

  /**
   * @param {import("./queue.js").Mode} mode
   * @param {string} name
   * @param {import("../index.js").LockOptions} options
   * @param {{value?: string, permits?: number}} fields
   */
  async #hold(mode, name, options = {}, fields = {}) {
    checkOptions(options, ["ttl", "wait", "maxHold", "signal"]);
    const { ttl, wait = Infinity, maxHold = Infinity, signal } = options;
    if (typeof wait !== "number" || !(wait >= 0)) throw new RangeError(`wait must be 0 or more seconds: ${wait}`);
    if (typeof maxHold !== "number" || !(maxHold > 0))
      throw new RangeError(`maxHold must be more than 0 seconds: ${maxHold}`);
    signal?.throwIfAborted();
    const request = { ...this.#request(mode, name, ttl, wait), ...fields };
    /** @type {Hold} */
    const hold = new Hold(this.#queues, name, request, () => this.#forget(hold.guard));
    await this.#track(hold.guard, hold.acquire(wait, signal, maxHold));
    return hold;
  }

  /**
   * @param {import("./queue.js").Mode} mode
   * @param {string} name
   * @param {number | undefined} ttl
   * @param {number} wait
   */
  #request(mode, name, ttl, wait) {
    const holder = this.#cluster.settings.name;
    const value = encode(holder && `${new Date().toISOString()} ${holder}`);
    return { mode, name: this.#key(name), ttl: wholeSeconds(ttl), wait_millis: wait ? -1 : 0, value, permits: 0 };
  }

  /**
   * Remembers a guard for the close, and releases it if its lock or lease is not granted.
   * @param {Guard} guard
   * @param {Promise<void>} granted
   */
  async #track(guard, granted) {
    this.#guards.add(guard);
    try {
      await granted;
    } catch (error) {
      void guard.release();
      throw error;
    }
  }

  /** @param {Guard} guard */
  #forget(guard) {
    this.#guards.delete(guard);
    this.#released.notify();
  }

  /**
   * @template {Registration | View<unknown>} T
   * @param {T} opened
   */
  async #open(opened) {
    this.#opened.add(opened);
    opened.ended = () => void this.#opened.delete(opened);
    try {
      await opened.open();
    } catch (error) {
      void opened.close();
      throw error;
    }
    return opened;
  }
}

module.exports = {
  connect,
  runName,
  HandOver,
  LeaseholdError,
  LockLost,
  NotAcquired,
  Refused,
  StaleSnapshot,
  Unavailable,
};
