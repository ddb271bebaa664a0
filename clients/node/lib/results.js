// Ensures that work has ended when its call ends, so that none of it runs after the release or the commit.
"use strict";

const GENERATOR =
  "a generator runs only after its call has returned, and so without the lock. " +
  "Iterate it inside the work, or take the lock inside the generator";
const OBSERVABLE =
  "an observable runs only after its call has returned, and so without the lock. " +
  "Await its end inside the work, as with lastValueFrom of RxJS";

/** @param {unknown} value */
const isThenable = (value) => typeof Object(value).then === "function";

/**
 * Returns whether a value may run only once it is awaited. The queries of postgres.js are a subclass of Promise.
 * @param {unknown} value
 */
const isLazy = (value) => isThenable(value) && Object(value).constructor?.name !== "Promise";

/**
 * Finds the method by which libraries recognize each other's observables. Clients of brokers have `subscribe` too.
 * @param {unknown} value
 */
function isObservable(value) {
  const keys = ["@@observable", Reflect.get(Symbol, "observable") ?? "@@observable"];
  return typeof Object(value).subscribe === "function" && keys.some((key) => typeof Object(value)[key] === "function");
}

/**
 * Throws for a generator, its function, an iterator such as that of `generator.map(…)`, and an observable.
 * @param {unknown} value the work, or its result
 */
function refuseDeferred(value) {
  const tag = Object(value)[Symbol.toStringTag];
  if (typeof tag === "string" && /Generator(Function)?$|Iterator Helper$/.test(tag)) throw new TypeError(GENERATOR);
  if (isObservable(value)) throw new TypeError(OBSERVABLE);
}

/**
 * Runs work, and awaits the promises in an array that it returns. Lazy queries are replaced with their results, since
 * some would run again at the next await.
 * @template T
 * @param {() => T | PromiseLike<T>} work
 * @returns {Promise<T>}
 */
async function runToEnd(work) {
  const result = await work();
  if (typeof result !== "function") refuseDeferred(result);
  if (!Array.isArray(result) || !result.some(isThenable)) return result;
  const branches = result.map((branch) => Promise.resolve(branch));
  const values = await Promise.all(branches).finally(() => Promise.allSettled(branches));
  return result.some(isLazy) ? /** @type {T} */ (values) : result;
}

module.exports = { refuseDeferred, runToEnd };
