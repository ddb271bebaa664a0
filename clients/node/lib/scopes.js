// Tracks from within which work a call is made, across awaits and callbacks.
"use strict";
const { asyncHooks } = require("./node.js");

/** @typedef {{owner: object, name: string, isOpen: boolean}} Scope */

/** @type {import("node:async_hooks").AsyncLocalStorage<Scope[]>} the innermost first */
const storage = new asyncHooks.AsyncLocalStorage();

const openScopes = () => storage.getStore()?.filter((scope) => scope.isOpen) ?? [];

/**
 * @template T
 * @param {object} owner
 * @param {() => T | PromiseLike<T>} work
 * @returns {Promise<T>}
 */
async function runInScope(owner, work, name = "") {
  const scope = { owner, name, isOpen: true };
  try {
    return await storage.run([scope, ...openScopes()], work);
  } finally {
    scope.isOpen = false;
  }
}

/**
 * Returns the owner's scope that encloses the caller, unless its work has ended.
 * @param {object} owner
 */
const scopeOf = (owner) => openScopes().find((scope) => scope.owner === owner);

module.exports = { runInScope, scopeOf };
