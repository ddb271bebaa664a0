// Sends requests to the JSON gateway.
"use strict";
const { http, net, tls } = require("./node.js");
const { Slots, timeout } = require("./time.js");

/**
 * @typedef {{endpoint: import("./settings.js").Endpoint, address: string, text: string}} Member
 * @typedef {Record<string, string>} Headers
 * @typedef {{key: string, value?: string, create_revision: string, mod_revision: string, lease?: string}} Entry
 * @typedef {{reason?: string, by?: string, within_millis?: string}} PendingHandOver
 * @typedef {{state?: string, token?: string, ttl?: string, attempt?: string, hand_over?: PendingHandOver,
 *   warning?: string}} LockStatus
 * @typedef {LockStatus & Partial<{
 *   result: Message, error: string | {grpc_code?: number, message?: string}, code: number, header: {revision: string},
 *   responses: {status?: LockStatus, error?: string, error_code?: number}[], not_found: string[], undecided: string[],
 *   kvs: Entry[], count: string, more: boolean, canceled: boolean, events: {type?: string, kv: Entry}[],
 *   is_told: boolean, succeeded: boolean, TTL: string, members: {isLearner?: boolean, clientURLs?: string[]}[],
 * }>} Message the fields that this client reads, of all responses
 */

/** Keeps a few connections. A call takes one of the slots first. */
class Pool {
  #agent = new http.Agent({ keepAlive: true });

  /**
   * @param {import("./settings.js").Settings} settings
   * @param {number} size
   */
  constructor(settings, size) {
    this.slots = new Slots(size);
    /** @param {import("node:http").ClientRequestArgs & {servername?: string}} options the name is that of Host */
    this.#agent.createConnection = ({ host, port, servername }) => {
      const address = { host: String(host), port: Number(port) };
      const secureContext = settings.tls();
      const socket = secureContext ? tls.connect({ ...address, secureContext, servername }) : net.connect(address);
      return socket.setNoDelay();
    };
  }

  /**
   * Yields the JSON object of each line of the response, with the response's headers.
   * @param {Member} member
   * @param {string} path
   * @param {Headers} headers
   * @param {object} body
   * @param {{first: number, next?: number}} silence the seconds before the first message that are a failure, and those
   *   before a later one that end the stream
   * @returns {AsyncGenerator<[Message, import("node:http").IncomingHttpHeaders]>}
   */
  async *post({ endpoint, address }, path, headers, body, silence) {
    const request = http.request({
      agent: this.#agent,
      host: address,
      port: endpoint.port,
      method: "POST",
      path,
      headers: { ...headers, host: endpoint.text, "content-type": "application/json" },
    });
    const silent = new Error(`no answer within ${silence.first.toFixed(1)} s`);
    let [count, isSilent, isReusable] = [0, false, false];
    const giveUp = () => {
      isSilent = true;
      request.destroy(silent);
    };
    let cancel = timeout(silence.first, giveUp);
    try {
      /** @type {import("node:http").IncomingMessage} */
      const response = await new Promise((resolve, reject) =>
        request.on("response", resolve).on("error", reject).end(JSON.stringify(body)),
      );
      // Behind a load balancer, the next connection may reach another member.
      if (response.statusCode !== 200) request.shouldKeepAlive = false;
      for await (const line of lines(response)) {
        if (!line.startsWith("{")) throw new Error(`HTTP status ${response.statusCode}: ${line.slice(0, 200)}`);
        count++;
        cancel();
        cancel = timeout(silence.next ?? silence.first, giveUp);
        yield [JSON.parse(line), response.headers];
      }
      if (!count) throw new Error(`HTTP status ${response.statusCode} without a body`);
      if (silence.next) throw new Error("the stream has ended");
      isReusable = true;
    } catch (error) {
      if (!isSilent || !count || !silence.next) throw isSilent ? silent : error;
    } finally {
      cancel();
      if (!isReusable) request.destroy();
    }
  }

  /**
   * Returns the only message of a response, with its headers.
   * @param {Member} member
   * @param {string} path
   * @param {Headers} headers
   * @param {object} body
   * @param {number} seconds
   */
  async call(member, path, headers, body, seconds) {
    /** @type {[Message, import("node:http").IncomingHttpHeaders]} */
    let last = [{}, {}];
    for await (const answer of this.post(member, path, headers, body, { first: seconds })) last = answer;
    return last;
  }

  get hasConnection() {
    return Object.keys({ ...this.#agent.freeSockets, ...this.#agent.sockets }).length > 0;
  }

  close() {
    this.#agent.destroy();
  }
}

/** @param {import("node:http").IncomingMessage} response */
async function* lines(response) {
  let unfinished = "";
  for await (const part of response.setEncoding("utf8")) {
    const ends = String(part).split("\n");
    ends[0] = unfinished + ends[0];
    unfinished = ends.pop() ?? "";
    yield* ends.filter((line) => line.trim());
  }
  if (unfinished.trim()) yield unfinished;
}

module.exports = { Pool };
