// Reads the durations that callers pass.
"use strict";

const UNIT_MILLIS = new Map(Object.entries({ ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 }));

// The longest TTL that the cluster grants.
const TTL_SECONDS_MAX = 9_000_000_000;

/**
 * Returns a time to live in whole seconds.
 * @param {number | string} duration in seconds, or with a unit
 * @param {string} option names it in errors
 */
function wholeSeconds(duration, option) {
  const seconds = typeof duration === "string" ? parse(duration) : duration;
  if (typeof seconds === "number" && seconds > 0 && seconds <= TTL_SECONDS_MAX) return Math.ceil(seconds);
  throw new RangeError(
    `${option} must be a number of seconds above 0, or a string with a unit such as "30s", "20m" or "8h": ${duration}`,
  );
}

/** @param {string} text */
function parse(text) {
  const [, number, unit = ""] = /^(\d+(?:\.\d+)?)([a-z]+)$/.exec(text) ?? [];
  return (Number(number) * (UNIT_MILLIS.get(unit) ?? NaN)) / 1000;
}

/**
 * Returns the TTL of a lease that the client renews. Refuses a number that looks like milliseconds.
 * @param {number | string} ttl
 */
function ttlSeconds(ttl = 10) {
  const seconds = wholeSeconds(ttl, "ttl");
  if (typeof ttl === "string" || ttl % 1000 !== 0) return seconds;
  throw new RangeError(
    `ttl ${ttl} is in seconds, so the lease would outlast a dead client by ${Math.floor(ttl / 60)} minutes. ` +
      `Name the unit: "${ttl}ms" or "${ttl}s"`,
  );
}

/** @param {number | undefined} seconds */
function millis(seconds) {
  if (seconds === undefined) return 0;
  if (!Number.isFinite(seconds) || seconds <= 0) throw new RangeError(`expected seconds above 0: ${seconds}`);
  return Math.ceil(seconds * 1000);
}

module.exports = { millis, ttlSeconds, wholeSeconds };
