// The top of the first page: says whether anything needs attention, and counts what is held.

import { call } from "./api.js";
import { diagnosis } from "./diagnosis.js";
import { h, show } from "./dom.js";
import { ago, countdown, since } from "./durations.js";
import { addressOf, holdings, LOCK_KINDS, troubleOf } from "./holds.js";
import { problemsOf } from "./members.js";
import { count, joined, leaseId, now, number, readable, visible } from "./text.js";

/** How many holders, and how many locks, the verdict names at most. */
const LISTED_MAX = 5;
const AT_RISK_MAX = 200;
const RECENT_MINUTES = 10;

/** Creates the verdict and the totals. */
export function status(app) {
  const verdict = h("section", { class: "verdict", "aria-label": "Status" }, h("h1", {}, "Checking …"));
  const tiles = h("ul", { class: "tiles" });

  /**
   * Checks the holders and shows the result.
   *
   * @param holds a HoldsResponse with totals
   * @returns the leases that are at risk, by ID
   */
  async function update(holds) {
    const { overview } = app.session();
    const [atRisk, load] = await Promise.all([
      overview.leader && call("/leasehold/v1/ending-soon", { limit: AT_RISK_MAX, at_risk: true, with_names: true }).catch(() => null),
      call("/leasehold/v1/expiry-load"),
    ]);
    const leases = (atRisk?.leases ?? []).filter(isWorthAttention);
    const waits = holds.long_waits ?? [];
    // The cluster may have changed while the requests were under way.
    const latest = app.session().overview ?? overview;
    const cluster = diagnosis(latest, app.refresh);
    const problems = [
      ...clusterProblems(cluster, latest).map(({ isSevere, text }) => ({ isSevere, words: [`${text} `, h("a", { href: "#/cluster" }, "Details")] })),
      ...(overview.leader && (!atRisk || holds.is_stale) ? [{ words: "The leader is not responding." }] : []),
      ...leases.map(leaseProblem),
      ...waits.map(waitProblem),
    ];
    const [tone, title] = headline(problems, cluster, holds);
    verdict.className = `verdict ${tone}`;
    show(verdict,
      h("h1", {}, title),
      problems.length === 0 && h("p", {}, "Every member responds, and no holder is known to be disconnected or about to expire."),
      problems.length > 0 && h("ul", {}, problems.filter(({ rank = 0 }) => rank < LISTED_MAX).map(({ key, words }) => h("li", { "data-key": key }, words))),
      leases.length > LISTED_MAX && h("p", {}, `${count(leases.length - LISTED_MAX, "more holder is", "more holders are")} at risk: see `, h("a", { href: "#/leases" }, "the leases that expire soonest"), "."),
      waits.length > LISTED_MAX && h("p", {}, "Long waits also for ", joined([...waits.slice(LISTED_MAX).map(nameLink), ...(holds.more_long_waits ? ["others"] : [])]), "."),
      caveats(holds, atRisk, cluster).map((words) => h("p", { class: "quiet" }, words)));
    show(tiles, totals(holds, overview, load));
    return new Map(leases.map((lease) => [lease.lease_id, lease]));
  }

  return { elements: [verdict, tiles], update };
}

/** Omits notes, and merges a finding that several members share. An examination also finds what the overview shows. */
function clusterProblems({ findings = [] }, overview) {
  const relevant = findings.filter((finding) => finding.severity === "PROBLEM" || finding.severity === "WARNING");
  return relevant.length === 0 ? problemsOf(overview) : [...new Set(relevant.map((finding) => finding.text))].map((text) => {
    const same = relevant.filter((finding) => finding.text === text);
    const members = joined(same.map((finding) => finding.member).filter(Boolean)).join("");
    return { isSevere: same[0].severity === "PROBLEM", text: visible(`${members || "Cluster"}: ${text}.`) };
  });
}

