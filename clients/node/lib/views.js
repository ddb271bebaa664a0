// Reads holders, observes leaders, instances and keys, and registers instances.
"use strict";
const { refuseOptions } = require("./arguments.js");
const { SILENCE_SECONDS } = require("./attempts.js");
const { decode, encode, under } = require("./bytes.js");
const { Refused, Unavailable, warn } = require("./errors.js");
const { kindIn, lockKeyOf } = require("./lock-keys.js");
const { util } = require("./node.js");
const { reportStops, unlessStopped } = require("./scopes.js");
const { keepProcess, Signal } = require("./time.js");

/**
 * @typedef {import("./cluster.js").Cluster} Cluster
 * @typedef {import("./http.js").Entry} Entry
 * @typedef {ReadonlyMap<string, Entry>} Entries by the part of the key after the prefix
 * @typedef {(prefix: string, entry: Entry) => boolean} KeyFilter decides whether a view keeps an entry
 */

// A quiet watch looks the same as a member that hangs, so the watch is reopened after this long.
const QUIET_SECONDS = 5;

// A watch that could not catch up gets twice the time on the next member, up to this limit.
const CATCH_UP_SECONDS_MAX = 60;

// The watch ID of the answer to a progress request.
const PROGRESS_ID = "-1";

/**
 * Returns whether a key holds or awaits a lock. The prefix is that lock's name and a slash.
 * @type {KeyFilter}
 */
function isRival(prefix, entry) {
  const key = lockKeyOf(entry);
  return Boolean(key && kindIn(key, prefix.slice(0, -1)));
}

/**
 * @param {Cluster} cluster
 * @param {string} lock with its namespace
 */
async function findOldestRival(cluster, lock) {
  const prefix = `${lock}/`;
  for (let limit = 1; ; limit *= 64) {
    const request = { ...under(prefix), sort_target: "CREATE", sort_order: "ASCEND", limit };
    const { kvs, more } = await cluster.call("/v3/kv/range", request);
    const oldest = kvs?.find((entry) => isRival(prefix, entry));
    if (oldest || !more) return oldest;
  }
}

/**
 * Throws before a step that would delete a rival, if that key may be the user's own.
 * @param {Entry} entry
 */
function refuseKeyInDoubt(entry) {
  if (!lockKeyOf(entry)?.isInDoubt) return;
  throw new Refused(
    `the key ${decode(entry.key)} may not belong to a lock, so this call does not end it; ` +
      "if it is a lock's key, delete it yourself",
  );
}

/**
 * @param {Cluster} cluster
 * @param {string} lock with its namespace
 * @returns {Promise<import("../index.js").Holder | null>}
 */
async function findHolder(cluster, lock) {
  const oldest = await findOldestRival(cluster, lock);
  if (!oldest) return null;
  const [value, token] = [decode(oldest.value), BigInt(oldest.create_revision)];
  const [, since, name] = /^(\d{4}-\d\d-\d\dT[\d:.]+Z) (.*)$/s.exec(value) ?? [];
  return { name: name ?? value, since: since ? new Date(since) : null, token };
}

/**
 * Reads the keys under a prefix at one revision.
 * @param {Cluster} cluster
 * @param {string} prefix
 * @param {KeyFilter} keeps
 */
async function readPrefix(cluster, prefix, keeps = () => true) {
  const { kvs, header } = await cluster.call("/v3/kv/range", under(prefix));
  const entries = new Map(
    kvs?.filter((entry) => keeps(prefix, entry)).map((entry) => [decode(entry.key, prefix), entry]),
  );
  return { entries, revision: BigInt(header?.revision ?? 0) };
}

/** @param {Entries} rivals */
function leaderOf(rivals) {
  let oldest = null;
  for (const entry of rivals.values()) {
    const token = BigInt(entry.create_revision);
    if (!oldest || token < oldest.token) oldest = { entry, token };
  }
  if (!oldest || lockKeyOf(oldest.entry)?.kind !== "EXCLUSIVE") return null;
  return { value: decode(oldest.entry.value), token: oldest.token };
}

