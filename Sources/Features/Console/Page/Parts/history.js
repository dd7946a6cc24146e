// History lists: token events, leader changes, and changes to apps and clients.

import { element } from "./dom.js";
import { capitalize, formatDuration, formatTime } from "./format.js";
import { t } from "./language.js";
import { now, resource, withQuery } from "./requests.js";
import { route } from "./route.js";
import { status } from "./status.js";
import { badge, code, empty, small } from "./widgets.js";

const HISTORY_LIMIT = 50;

/** `filters` may have `appid`, `client`, `since` and `limit`. */
export function historyResource(filters = {}) {
  return resource("history", withQuery("history", { limit: HISTORY_LIMIT, ...filters }), 5000);
}

export function eventList(entries, count) {
  if (entries.length === 0) return empty(t("No history yet.", "暂无记录。"));
  return element("ol.events", entries.slice(0, count).map(eventItem));
}

function eventItem(entry) {
  const details = [
    !isClientAction(entry) && entry.client && t(`by ${entry.client}`, `操作人 ${entry.client}`),
    entry.address && t(`from ${entry.address}`, `来自 ${entry.address}`),
    entry.appid && entry.appid !== route.id && (entry.name ?? entry.appid),
    !isAboutLease(entry) && !isAboutMember(entry) && t(`on ${entry.node}`, `节点 ${entry.node}`),
    entry.reason,
  ];
  const settings = (entry.settings ?? []).map(settingLine);
  const text = element("div", eventTitle(entry), small(details.filter(Boolean).join(" · ")), settings);
  const key = `${entry.at_ms} ${entry.appid} ${entry.summary}`;
  const time = element("time", formatTime(entry.at_ms));
  return element(entry.outcome === "failed" ? "li.failed" : "li", { key }, time, text);
}

function settingLine(setting) {
  const values = [setting.old, setting.new ?? t("unset", "未设置")].filter(Boolean).join(" → ");
  return small(code(setting.name), t(": ", "："), setting.secret ? t("changed", "已更改") : values);
}

function isAboutLease(entry) {
  return entry.type === "takeover" || entry.type === "step-down";
}

function isAboutMember(entry) {
  return entry.type === "crash" || entry.type === "membership";
}

/** Whether a client caused the entry. If so, its summary already names the client. */
function isClientAction(entry) {
  return ["operator-request", "change", "login"].includes(entry.type);
}

function eventTitle(entry) {
  // The summary of a lease event does not name the node.
  if (isAboutLease(entry)) return `${entry.node} ${entry.summary}`;
  return isClientAction(entry) ? entry.summary : capitalize(entry.summary);
}

/** Leader terms, newest first. A leader that crashed recorded no step-down, so its term lasts until the next one. */
function leaderTerms(entries) {
  const takeovers = entries.filter(entry => entry.type === "takeover");
  return takeovers.map((takeover, index) => {
    const ending = entries.find(entry => entry.type === "step-down" && entry.epoch === takeover.epoch);
    const next = takeovers[index - 1];
    const isCurrent = !next && !ending && status.leader === takeover.node;
    const end = isCurrent ? now() : (ending ?? next)?.at_ms;
    return { ...takeover, isCurrent, end };
  });
}

export function termList(entries, count) {
  const terms = leaderTerms(entries).slice(0, count);
  if (terms.length === 0) return empty(t("No history yet.", "暂无记录。"));
  return element("ol.events", terms.map(termItem));
}

function termItem(term) {
  const length = formatDuration(Math.max(0, term.end - term.at_ms) / 1000);
  const text = element(
    "div",
    element("b", term.node),
    term.end && t(` for ${length} `, ` 任期 ${length} `),
    term.isCurrent && badge("healthy", t("Current", "现任")),
    term.reason && small(capitalize(term.reason)),
  );
  return element("li", { key: term.at_ms }, element("time", formatTime(term.at_ms)), text);
}
