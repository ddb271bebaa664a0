// Records in Prometheus how long locks are awaited and held.
import { connect } from "leasehold";
import { Histogram, register } from "prom-client";

const labelNames = ["lock", "outcome"];
const waits = new Histogram({ name: "lock_wait_seconds", help: "Time spent waiting for a lock", labelNames });
const holds = new Histogram({ name: "lock_held_seconds", help: "Time for which a lock was held", labelNames });

/** @param {import("leasehold").LockEvent} event */
function record({ name, waited, held, outcome }) {
  const lock = name.split("-")[0]; // One time series for all orders.
  waits.observe({ lock, outcome }, waited);
  if (held !== null) holds.observe({ lock, outcome }, held);
}

const client = await connect(undefined, { onLock: record });
try {
  await client.withLock("order-42", () => client.tryLock("order-42")); // The try fails, because the lock is taken.
} finally {
  await client.close();
}
console.log(await register.metrics()); // A service serves this text at /metrics.
