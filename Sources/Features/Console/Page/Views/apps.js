// The app list and an app's details. The node searches, sorts and paginates, because there may be 20,000 apps.

import { adminPath } from "../Parts/dialog.js";
import { element } from "../Parts/dom.js";
import { formatDuration, formatList, formatMessage } from "../Parts/format.js";
import { eventList, historyResource } from "../Parts/history.js";
import { appKinds, ownerOf, quotaState } from "../Parts/labels.js";
import { t } from "../Parts/language.js";
import { canEdit, editingHint, readOnlyNote, sourceRow } from "../Parts/permissions.js";
import { resource, withQuery } from "../Parts/requests.js";
import { callsHref, href, route } from "../Parts/route.js";
import { appNames, problemsAbout, rememberNames } from "../Parts/status.js";
import { usageCard } from "../Parts/usage.js";
import {
  badge, button, card, choiceFilter, code, descriptionList, empty, filterText, link, loaded, notice, PAGE_SIZE, pager,
  progressBar, small, table, textFilter, viewHeader,
} from "../Parts/widgets.js";
import { refreshButton, showAddApp, showChangeSecret, showEditApp, showRemoveApp } from "./appForms.js";
import { callbackCard } from "./callbackForms.js";

function tokenTypeName(credential) {
  const names = { stable: t("Stable token", "稳定版 token"), classic: t("Classic token", "普通版 token") };
  if (credential.type === "none") return t("Logins or callbacks only", "仅用于登录或回调");
  if (credential.type === "ticket") return `${credential.appid.split("#")[1]} ticket`;
  return names[credential.type] ?? t("WeCom token", "企业微信 token");
}

/** The tone and label for the most serious problem with a token or ticket. */
function credentialState({ appid, type, state, error }) {
  if (state === "missing") return ["critical", t("Unavailable", "不可用")];
  if (error?.code === "check-failing") return ["warning", t("Check failing", "校验失败")];
  if (state === "failing") return ["warning", t("Refresh failing", "刷新失败")];
  if (state === "in-doubt") return ["warning", t("In doubt", "待确认")];
  if (problemsAbout(appid, "address-rejected").length > 0) return ["critical", t("Calls rejected", "调用被拒")];
  const [failing] = problemsAbout(appid, "requests-failing");
  if (failing) return [failing.level, t("Requests failing", "请求失败")];
  if (type === "none") return ["", t("No token needed", "无需 token")];
  return ["healthy", t("Healthy", "正常")];
}

function stateCell(credential) {
  const errcode = credential.error?.errcode;
  return [badge(...credentialState(credential)), errcode ? small(`errcode ${errcode}`) : null];
}

function timeLeftCell(credential) {
  if (credential.type === "none" || credential.state === "missing") return "–";
  const tone = credential.state === "healthy" ? "healthy" : "warning";
  const bar = progressBar(tone, credential.seconds_left, credential.lifetime_seconds);
  return [credential.type === "ticket" && "≥ ", formatDuration(credential.seconds_left), bar];
}

function refreshCountCell(credential) {
  return credential.type === "none" ? "–" : credential.rotations_today;
}

export function appsView() {
  const { sort, page } = route.filters;
  const path = withQuery("status", { search: filterText("search"), sort, page, limit: PAGE_SIZE });
  const orders = [
    ["", t("Problems first", "异常优先")],
    ["expiry", t("Expiring first", "最先过期")],
    ["rotations", t("Most refreshed", "刷新最多")],
    ["appid", t("By appid", "按 appid")],
  ];
  const toolbar = element(
    "div.toolbar",
    textFilter("search", t("Name, appid or errcode", "名称、appid 或 errcode"), "grow"),
    choiceFilter("sort", t("Sort", "排序"), orders),
  );
  const subtitle = t("The WeChat accounts that wxkeeper manages.", "已托管的公众号、小程序和企业微信应用。");
  return [
    viewHeader(t("Apps", "应用"), subtitle, canEdit() && button(t("Add app", "添加应用"), showAddApp, "primary")),
    card("apps", null, null, toolbar, loaded(resource("apps", path, 4000), appTable)),
    readOnlyNote(),
  ];
}

function appTable({ apps, listing }) {
  if (listing.total === 0) return empty(t("No apps yet.", "还没有应用。"));
  if (listing.found === 0) return empty(t("No matching apps.", "没有匹配的应用。"));
  rememberNames(apps);
  const columns = [
    { title: t("App", "应用"), cell: appNameCell, style: "wide" },
    { title: t("Status", "状态"), cell: stateCell },
    { title: t("Kind", "类型"), cell: app => [appKinds()[app.kind], small(tokenTypeName(app))] },
    { title: t("Time left", "剩余时间"), cell: timeLeftCell },
    { title: t("Refreshes today", "今日刷新次数"), cell: refreshCountCell, style: "figure" },
  ];
  return [table(apps, app => app.appid, columns), pager(listing)];
}

