// Runs the shop of the fault run "deploys"; see docs/internals/testing.md.
import { appendFileSync, read, unlinkSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { promisify } from "node:util";
import pg from "pg";
import { connect, LockLost, runName } from "../lib/index.js";

const TTL = 3;
const GRACE_SECONDS = 8;
const BRIEF_MILLIS = 50;
const WATCHFUL_MILLIS = 4000;
const BLOCKED_MILLIS = 5000;

function note(event) {
  appendFileSync("journal", `${process.env.LEASE_CLIENT_NAME} ${event}\n`);
}

function noteWork(holds) {
  for (const hold of holds) note(`worked ${hold.name} ${hold.token}`);
}

/** If the run has set a trap for this work, waits for its instruction. */
async function instruction(work) {
  try {
    unlinkSync(`trap-${work}`);
  } catch {
    return "b";
  }
  note(`trapped ${work}`);
  const { buffer } = await promisify(read)(0, Buffer.alloc(1), 0, 1, null);
  return buffer.toString();
}

async function step(work, holds) {
  noteWork(holds);
  try {
    const next = await instruction(work);
    if (next === "x") {
      await stop();
      process.exit();
    } else if (next === "w" && work === "payout") {
      await setTimeout(WATCHFUL_MILLIS, null, { signal: holds[0].signal });
    } else if (next === "w") {
      // Once obtained, the leader's signal could reach the later reports of this term.
      for (const end = performance.now() + WATCHFUL_MILLIS; performance.now() < end; await setTimeout(BRIEF_MILLIS)) {
        for (const hold of holds) hold.require();
      }
    } else {
      if (next === "s") Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, BLOCKED_MILLIS);
      await setTimeout(BRIEF_MILLIS);
    }
  } finally {
    noteWork(holds);
  }
}

/** Returns normally even after a stop, so the client alone must prevent the record. */
async function finishRun(work, hold) {
  note(`began ${work} ${hold.runName}`);
  try {
    await step(work, [hold]);
    note(`finished ${work} ${hold.runName}`);
  } catch (error) {
    if (!(error instanceof LockLost) && error.name !== "AbortError") throw error;
  }
}

async function ship(leader, name) {
  leader.require();
  try {
    await client.withLock(name, { ttl: TTL }, async (order) => {
      await order.transaction(database, (tx) => tx.query("INSERT INTO shipment DEFAULT VALUES"));
      leader.require();
      await step("order", [leader, order]);
      note("finished order");
    });
  } catch (error) {
    if (!(error instanceof LockLost)) throw error;
    console.log(`skipped ${name}: ${error}`);
  }
}

async function lead(leader) {
  for (let number = 0; ; number = (number + 1) % 3) {
    leader.require();
    await step("choice", [leader]);
    await ship(leader, `order-${number}`);
    if (number === 2) await leader.runOnce(runName("1s", { zone: "UTC" }), () => finishRun("report", leader));
    await setTimeout(200);
  }
}

async function payOut(hold) {
  await hold.transaction(database, async (tx) => {
    const claim = await tx.query("INSERT INTO job_run VALUES ('wages', $1) ON CONFLICT DO NOTHING", [hold.runName]);
    if (claim.rowCount === 1) await tx.query("INSERT INTO payment VALUES ($1)", [hold.runName]);
  });
  await finishRun("payout", hold);
}

async function schedule() {
  while (!isStopping) {
    await setTimeout(1000 - (Date.now() % 1000));
    const run = runName("1s", { zone: "UTC" });
    try {
      await client.withLock("payout", { ttl: TTL }, (hold) => hold.runOnce(run, payOut));
    } catch (error) {
      console.log(`the payout has failed: ${error}`);
    }
  }
}

async function stop() {
  isStopping = true;
  await client.close({ timeout: GRACE_SECONDS });
}

const database = new pg.Pool({ connectionString: process.env.DATABASE_URL });
database.on("error", (error) => console.log(`an idle connection has failed: ${error}`));

let isStopping = false;
// The member's own address would bypass an outage.
const client = await connect(undefined, { discoverMembers: false });
process.once("SIGTERM", stop);
const leadership = client.lead("leader", { ttl: TTL }, lead);
note("ready");
await Promise.all([leadership, schedule()]);
await database.end();
