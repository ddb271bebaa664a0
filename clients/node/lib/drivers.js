// Runs statements through pg and mysql2, and borrows the connections of those drivers.
"use strict";

/**
 * @typedef {import("./dialects.js").Execute} Execute
 * @typedef {import("node:events").EventEmitter} Emitter
 * @typedef {Emitter & {query(sql: string): Promise<unknown>, release(discards?: boolean): void}} Queryable
 * @typedef {Queryable & {end(): Promise<void>}} PgConnection
 * @typedef {Queryable & {beginTransaction(): Promise<void>, destroy(): void, connection: object}} MySqlConnection
 */

const ENCLOSED = "hold.transaction cannot run within another transaction, since it must commit its own";
const SERVER_STATUS_IN_TRANS = 1;

/** @type {WeakSet<object>} the connections that serve a transaction */
const busy = new WeakSet();

const ignore = () => {};

/** @type {(value: unknown, ...methods: string[]) => boolean} */
const has = (value, ...methods) => methods.every((name) => typeof Object(value)[name] === "function");

/** @param {unknown} rows */
const firstValue = (rows) => String(Object.values(Object(rows)[0] ?? {})[0] ?? "");

/** @param {unknown} result of pg or mysql2 */
const rowsOf = (result) => (Array.isArray(result) ? result[0] : Object(result).rows);

/**
 * @param {import("../index.js").SqlConnection} connection
 * @returns {Execute}
 */
function executorOf(connection) {
  if (!has(connection, "query") || "totalCount" in connection || "getConnection" in connection) {
    throw new TypeError("the fence needs one connection of pg or mysql2, and no pool");
  }
  const promised = connection.promise?.() ?? connection;
  return async (sql) => firstValue(rowsOf(await promised.query(sql)));
}

/** @param {unknown} database a connection or a pool */
async function borrow(database) {
  const source = Object(has(database, "promise") ? Object(database).promise() : database);
  if (has(source, "connect") && "totalCount" in source) return new Session(await source.connect(), true);
  if (has(source, "getConnection", "Promise")) return new Session(await source.getConnection(), true);
  if (has(source, "query", "connect", "on")) return new Session(source, false);
  throw new TypeError(
    "expected a connection or pool of pg or mysql2, or an adapter with transaction(work) and query(tx, sql)",
  );
}

/** Uses a connection for one transaction. Listens for its errors meanwhile, which would otherwise end the process. */
class Session {
  #isFromPool;
  #identity;
  /** Whether the connection is known to work, and to have no transaction or setting of ours. */
  #isClean = false;
  #hasBegun = false;
  /** @type {unknown} */
  #failure;
  /** @param {unknown} error */
  #onError = (error) => void (this.#failure ??= error);

  /**
   * @param {PgConnection | MySqlConnection} connection
   * @param {boolean} isFromPool
   */
  constructor(connection, isFromPool) {
    this.connection = connection;
    this.#isFromPool = isFromPool;
    // mysql2 makes a new wrapper for each call of promise().
    this.#identity = "beginTransaction" in connection ? connection.connection : connection;
    if (busy.has(this.#identity)) throw new TypeError(`${ENCLOSED}. For concurrent transactions, pass a pool`);
    busy.add(this.#identity);
    connection.on("error", this.#onError);
  }

  /** @type {Execute} */
  execute = async (sql) => {
    // The driver would only say that the connection is closed, and not why.
    if (this.#failure) throw this.#failure;
    return firstValue(rowsOf(await this.connection.query(sql)));
  };

  async begin() {
    if (await this.#isInTransaction()) {
      this.#isClean = !this.#isFromPool;
      throw new TypeError(ENCLOSED);
    }
    this.#hasBegun = true;
    await this.execute("START TRANSACTION");
  }

  async #isInTransaction() {
    if ("beginTransaction" in this.connection) {
      return Boolean(rowsOf(await this.connection.query("DO 0")).serverStatus & SERVER_STATUS_IN_TRANS);
    }
    // The two are equal only in the first statement of a transaction.
    return (await this.execute("SELECT (transaction_timestamp() = statement_timestamp())::text")) !== "true";
  }

  /**
   * Gives the connection back, or discards it if the cleanup fails.
   * @param {() => Promise<void>} cleanUp runs if a transaction has begun
   */
  async close(cleanUp) {
    const { connection } = this;
    if (this.#hasBegun) await cleanUp().then(() => (this.#isClean = !this.#failure), ignore);
    busy.delete(this.#identity);
    // A failed connection reports another error when its socket closes.
    if (!this.#isClean) connection.off("error", ignore).on("error", ignore);
    connection.off("error", this.#onError);
    if (!this.#isClean && (this.#hasBegun || this.#isFromPool)) this.#discard();
    else if (this.#isFromPool) connection.release();
  }

  #discard() {
    if ("beginTransaction" in this.connection) this.connection.destroy();
    else if (this.#isFromPool) this.connection.release(true);
    else this.connection.end().catch(ignore);
  }
}

module.exports = { ENCLOSED, borrow, executorOf, firstValue, has, rowsOf };
