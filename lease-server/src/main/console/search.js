// The search field of a list.

import { h } from "./dom.js";

const TYPING_MILLIS = 150;

/** @param onSearch called when the user pauses, or with true when the user presses Enter */
export function searchField(label, value, onSearch) {
  let timer;
  const field = h("input", {
    id: "search",
    type: "search",
    value,
    placeholder: label,
    "aria-label": label,
    autocapitalize: "none",
    autocomplete: "off",
    spellcheck: "false",
    "aria-keyshortcuts": "/",
    oninput: () => {
      clearTimeout(timer);
      // The user may have opened another page by then.
      timer = setTimeout(() => field.isConnected && onSearch(false), TYPING_MILLIS);
    },
    onkeydown: (event) => {
      if (event.key === "Enter") {
        clearTimeout(timer);
        onSearch(true);
      }
    },
  });
  return field;
}
