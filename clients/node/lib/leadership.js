// Campaigns again and again, and runs work whenever this candidate leads.
"use strict";
const { timeoutOf } = require("./arguments.js");
const { isError, LockLost, textOf, warn, withoutAbortError } = require("./errors.js");
const { runToEnd } = require("./results.js");
const { outsideScopes, scopeOf } = require("./scopes.js");
const { clock, keepProcess, Signal, timeout, within } = require("./time.js");

/**
 * @typedef {import("../index.js").Leadership} Api
 * @typedef {import("./hold.js").Hold} Hold
 * @typedef {{name: string, ttl: number, newHold: () => Hold, work: import("../index.js").Work<unknown>}} Candidate
 */

const [BACKOFF_SECONDS_MIN, BACKOFF_SECONDS_MAX] = [1, 10];

/** @param {unknown} error */
const traceOf = (error) => (isError(error) && error.stack) || textOf(error);

/** @implements {Api} */
class Leadership {
  #members;
  #candidate;
  #closed = new AbortController();
  #changed = new Signal();
  #backoff = BACKOFF_SECONDS_MIN;
  /** @type {Hold | undefined} set while the work runs */
  #hold;
  #timeOut = () => {};
  /** @type {Promise<void>} ends waits without a timeout, so that the process can exit after a close times out */
  #endedOrTimedOut;

  /**
   * @param {import("./members.js").Members} members
   * @param {Candidate} candidate
   */
  constructor(members, candidate) {
    this.#members = members;
    this.#candidate = candidate;
    this.ended = outsideScopes(() => this.#repeat());
    /** @type {Promise<void>} */
    const timedOut = new Promise((resolve) => (this.#timeOut = resolve));
    this.#endedOrTimedOut = Promise.race([this.ended, timedOut]).finally(keepProcess());
  }

  get isLeader() {
    const stop = this.#hold?.guard.currentStop();
    if (stop) this.#hold?.guard.report(stop);
    return this.#hold !== undefined && !stop;
  }

  /** @type {Api["then"]} */
  then = (onEnded, onFailed) => this.#endedOrTimedOut.then(onEnded, onFailed);

  close = async (options = {}) => {
    const seconds = timeoutOf(options);
    this.#closed.abort();
    this.#changed.notify();
    this.#hold?.guard.stop(new LockLost(`the leadership of ${this.#candidate.name} is closed`));
    const waited = seconds < Infinity ? within(seconds, this.ended, () => this.#giveUp()) : this.#endedOrTimedOut;
    // The work cannot wait for its own end.
    if (!scopeOf(this)) await waited.finally(keepProcess());
  };

  #giveUp() {
    if (this.#hold) this.#warn("the close has timed out; the work still runs as the leader");
    this.#members.connector.allowExit();
    this.#timeOut();
  }

  [Symbol.asyncDispose] = this.close;

  get #isClosed() {
    return this.#closed.signal.aborted;
  }

  async #repeat() {
    while (!this.#isClosed) {
      const hold = this.#candidate.newHold();
      // Counts as one use, so that no block within the work releases the hold.
      hold.guard.uses++;
      hold.guard.isTerm = true;
      // The leadership decides for how long the process stays alive.
      hold.guard.allowExit();
      const problem = await this.#campaign(hold).then(
        () => this.#lead(hold),
        (error) => (this.#isClosed ? "" : `the campaign has failed: ${textOf(error)}`),
      );
      if (problem) this.#warn(`campaigning again in ${this.#backoff} s, because ${problem}`);
      await hold.release();
      if (problem && !this.#isClosed) {
        await this.#changed.wait(this.#backoff);
        this.#backoff = Math.min(this.#backoff * 2, BACKOFF_SECONDS_MAX);
      }
    }
  }

  /**
   * Waits for the leadership, and warns once about each outage that it finds.
   * @param {Hold} hold
   */
  async #campaign(hold) {
    let cancel = () => {};
    const checkLater = (wasFailing = false) => {
      cancel = timeout(this.#candidate.ttl, () => {
        const { isFailing } = this.#members;
        if (isFailing && !wasFailing) this.#warn(`the campaign waits for the cluster: ${this.#members.problems()}`);
        checkLater(isFailing);
      });
    };
    checkLater();
    await hold.acquire(Infinity, this.#closed.signal).finally(() => cancel());
  }

  /**
   * Runs the work to its end. Returns the reason to back off, which is empty if the work was asked to stop.
   * @param {Hold} hold
   */
  async #lead(hold) {
    if (this.#isClosed || hold.guard.currentStop()) return "";
    const begun = clock();
    const wasStopped = () =>
      (hold.guard.currentStop() ?? hold.guard.stopped.reason) && (this.#isClosed || !hold.guard.isReleased);
    let cancelWarning = () => {};
    this.#hold = hold;
    try {
      await hold.guard.asRun(this, () => {
        cancelWarning = this.#warnOfSlowStop();
        return runToEnd(() => this.#candidate.work(hold));
      });
      return wasStopped() ? "" : "the work has returned";
    } catch (error) {
      if (!wasStopped()) return `the work has failed: ${traceOf(error)}`;
      if (!(withoutAbortError(error) instanceof LockLost)) this.#warn(`the stopped work has failed: ${traceOf(error)}`);
      return "";
    } finally {
      this.#hold = undefined;
      cancelWarning();
      if (clock() - begun >= BACKOFF_SECONDS_MAX) this.#backoff = BACKOFF_SECONDS_MIN;
    }
  }

  /** Warns one TTL after the calling work was asked to stop. Returns how to cancel that. */
  #warnOfSlowStop() {
    const { ttl } = this.#candidate;
    /** @type {(() => void) | undefined} */
    let cancel;
    const start = () => {
      cancel ??= timeout(ttl, () =>
        this.#warn(`the work still runs ${ttl} s after it was asked to stop; use hold.require() and hold.signal in it`),
      );
    };
    scopeOf(this)?.listeners.add(start);
    return () => cancel?.();
  }

  /** @param {string} text */
  #warn(text) {
    warn(`election ${this.#candidate.name}: ${text}`);
  }
}

module.exports = { Leadership };
