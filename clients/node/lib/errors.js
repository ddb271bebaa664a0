// Defines the errors of this package; index.d.ts describes them.
"use strict";

/** @typedef {{reason?: string, by?: string, within_millis?: string}} PendingHandOver */

const CAUSES_MAX = 8;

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
   * @param {PendingHandOver} request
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
class OutcomeUnknown extends LeaseholdError {}
class Refused extends LeaseholdError {}
/** Marks a refusal whose cause is a limit, such as that of a member's memory. Programs see it as Refused. */
class OverLimit extends Refused {
  /** @override */
  name = "Refused";
}
class StaleSnapshot extends LeaseholdError {
  code = "40001";
}

/**
 * Returns whether a value is an error. Under jest, `instanceof Error` is false for Node's own errors.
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

/**
 * Returns whether an error or one of its causes has a code. Libraries such as Drizzle wrap their driver's errors.
 * @param {unknown} error
 * @param {string} code
 */
function hasCode(error, code) {
  for (let depth = 0; error && depth < CAUSES_MAX; depth++, error = Object(error).cause) {
    if (Object(error).code === code) return true;
  }
  return false;
}

/** @param {string} text */
const warn = (text) => process.emitWarning(text, "LeaseholdWarning");

module.exports = {
  LeaseholdError,
  LockLost,
  HandOver,
  NotAcquired,
  Unavailable,
  OutcomeUnknown,
  OverLimit,
  Refused,
  StaleSnapshot,
  hasCode,
  isError,
  textOf,
  warn,
  withoutAbortError,
};
