// Shows the previous holders of a name, and why each hold ended.

import { h } from "./dom.js";
import { duration, time, visible } from "./text.js";

/** Why a lease expired, by the state of its holder's connection. */
const CAUSES = {
  CLOSED: "its connection closed, so its process probably exited",
  SILENT: "its host responded but its process did not, so the process was probably frozen",
  UNREACHABLE: "nothing responded at its address, so its host was probably down or unreachable",
  ANSWERS: "its process was still responding",
  UNOBSERVED: "its renewals stopped, and the member could not see its connection",
};

/** Describes why a hold ended. */
function reason(end) {
  const by = [end.by_user, end.by_address].filter(Boolean).join(" from ") || "an unknown client";
  const cause = end.hold?.missed_hand_over ? "it missed the deadline of a hand-over, so the cluster withheld its renewals" : CAUSES[end.hold?.last_renewal?.connection];
  const words = {
    EXPIRED: `lease expired${cause ? `; ${cause}` : ""}`,
    REVOKED: `lease revoked by ${by}`,
    DELETED: `${end.by_holder ? "released" : "key deleted"} by ${by}`,
    OVERWRITTEN: `key overwritten by ${by}`,
    RESTORED: "The cluster was restored from a backup. Leases granted after the backup are gone.",
  };
  return visible(words[end.cause] ?? "ended");
}

/** Returns what a hold was, and for how long; the duration is 0 if it is unknown. */
function spanOf({ hold = {}, millis }, kind) {
  const [verb, from] = kind === "SERVICE" ? ["was registered", hold.since_millis]
    : hold.state === "HOLDING" ? [kind === "ELECTION" ? "led" : "held it", hold.acquired_millis]
    : hold.state === "HOLDING_OR_WAITING" ? [hold.mode === "PERMIT" ? "held a permit or waited for it" : "held it or waited for it", hold.since_millis]
    : ["had a key", hold.since_millis];
  return { verb, millis: Number(from ?? 0) > 0 ? Math.max(Number(millis) - Number(from), 0.5) : 0 };
}

/** Lists the previous holders, newest first, each with a bar proportional to its hold time. */
export function timeline(why, summary) {
  const ends = why.ends ?? [];
  const spans = ends.map((end) => spanOf(end, why.kind));
  const longest = Math.max(...spans.map((span) => span.millis), 1);
  return ends.length > 0 && h("section", { class: "history" },
    h("h2", {}, "History", why.more_ends && h("small", {}, ` the latest ${ends.length}`)),
    summary,
    h("ol", { class: "timeline" }, ends.map((end, i) => {
      const { verb, millis } = spans[i];
      const kind = end.cause === "EXPIRED" || end.cause === "RESTORED" ? "late" : end.by_holder ? "own" : "taken";
      const bar = h("span", { class: `bar ${kind}`, "aria-hidden": "true" });
      bar.style.width = `${millis > 0 ? Math.max(1, (100 * millis) / longest) : 0}%`;
      return h("li", { "data-key": `${end.millis} ${end.hold?.key}` },
        h("time", { datetime: new Date(Number(end.millis)).toISOString() }, time(end.millis)),
        " ",
        h("span", { class: "past" },
          end.cause !== "RESTORED" && [h("b", {}, visible(end.hold.display_name)), ` ${verb}`, millis > 0 && ` for ${duration(millis)}`],
          bar,
          h("small", { class: kind }, reason(end))));
    })));
}
