// Shows the page that the URL selects, refreshes it, and prompts for a login when needed.

import { call, follow, hasToken, logOut } from "./api.js";
import * as cluster from "./cluster.js";
import { leaveActions } from "./confirm.js";
import { noteOverview } from "./diagnosis.js";
import { h } from "./dom.js";
import { advanceDurations } from "./durations.js";
import * as events from "./events.js";
import { hideAge, isCurrent, poll, showAge } from "./freshness.js";
import { showHealth, showUser } from "./header.js";
import * as leases from "./leases.js";
import * as locks from "./locks.js";
import * as login from "./login.js";
import * as name from "./name.js";
import * as partitions from "./partitions.js";
import { setClock } from "./text.js";

const PAGES = { locks, name, partitions, leases, events, cluster };
const TICK_MILLIS = 1000;
const OVERVIEW_TICKS = 3;

const main = document.getElementById("main");

/** The poll of the current user's overview. Its field overview is null until the first response. */
let session = newSession();
let page = null;
let stopEvents = () => {};
let ticks = 0;

/** Opens the page that the URL selects: "#/PAGE/ARGUMENT?OPTION=VALUE". */
function route() {
  const [path, query] = location.hash.replace(/^#\/?/, "").split("?");
  const [which, ...rest] = path.split("/");
  const isKnown = Object.hasOwn(PAGES, which);
  for (const link of document.querySelectorAll("nav a")) {
    const isOpen = link.hash === `#/${isKnown && which !== "name" ? which : "locks"}`;
    isOpen ? link.setAttribute("aria-current", "page") : link.removeAttribute("aria-current");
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
 * which fetches and shows the page's data, see poll(); everyTicks, the refresh interval; events, the events that
 * trigger a refresh; and happened(), which receives them.
 */
function open(module, argument, options) {
  const isFirst = page === null;
  const root = h("div");
  leaveActions();
  main.replaceChildren(root);
  const opened = module.open(root, argument, options, { session: () => session, refresh: () => opened.poll.now(), route });
  opened.poll = poll(() => (opened === page && session.overview !== null ? opened.refresh?.() : { asOf: null }), (failure) => opened === page && settled(failure));
  page = opened;
  document.title = `${page.title} – Leasehold`;
  // Do not focus a field on a phone: the on-screen keyboard would cover the page.
  const isPhone = matchMedia("(pointer: coarse)").matches && !page.isLogin;
  const field = isPhone ? null : root.querySelector("[data-first]");
  if (field !== null || !isFirst) {
    (field ?? main).focus({ preventScroll: true });
    scrollTo(0, 0);
  }
  if (session.overview !== null) {
    page.poll.now();
  } else if (!page.isLogin) {
    session = newSession();
    session.now();
  }
  listen();
  showState();
}

function newSession() {
  const created = poll(() => created === session && fetchOverview(created), (failure) => created === session && settled(failure));
  return Object.assign(created, { overview: null, ledAt: null });
}

/** Fetches the overview. The page is refreshed at once if the cluster has changed, or responds again. */
async function fetchOverview(asked) {
  const begun = Date.now();
  const overview = await call("/leasehold/v1/overview");
  if (asked !== session) {
    return; // the response is for the previous user
  }
  const isBack = asked.overview === null || !isCurrent(asked);
  asked.overview = overview;
  asked.ledAt = overview.leader ? begun : asked.ledAt;
  setClock(Number(overview.millis));
  if (noteOverview(overview) || isBack) {
    page.poll.now();
  }
  if (isBack) {
    listen();
  }
}

/** Shows the login page if a request has failed because the user is unknown. */
function settled(failure) {
  // The name in a client certificate may not be an existing user.
  if (!page.isLogin && (failure?.needsLogin || (failure?.isNoRight && session.overview === null && !hasToken()))) {
    askLogin();
  }
  showState();
}

/** Shows the login page. All data is fetched again after the login. */
function askLogin() {
  session = newSession();
  open(login, "", null);
}

function leave() {
  logOut();
  session = newSession();
  route();
}

/** Updates the header, the page's age and its running durations. */
function showState() {
  showUser(session.overview, hasToken() ? ["Log out", leave] : ["Change user", askLogin]);
  showHealth(session.overview, page.isLogin || isCurrent(session));
  if (page.isLogin) {
    hideAge();
  } else if (showAge(session.overview === null ? session : page.poll, session)) {
    advanceDurations(main);
  }
}

/** Subscribes to the page's events while the tab is visible and the user is known. */
function listen() {
  stopEvents();
  stopEvents = () => {};
  const listening = page;
  if (session.overview !== null && listening.events && !document.hidden) {
    stopEvents = follow(listening.events, (message) => {
      listening.happened?.(message);
      listening.poll.later();
    });
  }
}

setInterval(() => {
  if (document.hidden || page.isLogin) {
    return;
  }
  ticks++;
  showState();
  if (ticks % OVERVIEW_TICKS === 0 || !isCurrent(session)) {
    session.later();
  }
  if (ticks % page.everyTicks === 0 || !isCurrent(page.poll)) {
    page.poll.later();
  }
}, TICK_MILLIS);

document.addEventListener("visibilitychange", () => {
  listen();
  if (!document.hidden && !page.isLogin) {
    showState();
    session.now();
    page.poll.now();
  }
});
document.addEventListener("keydown", (event) => {
  const isTyping = event.target.closest("input, select, textarea, dialog") !== null;
  if (event.key === "/" && !isTyping && !event.ctrlKey && !event.metaKey) {
    event.preventDefault();
    const search = document.querySelector("search:not([hidden]) input");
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
