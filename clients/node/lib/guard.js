// Guards work with a lease: the part that holds and plain leases share.
"use strict";
const { SILENCE_SECONDS } = require("./attempts.js");
const { LockLost, warn, withoutAbortError } = require("./errors.js");
const { RELEASED } = require("./leases.js");
const { runToEnd } = require("./results.js");
const { openScopes, reportStops, Scope } = require("./scopes.js");
const { StopSignal } = require("./signals.js");
const { keepProcess, within } = require("./time.js");

/** @typedef {import("./scopes.js").Run} Run */

/**
 * @typedef {object} Subject
 * @property {() => string} title names it in errors
 * @property {() => (import("./queue.js").Request & {cluster: string})[]} [locks]
 * @property {() => import("./leases.js").Lease} lease
 * @property {() => number} [risks] of all its leases, if it has several
 * @property {() => Promise<void>} leave ends it in the cluster
 * @property {() => void} [changed] runs at each check, and may call `stop`
 */

/**
 * Delivers each stop to the work under a lease, and releases the lease after the last work. Guarded work is a function
 * under the lease, a term, a run or an `await using` block. The first row that applies counts:
 *
 * | state                                              | `require()` | the end of guarded work             |
 * |----------------------------------------------------|-------------|-------------------------------------|
 * | at risk or lost, or was at risk during the work    | fails       | fails                               |
 * | the same for the lease of enclosing work           | fails       | fails                               |
 * | released by the work                               | fails       | returns                             |
 * | the client is closed, and the work has learnt that | fails       | fails, except within a term         |
 * | asked to stop, as a leader is for a hand-over      | fails       | returns                             |
 * | alive, also after a risk outside guarded work      | passes      | returns                             |
 */
class Guard {
  /** How many functions and blocks it guards. The last of them releases it. */
  uses = 0;
  /** @type {Set<Scope>} the work that it guards, except for `await using` blocks */
  scopes = new Set();
  /** The work within which it was taken. */
  enclosing = openScopes();
  /** @type {Set<Run>} its own runs, and those of holds within its work */
  reachableRuns = new Set();
  /** Whether it belongs to `lead`. */
  isTerm = false;
  /** Whether its client was closed under work that the close does not wait for. */
  isAbandoned = false;
  stopped = this.#newSignal();
  askedToHandOver = this.#newSignal();
  allowExit = keepProcess();
  #openWork = 0;
  #risksBeforeWork = 0;
  #subject;
  /** @type {Error | undefined} */
  #stopRequest;
  #isRequestReported = false;
  #isClientClosed = false;
  #hasWarnedOfRefusal = false;
  /** @param {Error} stop */
  #inherit = (stop) => this.stopped.abort(stop);
  /** @type {Promise<void> | undefined} */
  #release;

  /** @param {Subject} subject */
  constructor(subject) {
    this.#subject = subject;
    for (const scope of this.enclosing) scope.listeners.add(this.#inherit);
  }

  #newSignal() {
    return new StopSignal((reason) => this.report(reason));
  }

  get title() {
    return this.#subject.title();
  }

  get locks() {
    return this.#subject.locks?.() ?? [];
  }

  /** @param {Scope} scope further work whose stop must reach this guard */
  inherit(scope) {
    this.enclosing.push(scope);
    scope.listeners.add(this.#inherit);
  }

  get guardsWork() {
    return !this.isReleased && (this.uses > 0 || [...this.scopes, ...this.enclosing].some((scope) => scope.isOpen));
  }

  get state() {
    return this.#subject.lease().state();
  }

  /** Grows at the end of each time at risk. */
  get risks() {
    return this.#subject.risks?.() ?? this.#subject.lease().risks;
  }

  /** Returns the state for the program, to which a close appears as a loss, except in the hold of `lead`. */
  reportState() {
    const state = this.#isClientClosed && !this.isTerm ? "lost" : this.state;
    const stop = state !== "alive" && !this.isReleased && this.ownStop();
    if (stop) this.report(stop);
    return state;
  }

  get isReleased() {
    return this.#release !== undefined;
  }

  get signal() {
    // A loop that never yields keeps the timers from running.
    this.currentStop();
    return this.stopped.obtain();
  }

  /** Checks the lease at each change, until it is lost. */
  async monitor() {
    for (; this.state !== "lost"; await this.#subject.lease().wait()) this.#check();
    this.#check();
    if (!this.isReleased) this.allowExit();
  }

  /** Delivers its own stop, if it has one. */
  #check() {
    this.#subject.changed?.();
    this.#deliver();
  }

  #deliver() {
    // An error costs a stack trace. A signal that is obtained later gets its reason from currentStop.
    if (this.isReleased && !this.stopped.exists) return;
    const stop = this.ownStop();
    if (!stop) return;
    this.stopped.abort(stop);
    if (this.isReleased) return;
    for (const scope of this.scopes) for (const listener of scope.listeners) listener(stop);
  }

  /** @returns {Error | undefined} */
  ownStop() {
    return this.ownRisk() ?? this.#stopRequest;
  }

  /** @param {number} [mark] a former value of `risks`, from which risks count even outside guarded work */
  ownRisk(mark = Infinity) {
    return this.state === "alive" ? this.#pastRisk(mark) : this.loss();
  }

