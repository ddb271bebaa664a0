// Keeps the client's user logged in, also across a change of the password.
"use strict";
const { Attempts } = require("./attempts.js");
const { Refused, textOf, Unavailable, warn } = require("./errors.js");
const { readPassword } = require("./password.js");
const { clock, sleep } = require("./time.js");

/**
 * @typedef {{token: string, due: number}} Grant a token, which is empty while authentication is off, and when to
 *   replace it; 0 if requests must wait for that
 * @typedef {(target: import("./http.js").Target, password: string) => Promise<Grant>} Authenticate
 */

// The pause after a failed login.
const RETRY_SECONDS = 1;

// A wrong password is sent again only after this long. After 10 in a minute, a member also refuses the right one.
const WRONG_SECONDS = 20;

class Login {
  /** @type {Grant | undefined} set once the first login has succeeded */
  grant;
  /** The password of the last successful login. */
  acceptedPassword = "";
  hasLiveLeases = () => false;
  onSuccess = () => {};
  #settings;
  #members;
  #authenticate;
  /** @type {Promise<unknown> | null} */
  #running = null;
  /** @type {{password: string, refusal: Refused, until: number} | undefined} */
  #wrong;
  #hasWarned = false;

  /**
   * @param {import("./settings.js").Settings} settings
   * @param {import("./members.js").Members} members
   * @param {Authenticate} authenticate
   */
  constructor(settings, members, authenticate) {
    this.#settings = settings;
    this.#members = members;
    this.#authenticate = authenticate;
  }

  /** Returns the token for a request. It is replaced at half its lifetime, while it is still in use. */
  async token() {
    const due = this.grant?.due ?? 0;
    if (this.#settings.user && clock() >= due) {
      this.#running ??= this.#logIn().finally(() => (this.#running = null));
      const refusal = !due && (await this.#running);
      if (refusal) throw refusal;
    }
    return this.grant?.token ?? "";
  }

  /**
   * Notes that a member has refused a token. The cluster may have a new password, which was wrong until now.
   * @param {string} token
   */
  invalidate(token) {
    if (this.grant?.token !== token || !this.grant.due) return;
    this.grant.due = 0;
    this.#wrong = undefined;
  }

  /** Treats a refusal as an outage while leases depend on the login. Otherwise returns it. */
  async #logIn() {
    for (; !this.#members.isClosed; await sleep(RETRY_SECONDS)) {
      try {
        const password = await readPassword(this.#settings);
        this.grant = await this.#send(password);
        [this.acceptedPassword, this.#wrong, this.#hasWarned] = [password, undefined, false];
        this.onSuccess();
        break;
      } catch (refusal) {
        if (!this.grant || this.#members.isClosed) return refusal;
        this.#report(textOf(refusal));
        if (this.hasLiveLeases()) continue;
        this.grant.due &&= clock() + RETRY_SECONDS;
        return refusal;
      }
    }
    return null;
  }

  /** @param {string} problem */
  #report(problem) {
    this.#members.note({ text: "the login" }, problem);
    if (!this.#hasWarned) warn(`the login of user ${this.#settings.user} has failed, and is retried: ${problem}`);
    this.#hasWarned = true;
  }

  /** @param {string} password */
  async #send(password) {
    if (this.#wrong?.password === password && clock() < this.#wrong.until) throw this.#wrong.refusal;
    for (; !this.#members.isClosed; await this.#members.pause()) {
      const attempts = new Attempts(this.#members);
      try {
        return await attempts.firstAnswer((target) => this.#authenticate(target, password));
      } catch (error) {
        if (error instanceof Unavailable) continue;
        const refusal = new Refused([textOf(error), ...this.#settings.loginHints].join("; "));
        if (this.grant && refusal.message.includes("authentication failed"))
          this.#wrong = { password, refusal, until: clock() + WRONG_SECONDS };
        throw refusal;
      } finally {
        attempts.close();
      }
    }
    throw new Refused("the client is closed");
  }
}

module.exports = { Login };
