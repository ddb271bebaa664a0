// Works whenever this process is the leader.
import { setTimeout } from "node:timers/promises";
import { connect } from "leasehold";

const client = await connect();
for (const signal of ["SIGINT", "SIGTERM"]) {
  process.once(signal, async () => {
    await client.close({ timeout: 20 }); // Waits up to 20 seconds for the work to stop.
    process.exit();
  });
}

console.log("campaigning");
const leadership = client.lead("scheduler", async (hold) => {
  try {
    while (true) {
      console.log(`leading with token ${hold.require()}`);
      await setTimeout(1000, null, { signal: hold.signal }); // Your work goes here.
    }
  } finally {
    console.log("stopped leading");
  }
});
await leadership;
