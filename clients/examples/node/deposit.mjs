// Changes a balance in a transaction that a former holder cannot overlap or follow.
import { setTimeout } from "node:timers/promises";
import { connect, LockLost } from "leasehold";
import pg from "pg";

const database = new pg.Pool({ connectionString: process.env.DATABASE_URL });
const client = await connect();
try {
  await client.withLock("accounts", (hold) =>
    hold.transaction(database, async (tx) => {
      await tx.query("UPDATE accounts SET balance = balance + 100 WHERE id = 1");
      console.log("added 100");
      await setTimeout(3000, null, { signal: hold.signal }); // More reads and writes go here.
    }),
  );
  console.log("committed");
} catch (error) {
  if (!(error instanceof LockLost)) throw error;
  console.log("lost the lock");
} finally {
  await client.close();
  await database.end();
}
