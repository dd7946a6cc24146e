// Polls /status and /history and draws them. The words for troubles come from the node; only labels are here.
const $ = selector => document.querySelector(selector);
const POLL_MS = 2000, HISTORY_LIMIT = 100;
const COMMAND = /(wxkeeper (?:refresh [\w.-]+|check --live)|systemctl \w+ wxkeeper)/;
const readRates = new Map();
let isChinese = (localStorage.language ?? navigator.language).startsWith("zh");
let status, history, failure, updatedAt, timer, page = 1, lastPoll = 0;

const t = (english, chinese) => isChinese ? chinese : english;
const label = app => app.name ? `${app.name} (${app.appid})` : app.appid;
const sentence = text => isChinese ? text : text.replace(/^[a-z](?=[a-z]+ )/, letter => letter.toUpperCase());

function duration(seconds) {
  const [minutes, hours, days] = [60, 3600, 86400].map(unit => Math.floor(seconds / unit));
  if (days > 1) return t(`${days} days`, `${days} 天`);
  if (hours > 0) return t(`${hours} h ${minutes % 60} min`, `${hours} 小时 ${minutes % 60} 分`);
  return minutes > 1 ? t(`${minutes} min`, `${minutes} 分钟`) : Math.floor(seconds) + t(" s", " 秒");
}

function clock(date) {
  const isToday = date.toDateString() === new Date().toDateString();
  return date.toLocaleTimeString(t("en-GB", "zh-CN"), isToday ? {} : { month: "short", day: "numeric" });
}

// Builds an element from "tag.class". Strings become text nodes, so nothing from the node is ever parsed as HTML.
function element(name, ...children) {
  const [tag, ...classes] = name.split("."), node = document.createElement(tag);
  node.className = classes.join(" ");
  for (const child of children.flat().filter(child => child || child === 0)) {
    if (child.constructor !== Object) node.append(child);
    else for (const [key, value] of Object.entries(child)) node.setAttribute(key, value);
  }
  return node;
}

// Changes only what differs, so that focus and selected text survive a poll.
function patch(parent, children) {
  children.forEach((child, index) => {
    const old = parent.childNodes[index];
    if (!old) parent.append(child);
    else if (old.cloneNode().isEqualNode(child.cloneNode())) patch(old, [...child.childNodes]);
    else old.replaceWith(child);
  });
  while (parent.childNodes.length > children.length) parent.lastChild.remove();
}

const fill = (selector, ...children) => patch($(selector), [...element("div", ...children).childNodes]);
const badge = (tone, text) => element(`span.badge.${tone}`, text);
const prose = text => sentence(text).split(COMMAND).map((part, index) => index % 2 ? element("code", part) : part);
const isRefused = app => app.state === "well" && status.concerns.some(({ code, apps }) =>
  code.startsWith("address-refused") && apps.some(({ appid }) => appid === app.appid));

function fillTable(selector, headings, rows) {
  const cell = (content, index) => element("td", { "data-label": headings[index] }, content);
  fill(selector, element("thead", element("tr", headings.map(heading => element("th", heading)))),
    element("tbody", rows.map(row => element("tr", row.map(cell)))));
}

function refreshButton(app) {
  return status.can_operate && !status.stale && app.line !== "ticket" && element("button",
    { "data-appid": app.appid, "data-name": label(app) },
    app.trouble ? t("Retry now", "立即重试") : t("Refresh token", "刷新 token"));
}

function affected(app, code) {
  const left = duration(app.seconds_left), next = duration(app.next_attempt_seconds);
  const noun = app.line === "ticket" ? "ticket" : "token";
  return element("p.affected", element("b", label(app)),
    code.startsWith("address-refused") && t("cannot call WeChat through that node. ", "经该节点转发的请求被微信拒绝。"),
    code.startsWith("external-rotation") && app.state === "well"
      && t("has a new token, but this can happen again.", "已重新获取 token，但随时可能再被顶掉。"),
    app.state === "missing" && t(`has no ${noun}, so its callers are failing.`, `没有可用的 ${noun}，业务已受影响。`),
    (app.state === "failing" || code === "classic-expiring")
      && t(`still has a ${noun} for ${left}.`, `当前 ${noun} 还剩 ${left}。`),
    app.trouble && app.next_attempt_seconds > 0 && t(` Next attempt in ${next}.`, `${next}后自动重试。`),
    app.trouble && !failure && refreshButton(app));
}

