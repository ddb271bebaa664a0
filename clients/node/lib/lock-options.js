// Checks the options of the calls that take locks.
"use strict";
const { checkOptions } = require("./arguments.js");
const { encode } = require("./bytes.js");
const { millis, ttlSeconds } = require("./durations.js");
const { isInTransaction } = require("./scopes.js");

/**
 * Returns the part of a request that only a candidate has.
 * @param {string} value
 * @param {number} [priority]
 * @param {number} [priorityAfter]
 */
function candidateFields(value, priority = 0, priorityAfter) {
  if (typeof value !== "string") throw new TypeError("the value of a candidate must be a string");
  if (!Number.isInteger(priority) || priority < 0) throw new RangeError(`priority must be 0 or more: ${priority}`);
  return { value: encode(value), priority, priority_after_millis: millis(priorityAfter) };
}

/**
 * Checks the options of a lock, and adds their defaults.
 * @param {import("../index.js").LockOptions} options
 */
function lockOptions(options) {
  checkOptions(options, ["ttl", "wait", "maxHold", "signal", "guardsDatabase"]);
  const { ttl, wait = Infinity, maxHold = Infinity, signal, guardsDatabase = true } = options;
  if (typeof guardsDatabase !== "boolean") throw new TypeError("guardsDatabase must be true or false");
  if (typeof wait !== "number" || !(wait >= 0)) throw new RangeError(`wait must be 0 or more seconds: ${wait}`);
  if (typeof maxHold !== "number" || !(maxHold > 0))
    throw new RangeError(`maxHold must be more than 0 seconds: ${maxHold}`);
  signal?.throwIfAborted();
  return { ttl: ttlSeconds(ttl), wait, maxHold, signal, guardsDatabase };
}

/** @param {string} name of a lock that guards a database */
function requireNoTransaction(name) {
  if (!isInTransaction()) return;
  throw new TypeError(
    `lock ${name} cannot be taken inside a transaction, which may have read old data and would commit after the ` +
      "release. Take all locks first, with withLocks, and begin the transaction inside them. " +
      "If the lock guards something other than this database, pass { guardsDatabase: false }",
  );
}

module.exports = { candidateFields, lockOptions, requireNoTransaction };
