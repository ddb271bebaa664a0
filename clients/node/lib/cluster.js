// Sends calls and opens streams, as the client's user and within its history.
import os from "node:os";
import { LeaseholdError, Refused, textOf, Unavailable } from "./errors.js";
import { Pool } from "./http.js";
import { HISTORY, Members } from "./members.js";
import { clock, within } from "./time.js";

/**
 * @typedef {import("./http.js").Headers} Headers
 * @typedef {import("./http.js").Message} Message
 * @typedef {{member: import("./http.js").Member, history: string}} Target
 */

/** A member that does not answer for this long counts as failed. */
export const SILENCE_SECONDS = 3;

// The gRPC codes of failures that another attempt may overcome.
const TRANSIENT = [1, 4, 10, 13, 14];
// After these, the same member gets the request again.
const TRY_AGAIN = /too many requests|user-requests allows|no such Follow stream/;
const LOG_IN = /invalid auth token|user name is empty|rights are checked from now on/;

/** @param {string} text */
export const encode = (text) => Buffer.from(text).toString("base64");
export const decode = (base64 = "") => Buffer.from(base64, "base64").toString();

/**
 * Returns the range of the keys under a prefix that ends with a slash.
 * @param {string} prefix
 */
export const under = (prefix) => ({ key: encode(prefix), range_end: encode(`${prefix.slice(0, -1)}0`) });

/**
 * Ends a catch clause that only expects another attempt to be needed.
 * @param {unknown} error
 */
export function expectUnavailable(error) {
  if (!(error instanceof Unavailable)) throw error;
}

export class Cluster {
  #logins;
  #streams;
  /** @type {Headers} */
  #headers;
  #token = "";
  /** When to log in again; 0 if requests must wait for that. */
  #loginDue = 0;
  /** @type {Promise<unknown> | null} */
  #login = null;

