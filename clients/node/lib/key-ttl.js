// Gives a key with a TTL a lease of its own, and revokes such a lease once a later write has left it without a key.
"use strict";
const { SILENCE_SECONDS } = require("./attempts.js");
const { Lease, randomId } = require("./leases.js");

/** @typedef {import("./cluster.js").Cluster} Cluster */

/** @param {Buffer} bytes */
function crc32(bytes) {
  // Node has zlib.crc32 only from 20.15 on.
  let crc = ~0;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0xedb88320 : 0);
  }
  return ~crc;
}

/**
 * Returns the upper half of the IDs of a key's own leases, which all clients compute alike.
 * @param {string} key with its namespace, in base64
 */
const markOf = (key) => BigInt((crc32(Buffer.from(key, "base64")) & 0x3fffffff) | 0x40000000);

/**
 * Returns a lease that is never renewed.
 * @param {string} key with its namespace, in base64
 * @param {number} ttl
 */
const newKeyLease = (key, ttl) => new Lease(ttl, (markOf(key) << 32n) | (randomId() >> 31n));

/**
 * Revokes a lease that no key uses. After a failure, it expires. The caller has a turn.
 * @param {Cluster} cluster
 * @param {bigint} id
 */
async function revokeUnused(cluster, id) {
  await cluster.request("/v3/lease/revoke", { ID: `${id}` }, SILENCE_SECONDS).catch(() => {});
}

/**
 * Revokes the lease of a replaced entry, if it was that key's own and has no keys. The caller has a turn.
 * @param {Cluster} cluster
 * @param {import("./http.js").Entry | undefined} replaced
 */
async function revokeFormerLease(cluster, replaced) {
  const id = BigInt(replaced?.lease ?? 0);
  if (!replaced || id >> 32n !== markOf(replaced.key)) return;
  const request = { ID: `${id}`, keys: true };
  const answer = await cluster.request("/v3/lease/timetolive", request, SILENCE_SECONDS).catch(() => null);
  if (answer && !answer.keys?.length) await revokeUnused(cluster, id);
}

module.exports = { newKeyLease, revokeFormerLease, revokeUnused };
