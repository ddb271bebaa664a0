// Tests that the database's own conflicts neither store a statement outside the fence, nor involve unrelated locks.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import mysql from "mysql2/promise";
import { LockLost } from "../lib/index.js";
import { describeServers, withAccount } from "./libraries/account.js";
import { saying } from "./libraries/cases.js";
import {
  adaptersFor,
  driverConnection,
  driverPool,
  drizzleAdapter,
  formsFor,
  knexAdapter,
  postgresJsAdapter,
} from "./libraries/forms.js";
import { passThroughRisk, warningsOf } from "./support.js";

const ignore = () => {};
const autoCommitOf = async (rows, db) => Number((await rows(db, "SELECT @@autocommit AS value"))[0].value);

/**
 * Lets another session lock a row, and wait for a row of the transaction. Returns a statement that completes the
 * deadlock. InnoDB rolls back the transaction that has written less, which is the caller's.
 */
async function prepareDeadlock({ options, table }, { t, rows }, tx) {
  const rival = await mysql.createConnection(options);
  t.after(() => rival.end());
  const [own, ...others] = Array.from({ length: 30 }, () => randomUUID());
  const debit = (id) => `UPDATE ${table} SET balance = balance - 100 WHERE id = '${id}'`;
  await rival.query(`INSERT INTO ${table} VALUES ('${own}', 0)`);
  await rows(tx, debit(own));
  await rival.query("BEGIN");
  await rival.query(`INSERT INTO ${table} VALUES ${others.map((id) => `('${id}', 0)`)}`);
  void rival.query(debit(own)).then(() => rival.query("ROLLBACK"));
  return debit(others[0]);
}

