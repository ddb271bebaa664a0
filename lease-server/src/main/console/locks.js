// The first page: says whether anything is wrong, and lists held names and their holders.

import { call } from "./api.js";
import { h, show } from "./dom.js";
import { KINDS, LOCK_KINDS, withOptions } from "./holds.js";
import { exactRow, groupRow, heading, jobRow, partitionsRow } from "./rows.js";
import { runsOf } from "./runs.js";
import { searchField } from "./search.js";
import { status } from "./status.js";
import { count, textOf, visible } from "./text.js";

const PAGE = 50;

/** Asks for the member's shared count, whose cost to this page does not grow with the number of locks. */
const COUNTED = { order: "BY_WAITERS", with_totals: true, without_partitions: true };

export function open(root, argument, options, app) {
  const top = status(app);
  const search = searchField("Search by name, holder, instance, address or lease ID", options.get("search"), changed);
  const kind = select("kind", "Show", { "": "everything", LOCKS: "all kinds of locks", ...plural(KINDS) });
  const order = select("order", "Sort by", { "": "waiters", BY_NAME: "name" });
  const list = h("div", { "aria-live": "off" });
  const found = h("p", { class: "quiet", role: "status" });
  const pages = h("p", { class: "pages" });
  let after = options.get("order") === "BY_NAME" ? options.get("after") : null;
  let troubled = null;
  let partitioned = [];

  /** Set when the user changes a filter: the next refresh leaves the status as it is. */
  let isFiltering = false;

  /** Set when the user presses Enter: the next refresh opens the only result, or focuses the first. */
  let isSent = false;

  function select(id, label, choices) {
    const entries = Object.entries(choices).map(([value, text]) =>
      h("option", { value, selected: (options.get(id) ?? "") === value }, text));
    return h("label", {}, `${label} `, h("select", { id, onchange: () => changed(false) }, entries));
  }

  /** The URL holds the filters and the page, so that it can be shared, and Back returns to it. */
  function addressAfter(name) {
    return withOptions("#/locks", { search: search.value, kind: kind.lastChild.value, order: order.lastChild.value, after: name });
  }

  function changed(isEnter) {
    after = null;
    isFiltering = true;
    isSent = isEnter;
    history.replaceState(null, "", addressAfter(null));
    app.refresh();
  }

  async function refresh() {
    const isStatusDue = !isFiltering || troubled === null;
    isFiltering = false;
    if (isStatusDue) {
      partitioned = (await call("/leasehold/v1/partitions", { from_count: true })).sets ?? [];
    }
    const text = search.value.trim();
    const matching = partitioned.filter((set) => set.name.toLowerCase().includes(text.toLowerCase()));
    const hasSets = ["", "LOCKS"].includes(kind.lastChild.value);
    const asked = {
      search: text,
      kinds: { "": [], LOCKS: LOCK_KINDS }[kind.lastChild.value] ?? [kind.lastChild.value],
      order: order.lastChild.value || "BY_WAITERS",
      after,
      limit: PAGE,
      with_acquired: true,
      // A search for one partition, or for its holder, finds its lock.
      without_partitions: text === "" || (hasSets && matching.length > 0),
    };
    const isUnfiltered = text === "" && asked.kinds.length === 0 && asked.order === "BY_WAITERS";
    const answer = await call("/leasehold/v1/holds", isUnfiltered ? { ...asked, ...COUNTED } : asked);
    if (isStatusDue) {
      troubled = await top.update(isUnfiltered ? answer : await call("/leasehold/v1/holds", { ...COUNTED, limit: 1 }));
    }
    const groups = answer.groups ?? [];
    const sets = hasSets && asked.after === null ? matching.slice(0, PAGE) : [];
    const mayBeJob = hasSets && asked.after === null && text !== "" && !groups.some((group) => textOf(group.name) === text);
    const [lastRun] = mayBeJob ? await runsOf(text) : [];
    const exact = lastRun ? [jobRow(text, lastRun)] : answer.exact ? [exactRow(answer.exact)] : [];
    const rows = [...exact, ...groups.map((group) => groupRow(group, troubled, text)), ...sets.map(partitionsRow)];
    const link = (label, name) => h("a", { href: addressAfter(name), "data-key": label }, label);
    show(list, rows.length > 0 && h("ul", { class: "holds" }, heading(), rows));
    show(found, summary(rows, asked, answer.more));
    show(pages,
      asked.after !== null && link("First page", null),
      answer.more && asked.order === "BY_NAME" && link("Next page", groups.at(-1).name));
    if (isSent && text === search.value.trim() && root.isConnected) {
      isSent = false;
      const links = list.querySelectorAll("a");
      links.length === 1 ? links[0].click() : links[0]?.focus();
    }
    return { isStale: answer.is_stale };
  }

  search.dataset.first = "";
  root.append(...top.elements, h("search", {}, search, kind, order), list, found, pages);
  return { title: "Locks", refresh, everyTicks: 5, events: { types: ["ACQUIRED", "HANDED_OVER", "RELEASED"] } };
}

function plural(kinds) {
  return Object.fromEntries(Object.entries(kinds).map(([key, word]) => [key, `${word}s`]));
}

function summary(groups, asked, isMore) {
  if (groups.length === 0) {
    return asked.search ? `Nothing matches “${visible(asked.search)}”.` : "Nothing found.";
  }
  if (!isMore) {
    return `${count(groups.length, "name")}.`;
  }
  return asked.order === "BY_NAME"
    ? `${groups.length} names on this page.`
    : `Showing ${groups.length} names, locks with waiters first. To see the rest, search or sort by name.`;
}
