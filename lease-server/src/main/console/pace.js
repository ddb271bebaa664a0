// Limits how often a page polls the member.

const REST_MILLIS_MIN = 1000;
const REST_MILLIS_MAX = 5000;

/** The pause as a multiple of the response time, so that a page with costly requests asks less often. */
const REST_PER_ANSWER = 9;

/**
 * Returns two functions that run an action, never concurrently: now() for user actions, and later() for background
 * refreshes, which wait until the pause has passed.
 */
export function paced(action) {
  let isRunning = false;
  let isWantedNow = false;
  let isWantedLater = false;
  let previousMillis = 0;
  let restsUntil = 0;
  let timer;

  async function now() {
    if (isRunning) {
      isWantedNow = true;
      return;
    }
    clearTimeout(timer);
    isRunning = true;
    isWantedNow = false;
    isWantedLater = false;
    const begun = performance.now();
    await action();
    const ended = performance.now();
    // A single slow response means that the member stalled, not that the request is costly.
    const cost = Math.min(previousMillis, ended - begun);
    previousMillis = ended - begun;
    restsUntil = ended + Math.min(REST_MILLIS_MAX, Math.max(REST_MILLIS_MIN, REST_PER_ANSWER * cost));
    isRunning = false;
    if (isWantedNow) {
      now();
    } else if (isWantedLater) {
      later();
    }
  }

  function later() {
    isWantedLater = true;
    if (!isRunning) {
      clearTimeout(timer);
      timer = setTimeout(now, restsUntil - performance.now());
    }
  }

  return { now, later };
}
