// Reads the settings of a client from its arguments and from the variables LEASE_CLIENT_*.
"use strict";
const { checkOptions } = require("./arguments.js");
const { textOf } = require("./errors.js");
const { fs, tls } = require("./node.js");

/** @typedef {{host: string, port: number, text: string}} Endpoint */

const ENDPOINT = /^(?:(https?):\/\/)?(\[([0-9a-f:.]+)\]|[\w.-]+)(?::([0-9]{1,5}))?\/?$/i;
// Brackets around a whole list, as JSON and templates print them, unless the first opens an IPv6 address.
const ARRAY = /^\[(?![0-9a-f:.]*:[0-9a-f.]*:[0-9a-f.]*\])(.*)\]$/is;
const LINE_END = /[\n\r\u0085\u2028\u2029]/;
const TEXTS = /** @type {const} */ (["name", "namespace", "user", "cacert", "cert", "key"]);
const OPTIONS = [
  ...TEXTS,
  "password",
  "passwordFile",
  "timeout",
  "discoverMembers",
  "preferLeader",
  "allowUnfencedDatabases",
  "onLock",
];

/** @type {(options: import("../index.js").Options, name: typeof TEXTS[number]) => string} */
const settingOf = (options, name) => options[name] ?? process.env[`LEASE_CLIENT_${name.toUpperCase()}`] ?? "";

/**
 * Names the first control character of a setting, and its source. Returns "" if there is none.
 * @param {import("../index.js").Options} options
 * @param {"namespace" | "user" | "password"} name
 * @param {string} value
 */
function describeControlCharacter(options, name, value) {
  const [found] = /\p{Cc}/u.exec(value) ?? [];
  if (!found) return "";
  const source = options[name] ? `the option ${name}` : `LEASE_CLIENT_${name.toUpperCase()}`;
  const code = found.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0");
  const cause = found === "\r" ? ", a carriage return, as from a file with CRLF line ends" : "";
  return `${source} has the control character U+${code}${cause}`;
}

/** @param {import("../index.js").Options} options */
function namespaceOf(options) {
  const namespace = settingOf(options, "namespace");
  const problem = describeControlCharacter(options, "namespace", namespace);
  if (!problem) return namespace;
  // Removing the character would rename the locks, while running processes hold them under the former name.
  throw new TypeError(`${problem}; this client would not share its locks with the clients of the intended namespace`);
}

/**
 * Returns the password and the path of its file, one of which is empty. Either option overrides both variables.
 * @param {import("../index.js").Options} options
 */
function passwordOf({ password, passwordFile }) {
  let sources = "password or passwordFile";
  if ((password ?? passwordFile ?? null) === null) {
    [password, passwordFile] = [process.env["LEASE_CLIENT_PASSWORD"], process.env["LEASE_CLIENT_PASSWORD_FILE"]];
    sources = "LEASE_CLIENT_PASSWORD or LEASE_CLIENT_PASSWORD_FILE";
  }
  password ??= "";
  if (typeof password !== "string" && typeof password !== "function")
    throw new TypeError("password must be a string, or a function that returns it");
  const path = passwordFile?.trim() ?? "";
  if (password && path) throw new TypeError(`set ${sources}, but not both`);
  return { password, path };
}

/** @param {boolean | undefined} option */
function allowsUnfenced(option) {
  const variable = "LEASE_CLIENT_ALLOW_UNFENCED_DATABASES";
  const text = String(option ?? (process.env[variable]?.trim() || false)).toLowerCase();
  if (text !== "true" && text !== "false") {
    throw new TypeError(`allowUnfencedDatabases and ${variable} must be true or false: ${text}`);
  }
  return text === "true";
}

/** @param {string} word */
function parseEndpoint(word) {
  const [, scheme, host, ipv6, digits] = ENDPOINT.exec(word) ?? [];
  const port = Number(digits ?? 2379);
  if (!host || port < 1 || port > 65535) return null;
  return { host: ipv6 ?? host, port, text: `${host}:${port}`, scheme: scheme?.toLowerCase() };
}

class Settings {
  /** @type {Endpoint[]} */
  endpoints = [];
  #files;
  #hasTls;

