// Reads and shows the runs that a job has recorded under its lock.

import { call } from "./api.js";
import { grid, h } from "./dom.js";
import { count, textOf, time, visible } from "./text.js";

/** Clients keep this many, but any client with the permission can write any value. */
const RUNS_MAX = 64;

/** Returns the runs of a lock, newest first; none if the user may not read them. */
export async function runsOf(lock) {
  const bytes = new TextEncoder().encode(`${lock}.once/runs`);
  const key = btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""));
  // The console also works on a member that has no leader.
  const answer = await call("/v3/kv/range", { key, serializable: true }).catch((refusal) => {
    if (!refusal.isNoRight) {
      throw refusal;
    }
    return {};
  });
  return (textOf(answer.kvs?.[0].value) ?? "").split("\n", RUNS_MAX)
    .map((line) => line.split("\t"))
    .map(([name, done, by]) => ({ name, millis: Date.parse(done), by }))
    .filter((run) => run.by !== undefined && run.millis > 0);
}

export function runsTable(runs) {
  return runs.length > 0 && h("section", { class: "runs" },
    h("h2", {}, count(runs.length, "recorded run")),
    grid(["Run", "Finished", "By"], runs.map((run) => [visible(run.name), time(run.millis), visible(run.by)])));
}
