// Sends calls and opens streams, as the client's user and within its incarnation.
"use strict";
const { Attempts } = require("./attempts.js");
const { LeaseholdError, OverLimit, Refused, textOf, Unavailable } = require("./errors.js");
const { Pool } = require("./http.js");
const { Login } = require("./login.js");
const { Members } = require("./members.js");
const { os } = require("./node.js");
const { INCARNATION } = require("./probes.js");
const { parseEndpoint } = require("./settings.js");
const { clock, keepProcess, sleep, within } = require("./time.js");
const { Backlog, Turns } = require("./turns.js");

/**
 * @typedef {import("./http.js").Headers} Headers
 * @typedef {import("./http.js").Message} Message
 * @typedef {import("./http.js").Target} Target
 */

/**
 * @template Request
 * @typedef {{member: Target["member"], incarnation: string, request: Request}} Origin the attempt that opened a stream
 */

const BATCH = "/leasehold/v1/locks/batch";

const NO_STREAM = "no such Follow stream";

// How many requests are open at a time: this many each for locks, for revokes, and for all other calls.
const CALLS_MAX = 4;

// For this long after an answer, a member is assumed to work.
const JUST_ANSWERED_SECONDS = 0.25;

const LABELS = "grpc-metadata-leasehold-labels";

// How often the client lists the members, and how often while no configured one works.
const [LIST_SECONDS, RETURN_SECONDS] = [60, 5];

// The gRPC codes of failures that another attempt may overcome.
const TRANSIENT = [1, 4, 10, 13, 14];
const RESOURCE_EXHAUSTED = 8;
// After these, the same member gets the request again.
const TRY_AGAIN = /too many requests|user-requests allows/;
// As the refusal of a watch, this means that the member has too many watchers, which lasts.
const NO_ROOM = "too many requests";
const LOG_IN = /invalid auth token|user name is empty|rights are checked from now on/;

/**
 * Ends a catch clause that only expects another attempt to be needed.
 * @param {unknown} error
 */
function expectUnavailable(error) {
  if (!(error instanceof Unavailable)) throw error;
}

class Cluster {
  backlog = new Backlog();
  turns = new Turns(CALLS_MAX, () => this.giveUp());
  /** The release of a lease waits behind no other call. */
  revokes = new Turns(CALLS_MAX, () => this.giveUp());
  /** @type {Set<string>} the keys of the open registrations, with their namespace and in base64 */
  keptKeys = new Set();
  #lastAnswer = { member: "", time: -Infinity };
  #logins;
  #streams;
  /** @type {Headers} */
  #headers;

  /** @param {import("./settings.js").Settings} settings */
  constructor(settings) {
    this.settings = settings;
    this.members = new Members(settings);
    this.login = new Login(settings, this.members, (target, password) => this.#authenticate(target, password));
    const { connector } = this.members;
    this.calls = new Pool(connector, 3 * CALLS_MAX);
    this.renewals = new Pool(connector, 2);
    this.#logins = new Pool(connector, 1);
    this.#streams = new Pool(connector, 1);
    const labels = {
      host: os.hostname(),
      process: `${process.pid}`,
      service: process.env["OTEL_SERVICE_NAME"]?.trim(),
    };
    this.#headers = {
      "grpc-metadata-hasleader": "true",
      "grpc-metadata-leasehold-name": encodeURIComponent(settings.name),
      [LABELS]: Object.entries(labels)
        .flatMap(([name, value]) => (value ? [`${name}=${encodeURIComponent(value)}`] : []))
        .join(),
    };
  }

  async connect() {
    const connected = this.members.join().then(() => this.#authorized());
    await within(this.settings.timeout, connected, () => this.giveUp()).finally(keepProcess());
    if (this.settings.discoversMembers) void this.#learnMembers();
  }

  async #learnMembers() {
    const { members, settings } = this;
    while (!members.isClosed) {
      if (members.spares.length) await members.leaveSpares();
      const answer = await this.#tryCall("/v3/cluster/member/list", {}, clock() + settings.timeout).catch(() => null);
      const urls = answer?.members?.flatMap(({ isLearner, clientURLs = [] }) => (isLearner ? [] : clientURLs));
      if (urls?.length) members.advertised = urls.flatMap((url) => parseEndpoint(url) ?? []);
      await members.lostOne.wait(members.spares.length || members.isFailing ? RETURN_SECONDS : LIST_SECONDS);
      await sleep(1);
    }
  }

