// Tracks the work's use of its `tx`: whether the work may still call it, and how long the work has left it idle.
"use strict";
const { isAborted } = require("./dialects.js");
const { isError } = require("./errors.js");
const { runToEnd } = require("./results.js");
const { clock } = require("./time.js");

const WORK_ENDED = "the work of this transaction has ended, so the statement would not be fenced; await it in the work";
const ENDED_EARLY =
  "the transaction was committed or rolled back inside its work, so later statements are not fenced. " +
  "Return from the work to commit, and throw to roll back. A deadlock rolls back, so catch it outside the transaction";
const NESTED =
  "hold.transaction refuses a nested transaction or a commit inside its work, and rolls back. " +
  "Run the statements directly on tx, or use a savepoint; return from the work to commit";
// The database's idle time begins with its last answer to the fence, shortly before the work.
const IDLE_MARGIN_SECONDS = 0.2;

/**
 * Returns whether pg would return this query itself, as for a cursor or a stream. Its caller expects no promise.
 * @param {unknown} query
 */
const isSubmittable = (query) => typeof Object(query).submit === "function";

/** Lends a transaction to one call of the work. */
class Loan {
  /** @type {Error | undefined} why `tx` rejects calls, once it does */
  refusal;
  #idle;
  /** @type {number | undefined} by `clock`, while the work runs */
  #lastCallAt;
  #longestPause = 0;
  #hasTimedOut = false;

  /** @param {number} idle the seconds after which the database ends an idle transaction */
  constructor(idle) {
    this.#idle = idle;
  }

  /**
   * Runs the work and the queries that it returns, and ends the loan.
   * A branch of a rejected Promise.all may go on after that.
   * @template T
   * @param {() => T | PromiseLike<T>} work
   */
  async run(work) {
    this.#lastCallAt = clock();
    try {
      return await runToEnd(work);
    } finally {
      this.noteCall();
      this.#lastCallAt = undefined;
      this.end(new TypeError(WORK_ENDED));
    }
  }

  /** @param {Error} reason */
  end(reason) {
    this.refusal ??= reason;
  }

  noteCall() {
    if (this.#lastCallAt === undefined) return;
    const now = clock();
    this.#longestPause = Math.max(this.#longestPause, now - this.#lastCallAt);
    this.#lastCallAt = now;
  }

  /**
   * Attributes a failure to the idle timeout if the work has paused for that long, and the connection has ended.
   * The error does not show this: MariaDB only closes the socket, and libraries report their failed rollback.
   * @param {import("./dialects.js").Execute} execute
   */
  async diagnose(execute) {
    if (this.#longestPause < this.#idle - IDLE_MARGIN_SECONDS) return;
    await execute("SELECT 1").catch((error) => (this.#hasTimedOut = !isAborted(error)));
  }

  /**
   * Adds the diagnosis to an error's message. Callers may depend on the error's class and code, so it is not wrapped.
   * @param {unknown} error
   */
  explain(error) {
    if (!this.#hasTimedOut || !isError(error)) return;
    const { message, stack } = error;
    const explained =
      `the database ends a transaction that is idle for ${this.#idle} s, and the work made no call of tx for ` +
      `${this.#longestPause.toFixed(1)} s. Move slow steps out of the transaction, or allow more time with ` +
      `hold.transaction(db, { idle: seconds }, work). The error was: ${message}`;
    Reflect.defineProperty(error, "message", { value: explained, writable: true, configurable: true });
    const explainedStack = stack?.replace(message, () => explained);
    Reflect.set(error, "stack", explainedStack);
  }
}

module.exports = { ENDED_EARLY, isSubmittable, Loan, NESTED };
