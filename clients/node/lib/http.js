// Sends requests to the JSON gateway.
import http from "node:http";
import net from "node:net";
import tls from "node:tls";
import { Slots } from "./time.js";

/**
 * @typedef {{endpoint: import("./settings.js").Endpoint, address: string, text: string}} Member
 * @typedef {Record<string, string>} Headers
 * @typedef {{key: string, value?: string, create_revision: string}} Entry
 * @typedef {{reason?: string, by?: string, within_millis?: string}} PendingHandOver
 * @typedef {{state?: string, token?: string, ttl?: string, attempt?: string, hand_over?: PendingHandOver,
 *   warning?: string}} LockStatus
 * @typedef {LockStatus & Partial<{
 *   result: Message, error: string | {grpc_code?: number, message?: string}, code: number, header: {revision: string},
 *   responses: {status?: LockStatus, error?: string}[], not_found: string[], undecided: string[], TTL: string,
 *   kvs: Entry[], count: string, more: boolean, canceled: boolean, events: {type?: string, kv: Entry}[],
 *   is_told: boolean,
 * }>} Message the fields that this client reads, of all responses
 */

/** Keeps a few connections. A call takes one of the slots first. */
export class Pool {
  #agent = new http.Agent({ keepAlive: true });

  /**
   * @param {import("./settings.js").Settings} settings
   * @param {number} size
   */
  constructor(settings, size) {
    this.slots = new Slots(size);
    /** @param {http.ClientRequestArgs & {servername?: string}} options the agent takes the name from the Host header */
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
   * @returns {AsyncGenerator<[Message, http.IncomingHttpHeaders]>}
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
    let timer = setTimeout(giveUp, silence.first * 1000);
    try {
      /** @type {http.IncomingMessage} */
      const response = await new Promise((resolve, reject) =>
        request.on("response", resolve).on("error", reject).end(JSON.stringify(body)),
      );
      // Behind a load balancer, the next connection may reach another member.
      if (response.statusCode !== 200) request.shouldKeepAlive = false;
      for await (const line of lines(response)) {
        if (!line.startsWith("{")) throw new Error(`HTTP status ${response.statusCode}: ${line.slice(0, 200)}`);
        count++;
        clearTimeout(timer);
        timer = setTimeout(giveUp, (silence.next ?? silence.first) * 1000);
        yield [JSON.parse(line), response.headers];
      }
      if (!count) throw new Error(`HTTP status ${response.statusCode} without a body`);
      if (silence.next) throw new Error("the stream has ended");
      isReusable = true;
    } catch (error) {
      if (!isSilent || !count || !silence.next) throw isSilent ? silent : error;
    } finally {
      clearTimeout(timer);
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
    /** @type {[Message, http.IncomingHttpHeaders]} */
    let last = [{}, {}];
    for await (const answer of this.post(member, path, headers, body, { first: seconds })) last = answer;
    return last;
  }

  close() {
    this.#agent.destroy();
  }
}

/** @param {http.IncomingMessage} response */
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
