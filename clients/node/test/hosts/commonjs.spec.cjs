// Runs in jest's default mode.
const { setTimeout } = require("node:timers/promises");
const { startCluster } = require("leasehold/testing");

test("a lock is renewed under jest's fake timers", async () => {
  const cluster = await startCluster();
  jest.useFakeTimers();
  const { client } = await cluster.sandbox();
  await client.withLock("job", { ttl: 4 }, async (hold) => {
    jest.advanceTimersByTime(60_000);
    await setTimeout(4500);
    expect(hold.require()).toBe(hold.token);
  });
  await cluster.close();
});
