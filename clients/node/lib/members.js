// Chooses the member that gets the requests, and the history that the client follows.
import { lookup } from "node:dns/promises";
import { Refused, textOf, warn } from "./errors.js";
import { Pool } from "./http.js";
import { clock, sleep, within } from "./time.js";

/**
 * @typedef {import("./http.js").Member} Member
 * @typedef {{member: Member, history: string, hasLeader: boolean, predecessors: string[]}} Report
 */

export const HISTORY = "grpc-metadata-leasehold-history";

// Outlasts an election, during which a healthy cluster shows no leader either.
const LEADERLESS_SECONDS = 2;

/** @type {(report: Report, history: string) => boolean} */
const succeeds = (report, history) => history.split("-").some((id) => report.predecessors.includes(id));

export class Members {
  history = "";
  /** @type {Member[]} */
  all = [];
  isClosed = false;
  /** Runs when the client has chosen a history, or moved to another. */
  onMove = () => {};
  #settings;
  /** @type {Map<string, Member[]>} */
  #addresses = new Map();
  /** @type {Map<string, string>} */
  #problems = new Map();
  #index = 0;
  #failures = 0;
  #isSurveying = false;
  #candidate = { history: "", since: 0 };

  /** @param {import("./settings.js").Settings} settings */
  constructor(settings) {
    this.#settings = settings;
  }

  get current() {
    return /** @type {Member} */ (this.all[this.#index % this.all.length]);
  }

  get isFailing() {
    return this.#failures > 0;
  }

  problems() {
    return Array.from(this.#problems, ([member, problem]) => `${member}: ${problem}`).join("; ");
  }

  /** @param {Member} member */
  answered(member) {
    this.#failures = 0;
    this.#problems.delete(member.text);
  }

  /**
   * Moves on to the next member. After a round of failures, looks for new addresses and another history.
   * @param {Member} member
   * @param {string} problem
   */
  failed(member, problem) {
    this.#problems.set(member.text, problem);
    if (member.text !== this.current.text || this.isClosed) return;
    this.#index++;
    if (++this.#failures >= this.all.length && !this.#isSurveying) {
      this.#isSurveying = true;
      void this.#survey().finally(() => (this.#isSurveying = false));
    }
    if (this.#failures === 4 * this.all.length) warn(`no member serves requests: ${this.problems()}`);
  }

  /** Waits before the next attempt. */
  pause() {
    return sleep(Math.min(0.02 * (1 + this.#failures), 0.3) * (0.5 + Math.random()));
  }

  /** Waits until the client has chosen its first history. */
  async join() {
    for (await this.#survey(); !this.history && !this.isClosed; await this.#survey()) await sleep(0.1);
  }

  async #survey() {
    await Promise.all(this.#settings.endpoints.map((endpoint) => this.#resolve(endpoint)));
    this.all = [...this.#addresses.values()].flat();
    const reports = (await Promise.all(this.all.map((member) => this.#ask(member)))).flat();
    const led = new Map(reports.filter((report) => report.hasLeader).map((report) => [report.history, report]));
    const found = reports.map((report) => `${report.member.text} has history ${report.history}`).join("; ");
    if (led.size > 1 && !this.history) {
      throw new Refused(`the endpoints belong to different clusters: ${found}. Name the members of one cluster only`);
    }
    const chosen = this.#choose(reports, led);
    if (!chosen) return;
    if (this.history) warn(`the client moves from history ${this.history} to ${chosen.history}, and checks its locks`);
    this.history = chosen.history;
    this.#index = this.all.indexOf(chosen.member);
    this.onMove();
    if (reports.some(({ history }) => history !== this.history)) {
      warn(`the client uses history ${this.history}, but ${found}`);
    }
  }

  /**
   * Returns a report of the history to move to, if that is decided.
   * @param {Report[]} reports
   * @param {Map<string, Report>} led the histories with a leader
   */
  #choose(reports, led) {
    const histories = [...new Set(reports.map((report) => report.history))];
    const answered = new Set(reports.map((report) => report.member.endpoint.text));
    const isUnanimous = histories.length === 1 && this.#settings.endpoints.every(({ text }) => answered.has(text));
    const choices = [...(led.has(this.history) ? [] : led.values())].filter(
      (report) => !this.history || isUnanimous || succeeds(report, this.history),
    );
    const choice = choices.length === 1 ? choices[0] : undefined;
    if (choice?.history !== this.#candidate.history)
      this.#candidate = { history: choice?.history ?? "", since: clock() };
    if (!choice) return null;
    // A single address may be a load balancer, whose next connection reaches another member.
    const isCertain = this.history
      ? isUnanimous && reports.length > 1
      : histories.every((other) => other === choice.history || succeeds(choice, other));
    return isCertain || clock() - this.#candidate.since >= LEADERLESS_SECONDS ? choice : null;
  }

  /** @param {import("./settings.js").Endpoint} endpoint */
  async #resolve(endpoint) {
    try {
      const found = await within(3, lookup(endpoint.host, { all: true }), () => {
        throw new Error("the lookup takes too long");
      });
      const members = found.map(({ address }) => {
        return { endpoint, address, text: endpoint.text + (address === endpoint.host ? "" : ` (${address})`) };
      });
      this.#addresses.set(endpoint.text, members);
    } catch (error) {
      this.#problems.set(endpoint.text, `the name has no address: ${textOf(error)}`);
    }
  }

  /**
   * @param {Member} member
   * @returns {Promise<Report[]>} none if the member is of no use
   */
  async #ask(member) {
    const pool = new Pool(this.#settings, 1);
    try {
      const seconds = this.history || !this.#problems.has(member.text) ? 1 : 3;
      // A member describes its history when it refuses a request that expects none.
      const [, headers] = await pool.call(member, "/v3/maintenance/status", { [HISTORY]: "none" }, {}, seconds);
      const history = String(headers[HISTORY] ?? "-0");
      if (history.endsWith("-0")) throw new Error("has no leader yet, or not all members run Leasehold 0.3 or newer");
      const hasLeader = headers["grpc-metadata-leasehold-has-leader"] === "true";
      if (!hasLeader) this.#problems.set(member.text, "has no leader");
      const predecessors = String(headers["grpc-metadata-leasehold-predecessors"] ?? "").split(",");
      return [{ member, history, hasLeader, predecessors }];
    } catch (error) {
      this.#problems.set(member.text, textOf(error));
      return [];
    } finally {
      pool.close();
    }
  }
}
