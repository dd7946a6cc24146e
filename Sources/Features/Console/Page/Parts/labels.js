// Labels and links that several views share.

import { element } from "./dom.js";
import { t } from "./language.js";
import { href } from "./route.js";
import { appNames } from "./status.js";
import { link } from "./widgets.js";

/** The app that a token or ticket belongs to. A ticket is listed as APPID#TYPE. */
export function ownerOf(credentialID) {
  return credentialID.split("#")[0];
}

export function appLabel(app) {
  return app.name ? `${app.name} (${app.appid})` : app.appid;
}

export function appLink(appid) {
  if (!appid) return "–";
  return element("a", { href: href("apps", appid), title: appid }, appNames.get(appid) ?? appid);
}

export function clientLink(id) {
  return id ? link(href("clients", id), id) : "–";
}

export function appKinds() {
  return {
    "official-account": t("Official Account", "公众号"),
    "mini-program": t("Mini Program", "小程序"),
    wecom: t("WeCom", "企业微信"),
  };
}

/** WeChat has daily quotas, and less serious rate limits per minute or hour. */
export function quotaState(problem) {
  return problem.level === "critical" ? t("Quota used up", "额度已用完") : t("Rate limited", "频率超限");
}