  /**
   * @param {string | readonly string[] | undefined} endpoints
   * @param {import("../index.js").Options} options
   */
  constructor(endpoints, options) {
    checkOptions(options, OPTIONS);
    /** @param {typeof TEXTS[number]} name */
    const text = (name) => settingOf(options, name);
    // With a line end in it, members take the value of a lock for that of a candidate.
    this.name = String(text("name")).split(LINE_END).filter(Boolean).join(" ");
    this.namespace = namespaceOf(options);
    this.user = text("user");
    const { password, path } = passwordOf(options);
    this.password = password;
    this.passwordFile = path;
    /** The likely causes of a refused login. A password may have any character, so they are no errors. */
    this.loginHints = [
      describeControlCharacter(options, "user", this.user),
      typeof password === "string" && describeControlCharacter(options, "password", password),
    ].filter(Boolean);
    this.discoversMembers = options.discoverMembers ?? true;
    this.prefersLeader = options.preferLeader ?? true;
    this.allowsUnfenced = allowsUnfenced(options.allowUnfencedDatabases);
    this.timeout = options.timeout ?? 10;
    if (!(this.timeout > 0)) throw new RangeError(`timeout must be more than 0 seconds: ${this.timeout}`);
    this.onLock = options.onLock;
    if (this.onLock !== undefined && typeof this.onLock !== "function")
      throw new TypeError("onLock must be a function");
    this.#files = { ca: text("cacert").trim(), cert: text("cert").trim(), key: text("key").trim() };
    const variable = process.env["LEASE_CLIENT_ENDPOINTS"]?.trim() || process.env["LEASEHOLD_ENDPOINTS"];
    const list = String(endpoints ?? variable ?? "").trim();
    const words = list.replace(ARRAY, "$1").match(/[^\s,;"']+/g) ?? [];
    const schemes = words.map((word) => this.#addEndpoint(word));
    if (!words.length)
      throw new TypeError("no endpoints: pass them to connect, or set LEASE_CLIENT_ENDPOINTS or LEASEHOLD_ENDPOINTS");
    this.#hasTls = schemes.includes("https") || Object.values(this.#files).some(Boolean);
    if (this.#hasTls && schemes.includes("http")) {
      throw new TypeError("an endpoint begins with http://, but another one or a certificate file asks for TLS");
    }
    if (this.#files.key && !this.#files.cert) {
      throw new TypeError("a key needs its certificate: set cert or LEASE_CLIENT_CERT");
    }
    this.#files.key ||= this.#files.cert;
    this.tls();
  }

  /** @param {string} word */
  #addEndpoint(word) {
    if (word.includes("=")) {
      throw new TypeError(`endpoint ${word}: this client has no key prefixes; connect once for each cluster`);
    }
    const endpoint = parseEndpoint(word);
    if (!endpoint) {
      throw new TypeError(`endpoint ${word}: expected host:port, [IPv6]:port, or either after https://`);
    }
    this.endpoints.push(endpoint);
    return endpoint.scheme;
  }

  /**
   * @param {string} [acceptedPassword] replaces a password function, which another thread cannot call
   * @returns {[string[], import("../index.js").Options]} with which another thread reaches the cluster
   */
  toArguments(acceptedPassword = "") {
    const { name, namespace, user, passwordFile } = this;
    const password = typeof this.password === "function" ? acceptedPassword : this.password;
    const { ca: cacert, cert, key } = this.#files;
    const endpoints = this.endpoints.map(({ text }) => (this.#hasTls ? `https://${text}` : text));
    return [
      endpoints,
      { name, namespace, user, password, passwordFile, cacert, cert, key, allowUnfencedDatabases: false },
    ];
  }

  /** Returns the context for a new connection. It reads the files, so replaced ones take effect. */
  tls() {
    if (!this.#hasTls) return null;
    const files = Object.entries(this.#files).filter(([, path]) => path);
    try {
      return tls.createSecureContext(Object.fromEntries(files.map(([name, path]) => [name, readPem(path)])));
    } catch (cause) {
      const paths = files.map(([, path]) => path).join(", ");
      throw new TypeError(`cannot use the PEM files ${paths} (a key must be unencrypted): ${textOf(cause)}`, { cause });
    }
  }
}

/** @param {string} path */
function readPem(path) {
  const text = fs.readFileSync(path, "utf8");
  // Node would take any other file for a list of no authorities.
  if (!text.includes("-----BEGIN ")) throw new Error(`${path} is no PEM file`);
  return text;
}

module.exports = { parseEndpoint, Settings };
