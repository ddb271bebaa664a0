// Judges the members' figures in an overview.

import { bytes, visible } from "./text.js";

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

export function figures(member) {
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
