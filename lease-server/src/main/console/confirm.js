// Makes the user confirm an irreversible action by typing a name.

import { h, show } from "./dom.js";

/**
 * Opens a dialog.
 *
 * @param fields further elements of the form
 * @param word the text that the user must type
 * @param run performs the action; if it fails, the dialog stays open and shows the error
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
      await run();
      dialog.close();
    } catch (failure) {
      show(refusal, failure.message.replace(/^\w+: /, ""));
      check();
    }
  }

  document.body.append(dialog);
  dialog.showModal();
  dialog.querySelector("input").focus();
}
