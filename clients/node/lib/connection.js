// Carries the HTTP/1.1 requests of one socket.
"use strict";
const { Response } = require("./response.js");

/**
 * @typedef {object} Receiver
 * @property {(piece: Buffer) => void} receive gets each piece of the body
 * @property {(error?: unknown) => void} end runs once, with the error if the response is incomplete
 */

/** Sends one request at a time. */
class Connection {
  #socket;
  #owner;
  /** @type {{response: Response, receiver: Receiver, signal: AbortSignal | undefined} | undefined} */
  #exchange;

  /**
   * @param {import("node:net").Socket} socket
   * @param {{idle: () => void, closed: () => void}} owner
   */
  constructor(socket, owner) {
    this.#socket = socket;
    this.#owner = owner;
    socket.on("data", (bytes) => this.#read(bytes));
    socket.on("end", () => (this.#exchange?.response.endsWithClose ? this.#complete() : this.close()));
    socket.on("error", (error) => this.close(error)).on("close", () => this.close());
  }

  /**
   * @param {string} request
   * @param {AbortSignal | undefined} signal
   * @param {Receiver} receiver
   */
  send(request, signal, receiver) {
    const response = new Response();
    this.#exchange = { response, receiver, signal };
    signal?.addEventListener("abort", this.#abort);
    this.#socket.write(request);
    return response;
  }

  #abort = () => this.close(this.#exchange?.signal?.reason);

  /** @param {Buffer} bytes */
  #read(bytes) {
    if (!this.#exchange) return this.close();
    const { response, receiver } = this.#exchange;
    try {
      for (const piece of response.read(bytes)) receiver.receive(piece);
    } catch (error) {
      return this.close(error);
    }
    if (response.isComplete) this.#complete();
  }

  #complete() {
    // After a failure behind a load balancer, the next connection may reach another member.
    const isReusable = this.#exchange?.response.keepsConnection && this.#exchange.response.status === 200;
    this.#endExchange()?.end();
    if (isReusable && !this.#socket.writableLength) this.#owner.idle();
    else this.close();
  }

  #endExchange() {
    const exchange = this.#exchange;
    this.#exchange = undefined;
    exchange?.signal?.removeEventListener("abort", this.#abort);
    return exchange?.receiver;
  }

  /** @param {unknown} [error] fails the open request */
  close(error) {
    this.#endExchange()?.end(error ?? new Error("the connection was closed before the end of the response"));
    this.#socket.destroy();
    this.#owner.closed();
  }
}

module.exports = { Connection };
