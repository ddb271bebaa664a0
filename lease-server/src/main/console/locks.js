// The first page: says whether anything is wrong, and lists held names and their holders.

import { call } from "./api.js";
import { h, show } from "./dom.js";
import { addressOf, isLongWait, isQueue, KINDS, LOCK_KINDS, troubleLabel, valueOf } from "./holds.js";
import { labels } from "./partitions.js";
import { jobRow, runsOf } from "./runs.js";
import { status } from "./status.js";
import { count, number, readable, textOf, visible } from "./text.js";

const PAGE = 50;
const TYPING_MILLIS = 150;

/** How long the status stays valid while the user changes the filters. */
const STATUS_MILLIS = 2000;

export function open(root, argument, options, app) {
  const top = status(app, () => {
    checkedAt = -Infinity;
    app.refresh();
  });
  let troubled = new Map();
  let partitioned = [];
  let checkedAt = -Infinity;
  const search = h("input", {
    id: "search",
    type: "search",
    value: options.get("search"),
    placeholder: "Search by name, holder, host or address",
    "aria-label": "Search by name, holder, host or address",
    autocapitalize: "none",
    autocomplete: "off",
    spellcheck: "false",
    "aria-keyshortcuts": "/",
    "data-first": true,
  });
  const kind = select("kind", "Show", { "": "everything", LOCKS: "all kinds of locks", ...plural(KINDS) });
  const order = select("order", "Sort by", { BY_WAITERS: "waiters", BY_NAME: "name" });
  const list = h("div", { "aria-live": "off" });
  const found = h("p", { class: "quiet", role: "status" });
  let after = null;
  let timer;

  /** Set when the user presses Enter: the next refresh opens the only result, or focuses the first. */
  let isSent = false;

  function select(id, label, choices) {
    const entries = Object.entries(choices).map(([value, text]) =>
      h("option", { value, selected: (options.get(id) ?? "") === value }, text));
    return h("label", {}, `${label} `, h("select", { id, onchange: changed }, entries));
  }

  /** Stores the filters in the URL, so that it can be shared, and refreshes the list. */
  function changed() {
    after = null;
    const chosen = new URLSearchParams();
    for (const field of [search, kind.lastChild, order.lastChild]) {
      if (field.value && field.value !== "BY_WAITERS") {
        chosen.set(field.id, field.value);
      }
    }
    history.replaceState(null, "", `#/locks${chosen.size > 0 ? `?${chosen}` : ""}`);
    app.refresh();
  }

  function turn(name) {
    after = name;
    app.refresh();
    scrollTo(0, 0);
  }

  async function refresh() {
    const isDue = performance.now() - checkedAt > STATUS_MILLIS;
    if (isDue) {
      partitioned = (await call("/leasehold/v1/partitions")).sets ?? [];
    }
    const matching = partitioned.filter((set) => set.name.toLowerCase().includes(search.value.trim().toLowerCase()));
    const hasSets = ["", "LOCKS"].includes(kind.lastChild.value);
    const asked = {
      search: search.value.trim(),
      kinds: { "": [], LOCKS: LOCK_KINDS }[kind.lastChild.value] ?? [kind.lastChild.value],
      order: order.lastChild.value,
      after,
      limit: PAGE,
      // A search for one partition, or for its holder, finds its lock.
      without_partitions: search.value.trim() === "" || (hasSets && matching.length > 0),
    };
    const isUnfiltered = asked.search === "" && asked.kinds.length === 0 && asked.order === "BY_WAITERS";
    const answer = await call("/leasehold/v1/holds", { ...asked, with_acquired: true, with_totals: isUnfiltered });
    if (isDue) {
      troubled = await top.update(isUnfiltered ? answer : await call("/leasehold/v1/holds", { order: "BY_WAITERS", limit: PAGE, with_totals: true, without_partitions: true }));
      checkedAt = performance.now();
    }
    const groups = answer.groups ?? [];
    const sets = hasSets && after === null ? matching.slice(0, PAGE) : [];
    const mayBeJob = hasSets && after === null && asked.search !== "" && !groups.some((group) => textOf(group.name) === asked.search);
    const job = (mayBeJob ? await runsOf(asked.search) : []).slice(0, 1).map((last) => jobRow(asked.search, last));
    const rows = [...job, ...groups.map((group) => row(group, troubled)), ...sets.map(partitionsRow)];
    show(list, rows.length > 0 && h("ul", { class: "holds" }, heading(), rows));
    show(found, summary(rows, asked, answer.more));
    if (isSent && asked.search === search.value.trim()) {
      isSent = false;
      const links = list.querySelectorAll("a");
      links.length === 1 ? links[0].click() : links[0]?.focus();
    }
    more.hidden = !answer.more && after === null;
    show(more,
      after !== null && h("button", { "data-key": "first", onclick: () => turn(null) }, "First page"),
      answer.more && asked.order === "BY_NAME" && h("button", { "data-key": "next", onclick: () => turn(groups.at(-1).name) }, "Next page"));
  }

  const more = h("p", { class: "pages", hidden: true });
  search.addEventListener("input", () => {
    clearTimeout(timer);
    timer = setTimeout(changed, TYPING_MILLIS);
  });
  search.addEventListener("keydown", (event) => {
    if (event.key === "Enter") {
      clearTimeout(timer);
      isSent = true;
      changed();
    }
  });
  root.append(
    ...top.elements,
    h("search", {}, search, kind, order),
    list,
    found,
    more,
  );
  return { title: "Locks", refresh, everyTicks: 5, events: { types: ["ACQUIRED", "HANDED_OVER", "RELEASED"] } };
}