/** Returns the verdict's CSS class and title. It is green only if the cluster and all locks were checked. */
function headline(problems, cluster, holds) {
  if (problems.length > 0) {
    return [problems.some((problem) => problem.isSevere) ? "bad" : "late", `${count(problems.length, "thing needs", "things need")} attention`];
  }
  if (cluster.isPending) {
    return ["", "Checking …"];
  }
  return cluster.whyUnexamined || holds.is_partial ? ["", "Partly checked"] : ["good", "No problems found"];
}

/** A key with a lease that is never renewed is meant to expire, unless it is a lock's or an election's. */
function isWorthAttention(lease) {
  return troubleOf(lease) && (lease.names ?? []).some((name) => lease.last_renewal || name.kind !== "SERVICE");
}

function leaseProblem(lease, rank) {
  const trouble = lease.last_renewal || lease.missed_hand_over ? troubleOf(lease).clause : "has no renewal on record";
  return {
    rank,
    key: lease.lease_id,
    words: [
      h("a", { href: `#/name/${leaseId(lease.lease_id)}` }, visible(lease.display_name)), ` ${trouble}. It `, holdings(lease),
      "; its lease expires in ", countdown(lease.remaining_millis), ".",
    ],
  };
}

function nameLink(group) {
  return h("a", { href: addressOf(group.name, group.holds[0]) }, readable(group.name));
}

function waitProblem(group, rank) {
  const [first] = group.holds;
  return {
    rank,
    key: group.name,
    words: [
      nameLink(group),
      first.state !== "WAITING" ? ` is held by ${visible(first.display_name)}` : group.blocker ? ` is blocked by the key ${readable(group.blocker.key)}` : " has no holder",
      group.waiting === 1 ? ", and 1 client has been waiting for " : `, and ${number(group.waiting)} clients are waiting, the first for `,
      since(group.waiting_since_millis), ".",
    ],
  };
}

function caveats(holds, atRisk, cluster) {
  const countAge = Number(holds.count_age_millis ?? 0);
  return [
    cluster.findings && ["The checks of leasectl doctor ran ", ago(cluster.millis), "."],
    countAge > 0 && ["The totals, and which names have the most waiters, were counted ", ago(now() - countAge), "."],
    cluster.whyUnexamined && `The checks of leasectl doctor did not run: ${visible(cluster.whyUnexamined)}.`,
    (!atRisk || holds.is_stale) && "Holders could not be checked, and what follows may be out of date.",
    (holds.is_filtered || atRisk?.is_filtered) && "This covers only the names that you can read, and your own leases.",
    holds.is_partial && "There are more than 100,000 names. Totals, long waits, searches and the order by waiters cover only that many.",
    atRisk?.more && `Only the ${AT_RISK_MAX} leases that expire soonest were checked.`,
  ].filter(Boolean);
}

function totals(holds, overview, load) {
  const sum = (kinds, field) => (holds.totals ?? []).filter((total) => kinds.includes(total.kind)).reduce((all, total) => all + (total[field] ?? 0), 0);
  const contended = sum(LOCK_KINDS, "contended");
  const standby = sum(["ELECTION"], "holds") - sum(["ELECTION"], "names");
  const expired = (load.expired ?? []).slice((-RECENT_MINUTES * 60_000) / Number(load.interval_millis)).reduce((a, b) => a + b, 0);
  const period = now() - Number(load.started_millis) < RECENT_MINUTES * 60_000 ? `since ${overview.member} started` : `in ${RECENT_MINUTES} min`;
  return [
    tile("#/locks?kind=LOCKS", "Locks", sum(LOCK_KINDS, "names"), `${number(contended)} with waiters`),
    tile("#/locks?kind=ELECTION", "Elections", sum(["ELECTION"], "names"), `${count(standby, "candidate")} on standby`),
    tile("#/locks?kind=SERVICE", "Services", sum(["SERVICE"], "names"), count(sum(["SERVICE"], "holds"), "instance")),
    tile("#/leases", "Leases in the cluster", overview.leases ?? 0, `${number(expired)} expired ${period}`),
  ];
}

function tile(href, title, total, detail) {
  return h("li", {}, h("a", { href, "data-key": href }, h("span", {}, title), " ", h("b", {}, number(total)), " ", h("small", {}, detail)));
}
