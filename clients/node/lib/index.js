// Implements the API that index.d.ts describes.
"use strict";
const { Cluster, encode } = require("./cluster.js");
const { HandOver, LeaseholdError, LockLost, NotAcquired, Refused, StaleSnapshot, Unavailable } = require("./errors.js");
const { Hold } = require("./hold.js");
const { Lease, Leases, millis, wholeSeconds } = require("./leases.js");
const { Queues } = require("./queue.js");
const { runName } = require("./runs.js");
const { checkOptions, Settings } = require("./settings.js");
const { clock, requireRealTimers, Signal } = require("./time.js");
const { findHolder, instancesOf, leaderOf, Registration, View } = require("./views.js");

/** @typedef {import("../index.js").Client} Api */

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

/** @implements {Api} */
class Client {
  #cluster;
  #queues;
  /** @type {Set<Hold>} */
  #holds = new Set();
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

  /** @type {Api["withLock"]} */
  withLock = async (name, options, work) => (await this.lock(name, options)).run(work);

  /** @type {Api["lock"]} */
  lock = (name, options) => this.#hold("EXCLUSIVE", name, options);

  /** @type {Api["tryLock"]} */
  tryLock = async (name, options = {}) => {
    checkOptions(options, ["ttl"]);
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
    checkOptions(options, ["ttl", "wait", "signal", "priority", "priorityAfter"]);
    const { priority = 0, priorityAfter, ...rest } = options;
    if (!Number.isInteger(priority) || priority < 0) throw new RangeError(`priority must be 0 or more: ${priority}`);
    const fields = { value: encode(value), priority, priority_after_millis: millis(priorityAfter) };
    return this.#hold("CANDIDATE", name, rest, fields);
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
  discover = async (service) => this.#open(new View(this.#cluster, this.#servicePrefix(service), instancesOf));

  /** @type {Api["register"]} */
  register = async (service, instance, value, options = {}) => {
    checkOptions(options, ["ttl"]);
    if (typeof instance !== "string" || !instance) throw new TypeError("an instance needs a name");
    const [key, ttl] = [this.#servicePrefix(service) + instance, wholeSeconds(options.ttl)];
    return this.#open(new Registration(this.#cluster, () => new Lease(ttl).start(this.#queues.leases), key, value));
  };

  close = () => (this.#closing ??= this.#close());

  [Symbol.asyncDispose] = this.close;

  /** Releases all locks. One that still guards work is left to expire, so that no successor starts beside it. */
  async #close() {
    const deadline = clock() + 1;
    for (const hold of this.#holds) hold.lose("the client is closed");
    const released = [...this.#holds].filter((hold) => !hold.uses).map((hold) => hold.release());
    await Promise.all([...released, ...Array.from(this.#opened, (opened) => opened.close())]);
    while (this.#holds.size && clock() < deadline) await this.#released.wait(deadline - clock());
    this.#queues.leases.close();
    this.#cluster.close();
  }

  /** @param {string} name */
  #key(name) {
    if (this.#closing) throw new Refused("the client is closed");
    if (typeof name !== "string" || !name) throw new TypeError("a name must be a string that is not empty");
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
    checkOptions(options, ["ttl", "wait", "signal"]);
    const { ttl, wait = Infinity, signal } = options;
    if (typeof wait !== "number" || !(wait >= 0)) throw new RangeError(`wait must be 0 or more seconds: ${wait}`);
    signal?.throwIfAborted();
    const holder = this.#cluster.settings.name;
    const value = encode(holder && `${new Date().toISOString()} ${holder}`);
    const request = { mode, name: this.#key(name), ttl: wholeSeconds(ttl), wait_millis: wait ? -1 : 0 };
    const hold = new Hold(this.#queues, name, { ...request, value, permits: 0, ...fields }, () => {
      this.#holds.delete(hold);
      this.#released.notify();
    });
    this.#holds.add(hold);
    try {
      await hold.acquire(wait, signal);
    } catch (error) {
      void hold.release();
      throw error;
    }
    return hold;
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
