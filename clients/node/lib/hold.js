// Waits for a lock, and holds it.
"use strict";
const { SILENCE_SECONDS } = require("./attempts.js");
const { HandOver, isError, LockLost, NotAcquired, Refused } = require("./errors.js");
const { Fence } = require("./fence.js");
const { millis } = require("./leases.js");
const { Entry } = require("./queue.js");
const { NamedRun } = require("./runs.js");
const { checkOptions } = require("./settings.js");
const { afterInput, clock, timeout, within } = require("./time.js");

/** @typedef {import("../index.js").Hold} Api */

// In a burst of acquires, each adds this to the time that a first answer may take.
const BURST_SECONDS_EACH = 0.01;

/** @implements {Api} */
class Hold {
  /** How many functions and blocks it guards. The last of them releases it. */
  uses = 0;
  /** Whether the work has looked for a request to hand over, and so may have ended early for it. */
  #heedsHandOver = false;
  /** @type {Set<string>} */
  #runs = new Set();
  #queues;
  #request;
  #entry;
  #ended;
  #abort = new AbortController();
  #asked = new AbortController();
  /** @type {Promise<void> | undefined} */
  #release;

  /**
   * @param {import("./queue.js").Queues} queues
   * @param {string} name
   * @param {import("./queue.js").Request} request
   * @param {() => void} ended runs after the release
   */
  constructor(queues, name, request, ended) {
    this.name = name;
    this.#queues = queues;
    this.#request = request;
    this.#ended = ended;
    this.#entry = new Entry(queues, request);
  }

