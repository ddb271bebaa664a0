// The leases page: shows how many leases end over time, and which expire next.

import { call } from "./api.js";
import { chart } from "./chart.js";
import { h, show } from "./dom.js";
import { countdown } from "./durations.js";
import { holdings, troubleLabel } from "./holds.js";
import { count, duration, leaseId, time, visible } from "./text.js";

const SHOWN = 50;
const UNAVAILABLE = 503;

/** A lease with less than this fraction of its TTL left has missed renewals. */
const LATE = 1 / 3;

export function open(root) {
  const ended = chart("Ended in the last hour.", [["Revoked", "own"], ["Expired", "late"]], true, (seconds) => time(seconds * 1000).replace(/:\d\d$/, ""));
  const due = chart("Due in the next minute, unless renewed.", [["Leases", "accent"]], false, (seconds) => `${seconds} s`);
  const list = h("div");

  async function refresh() {
    const [load, soonest] = await Promise.all([
      call("/leasehold/v1/expiry-load"),
      call("/leasehold/v1/ending-soon", { limit: SHOWN, with_names: true }).catch((failure) => {
        if (failure.status !== UNAVAILABLE) {
          throw failure;
        }
        return null;
      }),
    ]);
    showEnded(load);
    showDue(load.due ?? []);
    const leases = soonest?.leases ?? [];
    show(list,
      leases.length > 0 && h("ul", { class: "leases" }, leases.map((lease) => row(lease, soonest))),
      h("p", { class: "quiet" },
        soonest === null ? "Unknown: only the leader knows when leases expire, and none answers." : leases.length === 0 && "No leases found.",
        soonest?.more && `Showing ${leases.length}${soonest.total ? ` of ${count(soonest.total, "lease")}` : ""}.`,
        soonest?.is_filtered && " Only your own leases are listed."));
  }

  function showEnded(load) {
    const expired = load.expired ?? [];
    const revoked = load.revoked ?? [];
    const step = Number(load.interval_millis) / 1000;
    const end = Number(load.millis) / 1000;
    const times = expired.map((_, i) => end - (expired.length - 1 - i) * step);
    const sum = (numbers) => numbers.reduce((a, b) => a + b, 0);
    const gap = Number(load.started_millis) > (times[0] - step) * 1000 ? ` Counts are incomplete before ${time(load.started_millis)}, when this member started.` : "";
    ended.update([times, revoked, expired], `${count(sum(expired), "lease")} expired, ${Number(sum(revoked)).toLocaleString()} revoked.${gap}`);
  }

  function showDue(counts) {
    const total = counts.reduce((a, b) => a + b, 0);
    const most = Math.max(0, ...counts);
    due.update([counts.map((_, i) => i + 1), counts],
      counts.length === 0 ? "Unknown: no leader answers." : `${count(total, "lease")}, at most ${most.toLocaleString()} in one second.`);
  }

  root.append(
    h("h1", {}, "Leases"),
    h("div", { class: "charts" }, ended.figure, due.figure),
    h("h2", {}, "Expiring soonest"),
    h("p", { class: "quiet" }, "Each renewal resets a lease’s time. If it keeps falling, the holder has stopped renewing."),
    list);
  return { title: "Leases", refresh, everyTicks: 2 };
}

function row(lease, soonest) {
  const left = Number(lease.remaining_millis ?? 0);
  const ttl = Number(lease.ttl_millis);
  const isLate = left < ttl * LATE;
  const meter = h("span", { class: isLate ? "meter late" : "meter", "aria-hidden": "true" }, h("span"));
  meter.firstChild.style.width = `${Math.min(100, (100 * left) / ttl)}%`;
  const id = leaseId(lease.lease_id);
  const host = lease.holder?.host;
  return h("li", { "data-key": id },
    h("span", {}, h("a", { href: `#/name/${id}`, "data-key": id }, visible(lease.display_name)), host && host !== lease.display_name && h("small", {}, ` ${host}`)),
    h("span", { class: "holdings" }, lease.names ? holdings(lease) : h("small", {}, soonest.is_filtered ? "no keys that you can read" : "no keys"), " ", troubleLabel(lease)),
    meter,
    h("span", {}, h("b", {}, countdown(left)), ` left of ${duration(ttl)}`));
}
