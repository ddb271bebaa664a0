// Provides the clock, and the ways in which the client waits. All times are in seconds.
import os from "node:os";

// On Linux, performance.now() stands still while the machine is suspended; the uptime does not, but is coarse.
const lag = () => (process.platform === "linux" ? os.uptime() - performance.now() / 1000 : 0);
let greatestLag = -Infinity;

/** Returns the time of a clock that never goes back and never stops. */
export function clock() {
  greatestLag = Math.max(greatestLag, lag());
  return performance.now() / 1000 + greatestLag;
}

/** Wakes the functions that wait for a change. A waiter checks its condition again. */
export class Signal {
  /** @type {Set<() => void>} */
  #waiters = new Set();

  notify() {
    for (const wake of this.#waiters) wake();
  }

  /** @returns {Promise<void>} */
  wait(seconds = Infinity) {
    return new Promise((resolve) => {
      const wake = () => {
        clearTimeout(timer);
        this.#waiters.delete(wake);
        resolve();
      };
      const timer = setTimeout(wake, Math.ceil(Math.max(0, Math.min(seconds, 3600)) * 1000));
      this.#waiters.add(wake);
    });
  }
}

/** @param {number} seconds */
export const sleep = (seconds) => new Signal().wait(seconds);

/**
 * Returns the result of work, or that of `late` if the work takes longer. The work goes on.
 * @template T
 * @param {number} seconds
 * @param {Promise<T>} work
 * @param {() => T} late
 */
export function within(seconds, work, late) {
  const over = new Signal();
  let isOver = false;
  const finished = work.finally(() => {
    isOver = true;
    over.notify();
  });
  return Promise.race([finished, over.wait(seconds).then(() => (isOver ? finished : late()))]);
}

/** Lets a few functions run at a time, in the order of their arrival. */
export class Slots {
  /** @type {Set<() => void>} */
  #waiters = new Set();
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
    if (this.#free-- <= 0) await new Promise((resolve) => this.#waiters.add(() => resolve(null)));
    try {
      return await work();
    } finally {
      this.#free++;
      const [next] = this.#waiters;
      if (next && this.#waiters.delete(next)) next();
    }
  }
}
