// Tests hold.transaction on SQLite, and on each URL in LEASE_TEST_DATABASES. The cluster is at LEASE_TEST_ENDPOINTS, or
// else at LEASE_CLIENT_ENDPOINTS.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, before, describe, test } from "node:test";
import { setImmediate } from "node:timers/promises";
import knex from "knex";
import mysqlWithCallbacks from "mysql2";
import mysql from "mysql2/promise";
import sqlite from "node-sqlite3-wasm";
import pg from "pg";
import { connect, LockLost } from "../lib/index.js";
import { passThroughRisk, ttl, until, warningsOf } from "./support.js";

const { LEASE_TEST_DATABASES = "", LEASE_TEST_ENDPOINTS } = process.env;
const TABLE = `node_payments_${process.pid}`;
const SETTINGS = {
  "postgresql:":
    "SELECT current_setting('idle_in_transaction_session_timeout') || current_setting('tcp_keepalives_idle')",
  "mariadb:": "SELECT @@idle_write_transaction_timeout",
  "mysql:": "SELECT @@wait_timeout",
};

const isKnex = (db) => typeof db === "function";
const adapterOf = (db) => ({ transaction: (work) => db.transaction(work), query: (trx, sql) => trx.raw(sql) });

/** Returns the first column of a statement's result, from any of the stacks. */
async function firstColumn(db, sql) {
  const result = await (isKnex(db) ? db.raw(sql) : (db.promise?.() ?? db).query(sql));
  return Array.from(result.rows ?? result[0], (row) => String(Object.values(row)[0]));
}

/** Returns the first value of a statement's result. */
const ask = async (db, sql) => String((await firstColumn(db, sql))[0]);

async function connectPg(options) {
  const connection = new pg.Client(options);
  await connection.connect();
  return connection;
}

/** Returns the functions that open each stack. A pool has one connection, so a leak or a leftover setting shows. */
function stacksOf(isPostgres, options) {
  const endedAfter = (t, db) => {
    t.after(() => (isKnex(db) ? db.destroy() : (db.promise?.() ?? db).end().catch(() => {})));
    return db;
  };
  const limited = { ...options, connectionLimit: 1 };
  const newPool = () => (isPostgres ? new pg.Pool({ ...options, max: 1 }) : mysql.createPool(limited));
  const knexOptions = { client: isPostgres ? "pg" : "mysql2", connection: options, pool: { min: 0, max: 1 } };
  return {
    connection: async (t) => endedAfter(t, await (isPostgres ? connectPg(options) : mysql.createConnection(options))),
    pool: (t) => endedAfter(t, newPool()),
    async "pooled connection"(t) {
      const pool = newPool().on("error", () => {});
      const connection = await (isPostgres ? pool.connect() : pool.getConnection());
      t.after(() => connection.release());
      endedAfter(t, pool);
      return connection;
    },
    "knex pool": (t) => endedAfter(t, knex({ ...knexOptions, log: { warn() {} } })),
    ...(!isPostgres && {
      "callback connection": (t) => endedAfter(t, mysqlWithCallbacks.createConnection(options)),
      "callback pool": (t) => endedAfter(t, mysqlWithCallbacks.createPool(limited)),
    }),
  };
}

async function openClient(t, options) {
  const client = await connect(LEASE_TEST_ENDPOINTS, options);
  t.after(client.close);
  return client;
}

