// Recognizes the transaction objects of knex, Kysely and Drizzle, which an adapter passes to its work.
"use strict";
const { has } = require("./drivers.js");

/** @param {unknown} tx */
const isKnex = (tx) => Object(tx).isTransaction === true && has(tx, "isCompleted");

/** @param {unknown} tx */
const isKysely = (tx) => Object(tx).isTransaction === true && has(tx, "selectFrom") && !has(tx, "commit");

/** @param {unknown} tx */
const isDrizzle = (tx) => typeof Object(tx).nestedIndex === "number";

/**
 * Returns whether the client may end the transaction for its library. Another library may still write after the work,
 * or return the connection to its pool before the client has restored auto-commit.
 * @param {unknown} tx
 */
const allowsOwnEnd = (tx) => isKnex(tx) || isKysely(tx) || isDrizzle(tx);

/**
 * Returns whether the library has only set a savepoint in an enclosing transaction. Kysely refuses that itself.
 * @param {unknown} tx
 */
const isSavepoint = (tx) => (isKnex(tx) ? Boolean(Object(tx).parentTransaction) : Object(tx).nestedIndex > 0);

module.exports = { allowsOwnEnd, isKnex, isSavepoint };
