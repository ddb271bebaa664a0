// Runs each case of tests/library-cases.tsv against each supported database library.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { describeServers, withAccount } from "./libraries/account.js";
import { cases } from "./libraries/cases.js";
import { formsFor } from "./libraries/forms.js";

test("the suite has exactly the cases of the list", () => {
  const list = readFileSync(new URL("../../../tests/library-cases.tsv", import.meta.url), "utf8");
  assert.deepEqual(Object.keys(cases).sort(), list.match(/^[^#\s]+/gm).sort());
});

describeServers("libraries", 1, (server) => {
  for (const form of formsFor(server)) {
    for (const [name, body] of Object.entries(cases)) withAccount(server, form, name, body);
  }
});
