// The frame around the views, and the loop that draws them. EmbeddedFiles joins all scripts into one, this one last.
//
// A view is a function from the URL and the node's answers to elements. Whenever something may have changed, `draw`
// builds the whole page anew and patches the document with it.

const TICK_MS = 1000;
const STATUS_MAX_AGE_MS = 1900;

/** Enough apps to know them all by name in most installations. */
const STATUS_PATH = "status?limit=50";

/** The last answer to `GET /status`, and why the last request for it failed, if it did. */
let status;
let statusError;
let isDrawDue = false;

/** `icon` is an SVG path in a square of 16. */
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
    { name: "nodes", title: t("Nodes", "节点"), list: nodesView, icon: "M2 2h12v5H2zM2 9h12v5H2zM5 4.5h0M5 11.5h0" },
  ];
}

function draw() {
  document.documentElement.lang = t("en", "zh-CN");
  if (!login) readStatus();
  patch(document.querySelector("#page"), login ? loginView() : frame());
  document.title = pageTitle();
}

/** Answers that arrive together are drawn together. */
function drawSoon() {
  if (isDrawDue) return;
  isDrawDue = true;
  setTimeout(() => {
    isDrawDue = false;
    if (!document.hidden) draw();
  }, 10);
}

function readStatus() {
  const { data, error } = resource("status", STATUS_PATH, STATUS_MAX_AGE_MS);
  const isRefused = [401, 403].includes(error?.status) && !error.answer.isBlocked;
  if (isRefused) {
    const ending = status && t("Your session has ended. Log in again.", "登录已失效，请重新登录。");
    requireLogin(error.status === 403 ? error.message : ending);
    return;
  }
  status = data;
  statusError = error;
  rememberNames(status?.apps ?? []);
}

function currentView() {
  return views().find(view => view.name === route.view) ?? views()[0];
}

function pageTitle() {
  if (!status && !statusError) return "wxkeeper";
  const light = { healthy: "🟢", warning: "🟡", critical: "🔴" }[currentConcerns()[0].level];
  return `${light} ${route.id || currentView().title} · wxkeeper ${status?.cluster ?? ""}`;
}

function frame() {
  if (!status) {
    return element("main.waiting", { key: "waiting" }, statusError ? banner() : loaded({}));
  }
  const view = currentView();
  const content = viewContent(view);
  const key = `${view.name}/${route.id}`;
  return [
    button(t("Skip to the content", "跳到正文"), focusView, "skip"),
    sidebar(view),
    element("main", banner(), element(statusError ? "div.view.outdated" : "div.view", { key }, content), footer()),
  ];
}

/** A view that cannot be drawn must not freeze the banner, which would go on saying what was true before. */
function viewContent(view) {
  try {
    return route.id && view.detail ? view.detail(route.id) : view.list();
  } catch (error) {
    console.error(error);
    return notice("critical", t(`This view failed (${error}). Reload the page.`, `页面出错（${error}），请刷新后重试。`));
  }
}

function icon(path) {
  return element("svg.icon", { viewBox: "0 0 16 16", "aria-hidden": "true" }, element("path", { d: path }));
}

function brand() {
  return element("strong.brand", icon("M8 1.5l5.5 2v4c0 3.5-2.5 6-5.5 7c-3-1-5.5-3.5-5.5-7v-4z"), "wxkeeper");
}

function languageButton() {
  const attributes = { id: "language", type: "button", lang: t("zh-CN", "en"), onclick: switchLanguage };
  return element("button", attributes, t("中文", "English"));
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
  const time = clock(resources.get("status").updatedAt);
  const links = ["status", "history", "metrics", "openapi.yaml"].map(path => link(BASE_URL + path, `/${path}`));
  return element("footer", small(t(`Node ${node} · updated ${time}`, `节点 ${node} · 更新于 ${time}`)), links);
}

/** Drawing is what polls, so a hidden tab costs the node nothing. Its title must not go on saying that all is well. */
function tick() {
  if (document.hidden) {
    document.title = `wxkeeper ${status?.cluster ?? ""}`;
  } else if (!login) {
    draw();
  }
}

addEventListener("hashchange", followRoute);
document.addEventListener("visibilitychange", tick);
setInterval(tick, TICK_MS);
draw();
