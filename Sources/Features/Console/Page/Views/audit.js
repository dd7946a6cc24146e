// The audit trail: who changed what, and from where.

import { element } from "../Parts/dom.js";
import { DAY_MS, formatMessage, HOUR_MS } from "../Parts/format.js";
import { eventList, historyResource } from "../Parts/history.js";
import { t } from "../Parts/language.js";
import { now } from "../Parts/requests.js";
import { route, setFilters } from "../Parts/route.js";
import {
  button, card, choiceFilter, filterText, loaded, notice, small, textFilter, viewHeader,
} from "../Parts/widgets.js";

/**
 * @typedef {{ at_ms: number, client?: string }} Entry
 * @typedef {{ terms: Entry[], rotations: Entry[], changes: Entry[], logins: Entry[], error?: string }} History
 */

const FIRST_LIMIT = 100;
const MAX_LIMIT = 1600;

/** @returns {unknown[]} */
export function auditView() {
  const limit = Math.min(parseInt(route.filters.limit) || FIRST_LIMIT, MAX_LIMIT);
  const history = historyResource({ client: filterText("client"), appid: filterText("appid"), since: since(), limit });
  const periods = [
    ["", t("Any time", "全部时间")],
    ["1", t("Last 24 hours", "最近 24 小时")],
    ["7", t("Last 7 days", "最近 7 天")],
    ["30", t("Last 30 days", "最近 30 天")],
  ];
  const toolbar = element(
    "div.toolbar",
    textFilter("client", t("Client", "客户端"), "grow"),
    textFilter("appid", "appid", "short"),
    choiceFilter("days", t("Period", "时间范围"), periods),
  );
  const subtitle = t("Changes, operations and logins, newest first.", "配置变更、运维操作和控制台登录，按时间倒序。");
  return [
    viewHeader(t("Audit trail", "操作记录"), subtitle),
    card("audit", null, null, toolbar, loaded(history, (/** @type {History} */ data) => entryList(data, limit))),
  ];
}

/**
 * The start of the chosen period, rounded down to an hour so that the request stays the same.
 * @returns {string | undefined}
 */
function since() {
  const days = Math.min(parseInt(route.filters.days), 3650);
  if (!(days > 0)) return undefined;
  return new Date(Math.floor((now() - days * DAY_MS) / HOUR_MS) * HOUR_MS).toISOString();
}

/**
 * @param {History} history
 * @param {number} limit
 * @returns {unknown[]}
 */
function entryList(history, limit) {
  const operations = [...history.terms, ...history.rotations].filter(entry => entry.client);
  const entries = [...history.changes, ...history.logins, ...operations].sort((a, b) => b.at_ms - a.at_ms);
  const showMore = button(t("Show more", "显示更多"), () => setFilters({ limit: limit * 2 }));
  const shown = small(t(`Showing the latest ${limit}.`, `已显示最近 ${limit} 条。`));
  return [
    history.error && notice("warning", formatMessage(history.error)),
    eventList(entries, limit),
    entries.length >= limit && element("div.card-footer", shown, limit < MAX_LIMIT && showMore),
  ];
}
