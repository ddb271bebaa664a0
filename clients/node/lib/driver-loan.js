// Wraps a connection of pg or mysql2 for the work, so that no statement commits early or runs after the transaction.
"use strict";
const { ENDED_EARLY, isSubmittable, Loan, NESTED } = require("./loan.js");

const COMMENT = /\/\*[^]*?\*\/|(?:--|#).*/g;
const BEGIN = /^\s*(?:BEGIN\b(?!\s+NOT\s+ATOMIC)|START\s+TRANSACTION\b)/i;
const AUTO_COMMIT_ON = /^\s*SET\s(?:[^']*[\s,.])?(?:@@)?autocommit\s*:?=(?!\s*(?:0|OFF|FALSE)\b)/i;
const COMMIT = /^\s*(?:COMMIT|END)\b/i;
const ROLLBACK = /^\s*(?:ROLLBACK|ABORT)\b(?!\s+(?:WORK\s+|TRANSACTION\s+)?TO\b)/i;
// The search for a statement's first words reads at most this many characters.
const HEAD_LENGTH_MAX = 4096;

/** @type {Map<string | symbol, string>} the statements that mysql2 has methods for */
const STATEMENTS = new Map([
  ["beginTransaction", "BEGIN"],
  ["commit", "COMMIT"],
  ["rollback", "ROLLBACK"],
]);

/** @param {unknown} query a text, or the options of pg or mysql2 */
function headOf(query) {
  const sql = typeof query === "string" ? query : (Object(query).text ?? Object(query).sql);
  return typeof sql === "string" ? sql.slice(0, HEAD_LENGTH_MAX).replace(COMMENT, " ") : "";
}

function refuseRelease() {
  throw new TypeError("the work must not release its connection, which hold.transaction still needs for the commit");
}

class DriverLoan extends Loan {
  /** @type {Error | undefined} */
  #refusedCommit;
  /** On MariaDB and MySQL, a BEGIN commits, and so does turning auto-commit on. */
  #commitsImplicitly = false;

  /**
   * Runs the work. Fails after a refused commit, even if the work or its library has caught or replaced that error.
   * @template T
   * @param {object} connection
   * @param {(tx: unknown) => T | PromiseLike<T>} work
   */
  lend(connection, work) {
    this.#commitsImplicitly = "beginTransaction" in connection;
    return this.run(() => work(this.#wrap(connection))).finally(() => {
      if (this.#refusedCommit) throw this.#refusedCommit;
    });
  }

  /**
   * @param {object} target the connection, or a prepared statement of mysql2
   * @returns {object}
   */
  #wrap(target) {
    return new Proxy(target, {
      get: (_, name) => {
        const member = Reflect.get(target, name);
        if (typeof member !== "function") return member;
        if (name === "release") return refuseRelease;
        /** @param {unknown[]} args */
        const send = (...args) => this.#send(target, name, args);
        if (name === "prepare") return async (/** @type {unknown} */ sql) => this.#wrap(Object(await send(sql)));
        return name === "query" || name === "execute" || STATEMENTS.has(name) ? send : member;
      },
    });
  }

  /**
   * @param {object} target
   * @param {string | symbol} method
   * @param {unknown[]} args
   * @returns {unknown}
   */
  #send(target, method, args) {
    this.noteCall();
    const sql = STATEMENTS.get(method) ?? headOf(args[0]);
    if (COMMIT.test(sql) || (this.#commitsImplicitly && (BEGIN.test(sql) || AUTO_COMMIT_ON.test(sql)))) {
      this.end((this.#refusedCommit ??= new TypeError(NESTED)));
    }
    if (this.refusal) {
      if (isSubmittable(args[0])) throw this.refusal;
      const [rejection, callback] = [Promise.reject(this.refusal), args.at(-1)];
      return typeof callback === "function" ? rejection.catch((error) => callback(error)) : rejection;
    }
    // Work may roll back before it throws. Any later statement would commit by itself.
    if (ROLLBACK.test(sql)) this.end(new TypeError(ENDED_EARLY));
    return Reflect.get(target, method).apply(target, args);
  }
}

module.exports = { DriverLoan };
