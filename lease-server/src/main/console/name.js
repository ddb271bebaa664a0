// The page for one name: shows its holder, waiters and previous holders, and can ask for or force a release.

import { call } from "./api.js";
import { confirm } from "./confirm.js";
import { grid, h, show } from "./dom.js";
import { askToHandOver, requestDetails } from "./handover.js";
import { isQueue, KINDS, leaseLink, troubleLabel, valueOf } from "./holds.js";
import { runsOf, runsTable } from "./runs.js";
import { count, duration, joined, now, number, readable, time, visible } from "./text.js";

/** A member pings a holder whose last renewal is older than this. */
const FRESH_MILLIS = 5000;

/** Why a lease expired, by the state of its holder's connection. */
const CAUSES = {
  CLOSED: "its connection closed, so its process probably exited",
  SILENT: "its host responded but its process did not, so the process was probably frozen",
  UNREACHABLE: "nothing responded at its address, so its host was probably down or unreachable",
  ANSWERS: "its process was still responding",
};

/** Describes why a hold ended. */
function reason(end) {
  const by = [end.by_user, end.by_address].filter(Boolean).join(" from ") || "an unknown client";
  const cause = CAUSES[end.hold?.last_renewal?.connection];
  const words = {
    EXPIRED: `lease expired${cause ? `; ${cause}` : ""}`,
    REVOKED: `lease revoked by ${by}`,
    DELETED: `${end.by_holder ? "released" : "key deleted"} by ${by}`,
    OVERWRITTEN: `key overwritten by ${by}`,
    RESTORED: "The cluster was restored from a backup. Leases granted after the backup are gone.",
  };
  return visible(words[end.cause] ?? "ended");
}

