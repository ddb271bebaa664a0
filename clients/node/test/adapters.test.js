// Tests that a library cannot write outside the fence, through an adapter or through the connection that we lend it.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { setTimeout } from "node:timers/promises";
import pg from "pg";
import postgres3 from "postgres-3";
import { LockLost } from "../lib/index.js";
import { describeServers, withAccount } from "./libraries/account.js";
import { assertRecovery, cases, saying } from "./libraries/cases.js";
import {
  adaptersFor,
  driverPool,
  drizzleAdapter,
  drizzleOnTx,
  formsFor,
  knexAdapter,
  kyselyAdapter,
  postgresJsAdapter,
} from "./libraries/forms.js";
import { passThroughRisk, skipSeconds, ttl, until, warningsOf } from "./support.js";

const ADMIN_SHUTDOWN = "57P01";
const ignore = () => {};

/** Adds `untilClosed`, since postgres.js 3 recovers only if it sees its socket close before the next statement. */
function postgresJs3Adapter(server) {
  let isClosed = false;
  const open = (options) => postgres3({ ...options, onclose: () => (isClosed = true) });
  const untilClosed = async () => {
    await until(() => isClosed);
    isClosed = false;
  };
  return { ...postgresJsAdapter(server, open), untilClosed };
}

/** Blocks the event loop until another process has ended a session. */
function terminateWhileBlocked({ isPostgres, options }, session) {
  const openPool = isPostgres ? 'new (require("pg").Pool)' : 'require("mysql2/promise").createPool';
  const terminate = isPostgres ? `SELECT pg_terminate_backend(${session}, 30000)` : `KILL ${session}`;
  const program = `
    const pool = ${openPool}(${JSON.stringify(options)});
    pool.query("${terminate}").finally(() => pool.end());`;
  execFileSync(process.execPath, ["-e", program], { cwd: new URL(".", import.meta.url) });
}

describeServers("stalled work", 4, (server) => {
  if (server.isPostgres) {
    withAccount(server, postgresJs3Adapter, "a paused holder cannot overwrite its successor", cases.paused_holder);
  }
  withAccount(server, drizzleAdapter, "a late branch cannot overwrite the successor", cases.late_branch);
  for (const form of [drizzleOnTx, drizzleAdapter, kyselyAdapter].concat(server.isPostgres ? postgresJs3Adapter : [])) {
    withAccount(server, form, "slow work fails, and the error names idle", cases.slow_work);
  }

  withAccount(server, driverPool, "work that ends after the idle time fails", async ({ fenced, ...it }) => {
    await assert.rejects(
      fenced((tx) => it.sessionOf(tx).then(it.untilEnded), { idle: 1 }),
      /idle for 1 s/,
    );
  });

  withAccount(server, drizzleAdapter, "a slow statement is not taken for idle work", async ({ fenced, rows }) => {
    const work = async (tx) => {
      await rows(tx, server.isPostgres ? "SELECT pg_sleep(1)" : "SELECT sleep(1)");
      await rows(tx, "SELECT missing");
    };
    await assert.rejects(fenced(work, { idle: 1 }), { message: /^Failed query: SELECT missing/ });
  });
});

describeServers("a write before the library has read the end of its session", 1, (server) => {
  async function assertWriteFails({ fenced, write, sessionOf }) {
    let hasWriteFailed = false;
    const work = async (tx) => {
      await write(tx, 1);
      terminateWhileBlocked(server, await sessionOf(tx));
      try {
        await write(tx, 2);
      } catch (error) {
        hasWriteFailed = true;
        throw error;
      }
    };
    await assert.rejects(fenced(work), () => hasWriteFailed);
  }

  for (const form of formsFor(server)) {
    withAccount(server, form, "fails, and the next call succeeds", async (account) => {
      await assertWriteFails(account);
      await assertRecovery(account);
    });
  }

  if (!server.isPostgres) return;

  withAccount(server, postgresJs3Adapter, "fails, and the next call gets the stale error", async (account) => {
    await assertWriteFails(account);
    await assert.rejects(account.fenced(assert.fail), { code: ADMIN_SHUTDOWN });
    await assertRecovery(account);
  });
});

