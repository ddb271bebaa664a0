// Describes holds in the same words on all pages.

import { h } from "./dom.js";
import { joined, leaseId, now, readable, textOf } from "./text.js";

/** A lock whose first waiter has waited longer than this needs attention. */
const LONG_WAIT_MILLIS = 5 * 60_000;

export const KINDS = {
  LOCK: "lock",
  ELECTION: "election",
  SEMAPHORE: "semaphore",
  READ_WRITE_LOCK: "read-write lock",
  SERVICE: "service",
};

export const LOCK_KINDS = ["LOCK", "READ_WRITE_LOCK", "SEMAPHORE"];

/** The holder statuses that need attention. */
export const TROUBLES = {
  DISCONNECTED: { label: "disconnected", clause: "has disconnected" },
  UNRESPONSIVE: { label: "unresponsive", clause: "is not responding" },
  OVERDUE: { label: "renewal overdue", clause: "is overdue with its renewal" },
};

/** Returns the URL of a name's page. A name that is not UTF-8 is looked up by lease ID. */
export function addressOf(name, hold) {
  return `#/name/${encodeURIComponent(textOf(name) ?? leaseId(hold?.lease_id))}`;
}

export function leaseLink(hold) {
  return h("a", { class: "lease", href: `#/name/${leaseId(hold.lease_id)}` }, h("code", {}, leaseId(hold.lease_id)));
}

/** Returns whether this kind has one holder, followed by waiters. */
export function isQueue(kind) {
  return kind === "LOCK" || kind === "ELECTION";
}

/** Returns the first waiter of a group, if it is among the holds that were sent. */
export function firstWaiter(group) {
  return group.waiting > 0 ? group.holds[group.count - group.waiting] : undefined;
}

/** The standby candidates of an election are meant to wait. */
export function isLongWait(group) {
  const since = Number(firstWaiter(group)?.since_millis ?? 0);
  return group.kind !== "ELECTION" && since > 0 && now() - since > LONG_WAIT_MILLIS;
}

/** Returns a label for a holder's status if it needs attention. */
export function troubleLabel(status, prefix = "") {
  return status in TROUBLES && h("span", { class: "pill late" }, prefix, TROUBLES[status].label);
}

/** Returns a key's value, with an ellipsis if only its beginning was sent. */
export function valueOf(hold) {
  return readable(hold.value, hold.is_value_cut) + (hold.is_value_cut ? "…" : "");
}

/** Says what a lease is used for: "holds nightly and leads scheduler". */
export function holdings(lease) {
  const verbs = {
    ELECTION: ["leads", "is on standby for"],
    SERVICE: ["is registered under"],
    SEMAPHORE: ["holds or is waiting for"],
  };
  const links = new Map();
  for (const name of lease.names ?? []) {
    const verb = (verbs[name.kind] ?? ["holds", "is waiting for"])[name.is_waiting ? 1 : 0];
    links.set(verb, [...(links.get(verb) ?? []), h("a", { href: addressOf(name.name, lease) }, readable(name.name))]);
  }
  const parts = [...links].map(([verb, names]) => [`${verb} `, ...joined(names)]);
  return [...joined(parts), lease.more_names && ", among others"];
}
