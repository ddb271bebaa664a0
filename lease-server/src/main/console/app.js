// Shows the page that the URL selects, refreshes it, and prompts for a login when needed.

import { call, follow, hasToken, logOut, Refusal } from "./api.js";
import { h, show } from "./dom.js";
import { count, now, runningDuration, setClock, visible } from "./text.js";
import * as cluster from "./cluster.js";
import * as events from "./events.js";
import * as leases from "./leases.js";
import * as locks from "./locks.js";
import * as login from "./login.js";
import * as name from "./name.js";
import { paced } from "./pace.js";
import * as partitions from "./partitions.js";

const PAGES = { locks, name, partitions, leases, events, cluster };
const TICK_MILLIS = 1000;
const OVERVIEW_TICKS = 5;

const main = document.getElementById("main");
const notice = document.getElementById("notice");
const health = document.getElementById("health");
const user = document.getElementById("user");

/** The latest overview of the cluster and the user; null until the first response. */
let overview = null;
let page = null;
let stopEvents = () => {};
let ticks = 0;

/** Opens the page that the URL selects: "#/PAGE/ARGUMENT?OPTION=VALUE". */
function route() {
  const [path, query] = location.hash.replace(/^#\/?/, "").split("?");
  const [which, ...rest] = path.split("/");
  const isKnown = Object.hasOwn(PAGES, which);
  for (const link of document.querySelectorAll("nav a")) {
    const isCurrent = link.hash === `#/${isKnown && which !== "name" ? which : "locks"}`;
    isCurrent ? link.setAttribute("aria-current", "page") : link.removeAttribute("aria-current");
  }
  open(isKnown ? PAGES[which] : locks, decoded(rest.join("/")), new URLSearchParams(query));
}

function decoded(text) {
  try {
    return decodeURIComponent(text);
  } catch {
    return text; // a hand-typed URL may not be validly encoded
  }
}

/**
 * Replaces the current page.
 *
 * A module's open(root, argument, options, app) returns an object with a title and these optional fields: refresh(),
 * which fetches the page's data; everyTicks, the refresh interval; and events, the events that trigger a refresh.
 */
function open(module, argument, options) {
  const isFirst = page === null;
  const root = h("div");
  const problem = h("p", { class: "refusal", role: "alert" });
  main.replaceChildren(problem, root);
  const opened = module.open(root, argument, options, { overview: () => overview, refresh: () => opened.ask.now(), route });
  opened.ask = paced(() => ask(opened, problem));
  page = opened;
  document.title = `${page.title} – Leasehold`;
  // Do not focus a field on a phone: the on-screen keyboard would cover the page.
  const isPhone = matchMedia("(pointer: coarse)").matches && !page.isLogin;
  const field = isPhone ? null : root.querySelector("[data-first]");
  if (field !== null || !isFirst) {
    (field ?? main).focus({ preventScroll: true });
    scrollTo(0, 0);
  }
  page.ask.now();
  listen();
}

/** Shows the login page. All data is fetched again after the login. */
function askLogin() {
  overview = null;
  user.hidden = true;
  open(login, "", null);
}

async function ask(asked, problem) {
  if (asked !== page) {
    return;
  }
  try {
    if (overview === null && !asked.isLogin) {
      await look();
    }
    await asked.refresh?.();
    tick();
    main.classList.remove("stale");
    problem.textContent = "";
  } catch (failure) {
    if (!(failure instanceof Refusal)) {
      reportError(failure);
    }
    if (asked === page && !failed(failure)) {
      main.classList.add("stale");
      problem.textContent = failure.message.replace(/^\w+: /, "");
    }
  }
}

/** Subscribes to the page's events while the tab is visible and the user is known. */
function listen() {
  stopEvents();
  stopEvents = () => {};
  const listening = page;
  if (overview !== null && listening.events && !document.hidden) {
    stopEvents = follow(listening.events, (message) => {
      listening.happened?.(message);
      listening.ask.later();
    });
  }
}

/** Handles authentication and connection failures; returns whether the failure was one of these. */
function failed(failure) {
  // The name in a client certificate may not be an existing user.
  const isUnknown = failure.needsLogin || (failure.isNoRight && overview === null && !hasToken());
  if (isUnknown && !page.isLogin) {
    askLogin();
  } else if (failure.status === 0) {
    lost(failure);
  }
  return isUnknown || failure.status === 0;
}

/** Reports that the member is not responding, and links to the same page on the other members. */
function lost(failure) {
  const others = (overview?.members ?? [])
    .filter((member) => member.name !== overview.member && /^https?:\/\//.test(member.client_urls?.[0] ?? ""))
    .map((member) => h("a", { href: `${member.client_urls[0].replace(/\/$/, "")}/ui/${location.hash}` }, member.name));
  const text = `${overview?.member ?? "The member"} is not responding (${failure.message}), so this page is out of date. `;
  show(notice, h("p", {}, text, others.length > 0 && "Continue on ", others.flatMap((link, i) => (i > 0 ? [" or ", link] : [link]))));
  say("bad", "No response");
  main.classList.add("stale");
}

/** Fetches the cluster overview, and subscribes to events after the first response. */
async function look() {
  const answer = await call("/leasehold/v1/overview");
  if (page.isLogin) {
    return; // the response is for the previous user
  }
  const isFirst = overview === null;
  overview = answer;
  setClock(Number(overview.millis));
  show(notice);
  const members = (overview.members ?? []).filter((member) => member.name);
  const unstarted = (overview.members ?? []).length - members.length;
  const answering = members.filter((member) => member.is_answering).length;
  const alarms = overview.alarms ?? [];
  if (overview.leader) {
    const isWell = answering === members.length && alarms.length === 0;
    const more = unstarted > 0 ? `, ${unstarted} not started yet` : "";
    const alarm = alarms.length > 0 ? `, alarm ${alarms.join(", ")}` : "";
    say(isWell ? "good" : "late", `${overview.leader} leads, ${answering} of ${count(members.length, "member")} up${more}${alarm}`);
  } else {
    say("bad", "No leader");
  }
  user.hidden = false;
  const [change, changed] = hasToken() ? ["Log out", leave] : ["Change user", askLogin];
  show(user, overview.checks_rights ? [`${visible(overview.user)} `, h("button", { "data-key": "leave", onclick: changed }, change)] : "Read-only");
  if (isFirst) {
    listen();
  } else if (main.classList.contains("stale")) {
    page.ask.later();
  }
}

/** Updates the health text only if it has changed, because screen readers announce every update. */
function say(className, text) {
  if (health.textContent !== text) {
    health.className = className;
    health.textContent = text;
  }
}

function leave() {
  logOut();
  overview = null;
  user.hidden = true;
  say("", "");
  route();
}

/** Advances the displayed durations between responses. */
function tick() {
  for (const element of main.querySelectorAll("[data-since]")) {
    element.textContent = runningDuration(now() - Number(element.dataset.since));
  }
  for (const element of main.querySelectorAll("[data-until]")) {
    element.textContent = runningDuration(Number(element.dataset.until) - now());
  }
}

setInterval(() => {
  if (document.hidden || page.isLogin) {
    return;
  }
  ticks++;
  tick();
  if (ticks % OVERVIEW_TICKS === 0) {
    look().catch(failed);
  }
  if (ticks % (page.everyTicks ?? Infinity) === 0) {
    page.ask.later();
  }
}, TICK_MILLIS);

document.addEventListener("visibilitychange", () => {
  listen();
  if (!document.hidden) {
    page.ask.now();
  }
});
document.addEventListener("keydown", (event) => {
  const isTyping = event.target.closest("input, select, textarea, dialog") !== null;
  if (event.key === "/" && !isTyping && !event.ctrlKey && !event.metaKey) {
    event.preventDefault();
    const search = document.getElementById("search");
    search ? search.focus() : (location.hash = "#/locks");
  }
});
document.getElementById("skip").addEventListener("click", () => main.focus());
document.querySelector("header").addEventListener("click", (event) => {
  if (page.isLogin && event.target.closest("a")?.hash === location.hash) {
    route(); // the URL does not change, so no hashchange event fires
  }
});
addEventListener("hashchange", route);
route();
