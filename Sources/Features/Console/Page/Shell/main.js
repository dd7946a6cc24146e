// The console's entry point: the layout around the views, and the render loop.
//
// A view is a function from the URL and the node's responses to elements. Whenever something may have changed, the
// console rebuilds all elements and patches the differences into the document.

import { element, patch } from "../Parts/dom.js";
import { formatTime } from "../Parts/format.js";
import { t } from "../Parts/language.js";
import { render, setRenderer } from "../Parts/render.js";
import { BASE_URL, openWithSession } from "../Parts/requests.js";
import { focusView, handleRouteChange, href, route } from "../Parts/route.js";
import { pollStatus, status, statusError, statusUpdatedAt } from "../Parts/status.js";
import { badge, brand, button, icon, languageButton, loaded, notice, small } from "../Parts/widgets.js";
import { appsView, appView } from "../Views/apps.js";
import { auditView } from "../Views/audit.js";
import { callbacksView } from "../Views/callbacks.js";
import { callsView } from "../Views/calls.js";
import { clientsView, clientView } from "../Views/clients.js";
import { nodesView } from "../Views/nodes.js";
import { overviewView } from "../Views/overview.js";
import { banner, currentProblems } from "./banner.js";
import { checkSession, loginState, loginView, logOut } from "./login.js";

const TICK_MS = 1000;

/** `icon` is an SVG path on a 16 × 16 grid. */
function views() {
  return [
    { name: "overview", title: t("Overview", "概览"), list: overviewView, icon: "M3 14V8M8 14V2M13 14V6" },
    {
      name: "apps",
      title: t("Apps", "应用"),
      list: appsView,
      detail: appView,
      icon: "M2 2h4.5v4.5H2zM9.5 2H14v4.5H9.5zM2 9.5h4.5V14H2zM9.5 9.5H14V14H9.5z",
    },
    {
      name: "clients",
      title: t("Clients", "客户端"),
      list: clientsView,
      detail: clientView,
      icon: "M8 11a3 3 0 1 1-6 0a3 3 0 0 1 6 0M7.2 8.8L14 2M11.5 4.5l2 2",
    },
    { name: "calls", title: t("Calls", "调用记录"), list: callsView, icon: "M2 5h12l-3-3M14 11H2l3 3" },
    { name: "callbacks", title: t("Callbacks", "回调"), list: callbacksView, icon: "M2 9v5h12V9M8 2v8M5 7l3 3l3-3" },
    { name: "audit", title: t("Audit", "操作记录"), list: auditView, icon: "M3 2h10v12H3zM6 6h4M6 10h4" },
    { name: "nodes", title: t("Nodes", "节点"), list: nodesView, icon: "M2 2h12v5H2zM2 9h12v5H2zM5 4.5h0M5 11.5h0" },
  ];
}

function renderConsole() {
  document.documentElement.lang = t("en", "zh-CN");
  if (!loginState) {
    pollStatus();
    checkSession();
  }
  patch(document.querySelector("#page"), loginState ? loginView() : layout());
  document.title = pageTitle();
}

function currentView() {
  return views().find(view => view.name === route.view) ?? views()[0];
}

function pageTitle() {
  if (!status && !statusError) return "wxkeeper";
  const indicator = { healthy: "🟢", warning: "🟡", critical: "🔴" }[currentProblems()[0].level];
  return `${indicator} ${route.id || currentView().title} · wxkeeper ${status?.cluster ?? ""}`;
}

function layout() {
  if (!status) {
    return element("main.waiting", { key: "waiting" }, statusError ? banner() : loaded({}));
  }
  const view = currentView();
  const content = viewContent(view);
  const key = `${view.name}/${route.id}`;
  return [
    button(t("Skip to content", "跳到正文"), focusView, "skip"),
    sidebar(view),
    element("main", banner(), element(statusError ? "div.view.outdated" : "div.view", { key }, content), footer()),
  ];
}

/** Catches a view's errors, which would otherwise stop rendering and leave a stale banner on the screen. */
function viewContent(view) {
  try {
    return route.id && view.detail ? view.detail(route.id) : view.list();
  } catch (error) {
    console.error(error);
    return notice("critical", t(`Cannot show this view (${error}). Reload the page.`, `页面出错（${error}），请刷新后重试。`));
  }
}

function sidebar(current) {
  const links = views().map(view => {
    const attributes = { href: href(view.name), "aria-current": view.name === current.name && "page" };
    return element("a", attributes, icon(view.icon), view.title);
  });
  const user = small(t("Logged in as ", "当前登录："), element("b", status.client));
  return element(
    "header",
    element("div.identity", brand(), badge("", status.cluster ?? t("single node", "单节点"))),
    element("nav", links),
    element("div.account", user, languageButton(), button(t("Log out", "退出"), logOut)),
  );
}

function footer() {
  const node = status.node.name;
  const time = formatTime(statusUpdatedAt);
  const links = ["status", "history", "metrics", "openapi.yaml"].map(path => {
    return element("a", { href: BASE_URL + path, onclick: openWithSession }, `/${path}`);
  });
  return element("footer", small(t(`Node ${node} · updated ${time}`, `节点 ${node} · 更新于 ${time}`)), links);
}

/** Rendering drives polling. A hidden tab does neither, so remove the health indicator from its title. */
function tick() {
  if (document.hidden) {
    document.title = `wxkeeper ${status?.cluster ?? ""}`;
  } else if (!loginState) {
    render();
  }
}

setRenderer(renderConsole);
addEventListener("hashchange", handleRouteChange);
document.addEventListener("visibilitychange", tick);
setInterval(tick, TICK_MS);
render();
