// Holds the decoded contents of views. All readers share one read-only snapshot until the contents change.
"use strict";
const { decode } = require("./bytes.js");
const { isRival } = require("./held-locks.js");
const { lockKeyOf } = require("./lock-keys.js");
const { valuesOf } = require("./reads.js");

/** @typedef {import("./http.js").Entry} Entry */

/**
 * @template T
 * @typedef {object} Contents
 * @property {() => T} snapshot returns the same object until the contents change
 * @property {(entries: Entry[]) => void} replace
 * @property {(entry: Entry) => void} put
 * @property {(entry: Entry) => void} delete
 */

/** Hides the methods that change a Map. A subclass would not be deeply equal to a Map. */
const READ_ONLY = Object.fromEntries(["set", "delete", "clear"].map((method) => [method, { value: refuseChange }]));

function refuseChange() {
  throw new TypeError("the snapshot of a view is shared and read-only; change a copy: new Map(view.current)");
}

/**
 * Keeps the values under a prefix in a Map, which it copies at the first change after a snapshot.
 * @implements {Contents<ReadonlyMap<string, string>>}
 */
class Values {
  #prefix;
  #shownPrefix;
  /** @type {Map<string, string>} */
  #values = new Map();
  #isShared = false;

  /**
   * @param {string} prefix with its namespace
   * @param {string} shownPrefix replaces the prefix in the snapshot's keys
   */
  constructor(prefix, shownPrefix) {
    this.#prefix = prefix;
    this.#shownPrefix = shownPrefix;
  }

  snapshot() {
    if (!this.#isShared) Object.freeze(Object.defineProperties(this.#values, READ_ONLY));
    this.#isShared = true;
    return this.#values;
  }

  /** @param {Entry[]} entries */
  replace(entries) {
    const values = valuesOf(entries, this.#prefix, this.#shownPrefix);
    if (values.size === this.#values.size && [...values].every(([key, it]) => this.#values.get(key) === it)) return;
    [this.#values, this.#isShared] = [values, false];
  }

  /** @param {Entry} entry */
  put(entry) {
    const [key, value] = [this.#keyOf(entry), decode(entry.value)];
    if (this.#values.get(key) !== value) this.#unshared().set(key, value);
  }

  /** @param {Entry} entry */
  delete(entry) {
    this.#unshared().delete(this.#keyOf(entry));
  }

  /** @param {Entry} entry */
  #keyOf(entry) {
    return this.#shownPrefix + decode(entry.key, this.#prefix);
  }

  #unshared() {
    if (this.#isShared) [this.#values, this.#isShared] = [new Map(this.#values), false];
    return this.#values;
  }
}

/**
 * Keeps the queue of an election, and finds its leader again only if the oldest key may have changed.
 * @implements {Contents<import("../index.js").Leader | null>}
 */
class Leader {
  #prefix;
  /** @type {Map<string, {entry: Entry, token: bigint}>} by key */
  #rivals = new Map();
  /** @type {import("../index.js").Leader | null} */
  #leader = null;
  #isStale = false;

  /** @param {string} prefix the election's name with its namespace, and a slash */
  constructor(prefix) {
    this.#prefix = prefix;
  }

  snapshot() {
    if (this.#isStale) {
      const leader = this.#findLeader();
      if (leader?.token !== this.#leader?.token || leader?.value !== this.#leader?.value) this.#leader = leader;
      this.#isStale = false;
    }
    return this.#leader;
  }

  #findLeader() {
    let oldest;
    for (const rival of this.#rivals.values()) if (!oldest || rival.token < oldest.token) oldest = rival;
    if (!oldest || lockKeyOf(oldest.entry)?.kind !== "EXCLUSIVE") return null;
    return Object.freeze({ value: decode(oldest.entry.value), token: oldest.token });
  }

  /** @param {Entry[]} entries */
  replace(entries) {
    this.#rivals.clear();
    this.#isStale = true;
    for (const entry of entries) this.put(entry);
  }

  /** @param {Entry} entry */
  put(entry) {
    if (!isRival(this.#prefix, entry)) return this.delete(entry);
    const token = BigInt(entry.create_revision);
    this.#rivals.set(entry.key, { entry, token });
    this.#noteChange(token);
  }

  /** @param {Entry} entry */
  delete({ key }) {
    const rival = this.#rivals.get(key);
    if (rival && this.#rivals.delete(key)) this.#noteChange(rival.token);
  }

  /** @param {bigint} token of the key that has changed */
  #noteChange(token) {
    if (!this.#leader || token <= this.#leader.token) this.#isStale = true;
  }
}

module.exports = { Leader, Values };