describeServers("auto-commit", 1, (server) => {
  if (server.isPostgres) return;

  for (const form of formsFor(server)) {
    withAccount(server, form, "a credit behind a deadlock is not stored", async ({ fenced, rows, write, ...it }) => {
      let session;
      const transfer = async (tx) => {
        session = await it.sessionOf(tx);
        const debit = await prepareDeadlock(server, { ...it, rows }, tx);
        await Promise.all([rows(tx, debit), write(tx, 100)]);
      };
      await assert.rejects(fenced(transfer), saying(/Deadlock/));
      assert.equal(await it.stored(), 0);
      assert.equal(await it.sessionOf(it.outside), session);
      await write(it.outside, 1);
      assert.equal(await it.stored(), 1);
    });

    withAccount(server, form, "work that catches a deadlock stores nothing", async ({ fenced, rows, write, ...it }) => {
      const transfer = async (tx) => {
        await assert.rejects(rows(tx, await prepareDeadlock(server, { ...it, rows }, tx)), saying(/Deadlock/));
        await write(tx, 100);
      };
      const error = await fenced(transfer).then(assert.fail, (error) => error);
      assert.equal(await it.stored(), 0);
      assert.match(error.message, /deadlock rolls back, so catch it outside/);
    });

    for (const former of [0, 1]) {
      withAccount(server, form, `is off in the work, and ${former} again`, async ({ fenced, rows, write, ...it }) => {
        await rows(it.outside, `SET autocommit = ${former}`);
        assert.equal(await fenced((tx) => write(tx, 1).then(() => autoCommitOf(rows, tx))), 0);
        assert.deepEqual([await it.stored(), await autoCommitOf(rows, it.outside)], [1, former]);
        await assert.rejects(
          fenced((tx, hold) => write(tx, 2).then(() => passThroughRisk(hold))),
          LockLost,
        );
        assert.deepEqual([await it.stored(), await autoCommitOf(rows, it.outside)], [1, former]);
      });
    }
  }

  withAccount(server, driverPool, "a prepared credit behind a deadlock is not stored", async (it) => {
    const transfer = async (tx) => {
      const debit = await prepareDeadlock(server, it, tx);
      await Promise.all([tx.execute(debit), it.write({ query: tx.execute }, 100)]);
    };
    await assert.rejects(it.fenced(transfer), /Deadlock/);
    assert.equal(await it.stored(), 0);
  });

  withAccount(server, driverPool, "the work cannot turn it on", async ({ fenced, write, stored }) => {
    for (const sql of ["SET autocommit = 1", "set @@autocommit=ON", "SET @a = 1, @@session.autocommit := DEFAULT"]) {
      await assert.rejects(
        fenced((tx) => write(tx, 1).then(() => tx.query(sql))),
        /commit inside its work/,
      );
    }
    assert.equal(await stored(), 0);
    for (const sql of ["SET autocommit = 0", "SET @autocommit = 1", "SET @a = ' autocommit = 1'"]) {
      await fenced((tx) => tx.query(sql));
    }
  });

  for (const [step, failing, balance] of [
    ["rollback", /^ROLLBACK/, 0],
    ["restore", /^SET autocommit/, 1],
  ]) {
    for (const form of [driverPool, driverConnection]) {
      withAccount(server, form, `a failed ${step} discards the connection`, async ({ t, fenced, write, ...it }) => {
        let session;
        const work = async (tx) => {
          session = await it.sessionOf(tx);
          await write(tx, 1);
          const { query } = tx.connection;
          t.mock.method(tx.connection, "query", function (sql, ...rest) {
            return query.call(this, failing.test(sql) ? "SELECT missing" : sql, ...rest);
          });
          if (!balance) throw new Error("broken");
        };
        await (balance ? fenced(work) : assert.rejects(fenced(work), /broken/));
        await it.untilEnded(session);
        assert.equal(await it.stored(), balance);
      });
    }

    withAccount(server, knexAdapter, `a failed ${step} discards the connection`, async ({ lock, write, ...it }) => {
      warningsOf(it.t);
      let session;
      const adapter = {
        transaction: (work) => it.outside.transaction(work),
        query: (tx, sql) => tx.raw(failing.test(sql) ? "SELECT missing" : sql),
      };
      const work = async (tx) => {
        session = await it.sessionOf(tx);
        await write(tx, 1);
        if (!balance) throw new Error("broken");
      };
      await assert.rejects((await lock()).transaction(adapter, work));
      await it.untilEnded(session);
      assert.equal(await it.stored(), 0);
    });
  }

  withAccount(server, knexAdapter, "a branch that outlasts failed work stores nothing", async ({ lock, ...it }) => {
    const adapter = {
      transaction: (work) => it.outside.transaction((tx) => work(tx).finally(() => it.write(tx, 1).catch(ignore))),
      async query(tx, sql) {
        if (hasFailed) await it.write(tx, 1).catch(ignore);
        return tx.raw(sql);
      },
    };
    let hasFailed = false;
    const work = () => {
      hasFailed = true;
      throw new Error("broken");
    };
    await assert.rejects((await lock()).transaction(adapter, work), /broken/);
    assert.equal(await it.stored(), 0);
  });

  withAccount(server, knexAdapter, "stays on for a library that writes after the work", async ({ lock, ...it }) => {
    const flushAndFail = async (work, trx) => {
      await work({ trx });
      await it.write(trx, 1);
      throw new Error("broken");
    };
    const adapter = {
      transaction: (work) => it.outside.transaction((trx) => flushAndFail(work, trx)),
      query: ({ trx }, sql) => trx.raw(sql),
    };
    await assert.rejects((await lock()).transaction(adapter, ignore), /broken/);
    assert.equal(await it.stored(), 0);
  });

  withAccount(server, driverConnection, "hold.fence refuses a plain BEGIN", async ({ outside: connection, ...it }) => {
    const [hold, warnings] = [await it.lock(), warningsOf(it.t)];
    await connection.query("BEGIN");
    await assert.rejects(hold.fence(connection), /^TypeError.*SET autocommit = 0 instead of BEGIN/);
    await connection.query("SET autocommit = 0");
    await (await hold.fence(connection)).close();
    assert.match(warnings.join(), /closed before its commit/);
  });

  withAccount(server, driverConnection, "hold.fence is safe once its caller has turned it off", async (it) => {
    const { outside: connection, rows, write } = it;
    await connection.query("SET autocommit = 0");
    const fence = await (await it.lock()).fence(connection);
    const debit = await prepareDeadlock(server, it, connection);
    await assert.rejects(Promise.all([rows(connection, debit), write(connection, 100)]), /Deadlock/);
    await connection.query("ROLLBACK");
    await fence.close();
    assert.deepEqual([await it.stored(), await autoCommitOf(rows, connection)], [0, 0]);
  });
});

