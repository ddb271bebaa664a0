// Keeps keys in the queues of locks, through the service leasehold.v1.Locks.
"use strict";
const { LEADER_SILENCE_SECONDS, SILENCE_SECONDS } = require("./attempts.js");
const { Batches } = require("./batches.js");
const { encode } = require("./bytes.js");
const { NO_STREAM } = require("./cluster.js");
const { OverLimit, Refused, textOf, Unavailable, warn } = require("./errors.js");
const { LeaderSearch } = require("./leader-search.js");
const { Lease, randomId, RELEASED } = require("./leases.js");
const { Standby } = require("./standby.js");
const { clock, Signal, sleep } = require("./time.js");

/**
 * @typedef {"EXCLUSIVE" | "READ" | "WRITE" | "PERMIT" | "CANDIDATE"} Mode
 * @typedef {{mode: Mode, name: string, value: string, ttl: number, permits: number, wait_millis: number}} Request
 * @typedef {import("./cluster.js").Origin<{stream: string}>} Origin
 */

// How many released locks are remembered. An older one that a restore brings back expires with its TTL.
const RELEASED_MAX = 1024;

// After an acquire has succeeded on a stream, failures of other acquires do not close that stream for this long.
const UNREACHED_SECONDS = 1;

// How long a holder waits before it repeats an acquire that a limit has refused.
const LIMIT_SECONDS = 1;

// How often a member sends a heartbeat on the stream.
const HEARTBEAT_SECONDS = 1;

/** Holds what all locks of a client share. */
class Queues {
  /** @type {Map<number, Entry>} the entries by their latest attempt */
  attempts = new Map();
  // Attempts start at 2. The cluster forgets a failed attempt 1, so a late copy could still take the lock.
  lastAttempt = 1;
  /** @type {Set<Entry>} */
  unanswered = new Set();
  /** Whether any acquire of this client has been answered. */
  hasAnswer = false;
  /** When an entry has last sent its first acquire. */
  lastSentAt = 0;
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
    this.standby = new Standby(cluster);
    this.batches = new Batches(cluster, () => (this.#stream?.isEnded ? undefined : this.#stream?.origin?.member));
    this.leaderSearch = new LeaderSearch(cluster, this.attempts);
    cluster.members.onMove = () => void this.revoke([...this.#endedLeases]);
    // Each entry then repeats its acquire on a new stream, and so keeps its key.
    cluster.members.onLeaderChange = () => this.#stream?.close();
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
        await this.cluster.revoke(id);
      } catch (error) {
        // Further attempts would keep the process alive. The leases expire.
        if (error instanceof Unavailable) return;
      }
    }
  }

  async stream() {
    const stream = this.#stream && !this.#stream.isEnded ? this.#stream : (this.#stream = new Stream(this));
    while (!stream.origin && !stream.isEnded) await stream.changed.wait();
    if (stream.refusal) throw stream.refusal;
    return stream;
  }
}

/** Reads the grants and losses of all locks from one member. It ends when it is silent or no longer needed. */
class Stream {
  /** @type {Origin | undefined} set once it is open */
  origin;
  /** When an acquire has last reached it. */
  reachedAt = -Infinity;
  isEnded = false;
  /** @type {Refused | undefined} */
  refusal;
  changed = new Signal();
  #queues;

  /** @param {Queues} queues */
  constructor(queues) {
    this.#queues = queues;
    void this.#read();
  }