function remedy(advice) {
  const [, first, rest] = advice.match(/(.*?)(?:; |[；。]|\. |$)(.*)/);
  return element("p.advice", element("b", t("What to do", "处理方法")), element("strong", prose(first)), prose(rest));
}

function drawConcerns() {
  const concerns = failure ? [{
    level: "bad",
    summary: failure.status ? failure.message : t(`Lost contact with ${location.host}`, `无法连接 ${location.host}`),
    advice: failure.status === 401 ? t("Reload the page and sign in again.", "请刷新页面，重新登录。") : t(
      "Check your network and run systemctl status wxkeeper on the node, or open another node. This page keeps trying.",
      "请检查网络，并在节点上执行 systemctl status wxkeeper，或改用其他节点的地址。页面会自动重连。"),
  }] : status.concerns.length ? status.concerns : [{ level: status.level, summary: status.summary }];
  const note = failure
    ? status && t(`The figures below are from ${clock(updatedAt)}.`, `以下是 ${clock(updatedAt)} 的数据，可能已过时。`)
    : status.ready && status.counters.seconds_left > 0 && (status.level === "well"
      ? t("Every app has a valid token.", "所有应用的 token 均有效。")
      : t("Callers are still getting tokens.", "业务目前仍能正常获取 token。"));
  fill("#concerns", concerns.map(({ code, level, summary, advice, apps = [], app_count: count }, index) =>
    element(`article.${level}`, element(index ? "h2" : "h1", { "aria-live": "polite" }, prose(summary)),
      index === 0 && !count && note && element("p", note), apps.map(app => affected(app, code)),
      count > apps.length && element("p", t(`…and ${count - apps.length} more.`, `另有 ${count - apps.length} 个应用。`)),
      advice && remedy(advice))));
  document.title = `${{ well: "🟢", attention: "🟡", bad: "🔴" }[concerns[0].level]} wxkeeper ${status?.cluster ?? ""}`;
}

function drawTiles() {
  const tile = (title, value, note, tone) =>
    element(`div.tile.${tone || ""}`, element("small", title), element("b", value), element("small", note));
  const { seconds_left: left, apps } = status.counters, { nodes, nodes_missing: missing } = status;
  const ill = status.counters.apps_ill + status.apps.filter(isRefused).length;
  const today = history?.rotations.filter(entry => entry.at_ms >= new Date().setHours(0, 0, 0, 0));
  const failures = today?.filter(entry => entry.outcome === "failed").length;
  // Behind a load balancer the nodes answer in turn, so add up those heard from lately.
  const rates = [...readRates.values()].filter(node => updatedAt - node.at < 30000);
  const rate = rates.reduce((sum, node) => sum + node.rate, 0), names = rates.map(node => node.name).sort().join(", ");
  fill("#tiles",
    tile(t("Shortest token left", "token 最短剩余时间"), left ? duration(left) : t("No token", "无 token"),
      t(`${apps - ill} of ${apps} apps healthy`, `共 ${apps} 个应用，${ill ? `${ill} 个异常` : "均有可用 token"}`), !left && "bad"),
    tile(t("Nodes online", "在线节点"), status.stale ? "–" : `${nodes.length} / ${nodes.length + missing.length}`,
      status.leader ? t("Leader: ", "leader：") + status.leader : t("No known leader", "leader 未知"),
      missing.length && "attention"),
    tile(t("Failures today", "今日刷新失败次数"), failures ?? "–", today?.length === HISTORY_LIMIT
      ? t(`In the last ${HISTORY_LIMIT} events`, `仅统计最近 ${HISTORY_LIMIT} 条记录`)
      : t("Failed fetches, without retries", "不含重试"), failures && "attention"),
    tile(t("Reads per second", "读取 QPS"), rate.toLocaleString("en", { maximumFractionDigits: rate < 10 ? 1 : 0 }),
      t(`On node ${names}`, `节点 ${names}`)));
}

