// Keeps keys in the queues of locks, through the service leasehold.v1.Locks.
"use strict";
const { Batches } = require("./batches.js");
const { encode, expectUnavailable, SILENCE_SECONDS } = require("./cluster.js");
const { Refused, textOf, Unavailable, warn } = require("./errors.js");
const { Lease, randomId } = require("./leases.js");
const { clock, Signal } = require("./time.js");

/**
 * @typedef {"EXCLUSIVE" | "READ" | "WRITE" | "PERMIT" | "CANDIDATE"} Mode
 * @typedef {{mode: Mode, name: string, value: string, ttl: number, permits: number, wait_millis: number}} Request
 */

// How many released locks are remembered. An older one that a restore brings back expires with its TTL.
const RELEASED_MAX = 1024;

/** Holds what all locks of a client share. */
class Queues {
  /** @type {Map<number, Entry>} the entries by their latest attempt */
  attempts = new Map();
  lastAttempt = 0;
  /** @type {bigint[]} the leases of released locks, the newest first. A restore may bring them back */
  #endedLeases = [];
  /** @type {Stream | undefined} */
  #stream;

  /**
   * @param {import("./cluster.js").Cluster} cluster
   * @param {import("./leases.js").Leases} leases
   */
  constructor(cluster, leases) {
    this.cluster = cluster;
    this.leases = leases;
    this.batches = new Batches(cluster);
    cluster.members.onMove = () => void this.revoke([...this.#endedLeases]);
  }

  /** @param {bigint} leaseId */
  rememberEnded(leaseId) {
    if (this.#endedLeases.unshift(leaseId) > RELEASED_MAX) this.#endedLeases.pop();
  }

  /**
   * Revokes the leases that exist, one after the other, so that many clients do not flood a restored cluster.
   * @param {bigint[]} leaseIds
   */
  async revoke(leaseIds) {
    for (const id of leaseIds) {
      try {
        await this.cluster.call("/v3/lease/revoke", { ID: `${id}` });
      } catch (error) {
        // Further attempts would keep the process alive. The leases expire.
        if (error instanceof Unavailable) return;
      }
    }
  }

  async stream() {
    if (this.#stream && !this.#stream.isOpen && !this.#stream.isEnded) this.batches.noteBacklog();
    const stream = this.#stream && !this.#stream.isEnded ? this.#stream : (this.#stream = new Stream(this));
    while (!stream.isOpen && !stream.isEnded) await stream.changed.wait();
    if (stream.refusal) throw stream.refusal;
    return stream;
  }
}

/** Reads the grants and losses of all locks from one member. It ends when it is silent, or of no use. */
class Stream {
  id = `${randomId()}`;
  isOpen = false;
  isEnded = false;
  /** @type {Refused | undefined} */
  refusal;
  changed = new Signal();
  #queues;

  /** @param {Queues} queues */
  constructor(queues) {
    this.#queues = queues;
    this.target = queues.cluster.target;
    void this.#read();
  }

  async #read() {
    const { cluster, attempts } = this.#queues;
    const request = { stream: this.id, heartbeats: true };
    if (cluster.members.isFailing) {
      await cluster.members.pause();
      this.target = cluster.target;
    }
    try {
      for await (const message of cluster.stream(this.target, "/leasehold/v1/locks/follow", request, SILENCE_SECONDS)) {
        const isNeeded = attempts.size && cluster.members.all.some(({ text }) => text === this.target.member.text);
        if (this.isEnded || (this.isOpen && !isNeeded && !message.responses)) return;
        this.isOpen = true;
        this.changed.notify();
        for (const { status, error } of message.responses ?? []) {
          const entry = attempts.get(Number(status?.attempt));
          if (entry && error) return;
          entry?.told(status ?? {}, this.target.incarnation);
        }
      }
      cluster.members.failed(this.target.member, "its stream is silent");
    } catch (error) {
      if (error instanceof Refused) this.refusal = error;
    } finally {
      this.close();
    }
  }

  close() {
    if (this.isEnded) return;
    this.isEnded = true;
    this.changed.notify();
    for (const entry of this.#queues.attempts.values()) entry.lease.changed.notify();
  }
}

/** Keeps one key in the queue of a lock, under a lease of its own. */
class Entry {
  token = 0n;
  state = "";
  failures = 0;
  /** @type {unknown} */
  refusal;
  /** @type {import("./http.js").PendingHandOver | undefined} */
  handOver;
  #queues;
  #request;
  #attempt = 0;
  #grantedAttempt = 0;
  #firstIncarnation = "";

  /**
   * @param {Queues} queues
   * @param {Request} request
   */
  constructor(queues, request) {
    this.#queues = queues;
    this.#request = request;
    this.lease = new Lease(request.ttl);
    void this.#follow();
  }

  /** Repeats the acquire for each new stream. That also checks a held lock in another incarnation. */
  async #follow() {
    const { members } = this.#queues.cluster;
    try {
      while (this.lease.state() !== "lost") {
        const stream = await this.#acquire();
        if (stream) this.failures = 0;
        while (stream && !stream.isEnded && !this.lease.loss) await this.lease.wait();
        if (!this.lease.loss) await members.pause(++this.failures);
      }
    } catch (error) {
      this.refusal = error;
      this.lease.end(textOf(error));
    }
  }

  /** Returns the stream that follows the key from now on, if the attempt has succeeded. */
  async #acquire() {
    const queues = this.#queues;
    const stream = await queues.stream();
    if (stream.isEnded || this.lease.loss) return null;
    this.#firstIncarnation ||= stream.target.incarnation;
    if (stream.target.incarnation !== this.#firstIncarnation && !this.#grantedAttempt) {
      // The waiter joins again, so that its token exceeds all tokens of the former incarnation.
      this.lease.end("the cluster was restored or set up again");
      return null;
    }
    try {
      const status = await queues.batches.send(stream.target, {
        kind: "acquire",
        body: () => this.#nextAttempt(stream),
      });
      this.told(status, stream.target.incarnation);
      return stream;
    } catch (error) {
      expectUnavailable(error);
      if (error instanceof Unavailable && error.cause) stream.close();
      return null;
    }
  }

  /** @param {Stream} stream */
  #nextAttempt(stream) {
    if (this.lease.loss) return null;
    const queues = this.#queues;
    this.lease.start(queues.leases);
    queues.attempts.delete(this.#attempt);
    queues.attempts.set((this.#attempt = ++queues.lastAttempt), this);
    return {
      ...this.#request,
      name: encode(this.#request.name),
      lease: `${this.lease.id}`,
      attempt: this.#attempt,
      token: `${this.token}`,
      stream: stream.id,
    };
  }

  /**
   * Takes an answer to the latest attempt. The stream may overtake the call, and a waiter's token may rise.
   * @param {import("./http.js").LockStatus} status
   * @param {string} incarnation
   */
  told({ state = "", token = "0", ttl, hand_over = {}, warning }, incarnation) {
    if (warning) warn(`a candidate waits, and ${warning}`);
    if (state === "HAND_OVER") {
      this.handOver = hand_over;
      this.lease.changed.notify();
    } else if (state === "HELD" || (state === "QUEUED" && !this.#grantedAttempt)) {
      [this.state, this.token] = [state, BigInt(token)];
      this.#grantedAttempt = state === "HELD" ? this.#attempt : 0;
      this.lease.granted(Number(ttl ?? 0), incarnation);
      this.lease.changed.notify();
    } else if (state !== "QUEUED" || this.#grantedAttempt !== this.#attempt) {
      this.state = state;
      const isRestored = this.lease.incarnation && this.lease.incarnation !== incarnation;
      this.lease.end(isRestored ? "the cluster was restored without it" : "its key is gone");
    }
  }

  get #key() {
    const [{ name, mode }, lease] = [this.#request, this.lease.id.toString(16)];
    const keys = { READ: `read/${lease}-0`, WRITE: `write/${lease}-0`, PERMIT: `${lease}-0` };
    return encode(`${name}/${{ ...keys, EXCLUSIVE: lease, CANDIDATE: lease }[mode]}`);
  }

  /** Returns the name with its namespace, unless others may hold it at the same time. */
  exclusiveName() {
    const { name, mode } = this.#request;
    if (mode === "READ" || mode === "PERMIT")
      throw new TypeError(`this needs an exclusive lock, but other holders share ${name}`);
    return name;
  }

  /**
   * Runs a transaction that may be repeated. Returns whether the lock was held and the conditions were met.
   * @param {object[]} conditions
   * @param {object[]} success
   */
  async ifHeld(conditions, success) {
    const compare = [{ key: this.#key, target: "CREATE", create_revision: `${this.token}` }, ...conditions];
    return (await this.#queues.cluster.call("/v3/kv/txn", { compare, success })).succeeded ?? false;
  }

  /** Deletes the key and its lease. If no member answers, both end within a TTL. */
  async leave() {
    this.#queues.attempts.delete(this.#attempt);
    this.lease.end("it was released");
    if (!this.#attempt || this.state === "NOT_ACQUIRED") return;
    // Without the token, which may be of another incarnation, this also covers an acquire that is on its way.
    const request = { key: this.#key, attempt: this.#attempt };
    const [{ cluster, batches }, { id, ttl }] = [this.#queues, this.lease];
    this.#queues.rememberEnded(id);
    for (let failures = 0, deadline = clock() + ttl; clock() < deadline; await cluster.members.pause(failures++)) {
      const answer = await batches
        .send(cluster.target, { kind: "release", body: () => request })
        .catch((error) => error);
      if (!(answer instanceof Unavailable)) break;
    }
    // A restored key has no attempt, so the release does not match it.
    if (cluster.members.incarnation !== this.#firstIncarnation) await this.#queues.revoke([id]);
  }
}

module.exports = { Queues, Entry };
