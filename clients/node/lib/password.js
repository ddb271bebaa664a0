// Reads the password for a login from its text, file or function.
"use strict";
const { Refused, textOf } = require("./errors.js");
const { fs, util } = require("./node.js");
const { within } = require("./time.js");

/**
 * Returns the current password, or throws Refused with the cause.
 * @param {import("./settings.js").Settings} settings
 */
async function readPassword({ password, passwordFile, timeout }) {
  try {
    if (passwordFile) return readFile(passwordFile);
    // Half the timeout leaves connect the time to report a function that hangs.
    return typeof password === "function" ? await call(password, timeout / 2) : password;
  } catch (cause) {
    const source = passwordFile ? `the file ${passwordFile}` : "its function";
    throw new Refused(`cannot get the password from ${source}: ${textOf(cause)}`, { cause });
  }
}

/** @param {string} path */
function readFile(path) {
  const utf8 = new util.TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
  return utf8.decode(fs.readFileSync(path)).replace(/\r?\n$/, "");
}

/**
 * @param {() => unknown} getPassword
 * @param {number} seconds
 */
async function call(getPassword, seconds) {
  const password = await within(seconds, Promise.resolve(getPassword()), () => {
    throw new Error(`no answer within ${seconds.toFixed(1)} s`);
  });
  if (typeof password !== "string") throw new TypeError(`it has returned ${typeof password} instead of a string`);
  return password;
}

module.exports = { readPassword };
