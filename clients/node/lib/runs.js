// Checks and records the runs of a job under its lock; docs/reference/lock-protocol.md has the format.
"use strict";
const { checkInterpolation } = require("./arguments.js");
const { decode, encode, expectUnavailable } = require("./cluster.js");
const { LockLost, Refused, textOf, warn } = require("./errors.js");
const { os } = require("./node.js");
const { runToEnd } = require("./results.js");
const { openScopes } = require("./scopes.js");
const { clock, keepProcess, sleep } = require("./time.js");

const RUNS_MAX = 64;
const RETRY_SECONDS = 0.25;

/** @param {string} line */
function parse(line) {
  const [name = "", time = "", by] = line.split("\t");
  if (by === undefined || Number.isNaN(Date.parse(time))) throw new Refused("its value is no list of runs");
  return { name, time: new Date(time), by };
}

class NamedRun {
  /** @type {Error | undefined} a stop that the work has learned of */
  reportedStop;
  #cluster;
  #entry;
  #guard;
  #key;

  /**
   * @param {import("./cluster.js").Cluster} cluster
   * @param {import("./queue.js").Entry} entry
   * @param {import("./guard.js").Guard} guard
   * @param {string} name
   */
  constructor(cluster, entry, guard, name) {
    if (typeof name !== "string" || !/^\P{Cc}{1,200}$/u.test(name)) {
      throw new TypeError("the name of a run needs 1 to 200 characters, and no control character");
    }
    checkInterpolation(name);
    this.#cluster = cluster;
    this.#entry = entry;
    this.#guard = guard;
    this.name = name;
    this.#key = `${entry.exclusiveName()}.once/runs`;
  }

  /** Returns the run if it is on record. Otherwise proves that it can be recorded, by a write without a change. */
  async earlier() {
    const found = await this.#addUnlessRecorded([]);
    return found ? parse(found) : null;
  }

  /**
   * Runs the work, and records the run unless a stop can have reached the work.
   * @param {() => unknown} work
   */
  async perform(work) {
    const guards = [this.#guard, ...[...this.#guard.enclosing, ...openScopes()].flatMap((scope) => scope.guard ?? [])];
    for (const guard of guards) guard.addRun(this);
    try {
      await this.#guard.asRun(this, async () => {
        await runToEnd(work);
        this.requireRecordable();
        await this.#record().finally(keepProcess());
      });
    } catch (error) {
      const reason = textOf(this.reportedStop ?? error);
      warn(`run ${this.name} of lock ${this.#entry.exclusiveName()} is not recorded: ${reason}`);
      throw error;
    } finally {
      for (const guard of guards) guard.reachableRuns.delete(this);
    }
  }

  /** Throws if the work may have been interrupted. Such a run must neither commit nor be recorded as done. */
  requireRecordable() {
    this.#guard.requireNoRiskSince(this.#guard.risks);
    if (this.reportedStop) throw this.reportedStop;
  }

  async #record() {
    const by = `${this.#cluster.settings.name || `process ${process.pid}`} on ${os.hostname()}`;
    const line = `${this.name}\t${new Date().toISOString().slice(0, 19)}Z\t${by.replace(/\p{Cc}/gu, " ")}`;
    if (((await this.#addDespiteRefusals(line)) ?? line) !== line) throw this.#lost();
  }

  /** @param {string} line */
  async #addDespiteRefusals(line) {
    for (const end = clock() + this.#entry.lease.ttl; ; await sleep(RETRY_SECONDS)) {
      try {
        return await this.#addUnlessRecorded([line]);
      } catch (error) {
        if (!(error instanceof Refused)) throw error;
        if (this.#entry.lease.state() === "lost" || clock() >= end)
          throw new Refused(`run ${this.name} has succeeded, but may run again: ${error.message}`);
      }
    }
  }

  /** @param {string[]} lines */
  async #addUnlessRecorded(lines) {
    const key = encode(this.#key);
    for (let isHeld = true; ;) {
      try {
        const stored = (await this.#cluster.call("/v3/kv/range", { key })).kvs?.[0];
        const runs = decode(stored?.value).split("\n").filter(Boolean);
        const found = runs.find((line) => parse(line).name === this.name);
        if (found) return found;
        if (!isHeld) throw this.#lost();
        // This comparison keeps a delayed attempt from overwriting a later record.
        const unchanged = { key, target: "MOD", mod_revision: stored?.mod_revision ?? "0" };
        const value = encode([...lines, ...runs].slice(0, RUNS_MAX).join("\n"));
        if (await this.#entry.ifHeld([unchanged], [{ request_put: { key, value } }])) return null;
        isHeld = await this.#entry.ifHeld([], []);
      } catch (error) {
        if (error instanceof Refused) throw new Refused(`cannot keep the record ${this.#key}: ${error.message}`);
        expectUnavailable(error);
        if (this.#entry.lease.state() === "lost") throw this.#lost();
      }
    }
  }

  #lost() {
    return new LockLost(`lock ${this.#entry.exclusiveName()} is lost, so run ${this.name} may not be on record`);
  }
}

/**
 * Throws within a run that will be repeated. Outside a run, throws if the close has abandoned the work.
 * @param {import("./guard.js").Guard} guard
 */
function requireCommittable(guard) {
  const runs = runsOf([...guard.scopes, ...openScopes()]);
  for (const run of runs) run.requireRecordable();
  if (guard.isAbandoned && !runs.length) guard.require();
}

/** @param {import("./scopes.js").Scope[]} scopes */
const runsOf = (scopes) => scopes.flatMap(({ owner }) => (owner instanceof NamedRun ? owner : []));

module.exports = { NamedRun, requireCommittable, runsOf };
