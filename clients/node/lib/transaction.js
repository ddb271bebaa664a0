// Runs work in a fenced transaction, and commits it unless the lock was at risk meanwhile.
"use strict";
const { AdapterLoan } = require("./adapter-loan.js");
const { AdapterSession, isAdapter } = require("./adapters.js");
const { warnOfCleanup } = require("./dialects.js");
const { DriverLoan } = require("./driver-loan.js");
const { borrow, ENCLOSED } = require("./drivers.js");
const { LockLost, withoutAbortError } = require("./errors.js");
const { allowsOwnEnd, isSavepoint } = require("./libraries.js");
const { ENDED_EARLY } = require("./loan.js");
const { requireCommittable } = require("./runs.js");
const { openTransactions, scopeOf, TransactionScope } = require("./scopes.js");

/**
 * @typedef {import("./dialects.js").Dialect} Dialect
 * @typedef {import("./adapters.js").Adapter} Adapter
 */

/** @template T */
class Transaction {
  #guard;
  #fence;
  #database;
  #work;
  #risksAtStart;
  #enclosing = openTransactions();
  #mayHaveCommitted = false;
  /** @type {import("./loan.js").Loan | undefined} the last one, if the library retries */
  #loan;

  /**
   * @param {import("./guard.js").Guard} guard
   * @param {import("./fence.js").Fence} fence
   * @param {object} database
   * @param {(tx: never) => T | PromiseLike<T>} work takes what the database provides
   */
  constructor(guard, fence, database, work) {
    this.#guard = guard;
    this.#fence = fence;
    this.#database = database;
    this.#work = /** @type {(tx: unknown) => T | PromiseLike<T>} */ (work);
    this.#risksAtStart = guard.risks;
  }

  async run() {
    // On another connection of the pool, it would wait for the fence of its own caller.
    if (scopeOf(this.#database)) throw new TypeError(ENCLOSED);
    this.#guard.require();
    try {
      return await (isAdapter(this.#database) ? this.#runOnAdapter(this.#database) : this.#runOnDriver());
    } catch (error) {
      const failure = withoutAbortError(error);
      if (this.#mayHaveCommitted || failure instanceof LockLost) throw failure;
      // A long pause ends both the lock and the connection. Report the lost lock, which callers handle.
      this.#requireNoRisk({ cause: failure });
      this.#loan?.explain(failure);
      throw failure;
    }
  }

  async #runOnDriver() {
    const session = await borrow(this.#database);
    const loan = (this.#loan = new DriverLoan(this.#fence.idle));
    /** @type {Dialect | undefined} */
    let dialect;
    let isCommitted = false;
    try {
      await session.begin();
      dialect = await this.#fence.dialectOf(session.execute);
      dialect.suspendsAutoCommit = dialect.resumesAutoCommit;
      await this.#raiseFence(dialect);
      const result = await this.#runWork(dialect, () => loan.lend(session.connection, this.#work));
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
    /** @type {AdapterSession | undefined} */
    let session;
    try {
      await adapter.transaction((tx) => {
        const loan = (this.#loan = new AdapterLoan(this.#fence.idle, () => this.#requireNoRisk()));
        session = new AdapterSession(adapter, tx, loan);
        attempt = this.#runWithin(session, tx);
        return session.report(attempt);
      });
      session?.end();
      if (session?.isRunning) this.#reportEarlyEnd();
    } catch (cause) {
      session?.end({ cause });
      throw cause;
    } finally {
      // knex returns as soon as the work commits or rolls back. The lock must outlast the work.
      await attempt?.catch(() => {});
    }
    if (!attempt) throw new TypeError("the adapter's transaction(work) must run the work, and return a promise");
    return attempt;
  }

  /**
   * Restores the session before the library ends the transaction, since the connection is out of reach after that.
   * @param {AdapterSession} session
   * @param {unknown} tx
   */
  async #runWithin(session, tx) {
    const dialect = await this.#fence.dialectOf(session.execute);
    dialect.suspendsAutoCommit = dialect.resumesAutoCommit && allowsOwnEnd(tx);
    if (dialect.suspendsAutoCommit && isSavepoint(tx)) throw new TypeError(ENCLOSED);
    /** @param {unknown} error */
    const discard = async (error) => {
      warnOfCleanup("restoring the session's settings", error);
      await dialect.execute("KILL CONNECTION_ID()").catch(() => {});
    };
    try {
      await this.#raiseFence(dialect);
      if (dialect.isNested()) throw new TypeError(ENCLOSED);
      const result = await this.#runWork(dialect, () => session.lend(this.#work));
      if (!dialect.suspendsAutoCommit) await dialect.restore();
      this.#allowCommit();
      // Turning auto-commit on is the commit, and leaves the library nothing to commit.
      if (dialect.suspendsAutoCommit) await dialect.restore();
      return result;
    } catch (error) {
      await dialect.abandon().catch(discard);
      throw error;
    }
  }

  /**
   * Refuses to wait for a row that an enclosing transaction has locked through another pool or connection.
   * @param {Dialect} dialect
   */
  async #raiseFence(dialect) {
    const ofSameLock = this.#enclosing.filter(({ entries }) => this.#fence.entries.some((it) => entries.includes(it)));
    const table = ofSameLock.length ? await dialect.findTable() : "";
    if (table && ofSameLock.some((scope) => scope.isOpen && scope.table === table)) throw new TypeError(ENCLOSED);
    await this.#fence.raise(dialect);
  }

  /**
   * Runs the work, and ensures that the fenced transaction is still open after it.
   * @param {Dialect} dialect
   * @param {() => T | PromiseLike<T>} work
   */
  async #runWork(dialect, work) {
    await dialect.mark();
    // The lock may have become at risk during the wait for a connection or for the fence.
    this.#requireNoRisk();
    try {
      const result = await new TransactionScope(this.#database, this.#fence.entries, dialect.lockedTable).run(work);
      if (!(await dialect.takeMark())) this.#reportEarlyEnd();
      return result;
    } catch (error) {
      await this.#loan?.diagnose(dialect.execute);
      throw error;
    }
  }

  #reportEarlyEnd() {
    this.#mayHaveCommitted = true;
    throw new TypeError(ENDED_EARLY);
  }

  #allowCommit() {
    this.#requireNoRisk();
    requireCommittable(this.#guard);
    this.#mayHaveCommitted = true;
  }

  /** @param {ErrorOptions} [options] */
  #requireNoRisk(options) {
    this.#guard.requireNoRisk(this.#risksAtStart, options);
  }
}

module.exports = { Transaction };
