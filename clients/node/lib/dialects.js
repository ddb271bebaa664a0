// Holds the fence's statements for each database. Drivers differ in their placeholders, so the statements contain their
// values: numbers and hexadecimal digits.
"use strict";
const { hasCode, StaleSnapshot, textOf, warn } = require("./errors.js");

/**
 * @typedef {(sql: string) => Promise<string>} Execute returns the first value of the result; empty if it has none
 * @typedef {Postgres | MariaDb | MySql | Sqlite} Dialect
 */

const AUTO_COMMIT = "the fence needs a transaction, but the connection is in auto-commit mode";
const RESUMED_AUTO_COMMIT =
  "on MariaDB and MySQL, hold.fence needs auto-commit to be off, or a statement after a deadlock would be stored " +
  "without the fence. Use hold.transaction, or begin with SET autocommit = 0 instead of BEGIN, and send " +
  "SET autocommit = 1 after the commit or rollback";
// An error frees the row at once, and fails all statements until the rollback.
const ABORT = "DO $$ BEGIN RAISE 'leasehold_fence has a larger token'; END $$";
// These identify a table, whatever address leads to it. Servers in containers can share a host name and port, so both
// include the server's start time, which is in the upper bits of UUID_SHORT().
const TABLE_ON_POSTGRES =
  "extract(epoch FROM pg_postmaster_start_time()), current_database(), CAST(to_regclass('leasehold_fence') AS oid)";
const TABLE_ON_MYSQL = "UUID_SHORT() >> 24, @@hostname, @@port, DATABASE()";
// Linux rejects a longer TCP keepalive time.
const KEEPALIVE_SECONDS_MAX = 32767;
const NO_SAVEPOINT_ERRNO = 1305;
const IN_TRANSACTION_ERRNO = 1568;

/**
 * Returns whether PostgreSQL has rejected a statement because of an earlier error in its transaction.
 * @param {unknown} error
 */
const isAborted = (error) => hasCode(error, "25P02");

/**
 * @param {Execute} execute
 * @param {boolean} allowsUnfenced
 * @returns {Promise<Dialect>}
 */
async function detectDialect(execute, allowsUnfenced) {
  const product = await execute("SELECT version()").catch(async (error) => {
    if (await execute("SELECT sqlite_version()").catch(() => "")) return "SQLite";
    throw error;
  });
  if (product.startsWith("PostgreSQL")) return new Postgres(execute);
  if (product.includes("MariaDB")) return new MariaDb(execute);
  // These servers give a version of MySQL, but lock and time out differently.
  if (parseInt(product) >= 8 && !/TiDB|Vitess|OceanBase/i.test(product)) return new MySql(execute);
  if (product !== "SQLite") {
    throw new TypeError(`the fence needs PostgreSQL, MariaDB or MySQL 8, and plain rows; version() gave ${product}`);
  }
  if (allowsUnfenced) return new Sqlite(execute);
  throw new TypeError(
    "SQLite cannot be fenced. For tests, set allowUnfencedDatabases or LEASE_CLIENT_ALLOW_UNFENCED_DATABASES=true",
  );
}

/** Provides the steps that most databases share. An instance serves one transaction. */
class Standard {
  /** Finds the session that blocks the fence. */
  blockerQuery = "";
  /** Whether statements commit by themselves after the database has rolled back, as it does after a deadlock. */
  resumesAutoCommit = false;
  /** Whether `begin` turns auto-commit off. `restore` then commits, so a commit or rollback must be decided first. */
  suspendsAutoCommit = false;
  /** Identifies the table in which `lockRow` has locked a row. */
  lockedTable = "";

  /** @param {Execute} execute */
  constructor(execute) {
    this.execute = execute;
  }

  /** @param {string} hex the bytes of a lock's name */
  literal(hex) {
    return `x'${hex}'`;
  }

  /** Throws if statements would commit by themselves after the database has rolled back. */
  async requireAutoCommitOff() {
    if (this.resumesAutoCommit && (await this.execute("SELECT @@autocommit")) === "1")
      throw new TypeError(RESUMED_AUTO_COMMIT);
  }

  /** Returns what `lockedTable` would be, without waiting for a row. */
  async findTable() {
    return "";
  }

  /** Completes the fences, after `begin` and a call of `lockRow` for each lock. */
  async finish() {}

  /** Marks the current transaction for `takeMark`. */
  async mark(savepoint = "leasehold_fence") {
    await this.execute(`SAVEPOINT ${savepoint}`);
  }

  /** Returns whether the marked transaction is still open. */
  async takeMark(savepoint = "leasehold_fence") {
    try {
      await this.execute(`RELEASE SAVEPOINT ${savepoint}`);
      return true;
    } catch (error) {
      // Drizzle wraps its driver's errors.
      const isMissing = [error, Object(error).cause].some((it) => Object(it).errno === NO_SAVEPOINT_ERRNO);
      if (isMissing || /does not exist|no such savepoint/.test(textOf(error))) return false;
      throw error;
    }
  }

