// Gives a key with a TTL a lease of its own, and revokes such a lease once a later write has left it without a key.
"use strict";
const { SILENCE_SECONDS } = require("./attempts.js");
const { randomId } = require("./leases.js");
const { TTL_MARK } = require("./lock-keys.js");

/** @typedef {import("./cluster.js").Cluster} Cluster */

const newKeyLeaseId = () => `${(TTL_MARK << 32n) | (randomId() >> 31n)}`;

/**
 * Revokes a lease if a put with a TTL has granted it, and it has no keys. After a failure, the lease expires. The
 * caller has a turn.
 * @param {Cluster} cluster
 * @param {string} [ID]
 */
async function revokeIfUnused(cluster, ID = "0") {
  if (BigInt(ID) >> 32n !== TTL_MARK) return;
  const answer = await cluster.request("/v3/lease/timetolive", { ID, keys: true }, SILENCE_SECONDS).catch(() => null);
  if (answer && !answer.keys?.length)
    await cluster.request("/v3/lease/revoke", { ID }, SILENCE_SECONDS).catch(() => {});
}

module.exports = { newKeyLeaseId, revokeIfUnused };
