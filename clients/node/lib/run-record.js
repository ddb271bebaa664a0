// Reads and writes the record of a run; "The record of runs" in docs/reference/lock-protocol.md has the format.
"use strict";
const { decode, encode } = require("./bytes.js");
const { Refused } = require("./errors.js");
const { Lease } = require("./leases.js");
const { os } = require("./node.js");
const { scheduleOf } = require("./schedule.js");

/**
 * @typedef {{text: string, name: string, time: Date, by: string, further: string[]}} Line
 * @typedef {{lines: Line[], done: Line | undefined, unchanged: object[]}} Reading the list, the line of the run if that
 *   is done, and the comparisons that keep a delayed write from overwriting a later record
 */

// The list keeps this many lines, and this many of each job.
const LINES_MAX = 64;

// The work is done, so the record needs its lease even at the cluster's memory limit for leases.
const RESERVE_LABEL = "reserve=true";

/**
 * @param {string} text
 * @returns {Line}
 */
function parse(text) {
  const [name = "", time = "", by, ...further] = text.split("\t");
  if (by === undefined || Number.isNaN(Date.parse(time))) throw new Refused("its value is no list of runs");
  return { text, name, time: new Date(time), by, further };
}

/** @param {Line} line */
const jobOf = ({ further }) => (further.length > 2 ? further[0] : undefined);

/**
 * Returns the lines that stay in the list, and those that drop out.
 * @param {Line[]} lines
 */
function prune(lines) {
  /** @type {Map<string | undefined, number>} */
  const counts = new Map();
  /** @type {{staying: Line[], dropped: Line[]}} */
  const { staying, dropped } = { staying: [], dropped: [] };
  for (const [index, line] of lines.entries()) {
    const job = jobOf(line);
    const count = (counts.get(job) ?? 0) + 1;
    counts.set(job, count);
    (index < LINES_MAX || (job !== undefined && count <= LINES_MAX) ? staying : dropped).push(line);
  }
  return { staying, dropped };
}

/** @type {(key: string, lines: Line[], lease?: bigint) => object} */
const put = (key, lines, lease = 0n) => ({
  request_put: { key: encode(key), value: encode(lines.map(({ text }) => text).join("\n")), lease: `${lease}` },
});

class RunRecord {
  #cluster;
  #name;
  #keep;
  #schedule;
  /** @type {Lease | undefined} of a run with a time to keep; it is never renewed */
  #lease;

  /**
   * @param {import("./cluster.js").Cluster} cluster
   * @param {string} lock with its namespace
   * @param {string} name of the run
   * @param {number | undefined} keep in seconds
   */
  constructor(cluster, lock, name, keep) {
    this.#cluster = cluster;
    this.#name = name;
    this.#keep = keep;
    this.#schedule = keep ? undefined : scheduleOf(name);
    this.listKey = `${lock}.once/runs`;
  }

  #ownKey(name = this.#name) {
    return `${this.listKey}/${name}`;
  }

  /**
   * Returns whether a line records this run. Another job's run may have the same name.
   * @param {Line} line
   */
  #isOwn(line) {
    const jobs = [jobOf(line), this.#schedule?.job].filter((job) => job && !job.endsWith("?"));
    return line.name === this.#name && new Set(jobs).size < 2;
  }

  /**
   * Returns the scheduled time of each listed run of this job, and the earliest time that the job had recorded then.
   * @param {Line[]} lines
   */
  #runsOfJob(lines) {
    const ofJob = lines.filter((line) => jobOf(line) === this.#schedule?.job);
    return ofJob.map(({ further }) => ({ time: Number(further[1]), since: Number(further[2]) }));
  }

  /** @returns {Promise<Reading>} */
  async read() {
    const keys = [encode(this.listKey), encode(this.#ownKey())];
    const { responses } = await this.#cluster.call("/v3/kv/txn", {
      success: keys.map((key) => ({ request_range: { key } })),
    });
    const stored = keys.map((_, i) => responses?.[i]?.response_range?.kvs?.[0]);
    const [list, own] = stored;
    const lines = decode(list?.value).split("\n").filter(Boolean).map(parse);
    // Deleting the list forgets the own keys that have no lease.
    const counts =
      own && (Number(own.lease ?? 0) || (list && BigInt(list.create_revision) <= BigInt(own.mod_revision)));
    return {
      lines,
      done: lines.find((line) => this.#isOwn(line)) ?? (counts ? parse(decode(own.value)) : undefined),
      unchanged: keys.map((key, i) => ({ key, target: "MOD", mod_revision: stored[i]?.mod_revision ?? "0" })),
    };
  }

  /**
   * Returns the writes that prove that the run can be recorded. Throws if its line may have been pruned.
   * @param {Line[]} lines
   */
  proof(lines) {
    if (this.#schedule) {
      const [{ time }, listed] = [this.#schedule, this.#runsOfJob(lines)];
      if (listed.some((run) => run.since <= time) && listed.every((run) => run.time > time))
        throw new Refused(`run ${this.#name} may be done: it is older than the ${LINES_MAX} recorded runs of its job`);
    }
    const deletion = { request_delete_range: { key: encode(this.#ownKey()) } };
    return this.#keep ? [deletion] : [put(this.listKey, lines), deletion];
  }

  /** Returns the line for a run that ends now, without further fields. */
  newLine() {
    const by = `${this.#cluster.settings.name || `process ${process.pid}`} on ${os.hostname()}`;
    const time = `${new Date().toISOString().slice(0, 19)}Z`;
    return parse([this.#name, time, by.replace(/\p{Cc}/gu, " ")].join("\t"));
  }

  /**
   * Returns the writes that record the run.
   * @param {Line} bare from newLine
   * @param {Line[]} lines
   */
  async addition(bare, lines) {
    if (this.#keep) return [put(this.#ownKey(), [bare], await this.#grant(this.#keep))];
    const line = parse([bare.text, ...this.#furtherFields(lines)].join("\t"));
    const { staying, dropped } = prune([line, ...lines]);
    // A line without further fields has no own key yet.
    const owners = [...dropped.filter(({ further }) => !further.length), ...(jobOf(line) ? [] : [line])];
    const ownPuts = new Map(owners.map((it) => [it.name, put(this.#ownKey(it.name), [it])]));
    return [put(this.listKey, staying), ...ownPuts.values()];
  }

  /** @param {Line[]} lines */
  #furtherFields(lines) {
    if (!this.#schedule || this.#schedule.isBackfill) return ["kept"];
    const { job, time } = this.#schedule;
    return [job, time, Math.min(time, ...this.#runsOfJob(lines).map(({ since }) => since))];
  }

  /**
   * Repeats the grant with one ID, so that retries leave no further leases, and outlast a short TTL.
   * @param {number} ttl
   */
  async #grant(ttl) {
    const lease = (this.#lease ??= new Lease(ttl));
    await this.#cluster.inTurn((seconds) => lease.grant(this.#cluster, seconds, RESERVE_LABEL));
    return lease.id;
  }
}

module.exports = { RunRecord };