function drawApps() {
  const states = {
    well: ["well", t("Healthy", "正常")], uncertain: ["attention", t("In doubt", "待确认")],
    failing: ["attention", t("Renewal failing", "刷新失败")], missing: ["bad", t("Unavailable", "不可用")],
  };
  const lines = { stable: t("Stable", "稳定版"), classic: t("Classic", "普通版"), wecom: t("WeCom", "企业微信") };
  fillTable("#apps", t(["App", "Status", "Time left", "Token type", "Renewals today", ""],
    ["应用", "状态", "剩余时间", "token 类型", "今日刷新次数", ""]), status.apps.map(app => [
    [element("b", app.name ?? app.appid), app.name && element("small", element("code", app.appid))],
    [isRefused(app) ? badge("bad", t("Calls refused", "调用被拒")) : badge(...states[app.state]),
      app.trouble?.errcode && element("small", `errcode ${app.trouble.errcode}`)],
    app.state === "missing" ? "–" : [app.line === "ticket" && "≥ ", duration(app.seconds_left),
      element(`progress.bar.${states[app.state][0]}`, { value: app.seconds_left, max: app.life_seconds })],
    [lines[app.line] ?? t("Ticket", "ticket"),
      app.fingerprint && element("small", t("Fingerprint ", "指纹 "), element("code", app.fingerprint))],
    app.rotations_today, refreshButton(app),
  ]));
  const { found, page, pages } = status.listing;
  const turn = (to, text) => element("button", to < 1 || to > pages ? { disabled: "" } : { "data-page": to }, text);
  fill("#pages", !found && t("No app matches.", "没有匹配的应用。"), pages > 1 && [
    t(`${found} found · page ${page} of ${pages}`, `共 ${found} 条，第 ${page} / ${pages} 页`),
    turn(page - 1, t("Previous", "上一页")), turn(page + 1, t("Next", "下一页"))]);
}

function drawNodes() {
  function state(node) {
    if (status.stale && node.name !== status.node.name) return badge("", t("Unknown", "未知"));
    const gone = duration(node.last_seen_ms / 1000);
    if (status.nodes_missing.includes(node)) return badge("bad", t(`Gone for ${gone}`, `已失联 ${gone}`));
    if (node.wechat === "unfit") return badge("attention", t("WeChat calls fail", "调用微信失败"));
    if (node.clients_differ) return badge("attention", t("Clients differ", "客户端配置不一致"));
    return node.apps_differ ? badge("attention", t("Apps differ", "应用配置不一致")) : badge("well", t("Online", "在线"));
  }
  fillTable("#nodes", t(["Node", "Status", "Role", "Address", ""], ["节点", "状态", "角色", "地址", ""]),
    [...status.nodes_missing, ...status.nodes].map(node => [
      element("b", node.name), state(node),
      node.leader ? "leader" : status.nodes.includes(node) && !status.stale ? "follower" : "–",
      element("code", node.address),
      node.leader && status.can_operate && status.nodes.length > 1
        && element("button", { "data-leader": node.name }, t("Step down", "切换 leader")),
    ]));
}

function drawHistory(list) {
  function item(entry) {
    // A term's summary has no subject: "took the lease".
    const isTerm = list === "terms" && !entry.client;
    const title = isTerm ? `${entry.node} ${entry.summary}` : entry.client ? entry.summary : sentence(entry.summary);
    const details = [entry.appid && label(entry), !isTerm && t("node ", "节点 ") + entry.node, entry.reason];
    return element(entry.outcome === "failed" ? "li.bad" : "li", element("time", clock(new Date(entry.at_ms))),
      element("div", title, element("small", details.filter(Boolean).join(" · "))));
  }
  const entries = history?.[list].slice(0, 10).map(item);
  fill(`#${list}`, entries?.length ? entries
    : element("li", element("small", history ? t("Nothing yet.", "暂无记录。") : t("Not available right now.", "暂时无法读取。"))));
}

function draw() {
  drawConcerns();
  if (!status) return;
  Object.assign($("main"), { hidden: false, className: failure ? "outdated" : "" });
  fill("#cluster", badge("", status.cluster ?? t("single node", "单节点")));
  fill("#updated", t("Node ", "节点 "), status.node.name, t(" · updated ", " · 更新于 "), clock(updatedAt));
  drawTiles();
  drawApps();
  drawNodes();
  ["rotations", "terms"].forEach(drawHistory);
}

// Gets, or posts if there is a body. An error has a `status` if its message is fit to show.
async function request(path, body) {
  const abort = new AbortController();
  setTimeout(() => abort.abort(), body ? 15000 : 5000);
  // A plain relative URL would inherit credentials from the address bar, which fetch refuses.
  const response = await fetch(new URL(path, location.origin + location.pathname), {
    method: body ? "POST" : "GET", body: JSON.stringify(body), signal: abort.signal,
    headers: { "Accept-Language": t("en", "zh"), "Content-Type": "application/json" },
  });
  const isBlocked = body && [403, 404].includes(response.status) && !response.headers.has("X-Wxkeeper-Node");
  const answer = !isBlocked ? await response.json() : { errmsg: t(
    "The load balancer blocks /operate. Open this page at the leader's own address.",
    "负载均衡屏蔽了 /operate，请直接用 leader 节点的地址打开本页。") };
  if (!response.ok) throw Object.assign(new Error(answer.errmsg), { status: response.status });
  return answer;
}

