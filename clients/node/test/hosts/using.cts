// Is compiled as part of a CommonJS project.
import { Hold, LockLost } from "leasehold";
import { startCluster } from "leasehold/testing";

async function work(lastStep: (hold: Hold) => unknown) {
  await using cluster = await startCluster();
  const { client, lose } = await cluster.sandbox();
  await using hold = await client.lock("job");
  await lose("job");
  lastStep(hold);
}

for (const lastStep of [() => {}, (hold: Hold) => hold.require()]) {
  work(lastStep).catch((error) => console.log(error instanceof LockLost));
}
