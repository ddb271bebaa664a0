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
const TROUBLES = {
  DISCONNECTED: { label: "disconnected", clause: "has disconnected" },
  UNRESPONSIVE: { label: "unresponsive", clause: "is not responding" },
  OVERDUE: { label: "renewal overdue", clause: "is overdue with its renewal" },
};

const MISSED_HAND_OVER = { label: "missed hand-over", clause: "has missed the deadline of a hand-over, so its renewals are withheld" };

/** Returns the URL of a subject's page, without the options that are empty. */
export function pageOf(subject, options = {}) {
  return withOptions(`#/name/${encodeURIComponent(subject)}`, options);
}

export function withOptions(address, options) {
  const query = new URLSearchParams(Object.entries(options).filter(([, value]) => value));
  return query.size > 0 ? `${address}?${query}` : address;
}

/** Returns the URL of a name's page. A name that is not UTF-8 is looked up by lease ID. */
export function addressOf(name, hold, kind, search) {
  const text = textOf(name);
  return text === null ? pageOf(leaseId(hold?.lease_id)) : pageOf(text, kind === "SERVICE" ? { kind, search } : {});
}

export function leaseLink(hold) {
  return h("a", { class: "lease", href: `#/name/${leaseId(hold.lease_id)}` }, h("code", {}, leaseId(hold.lease_id)));
}

/** The standby candidates of an election are meant to wait. */
export function isLongWait(group) {
  const since = Number(group.waiting_since_millis ?? 0);
  return group.kind !== "ELECTION" && since > 0 && now() - since > LONG_WAIT_MILLIS;
}

/** Returns the label and the clause for what is wrong with a hold or a lease, if anything. */
export function troubleOf(hold) {
  return hold.missed_hand_over ? MISSED_HAND_OVER : TROUBLES[hold.status];
}

export function troubleLabel(hold, prefix = "") {
  const trouble = troubleOf(hold);
  return trouble && h("span", { class: "pill late" }, prefix, trouble.label);
}

/** Returns whether the member cannot see the holder's connection, as with all clients that use JSON. */
export function isUnobserved(hold) {
  return hold.last_renewal?.connection === "UNOBSERVED";
}

/** Labels a key that is more than a plain lock's, because a queue may mix all kinds. */
export function modeLabel(hold) {
  const mode = { READ: "reader", WRITE: "writer", PERMIT: "permit" }[hold.mode];
  return hold.is_in_doubt ? h("span", { class: "pill late" }, `key ${readable(hold.key)} in doubt`) : mode && h("span", { class: "pill" }, mode);
}

/** Names a holder's process as display_name does; null if the holder has not described it. */
export function processOf(holder) {
  const { host, process } = holder?.labels ?? {};
  return host && process ? `process ${process} on ${host}` : null;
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
    links.set(verb, [...(links.get(verb) ?? []), h("a", { href: addressOf(name.name, lease, name.kind) }, readable(name.name))]);
  }
  const parts = [...links].map(([verb, names]) => [`${verb} `, ...joined(names)]);
  return [...joined(parts), lease.more_names && ", among others"];
}
