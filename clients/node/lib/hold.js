// Waits for a lock, and holds it.
import { SILENCE_SECONDS } from "./cluster.js";
import { HandOver, LockLost, NotAcquired, Refused } from "./errors.js";
import { Entry } from "./queue.js";
import { clock, within } from "./time.js";

/** @typedef {import("../index.js").Hold} Api */

/** @implements {Api} */
export class Hold {
  /** Whether it guards work that will release it. */
  isInUse = false;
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
    signal?.addEventListener("abort", wake);
    try {
      for (let entry = this.#entry; entry.state !== "HELD" || this.state !== "alive"; entry = this.#entry) {
        const remaining = begun + (entry.state === "QUEUED" ? wait : waitUnanswered) - clock();
        signal?.throwIfAborted();
        if (this.#release) throw new Refused("the client is closed");
        if (entry.refusal) throw entry.refusal;
        if (entry.state === "NOT_ACQUIRED" || (remaining <= 0 && entry.state === "QUEUED")) {
          throw new NotAcquired(`lock ${this.name} was not free within ${wait} s`);
        }
        if (remaining <= 0) cluster.giveUp();
        if (this.state === "lost") {
          void entry.leave();
          this.#entry = new Entry(this.#queues, this.#request);
        } else {
          await entry.lease.wait(remaining);
        }
      }
    } finally {
      signal?.removeEventListener("abort", wake);
    }
    void this.#guard();
  }

  async #guard() {
    for (; this.state !== "lost"; await this.#entry.lease.wait()) this.#notify();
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
    this.isInUse = true;
    try {
      this.require();
      const result = await work(this);
      if (this.state === "lost" && !this.#release) throw this.#loss();
      return result;
    } catch (error) {
      // Node's own functions wrap the reason of a signal in an AbortError.
      const isAbort = error instanceof Error && error.name === "AbortError" && error.cause instanceof LockLost;
      throw isAbort ? error.cause : error;
    } finally {
      await this.release();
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
    this.isInUse = true;
    return () => this.release();
  }
}
