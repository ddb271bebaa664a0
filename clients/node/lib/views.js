// Follows the changes of the keys under a prefix.
"use strict";
const { under } = require("./bytes.js");
const { Unavailable } = require("./errors.js");
const { readPrefix } = require("./reads.js");
const { Repeater } = require("./repeater.js");
const { reportStops, unlessStopped } = require("./scopes.js");
const { afterInput } = require("./time.js");

/** @typedef {import("./cluster.js").Cluster} Cluster */

// A quiet watch looks the same as a member that hangs, so the watch is reopened after this long.
const QUIET_SECONDS = 5;

// A watch that could not catch up gets twice the time on the next member, up to this limit.
const CATCH_UP_SECONDS_MAX = 60;

// The watch ID of the answer to a progress request.
const PROGRESS_ID = "-1";

/**
 * Keeps the keys under a prefix in memory.
 * @template T
 */
class View extends Repeater {
  #cluster;
  #prefix;
  #contents;
  /** The contents include all changes up to this revision. */
  #revision = 0n;
  /** The incarnation of that revision; empty if the keys must be read again. */
  #incarnation = "";
  #quietSeconds = QUIET_SECONDS;

  /**
   * @param {Cluster} cluster
   * @param {string} prefix
   * @param {import("./snapshots.js").Contents<T>} contents
   */
  constructor(cluster, prefix, contents) {
    super();
    this.#cluster = cluster;
    this.#prefix = prefix;
    this.#contents = contents;
  }

  get current() {
    return this.#contents.snapshot();
  }

  async *[Symbol.asyncIterator]() {
    /** @type {T | undefined} */
    let seen;
    const isNew = async () => {
      // One snapshot serves all changes that have arrived, so that a burst of them does not delay renewals.
      await afterInput();
      if (this.isClosed) return false;
      if (this.current !== seen) return true;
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

  async #read() {
    const { incarnation } = this.#cluster.members;
    const { entries, revision } = await readPrefix(this.#cluster, this.#prefix);
    this.#contents.replace(entries);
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
      if (type === "DELETE") this.#contents.delete(kv);
      else this.#contents.put(kv);
      this.#revision = BigInt(kv.mod_revision);
    }
    this.changed.notify();
  }
}

module.exports = { View };
