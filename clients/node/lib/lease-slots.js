// Shares the state of held leases between the program's thread and the standby thread, without a message or a lock.
// Each field has one writer. The clocks of both threads agree within 10 ms, which a lease's margin covers.
"use strict";

/**
 * @typedef {{id: bigint, client: number, incarnation: number, ttl: number, end: number}} Terms what the standby needs
 *   to renew a lease: the numbers of its client and incarnation, and the time at which its maximum hold ends
 * @typedef {{sent: number, risks: number, hasEnded: boolean}} Progress what one thread knows of a lease
 */

// The positions of two shared counters: the beats of the program's event loop, and the slots in use.
const [BEATS, USED_SLOTS] = [0, 1];

const SLOTS_IN_BLOCK = 512;

// A slot has the terms, and the progress of each thread. Each part begins with the ID of the lease that it describes.
const [TERMS, PROGRAM, STANDBY, SLOT_LENGTH] = [0, 5, 9, 13];

// Numbers are stored as whole millionths, up to a time that no process reaches.
const [SCALE, NUMBER_MAX] = [1e6, 1e12];

/** Gives one thread its view of one slot. */
class Slot {
  #cells;
  #own;
  #peer;

  /**
   * @param {BigInt64Array} cells
   * @param {"program" | "standby"} thread
   */
  constructor(cells, thread) {
    this.#cells = cells;
    this.#own = thread === "program" ? PROGRAM : STANDBY;
    this.#peer = thread === "program" ? STANDBY : PROGRAM;
  }

  /** @returns {Terms | undefined} none if the slot is free, or is being written */
  readTerms() {
    const id = Atomics.load(this.#cells, TERMS);
    const [client, incarnation = 0, ttl = 0, end = 0] = (id && this.#read(TERMS, id, 4)) || [];
    return client === undefined ? undefined : { id, client, incarnation, ttl, end };
  }

  /** @param {Terms} terms */
  writeTerms({ id, client, incarnation, ttl, end }) {
    this.#write(TERMS, id, [client, incarnation, ttl, end]);
  }

  free() {
    Atomics.store(this.#cells, TERMS, 0n);
  }

  /**
   * @param {bigint} id
   * @param {"own" | "peer"} whose
   * @returns {Progress | undefined}
   */
  readProgress(id, whose) {
    const [sent, risks = 0, hasEnded] = this.#read(whose === "own" ? this.#own : this.#peer, id, 3) ?? [];
    return sent === undefined ? undefined : { sent, risks, hasEnded: Boolean(hasEnded) };
  }

  /**
   * @param {bigint} id
   * @param {Progress} progress
   */
  writeProgress(id, { sent, risks, hasEnded }) {
    this.#write(this.#own, id, [sent, risks, Number(hasEnded)]);
  }

  /**
   * Returns the numbers of a part, unless the part has described another lease meanwhile.
   * @param {number} part
   * @param {bigint} id
   * @param {number} count
   */
  #read(part, id, count) {
    if (Atomics.load(this.#cells, part) !== id) return undefined;
    const numbers = Array.from({ length: count }, (_, i) => Number(Atomics.load(this.#cells, part + 1 + i)) / SCALE);
    return Atomics.load(this.#cells, part) === id ? numbers : undefined;
  }

  /**
   * Writes in the reverse order of a read, so that a reader that sees a renewal also sees the risk before it.
   * @param {number} part
   * @param {bigint} id
   * @param {number[]} numbers
   */
  #write(part, id, numbers) {
    if (Atomics.load(this.#cells, part) !== id) Atomics.store(this.#cells, part, 0n);
    for (const [i, number] of [...numbers.entries()].reverse())
      Atomics.store(this.#cells, part + 1 + i, BigInt(Math.floor(Math.min(number, NUMBER_MAX) * SCALE)));
    Atomics.store(this.#cells, part, id);
  }
}

const newBlock = () => new SharedArrayBuffer(SLOTS_IN_BLOCK * SLOT_LENGTH * BigInt64Array.BYTES_PER_ELEMENT);

/**
 * @param {SharedArrayBuffer} block
 * @param {"program" | "standby"} thread
 */
function slotsOf(block, thread) {
  const cells = new BigInt64Array(block);
  const cellsOf = (index = 0) => cells.subarray(index * SLOT_LENGTH, (index + 1) * SLOT_LENGTH);
  return Array.from({ length: SLOTS_IN_BLOCK }, (_, index) => new Slot(cellsOf(index), thread));
}

module.exports = { BEATS, USED_SLOTS, Slot, newBlock, slotsOf };
