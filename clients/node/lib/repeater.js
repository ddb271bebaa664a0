// Runs the background loop of a view or registration.
"use strict";
const { refuseOptions } = require("./arguments.js");
const { Refused, warn } = require("./errors.js");
const { keepProcess, Signal } = require("./time.js");

/** Repeats a step until it is closed. */
class Repeater {
  isClosed = false;
  changed = new Signal();
  /** Runs after the close. */
  ended = () => {};
  #allowExit = () => {};

  /**
   * @param {string} what names the step in the warning about a refusal
   * @param {number} pause the seconds to wait after a refusal
   * @param {() => Promise<void>} step
   */
  async repeat(what, pause, step) {
    if (!this.isClosed) this.#allowExit = keepProcess();
    while (!this.isClosed) {
      await step().catch(async (error) => {
        if (!(error instanceof Refused) || this.isClosed) return;
        warn(`the cluster refuses ${what}: ${error.message}`);
        await this.changed.wait(pause);
      });
    }
  }

  /** @param {unknown} [ignored] */
  async close(ignored) {
    refuseOptions("close", ignored);
    this.isClosed = true;
    this.changed.notify();
    this.#allowExit();
    this.ended();
  }

  [Symbol.asyncDispose]() {
    return this.close();
  }
}

module.exports = { Repeater };
