// Sends requests to the JSON gateway.
"use strict";
const { Connection } = require("./connection.js");
const { stringDecoder } = require("./node.js");
const { Signal, timeout } = require("./time.js");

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

// Ends a stream without a failure.
const SILENCE = Symbol("silence");

// A value must not end its header.
const INVALID_IN_HEADER = /[^\t\x20-\x7e]/;

/** Keeps a few idle connections to each member. */
class Pool {
  #connector;
  #size;
  /** @type {Set<Connection>} */
  #connections = new Set();
  /** @type {Map<string, Connection[]>} by endpoint and address, the most recently used last */
  #idle = new Map();

  /**
   * @param {import("./connector.js").Connector} connector
   * @param {number} size
   */
  constructor(connector, size) {
    this.#connector = connector;
    this.#size = size;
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
  async *stream({ member, signal }, path, headers, body, silence) {
    signal?.throwIfAborted();
    const content = [body].flat().map((message) => JSON.stringify(message));
    const request = requestOf(member, path, headers, content.join("\n"));
    const changed = new Signal();
    const [lines, connection] = [new Lines(() => changed.notify()), this.#connect(member)];
    const response = connection.send(request, signal, lines);
    let cancel = () => {};
    try {
      while (lines.complete.length || !lines.isEnded) {
        if (!lines.complete.length) await changed.wait();
        for (const line of lines.complete.splice(0)) {
          cancel();
          cancel = timeout(silence, () => connection.close(SILENCE));
          yield parse(line, response.status);
        }
      }
      if (lines.error === SILENCE) return;
      throw lines.error ?? new Error(`the stream has ended, with HTTP status ${response.status}`);
    } finally {
      cancel();
      connection.close(SILENCE);
    }
  }

  /**
   * Returns the only message of a response, with its headers.
   * @param {Target} target
   * @param {string} path
   * @param {Headers} headers
   * @param {object} body
   * @returns {Promise<[Message, ReadonlyMap<string, string>]>}
   */
  call({ member, signal }, path, headers, body) {
    return new Promise((resolve, reject) => {
      signal?.throwIfAborted();
      const request = requestOf(member, path, headers, JSON.stringify(body));
      const lines = new Lines(() => {
        if (!lines.isEnded) return;
        try {
          if (lines.error) throw lines.error;
          resolve([parse(lines.complete[0] ?? "", response.status), response.headers]);
        } catch (error) {
          reject(error);
        }
      });
      const connection = this.#idle.get(routeOf(member))?.pop() ?? this.#connect(member);
      const response = connection.send(request, signal, lines);
    });
  }

  /** @param {Member} member */
  #connect(member) {
    const route = routeOf(member);
    const idle = () => {
      const others = this.#idle.get(route) ?? [];
      if (others.length < this.#size) this.#idle.set(route, [...others, connection]);
      else connection.close();
    };
    const closed = () => {
      this.#connections.delete(connection);
      const others = this.#idle.get(route)?.filter((it) => it !== connection);
      if (others?.length) this.#idle.set(route, others);
      else this.#idle.delete(route);
    };
    const connection = new Connection(this.#connector.connect(member), { idle, closed });
    this.#connections.add(connection);
    return connection;
  }

  close() {
    for (const connection of this.#connections) connection.close();
  }
}

/** Splits a body into the lines that are not blank. */
class Lines {
  /** @type {string[]} */
  complete = [];
  isEnded = false;
  /** @type {unknown} */
  error;
  #changed;
  #unfinished = "";
  #decoder = new stringDecoder.StringDecoder();

  /** @param {() => void} changed runs after each piece, and at the end */
  constructor(changed) {
    this.#changed = changed;
  }

  /** @param {Buffer} piece */
  receive(piece) {
    const lines = this.#decoder.write(piece).split("\n");
    lines[0] = this.#unfinished + lines[0];
    this.#unfinished = lines.pop() ?? "";
    for (const line of lines) if (line.trim()) this.complete.push(line);
    this.#changed();
  }

  /** @param {unknown} [error] */
  end(error) {
    if (!error && this.#unfinished.trim()) this.complete.push(this.#unfinished);
    [this.isEnded, this.error] = [true, error];
    this.#changed();
  }
}

/** @param {Member} member */
const routeOf = ({ endpoint, address }) => `${endpoint.text} ${address}`;

/**
 * @param {Member} member
 * @param {string} path
 * @param {Headers} headers
 * @param {string} content
 */
function requestOf({ endpoint }, path, headers, content) {
  let head = `POST ${path} HTTP/1.1\r\nhost: ${endpoint.text}\r\ncontent-type: application/json\r\n`;
  for (const name in headers) {
    const value = headers[name] ?? "";
    if (INVALID_IN_HEADER.test(value)) throw new TypeError(`the header ${name} has an invalid character`);
    head += `${name}: ${value}\r\n`;
  }
  return `${head}content-length: ${Buffer.byteLength(content)}\r\n\r\n${content}`;
}

/**
 * @param {string} line
 * @param {number} status
 * @returns {Message}
 */
function parse(line, status) {
  const message = line.startsWith("{") && line.trimEnd().endsWith("}") ? JSON.parse(line) : null;
  // A proxy may describe its own failure in JSON too.
  if (message && (status === 200 || message.error)) return message;
  throw new Error(line ? `HTTP status ${status}: ${line.slice(0, 200)}` : `HTTP status ${status} without a body`);
}

module.exports = { Pool };
