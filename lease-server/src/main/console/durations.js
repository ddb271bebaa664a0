// Builds durations that keep running between responses.

import { h } from "./dom.js";
import { now, runningDuration } from "./text.js";

/** Shows the time that has passed since a time of the member's clock. */
export function since(millis) {
  return advanced(h("span", { "data-since": millis }));
}

export function ago(millis) {
  return [since(millis), " ago"];
}

/** Shows the time that is left of a remaining time. */
export function countdown(remainingMillis) {
  return advanced(h("span", { "data-until": now() + Number(remainingMillis ?? 0) }));
}

export function advanceDurations(container) {
  container.querySelectorAll("[data-since], [data-until]").forEach(advanced);
}

function advanced(element) {
  const { since, until } = element.dataset;
  const text = runningDuration(until === undefined ? now() - Number(since) : Number(until) - now());
  if (element.textContent !== text) {
    element.textContent = text;
  }
  return element;
}
