// Tests the parser of HTTP responses, with the forms that proxies may send.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Response } from "../lib/response.js";

/** Reads a response in pieces of one size. */
function read(text, size) {
  const [bytes, response, pieces] = [Buffer.from(text), new Response(), []];
  for (let i = 0; i < bytes.length; i += size) pieces.push(...response.read(bytes.subarray(i, i + size)));
  return { response, body: Buffer.concat(pieces).toString() };
}

const OK = "HTTP/1.1 200 OK\r\n";
const CHUNKED = `${OK}Transfer-Encoding: Chunked\r\n\r\n`;

for (const [title, text, ...expected] of [
  ["a length", `${OK}Content-Length: 4\r\n\r\né\r\n`, "é\r\n", "reused"],
  ["chunks", `${CHUNKED}1;a=b\r\na\r\nB\r\n0\r\n\r\nsecond\r\n0\r\nA: b\r\n\r\n`, "a0\r\n\r\nsecond", "reused"],
  ["an informational head", `HTTP/1.1 100 Continue\r\n\r\n${OK}content-length:1\r\n\r\na`, "a", "reused"],
  ["no content", "HTTP/1.1 204 No Content\r\n\r\n", "", "reused"],
  ["a request to close", `${OK}Connection: Close\r\nContent-Length: 1\r\n\r\na`, "a", "closed"],
  ["HTTP/1.0", "HTTP/1.0 200 OK\r\nContent-Length: 1\r\n\r\na", "a", "closed"],
  ["surplus bytes", `${OK}Content-Length: 1\r\n\r\nab`, "a", "closed"],
  ["no length", `${OK}\r\nab`, "ab", "ends with the close"],
  ["a missing byte", `${OK}Content-Length: 2\r\n\r\na`, "a", "incomplete"],
  ["a missing last chunk", `${CHUNKED}1\r\na\r\n`, "a", "incomplete"],
]) {
  test(`a response with ${title} is read in pieces of any size`, () => {
    for (let size = 1; size <= text.length + 1; size++) {
      const { response, body } = read(text, size);
      const whenComplete = response.keepsConnection ? "reused" : "closed";
      const otherwise = response.endsWithClose ? "ends with the close" : "incomplete";
      assert.deepEqual([body, response.isComplete ? whenComplete : otherwise], expected);
    }
  });
}

test("an invalid response is refused", () => {
  for (const [text, message] of [
    ["SSH-2.0", /not HTTP/],
    ["HTTP/2 200\r\n\r\n", /not HTTP/],
    [`${OK}Content-Length: -1\r\n\r\n`, /invalid length/],
    [`${CHUNKED}1x\r\n`, /invalid chunk/],
    [`${CHUNKED}1\r\nab\r\n`, /invalid chunk/],
    [OK + "a".repeat(70_000), /too long/],
  ]) {
    assert.throws(() => read(text, 1000), message);
  }
});
