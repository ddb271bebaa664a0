// Tests which runs the record keeps, and for how long.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { Pool } from "../lib/http.js";
import { runName } from "../lib/index.js";
import { ttl, until, withSandbox } from "./support.js";

const LIST = "job.once/runs";
const numbers = (count) => Array.from({ length: count }, (_, i) => i);
const linesOf = async (client) => (await client.get(LIST)).split("\n").map((line) => line.split("\t"));
const perform = async (hold, ...run) => assert.equal(await hold.runOnce(...run, () => {}), null);

/** Computes the name of a run while the wall clock shows a time. */
function nameAt(t, time, ...schedule) {
  t.mock.timers.enable({ apis: ["Date"], now: new Date(time).getTime() });
  try {
    return runName(...schedule);
  } finally {
    t.mock.timers.reset();
  }
}

withSandbox("70 customers are billed once, until the list is deleted", async ({ client }) => {
  const hold = await client.lock("job", { ttl });
  for (const i of numbers(70)) await perform(hold, `customer-${i}`);
  for (const i of numbers(70)) assert.equal((await hold.runOnce(`customer-${i}`, assert.fail)).name, `customer-${i}`);
  assert.equal((await linesOf(client)).length, 64);
  assert.match(await client.get(`${LIST}/customer-0`), /^customer-0\t[-\dT:]+Z\t[^\t]+\tkept$/);
  await client.delete(LIST);
  for (const i of [0, 69]) await perform(hold, `customer-${i}`);
});

withSandbox("a job each minute is pruned, and leaves the daily job on record", async ({ client }, t) => {
  const hold = await client.lock("job", { ttl });
  const daily = nameAt(t, "2020-01-01T03:00Z", "day", { zone: "UTC" });
  const minutes = numbers(70).map((i) => nameAt(t, Date.UTC(2020, 0, 1, 3, i), "minute"));
  for (const run of [daily, ...minutes]) await perform(hold, run);
  assert.ok(await hold.runOnce(daily, assert.fail));
  const lines = await linesOf(client);
  assert.deepEqual([lines.length, ...lines.at(-1).slice(3)], [65, "86400s", "1577836800", "1577836800"]);
  assert.equal((await client.getPrefix(`${LIST}/`)).size, 0);
  await assert.rejects(hold.runOnce(minutes[0], assert.fail), /^Refused.*older than the 64/);
});

withSandbox("a catch-up repeats no pruned run, but may go back further", async ({ client }, t) => {
  const hold = await client.lock("job", { ttl });
  const time = (minute) => Date.UTC(2021, 0, 1, 3, minute);
  const catchUp = (minute) => runName("minute", { now: new Date(time(minute)) });
  for (const i of numbers(70)) await perform(hold, nameAt(t, time(i), "minute"));
  await assert.rejects(hold.runOnce(catchUp(0), assert.fail), /^Refused.*may be done/);
  assert.ok(await hold.runOnce(catchUp(6), assert.fail));
  await perform(hold, catchUp(-1));
});

withSandbox("another job's run with the same name counts only if a job is in doubt", async ({ client }, t) => {
  const hold = await client.lock("job", { ttl });
  const line = (hour, job) => `2022-01-01T${hour}:00Z\t2022-01-01T00:00:00Z\tanother\t${job}\t1\t1`;
  await client.put(LIST, [line(10, "60s"), line(11, "60s?"), line(12, "60s")].join("\n"));
  await perform(hold, nameAt(t, "2022-01-01T10:00Z", "hour"));
  for (const hour of [10, 11]) assert.ok(await hold.runOnce(nameAt(t, `2022-01-01T${hour}:00Z`, "hour"), assert.fail));
  nameAt(t, "2022-01-01T12:00Z", "hour");
  assert.ok(await hold.runOnce(nameAt(t, "2022-01-01T12:00Z", "minute"), assert.fail));
});

withSandbox("a second schedule under one lock is refused instead of skipped", async ({ client }, t) => {
  const runOnce = (run) => client.withLock("job", (hold) => hold.runOnce(run, () => {}));
  const refusal = /^TypeError.*perhaps by another job.*its own lock/;
  const job = (time, period) => runOnce(nameAt(t, time, period));

  assert.equal(await job("2023-01-01T03:00Z", "minute"), null);
  await assert.rejects(job("2023-01-01T03:00Z", "hour"), refusal);

  const together = await Promise.allSettled(["hour", "minute"].map((period) => job("2023-01-01T04:00Z", period)));
  assert.deepEqual(together.map(({ status }) => status).sort(), ["fulfilled", "rejected"]);

  const [hourly, minutely] = ["hour", "minute"].map((period) => nameAt(t, "2023-01-01T05:00Z", period));
  assert.equal(await runOnce(minutely), null);
  await assert.rejects(runOnce(hourly), refusal);
  assert.equal(await runOnce(`hourly-${hourly}`), null);
});

