// Provides the clock, and the ways in which the client waits. All times are in seconds.
// No wait and no connection keeps the process alive by itself: see keepProcess.
"use strict";
const { os, timers } = require("./node.js");

/**
 * Returns the real timer function, even if fake timers are installed now or later.
 * @template {"setTimeout" | "clearTimeout" | "setImmediate"} Name
 * @param {Name} name
 * @returns {typeof timers[Name]}
 */
const real = (name) => Object(timers[name]).clock?.[`_${name}`] ?? timers[name];
const [setTimeout, clearTimeout, setImmediate] = [real("setTimeout"), real("clearTimeout"), real("setImmediate")];
// Unlike performance.now(), no library fakes process.uptime().
const [runMillis, wallMillis] = [() => process.uptime() * 1000, Date.now];

/** Throws if the timers of node:test were mocked before this file was loaded, which leaves no way to the real ones. */
function requireRealTimers() {
  if (setTimeout.name.includes("createTimer")) throw new TypeError("load leasehold before mock.timers.enable()");
}

// A timeout lasts at least this many turns of the event loop, enough to connect with TLS and receive an answer.
const TIMEOUT_STEPS = 5;

// The system's uptime is read again after this long, or once the wall clock has moved this far against the process's.
const [LAG_MILLIS, WALL_MILLIS] = [100, 2];

let [greatestLag, lagReadAt, wallOffset] = [-Infinity, -Infinity, 0];

/** Returns the time of a clock that never goes back and never stops. */
function clock() {
  // On Linux, the process's uptime stands still while the machine is suspended; the system's does not, but is coarse
  // and slow to read. A suspension moves the wall clock.
  const run = runMillis();
  const offset = wallMillis() - run;
  if (run - lagReadAt < LAG_MILLIS && Math.abs(offset - wallOffset) < WALL_MILLIS) return run / 1000 + greatestLag;
  [lagReadAt, wallOffset] = [run, offset];
  greatestLag = Math.max(greatestLag, process.platform === "linux" ? os.uptime() - runMillis() / 1000 : 0);
  return runMillis() / 1000 + greatestLag;
}

/** @param {number} seconds */
const delayOf = (seconds) => Math.ceil(Math.max(0, Math.min(seconds, 3600)) * 1000);

/**
 * Calls a function after some seconds without an answer, and returns how to cancel that. Timers run before the input
 * that arrived while the program blocked the event loop, so each such time counts as one step only.
 * @param {number} seconds
 * @param {() => void} expire
 */
function timeout(seconds, expire) {
  /** @type {NodeJS.Timeout} */
  let timer;
  let isCancelled = false;
  /** @param {number} left */
  const step = (left) => {
    keepTicking();
    if (left) timer = setTimeout(step, delayOf(seconds / TIMEOUT_STEPS), left - 1).unref();
    else setImmediate(() => isCancelled || expire());
  };
  step(TIMEOUT_STEPS);
  return () => {
    isCancelled = true;
    clearTimeout(timer);
  };
}

/** @type {NodeJS.Timeout | undefined} */
let ticking;

/** Runs the callbacks of a fake process.nextTick, for which Node's sockets wait. jest fakes only a copy of it. */
function keepTicking() {
  const fake = Object(process.nextTick).clock;
  if (ticking || !fake || !(setTimeout instanceof Function)) return;
  ticking = setTimeout(() => {
    ticking = undefined;
    keepTicking();
    fake.runMicrotasks();
  }, 2).unref();
}

/** @type {NodeJS.Timeout | undefined} */
let keeping;
let keepers = 0;

/** Keeps the process alive until the returned function is called. */
function keepProcess() {
  if (!keepers++) keeping = setTimeout(() => void keeping?.refresh(), delayOf(Infinity));
  let isKeeping = true;
  return () => {
    if (isKeeping && !--keepers) clearTimeout(keeping);
    isKeeping = false;
  };
}

/** Waits until the input that has arrived is read. */
const afterInput = () => new Promise((resolve) => setImmediate(resolve));

/** Wakes the functions that wait for a change. A waiter checks its condition again. */
class Signal {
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
      const timer = seconds === Infinity ? undefined : setTimeout(wake, delayOf(seconds)).unref();
      this.#waiters.add(wake);
    });
  }
}

/** @param {number} seconds */
const sleep = (seconds) => new Signal().wait(seconds);

/**
 * Returns the result of work, or that of `late` if the work takes longer. The work goes on.
 * @template T
 * @param {number} seconds
 * @param {Promise<T>} work
 * @param {() => T} late
 * @returns {Promise<T>}
 */
function within(seconds, work, late) {
  return new Promise((resolve, reject) => {
    const cancel = timeout(seconds, () => resolve(Promise.resolve().then(late)));
    work.then(resolve, reject);
    work.then(cancel, cancel);
  });
}

module.exports = { clock, requireRealTimers, timeout, keepProcess, afterInput, Signal, sleep, within };
