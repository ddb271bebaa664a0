// Enforces the rule of all pages: a page shows what is true now, or says how old it is.

import { Refusal } from "./api.js";
import { h, show } from "./dom.js";
import { paced } from "./pace.js";
import { joined, now, runningDuration, time, visible } from "./text.js";

/** Data counts as current for this long. Every page polls more often. */
const CURRENT_MILLIS = 8000;

const banner = document.getElementById("age");

/**
 * Polls the member, and records how old the data on display is. Ages are by the browser's wall clock, because its
 * monotonic clock may stop while the computer sleeps.
 *
 * @param refresh fetches and shows data. Its result may have these fields: asOf, if the data is older than this call;
 *   isStale, if no leader has confirmed the data; and isPaused
 * @param onSettled called after each refresh, with its failure or null
 * @returns an object with these fields, the latest failure, and the functions of paced()
 */
export function poll(refresh, onSettled) {
  const source = { asOf: null, failure: null, openedAt: Date.now() };
  return Object.assign(source, paced(async () => {
    const begun = Date.now();
    try {
      const { asOf = begun, isStale = false, isPaused = false } = (await refresh()) ?? {};
      Object.assign(source, { asOf, isStale, isPaused, failure: null });
    } catch (failure) {
      if (!(failure instanceof Refusal)) {
        reportError(failure);
      }
      source.failure = failure;
    }
    onSettled(source.failure);
  }));
}

export function isCurrent(source) {
  return source.failure === null && Date.now() - (source.asOf ?? source.openedAt) < CURRENT_MILLIS;
}

/**
 * Says how old a page is, unless it is current. An old page turns grey.
 *
 * @param source the page's poll
 * @param cluster the overview's poll, with its latest answer and the time at which it last named a leader
 * @returns whether the page's durations should keep running
 */
export function showAge(source, cluster) {
  const { overview } = cluster;
  const member = visible(overview?.member ?? "The member");
  const failure = source.failure ?? cluster.failure;
  const isOld = !source.isPaused && (failure !== null || !isCurrent(source));
  let words = null;
  if (source.isPaused) {
    words = ["Paused. ", age(source)];
  } else if (isOld) {
    words = failure !== null && failure.status !== 0
      ? [age(source), `${member} reports: `, h("b", {}, visible(failure.message))]
      : [age(source), failure ? `${member} is not responding (${failure.message}). ` : "An update is overdue. ", otherMembers(overview)];
  } else if (overview !== null && (source.isStale || !overview.leader)) {
    const changes = overview.leader || cluster.ledAt === null ? "recent changes" : ["changes since ", ...moment(cluster.ledAt)];
    words = [`${member} cannot reach a leader, so this page may lack `, changes, ". ", otherMembers(overview)];
  }
  show(banner, words && h("p", {}, words));
  document.body.classList.toggle("stale", isOld);
  return !isOld && !source.isPaused;
}

export function hideAge() {
  show(banner);
  document.body.classList.remove("stale");
}

function age(source) {
  return source.asOf !== null && ["This page is from ", ...moment(source.asOf), ". "];
}

/** Formats a time of the browser's clock. Screen readers would announce each second of the running age. */
function moment(millis) {
  const ago = Date.now() - millis;
  return [time(now() - ago), h("span", { "aria-hidden": "true" }, `, ${runningDuration(ago)} ago`)];
}

/** Links to the same page on the other members. */
function otherMembers(overview) {
  const links = (overview?.members ?? [])
    .filter((member) => member.name !== overview.member && /^https?:\/\//.test(member.client_urls?.[0] ?? ""))
    .map((member) => h("a", { href: `${member.client_urls[0].replace(/\/$/, "")}/ui/${location.hash}` }, visible(member.name)));
  return links.length > 0 ? ["Try ", ...joined(links, "or"), "."] : [];
}
