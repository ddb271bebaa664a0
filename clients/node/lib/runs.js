// Runs a job once under its lock.
"use strict";
const { checkInterpolation } = require("./arguments.js");
const { expectUnavailable } = require("./cluster.js");
const { LockLost, Refused, textOf, warn } = require("./errors.js");
const { runToEnd } = require("./results.js");
const { RunRecord } = require("./run-record.js");
const { RunOrigin } = require("./schedule.js");
const { openScopes } = require("./scopes.js");
const { clock, keepProcess, sleep } = require("./time.js");

/** @typedef {import("./run-record.js").Line} Line */

const RETRY_SECONDS = 0.25;

class NamedRun {
  /** @type {Error | undefined} a stop that the work has learned of */
  reportedStop;
  #entry;
  #guard;
  #record;
  #origin;

  /**
   * @param {import("./cluster.js").Cluster} cluster
   * @param {import("./queue.js").Entry} entry
   * @param {import("./guard.js").Guard} guard
   * @param {string} name
   * @param {number | undefined} keep in seconds
   */
  constructor(cluster, entry, guard, name, keep) {
    if (typeof name !== "string" || !/^\P{Cc}{1,200}$/u.test(name)) {
      throw new TypeError("the name of a run needs 1 to 200 characters, and no control character");
    }
    checkInterpolation(name);
    this.#entry = entry;
    this.#guard = guard;
    this.name = name;
    this.#record = new RunRecord(cluster, entry.exclusiveName(), name, keep);
    this.#origin = new RunOrigin(entry.exclusiveName(), name);
  }

  /** Returns the run if it is on record. Otherwise proves that it can be recorded. */
  async earlier() {
    const done = await this.#writeUnlessDone((lines) => this.#record.proof(lines));
    if (!done) return null;
    this.#origin.requireOwnRecord();
    this.#origin.noteDone();
    return { name: done.name, time: done.time, by: done.by };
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
        await this.#addToRecord().finally(keepProcess());
        this.#origin.noteDone();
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
    this.#guard.requireNoRisk();
    if (this.reportedStop) throw this.reportedStop;
  }

  async #addToRecord() {
    const line = this.#record.newLine();
    for (const end = clock() + this.#entry.lease.ttl; ; await sleep(RETRY_SECONDS)) {
      try {
        const done = await this.#writeUnlessDone((lines) => this.#record.addition(line, lines));
        if (done && (done.by !== line.by || +done.time !== +line.time)) throw this.#lost();
        return;
      } catch (error) {
        if (!(error instanceof Refused)) throw error;
        if (this.#entry.lease.state() === "lost" || clock() >= end)
          throw new Refused(`run ${this.name} has succeeded, but may run again: ${error.message}`);
      }
    }
  }

  /**
   * Returns the line of the run if it is done, and otherwise writes while the lock is held.
   * @param {(lines: Line[]) => object[] | Promise<object[]>} writesFor
   */
  async #writeUnlessDone(writesFor) {
    for (let isHeld = true; ;) {
      try {
        const { lines, done, unchanged } = await this.#record.read();
        if (done) return done;
        if (!isHeld) throw this.#lost();
        if (await this.#entry.ifHeld(unchanged, await writesFor(lines))) return null;
        isHeld = await this.#entry.ifHeld([], []);
      } catch (error) {
        if (error instanceof Refused)
          throw new Refused(`cannot keep the record under the prefix ${this.#record.listKey}: ${error.message}`);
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
