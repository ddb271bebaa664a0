// Tests the tarball in the tools that host it. Needs the development packages, and leasehold-server on the PATH.
import assert from "node:assert/strict";
import { execSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import os from "node:os";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";

const PACKAGE = fileURLToPath(new URL("..", import.meta.url));
const cwd = mkdtempSync(`${os.tmpdir()}/leasehold-`);
const { PATH, LEASE_CLIENT_ENDPOINTS } = process.env;
const env = {
  ...process.env,
  PACKAGE,
  PATH: `${PACKAGE}node_modules/.bin:${PATH}`,
  LEASE_TEST_ENDPOINTS: LEASE_CLIENT_ENDPOINTS,
  NODE_TEST_CONTEXT: undefined,
};
const run = (script) => execSync(`exec 2>&1; ${script}`, { cwd, env, encoding: "utf8", timeout: 150_000 });
const examples = Array.from(readFileSync(`${PACKAGE}README.md`, "utf8").matchAll(/```js\n(.*?)```/gs), (it) => it[1]);
const [lock] = examples;

after(() => rmSync(cwd, { recursive: true }));
cpSync(`${PACKAGE}test/hosts`, cwd, { recursive: true });
run('npm pack "$PACKAGE" && npm install --prefix . --offline --no-audit ./leasehold-*.tgz');

test("jest runs it in both modes", () => {
  assert.match(run("jest --testTimeout 60000 commonjs"), /1 passed/);
  assert.match(run("NODE_OPTIONS=--experimental-vm-modules jest --testTimeout 60000 module.spec"), /2 passed/);
});

test("tsc takes it in a CommonJS project, and await using throws after a loss", () => {
  assert.equal(run("tsc --strict --module node16 --target es2022 using.cts && node using.cjs"), "true\n".repeat(4));
});

test("timers that were faked before it is loaded stop nothing, or are named", () => {
  const lock = 'require("leasehold").connect().then((it) => it.withLock("faked", { ttl: 60 }, (hold) => hold.state))';
  const after = (fake) => run(`node -e '${fake}; ${lock}.catch(String).then(console.log).then(process.exit)'`);
  assert.equal(after('require(process.env.PACKAGE + "node_modules/sinon").useFakeTimers()'), "alive\n");
  assert.match(after('require("node:test").mock.timers.enable()'), /load leasehold before/);
});

test("it works in a bundle that is an ES module", { skip: !process.getBuiltinModule }, () => {
  writeFileSync(`${cwd}/lock.mjs`, lock.replace(/"127\.0\.0\.1:.*"/, "undefined"));
  assert.match(
    run("esbuild --bundle --platform=node --format=esm lock.mjs >all.mjs && node all.mjs"),
    /^backup orders/,
  );
});

test("a minified bundle for an old target renews while the event loop is blocked", () => {
  const program = `require("leasehold").connect().then((client) =>
    client.withLock("bundled", { ttl: 4 }, () => require("node:child_process").execSync("sleep 4.5")))`;
  writeFileSync(`${cwd}/blocked.cjs`, program);
  const bundle = "esbuild --bundle --platform=node --minify --keep-names --target=es2020 blocked.cjs";
  assert.match(run(`${bundle} | (cd / && node -)`), /a worker thread renews/);
});

test("the guide's test starts a member from the PATH", () => {
  cpSync(`${PACKAGE}../examples/node/backup.test.mjs`, `${cwd}/guide.mjs`);
  assert.match(run("LEASE_TEST_ENDPOINTS= LEASEHOLD_UNKNOWN=1 node --test guide.mjs"), /pass 1/);
});

test("the example records locks in Prometheus", () => {
  cpSync(`${PACKAGE}../examples/node/lock-metrics.mjs`, `${cwd}/metrics.mjs`);
  symlinkSync(`${PACKAGE}node_modules/prom-client`, `${cwd}/node_modules/prom-client`);
  const output = run("node metrics.mjs");
  assert.match(output, /lock_wait_seconds_count{lock="order",outcome="not_acquired"} 1/);
  assert.match(output, /lock_held_seconds_count{lock="order",outcome="released"} 1/);
});