  #pastRisk(mark = Infinity) {
    if (this.risks <= Math.min(mark, this.#openWork ? this.#risksBeforeWork : Infinity)) return undefined;
    return new LockLost(`${this.title} was at risk during this work, which must stop`);
  }

  #inheritedRisk() {
    return this.enclosing.map((scope) => scope.risk ?? (this.uses ? scope.riskAtClose : undefined)).find(Boolean);
  }

  /** Returns why the work must stop, if it must: because of this guard, or an enclosing one. */
  currentStop() {
    this.#check();
    // Inner work must stop even after the stopped outer work has ended. A hold without work stays usable.
    const inherited = this.enclosing.map((scope) => scope.stop ?? (this.uses ? scope.stopAtClose : undefined));
    const stop = this.ownStop() ?? inherited.find(Boolean);
    if (stop) this.stopped.abort(stop);
    return stop;
  }

  /**
   * Notes that the work learns of its stop. That work may end early, so its runs are not recorded.
   * @param {Error} stop
   */
  report(stop) {
    this.markRuns(stop);
    reportStops([...this.enclosing, ...openScopes()]);
    return stop;
  }

  /** @param {Error} stop */
  markRuns(stop) {
    this.#isRequestReported = this.#stopRequest !== undefined;
    for (const run of this.reachableRuns) run.reportedStop ??= stop;
  }

  /** @param {Run} run */
  addRun(run) {
    if (!this.reachableRuns.size) for (const signal of [this.stopped, this.askedToHandOver]) signal.beginRun();
    this.reachableRuns.add(run);
  }

  loss() {
    const reason = this.#subject.lease().loss;
    return new LockLost(`${this.title} is ${reason ? `lost: ${reason}` : "at risk: a renewal is overdue"}`);
  }

  /**
   * Asks the work to stop. The lease is still renewed.
   * @param {Error} reason
   */
  stop(reason) {
    this.#stopRequest ??= reason;
    this.#deliver();
  }

  stopForClose() {
    this.#isClientClosed = true;
    this.isAbandoned = !this.isTerm && !this.enclosing.some((scope) => scope.guard?.isTerm);
    this.stop(new LockLost(`the work under ${this.title} must stop: the client is closed`));
    this.allowExit();
    // Wakes a wait for the lock.
    this.#subject.lease().changed.notify();
  }

  /** @param {string} title the lock or lease that the stopped work has tried to take */
  warnOfRefusal(title) {
    if (this.#hasWarnedOfRefusal) return;
    this.#hasWarnedOfRefusal = true;
    warn(`${title} is refused, because stopped work cannot take it: ${this.ownStop()?.message}`);
  }

  require() {
    const stop = this.currentStop();
    if (stop) throw this.report(stop);
  }

  /**
   * Throws after a risk since the mark, or during guarded work. A request to stop does not count.
   * @param {number} [mark] a former value of `risks`
   * @param {ErrorOptions} [options]
   */
  requireNoRisk(mark, options) {
    this.#check();
    const risk = this.ownRisk(mark) ?? this.#inheritedRisk();
    if (risk) throw this.report(new LockLost(risk.message, options));
  }

  /** Returns the error for the end of guarded work, by the table above. */
  #failureOfWork() {
    if (this.isReleased && this.#subject.lease().loss === RELEASED) return this.#pastRisk();
    const close = this.isAbandoned && this.#isRequestReported ? this.#stopRequest : undefined;
    return this.ownRisk() ?? this.#inheritedRisk() ?? close;
  }

  #beginWork() {
    // The signal of a hold that has recovered is still aborted, and would end the new work early.
    if (!this.#openWork && this.stopped.reason && !this.currentStop()) this.stopped = this.#newSignal();
    if (!this.#openWork++) this.#risksBeforeWork = this.risks;
  }

  /**
   * Runs guarded work that releases nothing.
   * @template T
   * @param {object} owner the run or the leadership
   * @param {() => T | PromiseLike<T>} work
   */
  async asRun(owner, work) {
    this.#beginWork();
    try {
      return await new Scope(owner, this).run(work);
    } finally {
      this.#openWork--;
    }
  }

  /**
   * Runs work, and releases unless other work goes on.
   * @template T
   * @param {() => T | PromiseLike<T>} work
   */
  async use(work) {
    this.uses++;
    this.#beginWork();
    try {
      this.require();
      const result = await new Scope(this, this).run(() => runToEnd(work));
      const failure = this.#failureOfWork();
      if (failure) throw this.report(failure);
      return result;
    } catch (error) {
      throw withoutAbortError(error);
    } finally {
      this.#openWork--;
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
      if (this.state === "lost") throw this.report(this.loss());
      await lease.wait();
    }
    await request;
  }

  /** Begins an `await using` block, and returns the function that ends it. */
  beginBlock() {
    this.uses++;
    this.#beginWork();
    return async () => {
      const failure = this.#failureOfWork();
      this.#openWork--;
      if (!--this.uses) await this.release();
      if (failure) throw this.report(failure);
    };
  }

  /** @param {string} reason */
  lose(reason) {
    this.#subject.lease().end(reason);
  }

  /** Waits for the release only briefly; it goes on in the background. */
  release() {
    for (const scope of this.enclosing.splice(0)) scope.listeners.delete(this.#inherit);
    // After a close, only the brief wait keeps the process alive.
    const leave = () => this.#subject.leave().finally(this.allowExit);
    return (this.#release ??= within(SILENCE_SECONDS, leave(), () => {}).finally(keepProcess()));
  }
}

module.exports = { Guard };