/** A quota belongs to a path, and says nothing about the token. */
function appNameCell(app) {
  const name = link(href("apps", ownerOf(app.appid)), element("b", app.name ?? app.appid));
  const quotas = problemsAbout(app.appid, "quota-exceeded")
    .map(quota => small(code(quota.subject), " ", badge(quota.level, quotaState(quota))));
  return [name, app.name && small(code(app.appid)), quotas];
}

export function appView(appid) {
  const settings = resource("app", adminPath("apps", appid), 5000);
  const listing = resource("tokens", withQuery("status", { search: appid, sort: "appid", limit: 200 }), 4000);
  const app = settings.data;
  const isEditable = app?.source === "api" && canEdit();
  const subtitle = [link(href("apps"), t("Apps", "应用")), " / ", code(appid), app && ` · ${appKinds()[app.kind]}`];
  const header = viewHeader(
    app?.name ?? appNames.get(appid) ?? appid,
    subtitle,
    element("a.button", { href: callsHref({ appid }) }, t("View calls", "查看调用")),
    isEditable && button(t("Edit", "编辑"), () => showEditApp(app)),
    isEditable && app.has_secret && button(t("Change secret", "更换 AppSecret"), () => showChangeSecret(app)),
    isEditable && button(t("Remove", "删除"), () => showRemoveApp(app), "risky"),
  );
  return [
    header,
    usageCard({ appid }),
    card("tokens", "Token", null, loaded(listing, data => tokenTable(data.apps, appid))),
    app && callbackCard(app),
    element(
      "div.columns",
      card("settings", t("Settings", "配置"), null, loaded(settings, appDetails)),
      card("history", t("History", "历史记录"), null, loaded(historyResource({ appid }), appEvents)),
    ),
  ];
}

function tokenTable(found, appid) {
  const credentials = found.filter(credential => ownerOf(credential.appid) === appid);
  if (credentials.length === 0) return empty(t("No token to show.", "没有可显示的 token。"));
  if (credentials[0].type === "none") {
    return element("p.aside", t("No token is needed for logins or callbacks.", "仅用于登录或回调，无需 token。"));
  }
  const failure = credentials.find(credential => credential.error)?.error;
  const columns = [
    { title: t("Type", "类型"), cell: tokenTypeCell, style: "wide" },
    { title: t("Status", "状态"), cell: stateCell },
    { title: t("Time left", "剩余时间"), cell: timeLeftCell },
    { title: t("Refreshes today", "今日刷新次数"), cell: refreshCountCell },
    { cell: refreshButton, style: "figure" },
  ];
  return [failure && notice("warning", formatMessage(failure.summary)), table(credentials, row => row.appid, columns)];
}

function tokenTypeCell(credential) {
  const fingerprint = credential.fingerprint && small(t("Fingerprint ", "指纹 "), code(credential.fingerprint));
  return [element("b", tokenTypeName(credential)), fingerprint];
}

function appDetails(app) {
  const list = descriptionList(
    [t("Kind", "类型"), appKinds()[app.kind]],
    [t("Corp ID", "企业 ID"), app.corpid && code(app.corpid)],
    ["AppSecret", app.has_secret ? t("Stored", "已保存") : t("Not set, so logins are off", "未设置，不支持用户登录")],
    [t("API server", "接口地址"), app["base-url"] && code(app["base-url"])],
    [t("Tickets", "ticket"), app.tickets?.length > 0 && formatList(app.tickets)],
    [t("JS-SDK domains", "JS 安全域名"), app["js-domains"] && formatList(app["js-domains"])],
    [t("Drop-in paths", "兼容接口"), app["drop-in"] && t("Accept the AppSecret too", "也接受 AppSecret")],
    [t("Redis mirrors", "Redis 镜像"), app.publish && formatList(app.publish.flatMap(mirrorNames))],
    sourceRow(app),
  );
  return [list, editingHint(app, "apps")];
}

function appEvents({ rotations, changes = [] }) {
  const entries = [...rotations, ...changes].sort((a, b) => b.at_ms - a.at_ms);
  return eventList(entries, 10);
}

/** A mirror is the name of a preset, or an object with custom Redis keys. */
function mirrorNames(mirror) {
  return typeof mirror === "string" ? [mirror] : [mirror.key, mirror["expires-key"]].filter(Boolean);
}
