// Runs transactions and statements through an adapter, whose library owns the connection.
"use strict";
const { firstValue, has, rowsOf } = require("./drivers.js");
const { hasCode } = require("./errors.js");
const { ENDED_EARLY } = require("./loan.js");
const { afterInput } = require("./time.js");

/** @typedef {import("../index.js").SqlAdapter<unknown>} Adapter */

const TRANSACTION_ENDED =
  "the transaction has ended before its work, so the statement would not be fenced. " +
  "Its connection was lost or idle for too long, or the work has rolled back";
// Node takes a turn of the event loop for each of a socket's last data, end, shutdown and close. This leaves a reserve.
const CLOSE_TURNS = 8;

/** The objects of these libraries have `transaction` and `query` too, with other parameters. */
const LOOKALIKES = [
  { library: "TypeORM", methods: ["getRepository", "createQueryBuilder"], query: "tx.query(sql)" },
  { library: "Sequelize", methods: ["getQueryInterface", "define"], query: "db.query(sql, { transaction: tx })" },
];

/**
 * Throws for an object that only resembles an adapter.
 * @param {unknown} database
 * @returns {database is Adapter}
 */
function isAdapter(database) {
  if (!has(database, "transaction", "query")) return false;
  const lookalike = LOOKALIKES.find(({ methods }) => has(database, ...methods));
  if (!lookalike) return true;
  throw new TypeError(
    `an object of ${lookalike.library} is not an adapter. Pass a pool of pg or mysql2, or an adapter such as ` +
      `{ transaction: (work) => db.transaction(work), query: (tx, sql) => ${lookalike.query} }`,
  );
}

/**
 * Rethrows once the library knows whether the database has closed the socket. postgres.js 3 never recovers from a
 * statement that it gets during the close.
 * @param {unknown} error
 * @returns {Promise<never>}
 */
async function rethrowAfterClose(error) {
  for (let turn = 0; turn < CLOSE_TURNS; turn++) await afterInput();
  throw error;
}

/** Uses one transaction that the library has begun. The library may end it at any time. */
class AdapterSession {
  isRunning = true;
  #adapter;
  #tx;
  #loan;
  /** @type {Error | undefined} */
  #ending;

  /**
   * @param {Adapter} adapter
   * @param {unknown} tx
   * @param {import("./adapter-loan.js").AdapterLoan} loan
   */
  constructor(adapter, tx, loan) {
    this.#adapter = adapter;
    this.#tx = tx;
    this.#loan = loan;
  }

  /** postgres.js 3 sends later statements to the closed socket, which ends the process, or to its next connection. */
  get #isDisconnected() {
    return hasCode(this.#ending, "CONNECTION_CLOSED");
  }

  /** @type {import("./dialects.js").Execute} */
  execute = async (sql) => {
    if (this.#isDisconnected) throw this.#ending;
    const answer = this.#adapter.query(this.#tx, sql);
    this.#loan.isSynchronous = !has(answer, "then");
    const result = await answer;
    // No statement of the fence has two rows, so a pair consists of mysql2's rows and fields.
    return firstValue(Array.isArray(result) && result.length < 2 ? result : rowsOf(result));
  };

  /**
   * @template T
   * @param {(tx: unknown) => T | PromiseLike<T>} work
   */
  async lend(work) {
    const result = await this.#loan.lend(this.#tx, work).catch(rethrowAfterClose);
    if (this.#ending) throw this.#ending;
    return result;
  }

  /**
   * Passes an outcome to the library, which then commits or rolls back. Never settles if the library must send neither.
   * @param {Promise<unknown>} outcome
   */
  async report(outcome) {
    await outcome.catch(rethrowAfterClose).catch(() => {});
    this.isRunning = false;
    return this.#isDisconnected ? new Promise(() => {}) : outcome;
  }

  /**
   * Notes that the library's `transaction` has settled.
   * @param {ErrorOptions} [failure]
   */
  end(failure) {
    this.#ending ??= new TypeError(failure ? TRANSACTION_ENDED : ENDED_EARLY, failure);
    this.#loan.end(this.#ending);
  }
}

module.exports = { AdapterSession, isAdapter };
