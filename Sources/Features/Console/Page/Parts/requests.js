// Talks to the node, and keeps what the current view shows up to date.

import { t } from "./language.js";
import { drawSoon } from "./render.js";

const READ_TIMEOUT_MS = 5000;
const CHANGE_TIMEOUT_MS = 30_000;

/** Where the page is served, which may be below a prefix. It leaves out credentials, which `fetch` refuses. */
export const BASE_URL = location.origin + location.pathname.replace(/\/?$/, "/");

const resources = new Map();
let clockOffsetMs = 0;

/** A request that failed. `status` is 0 if no node answered; `answer` is the body of the node's refusal. */
export class RequestError extends Error {
  constructor(message, status = 0, answer = {}) {
    super(message);
    this.status = status;
    this.answer = answer;
  }
}

/** The time by the node's clock, so that "5 min ago" is true on a computer whose clock is wrong. */
export function now() {
  return Date.now() + clockOffsetMs;
}

function noteClock(response) {
  const offsetMs = Date.parse(response.headers.get("Date")) - Date.now();
  // The header has whole seconds, so a small difference means nothing.
  clockOffsetMs = Math.abs(offsetMs) > 5000 ? offsetMs : 0;
}

/** Adds those parameters to `path` that have a value. */
export function withQuery(path, parameters) {
  // `URLSearchParams` would write a space as "+", which the node takes literally.
  const given = Object.entries(parameters).filter(([, value]) => value);
  const query = given.map(pair => pair.map(encodeURIComponent).join("=")).join("&");
  return query ? `${path}?${query}` : path;
}

/** Returns the node's answer, or throws a `RequestError` whose message is fit to show. */
export async function request(method, path, body, headers = {}) {
  let response;
  let answer;
  try {
    response = await fetch(BASE_URL + path, {
      method,
      body: JSON.stringify(body),
      headers: { "Accept-Language": t("en", "zh"), "Content-Type": "application/json", ...headers },
      signal: AbortSignal.timeout(method === "GET" ? READ_TIMEOUT_MS : CHANGE_TIMEOUT_MS),
    });
    answer = await response.json();
  } catch {
    if (!response || response.ok) throw noAnswerError();
  }

  const isFromNode = response.headers.has("X-Wxkeeper-Node");
  if (isFromNode) noteClock(response);
  if (response.ok) return answer;
  if (answer?.errmsg) throw new RequestError(answer.errmsg, response.status, answer);
  if (isFromNode || response.status >= 500) throw noAnswerError();
  throw blockedError(path, response.status);
}

function noAnswerError() {
  return new RequestError(t(`No answer from ${location.host}.`, `${location.host} 没有响应。`));
}

function blockedError(path, status) {
  const blocked = `/${path.split(/[/?]/)[0]}`;
  const message = t(
    `A load balancer or proxy blocks ${blocked} (HTTP ${status}). Allow it there, or open a node's own address.`,
    `负载均衡或代理拦截了 ${blocked}（HTTP ${status}）。请放行该路径，或直接用节点地址打开本页。`,
  );
  return new RequestError(message, status, { isBlocked: true });
}

/**
 * What is known of `path`: `{ data, error, updatedAt }`. Fetches it if that is older than `maxAgeMs`, and draws again.
 *
 * Views call this whenever they are drawn, so only what is on the screen gets polled. When the path under a name
 * changes, as during a search, the previous data stays until the new has come, and `isChanging` is true.
 */
export function resource(name, path, maxAgeMs) {
  if (!resources.has(name)) resources.set(name, {});
  const entry = resources.get(name);
  const isDue = !entry.loading && Date.now() - entry.askedAt >= maxAgeMs;
  if (entry.path !== path || entry.isExpired || isDue) {
    load(entry, path);
  }
  return entry;
}

async function load(entry, path) {
  const loading = request("GET", path).then(data => ({ data }), error => ({ error }));
  entry.isChanging ||= entry.path !== path;
  Object.assign(entry, { path, loading, askedAt: Date.now(), isExpired: false });

  const { data, error } = await loading;
  if (entry.loading !== loading) return;
  if (data) {
    entry.data = data;
    entry.updatedAt = now();
  } else if (entry.isChanging || error.status === 404) {
    entry.data = undefined;
  }
  Object.assign(entry, { error, loading: null, isChanging: false });
  drawSoon();
}

/** Has everything fetched again at the next drawing, as after a change. */
export function expireResources() {
  for (const entry of resources.values()) {
    entry.isExpired = true;
  }
}

export function forgetResources({ except } = {}) {
  for (const name of resources.keys()) {
    if (name !== except) resources.delete(name);
  }
}