/** @param {Entries} entries */
const valuesOf = (entries, prefix = "") =>
  new Map(Array.from(entries, ([name, entry]) => [prefix + name, decode(entry.value)]));

/** Repeats a step until it is closed. */
class Repeater {
  isClosed = false;
  changed = new Signal();
  /** Runs after the close. */
  ended = () => {};
  #allowExit = () => {};

  /**
   * @param {string} what names the step in the warning about a refusal
   * @param {number} pause the seconds to wait after a refusal
   * @param {() => Promise<void>} step
   */
  async repeat(what, pause, step) {
    if (!this.isClosed) this.#allowExit = keepProcess();
    while (!this.isClosed) {
      await step().catch(async (error) => {
        if (!(error instanceof Refused) || this.isClosed) return;
        warn(`the cluster refuses ${what}: ${error.message}`);
        await this.changed.wait(pause);
      });
    }
  }

  /** @param {unknown} [ignored] */
  async close(ignored) {
    refuseOptions("close", ignored);
    this.isClosed = true;
    this.changed.notify();
    this.#allowExit();
    this.ended();
  }

  [Symbol.asyncDispose]() {
    return this.close();
  }
}

/**
 * Keeps the keys under a prefix in memory.
 * @template T
 */
class View extends Repeater {
  #cluster;
  #prefix;
  #summarize;
  #keeps;
  /** @type {Map<string, Entry>} */
  #entries = new Map();
  /** The entries include all changes up to this revision. */
  #revision = 0n;
  /** The incarnation of that revision; empty if the keys must be read again. */
  #incarnation = "";
  #quietSeconds = QUIET_SECONDS;

  /**
   * @param {Cluster} cluster
   * @param {string} prefix
   * @param {(entries: Entries) => T} summarize
   * @param {KeyFilter} keeps
   */
  constructor(cluster, prefix, summarize, keeps = () => true) {
    super();
    this.#cluster = cluster;
    this.#prefix = prefix;
    this.#summarize = summarize;
    this.#keeps = keeps;
  }

  get current() {
    return this.#summarize(this.#entries);
  }

  async *[Symbol.asyncIterator]() {
    /** @type {T | undefined} */
    let seen;
    const isNew = async () => {
      if (!util.isDeepStrictEqual(this.current, seen)) return true;
      await this.changed.wait();
      return false;
    };
    try {
      while (!this.isClosed) if (await unlessStopped(isNew)) yield (seen = this.current);
    } catch (error) {
      // The loop over a closed view ends without an error.
      if (!this.isClosed) throw error;
    }
    reportStops();
  }

