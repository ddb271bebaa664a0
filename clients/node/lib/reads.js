// Reads a key or a prefix once.
"use strict";
const { decode, encode, under } = require("./bytes.js");

/**
 * @typedef {import("./cluster.js").Cluster} Cluster
 * @typedef {import("./http.js").Entry} Entry
 */

/**
 * @param {Cluster} cluster
 * @param {string} key without the namespace
 * @returns {Promise<import("../index.js").Entry | null>}
 */
async function readEntry(cluster, key) {
  const stored = (await cluster.call("/v3/kv/range", { key: encode(cluster.settings.namespace + key) })).kvs?.[0];
  return stored ? Object.freeze({ key, value: decode(stored.value), revision: BigInt(stored.mod_revision) }) : null;
}

/**
 * Reads the keys under a prefix at one revision.
 * @param {Cluster} cluster
 * @param {string} prefix
 */
async function readPrefix(cluster, prefix) {
  const { kvs = [], header } = await cluster.call("/v3/kv/range", under(prefix));
  return { entries: kvs, revision: BigInt(header?.revision ?? 0) };
}

/**
 * Returns the values of entries by their keys, in which one prefix is replaced with another.
 * @param {Entry[]} entries
 * @param {string} prefix
 * @param {string} shownPrefix
 */
const valuesOf = (entries, prefix, shownPrefix) =>
  new Map(entries.map(({ key, value }) => [shownPrefix + decode(key, prefix), decode(value)]));

/**
 * @param {Cluster} cluster
 * @param {string} prefix without the namespace
 * @param {string} shownPrefix replaces the prefix in the result's keys
 */
async function readValues(cluster, prefix, shownPrefix = prefix) {
  const fullPrefix = cluster.settings.namespace + prefix;
  return valuesOf((await readPrefix(cluster, fullPrefix)).entries, fullPrefix, shownPrefix);
}

module.exports = { readEntry, readPrefix, readValues, valuesOf };
