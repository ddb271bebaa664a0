// Raises a lock's token in the table leasehold_fence.
"use strict";
const { checkOptions } = require("./arguments.js");
const { detectDialect } = require("./dialects.js");
const { LockLost, Refused, warn } = require("./errors.js");
const { millis } = require("./leases.js");
const { timeout } = require("./time.js");

/** @typedef {import("./dialects.js").Dialect} Dialect */

const NAME_BYTES_MAX = 1024;
// Below the limits of all databases.
const IDLE_SECONDS_MAX = 24 * 24 * 3600;

class Fence {
  #entry;
  #lock;
  #allowsUnfenced;

  /**
   * @param {import("./queue.js").Entry} entry
   * @param {import("./settings.js").Settings} settings
   * @param {import("../index.js").FenceOptions} options
   */
  constructor(entry, settings, options) {
    checkOptions(options, ["idle"]);
    this.#entry = entry;
    this.#lock = entry.exclusiveName();
    this.idle = Math.min(Math.ceil(millis(options.idle ?? entry.lease.ttl) / 1000), IDLE_SECONDS_MAX);
    this.#allowsUnfenced = settings.allowsUnfenced;
    if (Buffer.byteLength(this.#lock) > NAME_BYTES_MAX)
      throw new RangeError(`the fence needs a name of at most ${NAME_BYTES_MAX} bytes`);
  }

  /** @param {import("./dialects.js").Execute} execute */
  dialectOf(execute) {
    return detectDialect(execute, this.#lock, this.#allowsUnfenced);
  }

  /** @param {Dialect} dialect */
  async raise(dialect) {
    const { token, lease } = this.#entry;
    const cancelWarning = timeout(2 * lease.ttl, () =>
      warn(
        `the fence of lock ${this.#lock} has waited for ${2 * lease.ttl} s. A former holder may be paused within ` +
          `its transaction. To find its session: ${dialect.blockerQuery}`,
      ),
    );
    const stored = await dialect.raise(token, this.idle).finally(cancelWarning);
    if (stored === token) return;
    const found = `the database has token ${stored} for lock ${this.#lock}, and this hold has ${token}`;
    const isHeld = lease.state() !== "lost" && (await this.#entry.ifHeld([], []).catch(() => false));
    if (!isHeld) throw new LockLost(`the lock is lost: ${found}`);
    throw new Refused(
      `${found}, which the cluster confirms. So the cluster was set up anew, or two clusters share the table. ` +
        `Once no holder of the other one runs: DELETE FROM leasehold_fence WHERE name = ${dialect.name}`,
    );
  }
}

module.exports = { Fence };