  /** @returns {never} */
  giveUp() {
    throw new Unavailable(`no member answered in time: ${this.members.problems()}`.replace(/: $/, ""));
  }

  /** Whether a request that must not be repeated can go to the current member without a check. */
  get hasJustAnswered() {
    const { member, time } = this.#lastAnswer;
    return !this.members.isFailing && member === this.members.current.text && clock() - time < JUST_ANSWERED_SECONDS;
  }

  /**
   * Runs requests in one turn of the client's queue.
   * @template T
   * @param {(seconds: number) => Promise<T>} requests get the rest of the request timeout
   */
  inTurn(requests) {
    return this.turns.run(this.settings.timeout, requests);
  }

  /**
   * Waits for a turn, and sends a request that may run twice.
   * @param {string} path
   * @param {object} body
   */
  call(path, body) {
    return this.inTurn((seconds) => this.request(path, body, seconds));
  }

  /** @param {bigint} leaseId */
  revoke(leaseId, timeout = this.settings.timeout) {
    return this.revokes.run(timeout, (seconds) => this.request("/v3/lease/revoke", { ID: `${leaseId}` }, seconds));
  }

  /**
   * Sends a request that may run twice, to one member after the other, until one answers. The caller has a turn.
   * @param {string} path
   * @param {object} body
   * @param {number} [seconds]
   * @param {string} [label] is added to the labels of the client
   */
  request(path, body, seconds = this.settings.timeout, label) {
    const deadline = clock() + seconds;
    const attempts = async () => {
      for (; clock() < deadline; await this.members.pause()) {
        const answer = await this.#tryCall(path, body, deadline, label).catch(expectUnavailable);
        if (answer) return answer;
      }
      return this.giveUp();
    };
    return within(seconds, attempts(), () => this.giveUp()).finally(keepProcess());
  }

