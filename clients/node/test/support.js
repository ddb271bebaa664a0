// Holds what several test files share.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { connect } from "../lib/index.js";
import { startCluster } from "../lib/testing.js";

/** A TTL that only `skipSeconds` can use up. */
export const ttl = 600;

/** Runs a test with a client and a name of its own. */
export function withClient(title, body) {
  test(title, async (t) => {
    const client = await connect(undefined, { timeout: 30 });
    t.after(client.close);
    await body(client, `node-${randomUUID()}`, t);
  });
}

/** Runs a test in a sandbox, whose `connect(options)` gives a further client in its namespace. */
export function withSandbox(title, body) {
  test(title, { timeout: 60_000 }, async (t) => {
    process.env.LEASE_TEST_ENDPOINTS = process.env.LEASE_CLIENT_ENDPOINTS;
    const sandbox = await (await startCluster()).sandbox();
    t.after(sandbox.close);
    const connectAnother = async (options) => {
      const client = await connect(undefined, { namespace: sandbox.namespace, ...options });
      t.after(client.close);
      return client;
    };
    await body({ ...sandbox, connect: connectAnother }, t);
  });
}

export async function until(condition) {
  for (const deadline = Date.now() + 30_000; !(await condition()); await setTimeout(10)) {
    assert.ok(Date.now() < deadline, `timed out: ${condition}`);
  }
}

/** Advances the clock of all clients in this process. */
export function skipSeconds(seconds) {
  const { uptime } = process;
  process.uptime = () => uptime() + seconds;
}

/** Puts a hold with the TTL above at risk, and returns once it is renewed again. */
export async function passThroughRisk(hold) {
  skipSeconds(ttl * 0.7);
  assert.ok(hold.signal.aborted);
  await until(() => hold.state === "alive");
}

/** Returns a list that receives the warnings during a test. */
export function warningsOf(t) {
  const warnings = [];
  t.mock.method(process, "emitWarning", (text) => warnings.push(text));
  return warnings;
}

/** Returns the path of a file in a folder that is deleted after the test. */
export function temporaryFile(t) {
  const folder = mkdtempSync(join(tmpdir(), "leasehold-"));
  t.after(() => rmSync(folder, { recursive: true }));
  return join(folder, "file");
}

/** Sets environment variables during a test. */
export function setVariables(t, variables) {
  const { env } = process;
  process.env = { ...env, ...variables };
  t.after(() => (process.env = env));
}