function plural(kinds) {
  return Object.fromEntries(Object.entries(kinds).map(([key, word]) => [key, `${word}s`]));
}

function summary(groups, asked, isMore) {
  if (groups.length === 0) {
    return asked.search ? `Nothing matches “${asked.search}”.` : "Nothing found.";
  }
  if (!isMore) {
    return `${count(groups.length, "name")}.`;
  }
  return asked.order === "BY_NAME"
    ? `${groups.length} names on this page.`
    : `Showing ${groups.length} names, locks with waiters first. To see the rest, search or sort by name.`;
}

function heading() {
  return h("li", { class: "heading", "aria-hidden": "true" }, ["Name", "Held by", "Held for", "Queue"].map((text) => h("span", {}, text)));
}

/** Builds a row that reads as a sentence: "nightly lock, held by web-3 for 3 h, 4 waiting". */
function row(group, troubled) {
  const holder = group.holds?.[0] ?? {};
  const isService = group.kind === "SERVICE";
  const since = Number(holder.acquired_millis ?? holder.since_millis ?? 0);
  const detail = isService ? valueOf(holder) : holder.holder?.host;
  const holders = group.holds?.slice(0, isQueue(group.kind) ? 1 : group.count - (group.waiting ?? 0)) ?? [];
  const trouble = holders.map((hold) => troubled.get(hold.lease_id)).find(Boolean);
  return h("li", {},
    h("span", { class: "name" },
      h("a", { href: addressOf(group.name, holder), "data-key": group.name }, readable(group.name)),
      " ", h("small", {}, KINDS[group.kind] ?? "")),
    " ",
    h("span", { class: "holder-name" },
      h("i", {}, "held by "), visible(holder.display_name ?? ""),
      detail && detail !== holder.display_name && h("small", {}, ` ${detail}`),
      holder.hand_over && [" ", h("span", { class: "pill" }, "hand-over pending")],
      trouble && [" ", troubleLabel(trouble.status, holders.length > 1 ? `${visible(trouble.display_name)}: ` : "")]),
    " ",
    h("span", { class: "since" }, since > 0 && [h("i", {}, "for "), h("span", { "data-since": since })]),
    " ",
    h("span", { class: "waiting" }, queue(group)));
}

/** Builds the one row that stands for all locks and instances of a name with partitions. */
function partitionsRow(set) {
  return h("li", {},
    h("span", { class: "name" },
      h("a", { href: `#/partitions/${encodeURIComponent(set.name)}`, "data-key": `partitions ${set.name}` }, visible(set.name)),
      " ", h("small", {}, count(set.count, "partition"))),
    " ",
    h("span", { class: "holder-name" }, h("i", {}, "held by "), count(set.present ?? 0, "instance")),
    " ",
    h("span", { class: "since" }),
    h("span", { class: "waiting" }, labels(set)));
}

function queue(group) {
  const others = (group.count ?? 1) - 1;
  if (group.kind === "SERVICE") {
    return h("small", {}, count(group.count, "instance"));
  }
  if (others === 0) {
    return null;
  }
  if (group.kind === "ELECTION") {
    return h("small", {}, `${number(others)} on standby`);
  }
  if (group.waiting > 0) {
    return h("span", { class: isLongWait(group) ? "pill late" : "pill" }, `${number(group.waiting)} waiting`);
  }
  // Only its clients know how many permits a semaphore has.
  return h("small", {}, group.kind === "SEMAPHORE" ? `${number(group.count)} holding or waiting` : count(group.count, "reader"));
}
