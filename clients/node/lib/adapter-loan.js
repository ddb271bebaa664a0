// Wraps a library's transaction object for the work, so that it rejects calls that might run outside the fence.
"use strict";
const { isKnex } = require("./libraries.js");
const { ENDED_EARLY, isSubmittable, Loan, NESTED } = require("./loan.js");
const { refusedCall } = require("./refusal.js");

/** @type {Set<string | symbol>} methods that send no statement, and that programs call after the transaction */
const HARMLESS = new Set(["isCompleted", "on", "once", "off", "emit", "removeListener", "removeAllListeners"]);
/** @type {Set<string | symbol>} methods that pass the `tx` of a savepoint to their callback */
const NESTING = new Set(["transaction", "savepoint", "begin"]);

/**
 * @param {unknown} value
 * @returns {value is object}
 */
const isObject = (value) => Object(value) === value;

/**
 * Returns whether an object is only an identifier, which an adapter may use as the key of a map.
 * @param {object} value
 */
const isToken = (value) => Object.getPrototypeOf(value) === Object.prototype && !Object.values(value).some(isObject);

/**
 * Returns whether a property may group methods, as Drizzle's `tx.query` does. Arrays, maps and promises do not.
 * @param {unknown} value
 */
const isGroup = (value) => Object.prototype.toString.call(value) === "[object Object]";

/**
 * Returns whether a proxy is forbidden to replace a property of its target.
 * @param {object} target
 * @param {string | symbol} name
 */
function isFixed(target, name) {
  const property = Reflect.getOwnPropertyDescriptor(target, name);
  return property?.writable === false && !property.configurable;
}

class AdapterLoan extends Loan {
  /** Whether the library returns results without promises, so that a refused call must throw. */
  isSynchronous = false;
  #requireNoRisk;
  /** @type {{commit?: unknown, rollback?: unknown}} knex's methods, which would return the connection to its pool */
  #ends = {};
  /** @type {unknown} why the call fails, once the work has called one of them */
  #earlyEnd;
  /** @type {WeakMap<object, object>} */
  #proxies = new WeakMap();
  /** @type {WeakMap<object, object>} */
  #originals = new WeakMap();

  /**
   * @param {number} idle
   * @param {() => void} requireNoRisk
   */
  constructor(idle, requireNoRisk) {
    super(idle);
    this.#requireNoRisk = requireNoRisk;
  }

  /**
   * @template T
   * @param {unknown} tx
   * @param {(tx: unknown) => T | PromiseLike<T>} work
   */
  async lend(tx, work) {
    if (isKnex(tx)) this.#ends = Object(tx);
    const result = await this.run(() => work(this.#wrap(tx)));
    if (this.#earlyEnd) throw this.#earlyEnd;
    return result;
  }

  #currentRefusal() {
    try {
      if (!this.refusal) this.#requireNoRisk();
    } catch (risk) {
      this.end(/** @type {Error} */ (risk));
    }
    return this.refusal;
  }

  /**
   * The library's methods and accessors run on the original, since they may use private fields.
   * @param {unknown} original
   * @param {string | symbol} [name] of the property that holds it
   * @returns {unknown}
   */
  #wrap(original, name = "") {
    if (!isObject(original) || isToken(original)) return original;
    if (this.#proxies.has(original)) return this.#proxies.get(original);
    const needsCopy = typeof original === "object" && Object.isFrozen(original);
    const proxy = new Proxy(needsCopy ? { __proto__: Object.getPrototypeOf(original), ...original } : original, {
      get: (target, key) => (isFixed(target, key) ? Reflect.get(original, key) : this.#get(original, key)),
      set: (_, key, value) => Reflect.set(original, key, this.#unwrap(value)),
      apply: (method, receiver, args) => this.#call(/** @type {Function} */ (method), name, receiver, args),
    });
    this.#proxies.set(original, proxy);
    this.#originals.set(proxy, original);
    return proxy;
  }

  /** @param {unknown} value */
  #unwrap(value) {
    return this.#originals.get(Object(value)) ?? value;
  }

  /**
   * @param {object} original
   * @param {string | symbol} name
   */
  #get(original, name) {
    const member = Reflect.get(original, name);
    // Libraries compare their inner objects by identity, so those stay unwrapped while calls are allowed.
    if (typeof member !== "function") return isGroup(member) && this.#currentRefusal() ? this.#wrap(member) : member;
    const isBuiltIn = name === "constructor" || member === Reflect.get(Function.prototype, name);
    return isBuiltIn ? member : this.#wrap(member, name);
  }

  /**
   * @param {Function} method
   * @param {string | symbol} name
   * @param {unknown} receiver
   * @param {unknown[]} args
   */
  #call(method, name, receiver, args) {
    if (!HARMLESS.has(name) && !(name in Object.prototype)) {
      this.noteCall();
      if (method === this.#ends.commit && !this.refusal) this.end((this.#earlyEnd = new TypeError(NESTED)));
      const refusal = this.#currentRefusal();
      if (refusal) return this.#refuse(refusal, name === "query" || name === "execute" ? args : []);
      if (method === this.#ends.rollback) return this.#rollBackAfterWork(args[0]);
    }
    const passed = NESTING.has(name) ? args.map((arg) => this.#wrapNestedWork(arg)) : args;
    const result = Reflect.apply(method, this.#unwrap(receiver), passed);
    return this.#proxies.get(result) ?? result;
  }

  /** @param {unknown} reason */
  async #rollBackAfterWork(reason) {
    this.end(new TypeError(ENDED_EARLY));
    this.#earlyEnd = reason || this.refusal;
  }

  /** @param {unknown} work */
  #wrapNestedWork(work) {
    if (typeof work !== "function") return work;
    return (/** @type {unknown[]} */ ...[tx, ...rest]) => work(this.#wrap(tx), ...rest);
  }

  /**
   * @param {Error} refusal
   * @param {unknown[]} args of a driver's query, which may end with a callback
   */
  #refuse(refusal, args) {
    if (this.isSynchronous || isSubmittable(args[0])) throw refusal;
    const callback = args.at(-1);
    if (typeof callback !== "function") return refusedCall(refusal);
    return Promise.resolve().then(() => callback(refusal));
  }
}

module.exports = { AdapterLoan };
