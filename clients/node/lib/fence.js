// Raises the tokens of locks in the table leasehold_fence.
"use strict";
const { checkOptions } = require("./arguments.js");
const { bytesOf } = require("./bytes.js");
const { detectDialect } = require("./dialects.js");
const { millis } = require("./durations.js");
const { LockLost, Refused, warn } = require("./errors.js");
const { timeout } = require("./time.js");

/**
 * @typedef {import("./dialects.js").Dialect} Dialect
 * @typedef {import("./queue.js").Entry} Entry
 */

const NAME_BYTES_MAX = 1024;
// All supported databases accept an idle timeout of this length.
const IDLE_SECONDS_MAX = 24 * 24 * 3600;

class Fence {
  #allowsUnfenced;

  /**
   * @param {Entry[]} entries in lock order
   * @param {import("./settings.js").Settings} settings
   * @param {import("../index.js").FenceOptions} options
   */
  constructor(entries, settings, options) {
    checkOptions(options, ["idle"]);
    this.entries = entries;
    this.idle = Math.min(Math.ceil(millis(options.idle ?? entries[0]?.lease.ttl) / 1000), IDLE_SECONDS_MAX);
    this.#allowsUnfenced = settings.allowsUnfenced;
    if (entries.some((entry) => bytesOf(entry.exclusiveName()).length > NAME_BYTES_MAX))
      throw new RangeError(`the fence needs a name of at most ${NAME_BYTES_MAX} bytes`);
  }

  /** @param {import("./dialects.js").Execute} execute */
  dialectOf(execute) {
    return detectDialect(execute, this.#allowsUnfenced);
  }

  /** @param {Dialect} dialect */
  async raise(dialect) {
    await dialect.begin(this.idle);
    for (const entry of this.entries) await this.#lockRow(dialect, entry);
    await dialect.finish();
  }

  /**
   * @param {Dialect} dialect
   * @param {Entry} entry
   */
  async #lockRow(dialect, entry) {
    const { token, lease } = entry;
    const lock = entry.exclusiveName();
    const name = dialect.literal(bytesOf(lock).toString("hex"));
    const cancelWarning = timeout(2 * lease.ttl, () =>
      warn(
        `the fence of lock ${lock} has waited for ${2 * lease.ttl} s. A former holder may be paused within ` +
          `its transaction. To find its session: ${dialect.blockerQuery}`,
      ),
    );
    const stored = await dialect.lockRow(token, name).finally(cancelWarning);
    if (stored === token) return;
    const found = `the database has token ${stored} for lock ${lock}, and this hold has ${token}`;
    const isHeld = lease.state() !== "lost" && (await entry.ifHeld([], []).catch(() => false));
    if (!isHeld) throw new LockLost(`the lock is lost: ${found}`);
    throw new Refused(
      `${found}, which the cluster confirms. So the cluster was set up anew, or two clusters share the table. ` +
        `Once no holder of the other one runs: DELETE FROM leasehold_fence WHERE name = ${name}`,
    );
  }
}

module.exports = { Fence };
