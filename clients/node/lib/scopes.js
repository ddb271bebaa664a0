// Tracks which work encloses the caller, across awaits and callbacks, and delivers that work's stop to its waits.
"use strict";
const { asyncHooks } = require("./node.js");
const { afterInput } = require("./time.js");

/** @typedef {{reportedStop: Error | undefined}} Run a run of a job, with the stop that its work has learned of */

/**
 * @typedef {object} StopSource what enclosed work needs of the guard that stops it
 * @property {boolean} isReleased
 * @property {boolean} isTerm
 * @property {(import("./queue.js").Request & {cluster: string})[]} locks
 * @property {Set<Scope>} scopes
 * @property {Set<Run>} reachableRuns
 * @property {() => Error | undefined} ownStop
 * @property {() => Error | undefined} ownRisk
 * @property {(run: Run) => void} addRun
 * @property {(stop: Error) => void} markRuns
 * @property {(title: string) => void} warnOfRefusal
 */

/** @type {import("node:async_hooks").AsyncLocalStorage<Scope[]>} the innermost first */
const storage = new asyncHooks.AsyncLocalStorage();

const openScopes = () => storage.getStore()?.filter((scope) => scope.isOpen) ?? [];

/** @typedef {{isOpen: boolean, guard: StopSource}} Block an `await using` block, which stops no inner call */

/** @type {import("node:async_hooks").AsyncLocalStorage<Block[]>} */
const blocks = new asyncHooks.AsyncLocalStorage();

const openBlocks = () => blocks.getStore()?.filter((block) => block.isOpen) ?? [];

/**
 * Marks the rest of the calling function as a block, until the result is closed.
 * @param {StopSource} guard
 */
function enterBlock(guard) {
  const block = { isOpen: true, guard };
  blocks.enterWith([block, ...openBlocks()]);
  return block;
}

/** Encloses one call of the program's work: under a lock or lease, or as a term, run or transaction. */
class Scope {
  isOpen = true;
  /** @type {Set<(stop: Error) => void>} */
  listeners = new Set();
  /** @type {Error | undefined} */
  stopAtClose;
  /** @type {Error | undefined} */
  riskAtClose;

  /**
   * @param {object} owner
   * @param {StopSource} [guard] stops the work
   */
  constructor(owner, guard) {
    this.owner = owner;
    this.guard = guard;
  }

  /** @returns {Error | undefined} */
  get stop() {
    return this.isOpen && !this.guard?.isReleased ? this.guard?.ownStop() : undefined;
  }

  /** @returns {Error | undefined} the stop, unless that is only a request */
  get risk() {
    return this.isOpen && !this.guard?.isReleased ? this.guard?.ownRisk() : undefined;
  }

  /**
   * @template T
   * @param {() => T | PromiseLike<T>} work
   * @returns {Promise<T>}
   */
  async run(work) {
    this.guard?.scopes.add(this);
    try {
      return await storage.run([this, ...openScopes()], work);
    } finally {
      [this.stopAtClose, this.riskAtClose] = [this.stop, this.risk];
      this.isOpen = false;
      this.guard?.scopes.delete(this);
    }
  }
}

/** Encloses the work of `hold.transaction`. Its owner is the database. */
class TransactionScope extends Scope {
  /**
   * @param {object} database
   * @param {object[]} entries of the locks whose rows the transaction has locked
   * @param {string} table identifies the table of those rows
   */
  constructor(database, entries, table) {
    super(database);
    this.entries = entries;
    this.table = table;
  }
}

const openTransactions = () => openScopes().filter((scope) => scope instanceof TransactionScope);

/** Returns whether the caller is within the work of a transaction that has not ended. */
const isInTransaction = () => openTransactions().length > 0;

/**
 * Returns the owner's scope that encloses the caller, unless its work has ended.
 * @param {object} owner
 */
const scopeOf = (owner) => openScopes().find((scope) => scope.owner === owner);

/**
 * Runs a function that is independent of the caller's work.
 * @template T
 * @param {() => T} start
 */
const outsideScopes = (start) => storage.run([], start);

/** Returns why the work in some scopes must stop, if it must. The caller passes that on to the work. */
function reportStops(scopes = openScopes()) {
  let outermost;
  for (const { guard, stop } of scopes) {
    if (stop) guard?.markRuns((outermost = stop));
  }
  return outermost;
}

/**
 * Warns once if stopped work asks for a lock or lease, since `lead` does not log the resulting error.
 * @param {string} title
 */
function warnIfStopped(title) {
  const stopped = openScopes().find((scope) => scope.stop);
  stopped?.guard?.warnOfRefusal(title);
}

/** Throws LockLost if the enclosing work must stop. */
async function requireNoStop() {
  const stop = reportStops();
  if (!stop) return;
  // A loop that catches the error must not keep the event loop from running.
  await afterInput();
  throw stop;
}

/**
 * Starts a wait, and throws LockLost as soon as the enclosing work must stop. The caller ends what it has started.
 * @template T
 * @param {() => Promise<T>} wait
 * @returns {Promise<T>}
 */
async function unlessStopped(wait) {
  const scopes = openScopes();
  if (scopes.some((scope) => scope.stop)) await requireNoStop();
  /** @type {(stop: Error) => void} */
  let end = () => {};
  try {
    return await new Promise((resolve, reject) => {
      end = (stop) => reject(reportStops(scopes) ?? stop);
      for (const scope of scopes) scope.listeners.add(end);
      wait().then(resolve, reject);
    });
  } finally {
    for (const scope of scopes) scope.listeners.delete(end);
  }
}

module.exports = {
  Scope,
  TransactionScope,
  enterBlock,
  isInTransaction,
  openBlocks,
  openScopes,
  openTransactions,
  scopeOf,
  outsideScopes,
  reportStops,
  requireNoStop,
  unlessStopped,
  warnIfStopped,
};
