// Loads Node's own modules. In a bundle that is an ES module, require() does not find them.
"use strict";

module.exports = {
  asyncHooks: process.getBuiltinModule?.("node:async_hooks") ?? require("node:async_hooks"),
  crypto: process.getBuiltinModule?.("node:crypto") ?? require("node:crypto"),
  dns: process.getBuiltinModule?.("node:dns/promises") ?? require("node:dns/promises"),
  events: process.getBuiltinModule?.("node:events") ?? require("node:events"),
  fs: process.getBuiltinModule?.("node:fs") ?? require("node:fs"),
  http: process.getBuiltinModule?.("node:http") ?? require("node:http"),
  net: process.getBuiltinModule?.("node:net") ?? require("node:net"),
  os: process.getBuiltinModule?.("node:os") ?? require("node:os"),
  timers: process.getBuiltinModule?.("node:timers") ?? require("node:timers"),
  tls: process.getBuiltinModule?.("node:tls") ?? require("node:tls"),
  util: process.getBuiltinModule?.("node:util") ?? require("node:util"),
  workerThreads: process.getBuiltinModule?.("node:worker_threads") ?? require("node:worker_threads"),
};
