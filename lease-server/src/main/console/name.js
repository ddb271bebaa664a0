// The page for one name: shows its holders, waiters and previous holders, and can ask for or force a release.

import { call } from "./api.js";
import { confirm, report } from "./confirm.js";
import { grid, h, show } from "./dom.js";
import { ago, since } from "./durations.js";
import { askToHandOver } from "./handover.js";
import { timeline } from "./history.js";
import { holderCard } from "./holder.js";
import { isUnobserved, KINDS, leaseLink, modeLabel, pageOf, processOf, troubleLabel, valueOf } from "./holds.js";
import { permissionsOf } from "./permissions.js";
import { runsOf, runsTable } from "./runs.js";
import { searchField } from "./search.js";
import { count, joined, leaseId, number, readable, visible } from "./text.js";

/** How many holds a response has at most. */
const PAGE = 100;

export function open(root, name, options, app) {
  const kind = h("span", { class: "kind" });
  const answer = h("div");
  const search = searchField("Search by instance, address, holder or lease ID", options.get("search"), searched);
  const searchBar = h("search", { hidden: true }, search);
  const service = options.get("kind") === "SERVICE" ? { kind: "SERVICE" } : {};
  let permissions;
  let offset = Math.max(0, Number.parseInt(options.get("offset"), 10) || 0);

  function addressAt(offset) {
    return pageOf(name, { ...service, search: search.value.trim(), offset });
  }

  function searched() {
    offset = 0;
    history.replaceState(null, "", addressAt(0));
    app.refresh();
  }

  async function refresh() {
    const asked = { subject: name, ...service, search: search.value.trim(), offset };
    const why = await call("/leasehold/v1/why", { ...asked, time_zone: Intl.DateTimeFormat().resolvedOptions().timeZone });
    // The summary names the last run if the user may read the record.
    const runs = why.summary?.includes("The last run") ? await runsOf(name) : [];
    const holds = why.holds ?? [];
    permissions = await permissionsOf(why.is_stale ? null : app.session().overview);
    const isExcerpt = asked.search !== "" || asked.offset > 0;
    const waiters = isExcerpt || why.is_partial ? [] : holds.filter((hold) => hold.state === "WAITING");
    const others = holds.filter((hold) => !waiters.includes(hold));
    const hasCard = why.is_lease ? holds.length > 0 : others.length === 1 && !isExcerpt && !why.is_partial && why.kind !== "SERVICE";
    const isWarning = why.is_partial || why.blocker || holds.some((hold) => hold.is_in_doubt);
    const summary = h("p", { class: isWarning ? "warning" : "summary" }, visible(why.summary ?? ""));
    const isSummaryFirst = !hasCard || isWarning;
    searchBar.hidden &&= !isExcerpt && !(why.count > PAGE);
    show(kind, why.is_lease ? "lease" : KINDS[why.kind]);
    show(answer,
      isSummaryFirst && summary,
      why.silent_members && h("p", { class: "warning" }, joined(why.silent_members), " did not respond, so more recent renewals may be missing."),
      hasCard ? holderCard(others[0], why, !why.is_lease && buttons(others[0], waiters)) : others.length > 0 && table(others, why),
      why.is_lease && holds[0]?.key && [h("h2", {}, count(why.count, "key")), keys(holds)],
      waiters.length > 0 && h("section", { class: "waiters" },
        h("h2", {}, `${number(why.waiting)} ${why.kind === "ELECTION" ? "on standby" : "waiting"}`),
        h("ol", { class: "queue" }, waiters.map(waiter))),
      pages(why, asked),
      why.instances > 0 && h("p", { class: "instances" },
        h("a", { href: pageOf(name, { kind: "SERVICE" }) }, count(why.instances, "other leased key")), " under this name, without a place in its queue."),
      runsTable(runs),
      timeline(why, !isSummaryFirst && summary));
    return { isStale: why.is_stale };
  }

  /** Says which part of the holds is listed, and links to the neighbouring parts. */
  function pages(why, asked) {
    const matching = why.matching ?? 0;
    const end = asked.offset + (why.holds?.length ?? 0);
    const link = (text, offset) => h("a", { href: addressAt(offset), "data-key": text }, text);
    return (asked.search !== "" || asked.offset > 0 || end < matching) && h("p", { class: "pages quiet" },
      h("span", {}, end > asked.offset ? `Showing ${number(asked.offset + 1)} to ${number(end)} of ${number(matching)}`
        : matching > 0 ? `There are only ${number(matching)}` : "Nothing found", asked.search && ` for “${visible(asked.search)}”`, "."),
      asked.offset > 0 && link("Previous page", Math.max(0, asked.offset - PAGE)),
      end < matching && link("Next page", end));
  }

  /** Lists the instances of a service, several holders, or a part of a queue. */
  function table(holds, why) {
    const isService = why.kind === "SERVICE";
    const first = isService ? ["Instance", "Address or value", "Holder", "Registered for"] : ["Client", "Fencing token", "State"];
    return grid([...first, "Last renewal", "Lease", ""], holds.map((hold) => [
      ...(isService ? [instance(hold), h("code", {}, valueOf(hold)), client(hold), duration(hold.since_millis)] : [[client(hold), " ", modeLabel(hold)], hold.fencing_token, place(hold)]),
      [hold.last_renewal ? ago(hold.last_renewal.millis) : h("small", {}, "none on record"), " ", troubleLabel(hold) || (isUnobserved(hold) && h("small", {}, "connection not visible"))],
      leaseLink(hold),
      releaseButton(hold, null),
    ]), (i) => holds[i].key);
  }

  function instance(hold) {
    const key = readable(hold.key);
    return h("b", {}, key.startsWith(`${visible(name)}/`) ? key.slice(visible(name).length + 1) : key);
  }

  function keys(holds) {
    return grid(["Key", "Value", ""], holds.map((hold) => [h("code", {}, readable(hold.key)), h("code", {}, valueOf(hold)), releaseButton(hold, null)]), (i) => holds[i].key);
  }

  function buttons(hold, waiters) {
    const isExclusive = hold.mode === "EXCLUSIVE";
    return [isExclusive && permissions.mayHandOver(hold.key) && handOverButton(hold, waiters), " ", releaseButton(hold, isExclusive ? waiters[0] : null)];
  }

  function releaseButton(hold, next) {
    return hold.key && hold.fencing_token && permissions.mayRelease(hold.key)
      && h("button", { class: "danger", "data-key": `release ${hold.key}`, onclick: () => release(hold, next) }, "Release …");
  }

  /** Deletes a holder's key only if it still has this fencing token, so the next holder is never affected. */
  function release(hold, next) {
    const holder = visible(hold.display_name);
    confirm({
      title: `Release ${visible(name)}?`,
      text: `This deletes the key ${readable(hold.key)}${next ? `, and ${visible(next.display_name)} takes over` : ""}. ${holder} is not stopped, and any work that it continues is no longer protected.`,
      word: visible(name),
      action: "Release",
      run: async () => {
        const key = { key: hold.key };
        const done = await call("/v3/kv/txn", {
          compare: [{ ...key, target: "CREATE", result: "EQUAL", create_revision: hold.fencing_token }],
          success: [{ request_delete_range: key }],
        });
        app.refresh();
        return done.succeeded ? `Released: ${holder} no longer holds ${visible(name)}.` : `Nothing was changed: ${holder} no longer held ${visible(name)}.`;
      },
    });
  }

  function handOverButton(hold, waiters) {
    const onclick = () => call("/leasehold/v1/why", { subject: leaseId(hold.lease_id) }).then(
      (lease) => root.isConnected && askToHandOver(name, hold, waiters, lease, app.refresh),
      (failure) => report(`No hand-over of ${visible(name)} was requested: ${visible(failure.message)}.`));
    return h("button", { "data-key": "hand over", onclick }, "Hand over …");
  }

  root.append(
    h("p", { class: "back" }, h("a", { href: "#/locks" }, "‹ All names")),
    h("h1", { class: "subject" }, visible(name), " ", kind),
    searchBar,
    answer);
  return { title: visible(name), refresh, everyTicks: 3, events: { types: ["ACQUIRED", "HANDED_OVER", "RELEASED", "HAND_OVER_REQUESTED"] } };
}

function client(hold) {
  const host = hold.holder?.host;
  // A holder without a name is called by its key's value.
  const name = hold.holder?.name || !hold.value ? hold.display_name : processOf(hold.holder) ?? hold.holder?.labels?.host ?? hold.holder?.user ?? host;
  return [visible(name), host && host !== name && h("small", {}, ` ${host}`)];
}

function duration(sinceMillis) {
  return Number(sinceMillis) > 0 && since(sinceMillis);
}

/** Says whether a key holds or waits, and for how long. */
function place(hold) {
  const words = { HOLDING: "holding", WAITING: "waiting" }[hold.state] ?? "holding or waiting";
  const length = duration(hold.state === "HOLDING" ? hold.acquired_millis : hold.since_millis);
  return [words, length && [" for ", length]];
}

function waiter(hold) {
  const host = hold.holder?.host;
  return h("li", { "data-key": hold.key },
    h("b", {}, visible(hold.display_name)), host && host !== hold.display_name && h("small", {}, ` ${host}`),
    Number(hold.since_millis) > 0 && [" for ", since(hold.since_millis)], " ",
    hold.priority && h("span", { class: "pill" }, `priority ${hold.priority}`), " ", modeLabel(hold), " ", troubleLabel(hold));
}
