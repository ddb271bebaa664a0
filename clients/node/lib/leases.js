// Renews leases, and computes their state from the local clock.
"use strict";
const { Attempts, SILENCE_SECONDS } = require("./attempts.js");
const { Refused, warn } = require("./errors.js");
const { crypto } = require("./node.js");
const { clock, Signal } = require("./time.js");

/**
 * @typedef {import("./lease-slots.js").Slot} Slot
 * @typedef {{ttl: number, leases: Set<Lease>, due: number, changed: Signal}} Group leases of similar TTLs, which are
 *   renewed in one request and as often as the shortest needs it
 */

// Reasons for the end of a lease.
const RELEASED = "it was released";
const CLOSED = "the client is closed";
const ENDED = "its lease has ended";

const BATCH_MAX = 4096;

/** @type {Map<bigint, Lease>} the leases that the clients of this process renew */
const running = new Map();

/**
 * Returns whether the cluster has refused a write because its lease has ended.
 * @param {unknown} error
 */
const isLeaseMissing = (error) => error instanceof Refused && error.message.includes("lease not found");

// Random numbers are drawn together, since each draw has a fixed cost.
const randomNumbers = new BigUint64Array(256);
let unusedNumbers = 0;

/** Returns a positive number of 63 bits. */
function randomId() {
  if (!unusedNumbers) unusedNumbers = crypto.randomFillSync(randomNumbers).length;
  const number = /** @type {bigint} */ (randomNumbers[--unusedNumbers]);
  return (number >> 1n) | 1n;
}

/** Tracks one lease. The program's thread and the standby thread each track a held lock, and share their progress. */
class Lease {
  isGranted = false;
  /** If it is set, only renewals in this incarnation count. */
  incarnation = "";
  loss = "";
  /** From this time on, it counts as lost, and is no longer renewed. */
  maxHoldEnd = Infinity;
  changed = new Signal();
  /** @type {Group | undefined} */
  #group;
  // The TTL counts from when the last acknowledged request was sent, since the cluster counts from a later time.
  #sent = Infinity;
  #wasOverdue = false;
  #ownRisks = 0;
  #peerRisks = 0;
  /** @type {{slot: Slot, granted?: () => void, ended?: () => void} | undefined} */
  #shared;

  /** @param {number} ttl */
  constructor(ttl, id = randomId()) {
    this.ttl = ttl;
    this.id = id;
  }

  /** How many times at risk have ended, by a renewal or with the lease. */
  get risks() {
    return this.#ownRisks + this.#peerRisks;
  }

  /**
   * Begins to count and to renew. Call it before each request that may grant the lease.
   * @param {Leases} leases
   */
  start(leases, sent = clock()) {
    if (!this.#group) [this.#sent, this.#group] = [sent, leases.add(this, sent + this.ttl / 3)];
    running.set(this.id, this);
    return this;
  }

  /**
   * Shares its progress with the standby thread until it ends.
   * @param {Slot} slot
   * @param {{granted: () => void, ended: () => void}} listeners
   */
  share(slot, listeners) {
    this.#shared = { slot, ...listeners };
    this.#publish();
  }

  /**
   * Continues the renewals of the program's thread. Returns false if the slot no longer describes this lease.
   * @param {Slot} slot
   * @param {Leases} leases
   * @param {string} incarnation
   */
  resume(slot, leases, incarnation) {
    const [peer, own] = [slot.readProgress(this.id, "peer"), slot.readProgress(this.id, "own")];
    if (!peer || own?.hasEnded) return false;
    this.#shared = { slot };
    this.#ownRisks = own?.risks ?? 0;
    this.start(leases, Math.max(peer.sent, own?.sent ?? 0)).granted(this.ttl, incarnation);
    return true;
  }

  #publish(hasEnded = false) {
    this.#shared?.slot.writeProgress(this.id, { sent: this.#sent, risks: this.#ownRisks, hasEnded });
  }

  #readPeer() {
    const peer = this.#shared?.slot.readProgress(this.id, "peer");
    if (!peer) return undefined;
    // A renewal that was just in time for the other thread must not undo a risk that this one has reported.
    if (peer.sent > this.#sent && this.#wasOverdue) this.#ownRisks++;
    if (peer.sent > this.#sent) [this.#sent, this.#wasOverdue] = [peer.sent, false];
    this.#peerRisks = peer.risks;
    return peer;
  }

  /**
   * Asks the cluster for a lease that no acquire grants. The caller has a turn.
   * @param {import("./cluster.js").Cluster} cluster
   * @param {number} [seconds]
   * @param {string} [label] is added to the labels of the client
   */
  async grant(cluster, seconds, label) {
    const request = { ID: `${this.id}`, TTL: this.ttl };
    const answer = await cluster.request("/v3/lease/grant", request, seconds, label).catch((error) => {
      // An earlier attempt has granted it.
      if (!String(error).includes("lease already exists")) throw error;
    });
    this.granted(Number(answer?.TTL ?? 0));
  }

  get #lifetime() {
    // The margin covers a clock that is slower than the cluster's.
    return this.ttl - Math.max(0.03, this.ttl / 100);
  }

