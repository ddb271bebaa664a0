// Guards work with a lease: the part that holds and plain leases share.
"use strict";
const { SILENCE_SECONDS } = require("./attempts.js");
const { LockLost, withoutAbortError } = require("./errors.js");
const { afterInput, within } = require("./time.js");

/**
 * @typedef {object} Subject
 * @property {string} title names it in errors
 * @property {() => import("./leases.js").Lease} lease
 * @property {() => Promise<void>} leave ends it in the cluster
 * @property {() => void} [changed] runs at each check, and may call `stop`
 */

/** Stops work when its lease is at risk, and releases the lease after the last work. */
class Guard {
  /** How many functions and blocks it guards. The last of them releases it. */
  uses = 0;
  /** Grows whenever a check finds the lease at risk. */
  risks = 0;
  #openRuns = 0;
  #risksBeforeRuns = 0;
  #subject;
  #abort = new AbortController();
  /** @type {LockLost | undefined} */
  #stopRequest;
  /** @type {Promise<void> | undefined} */
  #release;

  /** @param {Subject} subject */
  constructor(subject) {
    this.#subject = subject;
  }

  get state() {
    return this.#subject.lease().state();
  }

  get isReleased() {
    return this.#release !== undefined;
  }

  get signal() {
    // A loop that never yields keeps the timers from running.
    this.#check();
    return this.#abort.signal;
  }

  /** Checks the lease at each change, until it is lost. */
  async monitor() {
    for (; this.state !== "lost"; await this.#subject.lease().wait()) {
      // The answer to a renewal may have arrived while the event loop was blocked.
      if (this.state === "at_risk") await afterInput();
      this.#check();
    }
    this.#check();
  }

  /** Returns the error for a lease that is at risk or lost, and aborts the signal with it. */
  #check() {
    const loss = this.state === "alive" ? undefined : this.loss();
    if (loss) {
      this.risks++;
      this.#abort.abort(loss);
    }
    this.#subject.changed?.();
    return loss;
  }

  loss() {
    const reason = this.#subject.lease().loss;
    return new LockLost(`${this.#subject.title} is ${reason ? `lost: ${reason}` : "at risk: a renewal is overdue"}`);
  }

  /**
   * Asks the work to stop. The lease is still renewed.
   * @param {LockLost} reason
   */
  stop(reason) {
    this.#stopRequest ??= reason;
    this.#abort.abort(reason);
  }

  require() {
    this.requireNoRiskSince(this.risks);
    if (this.#stopRequest) throw this.#stopRequest;
  }

  /**
   * Throws after a risk since the mark, or within the current run. A request to stop does not count.
   * @param {number} mark a former value of `risks`
   * @param {ErrorOptions} [options]
   */
  requireNoRiskSince(mark, options) {
    const loss = this.#check();
    if (loss) throw options ? new LockLost(loss.message, options) : loss;
    if (this.risks > mark || (this.#openRuns && this.risks > this.#risksBeforeRuns)) {
      throw new LockLost(`${this.#subject.title} was at risk during this work, which must stop`, options);
    }
  }

  /**
   * Runs work within which `require` keeps failing after a risk.
   * @template T
   * @param {() => T | PromiseLike<T>} work
   */
  async asRun(work) {
    if (!this.#openRuns++) this.#risksBeforeRuns = this.risks;
    try {
      return await work();
    } finally {
      this.#openRuns--;
    }
  }

  /**
   * Runs work, and releases unless other work goes on.
   * @template T
   * @param {() => T | PromiseLike<T>} work
   */
  async use(work) {
    this.uses++;
    try {
      this.require();
      const result = await work();
      if (this.state === "lost" && !this.isReleased) throw this.loss();
      return result;
    } catch (error) {
      throw withoutAbortError(error);
    } finally {
      if (!--this.uses) await this.release();
    }
  }

  /**
   * Waits for a request, but throws as soon as the lease is lost.
   * @param {Promise<void>} request
   */
  async unlessLost(request) {
    const lease = this.#subject.lease();
    let isSettled = false;
    const wake = () => {
      isSettled = true;
      lease.changed.notify();
    };
    request.then(wake, wake);
    while (!isSettled) {
      if (this.state === "lost") throw this.loss();
      await lease.wait();
    }
    await request;
  }

  /** Begins an `await using` block, and returns the function that ends it. */
  beginBlock() {
    this.uses++;
    return async () => {
      const loss = this.state === "lost" && !this.isReleased && this.loss();
      if (!--this.uses) await this.release();
      if (loss) throw loss;
    };
  }

  /** @param {string} reason */
  lose(reason) {
    this.#subject.lease().end(reason);
  }

  /** Waits for the release only briefly; it goes on in the background. */
  release() {
    this.#release ??= this.#subject.leave();
    return within(SILENCE_SECONDS, this.#release, () => {});
  }
}

module.exports = { Guard };
