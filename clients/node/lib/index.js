// Implements the API that index.d.ts describes.
"use strict";
const {
  checkEntry,
  checkInterpolation,
  checkName,
  checkOptions,
  checkPrefix,
  checkReadEntry,
  optionsAndWork,
  refuseSurplus,
  timeoutOf,
} = require("./arguments.js");
const { SILENCE_SECONDS } = require("./attempts.js");
const { encode } = require("./bytes.js");
const { Cluster } = require("./cluster.js");
const { millis, ttlSeconds } = require("./durations.js");
const {
  HandOver,
  LeaseholdError,
  LockLost,
  NotAcquired,
  OutcomeUnknown,
  Refused,
  StaleSnapshot,
  Unavailable,
} = require("./errors.js");
const { askToHandOver, breakLock, findHolder, listHeldLocks } = require("./held-locks.js");
const { Hold } = require("./hold.js");
const { Holds, inLockOrder } = require("./holds.js");
const { KeyChecks, Registration } = require("./kept-keys.js");
const { PlainLease } = require("./keys.js");
const { Leadership } = require("./leadership.js");
const { CLOSED, Leases } = require("./leases.js");
const { candidateFields, lockOptions, requireNoTransaction } = require("./lock-options.js");
const { os } = require("./node.js");
const { Queues } = require("./queue.js");
const { readEntry, readValues } = require("./reads.js");
const { runName } = require("./schedule.js");
const { reportStops, requireNoStop, scopeOf, unlessStopped, warnIfStopped } = require("./scopes.js");
const { Settings } = require("./settings.js");
const { Leader, Values } = require("./snapshots.js");
const { clock, keepProcess, requireRealTimers, Signal, within } = require("./time.js");
const { View } = require("./views.js");
const { Write } = require("./writes.js");

/**
 * @typedef {import("../index.js").Client} Api
 * @typedef {import("./guard.js").Guard} Guard
 */

// How long a close waits for work other than that of lead.
const WORK_SECONDS = 1;

// Even after its timeout, a close waits this long to release the locks and leases that no work uses.
const RELEASE_SECONDS_MIN = 0.25;

// After the close, work keeps its renewals for this long.
const GRACE_SECONDS = 60;

// How often a closed client checks for the end of work that releases nothing, such as a run outside withLock.
const GRACE_CHECK_SECONDS = 0.1;

