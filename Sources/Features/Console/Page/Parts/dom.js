// Builds elements, and patches them into the document.

const SVG_NAMESPACE = "http://www.w3.org/2000/svg";
const SVG_TAGS = new Set(["svg", "g", "rect", "line", "path", "text"]);
const HANDLERS = ["onclick", "oninput", "onchange", "onsubmit"];

/**
 * Builds an element from "tag.class.class", optional attributes, and children.
 *
 * Strings become text, so untrusted input is never parsed as HTML. Arrays are flattened, and false, null and undefined
 * are skipped. The `key` attribute identifies a list item for `patch`.
 */
export function element(name, ...children) {
  const [tag, ...classes] = name.split(".");
  const node = SVG_TAGS.has(tag) ? document.createElementNS(SVG_NAMESPACE, tag) : document.createElement(tag);
  if (children[0]?.constructor === Object) {
    setAttributes(node, children.shift());
  }
  for (const className of classes.filter(Boolean)) {
    node.classList.add(className);
  }
  appendChildren(node, children, "");
  return node;
}

export function isAbsent(value) {
  return value === undefined || value === null || value === false;
}

function setAttributes(node, attributes) {
  for (const [name, value] of Object.entries(attributes)) {
    if (isAbsent(value)) continue;
    if (name === "key" || HANDLERS.includes(name)) {
      node[name] = value;
    } else {
      node.setAttribute(name, value === true ? "" : value);
    }
  }
}

/** Positions count absent children too, so that a conditional child does not change the identity of its siblings. */
function appendChildren(parent, children, parentPosition) {
  children.forEach((child, index) => {
    if (isAbsent(child)) return;
    const position = `${parentPosition}/${child.key ?? index}`;
    if (Array.isArray(child)) {
      appendChildren(parent, child, position);
      return;
    }
    const node = child instanceof Node ? child : document.createTextNode(child);
    node.identity = `${position} ${node.nodeName}`;
    parent.append(node);
  });
}

/** Updates the children of `parent`, changing only what differs, so that focus, selection and typed text survive. */
export function patch(parent, ...children) {
  patchChildren(parent, element("div", ...children));
}

function patchChildren(parent, model) {
  const reusable = new Map([...parent.childNodes].map(node => [node.identity, node]));
  const wanted = [...model.childNodes].map(fresh => {
    const old = reusable.get(fresh.identity);
    if (!old) return fresh;
    reusable.delete(fresh.identity);
    patchNode(old, fresh);
    return old;
  });

  // Moving a node makes it lose focus. Remove old nodes first, so that a node moves only if the order changed.
  const kept = new Set(wanted);
  for (const node of [...parent.childNodes]) {
    if (!kept.has(node)) node.remove();
  }
  let next = parent.firstChild;
  for (const node of wanted) {
    if (node === next) {
      next = next.nextSibling;
    } else {
      parent.insertBefore(node, next);
    }
  }
}

function patchNode(old, fresh) {
  if (old instanceof Text) {
    if (old.data !== fresh.data) old.data = fresh.data;
    return;
  }
  // Read a <select>'s value before `patchChildren` moves its options out.
  const value = fresh.value;
  patchAttributes(old, fresh);
  patchChildren(old, fresh);
  for (const name of HANDLERS) {
    old[name] = fresh[name];
  }
  const showsFilter = old.hasAttribute("data-filter");
  if (showsFilter && old.value !== value) old.value = value;
}

function patchAttributes(old, fresh) {
  for (const name of old.getAttributeNames()) {
    // Keep a <details> open if the user expanded it.
    if (name !== "open" && !fresh.hasAttribute(name)) old.removeAttribute(name);
  }
  for (const { name, value } of fresh.attributes) {
    if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  }
}