withSandbox("two schedules under their own locks may poll for one name", async ({ client }, t) => {
  const ran = [];
  const poll = async (period) => {
    await setImmediate();
    const run = nameAt(t, "2024-01-01T03:00Z", period);
    await client.withLock(period, (hold) => hold.runOnce(run, () => ran.push(period)));
  };
  await Promise.all(["hour", "minute"].map(poll));
  await Promise.all(["minute", "hour"].map(poll));
  for (const period of ["hour", "hour", "minute"]) await poll(period);
  assert.deepEqual(ran.sort(), ["hour", "minute"]);
});

withSandbox("two schedules under their own locks may compute their names together", async ({ client }, t) => {
  const ran = [];
  for (const time of ["2025-01-01T03:00Z", "2025-01-01T03:00:30Z", "2025-01-01T03:01Z"]) {
    const runs = ["hour", "minute"].map((period) => [period, nameAt(t, time, period)]);
    for (const [lock, run] of runs) await client.withLock(lock, (hold) => hold.runOnce(run, () => ran.push(lock)));
  }
  assert.deepEqual(ran, ["hour", "minute", "minute"]);
});

withSandbox("a repeated call is skipped although an unrelated job has computed its name", async ({ client }, t) => {
  await setImmediate().then(() => nameAt(t, "2026-01-01T03:00Z", "15m"));
  const run = nameAt(t, "2026-01-01T03:00Z", "hour");
  const hold = await client.lock("customer-7");
  assert.equal(await hold.runOnce(run, () => {}), null);
  assert.ok(await hold.runOnce(run, assert.fail));
});

withSandbox("only a name for the present time counts as scheduled", async ({ client }, t) => {
  const hold = await client.lock("job");
  await perform(hold, runName("hour", { now: new Date("2019-01-01T00:00Z") }));
  await perform(hold, "2019-01-02T00:00Z");
  await perform(hold, nameAt(t, "2019-01-03T00:00:09Z", "hour", { now: new Date("2019-01-03T00:00Z") }));
  assert.deepEqual(
    (await linesOf(client)).map((fields) => fields[3]),
    ["3600s", "kept", "kept"],
  );
});

withSandbox("only the lease of a record asks for the reserve", async ({ client }, t) => {
  const hold = await client.lock("job", { ttl });
  const { mock } = t.mock.method(Pool.prototype, "call");
  await perform(hold, "day", { keep: "24h" });
  const paths = mock.calls
    .filter((call) => call.arguments[2]["grpc-metadata-leasehold-labels"]?.startsWith("reserve=true,host="))
    .map((call) => call.arguments[1]);
  assert.deepEqual(paths, ["/v3/lease/grant"]);
});

withSandbox("a run with a time to keep is forgotten after that time", async ({ client }) => {
  const hold = await client.lock("job", { ttl });
  await perform(hold, "day", { keep: "24h" });
  await perform(hold, "brief", { keep: 1 });
  await until(async () => !(await client.get(`${LIST}/brief`)));
  await perform(hold, "brief", { keep: 1 });
  assert.equal((await hold.runOnce("day", assert.fail)).name, "day");
  assert.equal(await client.get(LIST), null);
  for (const keep of [0, "24", "1 day", null, Infinity]) {
    await assert.rejects(hold.runOnce("other", { keep }, assert.fail), /keep must be/);
  }
});

withSandbox("a run that is only in the list gets its own key when it drops out", async ({ client }) => {
  const lines = numbers(64).map((i) => `old-${i}\t2026-01-01T00:00:00Z\tanother`);
  await client.put(LIST, lines.join("\n"));
  const hold = await client.lock("job");
  await perform(hold, "new");
  assert.equal((await linesOf(client)).length, 64);
  const expected = { name: "old-63", time: new Date("2026-01-01"), by: "another" };
  assert.deepEqual(await hold.runOnce("old-63", assert.fail), expected);
});

test("the plain names allow an early timer", () => {
  process.env.TZ = "UTC";
  const names = (now) => ["minute", "hour", "day"].map((period) => runName(period, { now: new Date(now) }));
  assert.deepEqual(names("2027-01-01T23:59:54.9Z"), ["2027-01-01T23:59Z", "2027-01-01T23:00Z", "2027-01-01"]);
  assert.deepEqual(names("2027-01-01T23:59:55Z"), ["2027-01-02T00:00Z", "2027-01-02T00:00Z", "2027-01-02"]);
});
