// Repeats a slow request on the next member, and keeps the earlier attempts open.
"use strict";
const { Unavailable } = require("./errors.js");
const { clock, timeout } = require("./time.js");

/**
 * @typedef {import("./http.js").Member} Member
 * @typedef {import("./http.js").Target} Target
 * @typedef {{member?: Member, patience?: number, seconds?: number}} Plan the member to ask first, the silence after
 *   which the next is asked, and the time after which none is
 */

/** A member that does not answer for this long counts as failed. */
const SILENCE_SECONDS = 3;

/** The same limit for a leader that gets only lock requests. If it hangs, its followers soon elect a successor. */
const LEADER_SILENCE_SECONDS = 1;

// The most attempts that stay open. A renewal starts after 3/9 of the TTL and is repeated every 1/9, so six
// attempts start before the lease is lost.
const OPEN_MAX = 6;

// After this long, the caller decides whether it still needs an answer.
const ROUND_SECONDS = 20;

/** Holds the open attempts of a request. An answer cancels older attempts; newer ones run until the close. */
class Attempts {
  #members;
  /** @type {Set<AbortController>} the oldest first */
  #open = new Set();

  /** @param {import("./members.js").Members} members */
  constructor(members) {
    this.#members = members;
  }

  /**
   * Starts an attempt, and another after each silence. Throws Unavailable once all of them have failed.
   * @template T
   * @param {(target: Target) => Promise<T>} attempt
   * @param {Plan} plan
   * @returns {Promise<T>}
   */
  firstAnswer(attempt, { member: first, patience = SILENCE_SECONDS, seconds = Infinity } = {}) {
    const members = this.#members;
    const end = clock() + Math.min(seconds, ROUND_SECONDS);
    const beginsAtLeader = first && members.isOnlyForLocks(first);
    let [started, failed, isOver] = [0, 0, false];
    let cancelTimer = () => {};
    let stopListening = () => {};
    return new Promise((resolve, reject) => {
      const start = async (member = members.current) => {
        cancelTimer();
        stopListening();
        const isAtLeader = beginsAtLeader && !started;
        const limit = isAtLeader ? LEADER_SILENCE_SECONDS : patience;
        const silence = `no answer within ${limit.toFixed(1)} s`;
        if (started && clock() >= end) return reject(new Unavailable(silence, { cause: new Error(silence) }));
        const number = ++started;
        cancelTimer = timeout(limit, () => {
          members.failed(member, silence);
          void start();
        });
        stopListening = members.onChange(() => {
          // The name no longer has this address, so an answer is unlikely.
          if (!members.has(member)) void start();
        });
        try {
          resolve(await this.#run(attempt, member));
          // A late answer of the leader must not replace the usual member.
          if (started > 1 && !isOver && !isAtLeader) members.prefer(member);
        } catch (error) {
          if (++failed === started || !(error instanceof Unavailable)) return reject(error);
          if (isOver || number < started) return;
          cancelTimer();
          cancelTimer = timeout(members.pauseSeconds(failed), () => void start());
        }
      };
      void start(first);
    }).finally(() => {
      isOver = true;
      stopListening();
      cancelTimer();
    });
  }

  /**
   * @template T
   * @param {(target: Target) => Promise<T>} attempt
   * @param {Member} member
   */
  async #run(attempt, member) {
    const [older, own] = [[...this.#open], new AbortController()];
    // The oldest stays: if all members are slow, it is answered first.
    if (older.length >= OPEN_MAX) this.#abort(older.slice(1, 2));
    this.#open.add(own);
    try {
      const answer = await attempt({ member, signal: own.signal });
      own.signal.throwIfAborted();
      this.#abort(older);
      return answer;
    } finally {
      this.#open.delete(own);
    }
  }

  /** @param {Iterable<AbortController>} attempts */
  #abort(attempts) {
    for (const attempt of attempts) {
      if (this.#open.delete(attempt)) attempt.abort(new Unavailable("the attempt is needless"));
    }
  }

  close() {
    this.#abort(this.#open);
  }
}

module.exports = { LEADER_SILENCE_SECONDS, SILENCE_SECONDS, Attempts };
