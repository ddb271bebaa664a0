// Names a run by its scheduled time. Times are seconds since 1970; a local time is counted as if its zone were UTC.
"use strict";
const { checkOptions, refuseSurplus } = require("./arguments.js");
const { asyncHooks } = require("./node.js");

/** @typedef {(instant: number) => number} Zone returns the offset from UTC */
/**
 * @typedef {{name: string, period: number, time: number, isBackfill: boolean}} Scheduled a backfill is for another time
 *   than the present, so its name can return at any time
 */

const [MINUTE, HOUR, DAY, WEEK] = [60, 3600, 86_400, 604_800];
const PERIODS = new Map(Object.entries({ minute: MINUTE, hour: HOUR, day: DAY, week: WEEK }));
const DAYS = ["monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"];
const FIRST_MONDAY = 4 * DAY;
const EARLY_TIMER_SECONDS_MAX = 5;

const REMEMBERED_MAX = 256;
const DONE_MAX = 4096;

/** @type {Map<string, Scheduled>} the runs whose names were computed last, by period and name, the oldest first */
const remembered = new Map();

/** @type {Map<string, Scheduled[]>} the origins of the runs that were done or skipped, by name and lock */
const done = new Map();

/** @type {import("node:async_hooks").AsyncLocalStorage<Scheduled[]>} the caller's latest run of each period */
const computed = new asyncHooks.AsyncLocalStorage();

const secondsOf = (hours = "0", minutes = "0", seconds = "0") => +hours * HOUR + +minutes * MINUTE + +seconds;

/** @type {(number: number, divisor: number) => number} */
const modulo = (number, divisor) => ((number % divisor) + divisor) % divisor;

/** @param {number} instant */
const format = (instant) => new Date(instant * 1000).toISOString().replace(/(:00)?\.000Z$/, "Z");

/** @type {typeof import("../index.js").runName} */
function runName(period, options = {}, ...surplus) {
  refuseSurplus("runName", surplus);
  checkOptions(options, ["from", "zone", "now"]);
  const { from, now = new Date() } = options;
  if (Number.isNaN(Number(now?.getTime?.()))) throw new TypeError(`now must be a valid Date: ${now}`);
  const word = String(period).toLowerCase();
  const [length, zone] = [parsePeriod(word), parseZone(options.zone)];
  const start = parseStart(from, length);
  const isPlain = from === undefined && options.zone === undefined;
  /** @param {Date} date */
  const timeAt = (date) => {
    const latest = Math.floor(date.getTime() / 1000 + Math.min(EARLY_TIMER_SECONDS_MAX, length / 10));
    return scheduledBy(latest, length, start, isPlain && word === "hour" ? () => 0 : zone);
  };
  const time = timeAt(now);
  const name = isPlain && word === "day" ? format(time + zone(time)).slice(0, 10) : format(time);
  const run = { name, period: length, time, isBackfill: Boolean(options.now) && time !== timeAt(new Date()) };
  remember(remembered, `${length} ${name}`, run, REMEMBERED_MAX);
  computed.enterWith([...(computed.getStore() ?? []).filter((it) => it.period !== length), run]);
  return name;
}

/** @type {<T>(runs: Map<string, T>, key: string, run: T, sizeMax: number) => void} */
function remember(runs, key, run, sizeMax) {
  runs.delete(key);
  runs.set(key, run);
  const [oldest = key] = runs.keys();
  if (runs.size > sizeMax) runs.delete(oldest);
}

/**
 * Returns the job and the time of a run, if its name is known to come from a schedule.
 * @param {string} name
 */
function scheduleOf(name) {
  // If two schedules give one name, its job is in doubt. The longer period keeps its line for longer.
  const [run, other] = [...remembered.values()].filter((it) => it.name === name).sort((a, b) => b.period - a.period);
  return run && { ...run, job: `${run.period}s${other ? "?" : ""}` };
}

/**
 * Detects two schedules that share a lock and a name. Equal strings have no identity, so it takes the caller's own
 * calls of runName for the name's origin. That can be wrong, so it may refuse a skip, but never decides that work runs.
 */
class RunOrigin {
  #runs;
  #name;
  #lock;
  #key;

  /**
   * @param {string} lock
   * @param {string} name
   */
  constructor(lock, name) {
    this.#runs = (computed.getStore() ?? []).filter((it) => it.name === name);
    this.#name = name;
    this.#lock = lock;
    this.#key = `${name}\t${lock}`;
  }

