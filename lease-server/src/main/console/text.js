// Formats names, times and IDs.

/** Characters that are invisible or change the text direction. */
const UNSEEN = /[\p{Cc}\p{Cf}\p{Cn}\p{Co}\p{Cs}\p{Zl}\p{Zp}]/gu;

const SECOND = 1000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;

let clockAheadMillis = 0;

/** Decodes base64 bytes as UTF-8; returns null if they are not valid UTF-8. */
export function textOf(base64, isCut = false) {
  const bytes = Uint8Array.from(atob(base64 ?? ""), (char) => char.charCodeAt(0));
  try {
    // A cut may split the last character, which a stream holds back.
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes, { stream: isCut });
  } catch {
    return null;
  }
}

/** Escapes invisible characters. An absent field becomes the empty string. */
export function visible(text = "") {
  return text.replace(UNSEEN, (char) => `\\u{${char.codePointAt(0).toString(16)}}`);
}

/** Formats base64 bytes for display. */
export function readable(base64, isCut = false) {
  const text = textOf(base64, isCut);
  if (text !== null) {
    return visible(text);
  }
  return [...atob(base64)]
    .map((char) => (char > " " && char <= "~" ? char : `\\x${char.charCodeAt(0).toString(16).padStart(2, "0")}`))
    .join("");
}

/** Returns the ID of a lease as etcdctl prints it. */
export function leaseId(decimal) {
  return BigInt.asUintN(64, BigInt(decimal ?? 0)).toString(16).padStart(16, "0");
}

/** Records the offset between the member's clock and the browser's. */
export function setClock(millis) {
  clockAheadMillis = millis - Date.now();
}

/** Returns the current time by the member's clock. */
export function now() {
  return Date.now() + clockAheadMillis;
}

/** Formats a fixed length of time. A short one keeps its fraction of a second. */
export function duration(millis) {
  if (millis < SECOND) {
    return millis < 1 ? "< 1 ms" : `${Math.floor(millis)} ms`;
  }
  return millis < 10 * SECOND ? `${Math.floor(millis / 100) / 10} s` : runningDuration(millis);
}

/** Formats a length of time that the page updates every second. */
export function runningDuration(millis) {
  if (millis < SECOND) {
    return "< 1 s";
  }
  if (millis < 2 * MINUTE) {
    return `${Math.floor(millis / SECOND)} s`;
  }
  if (millis < 2 * HOUR) {
    return `${Math.floor(millis / MINUTE)} min`;
  }
  if (millis < 2 * DAY) {
    const minutes = Math.floor((millis % HOUR) / MINUTE);
    return `${Math.floor(millis / HOUR)} h${millis < 12 * HOUR && minutes > 0 ? ` ${minutes} min` : ""}`;
  }
  return `${Math.floor(millis / DAY)} days`;
}

/** Formats a time of day, with the date unless it is today. */
export function time(millis) {
  const date = new Date(Number(millis));
  const isToday = date.toDateString() === new Date(now()).toDateString();
  const clock = date.toLocaleTimeString([], { hour: "2-digit", minute: "2-digit", second: "2-digit", hourCycle: "h23" });
  return isToday ? clock : `${date.toLocaleDateString([], { day: "numeric", month: "short" })}, ${clock}`;
}

export function bytes(count) {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  let size = Number(count);
  let unit = 0;
  while (size >= 1024 && unit < units.length - 1) {
    size /= 1024;
    unit++;
  }
  return `${size < 10 && unit > 0 ? size.toFixed(1) : Math.round(size)} ${units[unit]}`;
}

export function number(value) {
  return Number(value).toLocaleString();
}

export function count(value, one, many = `${one}s`) {
  return `${number(value)} ${Number(value) === 1 ? one : many}`;
}

/** Joins texts, elements or lists of them: "a, b and c". */
export function joined(parts, conjunction = "and") {
  return parts.flatMap((part, i) => [i === 0 ? "" : i === parts.length - 1 ? ` ${conjunction} ` : ", ", part].flat());
}