describeServers("a returned array", 1, (server) => {
  for (const form of [drizzleOnTx, drizzleAdapter].concat(server.isPostgres ? postgresJsAdapter : [])) {
    withAccount(server, form, "its lazy queries run once, before the commit", async ({ fenced, write, ...it }) => {
      const results = await fenced((tx) => [write(tx, 1), write(tx, 2)]);
      assert.equal(await it.stored(), 2);
      await it.store(3);
      await Promise.all(results);
      assert.equal(await it.stored(), 3);
    });
  }

  withAccount(server, driverPool, "is unchanged if it has no lazy query", async ({ fenced }) => {
    const array = [null, Promise.resolve()];
    assert.equal(await fenced(() => array), array);
  });
});

describeServers("a driver's tx", 1, (server) => {
  if (server.isPostgres) {
    withAccount(server, driverPool, "a late streaming query throws", async ({ fenced }) => {
      const tx = await fenced((tx) => tx);
      assert.throws(() => tx.query(new pg.Query("SELECT 1")), /has ended/);
    });
  }

  withAccount(server, drizzleOnTx, "a nested transaction stores nothing", async ({ fenced, write, stored }) => {
    const commit = (db) => db.transaction((inner) => write(inner, 2));
    const rollBack = (db) => db.transaction(async (inner) => inner.rollback());
    for (const nest of [commit, (db) => commit(db).catch(ignore), (db) => rollBack(db).catch(ignore)]) {
      const work = async (db) => {
        await write(db, 1);
        await nest(db);
        await write(db, 3);
      };
      await assert.rejects(fenced(work), saying(/inside its work/));
      assert.equal(await stored(), 0);
    }
  });

  withAccount(server, driverPool, "each spelling of a commit is refused", async ({ fenced, write, stored }) => {
    const ofDriver = server.isPostgres
      ? [(tx) => tx.query({ text: "END" }), (tx) => new Promise((resolve) => tx.query("COMMIT", resolve))]
      : [(tx) => tx.commit(), (tx) => tx.beginTransaction(), (tx) => tx.query({ sql: "start transaction" })];
    for (const commit of [(tx) => tx.query("/* a */ -- b\n commit;"), ...ofDriver]) {
      await assert.rejects(
        fenced((tx) => write(tx, 1).then(() => commit(tx))),
        /nested transaction/,
      );
      assert.equal(await stored(), 0);
    }
  });

  withAccount(server, driverPool, "statements that commit nothing pass", async ({ fenced, write, stored }) => {
    await fenced(async (tx) => {
      if (server.isPostgres) await tx.query("BEGIN");
      for (const sql of ["SAVEPOINT a", "ROLLBACK TO a", "rollback work to savepoint a", "SELECT '\ncommit'"]) {
        await tx.query(sql);
      }
      await write(tx, 1);
    });
    assert.equal(await stored(), 1);
    await assert.rejects(
      fenced((tx) => tx.query("ROLLBACK").then(() => assert.fail("broken"))),
      /broken/,
    );
  });

  if (server.isPostgres) return;

  withAccount(server, driverPool, "a prepared statement ends with the work", async ({ fenced }) => {
    const statement = await fenced(async (tx) => {
      const prepared = await tx.prepare("SELECT ? AS text");
      assert.deepEqual((await prepared.execute(["commit"]))[0], [{ text: "commit" }]);
      return prepared;
    });
    await assert.rejects(statement.execute(["late"]), /has ended/);
  });
});

