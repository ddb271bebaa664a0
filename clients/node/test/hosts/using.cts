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

function ignoreTheLoss(hold: Hold) {
  try {
    hold.require();
  } catch {
    // As a loop that goes on with its next item does.
  }
}

for (const lastStep of [
  () => {},
  (it: Hold) => it.require(),
  (it: Hold) => it.signal.throwIfAborted(),
  ignoreTheLoss,
]) {
  work(lastStep).catch((error) => console.log(error instanceof LockLost));
}