export function open(root, name, options, app) {
  const answer = h("div");
  const kind = h("span", { class: "kind" });
  const said = h("p", { role: "status" });

  async function refresh() {
    const why = await call("/leasehold/v1/why", {
      subject: name,
      time_zone: Intl.DateTimeFormat().resolvedOptions().timeZone,
    });
    // The summary names the last run if the user may read the record.
    const runs = why.summary?.includes("The last run") ? await runsOf(name) : [];
    const holds = why.holds ?? [];
    const ends = why.ends ?? [];
    const isOne = isQueue(why.kind);
    const holderCount = (why.count ?? 0) - (why.waiting ?? 0);
    const holders = holds.slice(0, holderCount);
    const waiting = holds.slice(holderCount);
    const isListed = why.is_partial ? !why.is_lease : why.kind === "SERVICE" || (!why.is_lease && holders.length > 1);
    const hasCard = holds.length > 0 && !isListed;
    const label = why.kind === "ELECTION" ? "Leader" : "Held by";
    const summary = h("p", { class: why.is_partial ? "warning" : "summary" }, visible(why.summary ?? ""));
    show(kind, why.is_lease ? "lease" : KINDS[why.kind]);
    show(answer,
      why.is_stale && h("p", { class: "warning" }, "This member could not reach a leader, so this page may be out of date."),
      !hasCard && summary,
      why.silent_members && h("p", { class: "warning" }, joined(why.silent_members), " did not respond, so more recent renewals may be missing."),
      hasCard ? holderCard(holders[0], why, label, isOne ? waiting : null) : holds.length > 0 && table(why.is_partial ? holds : holders, why),
      why.is_lease && holds[0]?.key && [h("h2", {}, count(why.count, "key")), keys(holds)],
      !why.is_partial && why.waiting > 0 && [
        h("h2", {}, `${number(why.waiting)} ${why.kind === "ELECTION" ? "on standby" : "waiting"}`),
        h("ol", { class: "queue" }, waiting.map(waiter)),
      ],
      why.count > holds.length && h("p", { class: "quiet" }, `Showing the first ${holds.length} of ${number(why.count)}.`),
      runsTable(runs),
      timeline(ends, why, hasCard && summary));
  }

  function releaseButton(hold, next) {
    return app.overview()?.checks_rights && hold.key && hold.fencing_token
      && h("button", { class: "danger", "data-key": `release ${hold.key}`, onclick: () => release(hold, next) }, "Release …");
  }

  /** Lists the instances of a service, or several holders. */
  function table(holds, why) {
    const isService = why.kind === "SERVICE";
    const first = isService ? ["Instance", "Address or value", "Holder"] : [why.kind === "READ_WRITE_LOCK" && !why.is_partial ? "Reader" : "Holding or waiting", "Fencing token"];
    return grid([...first, isService ? "Registered for" : "For", "Last renewal", "Lease", ""], holds.map((hold) => [
      ...(isService ? [instance(hold), h("code", {}, valueOf(hold)), client(hold)] : [client(hold), hold.fencing_token]),
      Number(hold.since_millis) > 0 && h("span", { "data-since": hold.since_millis }),
      [hold.last_renewal ? [h("span", { "data-since": hold.last_renewal.millis }), " ago "] : h("small", {}, "none on record "), troubleLabel(hold.status)].flat(),
      leaseLink(hold),
      releaseButton(hold, null),
    ]));
  }

  function instance(hold) {
    const key = readable(hold.key);
    return h("b", {}, key.startsWith(`${visible(name)}/`) ? key.slice(visible(name).length + 1) : key);
  }

  function keys(holds) {
    return grid(["Key", "Value", ""], holds.map((hold) => [h("code", {}, readable(hold.key)), h("code", {}, valueOf(hold)), releaseButton(hold, null)]));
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
        show(said, done.succeeded ? `Released: ${holder} no longer holds it.` : `Nothing was changed: ${holder} no longer held it.`);
        app.refresh();
      },
    });
  }

  function handOverButton(hold, waiters) {
    const done = (text) => {
      show(said, text);
      app.refresh();
    };
    const onclick = () => askToHandOver(name, hold, waiters, done).catch((failure) => done(failure.message));
    return app.overview()?.checks_rights && h("button", { "data-key": "hand over", onclick }, "Hand over …");
  }

  /** @param waiters null unless this is a lock or an election */
  function holderCard(hold, why, label, waiters) {
    const since = why.is_lease ? 0 : Number(hold.acquired_millis ?? hold.since_millis ?? 0);
    return h("section", { class: "holder", "aria-label": "Holder" },
      h("p", { class: "label" }, label),
      h("p", { class: "who" }, visible(hold.display_name)),
      state(hold, why),
      hold.hand_over && h("p", { class: "warning request" },
        "It was asked ", h("span", { "data-since": hold.hand_over.millis }), " ago to hand over", requestDetails(hold.hand_over, why.holds)),
      h("dl", {}, facts(hold, why, since).filter(([, value]) => value).map(([term, value]) => h("div", {}, h("dt", {}, term), h("dd", {}, value)))),
      !why.is_lease && [waiters && handOverButton(hold, waiters), " ", releaseButton(hold, waiters?.[0])]);
  }

  root.append(
    h("p", { class: "back" }, h("a", { href: "#/locks" }, "‹ All names")),
    h("h1", { class: "subject" }, visible(name), " ", kind),
    said,
    answer);
  return { title: visible(name), refresh, everyTicks: 3, events: { types: ["ACQUIRED", "HANDED_OVER", "RELEASED", "HAND_OVER_REQUESTED"] } };
}

/** Names a holder's process as display_name does; null if the holder has not described it. */
function processOf(holder) {
  const { host, process } = holder?.labels ?? {};
  return host && process ? `process ${process} on ${host}` : null;
}

function client(hold) {
  const host = hold.holder?.host;
  // A holder without a name is called by its key's value.
  const name = hold.holder?.name || !hold.value ? hold.display_name : processOf(hold.holder) ?? hold.holder?.labels?.host ?? hold.holder?.user ?? host;
  return [visible(name), host && host !== name && h("small", {}, ` ${host}`)];
}

