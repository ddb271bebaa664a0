// Checks what callers pass.
"use strict";
const { bytesOf } = require("./bytes.js");
const { warn } = require("./errors.js");
const { refuseDeferred } = require("./results.js");

// What a template makes of a missing last value, and of an object without a toString of its own.
const NO_VALUE = /(?<![\p{L}\p{N}])undefined$|\[object \w+\]/u;

/**
 * Throws for an option that would otherwise be ignored.
 * @param {object} options
 * @param {readonly string[]} known
 */
function checkOptions(options, known) {
  if (Object.prototype.toString.call(options) !== "[object Object]")
    throw new TypeError(`expected an object with the options ${known.join(", ")}`);
  const unknown = Object.keys(options).find((name) => !known.includes(name));
  if (unknown) throw new TypeError(`unknown option ${unknown}; there are ${known.join(", ")}`);
}

/**
 * Throws for arguments that a call would otherwise ignore. Allows the index and the array that `keys.map(call)` passes.
 * @param {string} call
 * @param {unknown[]} surplus
 */
function refuseSurplus(call, surplus) {
  const isFromLoop = surplus.length === 2 && typeof Object(surplus[1]).forEach === "function";
  if (isFromLoop || surplus.every((it) => it === undefined)) return;
  throw new TypeError(`${call} takes no further arguments or options`);
}

/** @param {unknown} value */
const isLiteral = (value) => Boolean(value) && Object(value).constructor?.name === "Object";

/**
 * Throws for the options of a call that has none. Programs pass such calls as callbacks, so other values are ignored.
 * @param {string} call
 * @param {unknown} argument
 */
function refuseOptions(call, argument) {
  if (isLiteral(argument) && Object.keys(Object(argument)).length) throw new TypeError(`${call} takes no options`);
}

/** @param {string} name */
function checkName(name, what = "a name") {
  if (typeof name !== "string" || !name) throw new TypeError(`${what} must be a string that is not empty`);
  bytesOf(name);
}

/**
 * Throws for the name of a lock or run whose template lacked its value, since unrelated calls would share that name.
 * @param {string} name
 */
function checkInterpolation(name) {
  const [found] = NO_VALUE.exec(name) ?? [];
  if (found)
    throw new TypeError(`the name "${name}" contains "${found}". Build it from a string or number, such as an ID`);
}

/**
 * @param {string} key
 * @param {string} value
 */
function checkEntry(key, value) {
  checkName(key, "a key");
  if (typeof value !== "string") throw new TypeError(`the value of key ${key} must be a string`);
}

/** @param {string} prefix */
function checkPrefix(prefix) {
  if (typeof prefix !== "string") throw new TypeError("a prefix must be a string");
}

/**
 * Throws for anything but an entry that was read. A missing key must not count as unchanged by accident.
 * @param {import("../index.js").Entry} entry
 */
function checkReadEntry(entry) {
  if (typeof entry?.revision !== "bigint" || entry.revision <= 0n)
    throw new TypeError("expected an entry from getEntry; for a key that does not exist, call putIfMissing");
  checkName(entry.key, "a key");
}

/**
 * Returns the last arguments of a call whose options may be left out.
 * @template {object} Options
 * @template {(argument: never) => unknown} Work
 * @param {[Work] | [Options | undefined, Work]} rest
 * @returns {[Partial<Options>, Work]}
 */
function optionsAndWork(rest) {
  refuseSurplus("the call", rest.slice(2));
  const [options = {}, work] = rest.length === 1 ? [undefined, rest[0]] : rest;
  if (typeof work !== "function") throw new TypeError("the last argument must be the work, as a function");
  refuseDeferred(work);
  return [options, work];
}

/**
 * Returns the timeout of a close. Programs pass `close` as a callback, so events and the like are ignored.
 * @param {unknown} options
 */
function timeoutOf(options) {
  if (typeof options === "number") {
    const advice = `close takes no number; for a timeout in seconds, call close({ timeout: ${options} })`;
    // A listener for "exit" or "beforeExit" gets the exit code, and must still close.
    if (options !== Number(process.exitCode ?? 0)) throw new TypeError(advice);
    warn(advice);
  }
  if (isLiteral(options)) checkOptions(Object(options), ["timeout"]);
  const { timeout = Infinity } = Object(options);
  if (typeof timeout !== "number" || !(timeout >= 0))
    throw new RangeError(`timeout must be 0 or more seconds: ${timeout}`);
  return timeout;
}

module.exports = {
  timeoutOf,
  checkOptions,
  checkName,
  checkInterpolation,
  checkEntry,
  checkPrefix,
  checkReadEntry,
  optionsAndWork,
  refuseOptions,
  refuseSurplus,
};
