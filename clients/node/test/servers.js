// Provides the servers of the tests: a proxy in front of the member at LEASE_CLIENT_ENDPOINTS, and free ports.
import { once } from "node:events";
import http from "node:http";
import https from "node:https";
import { pipeline } from "node:stream";
import { json } from "node:stream/consumers";
import { setTimeout } from "node:timers/promises";
import { Settings } from "../lib/settings.js";

export const [HANG, DROP] = ["hang", "drop"];

/** Lets a server listen on a free port, and returns its endpoint. */
export async function listen(server) {
  await once(server.listen(0, "127.0.0.1"), "listening");
  return `127.0.0.1:${server.address().port}`;
}

async function serve(proxy, request, response) {
  const { url: path, method, headers } = request;
  const call = path.split("/").at(-1);
  proxy.seen[call] = (proxy.seen[call] ?? 0) + 1;
  const action = (await proxy.rule(call, request)) || 0;
  if (action === HANG) return;
  if (action === DROP) return request.socket.destroy();
  if (Array.isArray(action)) return response.writeHead(action[0]).end(JSON.stringify(action[1]));
  const passed = http.request(
    { host: proxy.member.host, port: proxy.member.port, path, method, headers },
    async (answer) => {
      await setTimeout(action * 1000);
      if (!response.destroyed) pipeline(answer, response.writeHead(answer.statusCode, answer.headers), () => {});
    },
  );
  response.on("close", () => response.writableEnded || passed.destroy());
  request.pipe(passed).on("error", () => response.destroy());
}

/**
 * Starts a proxy that passes each request on, until the test ends. Its rule may give a delay of the answer in seconds,
 * HANG, DROP, or a status and a body. With the options of a TLS server, the proxy ends TLS.
 */
export async function startProxy(t, ports = 1, tls = undefined) {
  const proxy = { member: new Settings(undefined, {}).endpoints[0], rule: () => 0, seen: {} };
  const servers = Array.from({ length: ports }, () =>
    (tls ? https : http).createServer(tls ?? {}, serve.bind(null, proxy)),
  );
  proxy.endpoints = await Promise.all(servers.map(listen));
  proxy.disconnect = () => servers.forEach((server) => server.closeAllConnections());
  proxy.cutOff = () => {
    proxy.rule = () => DROP;
    proxy.disconnect();
  };
  t.after(() => servers.forEach((server) => server.close().closeAllConnections()));
  return proxy;
}

/** Makes a proxy require a login, as a member with one user does. A new password or epoch invalidates the token. */
export function requireLogin(proxy, password) {
  const user = { password, epoch: 0, wrong: [] };
  proxy.rule = async (call, request) => {
    const token = `${user.epoch}-${encodeURIComponent(user.password)}`;
    if (call === "status" || request.headers.authorization === token) return 0;
    if (call !== "authenticate") return [401, { code: 16, error: "etcdserver: invalid auth token" }];
    const { password } = await json(request);
    if (password === user.password) return [200, { token }];
    user.wrong.push(password);
    return [400, { code: 3, error: "etcdserver: authentication failed, invalid user ID or password" }];
  };
  return user;
}
