// The cluster page: shows each member's status and the findings of the cluster checks, and transfers leadership.

import { call } from "./api.js";
import { confirm } from "./confirm.js";
import { diagnosis, forgetFindings } from "./diagnosis.js";
import { h, show } from "./dom.js";
import { ago } from "./durations.js";
import { figures, problemsOf } from "./members.js";
import { count, visible } from "./text.js";

export function open(root, argument, options, app) {
  const members = h("div");
  const findings = h("div", { class: "diagnosis" });

  /** Shows the same overview as the header, so that the two always agree. */
  function refresh() {
    const { overview, asOf } = app.session();
    show(members,
      h("p", {}, overview.leader ? `${overview.leader} leads in term ${overview.term}. ` : `${overview.member} has no leader. `, count(overview.leases ?? 0, "lease"), "."),
      h("ul", { class: "members" }, (overview.members ?? []).map((member) => card(member, overview, move))));
    show(findings, report(diagnosis(overview, app.refresh), overview, examineAgain));
    return { asOf };
  }

  function examineAgain() {
    forgetFindings();
    app.refresh();
  }

  function move(to, overview) {
    confirm({
      title: `Make ${to} the leader?`,
      text: `${overview.leader} transfers leadership. Requests pause briefly, usually for less than a second, and no lease is lost.`,
      word: to,
      action: "Transfer leadership",
      run: async () => {
        await call("/leasehold/v1/leadership/transfer", { to, term: overview.term });
        app.session().now();
        return `Leadership was transferred to ${to}.`;
      },
    });
  }

  root.append(h("h1", {}, "Cluster"), members, h("h2", {}, "Diagnosis"), findings);
  return { title: "Cluster", refresh, everyTicks: 1 };
}

function card(member, overview, move) {
  if (!member.name) {
    return h("li", {},
      h("h2", {}, visible(member.peer_address)),
      h("p", { class: "state" }, "Not started yet."),
      h("p", { class: "quiet" }, "It joins when a member with this peer address starts. To cancel: ", h("code", {}, `leasectl member remove ${BigInt(member.id).toString(16)}`)));
  }
  const isLeader = member.name === overview.leader;
  return h("li", { class: member.is_answering ? null : "down", "data-key": member.name },
    h("h2", {}, member.name, isLeader && h("small", { class: "badge" }, "leader"), member.is_learner && h("small", {}, " learner, without a vote"), member.name === overview.member && h("small", {}, " serves this page")),
    member.is_answering
      ? h("dl", {}, figures(member).filter(({ value }) => value).map(({ term, value, problem }) => h("div", { class: problem ? "late" : null }, h("dt", {}, term), h("dd", {}, value))))
      : h("p", { class: "state late" }, "Not responding."),
    h("p", { class: "quiet" }, (member.client_urls ?? []).map(visible).join(", ")),
    !isLeader && !member.is_learner && member.is_answering && overview.leader && overview.is_administrator && overview.checks_rights
      && h("button", { "data-key": `lead ${member.name}`, onclick: () => move(member.name, overview) }, "Make leader …"));
}

function report({ findings, examined, millis, whyUnexamined, isPending }, overview, examineAgain) {
  if (isPending) {
    return h("p", { class: "quiet" }, "Examining the cluster, which takes two seconds …");
  }
  if (whyUnexamined) {
    const problems = problemsOf(overview);
    return [
      h("p", {}, `The checks of leasectl doctor did not run: ${visible(whyUnexamined)}. `, problems.length === 0 && "The members’ figures above show no problem."),
      problems.length > 0 && h("ul", { class: "findings" }, problems.map(({ isSevere, text }) => h("li", { class: isSevere ? "PROBLEM" : "WARNING" }, text))),
    ];
  }
  return [
    h("p", { class: "examined" }, "Examined ", ago(millis), ". ", h("button", { "data-key": "examine", onclick: examineAgain }, "Examine again")),
    findings.length === 0
      ? h("p", { class: "state good" }, `No problems found. Checked: ${examined.join(", ")}.`)
      : h("ul", { class: "findings" }, findings.map((finding) => h("li", { class: finding.severity },
        h("b", {}, { PROBLEM: "Problem", WARNING: "Warning", NOTE: "Note" }[finding.severity] ?? "", finding.member && ` on ${finding.member}`),
        `: ${visible(finding.text)}`,
        h("p", {}, "Fix: ", visible(finding.remedy ?? ""))))),
  ];
}