  /** @param {import("./settings.js").Settings} settings */
  constructor(settings) {
    this.settings = settings;
    this.members = new Members(settings);
    this.calls = new Pool(settings, 4);
    this.renewals = new Pool(settings, 2);
    this.#logins = new Pool(settings, 1);
    this.#streams = new Pool(settings, Infinity);
    const labels = { host: os.hostname(), process: `${process.pid}`, service: process.env["OTEL_SERVICE_NAME"] };
    this.#headers = {
      "grpc-metadata-hasleader": "true",
      "grpc-metadata-leasehold-name": encodeURIComponent(settings.name),
      "grpc-metadata-leasehold-labels": Object.entries(labels)
        .flatMap(([name, value]) => (value ? [`${name}=${encodeURIComponent(value)}`] : []))
        .join(),
    };
  }

  connect() {
    const connected = this.members.join().then(() => this.#authorized());
    return within(this.settings.timeout, connected, () => this.giveUp());
  }

  /** @returns {Target} */
  get target() {
    return { member: this.members.current, history: this.members.history };
  }

  /** @returns {never} */
  giveUp() {
    throw new Unavailable(`no member answered in time: ${this.members.problems()}`.replace(/: $/, ""));
  }

  /**
   * Sends a request that may run twice, to one member after the other, until one answers.
   * @param {string} path
   * @param {object} body
   */
  call(path, body, seconds = this.settings.timeout) {
    const deadline = clock() + seconds;
    const attempts = async () => {
      for (; clock() < deadline; await this.members.pause()) {
        const answer = await this.calls.slots
          .run(() => this.send(this.calls, this.target, path, body))
          .catch(expectUnavailable);
        if (answer) return answer;
      }
      return this.giveUp();
    };
    return within(seconds, attempts(), () => this.giveUp());
  }

  /**
   * Makes one attempt. After Unavailable, the outcome is unknown; it has a cause if the member has failed.
   * @param {Pool} pool
   * @param {Target} target
   * @param {string} path
   * @param {object} body
   */
  async send(pool, { member, history }, path, body, seconds = SILENCE_SECONDS) {
    const headers = { ...(await this.#authorized()), [HISTORY]: history };
    try {
      const [message] = await pool.call(member, path, headers, body, seconds);
      return this.#result(member, headers, message);
    } catch (error) {
      throw this.#failed(member, error);
    }
  }

  /**
   * Yields the messages of a stream until it is silent for some seconds, or throws Unavailable.
   * @param {Target} target
   * @param {string} path
   * @param {object} body
   * @param {number} seconds
   */
  async *stream({ member, history }, path, body, seconds) {
    const headers = { ...(await this.#authorized()), [HISTORY]: history };
    const silence = { first: SILENCE_SECONDS, next: seconds };
    try {
      for await (const [message] of this.#streams.post(member, path, headers, body, silence)) {
        if (history !== this.members.history) throw new Error("belongs to another history");
        yield this.#result(member, headers, message);
      }
    } catch (error) {
      throw this.#failed(member, error);
    }
  }

  /**
   * @param {Target["member"]} member
   * @param {unknown} cause
   */
  #failed(member, cause) {
    if (cause instanceof LeaseholdError) return cause;
    this.members.failed(member, textOf(cause));
    return new Unavailable(textOf(cause), { cause });
  }

  /**
   * Returns the result of a message. Throws Unavailable to try the member again, Error to try another, or Refused.
   * @param {Target["member"]} member
   * @param {Headers} headers of the request
   * @param {Message} message
   */
  #result(member, headers, message) {
    const { error } = message;
    if (!error) {
      this.members.answered(member);
      return message.result ?? message;
    }
    const [code = 0, text = ""] = typeof error === "string" ? [message.code, error] : [error.grpc_code, error.message];
    const token = headers["authorization"] ?? "";
    // Without a token, the member may have taken the certificate for the user.
    if (this.settings.user && (LOG_IN.test(text) || (!token && text.includes("permission denied")))) {
      if (token === this.#token) this.#loginDue = 0;
      throw new Unavailable(text);
    }
    if (TRY_AGAIN.test(text)) throw new Unavailable(text);
    throw !TRANSIENT.includes(code) && /^(etcdserver|leasehold): /.test(text) ? new Refused(text) : new Error(text);
  }

  /**
   * Returns the headers of a request. A token is replaced at half its lifetime, while it is still in use.
   * @returns {Promise<Headers>}
   */
  async #authorized() {
    if (this.settings.user && clock() >= this.#loginDue) {
      this.#login ??= this.#logIn().finally(() => (this.#login = null));
      const refusal = !this.#loginDue && (await this.#login);
      if (refusal) throw refusal;
    }
    if (this.members.isClosed) throw new Refused("the client is closed");
    return this.#token ? { ...this.#headers, authorization: this.#token } : this.#headers;
  }

  async #logIn() {
    const body = { name: this.settings.user, password: this.settings.password };
    for (; !this.members.isClosed; await this.members.pause()) {
      const [{ member, history }, sent] = [this.target, clock()];
      const headers = { ...this.#headers, [HISTORY]: history };
      try {
        const [message, told] = await this.#logins.call(
          member,
          "/v3/auth/authenticate",
          headers,
          body,
          SILENCE_SECONDS,
        );
        const isOff = message.error === "etcdserver: authentication is not enabled";
        this.#token = isOff ? "" : (this.#result(member, headers, message).token ?? "");
        this.#loginDue = sent + Number(told["grpc-metadata-leasehold-token-ttl-ms"] ?? 120_000) / 2000;
        break;
      } catch (error) {
        if (this.#failed(member, error) instanceof Unavailable) continue;
        this.#loginDue &&= clock() + 1;
        return error;
      }
    }
    return null;
  }

  close() {
    this.members.isClosed = true;
    for (const pool of [this.calls, this.renewals, this.#logins, this.#streams]) pool.close();
  }
}
