// Writes and deletes keys without a lock.
"use strict";
const { encode } = require("./bytes.js");
const { OutcomeUnknown, Refused, Unavailable } = require("./errors.js");
const { clock, keepProcess, within } = require("./time.js");

/**
 * Throws for a key that this client keeps, since a put would detach it from its lease.
 * @param {import("./cluster.js").Cluster} cluster
 * @param {string} key
 */
function refuseKeptKey({ keptKeys, settings }, key) {
  if (!keptKeys.has(settings.namespace + key)) return;
  throw new TypeError(
    `this client keeps key ${key}, and a put would detach it from its lease. ` +
      "To change the value, close the kept key or registration, and keep the key again",
  );
}

/** Sends one put or delete. It sends no copy while the outcome is open, since a copy could undo a later write. */
class Write {
  #cluster;
  #key;
  #mayTakeEffect = false;
  #ended = new AbortController();

  /**
   * @param {import("./cluster.js").Cluster} cluster
   * @param {string} key
   */
  constructor(cluster, key) {
    this.#cluster = cluster;
    this.#key = key;
  }

  /** @param {string} value */
  async put(value) {
    refuseKeptKey(this.#cluster, this.#key);
    await this.#run("/v3/kv/put", { value: encode(value) });
  }

  async delete() {
    return Boolean((await this.#run("/v3/kv/deleterange", {})).deleted);
  }

  /**
   * @param {string} path
   * @param {object} fields
   */
  async #run(path, fields) {
    const allowExit = keepProcess();
    try {
      return await within(this.#cluster.settings.timeout, this.#send(path, fields), () => this.#cluster.giveUp());
    } catch (error) {
      if (!(error instanceof Unavailable) || !this.#mayTakeEffect) throw error;
      throw new OutcomeUnknown(
        `the write of key ${this.#key} may have taken effect, or may still do so: ${error.message}`,
      );
    } finally {
      this.#ended.abort(new Unavailable("the write has timed out"));
      allowExit();
    }
  }

  /**
   * @param {string} path
   * @param {object} fields
   */
  async #send(path, fields) {
    const cluster = this.#cluster;
    const { members, settings } = cluster;
    const { signal } = this.#ended;
    const key = encode(settings.namespace + this.#key);
    const deadline = clock() + settings.timeout;
    for (let refusals = 1; ; refusals++) {
      // A read may be repeated, so it can find a working member. A user may be allowed only to write.
      await cluster.call("/v3/kv/range", { key, count_only: true }, deadline - clock()).catch((error) => {
        if (!(error instanceof Refused)) throw error;
      });
      await cluster.slots.take();
      const { incarnation, current: member } = members;
      try {
        this.#mayTakeEffect = true;
        return await cluster.send(cluster.calls, { member, signal }, path, { key, ...fields });
      } catch (error) {
        const isRejected = error instanceof Unavailable && !error.cause && incarnation === members.incarnation;
        if (!isRejected || signal.aborted) throw error;
      } finally {
        cluster.slots.free();
      }
      // The member has rejected the request for now, because of a limit or an expired login.
      this.#mayTakeEffect = false;
      await members.pause(refusals);
    }
  }
}

module.exports = { refuseKeptKey, Write };
