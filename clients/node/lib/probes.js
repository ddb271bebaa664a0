// Asks members for their incarnation, without credentials.
"use strict";
const { textOf } = require("./errors.js");
const { Pool } = require("./http.js");
const { clock, within } = require("./time.js");

/**
 * @typedef {import("./http.js").Member} Member
 * @typedef {{member: Member, incarnation: string, hasLeader: boolean, predecessors: string[]}} Report
 */

const INCARNATION = "grpc-metadata-leasehold-history";

// Each unanswered probe delays its caller for a second, so this also bounds their number.
const OPEN_SECONDS = 10;

class Probes {
  #connector;
  #note;
  /** @type {Map<Pool, {text: string, reports: Promise<Report[]>}>} */
  #open = new Map();
  /** @type {Map<string, number>} */
  #delays = new Map();

  /**
   * @param {import("./connector.js").Connector} connector
   * @param {(member: Member, problem: string) => void} note
   */
  constructor(connector, note) {
    this.#connector = connector;
    this.#note = note;
  }

  /**
   * Waits a second longer than the member's last answer took. The answer to an earlier probe counts too.
   * @param {Member} member
   * @returns {Promise<Report[]>} none if the member is of no use
   */
  ask(member) {
    const pool = new Pool(this.#connector, 1);
    const reports = this.#probe(pool, member);
    const earlier = [...this.#open.values()]
      .filter(({ text }) => text === member.text)
      .map((probe) => probe.reports.then((found) => (found.length ? found : reports)));
    this.#open.set(pool, { text: member.text, reports });
    const seconds = 1 + (this.#delays.get(member.text) ?? 0);
    return within(seconds, Promise.race([reports, ...earlier]), () => {
      this.#delays.delete(member.text);
      this.#note(member, `no answer within ${seconds.toFixed(1)} s`);
      return [];
    });
  }

  /**
   * @param {Pool} pool
   * @param {Member} member
   * @returns {Promise<Report[]>}
   */
  async #probe(pool, member) {
    const sent = clock();
    try {
      // A member describes its incarnation when it refuses a request that expects none.
      const request = pool.call({ member }, "/v3/maintenance/status", { [INCARNATION]: "none" }, {});
      const [, { headers }] = await within(OPEN_SECONDS, request, () => {
        throw new Error(`no answer within ${OPEN_SECONDS} s`);
      });
      this.#delays.set(member.text, clock() - sent);
      const incarnation = String(headers[INCARNATION] ?? "-0");
      if (incarnation.endsWith("-0"))
        throw new Error("has no leader yet, waits for other restored members, or is not Leasehold");
      const hasLeader = headers["grpc-metadata-leasehold-has-leader"] === "true";
      if (!hasLeader) this.#note(member, "has no leader");
      const predecessors = String(headers["grpc-metadata-leasehold-predecessors"] ?? "").split(",");
      return [{ member, incarnation, hasLeader, predecessors }];
    } catch (error) {
      if (this.#open.has(pool)) this.#note(member, textOf(error));
      return [];
    } finally {
      this.#open.delete(pool);
      pool.close();
    }
  }

  /** Ends the open probes. One that is still connecting would keep the process alive. */
  cancel() {
    for (const pool of this.#open.keys()) pool.close();
    this.#open.clear();
  }
}

module.exports = { INCARNATION, Probes };
