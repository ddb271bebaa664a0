// Renews held locks while the program's event loop is blocked. It is the main module of the standby thread, which
// runs the bundle standby-worker.generated.js. After a change of this file or what it requires: npm run generate
"use strict";
const { Cluster } = require("./cluster.js");
const { BEATS, slotsOf, USED_SLOTS } = require("./lease-slots.js");
const { Lease, Leases } = require("./leases.js");
const { fs, workerThreads } = require("./node.js");
const { Settings } = require("./settings.js");
const { clock, sleep } = require("./time.js");

/**
 * @typedef {import("./lease-slots.js").Slot} Slot
 * @typedef {import("./lease-slots.js").Terms} Terms
 * @typedef {import("./standby.js").Contact} Contact
 */

const [POLL_SECONDS, RETRY_SECONDS] = [0.1, 1];

// The event loop counts as blocked after this many polls without a beat. Unlike seconds, polls do not pass in a pause
// of the whole process.
const BLOCKED_POLLS = 3;

// The standby stops after this many polls in which the event loop was not blocked.
const RECOVERED_POLLS = 20;

// The standby steps in at this share of the TTL. A renewal is due at a third, and the risk begins at two thirds.
const OVERDUE_SHARE = 0.4;

/** @param {string | Error} text */
function log(text) {
  try {
    // A worker's own output passes through the blocked event loop.
    fs.writeSync(2, `(node:${process.pid}) LeaseholdWarning: ${text}\n`);
  } catch {
    // A full or closed pipe must not end the renewals.
  }
}

/** Renews the leases of one client during one blockage, on connections of its own. */
class Takeover {
  #cluster;
  #leases;
  /** @type {Map<Slot, Lease>} */
  #adopted = new Map();

  /** @param {Contact} contact */
  constructor({ settings, route, grant }) {
    this.#cluster = new Cluster(new Settings(...settings));
    this.#cluster.members.follow(route);
    this.#cluster.login.grant = grant;
    this.#leases = new Leases(this.#cluster);
    this.incarnation = route.incarnation;
  }

  /**
   * Starts to renew leases, and stops for all others.
   * @param {Map<Slot, Terms>} held
   */
  update(held) {
    for (const [slot, lease] of this.#adopted) {
      if (held.get(slot)?.id === lease.id) continue;
      lease.end("the program has ended it");
      this.#adopted.delete(slot);
    }
    for (const [slot, { id, ttl, end }] of held) {
      if (this.#adopted.has(slot)) continue;
      const lease = new Lease(ttl, id);
      lease.maxHoldEnd = end;
      if (lease.resume(slot, this.#leases, this.incarnation)) this.#adopted.set(slot, lease);
    }
  }

  close() {
    this.#leases.close();
    this.#cluster.close();
  }
}

/** @type {Slot[]} */
const slots = [];
/** @type {Map<number, Contact>} */
const contacts = new Map();
/** @type {Map<number, Takeover>} */
const takeovers = new Map();

/** @param {import("./standby.js").Message} message */
function receive(message) {
  if ("block" in message) return void slots.push(...slotsOf(message.block, "standby"));
  const { client, contact } = message;
  // A takeover cannot change its password, so the next one starts with that of the program's new login.
  const hasLoggedIn = contacts.get(client)?.grant?.token !== contact?.grant?.token;
  if (contact) contacts.set(client, contact);
  else contacts.delete(client);
  if (hasLoggedIn || takeovers.get(client)?.incarnation !== contact?.route.incarnation) endTakeover(client);
}

/** @param {number} client */
function endTakeover(client) {
  takeovers.get(client)?.close();
  takeovers.delete(client);
}

/** Returns the leases that may be renewed, by their client. */
function readSlots() {
  /** @type {Map<number, Map<Slot, Terms>>} */
  const byClient = new Map();
  const now = clock();
  for (const slot of slots) {
    const terms = slot.readTerms();
    const contact = terms && contacts.get(terms.client);
    if (!contact || terms.incarnation !== contact.incarnation || now >= Math.min(terms.end, contact.end)) continue;
    byClient.set(terms.client, (byClient.get(terms.client) ?? new Map()).set(slot, terms));
  }
  return byClient;
}

/** @param {[Slot, Terms]} lease */
function isOverdue([slot, { id, ttl }]) {
  const sent = Math.max(slot.readProgress(id, "own")?.sent ?? 0, slot.readProgress(id, "peer")?.sent ?? 0);
  const age = clock() - sent;
  return age >= ttl * OVERDUE_SHARE && age < ttl;
}

/** @param {number} missedBeats */
function takeOver(missedBeats) {
  const byClient = readSlots();
  for (const [client, contact] of contacts) {
    const held = byClient.get(client) ?? new Map();
    if (missedBeats >= BLOCKED_POLLS && !takeovers.has(client) && [...held].some(isOverdue)) {
      takeovers.set(client, new Takeover(contact));
      const seconds = (missedBeats * POLL_SECONDS).toFixed(1);
      log(
        `the event loop has been blocked for ${seconds} s; a worker thread renews the held locks until it runs again`,
      );
    }
    takeovers.get(client)?.update(held);
  }
}

/** @param {Int32Array} counters */
async function monitor(counters) {
  for (let [last, missedBeats, recovered] = [0, 0, 0]; ; await sleep(POLL_SECONDS)) {
    const beat = Atomics.load(counters, BEATS);
    [last, missedBeats] = [beat, beat === last && Atomics.load(counters, USED_SLOTS) ? missedBeats + 1 : 0];
    recovered = missedBeats >= BLOCKED_POLLS ? 0 : recovered + 1;
    if (recovered >= RECOVERED_POLLS) [...takeovers.keys()].forEach(endTakeover);
    try {
      if (!recovered || takeovers.size) takeOver(missedBeats);
    } catch (error) {
      // A certificate file may be in the middle of its replacement.
      log(`the worker thread cannot renew yet: ${error}`);
      await sleep(RETRY_SECONDS);
    }
  }
}

process.emitWarning = log;
workerThreads.parentPort?.on("message", receive);
void monitor(workerThreads.workerData);
