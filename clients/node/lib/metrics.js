// Measures how long locks are awaited and held, for the callback onLock.
"use strict";
const { NotAcquired, Refused, textOf, Unavailable, warn } = require("./errors.js");
const { CLOSED } = require("./leases.js");
const { outsideScopes } = require("./scopes.js");
const { clock } = require("./time.js");

/** @typedef {import("../index.js").LockEvent} LockEvent */

/** @param {unknown} error */
function outcomeOf(error) {
  if (error instanceof NotAcquired) return "not_acquired";
  if (error instanceof Unavailable) return "unavailable";
  return error instanceof Refused && error.message !== CLOSED ? "refused" : "cancelled";
}

/** Measures one call, which may take several locks. */
class Meter {
  begun = clock();
  #waited = 0;
  #onLock;

  /** @param {import("../index.js").Options["onLock"]} onLock */
  constructor(onLock) {
    this.#onLock = onLock;
  }

  /**
   * @param {string[]} names
   * @param {Promise<void>} wait
   */
  async waiting(names, wait) {
    try {
      await wait;
    } catch (error) {
      const waited = clock() - this.begun;
      for (const name of names) this.#report({ name, waited, held: null, outcome: outcomeOf(error) });
      throw error;
    }
    this.#waited = clock() - this.begun;
  }

  /**
   * @param {string} name
   * @param {LockEvent["outcome"]} outcome
   */
  holdEnded(name, outcome) {
    this.#report({ name, waited: this.#waited, held: clock() - this.begun - this.#waited, outcome });
  }

  /** @param {LockEvent} event */
  #report(event) {
    if (!this.#onLock) return;
    const called = outsideScopes(() => Promise.resolve(event).then(this.#onLock));
    called.catch((error) => warn(`onLock has failed for lock ${event.name}: ${textOf(error)}`));
  }
}

module.exports = { Meter };
