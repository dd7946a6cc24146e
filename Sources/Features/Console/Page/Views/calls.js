// The log of gateway calls and logins, with explanations of their errors.

import { element } from "../Parts/dom.js";
import { formatMessage, formatNumber, formatTime } from "../Parts/format.js";
import { appLink, clientLink } from "../Parts/labels.js";
import { t } from "../Parts/language.js";
import { resource, withQuery } from "../Parts/requests.js";
import { href, hrefWith, route, setFilters } from "../Parts/route.js";
import {
  badge, button, card, choiceFilter, code, empty, filterText, groupBy, link, loaded, small, table, textFilter,
  viewHeader,
} from "../Parts/widgets.js";

const CALLS_STEP = 50;
const MAX_CALLS = 500;
const MAX_EXPLANATIONS = 4;
const CALL_FILTERS = ["search", "client", "appid", "errcode", "failed"];

export function callsView() {
  const isPaused = Boolean(route.filters.paused);
  const limit = Math.min(parseInt(route.filters.limit) || CALLS_STEP, MAX_CALLS);
  const query = Object.fromEntries(CALL_FILTERS.map(name => [name, filterText(name)]));
  const calls = resource("calls", withQuery("calls", { ...query, limit }), isPaused ? Infinity : 3000);
  const outcomes = [["", t("All calls", "全部调用")], ["true", t("Failed only", "只看失败")]];
  const isFiltered = CALL_FILTERS.some(filterText);
  const toolbar = element(
    "div.toolbar",
    textFilter("search", t("rid, path, address or errmsg", "rid、路径、来源地址或 errmsg"), "grow"),
    textFilter("client", t("Client", "客户端"), "short"),
    textFilter("appid", "appid", "short"),
    textFilter("errcode", "errcode", "short"),
    choiceFilter("failed", t("Result", "结果"), outcomes),
  );
  const subtitle = t("Gateway calls and logins on all nodes, newest first.", "所有节点上的网关调用和用户登录，按时间倒序。");
  const pauseText = isPaused ? t("Resume updates", "恢复自动刷新") : t("Pause updates", "暂停自动刷新");
  return [
    viewHeader(
      t("Calls", "调用记录"),
      subtitle,
      isFiltered && element("a.button", { href: href("calls") }, t("Clear filters", "清除筛选")),
      button(pauseText, () => setFilters({ paused: !isPaused })),
    ),
    card("calls", null, null, toolbar, loaded(calls, data => callList(data, limit, isFiltered))),
  ];
}

function hasFailed(call) {
  return Boolean(call.errcode || call.error) || call.status >= 400;
}

/** wxkeeper's own code for a failure, or else WeChat's. */
function failureCode(call) {
  if (call.error) return call.error;
  return call.errcode ? String(call.errcode) : `HTTP ${call.status}`;
}

function callList({ calls, explanations }, limit, isFiltered) {
  if (calls.length === 0) return empty(noCallsText(isFiltered));
  const columns = [
    { title: t("Time", "时间"), cell: callTimeCell },
    { title: t("Result", "结果"), cell: call => resultCell(call, explanations) },
    { title: t("Path and rid", "接口和 rid"), cell: callPathCell, style: "wide" },
    { title: t("Client", "客户端"), cell: call => [clientLink(call.client), call.address && small(call.address)] },
    { title: t("App", "应用"), cell: call => appLink(call.appid) },
    { title: t("Duration", "耗时"), cell: call => `${formatNumber(call.ms)} ms`, style: "figure" },
  ];
  const key = call => [call.at, call.node, call.client, call.path, call.rid, call.ms].join(" ");
  return [failureExplanations(calls, explanations), table(calls, key, columns), moreCalls(calls.length, limit)];
}

function noCallsText(isFiltered) {
  if (isFiltered) {
    return t(
      "No matching calls. The log keeps the last 10,000 calls and 10,000 failures, but not direct calls to WeChat.",
      "没有匹配的调用。这里保留最近 10000 次调用和最近 10000 次失败；直接发给微信的请求不在其中。",
    );
  }
  return t(
    "No calls yet. Calls through the gateway and logins appear here. Token reads are only counted.",
    "还没有调用记录。网关调用和用户登录会显示在这里，读取 token 只计入用量。",
  );
}

function callTimeCell(call) {
  return [element("time", { title: call.at }, formatTime(call.at)), small(t("on ", "节点 "), call.node)];
}

function callPathCell(call) {
  return [code(call.path), call.rid && small("rid ", element("code.whole", call.rid))];
}

function resultCell(call, explanations) {
  if (!hasFailed(call)) return badge("healthy", t("OK", "成功"));
  const name = call.errcode ? call.errcode : `HTTP ${call.status}`;
  // The explanation for one of our own errors is about the newest such call, which may be from another client.
  const title = call.error ? null : explanations?.[failureCode(call)];
  return [element("span.badge.critical", { title }, name), call.error && small(call.error)];
}

/** Explains each kind of failure in the list once, most frequent first. */
function failureExplanations(calls, explanations = {}) {
  const kinds = groupBy(calls.filter(hasFailed), failureCode).sort((a, b) => b.length - a.length);
  if (kinds.length === 0) return null;
  const items = kinds.map(([call]) => explanationItem(call, explanations));
  const rest = items.splice(MAX_EXPLANATIONS);
  const more = t(`${rest.length} more`, `另有 ${rest.length} 种错误`);
  return element(
    "div",
    { id: "explanations" },
    element("h2", t("Failure reasons", "失败原因")),
    items,
    rest.length > 0 && element("details", element("summary", more), rest),
  );
}

function explanationItem(call, explanations) {
  const name = failureCode(call);
  const unknown = t(
    "No description is available. Look up this code in WeChat's documentation for the API.",
    "暂无说明，请查阅微信文档中该接口的返回码。",
  );
  const own = t("The call failed in wxkeeper. See the errmsg in its response.", "调用在 wxkeeper 内失败，原因见调用方收到的 errmsg。");
  const explanation = explanations[name] ?? (call.error ? own : unknown);
  const label = badge("critical", name);
  const filter = call.errcode ? link(hrefWith({ errcode: call.errcode }), label) : label;
  return element("p", { key: name }, filter, element("span", formatMessage(explanation)));
}

function moreCalls(count, limit) {
  if (count < limit) return null;
  const shown = small(t(`Showing the latest ${count}. Filter for older calls.`, `已显示最近 ${count} 条，更早的记录请用筛选查找。`));
  const showMore = () => setFilters({ limit: Math.min(limit * 2, MAX_CALLS) });
  return element("div.card-footer", shown, limit < MAX_CALLS && button(t("Show more", "显示更多"), showMore));
}
