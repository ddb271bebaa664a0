// Provides an AbortSignal that detects whether its abort can have reached the work.
"use strict";
const { events } = require("./node.js");

/** Returns the property that AbortSignal.any adds to its sources, which get no listener. */
function findSourceMark() {
  const { signal } = new AbortController();
  const before = Reflect.ownKeys(signal);
  AbortSignal.any?.([signal]);
  return Reflect.ownKeys(signal).find((key) => !before.includes(key));
}

const SOURCE_MARK = findSourceMark();

/**
 * Reports an abort if the current run has obtained the signal. A signal that was obtained earlier, such as for a pause
 * between two runs, counts only if it is still in use: it has a listener or a dependent signal, or is read afterwards.
 */
class StopSignal {
  /** @type {Error | undefined} reading it reports nothing */
  reason;
  /** @type {AbortController | undefined} */
  #controller;
  #isObtained = false;
  #report;

  /** @param {(reason: Error) => void} report */
  constructor(report) {
    this.#report = () => this.reason && report(this.reason);
  }

  /** Whether the program has ever obtained it. */
  get exists() {
    return this.#controller !== undefined;
  }

  obtain() {
    this.#isObtained = true;
    this.#report();
    return (this.#controller ??= this.#newController()).signal;
  }

  beginRun() {
    // Without the mark, a signal that is no longer in use cannot be recognized.
    if (SOURCE_MARK) this.#isObtained = false;
  }

  /** @param {Error} reason */
  abort(reason) {
    if (this.reason) return;
    this.reason = reason;
    if (!this.#controller) return;
    const { signal } = this.#controller;
    const isSource = SOURCE_MARK && SOURCE_MARK in signal;
    if (this.#isObtained || isSource || events.getEventListeners(signal, "abort").length) this.#report();
    this.#controller.abort(reason);
  }

  #newController() {
    const controller = new AbortController();
    const { signal } = controller;
    if (this.reason) controller.abort(this.reason);
    for (const name of ["aborted", "reason"]) {
      const get = () => {
        this.#report();
        return Reflect.get(AbortSignal.prototype, name, signal);
      };
      Object.defineProperty(signal, name, { get, configurable: true });
    }
    signal.throwIfAborted = () => {
      if (signal.aborted) throw signal.reason;
    };
    return controller;
  }
}

module.exports = { StopSignal };
