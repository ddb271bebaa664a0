// Converts between strings and the cluster's bytes, without a loss in either direction. A byte that is not UTF-8
// becomes a lone surrogate from U+DC80 to U+DCFF, as with Python's surrogateescape.
"use strict";

const ESCAPE_BASE = 0xdc00;

// Matches a well-formed sequence of several bytes, or else captures one byte that is not ASCII.
const SEQUENCE =
  /[\xc2-\xdf][\x80-\xbf]|(?:\xe0[\xa0-\xbf]|\xed[\x80-\x9f]|[\xe1-\xec\xee\xef][\x80-\xbf])[\x80-\xbf]|(?:\xf0[\x90-\xbf]|[\xf1-\xf3][\x80-\xbf]|\xf4[\x80-\x8f])[\x80-\xbf]{2}|([\x80-\xff])/g;

/**
 * Throws for a lone surrogate that stands for no byte.
 * @param {string} text
 */
function bytesOf(text) {
  if (!/\p{Surrogate}/u.test(text)) return Buffer.from(text);
  const parts = text.split(/(\p{Surrogate})/u).map((part, i) => {
    if (i % 2 === 0) return Buffer.from(part);
    const byte = part.charCodeAt(0) - ESCAPE_BASE;
    if (byte >= 0x80 && byte <= 0xff) return Buffer.of(byte);
    throw new TypeError(`a string is not valid Unicode: it has the lone surrogate ${JSON.stringify(part)}`);
  });
  return Buffer.concat(parts);
}

/** @param {string} text */
const encode = (text) => bytesOf(text).toString("base64");

/** Returns the text of base64, or of its bytes after a prefix. */
function decode(base64 = "", prefix = "") {
  const bytes = Buffer.from(base64, "base64").subarray(prefix ? bytesOf(prefix).length : 0);
  const text = bytes.toString();
  if (!text.includes("\ufffd")) return text;
  return bytes
    .toString("latin1")
    .replace(SEQUENCE, (sequence, stray) =>
      stray ? String.fromCharCode(ESCAPE_BASE + stray.charCodeAt(0)) : Buffer.from(sequence, "latin1").toString(),
    );
}

/**
 * Returns the range of the keys under a prefix.
 * @param {string} prefix
 */
function under(prefix) {
  const bytes = [...bytesOf(prefix)];
  while (bytes.at(-1) === 0xff) bytes.pop();
  // The end "\0" stands for no end.
  const last = (bytes.pop() ?? -1) + 1;
  return { key: encode(prefix || "\0"), range_end: Buffer.from([...bytes, last]).toString("base64") };
}

module.exports = { bytesOf, encode, decode, under };