  /** Returns whether the fence is known to be within a savepoint of an enclosing transaction. */
  isNested() {
    return false;
  }

  /** Restores the settings of the session, or throws. */
  async restore() {}

  /** Restores the settings of the session without a commit, before a library rolls back. Throws if that fails. */
  async abandon() {
    await this.restore();
  }

  /** Restores the settings of the session after the transaction, or warns. */
  async close() {}
}

class Sqlite extends Standard {
  async begin() {}

  /** @param {bigint} token */
  async lockRow(token) {
    return token;
  }
}

class Postgres extends Standard {
  /** @override */
  blockerQuery =
    "SELECT pid, client_addr, state, query FROM pg_stat_activity " +
    "WHERE pid IN (SELECT unnest(pg_blocking_pids(pid)) FROM pg_stat_activity)";
  #transaction = "";
  /** The ID under which the fence has written its row. A savepoint has an ID of its own. */
  #writer = "";

  /**
   * @override
   * @param {string} hex
   */
  literal(hex) {
    return `decode('${hex}', 'hex')`;
  }

  /** @param {number} idle */
  async begin(idle) {
    // A session that waits for the data of COPY is not idle. Only keepalives find that its client's host is gone.
    this.#transaction = await this.execute(
      `SELECT txid_current(), set_config('idle_in_transaction_session_timeout', '${idle}s', true),
      set_config('tcp_user_timeout', '${idle}s', true), set_config('tcp_keepalives_interval', '1', true),
      set_config('tcp_keepalives_idle', '${Math.min(idle, KEEPALIVE_SECONDS_MAX)}', true)`,
    );
  }

  /**
   * Returns the larger of the two tokens. Each call writes the row, so that PostgreSQL refuses an older snapshot.
   * The fence never reads the table: at SERIALIZABLE, a read would conflict with the fences of other locks.
   * @param {bigint} token
   * @param {string} name
   */
  async lockRow(token, name) {
    const row = await this.execute(`
      INSERT INTO leasehold_fence AS f (name, token, uses) SELECT ${name}, ${token}, 1
      WHERE txid_current() = ${this.#transaction} ON CONFLICT (name)
      DO UPDATE SET token = GREATEST(f.token, excluded.token), uses = f.uses + 1
      RETURNING concat_ws(' ', token, xmin, ${TABLE_ON_POSTGRES})`);
    const [stored, writer = "", ...table] = row.split(" ");
    if (!stored) throw new TypeError(AUTO_COMMIT);
    this.#writer = writer;
    this.lockedTable = table.join(" ");
    if (BigInt(stored) > token) await this.execute(ABORT).catch(() => {});
    return BigInt(stored);
  }

  /** @override */
  findTable() {
    return this.execute(`SELECT concat_ws(' ', ${TABLE_ON_POSTGRES})`);
  }

  /**
   * The transaction's ID serves as the mark.
   * @override
   */
  async mark() {}

  /** @override */
  async takeMark() {
    try {
      return (await this.execute("SELECT txid_current()")) === this.#transaction;
    } catch (cause) {
      if (!isAborted(cause)) throw cause;
      throw new TypeError("the work has ignored an error that aborted its transaction", { cause });
    }
  }

  /** @override */
  isNested() {
    return BigInt(this.#writer) !== BigInt.asUintN(32, BigInt(this.#transaction));
  }
}

class MariaDb extends Standard {
  /** @override */
  blockerQuery =
    "SELECT trx_mysql_thread_id, trx_started FROM information_schema.innodb_trx " +
    "WHERE trx_id IN (SELECT blocking_trx_id FROM information_schema.innodb_lock_waits)";
  /** @override */
  resumesAutoCommit = true;
  idleVariable = "idle_write_transaction_timeout";
  #replacesIdle = false;
  /** @type {{name: string, token: bigint, latest: string}[]} */
  #lockedRows = [];

  async isAutoCommit() {
    return (await this.execute("SELECT @@in_transaction OR NOT @@autocommit")) !== "1";
  }

  async isInTransaction() {
    return (await this.execute("SELECT @@in_transaction")) === "1";
  }

  /** @param {number} idle */
  async begin(idle) {
    if (await this.isAutoCommit()) throw new TypeError(AUTO_COMMIT);
    this.#replacesIdle = true;
    const autoCommit = this.suspendsAutoCommit ? ", @leasehold_autocommit = @@autocommit, autocommit = 0" : "";
    await this.#step(`SET @leasehold_idle = ${this.#ownIdle}, ${this.idleVariable} = ${idle}${autoCommit}`);
  }

