// The login page: asks for a user name and a password.

import { logIn } from "./api.js";
import { h, show } from "./dom.js";

export function open(root, argument, options, app) {
  const name = h("input", { id: "name", autocomplete: "username", autocapitalize: "none", spellcheck: "false", required: true, "data-first": true });
  const password = h("input", { id: "password", type: "password", autocomplete: "current-password", required: true });
  const refusal = h("p", { class: "refusal", role: "alert" });
  const button = h("button", { class: "primary" }, "Log in");

  async function submit(event) {
    event.preventDefault();
    button.disabled = true;
    try {
      await logIn(name.value, password.value);
      app.route();
    } catch (failure) {
      button.disabled = false;
      show(refusal, failure.message);
      password.select();
    }
  }

  root.append(
    h("form", { class: "login", onsubmit: submit },
      h("h1", {}, "Log in"),
      h("p", { class: "quiet" }, "Use the same user as for ", h("code", {}, "leasectl --user"), "."),
      h("label", { for: "name" }, "User"), name,
      h("label", { for: "password" }, "Password"), password,
      !isSecureContext && h("p", { class: "warning" }, "This connection is not encrypted: others on the network can read the password."),
      refusal,
      button),
  );
  return { title: "Log in", isLogin: true };
}