  /**
   * Reads the clock. A lease that was lost once stays lost.
   * @returns {import("../index.js").State}
   */
  state() {
    const now = clock();
    if (this.#readPeer()?.hasEnded) this.end(ENDED);
    if (now >= this.maxHoldEnd && !this.loss) this.end("it was held for longer than maxHold");
    if (now - this.#sent >= this.#lifetime && !this.loss) this.end("its lease was not renewed in time");
    this.#wasOverdue = this.#isOverdue(now);
    return this.loss ? "lost" : this.#wasOverdue ? "at_risk" : "alive";
  }

  #isOverdue(now = clock()) {
    return now - this.#sent >= (this.ttl * 2) / 3;
  }

  /** Waits for a notification, or until the state changes with time. */
  async wait(seconds = Infinity) {
    const ageAtChange = this.state() === "alive" ? (this.ttl * 2) / 3 : this.#lifetime;
    const change = Math.min(this.#sent + ageAtChange, this.maxHoldEnd);
    if (!this.loss) await this.changed.wait(Math.min(seconds, change - clock()));
  }

  /**
   * Notes that the lease exists. The cluster may have raised its TTL.
   * @param {number} ttl
   */
  granted(ttl, incarnation = "") {
    if (
      this.#group &&
      (clock() - this.#sent > this.ttl / 3 || (this.incarnation && this.incarnation !== incarnation))
    ) {
      this.#group.due = Math.min(this.#group.due, clock() + 0.1);
      this.#group.changed.notify();
    }
    [this.isGranted, this.ttl, this.incarnation] = [true, ttl || this.ttl, incarnation];
    this.#shared?.granted?.();
  }

  /**
   * @param {number} sent
   * @param {string} incarnation
   */
  renewed(sent, incarnation) {
    if (this.state() === "lost" || (this.incarnation && this.incarnation !== incarnation)) return;
    if (this.#wasOverdue) this.#ownRisks++;
    [this.#sent, this.#wasOverdue] = [Math.max(this.#sent, sent), false];
    this.#publish();
    this.changed.notify();
  }

  /**
   * Stops the renewals.
   * @param {string} loss
   */
  end(loss) {
    this.#readPeer();
    if (loss === ENDED) this.#publish(true);
    if (!this.loss && this.#isOverdue()) this.#ownRisks++;
    this.#shared?.ended?.();
    this.#shared = undefined;
    this.loss ||= loss;
    running.delete(this.id);
    this.#group?.leases.delete(this);
    this.changed.notify();
  }
}

class Leases {
  #cluster;
  /** @type {Set<Group>} */
  #groups = new Set();

  /** @param {import("./cluster.js").Cluster} cluster */
  constructor(cluster) {
    this.#cluster = cluster;
    cluster.login.hasLiveLeases = () =>
      [...this.#groups].some(({ leases }) => [...leases].some((it) => it.isGranted && it.state() !== "lost"));
  }

  /**
   * @param {Lease} lease
   * @param {number} due the time of its first renewal
   */
  add(lease, due) {
    const { ttl } = lease;
    const similar = [...this.#groups].find(
      (it) => Math.clz32(it.ttl) === Math.clz32(ttl) && it.leases.size < BATCH_MAX,
    );
    const group = similar ?? { ttl, leases: new Set(), due: Infinity, changed: new Signal() };
    group.ttl = Math.min(group.ttl, ttl);
    group.due = Math.min(group.due, due);
    group.leases.add(lease);
    if (!similar) void this.#keep(group);
    return group;
  }

  close() {
    for (const group of this.#groups) {
      for (const lease of group.leases) lease.end(CLOSED);
      group.changed.notify();
    }
  }

  /** @param {Group} group */
  async #keep(group) {
    const { members } = this.#cluster;
    const attempts = new Attempts(members);
    this.#groups.add(group);
    /** @type {Lease[]} */
    let undecided = [];
    for (let failures = 0; group.leases.size;) {
      if (clock() >= group.due) [group.due, undecided] = [clock() + group.ttl / 3, [...group.leases]];
      if (!undecided.length) {
        // Timers stand still while the machine is suspended.
        await group.changed.wait(Math.min(group.due - clock(), 0.5));
        continue;
      }
      // Leaves time to ask three members before a lease is at risk.
      const patience = Math.min(Math.max(0.25, group.ttl / 9), SILENCE_SECONDS);
      const due = () => (clock() >= group.due ? [...group.leases] : undecided);
      try {
        undecided = await attempts.firstAnswer(
          async (target) => (group.leases.size ? this.#renew(due(), target) : []),
          { patience },
        );
        failures = 0;
        if (undecided.length) await members.pause();
      } catch (error) {
        if (!failures++ && error instanceof Refused && group.leases.size) {
          warn(`the cluster refuses renewals: ${error.message}`);
        }
        group.due = 0;
        await members.pause();
      }
    }
    attempts.close();
    this.#groups.delete(group);
  }

  /**
   * Returns the leases that need another attempt.
   * @param {Lease[]} batch
   * @param {import("./http.js").Target} target
   */
  async #renew(batch, target) {
    const leases = batch.filter((lease) => lease.state() !== "lost");
    // After the machine was suspended, the leases' own timers fire late.
    for (const lease of leases) if (lease.state() === "at_risk") lease.changed.notify();
    const granted = new Set(leases.filter((lease) => lease.isGranted));
    const request = { lease_ids: leases.map((lease) => `${lease.id}`) };
    const [cluster, { incarnation }, sent] = [this.#cluster, this.#cluster.members, clock()];
    const answer = await cluster.send(cluster.renewals, target, "/leasehold/v1/renewals", request);
    const [missing, undecided] = [new Set(answer.not_found), new Set(answer.undecided)];
    for (const lease of leases) {
      const id = `${lease.id}`;
      if (missing.has(id) && granted.has(lease)) lease.end(ENDED);
      else if (!missing.has(id) && !undecided.has(id)) lease.renewed(sent, incarnation);
    }
    return leases.filter((lease) => undecided.has(`${lease.id}`));
  }
}

module.exports = { CLOSED, RELEASED, running, isLeaseMissing, randomId, Lease, Leases };
