// Sends the acquires and releases that are waiting in one call.
"use strict";
const { SILENCE_SECONDS } = require("./cluster.js");
const { LeaseholdError, Refused, Unavailable } = require("./errors.js");
const { afterInput, clock } = require("./time.js");

/**
 * @typedef {import("./cluster.js").Target} Target
 * @typedef {import("./http.js").LockStatus} LockStatus
 * @typedef {{kind: "acquire" | "release", body: () => object | null}} Request its body is null if it is withdrawn
 * @typedef {Request & {resolve: (status: LockStatus) => void, reject: (error: unknown) => void}} Waiting
 */

const REQUESTS_MAX = 128;

// For this long, a member that has refused a batch gets single calls. It may be upgraded meanwhile.
const SINGLE_SECONDS = 60;

/** @param {Target} target */
const keyOf = ({ member, incarnation }) => `${member.text} ${incarnation}`;

class Batches {
  /** Until then, a request without an answer may merely be behind others of this client. */
  busyUntil = 0;
  #cluster;
  /** @type {Map<string, Waiting[]>} */
  #queues = new Map();
  /** @type {Map<string, number>} */
  #singleUntil = new Map();

  /** @param {import("./cluster.js").Cluster} cluster */
  constructor(cluster) {
    this.#cluster = cluster;
  }

  /**
   * Makes one attempt, as Cluster.send does. The body is made when its turn has come.
   * @param {Target} target
   * @param {Request} request
   * @returns {Promise<LockStatus>}
   */
  send(target, { kind, body }) {
    return new Promise((resolve, reject) => this.#queue(target).push({ kind, body, resolve, reject }));
  }

  noteBacklog() {
    this.busyUntil = clock() + SILENCE_SECONDS;
  }

  /** @param {Target} target */
  #queue(target) {
    let queue = this.#queues.get(keyOf(target));
    if (!queue) {
      this.#queues.set(keyOf(target), (queue = []));
      void this.#drain(target, queue);
    }
    return queue;
  }

  /**
   * @param {Target} target
   * @param {Waiting[]} queue
   */
  async #drain(target, queue) {
    const { slots } = this.#cluster.calls;
    for (await afterInput(); queue.length;) {
      await slots.take();
      if (queue.length > 1) this.noteBacklog();
      const size = clock() < (this.#singleUntil.get(keyOf(target)) ?? 0) ? 1 : REQUESTS_MAX;
      void this.#answer(target, queue.splice(0, size)).finally(() => slots.free());
    }
    this.#queues.delete(keyOf(target));
  }

  /**
   * @param {Target} target
   * @param {Waiting[]} taken
   */
  async #answer(target, taken) {
    const batch = taken.flatMap((request) => {
      const fields = request.body();
      if (!fields) request.reject(new Unavailable("the request is withdrawn"));
      return fields ? { ...request, fields } : [];
    });
    try {
      const answers = await this.#call(target, batch);
      answers?.forEach((it, i) => (it instanceof LeaseholdError ? batch[i]?.reject(it) : batch[i]?.resolve(it)));
      if (answers) return;
      this.#singleUntil.set(keyOf(target), clock() + SINGLE_SECONDS);
      this.#queue(target).unshift(...batch);
    } catch (error) {
      // If the member has failed, those behind must not wait for it in turn.
      const behind = error instanceof Unavailable && error.cause ? this.#queues.get(keyOf(target))?.splice(0) : [];
      for (const request of [...batch, ...(behind ?? [])]) request.reject(error);
    }
  }

  /**
   * @param {Target} target
   * @param {(Request & {fields: object})[]} batch
   */
  async #call(target, batch) {
    const cluster = this.#cluster;
    if (batch.length <= 1) {
      return Promise.all(
        batch.map((it) => cluster.send(cluster.calls, target, `/leasehold/v1/locks/${it.kind}`, it.fields)),
      );
    }
    const requests = batch.map(({ kind, fields }) => ({ [kind]: fields }));
    return cluster.sendBatch(target, requests).catch((error) => {
      // It is too large, or one request is malformed. Alone, each gets its own answer.
      if (error instanceof Refused) return null;
      throw error;
    });
  }
}

module.exports = { Batches };