  async open() {
    await this.#read();
    void this.repeat(`to show the keys under ${this.#prefix}`, QUIET_SECONDS, () => this.#follow());
  }

  async #follow() {
    const { members } = this.#cluster;
    try {
      if (this.#incarnation !== members.incarnation) await this.#read();
      await this.#watch();
    } catch (error) {
      if (!(error instanceof Unavailable)) {
        // Without a watch, only a read can update the view.
        this.#incarnation = "";
        throw error;
      }
    }
    await members.pause();
  }

  /** @param {Entry} entry */
  #name = (entry) => decode(entry.key, this.#prefix);

  async #read() {
    const { incarnation } = this.#cluster.members;
    const { entries, revision } = await readPrefix(this.#cluster, this.#prefix, this.#keeps);
    this.#entries = entries;
    this.#revision = revision;
    this.#incarnation = incarnation;
    this.changed.notify();
  }

  /** Applies the changes after the view's revision, until the watch is quiet or cannot continue from there. */
  async #watch() {
    const watch = { ...under(this.#prefix), start_revision: `${this.#revision + 1n}` };
    const requests = [{ create_request: watch }, { progress_request: {} }];
    let member;
    let hasCaughtUp = false;
    for await (const [origin, message] of this.#cluster.stream("/v3/watch", () => requests, this.#quietSeconds)) {
      member = origin.member;
      if (message.canceled || origin.incarnation !== this.#incarnation || this.isClosed) {
        this.#incarnation = "";
        return;
      }
      if (message.events) {
        this.#apply(message.events);
      } else if (message.watch_id === PROGRESS_ID) {
        // Unlike the confirmation of the watch, this answer follows all events up to its revision.
        const revision = BigInt(message.header?.revision ?? 0);
        if (revision > this.#revision) this.#revision = revision;
        hasCaughtUp = true;
        if (this.#quietSeconds > QUIET_SECONDS) {
          this.#quietSeconds = QUIET_SECONDS;
          return;
        }
      }
    }
    if (member && !hasCaughtUp) {
      this.#cluster.members.failed(member, "its watch is silent");
      this.#quietSeconds = Math.min(2 * this.#quietSeconds, CATCH_UP_SECONDS_MAX);
    }
  }

  /** @param {NonNullable<import("./http.js").Message["events"]>} events */
  #apply(events) {
    for (const { type, kv } of events) {
      if (type === "DELETE" || !this.#keeps(this.#prefix, kv)) this.#entries.delete(this.#name(kv));
      else this.#entries.set(this.#name(kv), kv);
      this.#revision = BigInt(kv.mod_revision);
    }
    this.changed.notify();
  }
}

/** Keeps a key under a lease. It writes the key again when that is deleted or the lease is lost. */
class Registration extends Repeater {
  #cluster;
  #newLease;
  #key;
  #put;
  /** @type {import("./leases.js").Lease | undefined} */
  #lease;
  #isWritten = false;

  /**
   * @param {Cluster} cluster
   * @param {() => import("./leases.js").Lease} newLease
   * @param {string} key
   * @param {string} value
   */
  constructor(cluster, newLease, key, value) {
    super();
    this.#cluster = cluster;
    this.#newLease = newLease;
    this.#key = key;
    this.#put = { key: encode(key), value: encode(value) };
    this.#count(1);
  }

  /** @param {number} change */
  #count(change) {
    const { keptKeys } = this.#cluster;
    const count = (keptKeys.get(this.#key) ?? 0) + change;
    if (count) keptKeys.set(this.#key, count);
    else keptKeys.delete(this.#key);
  }

  async open() {
    await this.#ensure();
    void this.repeat("a registration", 1, async () => {
      if (this.#isWritten) await this.#lease?.wait();
      if (!this.isClosed) await this.#ensure();
    });
  }

  async #ensure() {
    const cluster = this.#cluster;
    if (!this.#lease?.isGranted || this.#lease.state() === "lost") {
      this.#lease?.end("it was not granted");
      const lease = (this.#lease = this.#newLease());
      this.#isWritten = false;
      await lease.grant(cluster);
    }
    // A key that another instance has written stays: the two would overwrite each other for ever.
    if (this.#isWritten && (await cluster.call("/v3/kv/range", { key: this.#put.key, count_only: true })).count) return;
    if (!this.isClosed) await cluster.call("/v3/kv/put", { ...this.#put, lease: `${this.#lease.id}` });
    this.#isWritten = true;
  }

  /**
   * @override
   * @param {unknown} [ignored]
   */
  async close(ignored) {
    refuseOptions("close", ignored);
    if (!this.isClosed) this.#count(-1);
    const lease = this.isClosed ? undefined : this.#lease;
    this.isClosed = true;
    lease?.end("it was closed");
    if (lease) await this.#cluster.call("/v3/lease/revoke", { ID: `${lease.id}` }, SILENCE_SECONDS).catch(() => {});
    await super.close();
  }
}

module.exports = {
  findHolder,
  findOldestRival,
  isRival,
  leaderOf,
  readPrefix,
  refuseKeyInDoubt,
  valuesOf,
  View,
  Registration,
};
