// Makes a backup in one process at a time.
import { setTimeout } from "node:timers/promises";
import { connect, LockLost, NotAcquired } from "leasehold";

const client = await connect();
try {
  await client.withLock("backup", { ttl: 10, wait: 30 }, async (hold) => {
    for (const table of ["orders", "invoices", "customers"]) {
      const token = hold.require();
      console.log(`copying ${table} with token ${token}`);
      await setTimeout(1000, null, { signal: hold.signal }); // Your work goes here.
    }
  });
  console.log("done");
} catch (error) {
  if (error instanceof NotAcquired) console.log("the lock is busy");
  else if (error instanceof LockLost) console.log("lost the lock");
  else throw error;
} finally {
  await client.close();
}
