// Parses an HTTP/1.1 response. With node:http, a lock's two requests alone cost twice the CPU time of a lock in Redis.
"use strict";

// The longest head, chunk size or trailer.
const LINES_BYTES_MAX = 64 * 1024;

const STATUS_LINE = /^HTTP\/1\.([01]) (\d{3})\b/;
const CHUNK_SIZE = /^([0-9a-f]{1,12})[ \t]*(?:;|$)/i;
const NO_BYTES = Buffer.alloc(0);

/** Reads one response from the bytes of its connection. */
class Response {
  status = 0;
  /** @type {Map<string, string>} by their names in lower case */
  headers = new Map();
  /** Whether the connection can carry another request once this response is complete. */
  keepsConnection = false;
  /** @type {"head" | "body" | "size" | "chunk" | "chunk end" | "trailer" | "end"} what comes next */
  #part = "head";
  /** How many bytes the body or the chunk still has; Infinity if the close ends the body. */
  #left = 0;
  /** @type {Buffer} the beginning of a head or line */
  #unread = NO_BYTES;

  get isComplete() {
    return this.#part === "end";
  }

  /** Whether the close of the connection is the end of the body, and not a failure. */
  get endsWithClose() {
    return this.#left === Infinity;
  }

  /**
   * Returns the pieces of the body that some bytes contain. Throws if they are no valid response.
   * @param {Buffer} received
   */
  read(received) {
    const bytes = this.#unread.length ? Buffer.concat([this.#unread, received]) : received;
    const pieces = [];
    let position = 0;
    while (position < bytes.length && !this.isComplete) {
      if (this.#part === "body" || this.#part === "chunk") {
        const piece = bytes.subarray(position, Math.min(bytes.length, position + this.#left));
        pieces.push(piece);
        position += piece.length;
        this.#left -= piece.length;
        if (!this.#left) this.#part = this.#part === "body" ? "end" : "chunk end";
      } else {
        const terminator = this.#part === "head" ? "\r\n\r\n" : "\r\n";
        const end = bytes.indexOf(terminator, position, "latin1");
        if (end < 0) break;
        this.#readText(bytes.toString("latin1", position, end));
        position = end + terminator.length;
      }
    }
    this.#unread = position < bytes.length ? bytes.subarray(position) : NO_BYTES;
    if (this.isComplete && this.#unread.length) this.keepsConnection = false;
    if (this.#unread.length > LINES_BYTES_MAX) throw new Error("its HTTP response has a line that is too long");
    if (this.#part === "head" && !"HTTP/".startsWith(this.#unread.toString("latin1", 0, 5))) {
      throw new Error("its response is not HTTP/1.1");
    }
    return pieces;
  }

  /** @param {string} text a head, or a line of a chunked body */
  #readText(text) {
    if (this.#part === "head") {
      this.#readHead(text);
    } else if (this.#part === "trailer") {
      if (!text) this.#part = "end";
    } else if (this.#part === "chunk end" && !text) {
      this.#part = "size";
    } else {
      const size = this.#part === "size" && CHUNK_SIZE.exec(text)?.[1];
      if (!size) throw new Error("its HTTP response has an invalid chunk");
      this.#left = parseInt(size, 16);
      this.#part = this.#left ? "chunk" : "trailer";
    }
  }

  /** @param {string} head */
  #readHead(head) {
    const statusLine = STATUS_LINE.exec(head);
    if (!statusLine) throw new Error("its response is not HTTP/1.1");
    this.status = Number(statusLine[2]);
    // The final response follows an informational one.
    if (this.status < 200) return;
    for (const line of head.split("\r\n")) {
      const colon = line.indexOf(":");
      if (colon > 0) this.headers.set(line.slice(0, colon).toLowerCase(), line.slice(colon + 1).trim());
    }
    if (/chunked$/i.test(this.headers.get("transfer-encoding") ?? "")) {
      this.#part = "size";
    } else {
      const length = this.status === 204 || this.status === 304 ? "0" : this.headers.get("content-length");
      if (length !== undefined && !/^\d+$/.test(length)) throw new Error("its HTTP response has an invalid length");
      this.#left = Number(length ?? Infinity);
      this.#part = this.#left ? "body" : "end";
    }
    const asksToClose = /\bclose\b/i.test(this.headers.get("connection") ?? "");
    this.keepsConnection = statusLine[1] === "1" && !asksToClose && !this.endsWithClose;
  }
}

module.exports = { Response };
