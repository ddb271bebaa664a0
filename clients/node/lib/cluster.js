// Sends calls and opens streams, as the client's user and within its incarnation.
"use strict";
const { LeaseholdError, Refused, textOf, Unavailable } = require("./errors.js");
const { Pool } = require("./http.js");
const { INCARNATION, Members } = require("./members.js");
const { os } = require("./node.js");
const { parseEndpoint } = require("./settings.js");
const { clock, Signal, within } = require("./time.js");

/**
 * @typedef {import("./http.js").Headers} Headers
 * @typedef {import("./http.js").Message} Message
 * @typedef {{member: import("./http.js").Member, incarnation: string}} Target
 */

/** A member that does not answer for this long counts as failed. */
const SILENCE_SECONDS = 3;

const BATCH = "/leasehold/v1/locks/batch";

// How often the client lists the members, and how often while no configured one works.
const [LIST_SECONDS, RETURN_SECONDS] = [60, 5];

// The gRPC codes of failures that another attempt may overcome.
const TRANSIENT = [1, 4, 10, 13, 14];
// After these, the same member gets the request again.
const TRY_AGAIN = /too many requests|user-requests allows|no such Follow stream/;
const LOG_IN = /invalid auth token|user name is empty|rights are checked from now on/;

/** @param {string} text */
const encode = (text) => Buffer.from(text).toString("base64");
const decode = (base64 = "") => Buffer.from(base64, "base64").toString();

/**
 * Returns the range of the keys under a prefix that ends with a slash.
 * @param {string} prefix
 */
const under = (prefix) => ({ key: encode(prefix), range_end: encode(`${prefix.slice(0, -1)}0`) });

/**
 * Ends a catch clause that only expects another attempt to be needed.
 * @param {unknown} error
 */
function expectUnavailable(error) {
  if (!(error instanceof Unavailable)) throw error;
}

class Cluster {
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

  async connect() {
    const connected = this.members.join().then(() => this.#authorized());
    await within(this.settings.timeout, connected, () => this.giveUp());
    if (this.settings.discoversMembers) void this.#learnMembers();
  }

  async #learnMembers() {
    const { members, calls } = this;
    while (!members.isClosed) {
      if (members.spares.length) await members.leaveSpares();
      const answer = await calls.slots
        .run(() => this.send(calls, this.target, "/v3/cluster/member/list", {}))
        .catch(() => null);
      const urls = answer?.members?.flatMap(({ isLearner, clientURLs = [] }) => (isLearner ? [] : clientURLs));
      if (urls?.length) members.advertised = urls.flatMap((url) => parseEndpoint(url) ?? []);
      await members.lostOne.wait(members.spares.length || members.isFailing ? RETURN_SECONDS : LIST_SECONDS, false);
      await new Signal().wait(1, false);
    }
  }

  /** @returns {Target} */
  get target() {
    return { member: this.members.current, incarnation: this.members.incarnation };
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
  async send(pool, { member, incarnation }, path, body, seconds = SILENCE_SECONDS) {
    const headers = { ...(await this.#authorized()), [INCARNATION]: incarnation };
    try {
      const [message] = await pool.call(member, path, headers, body, seconds);
      return this.#result(member, headers, message);
    } catch (error) {
      throw this.#failed(member, error);
    }
  }

  /**
   * Makes one attempt, and returns the status or error of each request; null if the member takes no batches.
   * @param {Target} target
   * @param {object[]} requests
   */
  async sendBatch({ member, incarnation }, requests) {
    const headers = { ...(await this.#authorized()), [INCARNATION]: incarnation };
    try {
      const [message] = await this.calls.call(member, BATCH, headers, { requests }, SILENCE_SECONDS);
      if (message.error === "Not Found") return null;
      const { responses } = this.#result(member, headers, message);
      if (responses?.length !== requests.length) throw new Error("its answer does not match the batch");
      return responses.map(({ status = {}, error = "", error_code }) =>
        error_code ? this.#failed(member, this.#failure(headers, error_code, error)) : status,
      );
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
  async *stream({ member, incarnation }, path, body, seconds) {
    const headers = { ...(await this.#authorized()), [INCARNATION]: incarnation };
    const silence = { first: SILENCE_SECONDS, next: seconds };
    try {
      for await (const [message] of this.#streams.post(member, path, headers, body, silence)) {
        if (incarnation !== this.members.incarnation) throw new Error("belongs to another incarnation");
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
   * Returns the result of a message, or throws its failure.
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
    throw this.#failure(headers, code, text);
  }

  /**
   * Returns Unavailable to try the member again, Error to try another, or Refused.
   * @param {Headers} headers of the request
   * @param {number} code
   * @param {string} text
   */
  #failure(headers, code, text) {
    const token = headers["authorization"] ?? "";
    // Without a token, the member may have taken the certificate for the user.
    if (this.settings.user && (LOG_IN.test(text) || (!token && text.includes("permission denied")))) {
      if (token === this.#token) this.#loginDue = 0;
      return new Unavailable(text);
    }
    if (TRY_AGAIN.test(text)) return new Unavailable(text);
    return !TRANSIENT.includes(code) && /^(etcdserver|leasehold): /.test(text) ? new Refused(text) : new Error(text);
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
      const [{ member, incarnation }, sent] = [this.target, clock()];
      const headers = { ...this.#headers, [INCARNATION]: incarnation };
      try {
        if (this.members.spares.includes(member) && !(await this.members.serves(member)))
          throw new Error("it no longer serves this cluster");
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

module.exports = { SILENCE_SECONDS, encode, decode, under, expectUnavailable, Cluster };
