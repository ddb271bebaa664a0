// The page for one name: shows its holder, waiters and previous holders, and can force a release.

import { call } from "./api.js";
import { confirm } from "./confirm.js";
import { h, show } from "./dom.js";
import { isQueue, KINDS } from "./locks.js";
import { count, duration, leaseId, now, readable, time, visible } from "./text.js";

/** Explanations by connection state, for a holder that is late renewing or whose lease has expired. */
const CAUSES = {
  CLOSED: "most likely its process ended: its connection was closed",
  SILENT: "most likely its process stands still: its machine answers, the process does not",
  UNREACHABLE: "most likely it is cut off: nothing answers at its address",
  ANSWERS: "its process runs and can be reached",
};

/** Describes why a hold ended. */
function reason(end) {
  const by = [end.by_user, end.by_address].filter(Boolean).join(" from ");
  const cause = CAUSES[end.hold?.last_renewal?.connection];
  const words = {
    EXPIRED: `did not renew its lease in time${cause ? `; ${cause}` : ""}`,
    REVOKED: end.by_holder ? `ended its lease (${by})` : `lease revoked by ${by}`,
    DELETED: end.by_holder ? `gave it back (${by})` : `taken from it by ${by}`,
    OVERWRITTEN: `key overwritten by ${by}`,
    RESTORED: "The cluster was restored from a backup. Leases granted after it are gone.",
  };
  return visible(words[end.cause] ?? "ended");
}

export function open(root, name, options, app) {
  const answer = h("div");
  const said = h("p", { role: "status" });

  async function refresh() {
    const why = await call("/leasehold/v1/why", {
      subject: name,
      time_zone: Intl.DateTimeFormat().resolvedOptions().timeZone,
    });
    const holds = why.holds ?? [];
    const ends = why.ends ?? [];
    const isOne = isQueue(why.kind);
    const holderCount = (why.count ?? 0) - (why.waiting ?? 0);
    const holders = holds.slice(0, holderCount);
    const waiting = holds.slice(holderCount);
    // Only its clients know how many permits a semaphore has.
    const label = (i) => (why.kind === "SEMAPHORE" && i > 0 ? "Held or awaited by" : "Held by");
    show(answer,
      why.kind && h("p", { class: "kind" }, KINDS[why.kind]),
      why.is_stale && h("p", { class: "warning" }, "The member has no leader, and tells what it knew last."),
      holds.length === 0 && h("p", { class: "nobody" }, "Nobody holds it."),
      holders.map((hold, i) => holderCard(hold, i === 0 ? why : null, label(i), isOne ? waiting[0] : null)),
      why.waiting > 0 && [h("h2", {}, `Waiting: ${why.waiting}`), h("ol", { class: "queue" }, waiting.map(waiter))],
      h("h2", {}, "What happened"),
      h("p", { class: "summary" }, visible(why.summary ?? "")),
      why.silent_members && h("p", { class: "warning" }, `Without what ${why.silent_members.join(" and ")} remembers: no answer.`),
      timeline(holders, ends, isOne));
  }

  /** Deletes a holder's key only if it still has this fencing token, so the next holder is never affected. */
  function release(hold, next) {
    const holder = visible(hold.display_name);
    confirm({
      title: `Release ${visible(name)}?`,
      text: `${holder} loses it at once${next ? `, and ${visible(next.display_name)} gets it` : ""}. Work that goes on in ${holder} is not protected any more.`,
      word: visible(name),
      action: "Release",
      run: async () => {
        const key = { key: hold.key };
        const done = await call("/v3/kv/txn", {
          compare: [{ ...key, target: "CREATE", result: "EQUAL", create_revision: hold.fencing_token }],
          success: [{ request_delete_range: key }],
        });
        show(said, done.succeeded ? `Released: ${holder} does not hold it any more.` : `Nothing was done: ${holder} did not hold it any more.`);
        app.refresh();
      },
    });
  }

  function holderCard(hold, why, label, next) {
    const since = Number(hold.acquired_millis ?? hold.since_millis ?? 0);
    const canRelease = app.overview()?.checks_rights && hold.key && hold.fencing_token;
    return h("section", { class: "holder", "aria-label": "Holder" },
      h("p", { class: "label" }, label),
      h("p", { class: "who" }, visible(hold.display_name)),
      why && state(hold, why),
      h("dl", {}, facts(hold, why, since).filter(([, value]) => value).map(([term, value]) => h("div", {}, h("dt", {}, term), h("dd", {}, value)))),
      canRelease && h("button", { class: "danger", "data-key": `release ${hold.key}`, onclick: () => release(hold, next) }, "Release …"));
  }

  root.append(
    h("p", {}, h("a", { href: "#/locks" }, "‹ All names")),
    h("h1", { class: "subject" }, visible(name)),
    said,
    answer);
  return { title: visible(name), refresh, everyTicks: 3, events: { types: ["ACQUIRED", "HANDED_OVER", "RELEASED"] } };
}

