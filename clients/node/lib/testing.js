// Implements the API that testing.d.ts describes.
"use strict";
const { spawn } = require("node:child_process");
const { once } = require("node:events");
const { Cluster, expectUnavailable } = require("./cluster.js");
const { LeaseholdError } = require("./errors.js");
const { findOldestRival, refuseKeyInDoubt } = require("./held-locks.js");
const { connect } = require("./index.js");
const { running } = require("./leases.js");
const { crypto, fs, net, os } = require("./node.js");
const { Settings } = require("./settings.js");
const { clock } = require("./time.js");

/** @typedef {import("../testing.js").Sandbox} Sandbox */

const START_SECONDS = 120;

// Ends the member when its input ends, also if the tests are killed.
const SUPERVISOR = 'exec 3<&0; (read -r _ <&3; kill -9 $$; rm -rf "$0") & exec "$@"';

/** @type {typeof import("../testing.js").startCluster} */
async function startCluster(given = process.env["LEASE_TEST_ENDPOINTS"]) {
  const { endpoints, stop } = given ? { endpoints: given, stop: async () => {} } : await startMember();
  /** @type {Set<Sandbox>} */
  const open = new Set();
  const close = async () => {
    for (const sandbox of open) await sandbox.close();
    await stop();
  };
  return { endpoints, sandbox: () => openSandbox(endpoints, open), close, [Symbol.asyncDispose]: close };
}

async function freeUrls() {
  const servers = [net.createServer(), net.createServer()];
  await Promise.all(servers.map((server) => once(server.listen(0, "127.0.0.1"), "listening")));
  const urls = servers.map((server) => `http://127.0.0.1:${Object(server.address()).port}`);
  await Promise.all(servers.map((server) => once(server.close(), "close")));
  return urls;
}

async function startMember() {
  if (os.platform() === "win32") {
    throw new LeaseholdError("no member runs on Windows; start one with Testcontainers, and set LEASE_TEST_ENDPOINTS");
  }
  const [endpoints = "", peer] = await freeUrls();
  const home = fs.mkdtempSync(`${os.tmpdir()}/leasehold-`);
  const flags = [`--data-dir=${home}/data`, `--listen-client-urls=${endpoints}`, `--listen-peer-urls=${peer}`];
  // The settings of another member must not reach this one.
  const variables = Object.entries(process.env).filter(([name]) => !/^(LEASEHOLD|ETCD)_/.test(name));
  const member = spawn("sh", ["-c", SUPERVISOR, home, "leasehold-server", ...flags, "--listen-metrics-urls="], {
    env: { ...Object.fromEntries(variables), LEASEHOLD_JAVA_OPTS: "-Xmx256m" },
    detached: true,
  });
  let log = "";
  for (const output of [member.stdout, member.stderr]) output.on("data", (part) => (log = (log + part).slice(-8192)));
  const ended = once(member, "close");
  const stop = async () => {
    member.stdin.destroy();
    await ended;
  };
  try {
    for (const deadline = clock() + START_SECONDS; !(await serves(endpoints).catch(expectUnavailable));) {
      if (member.exitCode === 127) {
        throw new LeaseholdError("no leasehold-server on the PATH; add its directory, or set LEASE_TEST_ENDPOINTS");
      }
      if (member.exitCode !== null || clock() > deadline)
        throw new LeaseholdError(`leasehold-server did not start:\n${log}`);
    }
  } catch (error) {
    await stop();
    throw error;
  }
  return { endpoints, stop };
}

/** @param {string} endpoints */
async function serves(endpoints) {
  const client = await connect(endpoints, { timeout: 2 });
  return client.withLock(crypto.randomUUID(), { wait: 2 }, () => true).finally(client.close);
}

/**
 * @param {string} endpoints
 * @param {Set<Sandbox>} open
 */
async function openSandbox(endpoints, open) {
  const namespace = `test-${crypto.randomUUID()}/`;
  const client = await connect(endpoints, { namespace });
  const close = async () => {
    open.delete(sandbox);
    await client.close();
  };
  /** @type {Sandbox} */
  const sandbox = {
    client,
    namespace,
    env: { LEASE_CLIENT_ENDPOINTS: endpoints, LEASE_CLIENT_NAMESPACE: namespace },
    lose: (name) => lose(endpoints, namespace, name),
    close,
    [Symbol.asyncDispose]: close,
  };
  open.add(sandbox);
  return sandbox;
}

/** @type {(endpoints: string, namespace: string, name: string) => Promise<void>} */
async function lose(endpoints, namespace, name) {
  const cluster = new Cluster(new Settings(endpoints, { namespace, discoverMembers: false }));
  try {
    await cluster.connect();
    const oldest = await findOldestRival(cluster, namespace + name);
    if (!oldest?.lease) throw new LeaseholdError(`lock ${name} is not held in the namespace ${namespace}`);
    refuseKeyInDoubt(oldest);
    await cluster.call("/v3/lease/revoke", { ID: oldest.lease });
    running.get(BigInt(oldest.lease))?.end("its key is gone");
  } finally {
    cluster.close();
  }
}

module.exports = { startCluster };
