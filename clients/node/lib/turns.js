// Queues the calls of a client, so that a burst of them needs only a few connections.
"use strict";
const { OverLimit, Refused } = require("./errors.js");
const { clock, Signal } = require("./time.js");

/** @typedef {{wake: (value?: undefined) => void, next?: Waiter}} Waiter */

const QUEUED_CALLS_MAX = 100_000;

/** Limits how many calls of the program are unfinished. It refuses a call only before its first step. */
class Backlog {
  #size = 0;

  /**
   * @template T
   * @param {() => Promise<T>} call
   */
  async admit(call) {
    if (this.#size >= QUEUED_CALLS_MAX) {
      throw new OverLimit(
        `the client's queue is full: ${QUEUED_CALLS_MAX} calls are unfinished. Await some before you start more`,
      );
    }
    this.#size++;
    try {
      return await call();
    } finally {
      this.#size--;
    }
  }
}

/** Lets a few functions run at a time, in the order of their arrival. */
class Slots {
  // A linked list, since taking the first element of an array or a Set gets slower with its size.
  /** @type {Waiter | undefined} */
  #first;
  /** @type {Waiter | undefined} */
  #last;
  #free;

  /** @param {number} count */
  constructor(count) {
    this.#free = count;
  }

  /**
   * @template T
   * @param {() => Promise<T>} work
   */
  async run(work) {
    await this.take();
    try {
      return await work();
    } finally {
      this.free();
    }
  }

  /** @returns {Promise<undefined> | undefined} */
  take() {
    if (this.#free-- > 0) return undefined;
    return new Promise((wake) => {
      const waiter = { wake };
      if (this.#last) this.#last.next = waiter;
      else this.#first = waiter;
      this.#last = waiter;
    });
  }

  free() {
    this.#free++;
    const waiter = this.#first;
    this.#first = waiter?.next;
    if (!this.#first) this.#last = undefined;
    waiter?.wake();
  }
}

/**
 * Runs a few calls at a time. The wait for a turn counts against a call's timeout only while no call is answered.
 * A waiting call needs no timer, because the calls ahead of it time out first.
 */
class Turns {
  #slots;
  #giveUp;
  #answeredAt = -Infinity;
  #unfinished = 0;
  #finished = new Signal();

  /**
   * @param {number} count
   * @param {() => never} giveUp throws the error of a call whose time has passed
   */
  constructor(count, giveUp) {
    this.#slots = new Slots(count);
    this.#giveUp = giveUp;
  }

  /**
   * @template T
   * @param {number} seconds the timeout
   * @param {(seconds: number) => Promise<T>} call gets the rest of the timeout, and must not wait for another turn
   */
  async run(seconds, call) {
    this.#unfinished++;
    const turn = this.#slots.take();
    const queuedAt = clock();
    if (turn) await turn;
    try {
      const left = turn ? Math.max(queuedAt, this.#answeredAt) + seconds - clock() : seconds;
      const result = await (left > 0 ? call(left) : this.#giveUp());
      this.#answeredAt = clock();
      return result;
    } catch (error) {
      if (error instanceof Refused) this.#answeredAt = clock();
      throw error;
    } finally {
      this.#slots.free();
      if (!--this.#unfinished) this.#finished.notify();
    }
  }

  /**
   * Waits until all calls have ended, or until none was answered for some seconds.
   * @param {number} seconds
   */
  async drain(seconds) {
    const left = () => this.#answeredAt + seconds - clock();
    while (this.#unfinished && left() > 0) await this.#finished.wait(left());
  }
}

module.exports = { Backlog, Slots, Turns };
