// Acquires several locks in the order that all clients share, and combines their stops.
"use strict";
const { checkInterpolation, checkName, optionsAndWork } = require("./arguments.js");
const { NotAcquired, Refused } = require("./errors.js");
const { Fence } = require("./fence.js");
const { Guard } = require("./guard.js");
const { CLOSED, Lease, RELEASED } = require("./leases.js");
const { Meter } = require("./metrics.js");
const { scopeOf } = require("./scopes.js");
const { clock } = require("./time.js");
const { Transaction } = require("./transaction.js");

// All clients have this limit, because each check of one lock reads the state of all locks in its group.
const LOCKS_MAX = 256;

/**
 * @typedef {import("../index.js").Holds} Api
 * @typedef {import("./hold.js").Hold} Hold
 */

/**
 * Returns the names without duplicates, in the order of their UTF-8 bytes.
 * @param {Iterable<string>} names
 */
function inLockOrder(names) {
  if (typeof names === "string" || names instanceof String || !names?.[Symbol.iterator])
    throw new TypeError("withLocks needs an array of names; for one lock, call withLock");
  const unique = [...new Set(names)];
  if (!unique.length) throw new RangeError("withLocks needs at least one name");
  if (unique.length > LOCKS_MAX) throw new RangeError(`withLocks takes at most ${LOCKS_MAX} names`);
  for (const name of unique) {
    // Two such names can have the same bytes, and the call would then wait for itself.
    if (/\p{Surrogate}/u.test(name)) throw new TypeError(`a name is not valid Unicode: ${JSON.stringify(name)}`);
    checkName(name);
    checkInterpolation(name);
  }
  return unique.sort((a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b)));
}

/**
 * Holds several locks as one. It has no lease of its own, and is as safe as its least safe lock.
 * @implements {Api}
 */
class Holds {
  #cluster;
  #names;
  #newHold;
  #title;
  /** @type {Hold[]} */
  #parts = [];

  /**
   * @param {import("./cluster.js").Cluster} cluster
   * @param {string[]} names in lock order
   * @param {(name: string) => Hold} newHold
   * @param {() => void} ended runs after the release
   */
  constructor(cluster, names, newHold, ended) {
    this.#cluster = cluster;
    this.#names = names;
    this.#newHold = newHold;
    this.#title = `the group of locks ${names.join(", ")}`;
    const beforeFirstLock = new Lease(1);
    /** @type {Guard} */
    this.guard = new Guard({
      title: () => this.#unsafePart?.guard.title ?? this.#title,
      locks: () => this.#parts.flatMap((part) => part.guard.locks),
      lease: () => (this.#unsafePart ?? this.#parts[0])?.entry.lease ?? beforeFirstLock,
      risks: () => this.#parts.reduce((sum, part) => sum + part.guard.risks, 0),
      leave: () => this.#releaseParts().finally(ended),
    });
    // Each lock keeps the process alive by itself.
    this.guard.allowExit();
  }

  get #unsafePart() {
    const unsafe = this.#parts.filter((part) => part.guard.state !== "alive");
    return unsafe.find((part) => part.guard.state === "lost") ?? unsafe[0];
  }

  /** Work with one hold may outlast the group, and then needs none of the locks that were released. */
  get #requiredParts() {
    return this.guard.isReleased ? this.#parts.filter((part) => part.entry.lease.loss !== RELEASED) : this.#parts;
  }

  /**
   * Waits for all locks. If this fails, the caller must release.
   * @param {number} wait
   * @param {AbortSignal | undefined} signal
   * @param {number} maxHold
   */
  async acquire(wait, signal, maxHold) {
    const meter = new Meter(this.#cluster.settings.onLock);
    const takeAll = async () => {
      while (!(await this.#takeAll(wait, signal, meter.begun))) this.#beginAgain(wait, meter.begun);
    };
    try {
      await meter.waiting(this.#names, takeAll());
    } catch (error) {
      // The caller's next try must not find these locks taken. An outage must not extend the wait, however.
      if (error instanceof NotAcquired && !this.#cluster.members.isFailing) await this.guard.release();
      throw error;
    }
    for (const part of this.#parts) {
      part.onRisk = () => this.#deliverStop();
      part.group = () => this.#requiredParts;
      part.beginHold(meter, maxHold);
    }
  }

  /**
   * Returns whether all locks are held and alive. Returns false as soon as one is lost.
   * @param {number} wait
   * @param {AbortSignal | undefined} signal
   * @param {number} begun
   */
  async #takeAll(wait, signal, begun) {
    /** @type {Promise<void>} */
    let firstLoss = new Promise(() => {});
    for (const name of this.#names) {
      const part = this.#newHold(name);
      // The group counts as one use, so that the last work with this hold releases it.
      part.guard.uses++;
      this.#parts.push(part);
      const isHeld = await Promise.race([part.waitUntilHeld(wait, signal, begun).then(() => true), firstLoss]);
      if (this.guard.isReleased) throw new Refused(CLOSED);
      if (!isHeld) return false;
      firstLoss = Promise.race([firstLoss, part.waitUntilLost()]);
    }
    return !this.#unsafePart;
  }

  /**
   * @param {number} wait
   * @param {number} begun
   */
  #beginAgain(wait, begun) {
    if (this.guard.isReleased) throw new Refused(CLOSED);
    if (clock() >= begun + wait) {
      if (this.#cluster.members.isFailing) this.#cluster.giveUp();
      throw new NotAcquired(`${this.#title} was not acquired within ${wait} s: ${this.guard.loss().message}`);
    }
    void this.#releaseParts();
    this.#parts = [];
  }

  #deliverStop() {
    // A check reads every part, so the release of many parts must not repeat it.
    if (!this.guard.isReleased || !this.guard.stopped.reason) this.guard.currentStop();
  }

  async #releaseParts() {
    for (const { guard } of this.#parts) guard.uses--;
    await Promise.all(this.#parts.filter(({ guard }) => !guard.uses).map((part) => part.release()));
  }

  /**
   * Runs the work, and releases all locks.
   * @template T
   * @param {(holds: Holds) => T | PromiseLike<T>} work
   */
  run(work) {
    return this.guard.use(() => {
      const scope = /** @type {import("./scopes.js").Scope} */ (scopeOf(this.guard));
      for (const part of this.#parts) part.guard.inherit(scope);
      return work(this);
    });
  }

  /** @param {string} name */
  get(name) {
    const hold = this.#parts.find((part) => part.name === name);
    if (!hold) throw new RangeError(`lock ${name} is not in ${this.#title}`);
    return hold;
  }

  [Symbol.iterator]() {
    return this.#parts.values();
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

  /**
   * @template T
   * @param {object} database
   * @param {import("../index.js").OptionsAndWork<import("../index.js").FenceOptions, never, T>} rest
   * @returns {Promise<T>}
   */
  async transaction(database, ...rest) {
    const [options, work] = optionsAndWork(rest);
    const entries = this.#parts.map((part) => part.entry);
    return new Transaction(this.guard, new Fence(entries, this.#cluster.settings, options), database, work).run();
  }
}

module.exports = { Holds, inLockOrder };
