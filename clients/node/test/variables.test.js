// Tests namespaces, and variables from a file with CRLF line ends.
import assert from "node:assert/strict";
import { Pool } from "../lib/http.js";
import { connect } from "../lib/index.js";
import { Settings } from "../lib/settings.js";
import { setVariables, withSandbox } from "./support.js";

withSandbox("a control character in a namespace is refused", async (sandbox, t) => {
  for (const namespace of ["a\n", "a\tb", "\0", "a\x7f", "a\x85"]) {
    await assert.rejects(sandbox.connect({ namespace }), /^TypeError: the option namespace has .* character U\+00/);
  }
  setVariables(t, { LEASE_CLIENT_NAMESPACE: "prod/\r" });
  await assert.rejects(connect(), /^TypeError: LEASE_CLIENT_NAMESPACE has the control character U\+000D.*CRLF/);
});

withSandbox("a variable that the option overrides fails neither the worker thread nor lose", async (sandbox, t) => {
  setVariables(t, { LEASE_CLIENT_NAMESPACE: "prod/\r" });
  const ofWorker = new Settings(...new Settings(undefined, { namespace: "a/" }).toArguments());
  assert.equal(ofWorker.namespace, "a/");
  const hold = await sandbox.client.lock("job");
  await sandbox.lose("job");
  assert.equal(hold.state, "lost");
});

withSandbox("the other variables work with CRLF", async (sandbox, t) => {
  const values = { ENDPOINTS: sandbox.env.LEASE_CLIENT_ENDPOINTS, NAME: "web", ALLOW_UNFENCED_DATABASES: "true" };
  const entries = Object.entries({ ...values, CACERT: "", CERT: "", KEY: "" });
  const variables = Object.fromEntries(entries.map(([name, value]) => [`LEASE_CLIENT_${name}`, `${value}\r`]));
  setVariables(t, { ...variables, OTEL_SERVICE_NAME: "shop\r" });
  const { mock } = t.mock.method(Pool.prototype, "call");
  await (await sandbox.connect()).lock("job");
  assert.equal((await sandbox.client.holder("job")).name, "web");
  assert.ok(mock.calls.some((call) => call.arguments[2]["grpc-metadata-leasehold-labels"]?.endsWith("service=shop")));
});

for (const variable of ["LEASE_CLIENT_USER", "LEASE_CLIENT_PASSWORD"]) {
  withSandbox(`a refused login names the line end of ${variable}`, async (sandbox, t) => {
    const { call } = Pool.prototype;
    const refusal = { code: 3, error: "etcdserver: authentication failed, invalid user ID or password" };
    t.mock.method(Pool.prototype, "call", async function (target, path, ...rest) {
      return path === "/v3/auth/authenticate" ? [refusal, {}] : call.call(this, target, path, ...rest);
    });
    setVariables(t, { LEASE_CLIENT_USER: "billing", [variable]: "secret\r" });
    const error = await sandbox.connect().then(assert.fail, String);
    assert.match(error, new RegExp(`^Refused.*authentication failed.*${variable} has .* U\\+000D.*CRLF`));
    assert.doesNotMatch(error, /secret/);
  });
}
