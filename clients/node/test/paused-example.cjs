// Pauses a Node example after its first line until its standard input ends. Load it with --require.
"use strict";
const { readFileSync } = require("node:fs");

const { log } = console;
console.log = (...values) => {
  log(...values);
  readFileSync(0);
};