/** @type {typeof import("../index.js").connect} */
async function connect(endpoints, options = {}, ...surplus) {
  refuseSurplus("connect", surplus);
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

/** @param {string} service */
function servicePrefix(service) {
  if (!service || service.includes("/")) throw new TypeError(`a service needs a name without a slash: "${service}"`);
  return `services/${service}/`;
}

/** @implements {Api} */
class Client {
  #cluster;
  #queues;
  #keyChecks;
  /** @type {Set<Guard>} of all holds and plain leases */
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
    this.#keyChecks = new KeyChecks(cluster);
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

  /**
   * @template T
   * @param {Iterable<string>} names
   * @param {import("../index.js").OptionsAndWork<import("../index.js").LockOptions, Holds, T>} rest
   * @returns {Promise<T>}
   */
  withLocks = async (names, ...rest) => {
    const [options, work] = optionsAndWork(rest);
    const { ttl, wait, maxHold, signal, guardsDatabase } = lockOptions(options);
    const ordered = inLockOrder(names);
    warnIfStopped(`lock ${ordered[0]}`);
    await requireNoStop();
    if (guardsDatabase) requireNoTransaction(ordered.join(", "));
    /** @param {string} name */
    const newHold = (name) => this.#newHold(name, this.#request("EXCLUSIVE", name, ttl, wait), guardsDatabase);
    /** @type {Holds} */
    const holds = new Holds(this.#cluster, ordered, newHold, () => this.#forget(holds.guard));
    // Added before its locks, so that a close stops the group before the work can see a stopped lock.
    this.#guards.add(holds.guard);
    await this.#take(holds.guard, () => holds.acquire(wait, signal, maxHold));
    return holds.run(work);
  };

  /** @type {Api["lead"]} */
  lead = (name, ...rest) => {
    const [options, work] = optionsAndWork(rest);
    checkOptions(options, ["value", "ttl", "priority", "priorityAfter"]);
    const { value = this.#cluster.settings.name || `process ${process.pid} on ${os.hostname()}` } = options;
    checkName(value, "the value of a candidate");
    const fields = candidateFields(value, options.priority, options.priorityAfter);
    const request = { ...this.#request("CANDIDATE", name, ttlSeconds(options.ttl), Infinity), ...fields };
    const newHold = () => this.#newHold(name, request);
    const leadership = new Leadership(this.#cluster.members, { name, ttl: request.ttl, newHold, work });
    this.#leaderships.add(leadership);
    void leadership.ended.then(() => this.#leaderships.delete(leadership));
    return leadership;
  };

  /** @type {Api["lease"]} */
  lease = async (ttl, ...surplus) => {
    refuseSurplus("lease", surplus);
    warnIfStopped("the lease");
    this.#requireOpen();
    /** @type {PlainLease} */
    const lease = new PlainLease(this.#queues, ttlSeconds(ttl), () => this.#forget(lease.guard));
    this.#guards.add(lease.guard);
    await this.#take(lease.guard, () => lease.grant());
    return lease;
  };

  /** @type {Api["get"]} */
  get = async (key, ...surplus) => {
    refuseSurplus("get", surplus);
    return (await this.getEntry(key))?.value ?? null;
  };

  /** @type {Api["getEntry"]} */
  getEntry = async (key, ...surplus) => {
    refuseSurplus("getEntry", surplus);
    checkName(key, "a key");
    return this.#callForKeys((cluster) => readEntry(cluster, key));
  };

  /** @type {Api["getPrefix"]} */
  getPrefix = async (prefix, ...surplus) => {
    refuseSurplus("getPrefix", surplus);
    checkPrefix(prefix);
    return this.#callForKeys((cluster) => readValues(cluster, prefix));
  };

  /** @type {Api["put"]} */
  put = async (key, value, options, ...surplus) => {
    refuseSurplus("put", surplus);
    await this.#callForKeys((cluster) => new Write(cluster, key).put(value, options));
  };

  /** @type {Api["putIfMissing"]} */
  putIfMissing = async (key, value, options, ...surplus) => {
    refuseSurplus("putIfMissing", surplus);
    return this.#callForKeys((cluster) => new Write(cluster, key, 0n).put(value, options));
  };

  /** @type {Api["putIfUnchanged"]} */
  putIfUnchanged = async (entry, value, options, ...surplus) => {
    refuseSurplus("putIfUnchanged", surplus);
    checkReadEntry(entry);
    return this.#callForKeys((cluster) => new Write(cluster, entry.key, entry.revision).put(value, options));
  };

  /** @type {Api["delete"]} */
  delete = async (key, ...surplus) => {
    refuseSurplus("delete", surplus);
    checkName(key, "a key");
    return this.#callForKeys((cluster) => new Write(cluster, key).delete());
  };

  /** @type {Api["deleteIfUnchanged"]} */
  deleteIfUnchanged = async (entry, ...surplus) => {
    refuseSurplus("deleteIfUnchanged", surplus);
    checkReadEntry(entry);
    return this.#callForKeys((cluster) => new Write(cluster, entry.key, entry.revision).delete());
  };

  /** @type {Api["view"]} */
  view = async (prefix, ...surplus) => {
    refuseSurplus("view", surplus);
    this.#requireOpen();
    checkPrefix(prefix);
    const { namespace } = this.#cluster.settings;
    return this.#open(new View(this.#cluster, namespace + prefix, new Values(namespace + prefix, prefix)));
  };

  /** @type {Api["lock"]} */
  lock = async (name, options, ...surplus) => {
    refuseSurplus("lock", surplus);
    return this.#hold("EXCLUSIVE", name, options);
  };

  /** @type {Api["tryLock"]} */
  tryLock = async (name, options = {}, ...surplus) => {
    refuseSurplus("tryLock", surplus);
    checkOptions(options, ["ttl", "maxHold", "guardsDatabase"]);
    return this.lock(name, { ...options, wait: 0 }).catch((error) => {
      if (error instanceof NotAcquired) return null;
      throw error;
    });
  };

  /** @type {Api["readLock"]} */
  readLock = async (name, options, ...surplus) => {
    refuseSurplus("readLock", surplus);
    return this.#hold("READ", name, options);
  };

  /** @type {Api["writeLock"]} */
  writeLock = async (name, options, ...surplus) => {
    refuseSurplus("writeLock", surplus);
    return this.#hold("WRITE", name, options);
  };

  /** @type {Api["semaphore"]} */
  semaphore = async (name, permits, options, ...surplus) => {
    refuseSurplus("semaphore", surplus);
    if (!Number.isInteger(permits) || permits < 1) throw new RangeError(`permits must be 1 or more: ${permits}`);
    return this.#hold("PERMIT", name, options, { permits });
  };

  /** @type {Api["campaign"]} */
  campaign = async (name, value, options = {}, ...surplus) => {
    refuseSurplus("campaign", surplus);
    checkOptions(options, ["ttl", "wait", "maxHold", "signal", "guardsDatabase", "priority", "priorityAfter"]);
    const { priority, priorityAfter, ...rest } = options;
    return this.#hold("CANDIDATE", name, rest, candidateFields(value, priority, priorityAfter));
  };

  /** @type {Api["handOver"]} */
  handOver = async (name, options = {}, ...surplus) => {
    refuseSurplus("handOver", surplus);
    checkOptions(options, ["reason", "to", "within", "token"]);
    const { reason, to, within } = options;
    const lock = this.#key(name);
    const request = { reason, to, within_millis: millis(within) };
    return this.#call((cluster) => askToHandOver(cluster, name, lock, request, options.token));
  };

  /** @type {Api["holder"]} */
  holder = async (name, ...surplus) => {
    refuseSurplus("holder", surplus);
    return this.#call((cluster) => findHolder(cluster, this.#key(name)));
  };

  /** @type {Api["heldLocks"]} */
  heldLocks = async (prefix = "", ...surplus) => {
    refuseSurplus("heldLocks", surplus);
    this.#requireOpen();
    checkPrefix(prefix);
    return this.#call((cluster) => listHeldLocks(cluster, prefix));
  };

  /** @type {Api["breakLock"]} */
  breakLock = async (name, ...surplus) => {
    refuseSurplus("breakLock", surplus);
    return this.#call((cluster) => breakLock(cluster, this.#key(name)));
  };

  /** @type {Api["observe"]} */
  observe = async (name, ...surplus) => {
    refuseSurplus("observe", surplus);
    const prefix = `${this.#key(name)}/`;
    return this.#open(new View(this.#cluster, prefix, new Leader(prefix)));
  };

  /** @type {Api["discover"]} */
  discover = async (service, ...surplus) => {
    refuseSurplus("discover", surplus);
    const prefix = this.#key(servicePrefix(service));
    return this.#open(new View(this.#cluster, prefix, new Values(prefix, "")));
  };

  /** @type {Api["register"]} */
  register = async (service, instance, value, options, ...surplus) => {
    refuseSurplus("register", surplus);
    if (typeof instance !== "string" || !instance) throw new TypeError("an instance needs a name");
    return this.keepKey(servicePrefix(service) + instance, value, options);
  };

  /** @type {Api["instances"]} */
  instances = async (service, ...surplus) => {
    refuseSurplus("instances", surplus);
    return this.#callForKeys((cluster) => readValues(cluster, servicePrefix(service), ""));
  };

  /** @type {Api["keepKey"]} */
  keepKey = async (key, value, options = {}, ...surplus) => {
    refuseSurplus("keepKey", surplus);
    checkEntry(key, value);
    checkOptions(options, ["ttl"]);
    const ttl = ttlSeconds(options.ttl);
    this.#requireOpen();
    const { leases } = this.#queues;
    return this.#open(new Registration({ cluster: this.#cluster, leases, checks: this.#keyChecks }, key, value, ttl));
  };

  close = async (options = {}) => {
    const timeout = timeoutOf(options);
    const leaderships = [...this.#leaderships];
    for (const leadership of leaderships) void leadership.close({ timeout });
    // A leader's work cannot wait for its own end.
    const others = leaderships.filter((leadership) => !scopeOf(leadership));
    this.#closing ??= this.#close(others);
    if (others.length < leaderships.length) return;
    const closed = Promise.all([this.#closing, ...leaderships]).then(() => {});
    const limit = Math.max(timeout, RELEASE_SECONDS_MIN);
    await (limit < Infinity ? within(limit, closed, () => {}) : closed).finally(keepProcess());
  };

  [Symbol.asyncDispose] = this.close;

  /**
   * Stops all work, and ends everything that guards none. The renewals go on for the remaining work.
   * @param {Leadership[]} awaited
   */
  async #close(awaited) {
    const deadline = clock() + WORK_SECONDS;
    const guards = new Set(this.#guards);
    for (const guard of guards) guard.stopForClose();
    const ended = Promise.all(Array.from(this.#opened, (opened) => opened.close()));
    await Promise.all([this.#releaseIdle(guards), ended, ...awaited]);
    await this.#cluster.revokes.drain(SILENCE_SECONDS);
    await within(deadline - clock(), this.#outlast(guards), () => {});
  }

  /**
   * Releases each guard when its work has ended, and then disconnects. One whose work takes too long is left to expire.
   * @param {Set<Guard>} guards
   */
  async #outlast(guards) {
    const deadline = clock() + GRACE_SECONDS;
    this.#queues.standby.endAt(deadline);
    this.#cluster.members.connector.allowExit();
    await this.#releaseIdle(guards);
    while (guards.size && clock() < deadline) {
      await this.#released.wait(GRACE_CHECK_SECONDS);
      await this.#releaseIdle(guards);
    }
    this.#queues.leases.close();
    this.#queues.standby.close();
    this.#cluster.close();
  }

  /** @param {Set<Guard>} guards keeps those that still guard work */
  async #releaseIdle(guards) {
    const idle = [...guards].filter((guard) => !guard.guardsWork);
    for (const guard of idle) {
      guards.delete(guard);
      guard.lose(CLOSED);
    }
    await Promise.all(idle.map((guard) => guard.release()));
  }

  #requireOpen() {
    if (this.#closing) throw reportStops() ?? new Refused(CLOSED);
  }

  /** @param {string} name */
  #key(name) {
    this.#requireOpen();
    checkName(name);
    return this.#cluster.settings.namespace + name;
  }

  /**
   * Runs a call of the program, unless the client's queue is full.
   * @template T
   * @param {(cluster: Cluster) => Promise<T>} call
   */
  #call(call) {
    return this.#cluster.backlog.admit(() => call(this.#cluster));
  }

  /**
   * @template T
   * @param {(cluster: Cluster) => Promise<T>} call
   */
  #callForKeys(call) {
    if (this.#closing && !this.#hasWork()) this.#requireOpen();
    return this.#call(call);
  }

  /** Work may read and save its state after the close. */
  #hasWork() {
    for (const guard of this.#guards) if (guard.guardsWork) return true;
    return false;
  }

  /**
   * @param {import("./queue.js").Mode} mode
   * @param {string} name
   * @param {import("../index.js").LockOptions} options
   * @param {{value?: string, permits?: number}} fields
   */
  async #hold(mode, name, options = {}, fields = {}) {
    const { ttl, wait, maxHold, signal, guardsDatabase } = lockOptions(options);
    warnIfStopped(`lock ${name}`);
    // Stopped work gets its LockLost before a request is sent, and in place of the error of a closed client.
    await requireNoStop();
    const request = { ...this.#request(mode, name, ttl, wait), ...fields };
    if (guardsDatabase && mode !== "PERMIT" && mode !== "CANDIDATE") requireNoTransaction(name);
    const hold = this.#newHold(name, request, guardsDatabase);
    await this.#take(hold.guard, () => hold.acquire(wait, signal, maxHold));
    return hold;
  }

  /**
   * @param {string} name
   * @param {import("./queue.js").Request} request
   */
  #newHold(name, request, guardsDatabase = true) {
    /** @type {Hold} */
    const hold = new Hold(this.#queues, name, request, () => this.#forget(hold.guard));
    hold.guardsDatabase = guardsDatabase;
    this.#guards.add(hold.guard);
    return hold;
  }

  /**
   * @param {import("./queue.js").Mode} mode
   * @param {string} name
   * @param {number} ttl
   * @param {number} wait
   */
  #request(mode, name, ttl, wait) {
    const key = this.#key(name);
    checkInterpolation(name);
    const holder = this.#cluster.settings.name;
    const value = encode(holder && `${new Date().toISOString()} ${holder}`);
    return { mode, name: key, ttl, wait_millis: wait ? -1 : 0, value, permits: 0 };
  }

  /**
   * Waits for a lock or lease, and releases its guard if that fails.
   * @param {Guard} guard
   * @param {() => Promise<void>} wait
   */
  async #take(guard, wait) {
    try {
      await unlessStopped(wait);
    } catch (error) {
      if (this.#closing) reportStops();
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
      await this.#call(() => (opened instanceof View ? unlessStopped(() => opened.open()) : opened.open()));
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
  OutcomeUnknown,
  Refused,
  StaleSnapshot,
  Unavailable,
};
