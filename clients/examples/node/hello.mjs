// Connects to the cluster, and takes a lock.
import { connect } from "leasehold";

const client = await connect();
try {
  await client.withLock("hello", (hold) => console.log(`got token ${hold.token}`));
} finally {
  await client.close();
}
