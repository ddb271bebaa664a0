// Describes a single holder: who it is, and whether it is alive.

import { h } from "./dom.js";
import { ago, countdown, since } from "./durations.js";
import { requestDetails } from "./handover.js";
import { isUnobserved, leaseLink, modeLabel, processOf, valueOf } from "./holds.js";
import { duration, now, readable, time, visible } from "./text.js";

/** A member pings a holder whose last renewal is older than this. */
const FRESH_MILLIS = 5000;

export function holderCard(hold, why, buttons) {
  const isCertain = hold.state !== "HOLDING_OR_WAITING";
  return h("section", { class: "holder", "data-key": `${hold.lease_id} ${hold.fencing_token}`, "aria-label": "Holder" },
    h("p", { class: "label" }, !isCertain ? "Holding or waiting" : why.kind === "ELECTION" ? "Leader" : "Held by", " ", !why.is_lease && modeLabel(hold)),
    h("p", { class: "who" }, visible(hold.display_name)),
    state(hold, why),
    hold.hand_over && h("p", { class: "warning request" }, "It was asked ", ago(hold.hand_over.millis), " to hand over", requestDetails(hold.hand_over, why.holds)),
    h("dl", {}, facts(hold, why).filter(([, value]) => value).map(([term, value]) => h("div", { "data-key": term }, h("dt", {}, term), h("dd", {}, value)))),
    buttons);
}

/** Describes what is known about the holder. It is green only after a recent sign of life. */
function state(hold, why) {
  const renewal = hold.last_renewal;
  const left = Number(why.remaining_millis ?? 0);
  const line = (tone, ...words) => h("p", { class: `state ${tone}` }, ...words);
  const warn = (...words) => line("late", ...words, " The lease expires in ", h("b", {}, countdown(left)), " unless it is renewed.");
  if (hold.missed_hand_over) {
    return line("late", "It missed the deadline of a hand-over, so the cluster withholds its renewals. The lease expires in ", h("b", {}, countdown(left)), ".");
  }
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
      if (isUnobserved(hold)) {
        return line("", "It renewed its lease ", ago(renewal.millis), ". The member cannot see its connection, so its process may have exited since. If so, the lease expires in ", h("b", {}, countdown(left)), ".");
      }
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

function facts(hold, why) {
  const from = why.is_lease ? 0 : Number(hold.acquired_millis ?? 0);
  const holder = hold.holder ?? {};
  const labels = Object.entries(holder.labels ?? {});
  const renewal = hold.last_renewal;
  return [
    [why.kind === "ELECTION" ? "Leading for" : "Held for", from > 0 && [since(from), h("small", {}, ` since ${time(from)}`)]],
    ...labels.map(([label, value]) => [visible(label.charAt(0).toUpperCase() + label.slice(1)), visible(value)]),
    ["Address", renewal?.address || holder.host],
    ["User", visible(holder.user ?? "")],
    ["Last renewal", renewal && [ago(renewal.millis), ` via ${renewal.member}`]],
    ["Lease", leaseLink(hold)],
    ["TTL", hold.ttl_millis && duration(Number(hold.ttl_millis))],
    ["Proposal", why.kind === "ELECTION" && h("code", {}, valueOf(hold))],
    ["Priority", hold.priority],
    ["Fencing token", !why.is_lease && hold.fencing_token && h("code", {}, hold.fencing_token)],
    ["Key", !why.is_lease && hold.key && h("code", {}, readable(hold.key))],
  ];
}
