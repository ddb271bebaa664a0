// Works through a short outage, and starts again after a long one.
import { setTimeout } from "node:timers/promises";
import { connect, LockLost } from "leasehold";

const client = await connect();
while (true) {
  try {
    await client.withLock("report", { ttl: 60 }, async (hold) => {
      for (const page of [1, 2, 3]) {
        hold.require();
        console.log(`writing page ${page}`);
        await setTimeout(1000, null, { signal: hold.signal }); // Your work goes here.
      }
    });
    break;
  } catch (error) {
    if (!(error instanceof LockLost)) throw error;
    console.log("lost the lock");
  }
}
await client.close();
console.log("done");
