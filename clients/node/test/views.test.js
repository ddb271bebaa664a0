// Tests from which revision a view continues, with scripted watches.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Values } from "../lib/snapshots.js";
import { View } from "../lib/views.js";
import { until } from "./support.js";

const CREATED = { header: { revision: "90" }, created: true };
const EVENT = { header: { revision: "90" }, events: [{ kv: { key: btoa("a"), mod_revision: "20" } }] };
const PROGRESS = { header: { revision: "30" }, watch_id: "-1" };
const COMPACTED = { header: { revision: "90" }, canceled: true, compact_revision: "50" };

for (const [title, incarnation, messages, expected] of [
  ["a confirmation", "first", [CREATED], ["member failed", "watch from 11 for 10 s"]],
  ["an event", "first", [CREATED, EVENT], ["member failed", "watch from 21 for 10 s"]],
  ["progress", "first", [CREATED, EVENT, PROGRESS], ["watch from 31 for 5 s"]],
  ["a compaction", "first", [CREATED, COMPACTED], ["read", "watch from 11 for 5 s"]],
  ["a restore", "restored", [CREATED, PROGRESS], ["read", "watch from 11 for 5 s"]],
]) {
  test(`a view skips no event after ${title}`, async () => {
    const steps = [];
    const cluster = {
      members: { incarnation: "first", pause() {}, failed: () => steps.push("member failed") },
      async call() {
        steps.push("read");
        return { header: { revision: "10" } };
      },
      async *stream(path, requests, seconds) {
        steps.push(`watch from ${[requests()].flat()[0].create_request.start_revision} for ${seconds} s`);
        if (steps.length > 2) return view.close();
        this.members.incarnation = incarnation;
        for (const message of messages) yield [{ member: {}, incarnation }, message];
      },
    };
    const view = new View(cluster, "", new Values("", ""));
    await view.open();
    await until(() => view.isClosed);
    assert.deepEqual(steps, ["read", "watch from 11 for 5 s", ...expected]);
  });
}
