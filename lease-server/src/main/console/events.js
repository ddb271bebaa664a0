// The events page: shows events live.

import { resumed } from "./api.js";
import { h, show } from "./dom.js";
import { requestDetails } from "./handover.js";
import { addressOf } from "./holds.js";
import { leaseId, readable, time, visible } from "./text.js";

const SHOWN = 200;
const CLUSTER = ["LEADER_CHANGED", "MEMBER_CHANGED", "MEMBER_LEFT", "RESTORED_CLUSTER"];
const TYPES = {
  locks: ["ACQUIRED", "HANDED_OVER", "RELEASED", "HAND_OVER_REQUESTED", "HAND_OVER_OVERDUE", ...CLUSTER],
  trouble: ["LEASE_AT_RISK", "LEASE_EXPIRED", "HAND_OVER_OVERDUE", ...CLUSTER],
  all: [],
};

export function open(root, argument, options, app) {
  const chosen = Object.hasOwn(TYPES, options.get("show")) ? options.get("show") : "locks";
  const list = h("ol", { class: "events", "aria-label": "Events, the newest first" });
  const pause = h("button", { onclick: toggle }, "Pause");
  let events = [];
  let shown = null;
  let received = 0;
  let isPaused = false;

  /** When the stream last sent a message, and that time for the events on display. */
  let heardAt = null;
  let asOf = null;

  function toggle() {
    isPaused = !isPaused;
    show(pause, isPaused ? "Resume" : "Pause");
    app.refresh();
  }

  function happened(message) {
    const added = [...(message.missed ? [{ isGap: true }] : []), ...(message.events ?? [])];
    page.events = resumed(page.events, message);
    heardAt = Date.now();
    if (added.length > 0) {
      events = [...added.map((event) => ({ ...event, key: received++ })).reverse(), ...events].slice(0, SHOWN);
    }
  }

  function refresh() {
    if (!isPaused && heardAt !== null) {
      if (shown !== events) {
        show(list, events.length > 0 ? events.map(line) : h("li", { class: "quiet" }, "No events yet. New ones appear here as they happen."));
      }
      [shown, asOf] = [events, heardAt];
    }
    return { asOf, isPaused };
  }

  const link = (key, text) => h("a", { href: `#/events?show=${key}`, "aria-current": key === chosen ? "true" : null }, text);
  root.append(
    h("h1", {}, "Events"),
    h("p", { class: "tabs" }, link("locks", "Locks and elections"), link("trouble", "Trouble"), link("all", "Everything"), pause),
    list);
  const page = { title: "Events", refresh, happened, events: { types: TYPES[chosen], last: SHOWN, progress_notify: true } };
  return page;
}

function line(event) {
  if (event.isGap) {
    return h("li", { class: "quiet" }, "Earlier events are no longer available.");
  }
  const [mark, words] = sentence(event);
  return h("li", { "data-key": event.key },
    h("time", { datetime: new Date(Number(event.millis)).toISOString() }, time(event.millis)),
    " ",
    h("span", { class: `mark ${mark}`, "aria-hidden": "true" }),
    h("span", {}, words));
}

/** Returns the CSS class of an event's marker, and the event's description. */
function sentence(event) {
  const hold = event.hold ?? {};
  const who = (held) => h("b", {}, visible(held?.display_name ?? "somebody"));
  const name = h("a", { href: addressOf(event.name, event.hold ?? event.former) }, readable(event.name));
  const lease = h("a", { href: `#/name/${leaseId(hold.lease_id)}` }, "lease");
  const by = [event.by_user, event.by_address].filter(Boolean).join(" from ");
  const isLost = event.cause === "EXPIRED";
  const mark = isLost ? "late" : event.cause === "OVERWRITTEN" ? "taken" : "own";
  const expired = (held) => (held?.missed_hand_over ? " expired, because it missed the deadline of a hand-over" : " expired");
  const end = isLost ? ["the lease of ", who(event.former), expired(event.former)] : [who(event.former), " no longer holds it"];
  switch (event.type) {
    case "ACQUIRED":
      return ["good", [who(hold), " acquired ", name]];
    case "HANDED_OVER":
      return [mark, [name, " passed to ", who(hold), ": ", ...end]];
    case "RELEASED":
      return [mark, [name, " is free: ", ...end]];
    case "HAND_OVER_REQUESTED":
      return ["taken", [who(hold), " was asked to hand over ", name, requestDetails(hold.hand_over)]];
    case "HAND_OVER_OVERDUE":
      return ["late", [who(hold), " did not hand over ", name, " in time, so the cluster withholds the renewals of its ", lease]];
    case "LEASE_GRANTED":
      return ["own", [who(hold), " was granted a ", lease]];
    case "LEASE_AT_RISK":
      return ["late", [who(hold), " has less than a third of the TTL left on its ", lease]];
    case "LEASE_EXPIRED":
      return ["late", ["The ", lease, " of ", who(hold), expired(hold)]];
    case "LEASE_REVOKED":
      return ["own", ["The ", lease, " of ", who(hold), " was revoked", by && ` by ${visible(by)}`]];
    case "LEADER_CHANGED":
      return ["taken", [h("b", {}, visible(event.member)), ` became the cluster’s leader in term ${event.term}`]];
    case "MEMBER_CHANGED":
      return ["good", [h("b", {}, visible(event.member)), " joined the cluster or changed its address"]];
    case "MEMBER_LEFT":
      return ["taken", [h("b", {}, visible(event.member)), " left the cluster"]];
    case "RESTORED_CLUSTER":
      return ["late", ["The cluster was restored from a backup"]];
    default:
      return ["own", [visible(event.type ?? "")]];
  }
}