describeServers("an adapter's end", 1, (server) => {
  withAccount(server, knexAdapter, "knex's commit and rollback wait for the work", async ({ fenced, write, ...it }) => {
    const warnings = warningsOf(it.t);
    for (const [end, message] of [
      [(tx) => tx.commit(), /commit inside its work/],
      [(tx) => tx.commit().catch(ignore), /commit inside its work/],
      [(tx) => tx.rollback(), /rolled back inside its work/],
      [(tx) => tx.rollback(new Error("broken")), /broken/],
    ]) {
      const error = await fenced((tx) => write(tx, 1).then(() => end(tx))).then(assert.fail, (error) => error);
      assert.equal(await it.stored(), 0);
      assert.match(error.message, message);
    }
    await write(it.outside, 2);
    assert.deepEqual([await it.stored(), warnings], [2, []]);
  });

  for (const form of [knexAdapter, drizzleAdapter].concat(server.isPostgres ? postgresJsAdapter : [])) {
    withAccount(server, form, "an enclosing transaction is refused, and not committed", async ({ lock, ...it }) => {
      const hold = await lock();
      const enclosing = async (outer) => {
        await it.write(outer, 1);
        const transaction = (work) => (form === postgresJsAdapter ? outer.savepoint(work) : outer.transaction(work));
        await hold.transaction({ transaction, query: it.rows }, ignore);
      };
      const begin = form === postgresJsAdapter ? "begin" : "transaction";
      await assert.rejects(it.outside[begin](enclosing), /within another transaction/);
      assert.equal(await it.stored(), 0);
    });
  }
});

describeServers("SERIALIZABLE", 1, (server) => {
  if (!server.isPostgres) return;
  const options = { ...server.options, options: "-c default_transaction_isolation=serializable" };
  const serializable = { ...server, options };

  for (const form of adaptersFor(server).filter((it) => it !== postgresJsAdapter)) {
    withAccount(serializable, form, "unrelated locks do not conflict", async ({ client, transaction, rows }) => {
      const names = [1, 2, 3].map(() => randomUUID());
      const holds = await Promise.all(names.map((name) => client.lock(name)));
      const predicateLocks = `SELECT 1 FROM pg_locks WHERE mode = 'SIReadLock' AND pid = pg_backend_pid()
        AND relation IN ('leasehold_fence'::regclass, 'leasehold_fence_pkey'::regclass)`;
      const allBegun = holds.map(() => {
        const begun = {};
        begun.promise = new Promise((resolve) => (begun.resolve = resolve));
        return begun;
      });
      const overlap = async (hold, i) => {
        const work = async (tx) => {
          allBegun[i].resolve();
          await Promise.all(allBegun.map(({ promise }) => promise));
          return rows(tx, predicateLocks);
        };
        return transaction(hold, work).finally(allBegun[i].resolve);
      };
      assert.deepEqual(await Promise.all(holds.map(overlap)), [[], [], []]);
    });
  }

  for (const form of [driverPool, knexAdapter]) {
    withAccount(serializable, form, "leftover predicate locks are no enclosing transaction", async (it) => {
      // PostgreSQL keeps the predicate locks of a committed transaction while one that overlapped it is open.
      const other = await driverConnection(serializable);
      it.t.after(other.close);
      await other.database.query("BEGIN; SELECT 1");
      const deposit = () => it.fenced(async (tx) => it.write(tx, (await it.read(tx)) + 1));
      await deposit();
      const leftovers = "SELECT 1 FROM pg_locks WHERE mode = 'SIReadLock' AND pid = pg_backend_pid()";
      assert.notDeepEqual(await it.rows(it.outside, leftovers), []);
      await deposit();
      assert.equal(await it.stored(), 2);
    });
  }
});
