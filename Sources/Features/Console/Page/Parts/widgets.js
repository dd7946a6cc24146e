// The building blocks of the views. A tone is "healthy", "warning", "critical", or "" for none.

import { element, isAbsent } from "./dom.js";
import { formatMessage, formatNumber, formatTime } from "./format.js";
import { switchLanguage, t } from "./language.js";
import { render } from "./render.js";
import { expireResources } from "./requests.js";
import { route, setFilters, setTextFilter } from "./route.js";
import { statusError } from "./status.js";

export const PAGE_SIZE = 25;

export function code(text) {
  return element("code", text);
}

export function small(...content) {
  return element("small", ...content);
}

export function link(target, ...content) {
  return element("a", { href: target }, ...content);
}

export function badge(tone, text) {
  return element(`span.badge.${tone}`, text);
}

export function button(text, onclick, style = "") {
  return element(`button.${style}`, { type: "button", onclick }, text);
}

export function notice(tone, ...content) {
  return element(`div.notice.${tone}`, ...content);
}

export function empty(...content) {
  return element("p.empty", ...content);
}

export function progressBar(tone, value, max) {
  return element(`progress.${tone}`, { value, max, "aria-hidden": "true" });
}

export function failureCount(failed) {
  return element(failed ? "b.failed" : "span.muted", formatNumber(failed));
}

export function viewHeader(title, subtitle, ...actions) {
  const titles = element("div", element("h1", { tabindex: -1 }, title), subtitle && element("p.muted", subtitle));
  return element("div.view-header", titles, element("div.actions", actions));
}

export function card(id, title, controls, ...content) {
  const heading = title && element("div.card-header", element("h2", title), controls);
  return element("section.card", { id }, heading, content);
}

/** A list of `[term, description]` pairs. Pairs with no description are skipped. */
export function descriptionList(...pairs) {
  const rows = pairs.filter(pair => pair && !isAbsent(pair[1]));
  return element("dl", rows.map(([term, text]) => element("div", element("dt", term), element("dd", text))));
}

/**
 * A table whose rows become cards on a narrow screen.
 *
 * A column is `{ title, cell, style }`, where `cell` returns the content for an item. `key` identifies an item.
 */
export function table(items, key, columns) {
  const headings = columns.map(({ title, style = "" }) => element(title ? `th.${style}` : "td", title));
  const rows = items.map(item => {
    const cells = columns.map(({ title, cell, style = "" }) => {
      return element(`td.${style}`, { "data-label": title }, cell(item));
    });
    return element("tr", { key: key(item) }, cells);
  });
  return element("table", element("thead", element("tr", headings)), element("tbody", rows));
}

/** Renders a resource's data with `renderData`, or else its loading state or error. */
export function loaded({ data, error, isChanging, updatedAt }, renderData) {
  if (!data && !error) {
    return element("p.empty.loading", { "aria-busy": "true" }, t("Loading…", "加载中…"));
  }
  if (!data) {
    return notice("warning", formatMessage(error.message));
  }
  // The banner already reports a lost connection.
  const isStale = error && !statusError;
  const warning = isStale && notice("warning", formatMessage(error.message), " ", outdatedNote(updatedAt));
  return element("div", { "aria-busy": isChanging && "true" }, warning, renderData(data));
}

export function outdatedNote(updatedAt) {
  return t(`The data below is from ${formatTime(updatedAt)}.`, `以下是 ${formatTime(updatedAt)} 的数据，可能已过时。`);
}

export function textFilter(name, label, style = "") {
  return element(`input.${style}`, {
    type: "search",
    name,
    value: route.filters[name] ?? "",
    placeholder: label,
    maxlength: 500,
    autocomplete: "off",
    spellcheck: "false",
    "aria-label": label,
    "data-filter": true,
    oninput: event => setTextFilter(name, event.target.value),
  });
}

/** `choices` are `[value, text]` pairs. The default comes first, with the value "". */
export function choiceFilter(name, label, choices) {
  const options = choices.map(([value, text]) => {
    return element("option", { value, selected: value === route.filters[name] }, text);
  });
  const onchange = event => setFilters({ [name]: event.target.value });
  return element("select", { name, onchange, "aria-label": label, "data-filter": true }, options);
}

export function filterText(name) {
  return route.filters[name]?.trim() ?? "";
}

export function pager({ found, page, pages }) {
  if (pages <= 1) return null;
  function pageButton(text, target) {
    // A disabled button would lose keyboard focus on the last page.
    const isEnabled = target >= 1 && target <= pages;
    const onclick = () => isEnabled && setFilters({ page: target });
    return element("button", { type: "button", onclick, "aria-disabled": !isEnabled && "true" }, text);
  }
  const position = t(`${formatNumber(found)} found · page ${page} of ${pages}`, `共 ${found} 条，第 ${page} / ${pages} 页`);
  const buttons = [pageButton(t("Previous", "上一页"), page - 1), pageButton(t("Next", "下一页"), page + 1)];
  return element("div.card-footer", small(position), buttons);
}

/** The page of `items` that the URL selects, and its pager. */
export function paginate(items, size = PAGE_SIZE) {
  const pages = Math.max(1, Math.ceil(items.length / size));
  const page = Math.min(Math.max(1, parseInt(route.filters.page) || 1), pages);
  return { shown: items.slice((page - 1) * size, page * size), footer: pager({ found: items.length, page, pages }) };
}

/** Groups items by `keyOf`, in the order in which the groups first appear. */
export function groupBy(items, keyOf) {
  const byKey = new Map();
  for (const item of items) {
    const key = keyOf(item);
    if (!byKey.has(key)) byKey.set(key, []);
    byKey.get(key).push(item);
  }
  return [...byKey.values()];
}

export function sum(items, name) {
  return items.reduce((total, item) => total + item[name], 0);
}

/** Text with a button that copies it. */
export function copyable(id, text) {
  const content = element("pre", { id }, text);
  const copyButton = element("button", { type: "button", "aria-live": "polite" }, t("Copy", "复制"));
  copyButton.onclick = async () => {
    const isCopied = await copyContent(content);
    copyButton.textContent = isCopied ? t("Copied", "已复制") : t("Press Ctrl+C", "请按 Ctrl+C");
  };
  return element("div.copyable", content, copyButton);
}

async function copyContent(node) {
  getSelection().selectAllChildren(node);
  try {
    await navigator.clipboard.writeText(node.textContent);
    return true;
  } catch {
    // Over plain HTTP there is no `navigator.clipboard`.
    return document.execCommand("copy");
  }
}

export function icon(path) {
  return element("svg.icon", { viewBox: "0 0 16 16", "aria-hidden": "true" }, element("path", { d: path }));
}

export function brand() {
  return element("strong.brand", icon("M8 1.5l5.5 2v4c0 3.5-2.5 6-5.5 7c-3-1-5.5-3.5-5.5-7v-4z"), "wxkeeper");
}

export function languageButton() {
  function onclick() {
    switchLanguage();
    expireResources();
    render();
  }
  const attributes = { id: "language", type: "button", lang: t("zh-CN", "en"), onclick };
  return element("button", attributes, t("中文", "English"));
}
