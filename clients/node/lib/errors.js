// Defines the errors of this package; index.d.ts describes them.

export class LeaseholdError extends Error {
  /** @override */
  name = this.constructor.name;
}
export class LockLost extends LeaseholdError {}
export class NotAcquired extends LeaseholdError {}
export class Unavailable extends LeaseholdError {}
export class Refused extends LeaseholdError {}

/** @param {unknown} error */
export const textOf = (error) => (error instanceof Error ? error.message.trim() : String(error));

/** @param {string} text */
export const warn = (text) => process.emitWarning(text, "LeaseholdWarning");
