// Builds and updates DOM elements. Strings are always inserted as text, never parsed as HTML.

/** The event handlers that an update carries over. */
const HANDLERS = ["onclick", "onchange", "oninput", "onsubmit"];

/**
 * Creates an element. Attributes such as "onclick" take a function; false or null attributes are omitted.
 * "data-key" identifies an element among its siblings across updates.
 */
export function h(tag, attributes, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes ?? {})) {
    if (name.startsWith("on")) {
      element[name] = value;
    } else if (value === true) {
      element.setAttribute(name, "");
    } else if (value !== false && value != null) {
      element.setAttribute(name, value);
    }
  }
  element.append(...present(children));
  return element;
}

function present(children) {
  return children.flat(Infinity).filter((child) => child != null && child !== false && child !== "");
}

/**
 * Makes an element's content equal to the given children. Nodes that have not changed stay in the document, so the
 * user's selection survives as long as its text is true. The focus stays on the element with the same data-key.
 */
export function show(container, ...children) {
  const active = document.activeElement;
  const key = container.contains(active) ? active.dataset.key : undefined;
  updateChildren(container, h("div", {}, children));
  if (key !== undefined && !active.isConnected) {
    container.querySelector(`:is(a, button)[data-key="${CSS.escape(key)}"]`)?.focus({ preventScroll: true });
  }
}

function updateChildren(parent, model) {
  const shown = [...parent.childNodes];
  const identities = shown.map(identity);
  let next = 0;
  for (const wanted of [...model.childNodes]) {
    const match = identities.indexOf(identity(wanted), next);
    if (match < 0) {
      parent.insertBefore(wanted, shown[next] ?? null);
    } else {
      shown.slice(next, match).forEach((node) => node.remove());
      next = match + 1;
      if (wanted instanceof Element) {
        update(shown[match], wanted);
      }
    }
  }
  shown.slice(next).forEach((node) => node.remove());
}

/** A node is only reused for the same thing, so that a button never comes to act on another holder. */
function identity(node) {
  return node instanceof Element ? `<${node.tagName} ${node.classList[0]} ${node.dataset.key}` : `"${node.data}`;
}

function update(element, model) {
  for (const name of new Set([...element.getAttributeNames(), ...model.getAttributeNames()])) {
    const value = model.getAttribute(name);
    if (value === null) {
      element.removeAttribute(name);
    } else if (name === "style") {
      element.style.cssText = value; // the content security policy forbids setting the attribute
    } else if (value !== element.getAttribute(name)) {
      element.setAttribute(name, value);
    }
  }
  HANDLERS.forEach((name) => (element[name] = model[name]));
  updateChildren(element, model);
}

/** Creates a table that scrolls sideways if it is too wide. keyOf(i) identifies a row across updates. */
export function grid(headings, rows, keyOf = () => null) {
  return h("div", { class: "grid" }, h("table", {},
    h("thead", {}, h("tr", {}, headings.map((text) => h("th", { scope: "col" }, text)))),
    h("tbody", {}, rows.map((cells, i) => h("tr", { "data-key": keyOf(i) }, cells.map((cell) => h("td", {}, cell)))))));
}