function testDatabase({ protocol, hostname, port, pathname, searchParams }) {
  const isPostgres = protocol === "postgresql:";
  const options = { host: hostname, port: Number(port), database: pathname.slice(1), user: searchParams.get("user") };
  const stacks = stacksOf(isPostgres, options);
  const admin = isPostgres ? new pg.Pool(options) : mysql.createPool(options);
  const sessionOf = (db) => ask(db, isPostgres ? "SELECT pg_backend_pid()" : "SELECT CONNECTION_ID()");
  const sessions = isPostgres ? "pg_stat_activity WHERE pid" : "information_schema.processlist WHERE id";
  const untilEnded = (id) => until(async () => (await ask(admin, `SELECT count(*) FROM ${sessions} = ${id}`)) === "0");
  const kill = (id) => (isPostgres ? `SELECT pg_terminate_backend(${id})` : `KILL ${id}`);
  before(() => ask(admin, `CREATE TABLE ${TABLE} (name varchar(99))`));
  after(() => ask(admin, `DROP TABLE ${TABLE}`).finally(() => admin.end()));

  function withStack(stack, title, body) {
    test(`${stack}: ${title}`, { timeout: 60_000 }, async (t) => {
      const [client, db, name] = [await openClient(t), await stacks[stack](t), randomUUID()];
      const hold = await client.campaign(name, "me", { ttl });
      const database = isKnex(db) ? adapterOf(db) : db;
      const transaction = (...rest) => hold.transaction(database, ...rest);
      const pay = (tx) => ask(tx, `INSERT INTO ${TABLE} VALUES ('${name}')`);
      const payments = async () => Number(await ask(admin, `SELECT count(*) FROM ${TABLE} WHERE name = '${name}'`));
      const payThen = (step) => transaction((tx) => pay(tx).then(() => step(tx)));
      await body({ t, client, db, name, hold, transaction, pay, payThen, payments, warnings: warningsOf(t) });
    });
  }

  withStack("knex pool", "sees a commit just before the second fence", async ({ client, db, name, pay }) => {
    await client.withLocks([`${name}-a`, `${name}-b`], { ttl }, async (holds) => {
      const [, second] = holds;
      const query = async (trx, sql) => {
        if (sql.includes("INSERT") && sql.includes(Buffer.from(second.name).toString("hex")))
          await second.transaction(admin, pay);
        return trx.raw(sql);
      };
      const count = (tx) => ask(tx, `SELECT count(*) FROM ${TABLE} WHERE name = '${name}'`);
      assert.equal(await holds.transaction({ ...adapterOf(db), query }, count), "1");
    });
  });

  for (const stack of Object.keys(stacks)) {
    withStack(stack, "commits, rolls back, and leaves no setting", async ({ db, payThen, payments, ...it }) => {
      const state = async () => [await ask(db, SETTINGS[protocol]), await sessionOf(db), db.listenerCount("error")];
      const former = await state();
      assert.equal(await payThen((tx) => ask(tx, SETTINGS[protocol])), isPostgres ? "10min600" : "600");
      assert.deepEqual(await state(), former);
      await assert.rejects(
        payThen(() => assert.fail("broken")),
        /broken/,
      );
      await assert.rejects(
        payThen(() => it.transaction(assert.fail)),
        /within another transaction/,
      );
      for (const end of ["COMMIT", "ROLLBACK"]) {
        await assert.rejects(
          it.transaction((tx) => ask(tx, end).then(() => ask(tx, "BEGIN"))),
          /inside its work/,
        );
      }
      await ask(admin, `UPDATE leasehold_fence SET token = token + 1 WHERE name = '${it.name}'`);
      await assert.rejects(it.transaction(it.pay), /the database has token/);
      assert.equal(await payments(), 1);
      assert.deepEqual(await state(), former);
      assert.deepEqual(it.warnings, []);
    });

    withStack(stack, "raises the fences of several locks", async ({ client, db, name, pay, payments }) => {
      const [database, settings] = [isKnex(db) ? adapterOf(db) : db, await ask(db, SETTINGS[protocol])];
      const [a, b] = [`${name}-a`, `${name}-b`];
      const tokens = `SELECT token FROM leasehold_fence WHERE name IN ('${a}', '${b}') ORDER BY name`;
      const work = async (holds) => {
        await holds.transaction(database, pay);
        assert.deepEqual(
          await firstColumn(admin, tokens),
          Array.from(holds, (hold) => `${hold.token}`),
        );
        await ask(admin, `UPDATE leasehold_fence SET token = token + 1 WHERE name = '${b}'`);
        await assert.rejects(holds.transaction(database, pay), new RegExp(`for lock ${b}`));
        await ask(admin, `UPDATE leasehold_fence SET token = token - 1 WHERE name = '${b}'`);
        await holds.transaction(database, (tx) => pay(tx).then(() => holds.get(b).release()));
      };
      await assert.rejects(client.withLocks([b, a], { ttl }, work), /^LockLost.*released/);
      assert.deepEqual([await payments(), await ask(db, SETTINGS[protocol])], [1, settings]);
    });

    for (const when of ["between statements", "in a statement"]) {
      withStack(stack, `survives the end of its session ${when}`, async ({ payThen, payments }) => {
        const endSession = async (tx) => {
          const id = await sessionOf(tx);
          await ask(when === "in a statement" ? tx : admin, kill(id));
          await untilEnded(id);
        };
        await assert.rejects(payThen(endSession), /terminat|closed|killed|interrupted|connection error|ECONNRESET/i);
        assert.equal(await payments(), 0);
        if (stack.endsWith("pool")) await payThen(() => {});
      });
    }
  }

  withStack("pool", "the work cannot release its connection", async ({ payThen, payments }) => {
    await assert.rejects(
      payThen((tx) => tx.release()),
      /must not release/,
    );
    assert.equal(await payments(), 0);
  });

  for (const stack of ["pool", "knex pool"]) {
    withStack(stack, "a statement that outlasts the work is refused", async ({ transaction, pay, payments }) => {
      const kept = [];
      await transaction((tx) => kept.push(tx));
      await assert.rejects(
        transaction((tx) => kept.push(tx) && assert.fail("broken")),
        /broken/,
      );
      for (const tx of kept) await assert.rejects(pay(tx), /has ended|already complete/);
      assert.equal(await payments(), 0);
    });

    withStack(stack, "a pause that also ends the session is reported as the loss", async ({ hold, payThen, pay }) => {
      const pause = async (tx) => {
        const id = await sessionOf(tx);
        await passThroughRisk(hold);
        await ask(admin, kill(id));
        await untilEnded(id);
        await pay(tx);
      };
      await assert.rejects(payThen(pause), (error) => error instanceof LockLost && error.cause instanceof Error);
    });

    withStack(stack, "a risk vetoes the commit, and a hand-over does not", async ({ hold, payThen, ...it }) => {
      await assert.rejects(
        payThen(() => passThroughRisk(hold)),
        LockLost,
      );
      await payThen(() => it.client.handOver(it.name).then(() => until(() => hold.handOver.aborted)));
      assert.equal(await it.payments(), 1);
    });
  }

  withStack("pool", "a hand-over that keeps a run from its record vetoes the commit", async ({ hold, ...it }) => {
    const handOver = () => it.client.handOver(it.name).then(() => until(() => hold.handOver.aborted));
    const work = () => it.payThen(handOver);
    await assert.rejects(hold.runOnce("handed over", work), LockLost);
    assert.equal(await it.payments(), 0);
  });

  withStack("pool", "no hold of a group commits after a loss", async ({ client, db, name, pay, payments }) => {
    const work = ([first, second]) => second.transaction(db, (tx) => pay(tx).then(() => first.guard.lose("a fault")));
    await assert.rejects(client.withLocks([`${name}-a`, `${name}-b`], work), /^LockLost.*a fault/);
    assert.equal(await payments(), 0);
  });

  withStack("pool", "a run that was at risk begins no transaction", async ({ hold, transaction, pay, payments }) => {
    await assert.rejects(
      hold.runOnce("january", () => passThroughRisk(hold).then(() => transaction(pay))),
      LockLost,
    );
    assert.equal(await payments(), 0);
  });

  withStack("pool", "a connection whose cleanup fails is discarded", async ({ t, db, payThen, payments }) => {
    const former = await sessionOf(db);
    const failFromNow = (tx) => void t.mock.method(tx, "query", async () => assert.fail("no answer"));
    await assert.rejects(payThen(failFromNow), /no answer/);
    assert.notEqual(await sessionOf(db), former);
    assert.equal(await payments(), 0);
  });

  withStack("connection", "another transaction is refused, and goes on", async ({ db, transaction, pay, payments }) => {
    await ask(db, "BEGIN");
    await assert.rejects(transaction(pay), /within another transaction/);
    await pay(db);
    assert.equal(await payments(), 0);
    await ask(db, "COMMIT");
    await Promise.all([transaction(pay), assert.rejects(transaction(pay), /pass a pool/)]);
    assert.equal(await payments(), 2);
  });

  for (const stack of ["pool", "knex pool"]) {
    withStack(stack, "is refused within a transaction on the same table", async ({ t, hold, pay, ...it }) => {
      const [outer, other] = [await stacks.connection(t), `node_other_${process.pid}`];
      const [kind, columns, use] = isPostgres
        ? ["SCHEMA", "(LIKE leasehold_fence INCLUDING ALL)", "SET search_path ="]
        : ["DATABASE", "LIKE leasehold_fence", "USE"];
      await ask(admin, `CREATE ${kind} ${other}`);
      t.after(() => ask(admin, `DROP ${kind} ${other} ${isPostgres ? "CASCADE" : ""}`));
      await ask(admin, `CREATE TABLE ${other}.leasehold_fence ${columns}`);
      await hold.transaction(outer, { idle: 5 }, () => assert.rejects(it.transaction(pay), /within another/));
      await ask(outer, `${use} ${other}`);
      await hold.transaction(outer, () => it.transaction(pay));
      assert.equal(await it.payments(), 1);
    });
  }

  withStack("connection", "a blocked fence says how to find the blocker", async ({ client, db, hold, ...it }) => {
    const waiter = await stacks.connection(it.t);
    const [blockerId, waiterId] = [await sessionOf(db), await sessionOf(waiter)];
    await assert.rejects(hold.fence(db), /auto-commit/);
    await ask(db, isPostgres ? "BEGIN" : "SET autocommit = 0");
    const fence = await hold.fence(db);
    await hold.release();
    const successor = client.withLock(it.name, { ttl: 2 }, (next) => next.transaction(waiter, () => {}));
    await until(() => it.warnings.length);
    const found = await firstColumn(admin, it.warnings[0].match(/SELECT.*/)[0]);
    // The query also finds the blockers of other test suites that use this server at the same time.
    const own = found.filter((id) => id === blockerId || id === waiterId);
    assert.deepEqual(own, [blockerId]);
    await ask(db, "ROLLBACK");
    await fence.close();
    await successor;
    assert.equal(it.warnings.length, 1);
  });

  withStack("knex pool", "an early commit is an error once the work has ended", async ({ hold, db, payThen }) => {
    let hasEnded = false;
    const commit = async (trx) => {
      await assert.rejects(trx.commit(), /inside its work/);
      await setImmediate();
      hasEnded = true;
    };
    await assert.rejects(payThen(commit), /inside its work/);
    assert.ok(hasEnded);
    await assert.rejects(hold.transaction(db, assert.fail), /or an adapter/);
    await assert.rejects(
      hold.transaction({ ...adapterOf(db), query: (_, sql) => admin.query(sql) }, assert.fail),
      /auto-commit/,
    );
  });

  if (!isPostgres) return;

  withStack("pool", "an ignored error is not taken for a commit", async ({ payThen }) => {
    await assert.rejects(
      payThen((tx) => tx.query("SELECT 1 / 0").catch(() => {})),
      /ignored an error/,
    );
  });

  withStack("knex pool", "an enclosing transaction is refused", async ({ db, hold }) => {
    await assert.rejects(
      db.transaction((trx) => hold.transaction(adapterOf(trx), assert.fail)),
      /within another/,
    );
  });
}

