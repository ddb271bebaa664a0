// Shows the cluster's health and the user in the header of all pages.

import { h, show } from "./dom.js";
import { count, visible } from "./text.js";

const health = document.getElementById("health");
const user = document.getElementById("user");

/** @param overview null while the user is unknown */
export function showHealth(overview, isCurrent) {
  const [tone, text] = !isCurrent ? ["bad", "No response"] : overview === null ? ["", ""] : healthOf(overview);
  health.className = tone;
  show(health, text);
}

function healthOf(overview) {
  if (!overview.leader) {
    return ["bad", "No leader"];
  }
  const members = (overview.members ?? []).filter((member) => member.name);
  const unstarted = (overview.members ?? []).length - members.length;
  const answering = members.filter((member) => member.is_answering).length;
  const alarms = overview.alarms ?? [];
  const more = unstarted > 0 ? `, ${unstarted} not started yet` : "";
  const alarm = alarms.length > 0 ? `, alarm ${alarms.join(", ")}` : "";
  return [
    answering === members.length && alarms.length === 0 ? "good" : "late",
    `${overview.leader} leads, ${answering} of ${count(members.length, "member")} up${more}${alarm}`,
  ];
}

/** Shows the user's name, and a button with a label and an action that changes the user. */
export function showUser(overview, [label, onclick]) {
  user.hidden = overview === null;
  show(user, overview?.checks_rights ? [`${visible(overview.user)} `, h("button", { "data-key": "leave", onclick }, label)] : "Read-only");
}
