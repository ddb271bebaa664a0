// Writes the report once a night, however many hosts start this program.
import { setTimeout } from "node:timers/promises";
import { connect, LockLost, runName } from "leasehold";

const run = runName("day", { from: "23:30", zone: "Europe/Berlin" });
const client = await connect();
try {
  const earlier = await client.withLock("report", (hold) =>
    hold.runOnce(run, async () => {
      console.log(`writing the report of run ${hold.runName}`);
      await setTimeout(3000, null, { signal: hold.signal }); // Your work goes here.
    }),
  );
  console.log(earlier ? `skipped run ${earlier.name}` : "done");
} catch (error) {
  if (!(error instanceof LockLost)) throw error;
  console.log("lost the lock");
} finally {
  await client.close();
}
