// Asks the holder of a lock or leadership to hand over, and describes such requests.

import { call } from "./api.js";
import { confirm } from "./confirm.js";
import { h } from "./dom.js";
import { count, duration, leaseId, readable, visible } from "./text.js";

/** Returns the rest of a sentence that begins with "… was asked to hand over". */
export function requestDetails(request = {}, waiters = []) {
  const next = waiters.find((waiter) => waiter.key === request.to);
  return [
    request.to && ` to ${next ? visible(next.display_name) : readable(request.to)}`,
    request.within_millis && ` within ${duration(Number(request.within_millis))}`,
    request.by && `, by ${visible(request.by)}`,
    request.reason && `: ${visible(request.reason)}`,
  ].filter(Boolean).join("");
}

/**
 * Opens the dialog. The request names the fencing token, so the next holder is never affected.
 *
 * @param lease the WhyResponse for the holder's lease
 * @param done called when the request is recorded
 */
export function askToHandOver(name, hold, waiters, lease, done) {
  const holder = visible(hold.display_name);
  const keys = lease.holds ?? [];
  const atStake = h("div", { class: "warning", hidden: true },
    `If ${holder} has not released by then, its lease is no longer renewed, and expires with all its locks and keys:`,
    h("ul", {}, keys.map(({ key }) => h("li", {}, h("code", {}, readable(key))))),
    lease.count > keys.length && `and ${count(lease.count - keys.length, "other")}`,
    lease.is_partial && " This list may be incomplete.");
  const reason = h("input", { id: "reason", autocomplete: "off" });
  const to = h("select", { id: "to" },
    h("option", { value: "" }, "the next in the queue"),
    waiters.map((waiter) => h("option", { value: leaseId(waiter.lease_id) }, visible(waiter.display_name))));
  const within = h("input", { id: "within", type: "number", min: 1, oninput: () => (atStake.hidden = within.value === "") });
  confirm({
    title: `Hand over ${visible(name)}?`,
    text: `This asks ${holder} to finish its step and release. Its key is not deleted.`,
    fields: [h("label", {}, "Reason", reason), h("label", {}, "To", to), h("label", {}, "Deadline in seconds, if any", within), atStake],
    word: visible(name),
    action: "Hand over",
    run: async () => {
      const key = atob(hold.key);
      const answer = await call("/leasehold/v1/locks/hand-over", {
        name: btoa(key.slice(0, key.lastIndexOf("/"))),
        token: hold.fencing_token,
        reason: reason.value,
        to: to.value,
        within_millis: within.value * 1000,
      });
      done();
      return answer.is_told
        ? `${holder} was asked to hand over ${visible(name)}.`
        : `The request for ${visible(name)} is recorded, but ${holder} cannot be told: it uses etcd’s client, or a call without a stream.`;
    },
  });
}
