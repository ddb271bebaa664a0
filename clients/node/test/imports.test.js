// Tests that the modules of the package depend on each other in one direction.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

const LIB = new URL("../lib/", import.meta.url);

/** Returns the modules of lib that a module requires, or whose types it imports. */
function importsOf(module) {
  const url = new URL(module, LIB);
  const paths = readFileSync(url, "utf8").matchAll(/\b(?:require|import)\("(\.[^"]+)"\)/g);
  return Array.from(paths, ([, path]) => new URL(path, url).href)
    .filter((href) => href.startsWith(LIB.href))
    .map((href) => href.slice(LIB.href.length));
}

test("imports form no cycle", () => {
  const checked = new Set();
  const check = (module, importers) => {
    const chain = [...importers, module];
    assert.ok(!importers.includes(module), chain.join(" -> "));
    if (checked.has(module)) return;
    for (const imported of importsOf(module)) check(imported, chain);
    checked.add(module);
  };
  for (const entry of ["index.js", "testing.js", "standby-worker.js"]) check(entry, []);
  assert.ok(checked.has("scopes.js"));
});
