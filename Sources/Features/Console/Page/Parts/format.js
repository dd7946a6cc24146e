// Formats messages, numbers and times.

import { element } from "./dom.js";
import { isChinese, t } from "./language.js";
import { now } from "./requests.js";

export const MINUTE_MS = 60_000;
export const HOUR_MS = 60 * MINUTE_MS;
export const DAY_MS = 24 * HOUR_MS;
export const BEIJING_OFFSET_MS = 8 * HOUR_MS;

const numberFormat = new Intl.NumberFormat("en");
export const compactFormat = new Intl.NumberFormat("en", { notation: "compact" });
export const timeFormat = new Intl.DateTimeFormat("en-GB", { timeStyle: "medium" });
const englishDayFormat = new Intl.DateTimeFormat("en-GB", { month: "short", day: "numeric" });
const chineseDayFormat = new Intl.DateTimeFormat("zh-CN", { month: "short", day: "numeric" });

/** Capitalizes an English message, unless it begins with a case-sensitive name such as `node.state`. */
export function capitalize(text) {
  return isChinese ? text : text.replace(/^(?!wxkeeper)[a-z](?=[a-z']* )/, letter => letter.toUpperCase());
}

/** Formats a message for display. As in Markdown, text between backticks becomes code. */
export function formatMessage(text) {
  return capitalize(text).split("`").map((part, index) => index % 2 ? element("code", part) : part);
}

export function formatNumber(value) {
  return numberFormat.format(value);
}

export function percent(part, whole) {
  const share = 100 * part / whole;
  if (share > 0 && share < 1) return "< 1%";
  return `${Math.round(share)}%`;
}

export function formatList(items) {
  return items.join(t(", ", "、"));
}

export function formatDuration(seconds) {
  const minutes = Math.floor(seconds / 60);
  const hours = Math.floor(minutes / 60);
  const days = Math.floor(hours / 24);
  if (days > 1) return t(`${days} days`, `${days} 天`);
  if (hours > 0) return t(`${hours} h ${minutes % 60} min`, `${hours} 小时 ${minutes % 60} 分`);
  if (minutes > 1) return t(`${minutes} min`, `${minutes} 分钟`);
  return t(`${Math.floor(seconds)} s`, `${Math.floor(seconds)} 秒`);
}

/** Formats a time in the user's time zone, with the date unless it is today. Takes milliseconds or RFC 3339. */
export function formatTime(when) {
  const date = new Date(when);
  const time = timeFormat.format(date);
  if (date.toDateString() === new Date(now()).toDateString()) return time;
  return `${t(englishDayFormat, chineseDayFormat).format(date)} ${time}`;
}

export function timeAgo(when) {
  const seconds = (now() - new Date(when)) / 1000;
  const text = seconds < 10 ? t("just now", "刚刚") : t(`${formatDuration(seconds)} ago`, `${formatDuration(seconds)}前`);
  return element("time", { title: formatTime(when) }, text);
}

/** The date in Beijing, such as 2027-01-31. WeChat resets its quotas at midnight there. */
export function beijingDay(daysAgo = 0) {
  return new Date(now() + BEIJING_OFFSET_MS - daysAgo * DAY_MS).toISOString().slice(0, 10);
}
