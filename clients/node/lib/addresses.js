// Looks up the addresses of endpoints in the background, and remembers them.
"use strict";
const { textOf } = require("./errors.js");
const { dns, net } = require("./node.js");
const { clock, sleep, within } = require("./time.js");
const { Slots } = require("./turns.js");

/**
 * @typedef {import("./http.js").Member} Member
 * @typedef {import("./settings.js").Endpoint} Endpoint
 */

// The shortest pause between two lookups of one name.
const PAUSE_SECONDS = 1;

// Callers stop waiting for a lookup that has run for this long. Its answer still counts.
const SLOW_SECONDS = 1;

// A running lookup keeps the process alive, so the process needs a gap between slow lookups to exit.
const EXIT_GAP_SECONDS = 0.1;

// By default, libuv runs two lookups at a time. Slow names take turns, which leaves a thread for all other names.
const slowLookups = new Slots(1);

/** Runs at most one lookup of each endpoint at a time. A failed lookup keeps the known addresses. */
class Addresses {
  /** @type {Map<string, string[]>} */
  #known = new Map();
  /** @type {Set<string>} the endpoints whose lookup is scheduled or running */
  #requested = new Set();
  /** @type {Map<string, Promise<boolean>>} whether each running lookup ends before it counts as slow */
  #running = new Map();
  /** @type {Map<string, {endedAt: number, wasSlow: boolean}>} */
  #previous = new Map();
  #isClosed = false;
  #onAnswer;
  #note;

  /**
   * @param {() => void} onAnswer
   * @param {(endpoint: Endpoint, problem: string) => void} note
   */
  constructor(onAnswer, note) {
    this.#onAnswer = onAnswer;
    this.#note = note;
  }

  /**
   * @param {Endpoint[]} endpoints
   * @returns {Member[]}
   */
  of(endpoints) {
    const members = endpoints.flatMap((endpoint) => {
      const { host, text } = endpoint;
      if (net.isIP(host)) return { endpoint, address: host, text };
      return (this.#known.get(text) ?? []).map((address) => ({ endpoint, address, text: `${text} (${address})` }));
    });
    return [...new Map(members.map((member) => [member.text, member])).values()];
  }

  /** @param {Member[]} members what another thread has looked up */
  remember(members) {
    for (const { endpoint, address } of members)
      this.#known.set(endpoint.text, [...(this.#known.get(endpoint.text) ?? []), address]);
  }

  /**
   * Schedules a lookup of each name, unless one is already scheduled or running.
   * @param {Endpoint[]} endpoints
   */
  refresh(endpoints) {
    for (const endpoint of endpoints) {
      if (net.isIP(endpoint.host) || this.#requested.has(endpoint.text)) continue;
      this.#requested.add(endpoint.text);
      void this.#schedule(endpoint).finally(() => this.#requested.delete(endpoint.text));
    }
  }

  /**
   * Waits until each running lookup has ended or counts as slow.
   * @param {Endpoint[]} endpoints
   */
  async wait(endpoints) {
    const waits = endpoints.map(async (endpoint) => {
      const endsInTime = this.#running.get(endpoint.text);
      if (endsInTime && !(await endsInTime)) this.#note(endpoint, "no answer to the lookup of its name");
    });
    await Promise.all(waits);
  }

  /** @param {Endpoint} endpoint */
  async #schedule(endpoint) {
    const { endedAt = -Infinity, wasSlow = false } = this.#previous.get(endpoint.text) ?? {};
    const due = endedAt + PAUSE_SECONDS;
    while (clock() < due) await sleep(due - clock());
    if (wasSlow) await slowLookups.run(() => sleep(EXIT_GAP_SECONDS).then(() => this.#run(endpoint)));
    else await this.#run(endpoint);
  }

  /** @param {Endpoint} endpoint */
  async #run(endpoint) {
    if (this.#isClosed) return;
    const ended = this.#lookUp(endpoint).then(() => true);
    const endsInTime = within(SLOW_SECONDS, ended, () => false);
    this.#running.set(endpoint.text, endsInTime);
    await ended;
    this.#running.delete(endpoint.text);
    this.#previous.set(endpoint.text, { endedAt: clock(), wasSlow: !(await endsInTime) });
  }

  /** @param {Endpoint} endpoint */
  async #lookUp(endpoint) {
    try {
      const addresses = (await dns.lookup(endpoint.host, { all: true })).map(({ address }) => address);
      if (!addresses.length) throw new Error("the answer is empty");
      this.#known.set(endpoint.text, addresses);
      this.#onAnswer();
    } catch (error) {
      this.#note(endpoint, `the name has no address: ${textOf(error)}`);
    }
  }

  close() {
    this.#isClosed = true;
  }
}

module.exports = { Addresses };
