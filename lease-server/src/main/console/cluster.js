// The cluster page: shows each member's status, runs the cluster checks, and transfers leadership.

import { call } from "./api.js";
import { confirm } from "./confirm.js";
import { h, show } from "./dom.js";
import { bytes, count, visible } from "./text.js";

const LAG_MANY = 10_000;
const SYNC_SLOW_MICROS = 20_000;
const QUOTA_MUCH = 0.8;
const DISK_FREE_LOW = 2 ** 30;

/** Returns what an overview shows to be wrong with the cluster. */
export function problemsOf(overview) {
  const problems = overview.leader ? [] : [{ isSevere: true, text: `${overview.member} has no leader. Without a leader, no lease can be granted, renewed or expired.` }];
  for (const alarm of overview.alarms ?? []) {
    problems.push({ isSevere: true, text: alarm === "CORRUPT" ? "Alarm CORRUPT: a member has been reported as corrupt." : "Alarm NOSPACE: the cluster refuses writes that add data." });
  }
  for (const member of overview.members ?? []) {
    const texts = !member.name ? [`at ${visible(member.peer_address)} was added, but has not started`]
      : !member.is_answering ? ["is not responding"]
      : figures(member).filter((figure) => figure.problem).map((figure) => figure.problem);
    problems.push(...texts.map((text) => ({ text: `${member.name ? `Member ${visible(member.name)}` : "A member"} ${text}.` })));
  }
  return problems;
}

function figures(member) {
  const state = Number(member.state_bytes ?? 0);
  const quota = Number(member.quota_bytes ?? 0);
  const lag = Number(member.lag ?? 0);
  const sync = Number(member.sync_micros ?? 0);
  const free = Number(member.disk_free_bytes ?? 0);
  const syncText = `${(sync / 1000).toFixed(1)} ms`;
  return [
    { term: "Release", value: member.version },
    { term: "Log entries behind", value: lag.toLocaleString(), problem: lag > LAG_MANY && `is ${lag.toLocaleString()} log entries behind` },
    { term: "Log sync", value: sync > 0 && syncText, problem: sync > SYNC_SLOW_MICROS && `takes ${syncText} to sync its log` },
    { term: "State", value: `${bytes(state)}${quota > 0 ? ` of ${bytes(quota)}` : ""}`, problem: quota > 0 && state > quota * QUOTA_MUCH && `uses ${Math.round((100 * state) / quota)}% of its quota` },
    { term: "Disk free", value: free > 0 && bytes(free), problem: free > 0 && free < DISK_FREE_LOW && `has only ${bytes(free)} of free disk space` },
  ];
}

export function open(root, argument, options, app) {
  const members = h("div");
  const said = h("p", { role: "status" });
  const findings = h("div", { role: "status" });
  const examine = h("button", { onclick: ask }, "Examine the cluster");
  let isExaminationDue = options.has("examine");

  async function refresh() {
    const overview = await call("/leasehold/v1/overview");
    examine.hidden = overview.checks_rights && !overview.is_administrator;
    if (isExaminationDue && !examine.hidden) {
      isExaminationDue = false;
      ask();
    }
    show(members,
      h("p", {}, overview.leader ? `${overview.leader} leads in term ${overview.term}. ` : `${overview.member} has no leader, so its data may be out of date. `, count(overview.leases ?? 0, "lease"), "."),
      h("ul", { class: "members" }, (overview.members ?? []).map((member) => card(member, overview, move))));
  }

  function move(to, overview) {
    confirm({
      title: `Make ${to} the leader?`,
      text: `${overview.leader} transfers leadership. Requests pause briefly, usually for less than a second, and no lease is lost.`,
      word: to,
      action: "Transfer leadership",
      run: async () => {
        await call("/leasehold/v1/leadership/transfer", { to, term: overview.term });
        show(said, `${to} leads.`);
        app.refresh();
      },
    });
  }

  async function ask() {
    examine.disabled = true;
    show(findings, h("p", { class: "quiet" }, "This takes two seconds …"));
    try {
      const answer = await call("/leasehold/v1/examine");
      show(findings, report(answer.findings ?? [], answer.examined ?? []));
    } catch (failure) {
      show(findings, h("p", { class: "refusal" }, failure.message));
    }
    examine.disabled = false;
  }

  root.append(h("h1", {}, "Cluster"), said, members, h("h2", {}, "Diagnosis"), h("p", {}, examine), findings);
  return { title: "Cluster", refresh, everyTicks: 3, events: { types: ["LEADER_CHANGED", "MEMBER_CHANGED", "MEMBER_LEFT"] } };
}

function card(member, overview, move) {
  if (!member.name) {
    return h("li", {},
      h("h2", {}, visible(member.peer_address)),
      h("p", { class: "state" }, "Not started yet."),
      h("p", { class: "quiet" }, "It joins when a member with this peer address starts. To cancel: ", h("code", {}, `leasectl member remove ${BigInt(member.id).toString(16)}`)));
  }
  const isLeader = member.name === overview.leader;
  return h("li", { class: member.is_answering ? null : "down" },
    h("h2", {}, member.name, isLeader && h("small", { class: "badge" }, "leader"), member.is_learner && h("small", {}, " learner, without a vote"), member.name === overview.member && h("small", {}, " serves this page")),
    member.is_answering
      ? h("dl", {}, figures(member).filter(({ value }) => value).map(({ term, value, problem }) => h("div", { class: problem ? "late" : null }, h("dt", {}, term), h("dd", {}, value))))
      : h("p", { class: "state late" }, "Not responding."),
    h("p", { class: "quiet" }, (member.client_urls ?? []).map(visible).join(", ")),
    !isLeader && !member.is_learner && member.is_answering && overview.leader && overview.is_administrator && overview.checks_rights
      && h("button", { "data-key": `lead ${member.name}`, onclick: () => move(member.name, overview) }, "Make leader …"));
}

function report(findings, examined) {
  if (findings.length === 0) {
    return h("p", { class: "state good" }, `No problems found. Checked: ${examined.join(", ")}.`);
  }
  return h("ul", { class: "findings" }, findings.map((finding) => h("li", { class: finding.severity },
    h("b", {}, { PROBLEM: "Problem", WARNING: "Warning", NOTE: "Note" }[finding.severity] ?? "", finding.member && ` on ${finding.member}`),
    `: ${visible(finding.text)}`,
    h("p", {}, "Fix: ", visible(finding.remedy ?? "")))));
}
