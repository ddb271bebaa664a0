// Defines the errors of this package; index.d.ts describes them.

export class LeaseholdError extends Error {
  /** @override */
  name = this.constructor.name;
}
export class LockLost extends LeaseholdError {}
export class HandOver extends LockLost {
  /**
   * @param {string} lock
   * @param {import("./http.js").PendingHandOver} request
   */
  constructor(lock, { reason = "", by = "", within_millis }) {
    super(`lock ${lock} is to be handed over${reason && `: ${reason}`}`);
    this.reason = reason;
    this.by = by;
    this.within = Number(within_millis) / 1000 || null;
  }
}
export class NotAcquired extends LeaseholdError {}
export class Unavailable extends LeaseholdError {}
export class Refused extends LeaseholdError {}

/** @param {unknown} error */
export const textOf = (error) => (error instanceof Error ? error.message.trim() : String(error));

/** @param {string} text */
export const warn = (text) => process.emitWarning(text, "LeaseholdWarning");
