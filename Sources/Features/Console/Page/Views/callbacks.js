// The subscribers with their backlogs, and recent events without their content.

import { showForm, showOutcome } from "../Parts/dialog.js";
import { element } from "../Parts/dom.js";
import { formatList, formatMessage, formatNumber, formatTime, MINUTE_MS, percent, timeAgo } from "../Parts/format.js";
import { appLink } from "../Parts/labels.js";
import { t } from "../Parts/language.js";
import { canOperate } from "../Parts/permissions.js";
import { now, request, resource } from "../Parts/requests.js";
import { href, route } from "../Parts/route.js";
import {
  badge, button, card, code, empty, link, loaded, notice, paginate, small, table, viewHeader,
} from "../Parts/widgets.js";

const LATE_MS = 5 * MINUTE_MS;
const RECENT_EVENT_COUNT = 20;
const INBOX_PROBLEMS = ["events-waiting", "events-lost", "inbox-filling", "inbox-failing", "subscriber-blocked"];

export function callbacksView() {
  const inbox = resource("inbox", "inbox", 1900);
  const subtitle = t("Events from WeChat are stored, then delivered to subscribers.", "微信的推送先保存，再投递给各订阅方。");
  return [
    viewHeader(t("Callbacks", "回调"), subtitle),
    card("subscribers", t("Subscribers", "订阅方"), inboxUsage(inbox.data), loaded(inbox, subscriberTable)),
    card("events", t("Recent events", "最近的事件"), null, loaded(inbox, recentEventTable)),
  ];
}

/** The banner's link to this view, if the problem is about callbacks. */
export function subscribersLink(problem) {
  if (!INBOX_PROBLEMS.includes(problem.code) || route.view === "callbacks") return null;
  return element("p", element("a.button", { href: href("callbacks") }, t("Subscribers", "查看订阅方")));
}

function inboxUsage(inbox) {
  if (!inbox?.max_bytes) return null;
  const megabytes = Math.round(inbox.max_bytes / 2 ** 20);
  const share = percent(inbox.bytes, inbox.max_bytes);
  return small(t(`This node's disk: ${share} of ${megabytes} MB`, `本节点磁盘已用 ${share}，上限 ${megabytes} MB`));
}

function subscriberTable({ subscribers, error, spooled }) {
  if (subscribers.length === 0) {
    return empty(t(
      "There are no subscribers, so pushes are acknowledged and dropped. Add one to an app.",
      "还没有订阅方，收到的推送应答后即丢弃。可以在应用里添加。",
    ));
  }
  const { shown, footer } = paginate(subscribers);
  const columns = [
    { title: t("Subscriber", "订阅方"), cell: subscriberCell, style: "wide" },
    { title: t("App", "应用"), cell: row => link(href("apps", row.appid), row.name ?? row.appid) },
    { title: t("Set by", "设置人"), cell: originCell },
    { title: t("Backlog", "积压"), cell: backlogCell },
    { title: t("Oldest event", "最早的事件"), cell: row => row.oldest_at ? timeAgo(row.oldest_at) : "–" },
    { title: t("Last error", "最近的错误"), cell: lastErrorCell },
    { cell: row => !error && backlogButtons(row), style: "wide" },
  ];
  const spoolNote = t(
    `Events not in Redis: ${formatNumber(spooled)}. Each exists only on the disk of the node that received it.`,
    `有 ${spooled} 个事件不在 Redis 里，只保存在接收它的节点的磁盘上。`,
  );
  const errorNote = t(" Events on other nodes are not shown.", "其他节点上的事件暂时无法显示。");
  return [
    error && notice("warning", formatMessage(error), errorNote),
    spooled > 0 && notice("warning", spoolNote),
    table(shown, row => `${row.appid}/${row.id}/${row.corpid}`, columns),
    footer,
  ];
}

