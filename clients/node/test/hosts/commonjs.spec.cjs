// Runs in jest's default mode.
const { execSync } = require("node:child_process");
const { setTimeout } = require("node:timers/promises");
const { startCluster } = require("leasehold/testing");

test("a lock is renewed under jest's fake timers, also while the event loop is blocked", async () => {
  const cluster = await startCluster();
  jest.useFakeTimers();
  const { client } = await cluster.sandbox();
  await client.withLock("job", { ttl: 4 }, async (hold) => {
    jest.advanceTimersByTime(60_000);
    await setTimeout(4500);
    execSync("sleep 4.5");
    expect(hold.require()).toBe(hold.token);
  });
  await cluster.close();
});
