// The cluster page: shows each member's status, runs the cluster checks, and transfers leadership.

import { call } from "./api.js";
import { confirm } from "./confirm.js";
import { h, show } from "./dom.js";
import { bytes, count, visible } from "./text.js";

const LAG_MANY = 10_000;
const SYNC_SLOW_MICROS = 20_000;
const QUOTA_MUCH = 0.8;

export function open(root, argument, options, app) {
  const members = h("div");
  const said = h("p", { role: "status" });
  const findings = h("div", { role: "status" });
  const examine = h("button", { onclick: ask }, "Examine the cluster");

  async function refresh() {
    const overview = await call("/leasehold/v1/overview");
    examine.hidden = overview.checks_rights && !overview.is_administrator;
    show(members,
      h("p", {}, overview.leader ? `${overview.leader} leads in term ${overview.term}. ` : "There is no leader: nothing is granted, renewed or ended. ", count(overview.leases ?? 0, "lease"), "."),
      h("ul", { class: "members" }, (overview.members ?? []).map((member) => card(member, overview, move))));
  }

  function move(to, overview) {
    confirm({
      title: `Let ${to} lead?`,
      text: `${overview.leader} hands the leadership over. Requests wait meanwhile, as a rule for less than a second; no lease ends.`,
      word: to,
      action: "Move the leadership",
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

  root.append(h("h1", {}, "Cluster"), said, members, h("h2", {}, "What is wrong?"), h("p", {}, examine), findings);
  return { title: "Cluster", refresh, everyTicks: 3, events: { types: ["LEADER_CHANGED", "MEMBER_CHANGED", "MEMBER_LEFT"] } };
}

function card(member, overview, move) {
  if (!member.name) {
    return h("li", {},
      h("h2", {}, visible(member.peer_address)),
      h("p", { class: "state" }, "Not started yet."),
      h("p", { class: "quiet" }, "It was added to the cluster, and joins when a member with this peer address starts."));
  }
  const isLeader = member.name === overview.leader;
  const state = Number(member.state_bytes ?? 0);
  const quota = Number(member.quota_bytes ?? 0);
  const lag = Number(member.lag ?? 0);
  const sync = Number(member.sync_micros ?? 0);
  const rows = [
    ["Release", member.version],
    ["Log entries behind", lag.toLocaleString(), lag > LAG_MANY],
    ["Write to disk", sync > 0 && `${(sync / 1000).toFixed(1)} ms`, sync > SYNC_SLOW_MICROS],
    ["State", `${bytes(state)}${quota > 0 ? ` of ${bytes(quota)}` : ""}`, quota > 0 && state > quota * QUOTA_MUCH],
    ["Disk free", Number(member.disk_free_bytes) > 0 && bytes(member.disk_free_bytes)],
  ];
  return h("li", { class: member.is_answering ? null : "down" },
    h("h2", {}, member.name, isLeader && h("small", { class: "badge" }, "leader"), member.is_learner && h("small", {}, " learner, without a vote"), member.name === overview.member && h("small", {}, " serves this page")),
    member.is_answering
      ? h("dl", {}, rows.filter(([, value]) => value).map(([term, value, isBad]) => h("div", { class: isBad ? "late" : null }, h("dt", {}, term), h("dd", {}, value))))
      : h("p", { class: "state late" }, "It does not answer."),
    h("p", { class: "quiet" }, (member.client_urls ?? []).map(visible).join(", ")),
    !isLeader && !member.is_learner && member.is_answering && overview.leader && overview.is_administrator && overview.checks_rights
      && h("button", { "data-key": `lead ${member.name}`, onclick: () => move(member.name, overview) }, "Let it lead …"));
}

function report(findings, examined) {
  if (findings.length === 0) {
    return h("p", { class: "state good" }, `Nothing is wrong. Examined: ${examined.join(", ")}.`);
  }
  return h("ul", { class: "findings" }, findings.map((finding) => h("li", { class: finding.severity },
    h("b", {}, { PROBLEM: "Problem", WARNING: "Warning", NOTE: "Note" }[finding.severity] ?? "", finding.member && ` on ${finding.member}`),
    `: ${visible(finding.text)}`,
    h("p", {}, "Remedy: ", h("code", {}, visible(finding.remedy ?? ""))))));
}