export function subscriberCell({ id, url, client, replies, types = [], removed }) {
  if (removed) return [element("b", id), " ", badge("", t("removed", "已删除"))];
  const role = { true: t("replies", "负责回复"), only: t("reply only", "仅透传回复") }[replies];
  const destination = url ? code(url) : [t("Pulled by ", "拉取方："), link(href("clients", client), client)];
  const filter = types.length > 0 && small(formatList(types));
  return [element("b", id), " ", role && badge("accent", role), small(destination), filter];
}

/** Who added the subscriber, or last changed its destination. */
export function originCell({ set_by: author, set_at: time, removed }) {
  if (removed) return "–";
  return author ? [author, small(formatTime(time))] : t("Configuration file", "配置文件");
}

function backlogCell({ backlog, oldest_at: oldestAt, lost }) {
  const isLate = now() - new Date(oldestAt) >= LATE_MS;
  const losses = lost > 0 && small(element("b.failed", t(`${formatNumber(lost)} lost`, `已丢失 ${lost} 个`)));
  if (backlog === 0) return [badge("healthy", t("None", "无")), losses];
  return [badge(isLate ? "critical" : "warning", formatNumber(backlog)), losses];
}

/** Shows the advice only while there is a backlog or the error is recent. */
function lastErrorCell({ last_error: error, backlog, problem }) {
  if (problem) return element("span.failed", formatMessage(problem));
  if (!error) return "–";
  const isCurrent = backlog > 0 || now() - new Date(error.at) < LATE_MS;
  return [formatMessage(error.summary), small(timeAgo(error.at)), isCurrent && small(formatMessage(error.advice))];
}

function backlogButtons(row) {
  return canOperate() && row.backlog > 0 && element(
    "div.actions",
    !row.removed && button(t("Retry now", "立即重试"), () => showRetryEvents(row)),
    button(t("Discard", "清空积压"), () => showDiscardEvents(row), "risky"),
  );
}

function recentEventTable({ recent, error }) {
  if (recent.length === 0 && error) return empty(t("Recent events cannot be read right now.", "暂时无法读取。"));
  if (recent.length === 0) return empty(t("No events yet.", "暂无事件。"));
  return table(recent.slice(0, RECENT_EVENT_COUNT), event => `${event.id} ${event.received_at}`, [
    { title: t("Event", "事件"), cell: event => [element("b", event.type), small("id ", code(event.id))], style: "wide" },
    { title: t("App", "应用"), cell: event => appLink(event.appid) },
    { title: t("Time", "时间"), cell: event => formatTime(event.received_at) },
  ]);
}

function showRetryEvents({ appid, id }) {
  async function submit() {
    await request("POST", "operate/events/retry", { appid, subscriber: id });
    showOutcome(t("Retry scheduled", "已安排重试"), t("Check that the backlog shrinks.", "请留意积压数量是否下降。"));
  }
  showForm({
    title: t(`Retry delivery to ${id} now?`, `立即重试 ${id} 积压的事件？`),
    submitLabel: t("Retry now", "立即重试"),
    content: element("p", t(
      "Events that were pulled but not acknowledged will also be redelivered.",
      "已拉取但尚未确认的事件也会再次投递。",
    )),
    submit,
  });
}

function showDiscardEvents({ appid, id, corpid }) {
  async function submit() {
    const { discarded, pending } = await request("POST", "operate/events/discard", { appid, subscriber: id, corpid });
    const text = t(`Events discarded: ${formatNumber(discarded)}.`, `共丢弃 ${discarded} 个事件。`);
    if (pending.length === 0) return showOutcome(t("Backlog discarded", "积压已清空"), text);
    showOutcome(t("Some nodes did not respond", "部分节点没有响应"), text + t(
      ` Events on these nodes will be delivered when they return: ${pending.join(", ")}.`,
      `节点 ${pending.join("、")} 恢复后，它们保存的事件仍会投递。`,
    ));
  }
  showForm({
    title: t(`Discard all pending events for ${id}?`, `丢弃 ${id} 积压的全部事件？`),
    submitLabel: t("Discard", "清空积压"),
    isDangerous: true,
    content: element("p", t(
      "WeChat will not send them again. Other subscribers are not affected.",
      "微信不会再次推送这些事件。其他订阅方不受影响。",
    )),
    submit,
  });
}
