// Gives each test an account and its lock, on each URL in LEASE_TEST_DATABASES and the cluster at LEASE_TEST_ENDPOINTS.
import { randomUUID } from "node:crypto";
import { after, before, describe, test } from "node:test";
import { connect } from "../../lib/index.js";
import { ttl, until } from "../support.js";
import { driverConnection, driverPool } from "./forms.js";

const { LEASE_TEST_DATABASES = "", LEASE_TEST_ENDPOINTS } = process.env;

/** Calls `defineTests` for each database. Tests that skip time need a concurrency of 1. */
export function describeServers(title, concurrency, defineTests) {
  for (const url of LEASE_TEST_DATABASES.split(" ").filter(Boolean)) {
    const { protocol, hostname, port, pathname, searchParams } = new URL(url);
    const server = {
      isPostgres: protocol === "postgresql:",
      options: { host: hostname, port: Number(port), database: pathname.slice(1), user: searchParams.get("user") },
      table: `node_accounts_${process.pid}`,
    };
    describe(`${protocol} ${title}`, { concurrency }, () => {
      const admin = driverPool(server);
      const ask = (sql) => admin.rows(admin.database, sql);
      before(() => ask(`CREATE TABLE ${server.table} (id varchar(36) PRIMARY KEY, balance int)`));
      after(() => ask(`DROP TABLE ${server.table}`).finally(admin.close));
      defineTests({ ...server, ask });
    });
  }
}

/** Runs a test on an account with the balance 0, through the form that `open` returns. */
export function withAccount(server, open, title, body) {
  test(`${open.name}: ${title}`, { timeout: 60_000 }, async (t) => {
    const { ask, isPostgres, table } = server;
    const [id, client] = [randomUUID(), await connect(LEASE_TEST_ENDPOINTS, { timeout: 30 })];
    t.after(client.close);
    await ask(`INSERT INTO ${table} VALUES ('${id}', 0)`);
    const openForm = async () => {
      const opened = await open(server);
      t.after(opened.close);
      return opened;
    };
    let form = await openForm();
    const sessions = isPostgres ? "pg_stat_activity WHERE pid" : "information_schema.processlist WHERE id";
    const ownSession = `SELECT ${isPostgres ? "pg_backend_pid()" : "CONNECTION_ID()"} AS id`;
    const transaction = (hold, work, options) =>
      hold.transaction(form.database, options, (tx) => work(form.enter?.(tx) ?? tx, hold));

    await body({
      t,
      client,
      outside: form.outside,
      rows: form.rows,
      lock: () => client.lock(id, { ttl }),
      transaction,
      fenced: (work, options) => client.withLock(id, { ttl }, (hold) => transaction(hold, work, options)),
      read: async (db) => (await form.select(db, id))[0].balance,
      write: (db, balance) => form.write(db, id, balance),
      stored: async () => (await ask(`SELECT balance FROM ${table} WHERE id = '${id}'`))[0].balance,
      store: (balance) => ask(`UPDATE ${table} SET balance = ${balance} WHERE id = '${id}'`),
      sessionOf: async (db) => (await form.rows(db, ownSession))[0].id,
      kill: (session) => ask(isPostgres ? `SELECT pg_terminate_backend(${session})` : `KILL ${session}`),
      async untilEnded(session) {
        await until(async () => !(await ask(`SELECT 1 FROM ${sessions} = ${session}`)).length);
        await form.untilClosed?.();
      },
      /** Replaces a single connection. A pool must recover by itself. */
      async reconnect() {
        if (open === driverConnection) form = await openForm();
      },
    });
  });
}