/** Describes what is known about the holder. It is green only after a recent sign of life. */
function state(hold, why) {
  const renewal = hold.last_renewal;
  const left = Number(why.remaining_millis ?? 0);
  const ago = (millis) => [h("span", { "data-since": millis }), " ago"];
  const line = (tone, ...words) => h("p", { class: `state ${tone}` }, ...words);
  const warn = (...words) => line("late", ...words, " The lease expires in ", h("b", { "data-until": now() + left }), " unless it is renewed.");
  switch (hold.status) {
    case "DISCONNECTED":
      return warn("Its connection closed ", ago(renewal.connection_millis), ", so its process may have exited.");
    case "UNRESPONSIVE":
      return warn(renewal.connection === "SILENT"
        ? "Its host responds but its process does not, so the process may be frozen."
        : "Nothing responds at its address, so its host may be down or unreachable.");
    case "OVERDUE":
      return warn(renewal ? "Its next renewal is overdue." : "No renewal is on record.");
    case "RENEWED": {
      const answers = renewal.connection === "ANSWERS";
      const isFresh = answers || now() - Number(renewal.millis) < FRESH_MILLIS;
      const process = processOf(hold.holder);
      return line(isFresh ? "good" : "", "It renewed its lease ", ago(renewal.millis), answers && [", and answered a ping ", ...ago(renewal.connection_millis)], ".",
        process && why.waiting > 0 && why.kind !== "ELECTION" && ` If its work is stuck, check ${visible(process)}.`);
    }
    default:
      return line("", renewal || left < 0 ? "It is not known whether it is still renewing its lease." : "No renewal is on record, so it is not known whether its process is running.");
  }
}

function facts(hold, why, since) {
  const holder = hold.holder ?? {};
  const labels = Object.entries(holder.labels ?? {});
  const renewal = hold.last_renewal;
  return [
    [why.kind === "ELECTION" ? "Leading for" : "Held for", since > 0 && [h("span", { "data-since": since }), h("small", {}, ` since ${time(since)}`)]],
    ...labels.map(([label, value]) => [visible(label.charAt(0).toUpperCase() + label.slice(1)), visible(value)]),
    ["Address", renewal?.address || holder.host],
    ["User", visible(holder.user ?? "")],
    ["Last renewal", renewal && [h("span", { "data-since": renewal.millis }), ` ago via ${renewal.member}`]],
    ["Lease", leaseLink(hold)],
    ["TTL", hold.ttl_millis && duration(Number(hold.ttl_millis))],
    ["Proposal", why.kind === "ELECTION" && h("code", {}, valueOf(hold))],
    ["Priority", hold.priority],
    ["Fencing token", !why.is_lease && hold.fencing_token && h("code", {}, hold.fencing_token)],
    ["Key", !why.is_lease && hold.key && h("code", {}, readable(hold.key))],
  ];
}

function waiter(hold) {
  const host = hold.holder?.host;
  return h("li", {},
    h("b", {}, visible(hold.display_name)), host && host !== hold.display_name && h("small", {}, ` ${host}`),
    Number(hold.since_millis) > 0 && [" for ", h("span", { "data-since": hold.since_millis })], " ",
    hold.priority && h("span", { class: "pill" }, `priority ${hold.priority}`), " ", troubleLabel(hold.status));
}

/** Lists the previous holders, newest first, each with a bar proportional to its hold time. */
function timeline(ends, why, summary) {
  const isOne = isQueue(why.kind);
  if (ends.length === 0) {
    return null;
  }
  const spans = ends.map((end, i) => {
    const before = isOne && i + 1 < ends.length ? Number(ends[i + 1].millis) : 0;
    const asked = Number(end.hold.since_millis ?? 0);
    return { end, from: asked > 0 ? Math.max(asked, before) : 0, to: Number(end.millis) };
  });
  const longest = Math.max(...spans.map((span) => (span.from > 0 ? span.to - span.from : 0)), 1);
  return [
    h("h2", {}, "History", why.more_ends && h("small", {}, ` the latest ${ends.length}`)),
    summary,
    h("ol", { class: "timeline" }, spans.map(({ end, from, to }) => {
      const kind = end.cause === "EXPIRED" || end.cause === "RESTORED" ? "late" : end.by_holder ? "own" : "taken";
      const bar = h("span", { class: `bar ${kind}`, "aria-hidden": "true" });
      bar.style.width = `${from > 0 ? Math.max(1, (100 * (to - from)) / longest) : 0}%`;
      return h("li", {},
        h("time", { datetime: new Date(to).toISOString() }, time(to)),
        " ",
        h("span", { class: "past" },
          end.cause !== "RESTORED" && h("b", {}, visible(end.hold.display_name)), from > 0 && ` ${why.kind === "SERVICE" ? "was registered" : why.kind === "ELECTION" ? "led" : "held it"} for ${duration(to - from)}`, bar,
          h("small", { class: kind }, reason(end))));
    })),
  ];
}
