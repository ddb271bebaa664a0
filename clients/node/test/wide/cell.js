// What the features of `bench wide` share.
export const PREFIX = "services/wide/";
export const SERVICE = "wide";
export const KEY = "wide-key";
export const NAME = "wide-lock";
export const TTL = 60;
export const REST_TTL = 6;
const BATCH = 50;

/** Signals that the measured release lacks a call. */
export class MissingCall extends Error {}

/** Waits for all calls, and then fails if any has failed. */
export async function atOnce(calls) {
  const failures = (await Promise.allSettled(calls)).filter(({ status }) => status === "rejected");
  if (failures.length > 0) {
    throw new Error(`${failures.length} of ${calls.length} calls failed: ${failures[0].reason}`);
  }
}

/** Makes a call for each item, with few enough in flight that none times out. */
export async function inBatches(items, call) {
  for (let first = 0; first < items.length; first += BATCH) {
    await atOnce(items.slice(first, first + BATCH).map(call));
  }
}

/** Takes a lock or lease, and releases it. */
export async function take(opening) {
  await (await opening).release();
}

/** Holds the input's size, what must be closed afterwards, and a total that the operation may add to. */
export class Cell {
  total = 0;
  #owned = [];

  constructor(size) {
    this.size = size;
    this.value = "v".repeat(size);
    this.names = Array.from({ length: size }, (_, i) => `${NAME}-${i}`);
  }

  async own(opening) {
    const opened = await opening;
    this.#owned.push(opened);
    return opened;
  }

  async close() {
    await inBatches(this.#owned, (opened) => (opened.release ? opened.release() : opened.close()));
  }
}
