// Moves money between two accounts while it holds the locks of both.
import { setTimeout } from "node:timers/promises";
import { connect, LockLost, NotAcquired } from "leasehold";

const client = await connect();
try {
  await client.withLocks(["accounts/bob", "accounts/alice"], { wait: 30 }, async (holds) => {
    for (const hold of holds) console.log(`holding ${hold.name} with token ${hold.token}`);
    for (const step of ["debiting bob", "crediting alice"]) {
      holds.require();
      console.log(step);
      await setTimeout(1000, null, { signal: holds.signal }); // Your work goes here.
    }
  });
  console.log("done");
} catch (error) {
  if (error instanceof NotAcquired) console.log("a lock is busy");
  else if (error instanceof LockLost) console.log("lost a lock");
  else throw error;
} finally {
  await client.close();
}
