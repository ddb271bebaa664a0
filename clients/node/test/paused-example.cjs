// Pauses a Node example after its first line until its standard input ends. Load it with --require.
"use strict";
const { readFileSync } = require("node:fs");

// A pause of the process also stops the thread that renews locks for a blocked event loop.
const workerThreads = require("node:worker_threads");
workerThreads.Worker = class extends workerThreads.Worker {
  constructor() {
    super("", { eval: true, execArgv: [] });
  }
};

const { log } = console;
console.log = (...values) => {
  log(...values);
  readFileSync(0);
};
