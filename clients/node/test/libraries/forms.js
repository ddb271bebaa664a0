// Opens each database library in each form that the README shows.
import { eq } from "drizzle-orm";
import * as mysqlCore from "drizzle-orm/mysql-core";
import { drizzle as drizzleOnMySql } from "drizzle-orm/mysql2";
import { drizzle as drizzleOnPg } from "drizzle-orm/node-postgres";
import * as pgCore from "drizzle-orm/pg-core";
import knex from "knex";
import { Kysely, MysqlDialect, PostgresDialect, sql } from "kysely";
import mysql from "mysql2/promise";
import pg from "pg";
import postgres from "postgres";

/**
 * @typedef {object} Form
 * @property {object} database what hold.transaction takes
 * @property {object} outside the library's object outside any transaction
 * @property {(tx: object) => object} [enter] makes the library's object from `tx`, if the two differ
 * @property {(db: object, sql: string) => Promise<object[]>} rows
 * @property {(db: object, id: string) => Promise<{balance: number}[]>} select
 * @property {(db: object, id: string, balance: number) => Promise<unknown>} write
 * @property {() => Promise<void>} [untilClosed] waits until the library has noticed that the database closed its socket
 * @property {() => Promise<void>} close
 */

const ignore = () => {};
const rowsOf = (result) => result.rows ?? result[0];

function openPool({ isPostgres, options }) {
  return isPostgres ? new pg.Pool(options).on("error", ignore) : mysql.createPool(options);
}

function openPoolForAdapter(server) {
  const pool = openPool(server);
  return server.isPostgres ? pool.on("connect", (connection) => connection.on("error", ignore)) : pool;
}

/** @returns {Form} */
export function driverPool(server, database = openPool(server)) {
  const rows = (db, text) => db.query(text).then(rowsOf);
  return {
    database,
    outside: database,
    rows,
    select: (db, id) => rows(db, `SELECT balance FROM ${server.table} WHERE id = '${id}'`),
    write: (db, id, balance) => db.query(`UPDATE ${server.table} SET balance = ${balance} WHERE id = '${id}'`),
    close: () => database.end().catch(ignore),
  };
}

/** @returns {Promise<Form>} */
export async function driverConnection(server) {
  if (!server.isPostgres) return driverPool(server, await mysql.createConnection(server.options));
  const connection = new pg.Client(server.options);
  await connection.connect();
  return driverPool(server, connection);
}

/** @returns {Form} */
export function drizzleOnTx(server, pool = openPool(server)) {
  const accounts = server.isPostgres
    ? pgCore.pgTable(server.table, { id: pgCore.text(), balance: pgCore.integer() })
    : mysqlCore.mysqlTable(server.table, { id: mysqlCore.text(), balance: mysqlCore.int() });
  const drizzle = server.isPostgres ? drizzleOnPg : drizzleOnMySql;
  const enter = (client) => drizzle({ client, schema: { accounts }, mode: "default" });
  return {
    database: pool,
    outside: enter(pool),
    enter,
    rows: (db, text) => db.execute(text).then(rowsOf),
    select: (db, id) => db.query.accounts.findMany({ where: eq(accounts.id, id) }),
    write: (db, id, balance) => db.update(accounts).set({ balance }).where(eq(accounts.id, id)),
    close: () => pool.end(),
  };
}

/** @returns {Form} */
export function drizzleAdapter(server) {
  const form = drizzleOnTx(server, openPoolForAdapter(server));
  const database = { transaction: (work) => form.outside.transaction(work), query: (tx, text) => tx.execute(text) };
  return { ...form, database, enter: undefined };
}

/** @returns {Form} */
export function knexAdapter({ isPostgres, options, table }, source = { connection: options }) {
  const outside = knex({ client: isPostgres ? "pg" : "mysql2", ...source, log: { warn: ignore } });
  return {
    database: { transaction: (work) => outside.transaction(work), query: (tx, text) => tx.raw(text) },
    outside,
    rows: (db, text) => db.raw(text).then(rowsOf),
    select: (db, id) => db(table).where({ id }),
    write: (db, id, balance) => db(table).where({ id }).update({ balance }),
    close: () => outside.destroy(),
  };
}

/** @returns {Form} */
export function knexAdapterOnPool(server) {
  const pool = openPoolForAdapter(server);
  const form = knexAdapter(server, { connectionPool: pool });
  return { ...form, close: () => form.close().then(() => pool.end()) };
}

/** @returns {Form} */
export function kyselyAdapter(server) {
  const pool = openPoolForAdapter(server);
  const dialect = server.isPostgres ? new PostgresDialect({ pool }) : new MysqlDialect({ pool: pool.pool });
  const outside = new Kysely({ dialect });
  const query = (db, text) => sql.raw(text).execute(db);
  return {
    database: { transaction: (work) => outside.transaction().execute(work), query },
    outside,
    rows: (db, text) => query(db, text).then(rowsOf),
    select: (db, id) => db.selectFrom(server.table).select("balance").where("id", "=", id).execute(),
    write: (db, id, balance) => db.updateTable(server.table).set({ balance }).where("id", "=", id).execute(),
    close: () => outside.destroy(),
  };
}

/** @returns {Form} */
export function postgresJsAdapter({ options, table }, open = postgres) {
  // With one connection, the successor reopens the very connection that the former holder has lost.
  const outside = open({ ...options, max: 1 });
  const query = (db, text) => db.unsafe(text);
  return {
    database: { transaction: (work) => outside.begin(work), query },
    outside,
    rows: query,
    select: (db, id) => db`SELECT balance FROM ${db(table)} WHERE id = ${id}`,
    write: (db, id, balance) => db`UPDATE ${db(table)} SET balance = ${balance} WHERE id = ${id}`,
    close: () => outside.end({ timeout: 0 }),
  };
}

export const adaptersFor = ({ isPostgres }) =>
  [knexAdapter, drizzleAdapter, kyselyAdapter].concat(isPostgres ? [knexAdapterOnPool, postgresJsAdapter] : []);

/** The driver is pg on PostgreSQL, and mysql2 on the other databases. */
export const formsFor = (server) => [driverPool, driverConnection, drizzleOnTx, ...adaptersFor(server)];
