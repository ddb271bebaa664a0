// Is only compiled, to check the types that a transaction's work gets.
import type { Knex } from "knex";
import type * as callbacks from "mysql2";
import type * as mysql from "mysql2/promise";
import type * as pg from "pg";
import { type Client, type Hold, runName, type SqlAdapter } from "../index.js";

type Same<A, B> = (<T>() => T extends A ? 1 : 2) extends <T>() => T extends B ? 1 : 2 ? true : false;
declare function given<T>(): T;
declare function result<Actual>(promise: Promise<Actual>): { is<Expected>(proof: Same<Actual, Expected>): void };
declare const client: Client, hold: Hold, knex: Knex;

result(hold.transaction(given<pg.Client>(), (tx) => tx)).is<pg.Client>(true);
result(hold.transaction(given<pg.Pool>(), { idle: 1 }, async (tx) => tx)).is<pg.PoolClient>(true);
result(hold.transaction(given<pg.PoolClient>(), (tx) => tx)).is<pg.PoolClient>(true);
result(hold.transaction(given<mysql.Connection>(), (tx) => tx)).is<mysql.Connection>(true);
result(hold.transaction(given<mysql.Pool>(), (tx) => tx)).is<mysql.PoolConnection>(true);
result(hold.transaction(given<callbacks.Connection>(), (tx) => tx)).is<mysql.Connection>(true);
result(hold.transaction(given<callbacks.Pool>(), (tx) => tx)).is<mysql.PoolConnection>(true);
result(hold.transaction(given<callbacks.PoolConnection>(), (tx) => tx)).is<mysql.PoolConnection>(true);

const db: SqlAdapter<Knex.Transaction> = {
  transaction: (work) => knex.transaction(work),
  query: (trx, sql) => trx.raw(sql),
};
result(hold.transaction(db, (trx) => [trx])).is<Knex.Transaction[]>(true);
// @ts-expect-error knex needs its adapter
hold.transaction(knex, () => {});

result(client.withLock("job", (held) => held.token)).is<bigint>(true);
await client.lead("job", { ttl: 5 }, (held) => held.runOnce(runName("1h30m"), () => {}));
// @ts-expect-error no such period
runName("month");

result(client.withLocks(["a", "b"], (holds) => holds.get("a").token)).is<bigint>(true);
result(client.withLocks(["a"], {}, (holds) => holds.transaction(db, (trx) => [trx]))).is<Knex.Transaction[]>(true);
// @ts-expect-error a string is no list of names
client.withLocks("ab", () => {});