  /**
   * @param {string} path
   * @param {object} body
   * @param {number} deadline
   * @param {string} [label]
   */
  #tryCall(path, body, deadline, label) {
    return this.ask((target) => this.send(this.calls, target, path, body, label), { seconds: deadline - clock() });
  }

  /**
   * Asks a member, and further ones while no answer comes. After Unavailable, the outcome is unknown.
   * @template T
   * @param {(target: Target) => Promise<T>} attempt
   * @param {import("./attempts.js").Plan} [plan]
   */
  async ask(attempt, plan) {
    // The time of a login must not count against the member.
    if (this.settings.user) await this.login.token();
    this.#requireOpen();
    const attempts = new Attempts(this.members);
    try {
      return await attempts.firstAnswer(attempt, plan);
    } finally {
      attempts.close();
    }
  }

  /**
   * Makes one attempt, without a time limit. Unavailable has a cause if the member has failed.
   * @param {Pool} pool
   * @param {Target} target
   * @param {string} path
   * @param {object} body
   * @param {string} [label]
   */
  async send(pool, target, path, body, label) {
    const usual = await this.#authorized();
    const headers = label ? { ...usual, [LABELS]: `${label},${this.#headers[LABELS]}` } : usual;
    try {
      const [message] = await pool.call(target, path, headers, body);
      const result = this.#result(headers, message);
      // An answer in another pool does not show that the idle connections of this one still work.
      if (pool === this.calls) this.#lastAnswer = { member: target.member.text, time: clock() };
      return result;
    } catch (error) {
      throw this.#failed(target, error);
    }
  }

  /**
   * Returns a member's status or error. A failure neither counts against the member nor causes a login.
   * @param {Pool} pool
   * @param {Target} target
   */
  async status(pool, target) {
    const [message] = await pool.call(target, "/v3/maintenance/status", await this.#authorized(), {});
    return message;
  }

  /**
   * Makes one attempt, and returns the status or error of each request.
   * @param {Target} target
   * @param {object[]} requests
   */
  async sendBatch(target, requests) {
    const headers = await this.#authorized();
    try {
      const [message] = await this.calls.call(target, BATCH, headers, { requests });
      const { responses } = this.#result(headers, message);
      if (responses?.length !== requests.length) throw new Error("its answer does not match the batch");
      return responses.map(({ status = {}, error = "", error_code }) =>
        error_code ? this.#failed(target, this.#failure(headers, error_code, error)) : status,
      );
    } catch (error) {
      throw this.#failed(target, error);
    }
  }

  /**
   * Opens a stream, and yields its messages until it is silent for `seconds`. Throws Unavailable if it breaks.
   * @template {object} Request
   * @param {string} path
   * @param {() => Request} newRequest
   * @param {number} seconds
   * @param {Target["member"]} [member] the member to ask first
   * @returns {AsyncGenerator<[Origin<Request>, Message]>}
   */
  async *stream(path, newRequest, seconds, member) {
    const { origin, headers, first, later } = await this.ask(
      (target) => this.#openStream(target, path, newRequest(), seconds),
      { member },
    );
    try {
      yield [origin, first];
      for await (const message of later) yield [origin, this.#result(headers, message)];
    } catch (error) {
      throw this.#failed(origin, error);
    } finally {
      await later.return(null);
    }
  }

  /**
   * @template {object} Request
   * @param {Target} target
   * @param {string} path
   * @param {Request} request
   * @param {number} seconds
   */
  async #openStream(target, path, request, seconds) {
    const origin = { member: target.member, incarnation: this.members.incarnation, request };
    const headers = await this.#authorized();
    const later = this.#streams.stream(target, path, headers, request, seconds);
    try {
      const message = (await later.next()).value;
      return { origin, headers, first: this.#result(headers, message), later };
    } catch (error) {
      await later.return(null);
      throw this.#failed(target, error);
    }
  }

  /**
   * @param {Target} target
   * @param {unknown} cause
   */
  #failed({ member, signal }, cause) {
    if (cause instanceof Unavailable && !signal?.aborted) this.members.note(member, cause.message);
    if (cause instanceof LeaseholdError) return cause;
    this.members.failed(member, textOf(cause));
    return new Unavailable(textOf(cause), { cause });
  }

  /**
   * Returns the result of a message, or throws its failure.
   * @param {Headers} headers of the request
   * @param {Message} message
   */
  #result(headers, message) {
    if (headers[INCARNATION] !== this.members.incarnation)
      throw new Unavailable("its answer belongs to a former incarnation");
    const { error } = message;
    if (!error) {
      this.members.answered();
      const result = message.result ?? message;
      // A watch reports its refusal in an ordinary message.
      const reason = !result.compact_revision && result.cancel_reason;
      if (reason) throw reason.includes(NO_ROOM) ? new Refused(reason) : this.#failure(headers, 0, reason);
      return result;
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
      this.login.invalidate(token);
      return new Unavailable(text);
    }
    if (TRY_AGAIN.test(text) || text.includes(NO_STREAM)) return new Unavailable(text);
    if (TRANSIENT.includes(code) || !/^(etcdserver|leasehold): /.test(text)) return new Error(text);
    return code === RESOURCE_EXHAUSTED ? new OverLimit(text) : new Refused(text);
  }

  /**
   * Returns the headers of a request.
   * @returns {Promise<Headers>}
   */
  async #authorized() {
    const headers = { ...this.#headers, [INCARNATION]: this.members.incarnation };
    const token = this.settings.user && (await this.login.token());
    this.#requireOpen();
    return token ? { ...headers, authorization: token } : headers;
  }

  #requireOpen() {
    if (this.members.isClosed) throw new Refused("the client is closed");
  }

  /**
   * @param {Target} target
   * @param {string} password
   * @returns {Promise<import("./login.js").Grant>}
   */
  async #authenticate(target, password) {
    const body = { name: this.settings.user, password };
    const [headers, sent] = [{ ...this.#headers, [INCARNATION]: this.members.incarnation }, clock()];
    try {
      if (this.members.spares.includes(target.member) && !(await this.members.serves(target.member)))
        throw new Error("it no longer serves this cluster");
      const [message, response] = await this.#logins.call(target, "/v3/auth/authenticate", headers, body);
      const isOff = message.error === "etcdserver: authentication is not enabled";
      const token = isOff ? "" : (this.#result(headers, message).token ?? "");
      return { token, due: sent + Number(response.headers["grpc-metadata-leasehold-token-ttl-ms"] ?? 120_000) / 2000 };
    } catch (error) {
      throw this.#failed(target, error);
    }
  }

  close() {
    this.members.close();
    for (const pool of [this.calls, this.renewals, this.#logins, this.#streams]) pool.close();
  }
}

module.exports = { CALLS_MAX, NO_STREAM, expectUnavailable, Cluster };