/** Describes whether the holder is alive, and what that means for the waiters. */
function state(hold, why) {
  const renewal = hold.last_renewal;
  const left = Number(why.remaining_millis ?? 0);
  if (left < 0 || !renewal) {
    return h("p", { class: "state" }, "No member remembers a renewal of its lease.");
  }
  if (now() - Number(renewal.millis) <= left) {
    const { host, process } = hold.holder?.labels ?? {};
    const place = host && process ? `process ${process} on ${host}` : "its process";
    return h("p", { class: "state good" }, `Its process is alive and renews the lease, so it holds this until it gives it back. If the work hangs, look at ${visible(place)}.`);
  }
  const cause = CAUSES[renewal.connection];
  return h("p", { class: "state late" },
    `It is late with its renewal${cause ? `; ${cause}` : ""}. Its lease ends in `, h("b", { "data-until": now() + left }), " unless it renews.");
}

function facts(hold, why, since) {
  const holder = hold.holder ?? {};
  const labels = Object.entries(holder.labels ?? {});
  const renewal = hold.last_renewal;
  return [
    ["Holds it for", since > 0 && [h("span", { "data-since": since }), h("small", {}, ` since ${time(since)}`)]],
    ...labels.map(([label, value]) => [label[0].toUpperCase() + label.slice(1), visible(value)]),
    ["Address", renewal?.address || holder.host],
    ["User", visible(holder.user ?? "")],
    ["Last renewal", renewal && [h("span", { "data-since": renewal.millis }), ` ago through ${renewal.member}`]],
    ["Lease", [hold.ttl_millis && `${duration(Number(hold.ttl_millis))} `, h("a", { href: `#/name/${leaseId(hold.lease_id)}` }, h("code", {}, leaseId(hold.lease_id)))]],
    ["Fencing token", hold.fencing_token && h("code", {}, hold.fencing_token)],
    ["Key", hold.key && h("code", {}, readable(hold.key))],
  ];
}

function waiter(hold) {
  const host = hold.holder?.host;
  return h("li", {},
    h("b", {}, visible(hold.display_name)), host && host !== hold.display_name && h("small", {}, ` ${host}`),
    Number(hold.since_millis) > 0 && [" for ", h("span", { "data-since": hold.since_millis })]);
}

/** Lists the previous holders, newest first, each with a bar proportional to its hold time. */
function timeline(holders, ends, isOne) {
  if (ends.length === 0) {
    return null;
  }
  const spans = ends.map((end, i) => {
    const before = isOne && i + 1 < ends.length ? Number(ends[i + 1].millis) : 0;
    const asked = Number(end.hold.since_millis ?? 0);
    return { end, from: asked > 0 ? Math.max(asked, before) : 0, to: Number(end.millis) };
  });
  const longest = Math.max(...spans.map((span) => (span.from > 0 ? span.to - span.from : 0)), 1);
  const holds = ends.filter((end) => end.cause !== "RESTORED").length;
  return [
    h("h2", {}, `Before: ${count(holds, isOne ? "holder" : "instance")}`),
    h("ol", { class: "timeline" }, spans.map(({ end, from, to }) => {
      const kind = end.cause === "EXPIRED" || end.cause === "RESTORED" ? "late" : end.by_holder ? "own" : "taken";
      const bar = h("span", { class: `bar ${kind}`, "aria-hidden": "true" });
      bar.style.width = `${from > 0 ? Math.max(1, (100 * (to - from)) / longest) : 0}%`;
      return h("li", {},
        h("time", { datetime: new Date(to).toISOString() }, time(to)),
        " ",
        h("span", { class: "past" },
          end.cause !== "RESTORED" && h("b", {}, visible(end.hold.display_name)), from > 0 && ` held it for ${duration(to - from)}`, bar,
          h("small", { class: kind }, reason(end))));
    })),
  ];
}
