// Finds the leader for a client that takes many locks, which saves each lock request the detour over a follower.
"use strict";
const { LEADER_SILENCE_SECONDS } = require("./attempts.js");
const { Pool } = require("./http.js");
const { clock, sleep, within } = require("./time.js");

/**
 * @typedef {import("./http.js").Member} Member
 * @typedef {{incarnation: string, number: string}} Term
 * @typedef {{member: Member, memberId: string, isLeader: boolean, receivedAt: number}} Status
 */

// A client is busy after this many seconds in a row, with at least this many acquires in each.
const [BUSY_SECONDS, BUSY_ACQUIRES] = [2, 10];

// A move repeats the acquire of each lock, and new acquires wait behind those. A client with more locks stays.
const LOCKS_MAX = 32;

// Spreads the moves of all clients after a leader change.
const DELAY_SECONDS_MAX = 1;

// The shortest time between two moves to the same leader.
const PAUSE_SECONDS = 30;

// The time until the second search of a term, if an endpoint has failed in the first.
const RETRY_SECONDS = 5;

// A leader that answers this much later than the usual member, in each comparison, has a worse link.
const [LATER_SECONDS_MAX, COMPARISONS_MAX] = [0.005, 20];

/** @type {(term: Term, other: Term | undefined) => boolean} */
const isSame = (term, other) => term.incarnation === other?.incarnation && term.number === other.number;

/** Searches once in each Raft term, twice if an endpoint fails, and again after the stream has left the leader. */
class LeaderSearch {
  #cluster;
  #members;
  #locks;
  #secondBegun = clock();
  #acquires = 0;
  #busySeconds = 0;
  /** @type {Term | undefined} from the latest message of the lock stream */
  #term;
  #streamMemberId = "";
  /** @type {Term | undefined} the term of the latest search */
  #searched;
  /** @type {string | null} */
  #leaderId = null;
  #nextSearchAt = Infinity;

  /**
   * @param {import("./cluster.js").Cluster} cluster
   * @param {{readonly size: number}} locks the locks that the client holds or awaits
   */
  constructor(cluster, locks) {
    this.#cluster = cluster;
    this.#locks = locks;
    this.#members = cluster.members;
  }

  /**
   * Records the header of a message on the lock stream.
   * @param {Member} member
   * @param {string} incarnation
   * @param {import("./http.js").Message["header"]} header
   */
  observe(member, incarnation, header) {
    if (!header?.raft_term) return;
    [this.#term, this.#streamMemberId] = [{ incarnation, number: header.raft_term }, header.member_id ?? ""];
    if (member.text === this.#members.leader?.text && this.#leaderId && !this.#isAtLeader) {
      // The endpoint is a load balancer, which has sent the stream to another member.
      this.#nextSearchAt = Infinity;
      this.#members.useLeader(undefined);
    }
  }

  countAcquire() {
    const elapsed = clock() - this.#secondBegun;
    // An idle client has no stream, so it would not have noticed a new leader or a silent one.
    if (elapsed >= 2 && !this.#locks.size) this.#members.useLeader(undefined);
    if (elapsed >= 1) {
      const wasBusy = this.#acquires >= BUSY_ACQUIRES && elapsed < 2;
      this.#busySeconds = wasBusy ? this.#busySeconds + 1 : 0;
      [this.#secondBegun, this.#acquires] = [clock(), 0];
      if (this.#busySeconds >= BUSY_SECONDS && this.#locks.size <= LOCKS_MAX) this.#searchIfDue();
    }
    this.#acquires++;
  }

  get #isAtLeader() {
    return this.#streamMemberId === this.#leaderId;
  }

  #searchIfDue() {
    if (!this.#cluster.settings.prefersLeader || !this.#term || this.#members.configured.length < 2) return;
    const isNewTerm = !isSame(this.#term, this.#searched);
    if (isNewTerm || (clock() >= this.#nextSearchAt && !this.#isAtLeader)) {
      [this.#searched, this.#leaderId, this.#nextSearchAt] = [this.#term, null, Infinity];
      void this.#search(this.#term, isNewTerm);
    }
  }

  /** @param {Term} term */
  #isCurrent(term) {
    return isSame(term, this.#term) && term.incarnation === this.#members.incarnation;
  }

  /**
   * @param {Term} term
   * @param {boolean} mayRetry
   */
  async #search(term, mayRetry) {
    await sleep(Math.random() * DELAY_SECONDS_MAX);
    const pool = new Pool(this.#members.connector, 1);
    try {
      const statuses = await Promise.all(this.#members.configured.map((member) => this.#ask(pool, member, term)));
      if (!this.#isCurrent(term)) return;
      const leader = statuses.find((status) => status?.isLeader);
      if (leader) await this.#move(pool, leader, term);
      else if (mayRetry && statuses.includes(null)) this.#nextSearchAt = clock() + RETRY_SECONDS;
    } finally {
      pool.close();
    }
  }

  /**
   * @param {Pool} pool
   * @param {Status} leader
   * @param {Term} term
   */
  async #move(pool, { member, memberId }, term) {
    if (memberId !== this.#streamMemberId) {
      if (!(await this.#isNear(pool, member, term)) || !this.#isCurrent(term)) return;
      if (this.#locks.size <= LOCKS_MAX) this.#members.useLeader(member);
    }
    [this.#leaderId, this.#nextSearchAt] = [memberId, clock() + PAUSE_SECONDS];
  }

  /**
   * Asks the leader and the usual member together, until the leader is about as quick.
   * @param {Pool} pool
   * @param {Member} leader
   * @param {Term} term
   */
  async #isNear(pool, leader, term) {
    for (let i = 0; i < COMPARISONS_MAX; i++) {
      const [atLeader, atUsual] = await Promise.all([
        this.#ask(pool, leader, term),
        this.#ask(pool, this.#members.current, term),
      ]);
      if (!atLeader?.isLeader) return false;
      if (!atUsual || atLeader.receivedAt - atUsual.receivedAt <= LATER_SECONDS_MAX) return true;
    }
    return false;
  }

  /**
   * Returns null if the member fails or refuses the call, as a member of another incarnation does.
   * @param {Pool} pool
   * @param {Member} member
   * @param {Term} term
   * @returns {Promise<Status | null>}
   */
  async #ask(pool, member, term) {
    const call = new AbortController();
    const answer = this.#cluster.status(pool, { member, signal: call.signal }).catch(() => null);
    const status = await within(LEADER_SILENCE_SECONDS, answer, () => null);
    // A call that is still connecting would keep the process alive.
    call.abort();
    const memberId = status?.header?.member_id;
    if (!memberId) return null;
    const isLeader = status.leader === memberId && status.header?.raft_term === term.number;
    return { member, memberId, isLeader, receivedAt: clock() };
  }
}

module.exports = { LeaderSearch };
