// The locks page: lists held names and their holders. It is the starting point for finding a stuck lock.

import { call } from "./api.js";
import { h, show } from "./dom.js";
import { count, leaseId, readable, textOf, visible } from "./text.js";

const PAGE = 50;
const TYPING_MILLIS = 150;

export const KINDS = {
  LOCK: "lock",
  ELECTION: "election",
  SEMAPHORE: "semaphore",
  READ_WRITE_LOCK: "read-write lock",
  SERVICE: "service",
};

/** Returns the URL of a name's page. A name that is not UTF-8 is looked up by lease ID. */
export function addressOf(name, hold) {
  return `#/name/${encodeURIComponent(textOf(name) ?? leaseId(hold?.lease_id))}`;
}

/** Returns whether this kind has one holder, followed by waiters. */
export function isQueue(kind) {
  return kind === "LOCK" || kind === "ELECTION";
}

export function open(root, argument, options, app) {
  const search = h("input", {
    id: "search",
    type: "search",
    value: options.get("search"),
    placeholder: "nightly, web-3, 10.0.0.7 …",
    autocapitalize: "none",
    autocomplete: "off",
    spellcheck: "false",
    "aria-keyshortcuts": "/",
    "data-first": true,
  });
  const kind = select("kind", "Show", { "": "everything", ...plural(KINDS) });
  const order = select("order", "Sort by", { BY_WAITERS: "waiting", BY_NAME: "name" });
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
    const asked = {
      search: search.value.trim(),
      kind: kind.lastChild.value || 0,
      order: order.lastChild.value,
      after,
      limit: PAGE,
    };
    const answer = await call("/leasehold/v1/holds", asked);
    const groups = answer.groups ?? [];
    show(list, groups.length > 0 && h("ul", { class: "holds" }, heading(), groups.map(row)));
    show(found, summary(groups, asked, answer.more));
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
    h("h1", {}, "Who holds what"),
    h("search", {},
      h("label", { for: "search", class: "find" }, "Find a lock, an election or a service by its name, or by its holder"),
      search,
      h("div", { class: "choices" }, kind, order)),
    found,
    list,
    more,
  );
  return { title: "Locks", refresh, everyTicks: 10, events: { types: ["ACQUIRED", "HANDED_OVER", "RELEASED"] } };
}

function plural(kinds) {
  return Object.fromEntries(Object.entries(kinds).map(([key, word]) => [key, `${word}s`]));
}

function summary(groups, asked, isMore) {
  if (groups.length === 0) {
    return asked.search ? `Nothing that is held has “${asked.search}” in its name or its holder’s.` : "Nothing is held now.";
  }
  if (!isMore) {
    return `${count(groups.length, "name")}.`;
  }
  return asked.order === "BY_NAME"
    ? `${groups.length} names on this page.`
    : `The ${groups.length} names with the most waiting. Search, or sort by name to see all.`;
}

function heading() {
  return h("li", { class: "heading", "aria-hidden": "true" }, ["Name", "Held by", "Asked for it", "Waiting"].map((text) => h("span", {}, text)));
}

/** Builds a row that reads as a sentence: "nightly lock, held by web-3, asked for it 3 h ago, 4 wait". */
function row(group) {
  const holder = group.holds?.[0] ?? {};
  const others = (group.count ?? 1) - 1;
  const waiting = isQueue(group.kind) ? others : 0;
  const host = holder.holder?.host;
  return h("li", { class: waiting > 0 ? "wanted" : null },
    h("span", { class: "name" },
      h("a", { href: addressOf(group.name, holder), "data-key": group.name }, readable(group.name)),
      " ", h("small", {}, KINDS[group.kind] ?? "")),
    " ",
    h("span", { class: "holder-name" },
      h("i", {}, "held by "), h("b", {}, visible(holder.display_name ?? "")),
      host && host !== holder.display_name && h("small", {}, ` ${host}`),
      !isQueue(group.kind) && others > 0 && (group.kind === "SERVICE" ? ` and ${count(others, "other")}` : `; ${others} more holding or waiting`)),
    " ",
    h("span", { class: "since" }, Number(holder.since_millis) > 0 && [h("i", {}, "asked for it "), h("span", { "data-since": holder.since_millis }), " ago"]),
    " ",
    h("span", { class: "waiting" }, waiting > 0 && [h("b", {}, waiting), h("i", {}, waiting === 1 ? " waits" : " wait")]));
}
