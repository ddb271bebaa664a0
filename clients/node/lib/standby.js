// Hands held locks to the standby thread, which renews them while the program blocks its event loop.
"use strict";
const { textOf, warn } = require("./errors.js");
const { BEATS, newBlock, slotsOf, USED_SLOTS } = require("./lease-slots.js");
const { workerThreads } = require("./node.js");
const { sleep } = require("./time.js");

/**
 * @typedef {import("./lease-slots.js").Slot} Slot
 * @typedef {object} Contact tells the standby how to renew the leases of one client
 * @property {ReturnType<import("./settings.js").Settings["toArguments"]>} settings
 * @property {import("./members.js").Route} route
 * @property {import("./login.js").Grant | undefined} grant the result of the last login
 * @property {number} incarnation the number of the route's incarnation
 * @property {number} end the time at which the renewals of a closed client end
 * @typedef {{block: SharedArrayBuffer} | {client: number, contact: Contact | undefined}} Message
 */

// How often the event loop shows that it runs, while a lock is held.
const BEAT_SECONDS = 0.1;

/** Runs the one worker of all clients, from the first lock until the last of those clients is closed. */
class Thread {
  /** @type {Set<Standby>} */
  clients = new Set();
  /** @type {import("node:worker_threads").Worker | undefined} */
  #worker;
  #counters = new Int32Array(new SharedArrayBuffer(2 * Int32Array.BYTES_PER_ELEMENT));
  /** @type {Slot[]} */
  #freeSlots = [];
  #isBeating = false;

  constructor() {
    /** @param {unknown} error */
    const report = (error) => warn(`locks are not renewed while the event loop is blocked: ${textOf(error)}`);
    try {
      // The code is a string, since a bundle has no file for it. The program's loaders and agents stay out.
      this.#worker = new workerThreads.Worker(require("./standby-worker.generated.js"), {
        eval: true,
        execArgv: [],
        env: { ...process.env, NODE_OPTIONS: "" },
        workerData: this.#counters,
      });
      this.#worker.on("error", report).unref();
    } catch (error) {
      report(error);
    }
  }

  /** @param {Message} message */
  post(message) {
    this.#worker?.postMessage(message);
  }

  takeSlot() {
    if (!this.#freeSlots.length) {
      const block = newBlock();
      this.#freeSlots = slotsOf(block, "program");
      this.post({ block });
    }
    Atomics.add(this.#counters, USED_SLOTS, 1);
    if (!this.#isBeating) void this.#beat();
    return /** @type {Slot} */ (this.#freeSlots.pop());
  }

  /** @param {Slot} slot */
  freeSlot(slot) {
    slot.free();
    this.#freeSlots.push(slot);
    Atomics.sub(this.#counters, USED_SLOTS, 1);
  }

  async #beat() {
    for (this.#isBeating = true; Atomics.load(this.#counters, USED_SLOTS); await sleep(BEAT_SECONDS)) {
      Atomics.add(this.#counters, BEATS, 1);
      for (const client of this.clients) client.updateContact();
    }
    this.#isBeating = false;
  }

  close() {
    void this.#worker?.terminate();
  }
}

/** @type {Thread | undefined} */
let thread;
let lastClient = 0;

/** Connects one client to the standby thread. A lock costs it no message. */
class Standby {
  #number = ++lastClient;
  #cluster;
  /** @type {string[]} a slot names an incarnation by its position here */
  #incarnations = [];
  #end = Infinity;
  /** @type {unknown[]} what the last contact was made of */
  #posted = [];

  /** @param {import("./cluster.js").Cluster} cluster */
  constructor(cluster) {
    this.#cluster = cluster;
    cluster.login.onSuccess = () => this.updateContact();
  }

  /**
   * Lets the standby renew a lease until the lease ends.
   * @param {import("./leases.js").Lease} lease
   */
  cover(lease) {
    if (lease.loss) return;
    const own = (thread ??= new Thread());
    own.clients.add(this);
    const slot = own.takeSlot();
    const describe = () => {
      const { id, ttl, maxHoldEnd: end } = lease;
      this.updateContact();
      slot.writeTerms({ id, client: this.#number, incarnation: this.#numberOf(lease.incarnation), ttl, end });
    };
    lease.share(slot, { granted: describe, ended: () => own.freeSlot(slot) });
    describe();
  }

  /** @param {string} incarnation */
  #numberOf(incarnation) {
    if (!this.#incarnations.includes(incarnation)) this.#incarnations.push(incarnation);
    return this.#incarnations.indexOf(incarnation);
  }

  /** Passes on a change of the member, the incarnation or the login. */
  updateContact() {
    const { login, members, settings } = this.#cluster;
    const parts = [members.current, members.configured, members.incarnation, login.grant, this.#end];
    if (!thread?.clients.has(this) || parts.every((part, i) => part === this.#posted[i])) return;
    this.#posted = parts;
    const incarnation = this.#numberOf(members.incarnation);
    const contact = {
      settings: settings.toArguments(login.acceptedPassword),
      route: members.route,
      grant: login.grant,
      incarnation,
      end: this.#end,
    };
    thread.post({ client: this.#number, contact });
  }

  /** @param {number} time after which the standby renews nothing of this client */
  endAt(time) {
    this.#end = time;
    this.updateContact();
  }

  close() {
    if (!thread?.clients.delete(this)) return;
    thread.post({ client: this.#number, contact: undefined });
    if (thread.clients.size) return;
    thread.close();
    thread = undefined;
  }
}

module.exports = { Standby };
