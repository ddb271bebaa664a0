// Tests how the client looks up names, with a fake name server and members that answer every probe.
import assert from "node:assert/strict";
import dns from "node:dns/promises";
import { test } from "node:test";
import { Attempts } from "../lib/attempts.js";
import { Members } from "../lib/members.js";
import { Probes } from "../lib/probes.js";
import { Settings } from "../lib/settings.js";
import { clock, keepProcess } from "../lib/time.js";
import { until } from "./support.js";

const addresses = (members) => members.all.map(({ address }) => address).join();

/** Returns connected members, and their name server. A slow name is answered when the test says so. */
async function join(t, endpoints) {
  const server = { names: { fast: ["a", "b", "c"], slow1: ["s1"], slow2: ["s2"] }, times: [], slowAnswers: [] };
  t.mock.method(dns, "lookup", async (host) => {
    server.times.push(clock());
    if (host.startsWith("slow")) await new Promise((resolve) => server.slowAnswers.push(resolve));
    if (!server.names[host]) throw new Error("unknown name");
    return server.names[host].map((address) => ({ address }));
  });
  t.mock.method(Probes.prototype, "ask", async (member) => [{ member, incarnation: "1-1", hasLeader: true }]);
  const members = new Members(new Settings(endpoints, {}));
  t.after(() => members.close());
  await members.join().finally(keepProcess());
  members.prefer(members.all[0]);
  return [members, server];
}

test("a request leaves an address as soon as its name loses it", async (t) => {
  const [members, server] = await join(t, "fast");
  const asked = [];
  server.names.fast = ["a", "c", "new"];
  members.failed(members.current, "down");
  const attempt = ({ member }) => new Promise(() => asked.push(member.address));
  void new Attempts(members).firstAnswer(attempt, { patience: 600 });
  await until(() => asked.length > 1);
  assert.deepEqual([asked.join(), addresses(members)], ["b,new", "new,c,a"]);
});

test("failures share one lookup a second, and its failure keeps the addresses", async (t) => {
  const [members, { names, times }] = await join(t, "fast");
  delete names.fast;
  for (let i = 0; i < 5; i++) members.failed(members.current, "down");
  await until(() => members.problems().includes("unknown name"));
  assert.ok(times[1] - times[0] >= 1);
  assert.deepEqual([times.length, addresses(members)], [2, "a,b,c"]);
});

test("late answers count, and slow names take turns without delaying another name", async (t) => {
  const [members, { names, slowAnswers }] = await join(t, "slow1,slow2,fast");
  for (const answer of slowAnswers.splice(0)) answer();
  await until(() => members.all.length === 5);
  assert.equal(members.current.address, "a");
  members.failed(members.current, "down");
  await until(() => slowAnswers.length);
  names.fast = ["new"];
  members.failed(members.current, "down");
  await until(() => addresses(members).includes("new"));
  assert.equal(slowAnswers.length, 1);
  slowAnswers.pop()();
  await until(() => slowAnswers.length);
  slowAnswers.pop()();
});
