// Chooses the member that gets the requests, and the incarnation that the client follows.
"use strict";
const { Addresses } = require("./addresses.js");
const { Connector } = require("./connector.js");
const { Refused, warn } = require("./errors.js");
const { Probes } = require("./probes.js");
const { clock, Signal, sleep } = require("./time.js");

/**
 * @typedef {import("./http.js").Member} Member
 * @typedef {import("./settings.js").Endpoint} Endpoint
 * @typedef {import("./probes.js").Report} Report
 * @typedef {{incarnation: string, configured: Member[], spares: Member[], advertised: Endpoint[], index: number}} Route
 */

// For this long, errors name a problem. Behind a load balancer, an answer to another request does not disprove it.
const PROBLEM_SECONDS = 10;
const SILENT = "no answer";

// Outlasts an election, during which a healthy cluster shows no leader either.
const LEADERLESS_SECONDS = 2;

// During an election, a member that was silent this recently is skipped: it is likely the former leader.
const SKIP_SECONDS = 5;
const [SILENCE, NO_LEADER] = [/^no answer|is silent$/, /no leader/];

// The client warns of an outage after each member has failed this often, or after failures for this long.
const [OUTAGE_ROUNDS, OUTAGE_SECONDS] = [4, 5];

/** @type {(report: Report, incarnation: string) => boolean} */
const succeeds = (report, incarnation) => incarnation.split("-").some((id) => report.predecessors.includes(id));

/** @type {(members: Member[], member: Member) => boolean} */
const includes = (members, member) => members.some(({ text }) => text === member.text);

