// The banner above every view, which lists current problems and how to fix them.

import { element } from "../Parts/dom.js";
import { formatDuration, formatList, formatMessage } from "../Parts/format.js";
import { appLabel, ownerOf } from "../Parts/labels.js";
import { t } from "../Parts/language.js";
import { canEdit } from "../Parts/permissions.js";
import { render } from "../Parts/render.js";
import { callsHref, href } from "../Parts/route.js";
import { status, statusError, statusUpdatedAt } from "../Parts/status.js";
import { button, icon, link, outdatedNote } from "../Parts/widgets.js";
import { refreshButton, showChangeSecret } from "../Views/appForms.js";
import { subscribersLink } from "../Views/callbacks.js";

const TRAFFIC_PROBLEMS = ["quota-exceeded", "requests-failing"];
const INVALID_SECRET_ERRCODE = 40125;
/** For token fetches only. In other calls, 40001 is about the token. */
const WRONG_SECRET_ERRCODES = [40001, INVALID_SECRET_ERRCODE];

let isExpanded = false;

// A link in the banner leads to a view, which the expanded banner would push off the screen.
addEventListener("hashchange", () => {
  isExpanded = false;
});

/** Returns at least one problem, most serious first. */
export function currentProblems() {
  if (statusError) return [connectionProblem()];
  if (status.problems.length > 0) return status.problems;
  return [{ level: status.level, summary: status.summary }];
}

function connectionProblem() {
  if (statusError.body.isBlocked) return { level: "critical", summary: statusError.message };
  const unreachable = t(`Cannot connect to ${location.host}`, `无法连接 ${location.host}`);
  const advice = t(
    "Check your network and run `systemctl status wxkeeper` on the node, or open another node. Reconnecting…",
    "请检查网络，并在节点上执行 `systemctl status wxkeeper`，或改用其他节点的地址。控制台会自动重连。",
  );
  return { level: "critical", summary: statusError.status ? statusError.message : unreachable, advice };
}

/** Renders every problem in full. Until the user expands it, the style sheet shows only as much as fits the screen. */
export function banner() {
  const problems = currentProblems();
  const isCollapsible = Boolean(status) && problems[0].level !== "healthy";
  return element(
    isCollapsible && !isExpanded ? "section.collapsed" : "section",
    { id: "problems", "aria-label": t("Health", "运行状况") },
    problems.map(problemCard),
    isCollapsible && expandButton(problems),
  );
}

function problemCard(problem, index) {
  const isFirst = index === 0;
  const headline = element("h2", { "aria-live": isFirst && "polite" }, formatMessage(problem.summary));
  const note = isFirst && !problem.app_count && tokenSummary();
  const apps = problem.app_count > 0 && element("p.brief", formatList(problem.apps.map(appLabel)));
  const details = element("div.details", note && element("p", note), problemDetails(problem));
  // A screen reader announces a new first problem only if its element stays the same.
  const key = isFirst ? "first" : `${problem.code} ${problem.subject} ${problem.errcode} ${problem.apps[0]?.appid}`;
  return element(`article.${problem.level}`, { key }, headline, apps, details);
}

function expandButton(problems) {
  function onclick() {
    isExpanded = !isExpanded;
    render();
    scrollTo(0, 0);
  }
  const count = problems.length;
  const expandLabel = count > 1
    ? t(`Show all ${count} problems and what to do`, `查看全部 ${count} 个问题和处理方法`)
    : t("Show details and what to do", "查看详情和处理方法");
  const attributes = { type: "button", onclick, "aria-expanded": String(isExpanded) };
  const arrow = icon(isExpanded ? "M4 10l4-4l4 4" : "M4 6l4 4l4-4");
  return element(`button.${problems[0].level}`, attributes, isExpanded ? t("Show less", "收起") : expandLabel, arrow);
}

function tokenSummary() {
  if (statusError) return status && outdatedNote(statusUpdatedAt);
  const hasEveryToken = status.ready && status.counters.seconds_left > 0;
  return hasEveryToken && t("All tokens are valid.", "所有 token 均有效。");
}

function problemDetails(problem) {
  const { apps = [], app_count: count = 0, advice } = problem;
  const unlisted = count - apps.length;
  return [
    apps.map(app => affectedApp(app, problem)),
    unlisted > 0 && element("p", link(href("apps"), t(`…and ${unlisted} more.`, `另有 ${unlisted} 个应用。`))),
    subscribersLink(problem),
    advice && element("p.advice", element("b", t("What to do", "处理方法")), formatMessage(advice)),
  ];
}

function affectedApp(app, problem) {
  const name = link(href("apps", ownerOf(app.appid)), element("b", appLabel(app)));
  if (TRAFFIC_PROBLEMS.includes(problem.code)) {
    const actions = element("span.actions", secretButton(app, problem), trafficLinks(app));
    return element("p.affected", { key: app.appid }, name, actions);
  }
  const wait = formatDuration(app.next_attempt_seconds);
  const willRetry = app.error && app.next_attempt_seconds > 0;
  return element(
    "p.affected",
    { key: app.appid },
    name,
    element("span", impact(app, problem.code)),
    willRetry && element("span", t(`Next attempt in ${wait}.`, `${wait}后自动重试。`)),
    secretButton(app, problem),
    app.error && refreshButton(app),
  );
}

function secretButton(app, problem) {
  const hasFailedFetch = app.type !== "ticket" && WRONG_SECRET_ERRCODES.includes(app.error?.errcode);
  const isSecretRejected = hasFailedFetch || problem.errcode === INVALID_SECRET_ERRCODE;
  const isOffered = isSecretRejected && app.source === "api" && canEdit();
  return isOffered && button(t("Change secret", "更换 AppSecret"), () => showChangeSecret(app));
}

function trafficLinks({ appid }) {
  const calls = callsHref({ appid, failed: true });
  return [
    element("a.button", { href: href("apps", appid) }, t("Usage by client", "查看各客户端用量")),
    element("a.button", { href: calls }, t("Failed calls", "查看失败的调用")),
  ];
}

function impact(app, problemCode) {
  const noun = app.type === "ticket" ? "ticket" : "token";
  const left = formatDuration(app.seconds_left);
  if (app.state === "missing") {
    return t(`has no ${noun}, so its callers are failing.`, `没有可用的 ${noun}，业务已受影响。`);
  }
  if (problemCode === "address-rejected") {
    return t("cannot call WeChat through that node.", "经该节点转发的请求被微信拒绝。");
  }
  if (app.state === "failing" || problemCode === "classic-expiring") {
    return t(`has a ${noun} that expires in ${left}.`, `当前 ${noun} 还剩 ${left}。`);
  }
  if (problemCode === "external-rotation" && app.state === "healthy") {
    return t("has a new token, but this can happen again.", "已重新获取 token，但随时可能再被顶掉。");
  }
  return null;
}
