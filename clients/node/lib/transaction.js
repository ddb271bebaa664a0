// Runs work in a fenced transaction, and commits it unless the lock was at risk meanwhile.
"use strict";
const { checkResult } = require("./arguments.js");
const { warnOfCleanup } = require("./dialects.js");
const { adapterExecutorOf, borrow, ENCLOSED, isAdapter } = require("./drivers.js");
const { LockLost, withoutAbortError } = require("./errors.js");
const { requireCommittable } = require("./runs.js");
const { Scope, scopeOf } = require("./scopes.js");

/**
 * @typedef {import("./dialects.js").Dialect} Dialect
 * @typedef {import("./drivers.js").Adapter} Adapter
 */

const ENDED_EARLY =
  "the transaction was committed or rolled back inside its work, so later statements were not fenced. " +
  "Return from the work to commit, and throw to roll back";

/** @template T */
class Transaction {
  #hold;
  #fence;
  #database;
  #work;
  #risksAtStart;
  #mayHaveCommitted = false;

  /**
   * @param {import("./hold.js").Hold} hold
   * @param {import("./fence.js").Fence} fence
   * @param {object} database
   * @param {(tx: never) => T | PromiseLike<T>} work takes what the database provides
   */
  constructor(hold, fence, database, work) {
    this.#hold = hold;
    this.#fence = fence;
    this.#database = database;
    this.#work = /** @type {(tx: unknown) => T | PromiseLike<T>} */ (work);
    this.#risksAtStart = hold.guard.risks;
  }

  async run() {
    // On another connection of the pool, it would wait for the fence of its own caller.
    if (scopeOf(this.#database)) throw new TypeError(ENCLOSED);
    this.#hold.guard.require();
    try {
      return await (isAdapter(this.#database) ? this.#runOnAdapter(this.#database) : this.#runOnDriver());
    } catch (error) {
      const failure = withoutAbortError(error);
      // A pause ends both the lock and the connection, and callers handle the former.
      if (!this.#mayHaveCommitted && !(failure instanceof LockLost)) this.#requireNoRisk({ cause: failure });
      throw failure;
    }
  }

  async #runOnDriver() {
    const session = await borrow(this.#database);
    /** @type {Dialect | undefined} */
    let dialect;
    let isCommitted = false;
    try {
      await session.begin();
      dialect = await this.#fence.dialectOf(session.execute);
      await this.#fence.raise(dialect);
      const result = await this.#runWork(dialect, () => session.lend(this.#work));
      this.#allowCommit();
      await session.execute("COMMIT");
      isCommitted = true;
      return result;
    } finally {
      await session.close(async () => {
        if (!isCommitted) await session.execute("ROLLBACK");
        await dialect?.restore();
      });
    }
  }

  /** @param {Adapter} adapter */
  async #runOnAdapter(adapter) {
    /** @type {Promise<T> | undefined} the last one, if the stack retries */
    let attempt;
    let isRunning = false;
    try {
      await adapter.transaction((tx) => {
        isRunning = true;
        return (attempt = this.#runWithin(adapter, tx).finally(() => (isRunning = false)));
      });
      if (isRunning) this.#reportEarlyEnd();
    } finally {
      // knex returns as soon as the work commits or rolls back. The lock must outlast the work.
      await attempt?.catch(() => {});
    }
    if (!attempt) throw new TypeError("the adapter's transaction(work) must run the work, and return a promise");
    return attempt;
  }

  /**
   * @param {Adapter} adapter
   * @param {unknown} tx
   */
  async #runWithin(adapter, tx) {
    const dialect = await this.#fence.dialectOf(adapterExecutorOf(adapter, tx));
    let result;
    try {
      await this.#fence.raise(dialect);
      if (await dialect.isNested()) throw new TypeError(ENCLOSED);
      result = await this.#runWork(dialect, () => this.#work(tx));
    } finally {
      // After the commit, the connection is out of reach. Only MariaDB and MySQL have a setting to restore.
      await dialect.restore().catch(async (error) => {
        warnOfCleanup("restoring the session's idle timeout", error);
        await dialect.execute("KILL CONNECTION_ID()").catch(() => {});
      });
    }
    this.#allowCommit();
    return result;
  }

  /**
   * Runs the work, and ensures that the fenced transaction is still open after it.
   * @param {Dialect} dialect
   * @param {() => T | PromiseLike<T>} work
   */
  async #runWork(dialect, work) {
    await dialect.mark();
    // The pool or the fence may have waited.
    this.#requireNoRisk();
    const result = checkResult(await new Scope(this.#database).run(work));
    if (!(await dialect.takeMark())) this.#reportEarlyEnd();
    return result;
  }

  #reportEarlyEnd() {
    this.#mayHaveCommitted = true;
    throw new TypeError(ENDED_EARLY);
  }

  #allowCommit() {
    this.#requireNoRisk();
    requireCommittable(this.#hold.guard);
    this.#mayHaveCommitted = true;
  }

  /** @param {ErrorOptions} [options] */
  #requireNoRisk(options) {
    this.#hold.guard.requireNoRiskSince(this.#risksAtStart, options);
  }
}

module.exports = { Transaction };
