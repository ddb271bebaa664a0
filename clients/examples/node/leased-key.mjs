// Writes a key that exists only while this process is alive.
import { once } from "node:events";
import { connect } from "leasehold";

const client = await connect();
try {
  const lease = await client.lease(10);
  const lost = once(lease.signal, "abort");
  await lease.put("workers/7", "idle");
  console.log(`worker 7 is ${await client.get("workers/7")}`);
  await lost; // Your program works here.
  console.log("lost the lease");
} finally {
  await client.close();
}
