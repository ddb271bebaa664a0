// The top of the first page: says whether anything needs attention, and counts what is held.

import { call } from "./api.js";
import { diagnosis } from "./diagnosis.js";
import { h, show } from "./dom.js";
import { addressOf, firstWaiter, holdings, isLongWait, LOCK_KINDS, TROUBLES } from "./holds.js";
import { count, leaseId, now, number, readable, visible } from "./text.js";

const LISTED_MAX = 6;
const AT_RISK_MAX = 200;
const RECENT_MINUTES = 10;

/**
 * Creates the verdict and the totals.
 *
 * @param onOutdated called when the verdict needs an update
 */
export function status(app, onOutdated) {
  const diagnose = diagnosis(onOutdated);
  const verdict = h("section", { class: "verdict", "aria-label": "Status" }, h("h1", {}, "Checking …"));
  const tiles = h("ul", { class: "tiles" });

  /**
   * Checks the holders and shows the result.
   *
   * @param holds the most contended names, with totals
   * @returns the leases that are at risk, by ID
   */
  async function update(holds) {
    const overview = app.overview();
    const [atRisk, load] = await Promise.all([
      overview.leader && call("/leasehold/v1/ending-soon", { limit: AT_RISK_MAX, at_risk: true, with_names: true }).catch(() => null),
      call("/leasehold/v1/expiry-load"),
    ]);
    const leases = (atRisk?.leases ?? []).filter(isWorthAttention);
    const cluster = diagnose(overview);
    const problems = [
      ...cluster.problems.map(({ isSevere, text }) => ({ isSevere, words: [`${text} `, h("a", { href: "#/cluster?examine" }, "Details")] })),
      ...(overview.leader && (!atRisk || holds.is_stale) ? [{ words: "The leader is not responding." }] : []),
      ...leases.map(leaseProblem),
      ...(holds.groups ?? []).filter(isLongWait).map(waitProblem),
    ];
    const [tone, title] = headline(problems, cluster);
    verdict.className = `verdict ${tone}`;
    show(verdict,
      h("h1", {}, title),
      problems.length === 0 && h("p", {}, "Every member responds, and no holder is known to be disconnected or about to expire."),
      problems.length > 0 && h("ul", {}, problems.slice(0, LISTED_MAX).map((problem) => h("li", {}, problem.words))),
      problems.length > LISTED_MAX && h("p", {}, `${number(problems.length - LISTED_MAX)} more: see the list below, and `, h("a", { href: "#/leases" }, "the leases that expire soonest"), "."),
      caveats(holds, atRisk, cluster).map((text) => h("p", { class: "quiet" }, text)));
    show(tiles, totals(holds, overview, load));
    return new Map(leases.map((lease) => [lease.lease_id, lease]));
  }

  return { elements: [verdict, tiles], update };
}

/** Returns the verdict's CSS class and title. It is green only if the cluster has passed an examination. */
function headline(problems, cluster) {
  if (problems.length > 0) {
    return [problems.some((problem) => problem.isSevere) ? "bad" : "late", `${count(problems.length, "thing needs", "things need")} attention`];
  }
  if (cluster.isPending) {
    return ["", "Checking …"];
  }
  return cluster.whyUnexamined ? ["", "Partly checked"] : ["good", "No problems found"];
}

/** A key with a lease that is never renewed is meant to expire, unless it is a lock's or an election's. */
function isWorthAttention(lease) {
  return lease.status in TROUBLES && (lease.names ?? []).some((name) => lease.last_renewal || name.kind !== "SERVICE");
}

function leaseProblem(lease) {
  const trouble = lease.last_renewal ? TROUBLES[lease.status].clause : "has no renewal on record";
  const until = now() + Number(lease.remaining_millis ?? 0);
  return {
    words: [
      h("a", { href: `#/name/${leaseId(lease.lease_id)}` }, visible(lease.display_name)), ` ${trouble}. It `, ...holdings(lease),
      "; its lease expires in ", h("span", { "data-until": until }), ".",
    ],
  };
}

function waitProblem(group) {
  return {
    words: [
      h("a", { href: addressOf(group.name, group.holds[0]) }, readable(group.name)), ` is held by ${visible(group.holds[0].display_name)}, and `,
      group.waiting === 1 ? "1 client has been waiting for " : `${number(group.waiting)} clients are waiting, the first for `,
      h("span", { "data-since": firstWaiter(group).since_millis }), ".",
    ],
  };
}

function caveats(holds, atRisk, cluster) {
  return [
    cluster.whyUnexamined && `The checks of leasectl doctor did not run: ${cluster.whyUnexamined}.`,
    (!atRisk || holds.is_stale) && "Holders could not be checked, and what follows may be out of date.",
    (holds.is_filtered || atRisk?.is_filtered) && "This covers only the names that you can read, and your own leases.",
    holds.is_partial && "There are more than 100,000 names. Totals, searches and the order by waiters cover only that many.",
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
