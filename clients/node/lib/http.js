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
   * Yields the JSON object of each line of a stream's response.
   * @param {Target} target
   * @param {string} path
   * @param {Headers} headers
   * @param {object | object[]} body a stream may take several requests
   * @param {number} silence the seconds after a message that end the stream
   * @returns {AsyncGenerator<Message>}
   */
  async *stream(target, path, headers, body, silence) {
    const { signal } = target;
    const content = [body].flat().map((message) => JSON.stringify(message));
    const request = this.#post(target, path, headers, content.join("\n"));
    let [unfinished, isSilent] = ["", false];
    const abort = () => request.destroy();
    const giveUp = () => {
      isSilent = true;
      abort();
    };
    signal?.addEventListener("abort", abort);
    let cancel = () => {};
    try {
      /** @type {import("node:http").IncomingMessage} */
      const response = await new Promise((resolve, reject) => request.on("response", resolve).on("error", reject));
      for await (const part of response.setEncoding("utf8")) {
        const lines = String(part).split("\n");
        lines[0] = unfinished + lines[0];
        unfinished = lines.pop() ?? "";
        for (const line of lines) {
          if (!line.trim()) continue;
          cancel();
          cancel = timeout(silence, giveUp);
          yield parse(line, response.statusCode);
        }
      }
      if (unfinished.trim() || response.statusCode !== 200) yield parse(unfinished, response.statusCode);
      throw new Error("the stream has ended");
    } catch (error) {
      signal?.throwIfAborted();
      if (!isSilent) throw error;
    } finally {
      cancel();
      signal?.removeEventListener("abort", abort);
      abort();
    }
  }

  /**
   * Returns the only message of a response, and the response.
   * @param {Target} target
   * @param {string} path
   * @param {Headers} headers
   * @param {object} body
   * @returns {Promise<[Message, import("node:http").IncomingMessage]>}
   */
  call(target, path, headers, body) {
    // Listeners cost far less CPU time than iterating over the response.
    return new Promise((resolve, reject) => {
      const { signal } = target;
      const request = this.#post(target, path, headers, JSON.stringify(body));
      /** @param {unknown} error */
      const fail = (error) => {
        signal?.removeEventListener("abort", fail);
        request.destroy();
        reject(signal?.aborted ? signal.reason : error);
      };
      signal?.addEventListener("abort", fail);
      request.on("error", fail).on("response", (response) => {
        // Behind a load balancer, the next connection may reach another member.
        if (response.statusCode !== 200) request.shouldKeepAlive = false;
        /** @type {Buffer[]} */
        const parts = [];
        response.on("error", fail).on("data", (part) => parts.push(part));
        response.on("end", () => {
          signal?.removeEventListener("abort", fail);
          try {
            const [line = ""] = Buffer.concat(parts).toString().trim().split("\n", 1);
            resolve([parse(line, response.statusCode), response]);
          } catch (error) {
            fail(error);
          }
        });
      });
    });
  }

  /**
   * @param {Target} target
   * @param {string} path
   * @param {Headers} headers
   * @param {string} content
   */
  #post({ member: { endpoint, address }, signal }, path, headers, content) {
    signal?.throwIfAborted();
    const request = http.request({
      agent: this.#agent,
      host: address,
      port: endpoint.port,
      method: "POST",
      path,
      headers: { ...headers, host: endpoint.text, "content-type": "application/json" },
    });
    return request.on("socket", (socket) => socket.unref()).end(content);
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
  throw new Error(line ? `HTTP status ${status}: ${line.slice(0, 200)}` : `HTTP status ${status} without a body`);
}

module.exports = { Pool };
