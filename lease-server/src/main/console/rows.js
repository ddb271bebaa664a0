// Builds the rows of the first page's list.

import { h } from "./dom.js";
import { since } from "./durations.js";
import { addressOf, isLongWait, KINDS, modeLabel, pageOf, troubleLabel, valueOf } from "./holds.js";
import { labels } from "./partitions.js";
import { count, number, readable, time, visible } from "./text.js";

export function heading() {
  return h("li", { class: "heading", "aria-hidden": "true" }, ["Name", "Held by", "Held for", "Queue"].map((text) => h("span", {}, text)));
}

/** Builds a row that reads as a sentence: "nightly lock, held by web-3 for 3 h, 4 waiting". */
function row({ href, name, kind, holder, from, queue }) {
  return h("li", { "data-key": href },
    h("span", { class: "name" }, h("a", { href, "data-key": href }, name), " ", h("small", {}, kind)),
    " ",
    h("span", { class: "holder-name" }, holder),
    " ",
    h("span", { class: "since" }, Number(from) > 0 && [h("i", {}, "for "), since(from)]),
    " ",
    h("span", { class: "waiting" }, queue));
}

/**
 * Builds the row of a lock, election or service.
 *
 * @param troubled the leases that are at risk, by ID
 * @param search the text that found the group
 */
export function groupRow(group, troubled, search) {
  const isService = group.kind === "SERVICE";
  const holders = isService && group.match ? [group.match] : (group.holds ?? []).filter((hold) => hold.state !== "WAITING");
  const [first] = holders;
  const match = group.match?.key !== first?.key && group.match;
  return row({
    href: addressOf(group.name, group.holds?.[0], group.kind, group.match && search),
    name: readable(group.name),
    kind: KINDS[group.kind],
    holder: [
      first ? holderOf(group, holders, troubled) : h("small", {}, "no holder"),
      group.blocker && [" ", h("span", { class: "pill late" }, `blocked by the key ${readable(group.blocker.key)}`)],
      match && h("small", { class: "match" }, `${match.state === "WAITING" ? "waiting" : "also"}: ${visible(match.display_name)}`),
    ],
    from: isService ? first?.since_millis : first?.acquired_millis,
    queue: queueOf(group),
  });
}

function holderOf(group, holders, troubled) {
  const [first] = holders;
  const isService = group.kind === "SERVICE";
  const detail = isService ? valueOf(first) : first.holder?.host;
  const trouble = holders.map((hold) => troubled.get(hold.lease_id)).find(Boolean);
  return [
    h("i", {}, "held by "), visible(first.display_name),
    first.state === "HOLDING_OR_WAITING" && h("small", {}, " (holding or waiting)"),
    detail && detail !== first.display_name && h("small", {}, ` ${detail}`),
    isService && group.match && h("small", { class: "match" }, readable(first.key)),
    first.is_in_doubt && [" ", modeLabel(first)],
    first.hand_over && !trouble?.missed_hand_over && [" ", h("span", { class: "pill" }, "hand-over pending")],
    trouble && [" ", troubleLabel(trouble, holders.length > 1 ? `${visible(trouble.display_name)}: ` : "")],
  ];
}

function queueOf(group) {
  if (group.kind === "SERVICE") {
    return h("small", {}, count(group.count, "instance"));
  }
  if (group.waiting > 0) {
    return group.kind === "ELECTION"
      ? h("small", {}, `${number(group.waiting)} on standby`)
      : h("span", { class: isLongWait(group) ? "pill late" : "pill" }, `${number(group.waiting)} waiting`);
  }
  // Only its clients know how many permits a semaphore has.
  const areReaders = group.holds?.every((hold) => hold.mode === "READ" && hold.state === "HOLDING");
  return group.count > 1 && h("small", {}, areReaders ? count(group.count, "reader") : `${number(group.count)} holding or waiting`);
}

/** Builds the one row that stands for all locks and instances of a name with partitions. */
export function partitionsRow(set) {
  return row({
    href: `#/partitions/${encodeURIComponent(set.name)}`,
    name: visible(set.name),
    kind: count(set.count, "partition"),
    holder: [h("i", {}, "held by "), count(set.present ?? 0, "instance")],
    queue: labels(set),
  });
}

/** Builds the search result for a job whose lock is free. */
export function jobRow(lock, last) {
  return row({ href: pageOf(lock), name: visible(lock), kind: "job", holder: h("small", {}, `last run ${visible(last.name)}, finished ${time(last.millis)}`) });
}

/** Builds the search result for a free name that has a history, or for a lease. */
export function exactRow({ subject, kind, is_lease: isLease, ended_millis: ended }) {
  const state = isLease ? (ended ? `ended at ${time(ended)}` : "has not ended") : `free${ended ? ` since ${time(ended)}` : ""}`;
  return row({ href: pageOf(subject), name: visible(subject), kind: isLease ? "lease" : KINDS[kind], holder: h("small", {}, state) });
}
