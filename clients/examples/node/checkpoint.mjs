// Imports three batches, and stores its position where no former holder can overwrite it.
import { setTimeout } from "node:timers/promises";
import { connect, LockLost } from "leasehold";

const client = await connect();
try {
  await client.withLock("import", async (hold) => {
    const last = Number((await client.get("import.position")) ?? "0");
    for (let batch = last + 1; batch <= last + 3; batch++) {
      console.log(`importing batch ${batch}`);
      await setTimeout(1000, null, { signal: hold.signal }); // Your work goes here.
      await hold.put("import.position", String(batch));
    }
  });
} catch (error) {
  if (!(error instanceof LockLost)) throw error;
  console.log("lost the lock");
} finally {
  await client.close();
}
