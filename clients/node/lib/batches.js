// Sends the acquires and releases that are waiting in one call.
"use strict";
const { CALLS_MAX } = require("./cluster.js");
const { LeaseholdError, Refused, Unavailable } = require("./errors.js");
const { afterInput, clock } = require("./time.js");
const { Slots } = require("./turns.js");

/**
 * @typedef {import("./http.js").Target} Target
 * @typedef {import("./http.js").LockStatus} LockStatus
 * @typedef {{kind: "acquire" | "release", body: () => object | null}} Request
 * @typedef {Request & {resolve: (status: LockStatus) => void, reject: (error: unknown) => void}} Waiting
 */

const REQUESTS_MAX = 128;

class Batches {
  /** When a request of a refused batch was last resent as a single call. Later requests have queued behind it. */
  resentAt = 0;
  /** How many requests at the head of the queue need single calls. */
  #toResend = 0;
  /** Its own, so that locks and releases wait behind no other call. */
  #slots = new Slots(CALLS_MAX);
  #cluster;
  #streamMember;
  /** @type {Waiting[]} */
  #queue = [];
  #isDraining = false;

  /**
   * @param {import("./cluster.js").Cluster} cluster
   * @param {() => Target["member"] | undefined} streamMember
   */
  constructor(cluster, streamMember) {
    this.#cluster = cluster;
    this.#streamMember = streamMember;
  }

  /**
   * Sends a request as Cluster.ask does. The body is made for each attempt; null withdraws the request.
   * @param {Request} request
   * @returns {Promise<LockStatus>}
   */
  send({ kind, body }) {
    if (!this.#isDraining) void this.#drain();
    return new Promise((resolve, reject) => this.#queue.push({ kind, body, resolve, reject }));
  }

  async #drain() {
    this.#isDraining = true;
    for (await afterInput(); this.#queue.length;) {
      await this.#slots.take();
      const size = this.#toResend ? 1 : REQUESTS_MAX;
      if (this.#toResend) {
        this.#toResend--;
        this.resentAt = clock();
      }
      void this.#answer(this.#queue.splice(0, size)).finally(() => this.#slots.free());
    }
    this.#isDraining = false;
  }

  /** @param {Waiting[]} batch */
  async #answer(batch) {
    // Any other member would have to relay an acquire to the member of the stream.
    const hasAcquire = batch.some(({ kind }) => kind === "acquire");
    const member = this.#cluster.members.leader ?? (hasAcquire ? this.#streamMember() : undefined);
    try {
      if (await this.#cluster.ask((target) => this.#attempt(target, batch), { member })) return;
      this.#toResend += batch.length;
      this.#queue.unshift(...batch);
      if (!this.#isDraining) void this.#drain();
    } catch (error) {
      for (const request of batch) request.reject(error);
    }
  }

  /**
   * Answers the requests. Returns false if they need single calls.
   * @param {Target} target
   * @param {Waiting[]} taken
   */
  async #attempt(target, taken) {
    const batch = taken.flatMap((request) => {
      const fields = request.body();
      if (!fields) request.reject(new Unavailable("the request is withdrawn"));
      return fields ? { ...request, fields } : [];
    });
    const answers = await this.#call(target, batch);
    answers?.forEach((it, i) => (it instanceof LeaseholdError ? batch[i]?.reject(it) : batch[i]?.resolve(it)));
    return answers !== null;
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
