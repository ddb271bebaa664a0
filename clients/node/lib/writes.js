// Writes and deletes keys without a lock.
"use strict";
const { checkEntry, checkOptions } = require("./arguments.js");
const { encode } = require("./bytes.js");
const { ttlSeconds } = require("./durations.js");
const { OutcomeUnknown, Refused, Unavailable } = require("./errors.js");
const { refuseKeptKey } = require("./kept-keys.js");
const { newKeyLease, revokeFormerLease, revokeUnused } = require("./key-ttl.js");
const { isLeaseMissing } = require("./leases.js");
const { clock, keepProcess, within } = require("./time.js");

/** Sends one put or delete. It sends no copy while the outcome is open, since a copy could undo a later write. */
class Write {
  #cluster;
  #name;
  #revision;
  #deadline = 0;
  #mayTakeEffect = false;

  /**
   * @param {import("./cluster.js").Cluster} cluster
   * @param {string} key
   * @param {bigint} [revision] the mod revision that the key must have; 0 if it must be missing
   */
  constructor(cluster, key, revision) {
    this.#cluster = cluster;
    this.#name = key;
    this.#revision = revision;
  }

  get #key() {
    return encode(this.#cluster.settings.namespace + this.#name);
  }

  /**
   * Returns whether it has written.
   * @param {string} value
   * @param {import("../index.js").PutOptions} options
   */
  put(value, options = {}) {
    checkEntry(this.#name, value);
    checkOptions(options, ["ttl"]);
    refuseKeptKey(this.#cluster, this.#name);
    const ttl = options.ttl === undefined ? 0 : ttlSeconds(options.ttl);
    const put = { key: this.#key, value: encode(value) };
    return this.#inTurn(() => (ttl ? this.#putWithTtl(put, ttl) : this.#put(put)));
  }

  /** Returns whether it has deleted. */
  delete() {
    const key = this.#key;
    if (this.#revision === undefined) {
      return this.#inTurn(async () => Boolean((await this.#sendOnce("/v3/kv/deleterange", { key })).deleted));
    }
    refuseKeptKey(this.#cluster, this.#name);
    return this.#inTurn(() => this.#ifUnchanged({ request_delete_range: { key, prev_kv: true } }));
  }

  /** @param {() => Promise<boolean>} write */
  #inTurn(write) {
    return this.#cluster.inTurn((seconds) => {
      this.#deadline = clock() + seconds;
      return write();
    });
  }

  /**
   * @param {{key: string, value: string}} put
   * @param {number} ttl
   */
  async #putWithTtl(put, ttl) {
    for (;;) {
      const lease = newKeyLease(put.key, ttl);
      await lease.grant(this.#cluster, this.#deadline - clock());
      try {
        const hasWritten = await this.#put({ ...put, lease: `${lease.id}` });
        if (!hasWritten) await revokeUnused(this.#cluster, lease.id);
        return hasWritten;
      } catch (error) {
        // The lease has expired before the put arrived, so nothing was written.
        if (isLeaseMissing(error)) continue;
        if (error instanceof Refused) await revokeUnused(this.#cluster, lease.id);
        throw error;
      }
    }
  }

  /** @param {{key: string, value: string, lease?: string}} put */
  async #put(put) {
    if (this.#revision !== undefined) return this.#ifUnchanged({ request_put: { ...put, prev_kv: true } });
    // A user who may only write cannot ask for the previous entry.
    const { prev_kv } = await this.#sendOnce("/v3/kv/put", put.lease ? { ...put, prev_kv: true } : put);
    await revokeFormerLease(this.#cluster, prev_kv);
    return true;
  }

  /** @param {object} operation */
  async #ifUnchanged(operation) {
    const [key, revision] = [this.#key, this.#revision];
    const condition = revision
      ? { key, target: "MOD", mod_revision: `${revision}` }
      : { key, target: "CREATE", create_revision: "0" };
    const answer = await this.#sendOnce("/v3/kv/txn", { compare: [condition], success: [operation] });
    const { response_put, response_delete_range } = answer.responses?.[0] ?? {};
    await revokeFormerLease(this.#cluster, response_put?.prev_kv ?? response_delete_range?.prev_kvs?.[0]);
    return answer.succeeded ?? false;
  }

  /**
   * @param {string} path
   * @param {object} body
   */
  async #sendOnce(path, body) {
    // The grant of a lease may have used up the time. A write that is sent now would have an unknown outcome.
    if (clock() >= this.#deadline) this.#cluster.giveUp();
    const [allowExit, timedOut] = [keepProcess(), new AbortController()];
    const giveUp = () => {
      timedOut.abort(new Unavailable("the write has timed out"));
      return this.#cluster.giveUp();
    };
    this.#mayTakeEffect = false;
    try {
      return await within(this.#deadline - clock(), this.#send(path, body, timedOut.signal), giveUp);
    } catch (error) {
      if (!(error instanceof Unavailable) || !this.#mayTakeEffect) throw error;
      throw new OutcomeUnknown(
        `the write of key ${this.#name} may have taken effect, or may still do so: ${error.message}`,
      );
    } finally {
      allowExit();
    }
  }

  /**
   * @param {string} path
   * @param {object} body
   * @param {AbortSignal} signal
   */
  async #send(path, body, signal) {
    const cluster = this.#cluster;
    const { members } = cluster;
    for (let refusals = 0; ; await members.pause(++refusals)) {
      if (refusals || !cluster.hasJustAnswered) await this.#findWorkingMember();
      signal.throwIfAborted();
      const { incarnation, current: member } = members;
      try {
        this.#mayTakeEffect = true;
        return await cluster.send(cluster.calls, { member, signal }, path, body);
      } catch (error) {
        if (!(error instanceof Unavailable) || signal.aborted) throw error;
        // A member rejects a request for now because of a limit or an expired login.
        const isRejected = !error.cause && incarnation === members.incarnation;
        const isUnsent = Object(error.cause).syscall === "connect";
        if (!isRejected && !isUnsent) throw error;
      }
      this.#mayTakeEffect = false;
    }
  }

  /** Sends a read, which may be repeated. Its refusal is an answer too: a user may be allowed only to write. */
  async #findWorkingMember() {
    try {
      await this.#cluster.request("/v3/kv/range", { key: this.#key, count_only: true }, this.#deadline - clock());
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
    }
  }
}

module.exports = { Write };
