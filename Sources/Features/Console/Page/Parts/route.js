// The view and its filters live in the URL's fragment: #/apps/APPID?day=2027-01-31.

import { render } from "./render.js";
import { clearResources, withQuery } from "./requests.js";

const DEBOUNCE_MS = 250;

export let route = readRoute();
let debounceTimer;

function readRoute() {
  const [path, query] = location.hash.slice(2).split(/\?(.*)/);
  const [view, id] = path.split("/");
  return { view: view || "overview", id: decodeName(id), filters: Object.fromEntries(new URLSearchParams(query)) };
}

function decodeName(text = "") {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

export function href(view, id, filters = {}) {
  return withQuery(id ? `#/${view}/${encodeURIComponent(id)}` : `#/${view}`, filters);
}

export function callsHref(filters) {
  return href("calls", null, filters);
}

/** Returns the current URL with some filters changed. Resets to the first page unless `changes` sets `page`. */
export function hrefWith(changes) {
  return href(route.view, route.id, { ...route.filters, page: null, ...changes });
}

export function setFilters(changes) {
  location.hash = hrefWith(changes);
}

/** Updates the URL immediately and debounces the search. Consecutive keystrokes share one history entry. */
export function setTextFilter(name, text) {
  const url = hrefWith({ [name]: text });
  if (history.state?.typedInto === name) {
    history.replaceState({ typedInto: name }, "", url);
  } else {
    history.pushState({ typedInto: name }, "", url);
  }
  route = readRoute();
  clearTimeout(debounceTimer);
  debounceTimer = setTimeout(render, DEBOUNCE_MS);
}

export function handleRouteChange() {
  const previous = route;
  route = readRoute();
  if (route.view === previous.view && route.id === previous.id) {
    render();
    return;
  }
  clearResources({ except: "status" });
  render();
  focusView();
}

export function focusView() {
  scrollTo(0, 0);
  document.querySelector("h1")?.focus();
}
