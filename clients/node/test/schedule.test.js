// Tests the names of runs against the table that all clients share.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { runName } from "../lib/index.js";

const table = readFileSync(new URL("../../../tests/run-names.tsv", import.meta.url), "utf8");

for (const line of table.match(/^[^#\n].*/gm)) {
  test(line.replaceAll("\t", " "), () => {
    process.env.TZ = "UTC";
    const [period, from, zone, now, expected] = line.split("\t").map((field) => (field === "-" ? undefined : field));
    const name = () => runName(period, { from, zone, now: new Date(now) });
    if (expected === "error") assert.throws(name, RangeError);
    else assert.equal(name(), expected);
  });
}

test("the zone is the system's by default, and may be an offset", () => {
  process.env.TZ = "Asia/Kolkata";
  const now = new Date("2027-01-01T20:10Z");
  assert.equal(runName("day", { now }), "2027-01-02");
  assert.equal(runName("hour", { now }), "2027-01-01T20:00Z");
  assert.equal(runName("day", { now, from: "23:30" }), "2027-01-01T18:00Z");
  assert.equal(runName("day", { now, zone: "-03:30" }), "2027-01-01T03:30Z");
});
