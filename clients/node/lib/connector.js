// Opens the connections of a client, and keeps those that hang from delaying the exit of the process.
"use strict";
const { net, tls } = require("./node.js");
const { timeout } = require("./time.js");

/** @typedef {import("node:net").Socket} Socket */

const CONNECT_SECONDS = 1;

/** @type {Set<Socket>} the pending connects of all clients that allow an exit */
const limited = new Set();
let cancelLimit = () => {};

/**
 * Limits a pending connect, which keeps the process alive despite `unref`. All of them end together, because the
 * process can exit only at a moment without any.
 * @param {Socket} socket
 */
function limit(socket) {
  if (!limited.size) cancelLimit = timeout(CONNECT_SECONDS, endLimited);
  limited.add(socket);
}

function endLimited() {
  for (const socket of limited) socket.destroy(new Error("no connection in time"));
  limited.clear();
}

class Connector {
  #settings;
  /** @type {Set<Socket>} */
  #pending = new Set();
  #allowsExit = false;

  /** @param {import("./settings.js").Settings} settings */
  constructor(settings) {
    this.#settings = settings;
  }

  /** @param {import("node:http").ClientRequestArgs & {servername?: string}} options the name is that of Host */
  connect = ({ host, port, servername }) => {
    const address = { host: String(host), port: Number(port) };
    const secureContext = this.#settings.tls();
    /** @type {Socket} */
    const socket = secureContext ? tls.connect({ ...address, secureContext, servername }) : net.connect(address);
    const forget = () => {
      this.#pending.delete(socket);
      if (limited.delete(socket) && !limited.size) cancelLimit();
    };
    this.#pending.add(socket);
    if (this.#allowsExit) limit(socket);
    return socket.once("connect", forget).once("close", forget).setNoDelay();
  };

  allowExit() {
    this.#allowsExit = true;
    this.#pending.forEach(limit);
  }
}

module.exports = { Connector };
