// The partitions page: lists the names that have partitions, or shows who holds those of one and which are moving.

import { call } from "./api.js";
import { grid, h, show } from "./dom.js";
import { leaseLink } from "./holds.js";
import { count, number, visible } from "./text.js";

const RANGES_MAX = 12;

/** Up to so many partitions, the picture has room for their numbers. */
const NUMBERED_MAX = 512;

/** Owners range from green to violet, because red and yellow mean trouble. */
const HUE_FIRST = 90;
const HUE_LAST = 290;

export function open(root, name) {
  const answer = h("div");

  async function refresh() {
    const found = await call("/leasehold/v1/partitions", { name });
    const sets = found.sets ?? [];
    show(answer,
      found.is_partial && h("p", { class: "warning" }, "There are too many names or keys, so this page is incomplete."),
      sets.length === 0 ? h("p", { class: "quiet" }, `No instance shares partitions${name && " of this name"}.`) : name ? details(sets[0]) : list(sets),
      found.is_filtered && h("p", { class: "quiet" }, "Only names that you can read are listed."));
    return { isStale: found.is_stale };
  }

  show(root,
    name ? [h("p", { class: "back" }, h("a", { href: "#/partitions" }, "‹ All partitions")), h("h1", { class: "subject" }, visible(name))] : h("h1", {}, "Partitions"),
    answer);
  return { title: visible(name) || "Partitions", refresh, everyTicks: name ? 1 : 3 };
}

function list(sets) {
  return grid(["Name", "Partitions", "Instances", "State"], sets.map((set) => [
    h("a", { href: `#/partitions/${encodeURIComponent(set.name)}`, "data-key": set.name }, visible(set.name)),
    number(set.count),
    number(set.present ?? 0),
    labels(set),
  ]));
}

function pill(tone, text) {
  return h("span", { class: `pill ${tone}` }, text);
}

export function labels(set) {
  return [
    set.unowned ? pill("late", `${number(set.unowned)} unowned`) : pill("good", "all held"),
    set.moving && pill("", `${number(set.moving)} moving`),
    set.asked && pill("", `${count(set.asked.length, "hand-over")} pending`),
    set.away && pill("", `${count(set.away, "instance")} away`),
    set.refused && pill("bad", `${count(set.refused, "instance")} refused`),
  ].filter(Boolean).flatMap((label) => [label, " "]);
}

/** Returns a function that names an instance. A name that ends with a lease ID gives way to its process's name or host. */
function labeller(set) {
  const generated = set.instances.filter((instance) => instance.display_name && /[0-9a-f]{12}$/.test(instance.name));
  const known = new Map(generated.map((instance) => [instance.name, instance.display_name]));
  return (name) => visible(known.get(name) ?? name);
}

function details(set) {
  const label = labeller(set);
  const instances = set.instances.map((instance, i) => [
    [coloured(h("span", { class: "owner" }), i), " ", h("b", {}, label(instance.name)), " ",
      h("small", {}, visible([instance.name, instance.display_name].find((name) => visible(name ?? "") !== label(instance.name)) ?? "")), " ",
      instance.count !== set.count ? pill("bad", `refused: expects ${count(instance.count, "partition")}`) : instance.is_away && pill("", "away")],
    number(instance.held?.length ?? 0),
    ranges(set, instance.held ?? []),
    leaseLink(instance),
  ]);
  const moves = set.moves?.map((move) => [
    move.from ? label(move.from) : pill("late", "unowned"),
    [label(move.to ?? "no instance"), move.is_reserved && h("small", {}, " if it returns in time")],
    number(move.partitions.length),
    ranges(set, move.partitions),
  ]);
  return [
    h("p", { class: "summary" }, `${count(set.count, "partition")}, ${count(set.present ?? 0, "instance")} present. `, labels(set)),
    picture(set, label),
    (moves || set.asked) && h("p", { class: "summary" }, "A dashed square is moving or asked to, and an empty one is unowned."),
    moves && h("section", {}, h("h2", {}, "Unowned or moving"), grid(["From", "To", "Count", "Partitions"], moves)),
    h("h2", {}, "Instances"),
    grid(["Instance", "Holds", "Partitions", "Lease"], instances),
  ];
}

/** Gives an element the colour of an instance. The golden ratio keeps neighbours apart. */
function coloured(element, instance) {
  element.style.setProperty("--hue", HUE_FIRST + ((0.6 + instance * 0.618) % 1) * (HUE_LAST - HUE_FIRST));
  return element;
}

/** Draws a square for each partition, in the colour of its owner. The tables say the same in words. */
function picture(set, label) {
  const owners = new Map(set.instances.flatMap((instance, i) => (instance.held ?? []).map((partition) => [partition, i])));
  const moves = new Map(set.moves?.flatMap((move) => move.partitions.map((partition) => [partition, move])));
  const asked = new Set(set.asked);
  const isNumbered = set.count <= NUMBERED_MAX;
  const squares = Array.from({ length: set.count }, (_, partition) => {
    const [owner, move] = [owners.get(partition), moves.get(partition)];
    const title = `${partition}: ${label(set.instances[owner]?.name ?? move?.from ?? "unowned")}${move?.to ? `, moving to ${label(move.to)}` : ""}`;
    const square = h("span", { class: `${owner === undefined ? "" : "owner"} ${move || asked.has(partition) ? "moving" : ""}`, title }, isNumbered && partition);
    return coloured(square, owner ?? 0);
  });
  return h("div", { class: isNumbered ? "owners" : "owners dense", role: "img", "aria-label": "The owner of each partition" }, squares);
}

/** Formats ascending numbers as "0–3, 7". Each number links to its partition's lock. */
function ranges(set, numbers) {
  const link = (partition) =>
    h("a", { href: `#/name/${encodeURIComponent(`${set.name}/partitions/${partition}`)}`, "data-key": partition }, partition);
  const firsts = numbers.filter((partition, i) => numbers[i - 1] !== partition - 1);
  const lasts = numbers.filter((partition, i) => numbers[i + 1] !== partition + 1);
  return [
    ...firsts.slice(0, RANGES_MAX).flatMap((first, i) => [i > 0 && ", ", link(first), ...(lasts[i] > first ? ["–", link(lasts[i])] : [])]),
    firsts.length > RANGES_MAX && ", …",
  ];
}
