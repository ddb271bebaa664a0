// The leases page: shows how many leases end over time, and which expire next.

import { call } from "./api.js";
import { chart } from "./chart.js";
import { h, show } from "./dom.js";
import { count, duration, leaseId, now, time, visible } from "./text.js";

const SHOWN = 50;

/** A lease with less than this fraction of its TTL left is overdue for renewal. */
const LATE = 1 / 3;

export function open(root) {
  const ended = chart("Ended in the last hour.", [["Revoked", "own"], ["Expired", "late"]], true, (seconds) => time(seconds * 1000).replace(/:\d\d$/, ""));
  const due = chart("Due in the next minute, unless renewed.", [["Leases", "accent"]], false, (seconds) => `${seconds} s`);
  const list = h("div");

  async function refresh() {
    const [load, soonest] = await Promise.all([
      call("/leasehold/v1/expiry-load"),
      call("/leasehold/v1/ending-soon", { limit: SHOWN }),
    ]);
    showEnded(load);
    showDue(load.due ?? []);
    const leases = soonest.leases ?? [];
    show(list, leases.length > 0
      ? h("ul", { class: "leases" }, leases.map(row))
      : h("p", { class: "quiet" }, "There are no leases that you may see."));
  }

  function showEnded(load) {
    const expired = load.expired ?? [];
    const revoked = load.revoked ?? [];
    const step = Number(load.interval_millis) / 1000;
    const end = Number(load.millis) / 1000;
    const times = expired.map((_, i) => end - (expired.length - 1 - i) * step);
    const sum = (numbers) => numbers.reduce((a, b) => a + b, 0);
    ended.update([times, revoked, expired], `${count(sum(expired), "lease")} expired, ${Number(sum(revoked)).toLocaleString()} revoked.`);
  }

  function showDue(counts) {
    const total = counts.reduce((a, b) => a + b, 0);
    const most = Math.max(0, ...counts);
    due.update([counts.map((_, i) => i + 1), counts],
      counts.length === 0 ? "There is no leader." : `${count(total, "lease")}, at most ${most.toLocaleString()} in one second.`);
  }

  root.append(
    h("h1", {}, "Leases"),
    h("div", { class: "charts" }, ended.figure, due.figure),
    h("h2", {}, "Soonest to end"),
    h("p", { class: "quiet" }, "A holder renews in time, so these numbers rise again. One that keeps falling belongs to a holder that is gone or stands still."),
    list);
  return { title: "Leases", refresh, everyTicks: 2 };
}

function row(lease) {
  const left = Number(lease.remaining_millis ?? 0);
  const ttl = Number(lease.ttl_millis);
  const isLate = left < ttl * LATE;
  const meter = h("span", { class: isLate ? "meter late" : "meter", "aria-hidden": "true" }, h("span"));
  meter.firstChild.style.width = `${Math.min(100, (100 * left) / ttl)}%`;
  const id = leaseId(lease.lease_id);
  const host = lease.holder?.host;
  return h("li", {},
    h("span", {}, h("a", { href: `#/name/${id}`, "data-key": id }, visible(lease.display_name)), host && host !== lease.display_name && h("small", {}, ` ${host}`)),
    meter,
    h("span", {}, h("b", { "data-until": now() + left }), ` left of ${duration(ttl)}`, isLate && h("small", { class: "late" }, " late")));
}