function countReads({ node: { name, uptime_seconds: uptime }, counters: { reads } }) {
  const at = Date.now(), last = readRates.get(name);
  if (!last || reads < last.reads) readRates.set(name, { name, at, reads, rate: reads / (uptime + 1) });
  else if (at - last.at > 1000) Object.assign(last, { at, reads, rate: (reads - last.reads) * 1000 / (at - last.at) });
}

async function poll() {
  clearTimeout(timer);
  const id = ++lastPoll;
  const query = new URLSearchParams({ search: $("#search").value.trim(), sort: $("#sort").value, page, limit: 25 });
  const answer = await request(`status?${query}`).catch(error => error);
  if (id !== lastPoll) return;
  failure = answer instanceof Error ? answer : null;
  // After a 401 every further request would open the browser's sign-in box.
  if (failure?.status !== 401) timer = setTimeout(poll, POLL_MS);
  if (failure) return draw();
  [status, updatedAt] = [answer, new Date()];
  countReads(status);
  draw();
  // The history comes from Redis, which may hang; the status must not wait for it.
  history = await request(`history?limit=${HISTORY_LIMIT}`).catch(() => null);
  draw();
}

// Asks before an operator's order, then shows what came of it.
function confirmOrder(verb, question, effect, order) {
  const show = (textContent, className = "") => Object.assign($("#detail"), { textContent, className });
  fill("#question", question);
  fill("#close", t("Cancel", "取消"));
  show(effect);
  Object.assign($("#confirm"), { textContent: verb, hidden: false }).onclick = async () => {
    $("#confirm").hidden = true;
    fill("#close", t("Close", "关闭"));
    show(t("Working…", "正在执行…"));
    const outcome = await order().then(text => [text, "well"], error => [error.status ? sentence(error.message)
      : t("No answer. Check the history before you try again.", "没有收到响应，请先查看记录再重试。"), "bad"]);
    if ($("#question").textContent === question) show(...outcome);
    poll();
  };
  $("dialog").showModal();
}

async function refresh(appid) {
  const answer = await request("operate/refresh", { appid });
  const left = duration(answer.expires_in);
  if (!answer.refreshed) {
    return t(`WeChat returned the same token. It is valid for ${left}.`, `微信返回的仍是原来的 token，有效期还剩 ${left}。`);
  }
  return t(`Done. The token is valid for ${left}.`, `已完成，token 有效期还剩 ${left}。`);
}

async function stepDown() {
  const { leader } = await request("operate/step-down", {});
  return t(`Done. The new leader is ${leader}.`, `已切换，新的 leader 是 ${leader}。`);
}

function translate() {
  document.documentElement.lang = t("en", "zh-CN");
  for (const node of document.querySelectorAll("[data-zh]")) {
    node.textContent = t(node.dataset.en ??= node.textContent, node.dataset.zh);
  }
  $("#search").placeholder = $("#search").ariaLabel = t("Name, appid or errcode", "名称、appid 或 errcode");
  $("#sort").ariaLabel = t("Sort", "排序");
  poll();
}

function showPage(number) {
  page = number;
  poll();
}

document.oninput = () => showPage(1);
document.onclick = ({ target: { textContent: verb, dataset: { appid, name, leader, page } } }) => {
  if (page) showPage(page);
  if (appid) confirmOrder(verb, t(`Fetch a new token for ${name}?`, `为 ${name} 重新获取 token？`), t(
    "This counts against WeChat's daily quota. The current token, if any, may stop working within five minutes.",
    "此操作会占用微信的每日调用额度，原有 token 可能在 5 分钟内失效。"), () => refresh(appid));
  if (leader) confirmOrder(verb, t(`Make ${leader} step down?`, `将 leader 从 ${leader} 切换到其他节点？`),
    t("Another node takes over. Callers keep getting tokens.", "其他节点会立即接管，不影响业务获取 token。"), stepDown);
};
$("#language").onclick = () => {
  isChinese = !isChinese;
  localStorage.language = t("en", "zh");
  translate();
};
translate();
