// Sends requests to the node, and caches and polls the data for the current view.

import { browserStorage, t } from "./language.js";
import { scheduleRender } from "./render.js";

const READ_TIMEOUT_MS = 5000;
const CHANGE_TIMEOUT_MS = 30_000;

/** The console's URL, including any path prefix. It omits credentials, which `fetch` rejects. */
export const BASE_URL = location.origin + location.pathname.replace(/\/?$/, "/");

/** Unlike the cookie, this storage is private to the console's port. All its tabs share it. */
const storage = browserStorage();
const PROOF_KEY = `session ${BASE_URL}`;

const resources = new Map();
let clockOffsetMs = 0;

/** A failed request. `status` is 0 if no node responded, and `body` is the node's error response. */
export class RequestError extends Error {
  constructor(message, status = 0, body = {}) {
    super(message);
    this.status = status;
    this.body = body;
  }
}

/** The node's current time, so that "5 min ago" is correct even if the user's clock is wrong. */
export function now() {
  return Date.now() + clockOffsetMs;
}

function updateClockOffset(response) {
  const offsetMs = Date.parse(response.headers.get("Date")) - Date.now();
  // The header has a resolution of one second, so ignore small differences.
  clockOffsetMs = Math.abs(offsetMs) > 5000 ? offsetMs : 0;
}

/** Appends the non-empty parameters to `path`. */
export function withQuery(path, parameters) {
  // `URLSearchParams` would write a space as "+", which the node takes literally.
  const given = Object.entries(parameters).filter(([, value]) => value);
  const query = given.map(pair => pair.map(encodeURIComponent).join("=")).join("&");
  return query ? `${path}?${query}` : path;
}

/** Saves the proof from a login. Nodes accept the session cookie only together with it. */
export function saveProof(proof) {
  storage[PROOF_KEY] = proof;
}

export function deleteProof() {
  delete storage[PROOF_KEY];
}

function commonHeaders() {
  return { "Accept-Language": t("en", "zh"), "X-Wxkeeper-Session": storage[PROOF_KEY] ?? "" };
}

/** Follows a link to one of the node's paths, and shows the response as text. A plain link would lack the proof. */
export async function openWithSession(event) {
  event.preventDefault();
  const text = await fetch(event.currentTarget.href, { headers: commonHeaders() })
    .then(response => response.text())
    .catch(() => noResponseError().message);
  location.assign(URL.createObjectURL(new Blob([text], { type: "text/plain; charset=utf-8" })));
}

/** Returns the parsed response body, or throws a `RequestError` with a message for the user. */
export async function request(method, path, body, headers = {}) {
  let response;
  let result;
  try {
    response = await fetch(BASE_URL + path, {
      method,
      body: JSON.stringify(body),
      headers: { ...commonHeaders(), "Content-Type": "application/json", ...headers },
      signal: AbortSignal.timeout(method === "GET" ? READ_TIMEOUT_MS : CHANGE_TIMEOUT_MS),
    });
    result = await response.json();
  } catch {
    if (!response || response.ok) throw noResponseError();
  }

  const isFromNode = response.headers.has("X-Wxkeeper-Node");
  if (isFromNode) updateClockOffset(response);
  if (response.ok) return result;
  if (result?.errmsg) throw new RequestError(result.errmsg, response.status, result);
  if (isFromNode || response.status >= 500) throw noResponseError();
  throw blockedError(path, response.status);
}

function noResponseError() {
  return new RequestError(t(`No response from ${location.host}.`, `${location.host} 没有响应。`));
}

function blockedError(path, status) {
  const blocked = `/${path.split(/[/?]/)[0]}`;
  const message = t(
    `A load balancer or proxy blocks ${blocked} (HTTP ${status}). Allow it there, or connect to a node directly.`,
    `负载均衡或代理拦截了 ${blocked}（HTTP ${status}）。请放行该路径，或直接用节点地址打开控制台。`,
  );
  return new RequestError(message, status, { isBlocked: true });
}

/**
 * Returns the cached `{ data, error, updatedAt }` for `path`. If it is older than `maxAgeMs`, reloads it and renders.
 *
 * Views call this on every render, so only visible data is polled. When the path for a `name`
 * changes, for example during a search, the old data stays and `isChanging` is true until the response arrives.
 */
export function resource(name, path, maxAgeMs) {
  if (!resources.has(name)) resources.set(name, {});
  const entry = resources.get(name);
  const isDue = !entry.loading && Date.now() - entry.requestedAt >= maxAgeMs;
  if (entry.path !== path || entry.isExpired || isDue) {
    load(entry, path);
  }
  return entry;
}

async function load(entry, path) {
  const loading = request("GET", path).then(data => ({ data }), error => ({ error }));
  entry.isChanging ||= entry.path !== path;
  Object.assign(entry, { path, loading, requestedAt: Date.now(), isExpired: false });

  const { data, error } = await loading;
  if (entry.loading !== loading) return;
  if (data) {
    entry.data = data;
    entry.updatedAt = now();
  } else if (entry.isChanging || error.status === 404) {
    entry.data = undefined;
  }
  Object.assign(entry, { error, loading: null, isChanging: false });
  scheduleRender();
}

/** Replaces the cached data for `path`. */
export function updateResource(path, data) {
  for (const entry of resources.values()) {
    if (entry.path === path) entry.data = data;
  }
}

/** Makes the next render reload every resource. */
export function expireResources() {
  for (const entry of resources.values()) {
    entry.isExpired = true;
  }
}

export function clearResources({ except } = {}) {
  for (const name of resources.keys()) {
    if (name !== except) resources.delete(name);
  }
}
