// Runs the checks of leasectl doctor in the background, and discards their findings when the cluster changes.

import { call } from "./api.js";
import { problemsOf } from "./members.js";
import { now } from "./text.js";

/** An examination asks every member twice, so it runs less often than the pages refresh. */
const VALID_MILLIS = 30_000;
const RETRY_MILLIS = 5000;

/** The examinations of the cluster in its present situation. */
let current = { situation: null };

/** Discards the findings if an overview shows another situation, and returns whether it does. */
export function noteOverview(overview) {
  const situation = JSON.stringify([
    overview.user, overview.is_administrator, overview.leader, overview.term, overview.alarms,
    overview.members?.map((member) => [member.name, member.is_answering]), problemsOf(overview).length,
  ]);
  const isNew = situation !== current.situation;
  if (isNew) {
    current = { situation };
  }
  return isNew;
}

/**
 * Returns the latest examination at once, and starts another if it is due.
 *
 * The result has either findings, examined and millis; or the reason whyUnexamined; or isPending.
 *
 * @param onExamined called when a running examination has ended
 */
export function diagnosis(overview, onExamined) {
  if (overview.checks_rights && !overview.is_administrator) {
    return { whyUnexamined: "they need the role root" };
  }
  const { latest } = current;
  const age = latest ? now() - latest.millis : Infinity;
  current.onExamined = onExamined;
  if (!current.isRunning && age > (latest?.findings ? VALID_MILLIS : RETRY_MILLIS)) {
    examine(current);
  }
  return age < 2 * VALID_MILLIS ? latest : { isPending: true };
}

/** Discards the findings, so that the next call of diagnosis() examines the cluster again. */
export function forgetFindings() {
  current.latest = undefined;
}

async function examine(state) {
  const millis = now();
  state.isRunning = true;
  state.latest = await call("/leasehold/v1/examine").then(
    ({ findings = [], examined = [] }) => ({ findings, examined, millis }),
    (failure) => ({ whyUnexamined: failure.message, millis: now() }));
  state.isRunning = false;
  state.onExamined();
}