describeServers("an adapter's tx", 1, (server) => {
  for (const form of adaptersFor(server)) {
    withAccount(server, form, "rejects calls after the work", async ({ fenced, read, write, rows }) => {
      const tx = await fenced((tx) => tx);
      for (const call of [read(tx), write(tx, 1), rows(tx, "SELECT 1")]) await assert.rejects(call, /await it in/);
    });
  }

  withAccount(server, drizzleAdapter, "rejects calls after a risk", async ({ fenced, write }) => {
    let refusal;
    const work = async (tx, hold) => {
      await passThroughRisk(hold);
      await write(tx, 1).catch((error) => (refusal = error));
    };
    await assert.rejects(fenced(work), LockLost);
    assert.ok(refusal instanceof LockLost);
  });

  if (server.isPostgres) {
    withAccount(
      server,
      postgresJs3Adapter,
      "survives a pause of the whole process",
      async ({ fenced, read, write, ...it }) => {
        const work = async (tx) => {
          await write(tx, 1);
          const session = await it.sessionOf(tx);
          await setTimeout();
          // Resumes in a timer, before Node has read that the database closed the socket.
          terminateWhileBlocked(server, session);
          skipSeconds(ttl * 0.7);
          await write(tx, 2);
        };
        await assert.rejects(fenced(work), LockLost);
        assert.equal(await fenced(read), 0);
      },
    );
  }

  withAccount(server, drizzleAdapter, "covers savepoints and bound methods", async ({ fenced, write, stored }) => {
    const inner = await fenced((tx) => tx.transaction((inner) => write(inner, 1).then(() => inner)));
    await assert.rejects(write(inner, 2), /has ended/);
    assert.equal(await stored(), 1);
    const execute = await fenced((tx) => tx.execute.bind(tx));
    await assert.rejects(execute("SELECT 1"), /has ended/);
  });

  withAccount(server, drizzleAdapter, "warns of a refused call that is not awaited", async ({ t, fenced, write }) => {
    const warnings = warningsOf(t);
    write(await fenced((tx) => tx), 1).execute();
    await until(() => warnings.length);
    assert.match(warnings[0], /refused.*has ended/);
  });

  withAccount(
    server,
    knexAdapter,
    "still serves as the library's object",
    async ({ outside, fenced, write, stored }) => {
      const tx = await fenced((tx) =>
        write(outside, 1)
          .transacting(tx)
          .then(() => tx),
      );
      await tx.executionPromise;
      assert.equal(tx.isCompleted(), true);
      await assert.rejects(async () => write(outside, 2).transacting(tx), /has ended|already complete/);
      assert.equal(await stored(), 1);
    },
  );

  withAccount(server, knexAdapter, "may be a frozen object or an identifier", async ({ outside, lock }) => {
    const [hold, open] = [await lock(), new Map()];
    const adapterOf = (makeTx) => ({
      transaction: (work) =>
        outside.transaction((trx) => {
          const tx = makeTx(trx);
          open.set(tx, trx);
          return work(tx);
        }),
      query: (tx, sql) => open.get(tx).raw(sql),
    });
    for (const id of [undefined, 7, { id: 7 }])
      assert.equal(
        await hold.transaction(
          adapterOf(() => id),
          (tx) => tx,
        ),
        id,
      );
    const frozen = adapterOf((trx) => Object.freeze({ ping: () => trx.raw("SELECT 1") }));
    const kept = await hold.transaction(frozen, (tx) => tx.ping().then(() => tx));
    await assert.rejects(kept.ping(), /has ended/);
  });

  withAccount(server, driverPool, "the objects of TypeORM and Sequelize are no adapters", async ({ lock }) => {
    const hold = await lock();
    const shared = { transaction: assert.fail, query: assert.fail };
    const typeOrm = { ...shared, getRepository: ignore, createQueryBuilder: ignore };
    const sequelize = { ...shared, getQueryInterface: ignore, define: ignore };
    await assert.rejects(hold.transaction(typeOrm, ignore), /TypeORM is not an adapter/);
    await assert.rejects(hold.transaction(sequelize, ignore), /Sequelize is not an adapter/);
  });
});