  /**
   * Waits for the lock. If this fails, the caller must release.
   * @param {number} wait
   * @param {AbortSignal} [signal]
   */
  async acquire(wait, signal) {
    const [{ cluster }, begun] = [this.#queues, clock()];
    // A short wait still gets the first answer.
    const waitUnanswered = wait ? Math.max(wait, 1) : cluster.settings.timeout;
    const wake = () => this.#entry.lease.changed.notify();
    const first = this.#entry;
    let [burst, joined] = [0, begun];
    // The time in which the program starts the other calls of a burst does not count.
    void Promise.resolve().then(() => (joined = clock()));
    let isOverdue = false;
    const expire = () => {
      isOverdue = true;
      wake();
    };
    const cancel = waitUnanswered < Infinity ? timeout(Math.min(waitUnanswered, 1), expire) : () => {};
    signal?.addEventListener("abort", wake);
    try {
      for (let entry = this.#entry; entry.state !== "HELD" || this.state !== "alive"; entry = this.#entry) {
        burst = Math.max(burst, this.#queues.unanswered.size);
        const turn = Math.max(entry.sentAt || Math.max(joined, this.#queues.lastSentAt), this.#queues.batches.resentAt);
        const busyUntil =
          entry === first && !entry.state ? turn + Math.min(burst * BURST_SECONDS_EACH, SILENCE_SECONDS) : 0;
        const remaining = Math.max(begun + (entry.state === "QUEUED" ? wait : waitUnanswered), busyUntil) - clock();
        signal?.throwIfAborted();
        if (this.#release) throw new Refused("the client is closed");
        if (entry.refusal) throw entry.refusal;
        if (entry.state === "NOT_ACQUIRED" || (remaining <= 0 && entry.state === "QUEUED")) {
          const problems = cluster.members.problems();
          throw new NotAcquired(`lock ${this.name} was not free within ${wait} s${problems && `; ${problems}`}`);
        }
        if (remaining <= 0 && isOverdue) cluster.giveUp();
        if (this.state === "lost") {
          void entry.leave();
          this.#entry = new Entry(this.#queues, this.#request);
        } else {
          await entry.lease.wait(remaining > 0 ? remaining : Infinity);
        }
      }
    } finally {
      cancel();
      signal?.removeEventListener("abort", wake);
    }
    void this.#guard();
  }

  async #guard() {
    for (; this.state !== "lost"; await this.#entry.lease.wait()) {
      // The answer to a renewal may have arrived while the event loop was blocked.
      if (this.state === "at_risk") await afterInput();
      this.#notify();
    }
    this.#notify();
  }

  #notify() {
    if (this.#entry.handOver) this.#asked.abort(new HandOver(this.name, this.#entry.handOver));
    if (!this.#isSafe) this.#abort.abort(this.#loss());
  }

  /** Whether work may go on. A leader stops when it is asked to, so that priorities need no further code. */
  get #isSafe() {
    return this.state === "alive" && !(this.#entry.handOver && this.#request.mode === "CANDIDATE");
  }

  #loss() {
    if (this.state === "alive" && this.#entry.handOver) return new HandOver(this.name, this.#entry.handOver);
    const reason = this.#entry.lease.loss;
    return new LockLost(`lock ${this.name} is ${reason ? `lost: ${reason}` : "at risk: a renewal is overdue"}`);
  }

  get token() {
    return this.#entry.token;
  }

  get state() {
    return this.#entry.lease.state();
  }

  get signal() {
    // A loop that never yields keeps the timers from running.
    this.#notify();
    return this.#abort.signal;
  }

  get handOver() {
    this.#heedsHandOver = true;
    return this.#asked.signal;
  }

  require() {
    if (!this.#isSafe) throw this.#loss();
    return this.token;
  }

  /**
   * @template T
   * @param {import("../index.js").Work<T>} work
   */
  async run(work) {
    this.uses++;
    try {
      this.require();
      const result = await work(this);
      if (this.state === "lost" && !this.#release) throw this.#loss();
      return result;
    } catch (error) {
      // Node's own functions wrap the reason of a signal in an AbortError.
      const isAbort = isError(error) && error.name === "AbortError" && error.cause instanceof LockLost;
      throw isAbort ? error.cause : error;
    } finally {
      if (!--this.uses) await this.release();
    }
  }

  /** @type {Api["fence"]} */
  async fence(connection, options = {}) {
    checkOptions(options, ["idle"]);
    const entry = this.#entry;
    const fence = new Fence(connection, this.require(), Math.ceil(millis(options.idle ?? entry.lease.ttl) / 1000));
    return fence.raise(
      entry.exclusiveName(),
      async () => this.state !== "lost" && entry.ifHeld([], []).catch(() => false),
    );
  }

  /** @type {Api["runOnce"]} */
  async runOnce(run, work) {
    const named = new NamedRun(this.#queues.cluster, this.#entry, run);
    if (this.#runs.has(run)) throw new TypeError(`run ${run} is already in progress on this hold`);
    this.#runs.add(run);
    try {
      const earlier = await named.earlier();
      if (earlier) return earlier;
      this.require();
      if (this.signal.aborted)
        throw new LockLost(`lock ${this.name} was at risk, which tells its work to stop; take it again`);
      if (/Generator$/.test(Object(await work(this))[Symbol.toStringTag]))
        throw new TypeError("the work is a generator, and has not run");
      this.signal.throwIfAborted();
      if (this.#heedsHandOver) this.handOver.throwIfAborted();
      await named.record();
      return null;
    } finally {
      this.#runs.delete(run);
    }
  }

  /** @param {string} reason */
  lose(reason) {
    this.#entry.lease.end(reason);
  }

  /** Waits for the release only briefly; it goes on in the background. */
  release() {
    this.#release ??= this.#entry.leave().finally(this.#ended);
    return within(SILENCE_SECONDS, this.#release, () => {});
  }

  /** `await using` reads this when its block begins. */
  get [Symbol.asyncDispose]() {
    this.uses++;
    return async () => {
      const loss = this.state === "lost" && !this.#release && this.#loss();
      if (!--this.uses) await this.release();
      if (loss) throw loss;
    };
  }
}

module.exports = { Hold };
