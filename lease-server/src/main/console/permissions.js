// Determines which keys the user may change, so that pages offer only the actions that the member would allow.

import { call } from "./api.js";

/** Sorts after every key, because keys are strings of bytes. */
const END = "\u0100";

/** Returns functions that say whether the user may release a key, and may ask its holder to hand over. */
export async function permissionsOf(overview) {
  const ranges = await rangesOf(overview);
  const mayChange = (from, to) => ["READ", "WRITE"].every((verb) => covers(ranges.filter(({ type }) => type.includes(verb)), from, to));
  return {
    mayRelease: (key) => mayChange(atob(key), `${atob(key)}\0`),
    mayHandOver(key) {
      const name = atob(key).slice(0, atob(key).lastIndexOf("/"));
      return mayChange(`${name}/`, `${name}0`);
    },
  };
}

/** Without authentication the console changes nothing, and without a leader it cannot. */
async function rangesOf(overview) {
  if (!overview?.checks_rights || !overview.leader) {
    return [];
  }
  if (overview.is_administrator) {
    return [{ type: "READWRITE", from: "", to: END }];
  }
  const { roles = [] } = await call("/v3/auth/user/get", { name: overview.user });
  const answers = await Promise.all(roles.map((role) => call("/v3/auth/role/get", { role })));
  return answers.flatMap((answer) => answer.perm ?? []).map(({ permType = "READ", key = "", range_end: end = "" }) => ({
    type: permType,
    from: atob(key),
    to: end === "" ? `${atob(key)}\0` : atob(end) === "\0" ? END : atob(end),
  }));
}

/** Several ranges may cover the keys together. */
function covers(ranges, from, to) {
  const range = ranges.find((one) => one.from <= from && from < one.to);
  return range !== undefined && (range.to >= to || covers(ranges, range.to, to));
}
