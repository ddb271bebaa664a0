// Finds the holders and waiters of locks, asks holders to hand over, and breaks locks.
"use strict";
const { bytesOf, decode, encode, under } = require("./bytes.js");
const { Refused } = require("./errors.js");
const { kindIn, lockKeyOf } = require("./lock-keys.js");
const { readPrefix } = require("./reads.js");

/**
 * @typedef {import("./cluster.js").Cluster} Cluster
 * @typedef {import("./http.js").Entry} Entry
 * @typedef {import("../index.js").Holder} Holder
 * @typedef {{kind: import("./lock-keys.js").Kind, holder: Holder}} Rival
 */

/**
 * Returns whether a key holds or awaits a lock. The prefix is that lock's name and a slash.
 * @param {string} prefix
 * @param {Entry} entry
 */
function isRival(prefix, entry) {
  const key = lockKeyOf(entry);
  return Boolean(key && kindIn(key, prefix.slice(0, -1)));
}

/**
 * @param {Cluster} cluster
 * @param {string} lock with its namespace
 */
async function findOldestRival(cluster, lock) {
  const prefix = `${lock}/`;
  for (let limit = 1; ; limit *= 64) {
    const request = { ...under(prefix), sort_target: "CREATE", sort_order: "ASCEND", limit };
    const { kvs, more } = await cluster.call("/v3/kv/range", request);
    const oldest = kvs?.find((entry) => isRival(prefix, entry));
    if (oldest || !more) return oldest;
  }
}

/**
 * Returns whether a key of another kind than a permit is ahead of a token in a lock's queue.
 * @param {Cluster} cluster
 * @param {string} lock with its namespace
 * @param {bigint} token
 */
async function isBehindOtherKind(cluster, lock, token) {
  return (await readPrefix(cluster, `${lock}/`)).entries.some((entry) => {
    const key = lockKeyOf(entry);
    return key && BigInt(entry.create_revision) < token && (kindIn(key, lock) ?? "PERMIT") !== "PERMIT";
  });
}

/**
 * Throws before a step that would delete a rival, if that key may be the user's own.
 * @param {Entry} entry
 */
function refuseKeyInDoubt(entry) {
  if (!lockKeyOf(entry)?.isInDoubt) return;
  throw new Refused(
    `the key ${decode(entry.key)} may not belong to a lock, so this call does not end it; ` +
      "if it is a lock's key, delete it yourself",
  );
}

/**
 * @param {Entry} entry
 * @returns {Holder}
 */
function holderOf(entry) {
  const [value, token] = [decode(entry.value), BigInt(entry.create_revision)];
  const [, since, name] = /^(\d{4}-\d\d-\d\dT[\d:.]+Z) (.*)$/s.exec(value) ?? [];
  return { name: name ?? value, since: since ? new Date(since) : null, token };
}

/**
 * @param {Cluster} cluster
 * @param {string} lock with its namespace
 */
async function findHolder(cluster, lock) {
  const oldest = await findOldestRival(cluster, lock);
  return oldest ? holderOf(oldest) : null;
}

/**
 * Returns whether the holder can be notified.
 * @param {Cluster} cluster
 * @param {string} name
 * @param {string} lock the name with its namespace
 * @param {{reason?: string, to?: string, within_millis: number}} request
 * @param {bigint} [givenToken]
 */
async function askToHandOver(cluster, name, lock, request, givenToken) {
  // A retry of this call must not reach the next holder.
  const holder = givenToken ? undefined : await findOldestRival(cluster, lock);
  const token = givenToken || holder?.create_revision;
  if (!token) throw new Refused(`lock ${name} is not held`);
  if (holder && request.within_millis) refuseKeyInDoubt(holder);
  const body = { ...request, name: encode(lock), token: `${token}` };
  return (await cluster.call("/leasehold/v1/locks/hand-over", body)).is_told ?? false;
}

/**
 * Deletes the key of the oldest holder. Returns false if there is none.
 * @param {Cluster} cluster
 * @param {string} lock with its namespace
 */
async function breakLock(cluster, lock) {
  const oldest = await findOldestRival(cluster, lock);
  if (!oldest) return false;
  refuseKeyInDoubt(oldest);
  const { key, create_revision } = oldest;
  // If the lock changes hands meanwhile, the next holder keeps it.
  const compare = [{ key, target: "CREATE", create_revision }];
  await cluster.call("/v3/kv/txn", { compare, success: [{ request_delete_range: { key } }] });
  // The comparison also fails if an attempt whose answer was lost has deleted the key.
  return true;
}

/**
 * Returns the locks whose names begin with a prefix, in the order of their bytes.
 * @param {Cluster} cluster
 * @param {string} prefix without the namespace
 */
async function listHeldLocks(cluster, prefix) {
  const { namespace } = cluster.settings;
  const nameBytesMin = bytesOf(namespace).length + Math.max(1, bytesOf(prefix).length);
  /** @type {Map<string, {bytes: Buffer, queue: Rival[]}>} */
  const locks = new Map();
  for (const entry of (await readPrefix(cluster, namespace + prefix)).entries) {
    const key = lockKeyOf(entry);
    if (!key) continue;
    const lock = locks.get(key.name) ?? { bytes: bytesOf(key.name), queue: [] };
    lock.queue.push({ kind: key.kind, holder: holderOf(entry) });
    // The keys of the lock "jobs" begin with "jobs/", but its name does not.
    if (lock.bytes.length >= nameBytesMin) locks.set(key.name, lock);
  }
  const sorted = [...locks.values()].sort((a, b) => Buffer.compare(a.bytes, b.bytes));
  return sorted.map(({ bytes, queue }) => heldLockOf(decode(bytes.toString("base64"), namespace), queue));
}

/**
 * @param {string} name
 * @param {Rival[]} queue in any order
 * @returns {import("../index.js").HeldLock}
 */
function heldLockOf(name, queue) {
  queue.sort((a, b) => Number(a.holder.token - b.holder.token));
  const kind = queue[0]?.kind;
  const isShared = kind === "READ" || kind === "PERMIT";
  const firstWaiter = queue.findIndex((rival, i) => i > 0 && (!isShared || rival.kind !== kind));
  const head = queue.map(({ holder }) => holder);
  const waiters = firstWaiter < 0 ? [] : head.splice(firstWaiter);
  return Object.freeze({
    name,
    holders: Object.freeze(kind === "PERMIT" ? [] : head),
    waiters: Object.freeze(waiters),
    permits: Object.freeze(kind === "PERMIT" ? head : []),
  });
}

module.exports = {
  askToHandOver,
  breakLock,
  findHolder,
  findOldestRival,
  isBehindOtherKind,
  isRival,
  listHeldLocks,
  refuseKeyInDoubt,
};
