// What the features of `bench wide` share.
export const PREFIX = "services/wide/";
export const SERVICE = "wide";
export const KEY = "wide-key";
export const NAME = "wide-lock";
export const TTL = 60;
export const REST_TTL = 6;

/** Signals that the measured release lacks a call. */
export class MissingCall extends Error {}

/** Waits for all calls, and then fails if any has failed. */
export async function atOnce(calls) {
  const failures = (await Promise.allSettled(calls)).filter(({ status }) => status === "rejected");
  if (failures.length > 0) {
    throw new Error(`${failures.length} of ${calls.length} calls failed: ${failures[0].reason}`);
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
    for (const opened of this.#owned) {
      await (opened.release ? opened.release() : opened.close());
    }
  }
}
