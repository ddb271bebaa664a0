// Tells the keys that hold or await a lock from the other keys under its name. The members have the same test in
// LockKey.java, and tests/lock-keys.tsv in the repository has the cases of all.
"use strict";
const { bytesOf, decode } = require("./bytes.js");

/**
 * @typedef {"EXCLUSIVE" | "PERMIT" | "READ" | "WRITE"} Kind EXCLUSIVE is a plain lock, or a candidate of an election
 * @typedef {object} LockKey
 * @property {string} name of the lock
 * @property {Kind} kind
 * @property {boolean} isInDoubt whether the key may as well be the user's own. It competes all the same
 */

/** @type {ReadonlyMap<Kind, string>} */
const FOLDERS = new Map([
  ["READ", "/read"],
  ["WRITE", "/write"],
]);

// What follows the last slash: the ID of a lease, and perhaps a number.
const ENTRY = /^(-?[0-9a-f]{1,20})(-[0-9]{1,20})?$/;

// The RWMutex of etcd's Go client names its keys by the time in nanoseconds.
const NANOSECONDS = /^[0-9]{19}$/;

// An ID as a cluster or one of our clients chooses it.
const GENERATED_ID = /^[0-9a-f]{13,16}$/;

// The beginning of the value that a client with a name gives its keys.
const TIME = /^\d{4}-\d\d-\d\dT[0-9:.]{5,18}Z /;

// The upper half of the ID of each lease that a put with a TTL grants.
const TTL_MARK = 0x54544c4bn;

/**
 * Returns null if the key is not a lock's.
 * @param {import("./http.js").Entry} entry with its value
 * @returns {LockKey | null}
 */
function lockKeyOf(entry) {
  const lease = BigInt(entry.lease ?? 0);
  if (!lease) return null;
  const key = decode(entry.key);
  const slash = key.lastIndexOf("/");
  const [, id, number] = ENTRY.exec(key.slice(slash + 1)) ?? [];
  if (slash <= 0 || !id) return null;
  const [parent, isNumbered, hex] = [key.slice(0, slash), Boolean(number), BigInt.asUintN(64, lease).toString(16)];
  // Clients write an ID in hexadecimal, with a sign, or in decimal, and etcdctl pads it.
  if ([hex, hex.padStart(16, "0"), lease.toString(16), `${lease}`].includes(id))
    return keyIn(parent, isNumbered, false);
  if (lease >> 32n === TTL_MARK) return null;
  if (!isNumbered && !entry.value && NANOSECONDS.test(id)) {
    const shared = keyIn(parent, true, false);
    return shared.kind === "PERMIT" ? null : shared;
  }
  // A lock's key may have been moved to another lease, by Java's closeNotBefore or a resumed election.
  const [hasLockId, hasLockValue] = [GENERATED_ID.test(id), !entry.value || TIME.test(decode(entry.value))];
  const wasRewritten = Number(entry.version) > 1;
  return wasRewritten && (hasLockId || hasLockValue) ? keyIn(parent, isNumbered, hasLockId !== hasLockValue) : null;
}

/** @type {(parent: string, isNumbered: boolean, isInDoubt: boolean) => LockKey} */
function keyIn(parent, isNumbered, isInDoubt) {
  if (!isNumbered) return { name: parent, kind: "EXCLUSIVE", isInDoubt };
  for (const [kind, folder] of FOLDERS) {
    if (parent.endsWith(folder) && parent !== folder) return { name: parent.slice(0, -folder.length), kind, isInDoubt };
  }
  return { name: parent, kind: "PERMIT", isInDoubt };
}

/**
 * Returns how a key competes for a lock. The readers of x have the keys of the permits of a semaphore x/read.
 * @param {LockKey} key
 * @param {string} lock
 * @returns {Kind | null}
 */
function kindIn({ name, kind }, lock) {
  // With escaped bytes, two strings can spell one name.
  const bytes = bytesOf(lock);
  if (bytes.equals(bytesOf(name))) return kind;
  return bytes.equals(bytesOf(name + (FOLDERS.get(kind) ?? ""))) ? "PERMIT" : null;
}

module.exports = { kindIn, lockKeyOf, TTL_MARK };