  /**
   * Locks the row without changing it, and returns the larger of the two tokens.
   * @param {bigint} token
   * @param {string} name
   */
  async lockRow(token, name) {
    // A locking read of a missing row would lock other names too.
    await this.#step(
      `INSERT INTO leasehold_fence (name, token, uses) VALUES (${name}, 0, 0) ON DUPLICATE KEY UPDATE uses = uses`,
    );
    const row = await this.#step(
      `SELECT CONCAT_WS(' ', token, uses, ${TABLE_ON_MYSQL}) FROM leasehold_fence WHERE name = ${name} FOR UPDATE`,
    );
    if (!row) await this.#fail(new RangeError("the name does not fit the column of leasehold_fence"));
    const [stored = "", uses, ...table] = row.split(" ");
    if (BigInt(stored) > token) {
      await this.#rollBack();
      return BigInt(stored);
    }
    this.lockedTable = table.join(" ");
    this.#lockedRows.push({ name, token, latest: `${stored} ${uses}` });
    return token;
  }

  /** @override */
  findTable() {
    return this.execute(`SELECT CONCAT_WS(' ', ${TABLE_ON_MYSQL})`);
  }

  /**
   * Writes the tokens. The first plain read fixes the snapshot, so it must follow the waits for all rows.
   * @override
   */
  async finish() {
    for (const { name, token, latest } of this.#lockedRows) {
      // InnoDB accepts writes from an older snapshot, which only a plain read shows.
      if ((await this.#step(`SELECT CONCAT(token, ' ', uses) FROM leasehold_fence WHERE name = ${name}`)) !== latest)
        await this.#fail(new StaleSnapshot("the snapshot is older than the fence; repeat the transaction"));
      await this.#step(`UPDATE leasehold_fence SET token = ${token}, uses = uses + 1 WHERE name = ${name}`);
    }
  }

  /** @param {string} sql */
  #step(sql) {
    return this.execute(sql).catch((error) => this.#fail(error));
  }

  /**
   * @param {unknown} error
   * @returns {Promise<never>}
   */
  async #fail(error) {
    await this.#rollBack();
    throw error;
  }

  /** Frees the rows, which must not stay locked without the timeout, and restores the session. */
  async #rollBack() {
    await this.execute("ROLLBACK").catch((error) => warnOfCleanup("ROLLBACK", error));
    // After a failed rollback, restoring auto-commit would commit. Its caller can discard the connection instead.
    if (!this.suspendsAutoCommit) await this.close();
  }

  /** The session keeps its own timeout in a variable, so that several fences can be closed in any order. */
  get #ownIdle() {
    return `COALESCE(@leasehold_idle, @@${this.idleVariable})`;
  }

  /** @override */
  async restore() {
    if (!this.#replacesIdle) return;
    const idle = `${this.idleVariable} = CAST(${this.#ownIdle} AS UNSIGNED), @leasehold_idle = NULL`;
    const autoCommit = this.suspendsAutoCommit ? "autocommit = @leasehold_autocommit, " : "";
    await this.execute(`SET ${autoCommit}${idle}`);
    this.#replacesIdle = false;
  }

  /**
   * A branch of the work may send statements until the library has rolled back, so no step leaves them a way to write.
   * @override
   */
  async abandon() {
    if (!this.suspendsAutoCommit || !this.#replacesIdle) return this.restore();
    await this.execute("SET SESSION TRANSACTION READ ONLY");
    await this.execute("ROLLBACK");
    await this.restore();
    await this.execute("START TRANSACTION READ ONLY");
    await this.execute("SET SESSION TRANSACTION READ WRITE");
  }

  /** @override */
  async close() {
    if (!this.#replacesIdle) return;
    if (await this.isInTransaction().catch(() => false))
      warn("a fence was closed before its commit or rollback, so a paused holder can block its successor");
    await this.restore().catch((error) => warnOfCleanup(`restoring ${this.idleVariable}`, error));
  }
}

/** Replaces the variables that MySQL lacks. */
class MySql extends MariaDb {
  /** @override */
  blockerQuery = "SELECT blocking_pid, blocking_trx_started FROM sys.innodb_lock_waits";
  /** @override */
  idleVariable = "wait_timeout";

  /** @override */
  async isAutoCommit() {
    await this.mark("leasehold_probe");
    return !(await this.takeMark("leasehold_probe"));
  }

  /**
   * MySQL rejects this statement within a transaction.
   * @override
   */
  async isInTransaction() {
    return this.execute("SET @@transaction_read_only = @@transaction_read_only").then(
      () => false,
      (error) => Object(error).errno === IN_TRANSACTION_ERRNO,
    );
  }
}

/**
 * @param {string} step
 * @param {unknown} error
 */
function warnOfCleanup(step, error) {
  warn(`${step} failed, which is harmless only if the connection has ended: ${textOf(error)}`);
}

module.exports = { detectDialect, isAborted, warnOfCleanup };
