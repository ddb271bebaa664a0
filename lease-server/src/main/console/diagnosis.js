// Runs the checks of leasectl doctor in the background, for the first page.

import { call } from "./api.js";
import { problemsOf } from "./cluster.js";
import { joined, visible } from "./text.js";

/** An examination asks every member twice and reads all leases, so it runs less often than the page refreshes. */
const VALID_MILLIS = 30_000;

/**
 * Returns a function that gives the cluster's problems for an overview, without waiting for an examination.
 *
 * If the problems come from the overview alone, the result also has either isPending or the reason whyUnexamined.
 *
 * @param onExamined called when an examination has ended
 */
export function diagnosis(onExamined) {
  let latest = null;
  let isRunning = false;

  async function examine(situation) {
    isRunning = true;
    const result = await call("/leasehold/v1/examine").then(
      (answer) => ({ problems: problemsAmong(answer.findings ?? []) }),
      (failure) => ({ problems: [], whyUnexamined: failure.message }));
    latest = { ...result, situation, endedAt: performance.now() };
    isRunning = false;
    onExamined();
  }

  return (overview) => {
    const problems = problemsOf(overview);
    if (overview.checks_rights && !overview.is_administrator) {
      return { problems, whyUnexamined: "they need the role root" };
    }
    // Findings are out of date once the overview shows a change.
    const situation = JSON.stringify([overview.leader, overview.members?.map((member) => member.is_answering), problems.length]);
    const isCurrent = latest?.situation === situation;
    if (!isRunning && (!isCurrent || performance.now() - latest.endedAt > VALID_MILLIS)) {
      examine(situation);
    }
    if (!isCurrent) {
      return { problems, isPending: true };
    }
    // An examination also finds what the overview shows.
    return { problems: latest.problems.length > 0 ? latest.problems : problems, whyUnexamined: latest.whyUnexamined };
  };
}

/** Omits notes, and merges a finding that several members share. */
function problemsAmong(findings) {
  const relevant = findings.filter((finding) => finding.severity === "PROBLEM" || finding.severity === "WARNING");
  return [...new Set(relevant.map((finding) => finding.text))].map((text) => {
    const same = relevant.filter((finding) => finding.text === text);
    const members = joined(same.map((finding) => finding.member).filter(Boolean)).join("");
    return { isSevere: same[0].severity === "PROBLEM", text: visible(`${members || "Cluster"}: ${text}.`) };
  });
}
