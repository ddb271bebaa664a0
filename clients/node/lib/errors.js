// Defines the errors of this package; index.d.ts describes them.
"use strict";

class LeaseholdError extends Error {
  /** @override */
  name = this.constructor.name;
}
class LockLost extends LeaseholdError {
  /**
   * Also matches the error of an `await using` block that has thrown before its end reported the loss.
   * @override
   * @param {unknown} value
   */
  static [Symbol.hasInstance](value) {
    const { name, error } = Object(value);
    return Object.prototype.isPrototypeOf.call(this.prototype, name === "SuppressedError" ? error : value);
  }
}
class HandOver extends LockLost {
  /**
   * @param {string} lock
   * @param {import("./http.js").PendingHandOver} request
   */
  constructor(lock, { reason = "", by = "", within_millis }) {
    super(`lock ${lock} is to be handed over${reason && `: ${reason}`}`);
    this.reason = reason;
    this.by = by;
    this.within = Number(within_millis) / 1000 || null;
  }
}
class NotAcquired extends LeaseholdError {}
class Unavailable extends LeaseholdError {}
class Refused extends LeaseholdError {}
class StaleSnapshot extends LeaseholdError {
  code = "40001";
}

/**
 * Also knows Node's own errors under jest, where they are no instances of the test's Error.
 * @param {unknown} error
 * @returns {error is Error}
 */
const isError = (error) => typeof Object(error).message === "string";

/** @param {unknown} error */
const textOf = (error) => (isError(error) ? error.message.trim() : String(error));

/**
 * Returns the LockLost that one of Node's own functions has wrapped in an AbortError, or else the error itself.
 * @param {unknown} error
 */
const withoutAbortError = (error) =>
  isError(error) && error.name === "AbortError" && error.cause instanceof LockLost ? error.cause : error;

/** @param {string} text */
const warn = (text) => process.emitWarning(text, "LeaseholdWarning");

module.exports = {
  LeaseholdError,
  LockLost,
  HandOver,
  NotAcquired,
  Unavailable,
  Refused,
  StaleSnapshot,
  isError,
  textOf,
  warn,
  withoutAbortError,
};