  noteDone() {
    if (this.#runs.length) remember(done, this.#key, this.#runs, DONE_MAX);
  }

  /** Throws if the record that would skip this run may be that of another schedule in this process. */
  requireOwnRecord() {
    const earlier = done.get(this.#key);
    if (!earlier || !this.#runs.length) return;
    // A job that polls computes its name again for each call.
    const isPolling = this.#runs.some((run) => earlier.some((it) => it !== run && it.period === run.period));
    const periods = [...new Set([...earlier, ...this.#runs].map(({ period }) => `${period} s`))];
    if (isPolling || periods.length < 2) return;
    throw new TypeError(
      `run ${this.#name} of lock ${this.#lock} is done, but perhaps by another job: the periods ${periods.join(" and ")} ` +
        "both give this name. Give each schedule its own lock, or give one job its own names, as in `daily-${run}`. " +
        "If only one job uses this lock, call runName again before each runOnce",
    );
  }
}

/** @param {string} text */
function parsePeriod(text) {
  const parts = /^(?:(\d+)h)?(?:(\d+)m)?(?:(\d+)s)?$/.exec(text) ?? [];
  const length = PERIODS.get(text) ?? secondsOf(...parts.slice(1));
  if (PERIODS.has(text) || DAY % length === 0) return length;
  throw new RangeError(`the period must be minute, hour, day or week, or divide a day as 15m and 6h do: ${text}`);
}

/**
 * Returns one of the scheduled local times.
 * @param {string | undefined} text
 * @param {number} period
 */
function parseStart(text, period) {
  if (text === undefined) return FIRST_MONDAY;
  const match = /^(?:([a-z]+) +)?([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d))?$/.exec(String(text).toLowerCase());
  const day = DAYS.findIndex((name) => name === match?.[1] || name.slice(0, 3) === match?.[1]);
  if (!match || (period === WEEK ? day < 0 : match[1])) {
    const expected = period === WEEK ? 'a day and a time, such as "Mon 03:00"' : 'a time, such as "23:30"';
    throw new RangeError(`for this period, from must be ${expected}: ${text}`);
  }
  return FIRST_MONDAY + Math.max(day, 0) * DAY + secondsOf(...match.slice(2));
}

/**
 * @param {string | undefined} name
 * @returns {Zone}
 */
function parseZone(name) {
  if (name === undefined) return (instant) => -new Date(instant * 1000).getTimezoneOffset() * MINUTE;
  // Node 20 takes no offset for a zone.
  if (/^[+-](0\d|1[0-8]):[0-5]\d$/.test(name)) return () => offsetIn(name);
  const formatter = new Intl.DateTimeFormat("en-US", { timeZone: name, timeZoneName: "longOffset" });
  return (instant) => offsetIn(formatter.format(instant * 1000));
}

/** @param {string} text ends with an offset such as +05:30, or with none for UTC */
function offsetIn(text) {
  const [, sign, ...parts] = /([+-])(\d\d):(\d\d)(?::(\d\d))?$/.exec(text) ?? [];
  return (sign === "-" ? -1 : 1) * secondsOf(...parts);
}

/**
 * Returns the last scheduled instant that is not after the given one.
 * @param {number} instant
 * @param {number} period
 * @param {number} start
 * @param {Zone} zone
 */
function scheduledBy(instant, period, start, zone) {
  const local = instant + zone(instant);
  const elapsed = modulo(local - start, period);
  // These periods go on through a change of the clocks.
  if (HOUR % period === 0) return instant - elapsed;
  let scheduled = local - elapsed;
  // In a repeated hour, later local times have occurred already.
  while (instantOf(scheduled + period, zone) <= instant) scheduled += period;
  return instantOf(scheduled, zone);
}

/**
 * Returns the first occurrence of a local time, or the end of the gap that contains it.
 * @param {number} local
 * @param {Zone} zone
 */
function instantOf(local, zone) {
  const [before, after] = [zone(local - DAY), zone(local + DAY)];
  const offset = [before, after].find((it) => zone(local - it) === it);
  if (offset !== undefined) return local - offset;
  let [low, high] = [local - after, local - before];
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2);
    if (zone(middle) === before) low = middle;
    else high = middle;
  }
  return high;
}

module.exports = { runName, RunOrigin, scheduleOf };
