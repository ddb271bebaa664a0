// Makes the user confirm an irreversible action by typing a name, and reports its result.

import { h, show } from "./dom.js";
import { now, time, visible } from "./text.js";

const result = document.getElementById("result");

/** Cancels the open dialog and removes the last result, which both belong to the page that the user leaves. */
export function leaveActions() {
  document.querySelector("dialog")?.close();
  show(result);
}

/** Shows the result of an action above whichever page is open by then. */
export function report(text) {
  show(result, h("p", {}, h("time", {}, time(now())), " ", text));
}

/**
 * Opens a dialog.
 *
 * @param fields further elements of the form
 * @param word the text that the user must type
 * @param run performs the action and returns a sentence about its result; if it fails, the dialog stays open and shows the error
 */
export function confirm({ title, text, fields, word, action, run }) {
  const typed = h("input", { id: "typed", autocomplete: "off", autocapitalize: "none", spellcheck: "false", oninput: check });
  const button = h("button", { class: "danger", disabled: true }, action);
  const refusal = h("p", { class: "refusal", role: "alert" });
  const dialog = h("dialog", { "aria-labelledby": "question", onclose: () => dialog.remove() },
    h("form", { onsubmit: submit },
      h("h2", { id: "question" }, title),
      h("p", {}, text),
      fields,
      h("label", { for: "typed" }, "Type ", h("code", {}, word), " to confirm"),
      typed,
      refusal,
      h("p", { class: "buttons" }, h("button", { type: "button", onclick: () => dialog.close() }, "Cancel"), button)));

  function check() {
    button.disabled = typed.value !== word;
  }

  async function submit(event) {
    event.preventDefault();
    if (typed.value !== word) {
      return;
    }
    button.disabled = true;
    try {
      report(await run());
      dialog.close();
    } catch (failure) {
      const message = visible(failure.status === 0 ? `${failure.message}, so it is not known whether the action took effect` : failure.message);
      dialog.open ? show(refusal, message) : report(`${title} Failed: ${message}.`);
      check();
    }
  }

  document.body.append(dialog);
  dialog.showModal();
  dialog.querySelector("input").focus();
}