class Members {
  incarnation = "";
  /** @type {Endpoint[]} what the members advertise. From here it may lead nowhere, or to another cluster */
  advertised = [];
  /** @type {Member[]} the advertised members that are in use because no configured member works */
  spares = [];
  /** @type {Member[]} */
  configured = [];
  /** @type {Member | undefined} the configured member that gets the lock requests of a busy client, until it fails */
  leader;
  onLeaderChange = () => {};
  lostOne = new Signal();
  isClosed = false;
  /** Runs when the client has chosen an incarnation, or moved to another. */
  onMove = () => {};
  #settings;
  #probes;
  #addresses = new Addresses(
    () => this.#updateConfigured(),
    (endpoint, problem) => this.note(endpoint, problem),
  );
  /** @type {Set<() => void>} */
  #listeners = new Set();
  /** @type {Map<string, {problem: string, time: number}>} */
  #problems = new Map();
  /** @type {Map<string, Promise<unknown>>} */
  #seeking = new Map();
  /** @type {Map<string, number>} when each member has last failed by silence */
  #silentAt = new Map();
  #index = 0;
  /** When a member has last answered that it has no leader. */
  #leaderlessAt = -Infinity;
  #failures = 0;
  #failingSince = 0;
  #hasWarned = false;
  #isSurveying = false;
  #candidate = { incarnation: "", since: 0 };

  /** @param {import("./settings.js").Settings} settings */
  constructor(settings) {
    this.#settings = settings;
    this.connector = new Connector(settings);
    this.#probes = new Probes(this.connector, (member, problem) => this.note(member, problem));
  }

  get all() {
    return [...this.configured, ...this.spares];
  }

  get current() {
    return /** @type {Member} */ (this.all[this.#index % this.all.length]);
  }

  get isFailing() {
    return this.#failures > 0;
  }

  /** @returns {Route} */
  get route() {
    const { incarnation, configured, spares, advertised } = this;
    return { incarnation, configured, spares, advertised, index: this.#index };
  }

  /**
   * Continues with the choices of another thread, in place of `join`.
   * @param {Route} route
   */
  follow({ incarnation, configured, spares, advertised, index }) {
    Object.assign(this, { incarnation, configured, spares: [...spares], advertised });
    this.#index = index;
    this.#addresses.remember(configured);
  }

  problems() {
    const recent = [...this.#problems].filter(([, { time }]) => time > clock() - PROBLEM_SECONDS);
    return recent.map(([, { problem }]) => problem).join("; ");
  }

  /**
   * @param {{text: string}} subject a member, an endpoint or the login
   * @param {string} problem
   */
  note({ text }, problem) {
    // Silence has an entry of its own, so that it does not replace an error.
    this.#problems.set(`${text} ${problem.startsWith(SILENT)}`, { problem: `${text}: ${problem}`, time: clock() });
  }

  answered() {
    this.#failures = 0;
    this.#hasWarned = false;
  }

  /**
   * Uses a member that was the first of several to answer, even if it has counted as failed meanwhile.
   * @param {Member} member
   */
  prefer(member) {
    const position = () => this.all.findIndex(({ text }) => text === member.text);
    if (position() < 0 && this.advertised.some(({ text }) => text === member.endpoint.text)) this.spares.push(member);
    if (position() >= 0) this.#index = position();
  }

  /**
   * Sends lock requests to a configured member; without one, to the current member.
   * @param {Member | undefined} member
   */
  useLeader(member) {
    const leader = member && includes(this.configured, member) ? member : undefined;
    if (leader?.text === this.leader?.text) return;
    this.leader = leader;
    this.onLeaderChange();
  }

  /** @param {Member} member */
  leaveLeader(member) {
    if (member.text === this.leader?.text) this.useLeader(undefined);
  }

  /**
   * Returns whether a member is in use as the leader, while another member gets the other requests.
   * @param {Member} member
   */
  isOnlyForLocks(member) {
    return member.text === this.leader?.text && member.text !== this.current.text;
  }

  /**
   * Uses the next member, and looks up all names. After a round of failures, looks for another incarnation.
   * @param {Member} member
   * @param {string} problem
   */
  failed(member, problem) {
    this.note(member, problem);
    if (SILENCE.test(problem)) this.#silentAt.set(member.text, clock());
    else this.#silentAt.delete(member.text);
    if (NO_LEADER.test(problem)) this.#leaderlessAt = clock();
    this.#addresses.refresh(this.#settings.endpoints);
    if (this.isOnlyForLocks(member)) this.#tryLast(member);
    this.leaveLeader(member);
    if (member.text !== this.current.text || this.isClosed) return;
    const position = this.#index % this.all.length;
    // A spare's address may be another cluster's by the time it answers again.
    this.spares = this.spares.filter(({ text }) => text !== member.text);
    this.#index = position < this.configured.length ? position + 1 : position;
    if (clock() - this.#leaderlessAt < LEADERLESS_SECONDS) this.#skipSilent();
    this.lostOne.notify();
    if (!this.isFailing) this.#failingSince = clock();
    if (++this.#failures >= this.configured.length) this.#seekSpares();
    if (this.#failures >= this.all.length && !this.#isSurveying) {
      this.#isSurveying = true;
      void this.#survey().finally(() => (this.#isSurveying = false));
    }
    const isOutage =
      this.#failures >= OUTAGE_ROUNDS * this.all.length || clock() - this.#failingSince >= OUTAGE_SECONDS;
    if (isOutage && !this.#hasWarned) {
      this.#hasWarned = true;
      warn(`no member serves requests: ${this.problems()}`);
    }
  }

  /** Moves on to the next member that was not just silent, if there is one. */
  #skipSilent() {
    const { all } = this;
    const position = this.#index % all.length;
    const skipped = [...all.slice(position), ...all.slice(0, position)].findIndex(
      ({ text }) => (this.#silentAt.get(text) ?? -Infinity) < clock() - SKIP_SECONDS,
    );
    this.#index += Math.max(0, skipped);
  }

  /**
   * Puts a failed leader last in the order of members, since the current one may fail during the election.
   * @param {Member} leader
   */
  #tryLast(leader) {
    const [current, others] = [this.current, this.configured.filter(({ text }) => text !== leader.text)];
    others.splice(includes(others, current) ? others.indexOf(current) : others.length, 0, leader);
    this.configured = others;
    this.#index = this.#indexOf(current);
  }

  /** @param {Member} member */
  has(member) {
    return includes(this.all, member);
  }

  /**
   * Calls a listener whenever a lookup changes the addresses. Returns how to remove the listener.
   * @param {() => void} listener
   */
  onChange(listener) {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** Keeps the current member if its address remains. New addresses come next, since a rollout ends old ones. */
  #updateConfigured() {
    const found = this.#addresses.of(this.#settings.endpoints);
    const added = found.filter((member) => !includes(this.configured, member));
    if (!this.incarnation) {
      this.configured = found;
    } else if (added.length || found.length < this.configured.length) {
      const [current, position] = [this.current, this.#index % this.all.length];
      const former = [...this.configured.slice(position), ...this.configured.slice(0, position)];
      this.configured = [...former.slice(0, 1), ...added, ...former.slice(1)].filter((it) => includes(found, it));
      this.#index = this.#indexOf(current);
      if (this.leader && !includes(this.configured, this.leader)) this.useLeader(undefined);
      for (const listener of [...this.#listeners]) listener();
    }
  }

  /** @param {number} refusals */
  pauseSeconds(refusals) {
    return Math.min(0.02 * (1 + this.#failures + refusals), 0.3) * (0.5 + Math.random());
  }

  /** Waits before the next attempt. */
  pause(refusals = 0) {
    return sleep(this.pauseSeconds(refusals));
  }

  /** Waits until the client has chosen its first incarnation. */
  async join() {
    this.#updateConfigured();
    this.#addresses.refresh(this.#settings.endpoints);
    await this.#survey();
    while (!this.incarnation && !this.isClosed) {
      this.#addresses.refresh(this.#settings.endpoints);
      await sleep(0.1);
      await this.#survey();
    }
    this.#probes.cancel();
  }

  /**
   * Asks without credentials whether a member has the client's cluster and incarnation, and a leader.
   * @param {Member} member
   */
  async serves(member) {
    return (await this.#probes.ask(member)).some(this.#isUsable);
  }

  /** @param {Report} report */
  #isUsable = (report) => report.hasLeader && report.incarnation === this.incarnation;

  #seekSpares() {
    for (const endpoint of this.advertised) {
      const { text } = endpoint;
      if (this.#seeking.has(text) || this.#settings.endpoints.some((it) => it.text === text)) continue;
      this.#seeking.set(
        text,
        this.#trySpare(endpoint).finally(() => this.#seeking.delete(text)),
      );
    }
  }

  /** @param {Endpoint} endpoint */
  async #trySpare(endpoint) {
    this.#addresses.refresh([endpoint]);
    await this.#addresses.wait([endpoint]);
    for (const member of this.#addresses.of([endpoint])) {
      if (this.has(member)) continue;
      if ((await this.serves(member)) && this.isFailing) {
        this.spares.push(member);
        this.#index = this.configured.length;
      }
    }
  }

  /** Returns to the configured members if one of them works again. */
  async leaveSpares() {
    this.#addresses.refresh(this.#settings.endpoints);
    const usable = (await this.#askConfigured()).find(this.#isUsable);
    if (usable) [this.spares, this.#index] = [[], this.#indexOf(usable.member)];
  }

  /** @param {Member} member */
  #indexOf = (member) =>
    Math.max(
      0,
      this.all.findIndex(({ text }) => text === member.text),
    );

  async #askConfigured() {
    await this.#addresses.wait(this.#settings.endpoints);
    if (this.isClosed) return [];
    return (await Promise.all(this.configured.map((member) => this.#probes.ask(member)))).flat();
  }

  async #survey() {
    const reports = await this.#askConfigured();
    const led = new Map(reports.filter((report) => report.hasLeader).map((report) => [report.incarnation, report]));
    const found = reports.map((report) => `${report.member.text} has incarnation ${report.incarnation}`).join("; ");
    if (led.size > 1 && !this.incarnation) {
      throw new Refused(`the endpoints belong to different clusters: ${found}. Name the members of one cluster only`);
    }
    const chosen = this.#choose(reports, led);
    if (!chosen) return;
    // The client's own cluster may live on at other addresses.
    await Promise.all(this.#seeking.values());
    if (this.spares.length) return;
    if (this.incarnation)
      warn(`the client moves from incarnation ${this.incarnation} to ${chosen.incarnation}, and checks its locks`);
    [this.incarnation, this.advertised] = [chosen.incarnation, []];
    this.#index = this.#indexOf(chosen.member);
    this.useLeader(undefined);
    this.onMove();
    if (reports.some(({ incarnation }) => incarnation !== this.incarnation)) {
      warn(`the client uses incarnation ${this.incarnation}, but ${found}`);
    }
  }

  /**
   * Returns a report of the incarnation to move to, if that is decided.
   * @param {Report[]} reports
   * @param {Map<string, Report>} led the incarnations with a leader
   */
  #choose(reports, led) {
    const incarnations = [...new Set(reports.map((report) => report.incarnation))];
    const answered = new Set(reports.map((report) => report.member.endpoint.text));
    const isUnanimous = incarnations.length === 1 && this.#settings.endpoints.every(({ text }) => answered.has(text));
    const choices = [...(led.has(this.incarnation) ? [] : led.values())].filter(
      (report) => !this.incarnation || isUnanimous || succeeds(report, this.incarnation),
    );
    const choice = choices.length === 1 ? choices[0] : undefined;
    if (choice?.incarnation !== this.#candidate.incarnation)
      this.#candidate = { incarnation: choice?.incarnation ?? "", since: clock() };
    if (!choice) return null;
    // A single address may be a load balancer, whose next connection reaches another member.
    const isCertain = this.incarnation
      ? isUnanimous && reports.length > 1
      : incarnations.every((other) => other === choice.incarnation || succeeds(choice, other));
    return isCertain || clock() - this.#candidate.since >= LEADERLESS_SECONDS ? choice : null;
  }

  close() {
    this.isClosed = true;
    this.#addresses.close();
    this.#probes.cancel();
  }
}

module.exports = { Members };