  async #read() {
    const { cluster, attempts, unanswered, leaderSearch } = this.#queues;
    const newRequest = () => ({ stream: `${randomId()}`, heartbeats: true });
    if (cluster.members.isFailing) await cluster.members.pause();
    const { leader } = cluster.members;
    const hasMoved = leader && cluster.members.isOnlyForLocks(leader);
    const silence = hasMoved ? HEARTBEAT_SECONDS + LEADER_SILENCE_SECONDS : SILENCE_SECONDS;
    try {
      for await (const [origin, message] of cluster.stream("/leasehold/v1/locks/follow", newRequest, silence, leader)) {
        const isNeeded = (attempts.size || unanswered.size) && cluster.members.has(origin.member);
        if (this.isEnded || (this.origin && !isNeeded && !message.responses)) return;
        this.origin = origin;
        this.changed.notify();
        leaderSearch.observe(origin.member, origin.incarnation, message.header);
        for (const { status, error } of message.responses ?? []) {
          const entry = attempts.get(Number(status?.attempt));
          if (entry && error) return;
          // SUPERSEDED means that a copy of this attempt has arrived. That copy keeps waiting.
          if (status?.state !== "SUPERSEDED") entry?.told(status ?? {}, origin.incarnation);
        }
      }
      if (this.origin) cluster.members.failed(this.origin.member, "its stream is silent");
    } catch (error) {
      // The usual member may still serve the stream.
      if (leader) cluster.members.leaveLeader(leader);
      else if (error instanceof Refused) this.refusal = error;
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
  /** When its first acquire was sent; 0 until then. */
  sentAt = 0;
  /** @type {Stream | undefined} the last one that has followed its key */
  #stream;
  /** @type {unknown} */
  refusal;
  /** @type {import("./errors.js").PendingHandOver | undefined} */
  handOver;
  #queues;
  #name;
  #request;
  #attempt = 0;
  #grantedAttempt = 0;
  #firstIncarnation = "";

  /**
   * @param {Queues} queues
   * @param {string} name of the lock, without its namespace
   * @param {Request} request
   */
  constructor(queues, name, request) {
    this.#queues = queues;
    this.#name = name;
    this.#request = request;
    this.lease = new Lease(request.ttl);
    queues.unanswered.add(this);
    queues.leaderSearch.countAcquire();
    void this.#follow();
  }

  /** Whether a grant of the lock would reach this client, and could be used. */
  get isInContact() {
    return this.#stream?.isEnded === false && this.lease.state() === "alive";
  }

  /** Repeats the acquire for each new stream. That also checks a held lock in another incarnation. */
  async #follow() {
    const { members } = this.#queues.cluster;
    for (let [failures, hasWarned] = [0, false]; this.lease.state() !== "lost";) {
      try {
        const stream = await this.#queues.stream();
        if (stream.origin && (await this.#acquire(stream, stream.origin))) [failures, hasWarned] = [0, false];
        while (!stream.isEnded && !this.lease.loss) await this.lease.wait();
        if (!this.lease.loss) await members.pause(++failures);
      } catch (error) {
        if (!(error instanceof OverLimit && this.#grantedAttempt)) {
          this.refusal = error;
          return this.lease.end(textOf(error));
        }
        if (!hasWarned)
          warn(`lock ${this.#name} is still held, but the cluster refuses to follow it: ${error.message}`);
        hasWarned = true;
        await sleep(LIMIT_SECONDS);
      }
    }
  }

  /**
   * Repeats the acquire until the stream follows the key. Returns false if the stream or the lease ends first.
   * @param {Stream} stream
   * @param {Origin} origin
   */
  async #acquire(stream, origin) {
    const { members } = this.#queues.cluster;
    this.#firstIncarnation ||= origin.incarnation;
    if (origin.incarnation !== this.#firstIncarnation && !this.#grantedAttempt) {
      // The waiter joins again, so that its token exceeds all tokens of the former incarnation.
      this.lease.end("the cluster was restored or set up again");
    }
    for (let failures = 0, begun = clock(); !stream.isEnded && !this.lease.loss; await members.pause(++failures)) {
      try {
        this.told(await this.#send(stream, origin), origin.incarnation);
        stream.reachedAt = clock();
        this.#stream = stream;
        return true;
      } catch (error) {
        if (!(error instanceof Unavailable)) throw error;
        // A new stream repeats all acquires, and behind a load balancer another member may have failed.
        const since =
          members.current.text === origin.member.text ? Math.max(stream.reachedAt, begun) : stream.reachedAt;
        if ((error.cause || error.message.includes(NO_STREAM)) && clock() - since > UNREACHED_SECONDS) stream.close();
      }
    }
    return false;
  }

  /**
   * Sends one acquire. Retries on other members keep its attempt number, so that any of their answers is valid.
   * @param {Stream} stream
   * @param {Origin} origin
   */
  #send(stream, { incarnation, request }) {
    const [queues, former] = [this.#queues, this.#attempt];
    const body = () => {
      if (stream.isEnded || this.lease.loss || incarnation !== queues.cluster.members.incarnation) return null;
      if (this.#attempt === former) {
        queues.attempts.delete(former);
        queues.attempts.set((this.#attempt = ++queues.lastAttempt), this);
      }
      if (!this.sentAt) {
        this.sentAt = queues.lastSentAt = clock();
        this.lease.start(queues.leases);
      }
      return {
        ...this.#request,
        name: encode(this.#request.name),
        lease: `${this.lease.id}`,
        attempt: this.#attempt,
        token: `${this.token}`,
        stream: request.stream,
      };
    };
    return queues.batches.send({ kind: "acquire", body });
  }

  /**
   * Applies a status of the latest attempt. The stream's HELD may precede the call's QUEUED; a token may rise.
   * @param {import("./http.js").LockStatus} status
   * @param {string} incarnation
   */
  told({ state = "", token = "0", ttl, hand_over = {}, warning }, incarnation) {
    this.#queues.unanswered.delete(this);
    this.#queues.hasAnswer = true;
    if (warning) warn(`lock ${this.#name} waits, and ${warning}`);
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

  /** The condition of a transaction that its key still exists. */
  get presence() {
    return { key: this.#key, target: "CREATE", create_revision: `${this.token}` };
  }

  /**
   * Runs a transaction that may be repeated. Returns whether the lock was held and the conditions were met.
   * @param {object[]} conditions
   * @param {object[]} success
   */
  async ifHeld(conditions, success) {
    const compare = [this.presence, ...conditions];
    return (await this.#queues.cluster.call("/v3/kv/txn", { compare, success })).succeeded ?? false;
  }

  /** Deletes the key and its lease. If no member answers, both end within a TTL. */
  async leave() {
    this.#queues.unanswered.delete(this);
    this.#queues.attempts.delete(this.#attempt);
    this.lease.end(RELEASED);
    if (!this.#attempt || this.state === "NOT_ACQUIRED") return;
    // Without the token, which may be of another incarnation, this also covers an acquire that is on its way.
    const request = { key: this.#key, attempt: this.#attempt };
    const [{ cluster, batches }, { id, ttl }] = [this.#queues, this.lease];
    this.#queues.rememberEnded(id);
    for (let failures = 0, deadline = clock() + ttl; clock() < deadline; await cluster.members.pause(failures++)) {
      const answer = await batches
        .send({ kind: "release", body: () => (clock() < deadline ? request : null) })
        .catch((error) => error);
      if (!(answer instanceof Unavailable)) break;
    }
    // A restored key has no attempt, so the release does not match it.
    if (cluster.members.incarnation !== this.#firstIncarnation) await this.#queues.revoke([id]);
  }
}

module.exports = { Queues, Entry };
