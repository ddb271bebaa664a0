// Builds the result of a refused call, for a library whose methods may return a promise or a query builder.
"use strict";
const { warn } = require("./errors.js");
const { afterInput } = require("./time.js");

/**
 * Returns a rejected promise on which any chain of calls gives that promise again. So `tx.update().set().catch(…)`
 * receives the error, whereas throwing it in a timer's callback would end the process.
 * @param {Error} error
 */
function refusedCall(error) {
  const rejection = Promise.reject(error);
  let isAwaited = false;
  void rejection.catch(afterInput).then(() => isAwaited || warn(`a call of tx was refused: ${error.message}`));

  /** @type {ProxyHandler<object>} */
  const chain = {
    apply: () => result,
    get(_, name) {
      if (name === "then" || name === "catch" || name === "finally") {
        isAwaited = true;
        return rejection[name].bind(rejection);
      }
      if (name === Symbol.iterator || name === Symbol.asyncIterator || name === Symbol.toPrimitive) throw error;
      return typeof name === "symbol" ? undefined : method;
    },
  };
  const method = new Proxy(() => {}, chain);
  const result = new Proxy(rejection, chain);
  return result;
}

module.exports = { refusedCall };
