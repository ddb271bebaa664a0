// Raises a lock's token in the table leasehold_fence, through pg or mysql2. They differ in their placeholders, so the
// statements contain their values: numbers and hexadecimal digits.
"use strict";
const { LockLost, Refused, StaleSnapshot, textOf, warn } = require("./errors.js");

const NAME_BYTES_MAX = 1024;
// Below the limits of both databases.
const IDLE_SECONDS_MAX = 24 * 24 * 3600;
const AUTO_COMMIT = "the fence needs a transaction, but the connection is in auto-commit mode";
// The session keeps its own timeout in a variable, so that several fences can be closed in any order.
const SAVE_IDLE = "SET @leasehold_idle = COALESCE(@leasehold_idle, @@idle_write_transaction_timeout)";
const RESTORE_IDLE =
  "SET idle_write_transaction_timeout = " +
  "CAST(COALESCE(@leasehold_idle, @@idle_write_transaction_timeout) AS UNSIGNED), @leasehold_idle = NULL";
// An error frees the row at once, and fails all statements until the rollback.
const ABORT = "DO $$ BEGIN RAISE 'leasehold_fence has a larger token'; END $$";

class Fence {
  #connection;
  #token;
  #idle;
  #replacesIdle = false;

  /**
   * @param {import("../index.js").SqlConnection} connection
   * @param {bigint} token
   * @param {number} idle
   */
  constructor(connection, token, idle) {
    if (typeof connection?.query !== "function" || "totalCount" in connection || "getConnection" in connection) {
      throw new TypeError("the fence needs one connection of pg or mysql2, and no pool");
    }
    this.#connection = connection.promise?.() ?? connection;
    this.#token = token;
    this.#idle = Math.min(idle, IDLE_SECONDS_MAX);
  }

  /**
   * @param {string} lock
   * @param {() => Promise<boolean>} isHeld asks the cluster
   */
  async raise(lock, isHeld) {
    if (Buffer.byteLength(lock) > NAME_BYTES_MAX)
      throw new RangeError(`the fence needs a name of at most ${NAME_BYTES_MAX} bytes`);
    const product = await this.#execute("SELECT version()");
    const isPostgres = product.startsWith("PostgreSQL");
    if (!isPostgres && !product.includes("MariaDB"))
      throw new TypeError(`the fence needs PostgreSQL or MariaDB, and plain rows; version() gave ${product}`);
    const hex = Buffer.from(lock).toString("hex");
    const name = isPostgres ? `decode('${hex}', 'hex')` : `x'${hex}'`;
    const stored = await (isPostgres ? this.#raiseOnPostgres(name) : this.#raiseOnMariaDb(name));
    if (stored === this.#token) return this;
    const found = `the database has token ${stored} for lock ${lock}, and this hold has ${this.#token}`;
    if (!(await isHeld())) throw new LockLost(`the lock is lost: ${found}`);
    throw new Refused(
      `${found}, which the cluster confirms. So the cluster was set up anew, or two clusters share the table. ` +
        `Once no holder of the other one runs: DELETE FROM leasehold_fence WHERE name = ${name}`,
    );
  }

  /**
   * Returns the stored token. Each call writes the row, so that PostgreSQL refuses an older snapshot.
   * @param {string} name
   */
  async #raiseOnPostgres(name) {
    const transaction = await this.#execute(
      `SELECT txid_current(), set_config('idle_in_transaction_session_timeout', '${this.#idle}s', true),
      set_config('tcp_user_timeout', '${this.#idle}s', true)`,
    );
    const stored = await this.#execute(`
      INSERT INTO leasehold_fence AS f (name, token, uses) SELECT ${name}, ${this.#token}, 1
      WHERE txid_current() = ${transaction} ON CONFLICT (name)
      DO UPDATE SET token = GREATEST(f.token, excluded.token), uses = f.uses + 1 RETURNING token::text`);
    if (!stored) throw new TypeError(AUTO_COMMIT);
    if (BigInt(stored) > this.#token) await this.#execute(ABORT).catch(() => {});
    return BigInt(stored);
  }

  /**
   * Returns the stored token. MariaDB accepts writes from an older snapshot, which only a plain read shows.
   * @param {string} name
   */
  async #raiseOnMariaDb(name) {
    if ((await this.#execute("SELECT @@in_transaction OR NOT @@autocommit")) !== "1") throw new TypeError(AUTO_COMMIT);
    this.#replacesIdle = true;
    let isRaised = false;
    try {
      await this.#execute(`${SAVE_IDLE}, idle_write_transaction_timeout = ${this.#idle}`);
      // Locks the row without changing it. A locking read of a missing row would lock other names too.
      await this.#execute(
        `INSERT INTO leasehold_fence (name, token, uses) VALUES (${name}, 0, 0) ON DUPLICATE KEY UPDATE uses = uses`,
      );
      const read = `SELECT CONCAT(token, ' ', uses) FROM leasehold_fence WHERE name = ${name}`;
      const latest = await this.#execute(`${read} FOR UPDATE`);
      if (!latest) throw new RangeError("the name does not fit the column of leasehold_fence");
      const stored = BigInt(latest.replace(/ .*/, ""));
      if (stored > this.#token) return stored;
      if ((await this.#execute(read)) !== latest)
        throw new StaleSnapshot("the snapshot is older than the fence; repeat the transaction");
      await this.#execute(`UPDATE leasehold_fence SET token = ${this.#token}, uses = uses + 1 WHERE name = ${name}`);
      isRaised = true;
      return this.#token;
    } finally {
      // The row must not stay locked without the timeout.
      if (!isRaised) await this.#executeUnlessEnded("ROLLBACK").then(this.close);
    }
  }

  /**
   * Returns the first value of a statement's result; empty if it has none.
   * @param {string} sql
   */
  async #execute(sql) {
    const result = await this.#connection.query(sql);
    const rows = Array.isArray(result) ? result[0] : Object(result).rows;
    return String(Object.values(rows?.[0] ?? {})[0] ?? "");
  }

  /** @param {string} sql */
  #executeUnlessEnded(sql) {
    return this.#execute(sql).catch((error) =>
      warn(`${sql} failed, which is harmless only if the connection has ended: ${textOf(error)}`),
    );
  }

  close = async () => {
    if (!this.#replacesIdle) return;
    this.#replacesIdle = false;
    if ((await this.#executeUnlessEnded("SELECT @@in_transaction")) === "1")
      warn("a fence was closed before its commit or rollback, so a paused holder can block its successor");
    await this.#executeUnlessEnded(RESTORE_IDLE);
  };

  [Symbol.asyncDispose] = this.close;
}

module.exports = { Fence };
