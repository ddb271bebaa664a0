// Sends requests to the JSON gateway.
"use strict";
const { http } = require("./node.js");
const { timeout } = require("./time.js");

/**
 * @typedef {{endpoint: import("./settings.js").Endpoint, address: string, text: string}} Member
 * @typedef {{member: Member, signal?: AbortSignal}} Target where an attempt goes, and what ends it
 * @typedef {Record<string, string>} Headers
 * @typedef {{key: string, value?: string, create_revision: string, mod_revision: string, version: string,
 *   lease?: string}} Entry
 * @typedef {import("./errors.js").PendingHandOver} PendingHandOver
 * @typedef {{state?: string, token?: string, ttl?: string, attempt?: string, hand_over?: PendingHandOver,
 *   warning?: string}} LockStatus
 * @typedef {LockStatus & Partial<{
 *   result: Message, error: string | {grpc_code?: number, message?: string}, code: number, leader: string,
 *   header: {revision: string, member_id?: string, raft_term?: string},
 *   responses: {status?: LockStatus, error?: string, error_code?: number, response_range?: {kvs?: Entry[]},
 *     response_put?: {prev_kv?: Entry}, response_delete_range?: {prev_kvs?: Entry[]}}[],
 *   not_found: string[], undecided: string[],
 *   kvs: Entry[], count: string, more: boolean, canceled: boolean, events: {type?: string, kv: Entry}[],
 *   is_told: boolean, succeeded: boolean, TTL: string, members: {isLearner?: boolean, clientURLs?: string[]}[],
 *   watch_id: string, cancel_reason: string, compact_revision: string, deleted: string, prev_kv: Entry, keys: string[],
 * }>} Message the fields that this client reads, of all responses
 */

/** Keeps a few idle connections to each member. */
class Pool {
  #agent;

  /**
   * @param {import("./connector.js").Connector} connector
   * @param {number} size
   */
  constructor(connector, size) {
    this.#agent = new http.Agent({ keepAlive: true, maxFreeSockets: size });
    this.#agent.createConnection = connector.connect;
  }

  /**
   * Yields the JSON object of each line of the response, with the response's headers.
   * @param {Target} target
   * @param {string} path
   * @param {Headers} headers
   * @param {object | object[]} body a stream may take several requests
   * @param {number} [silence] for a stream: the seconds after a message that end it
   * @returns {AsyncGenerator<[Message, import("node:http").IncomingHttpHeaders]>}
   */
  async *post({ member: { endpoint, address }, signal }, path, headers, body, silence) {
    signal?.throwIfAborted();
    const content = [body]
      .flat()
      .map((message) => JSON.stringify(message))
      .join("\n");
    const request = http.request({
      agent: this.#agent,
      host: address,
      port: endpoint.port,
      method: "POST",
      path,
      headers: { ...headers, host: endpoint.text, "content-type": "application/json" },
    });
    request.on("socket", (socket) => socket.unref());
    let [count, isSilent, isReusable] = [0, false, false];
    const giveUp = () => {
      isSilent = true;
      request.destroy();
    };
    const abort = () => request.destroy();
    signal?.addEventListener("abort", abort);
    let cancel = () => {};
    try {
      /** @type {import("node:http").IncomingMessage} */
      const response = await new Promise((resolve, reject) =>
        request.on("response", resolve).on("error", reject).end(content),
      );
      // Behind a load balancer, the next connection may reach another member.
      if (response.statusCode !== 200) request.shouldKeepAlive = false;
      for await (const line of lines(response)) {
        count++;
        cancel();
        if (silence) cancel = timeout(silence, giveUp);
        yield [parse(line, response.statusCode), response.headers];
      }
      if (!count) throw new Error(`HTTP status ${response.statusCode} without a body`);
      if (silence) throw new Error("the stream has ended");
      isReusable = true;
    } catch (error) {
      signal?.throwIfAborted();
      if (!isSilent) throw error;
    } finally {
      cancel();
      signal?.removeEventListener("abort", abort);
      if (!isReusable) request.destroy();
    }
  }

  /**
   * Returns the only message of a response, with its headers.
   * @param {Target} target
   * @param {string} path
   * @param {Headers} headers
   * @param {object} body
   */
  async call(target, path, headers, body) {
    /** @type {[Message, import("node:http").IncomingHttpHeaders]} */
    let last = [{}, {}];
    for await (const answer of this.post(target, path, headers, body)) last = answer;
    return last;
  }

  close() {
    this.#agent.destroy();
  }
}

/**
 * @param {string} line
 * @param {number | undefined} status
 * @returns {Message}
 */
function parse(line, status) {
  const message = line.startsWith("{") && line.trimEnd().endsWith("}") ? JSON.parse(line) : null;
  // A proxy may describe its own failure in JSON too.
  if (message && (status === 200 || message.error)) return message;
  throw new Error(`HTTP status ${status}: ${line.slice(0, 200)}`);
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