for (const url of LEASE_TEST_DATABASES.split(" ").filter(Boolean)) describe(url, () => testDatabase(new URL(url)));

test("SQLite needs the setting, and then the hold is checked", async (t) => {
  const db = new sqlite.Database();
  t.after(() => db.close());
  db.exec("CREATE TABLE payments (amount int)");
  const adapter = {
    query: (tx, sql) => tx.all(sql),
    async transaction(work) {
      db.exec("BEGIN");
      try {
        await work(db);
        db.exec("COMMIT");
      } finally {
        if (db.inTransaction) db.exec("ROLLBACK");
      }
    },
  };
  const pay = async (tx) => tx.exec("INSERT INTO payments VALUES (100)");
  const lock = async (options) => (await openClient(t, options)).lock(randomUUID(), { ttl });
  await assert.rejects((await lock()).transaction(adapter, pay), /allowUnfencedDatabases/);
  await (await lock({ allowUnfencedDatabases: true })).transaction(adapter, pay);
  t.after(() => delete process.env.LEASE_CLIENT_ALLOW_UNFENCED_DATABASES);
  process.env.LEASE_CLIENT_ALLOW_UNFENCED_DATABASES = "perhaps";
  await assert.rejects(lock(), /true or false/);
  process.env.LEASE_CLIENT_ALLOW_UNFENCED_DATABASES = "true";
  const hold = await lock();
  await assert.rejects(
    hold.transaction(adapter, (tx) => pay(tx).then(() => passThroughRisk(hold))),
    LockLost,
  );
  await assert.rejects(
    hold.transaction(adapter, (tx) => tx.exec("COMMIT")),
    /inside its work/,
  );
  const kept = await hold.transaction(adapter, (tx) => tx);
  assert.throws(() => kept.exec("INSERT INTO payments VALUES (1)"), /has ended/);
  assert.deepEqual(db.all("SELECT amount FROM payments"), [{ amount: 100 }]);
});
