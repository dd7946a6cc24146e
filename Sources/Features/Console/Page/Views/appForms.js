// Adding and removing an app, changing its secret, and forcing a refresh.

import {
  addEntry, adminPath, choiceField, requiredName, showField, showForm, showOutcome, textField,
} from "../Parts/dialog.js";
import { element } from "../Parts/dom.js";
import { formatDuration } from "../Parts/format.js";
import { appKinds, appLabel } from "../Parts/labels.js";
import { t } from "../Parts/language.js";
import { canOperate } from "../Parts/permissions.js";
import { request } from "../Parts/requests.js";
import { href } from "../Parts/route.js";
import { button } from "../Parts/widgets.js";

function secretField(label) {
  const hint = t(
    "Verified with WeChat before it is saved, without affecting existing tokens. It will not be shown again.",
    "保存前会先向微信校验，不影响现有 token；保存后不再显示。",
  );
  // Without "new-password", a password manager would fill in the console's login key.
  return textField("secret", label, hint, { type: "password", autocomplete: "new-password" });
}

export function showAddApp() {
  const tokenTypes = [
    ["stable", t("Stable", "稳定版"), t("Recommended", "推荐")],
    ["classic", t("Classic", "普通版"), t("Invalidates other programs' tokens", "会顶掉其他程序获取的 token")],
  ];
  const tickets = ["jsapi", "wx_card", "agent_config"].map(name => [name, name]);
  showForm({
    title: t("Add an app", "添加应用"),
    submitLabel: t("Add app", "添加"),
    content: [
      choiceField("radio", "kind", t("Kind", "类型"), Object.entries(appKinds()), ["official-account"]),
      textField("appid", "AppID", t("For WeCom, any name you choose.", "企业微信应用可填写自定义名称。")),
      textField("corpid", t("Corp ID", "企业 ID")),
      secretField("AppSecret"),
      textField("name", t("Name (optional)", "名称（选填）"), t("Shown here and in alarms.", "显示在控制台和告警里。")),
      choiceField("radio", "api", t("Token type", "token 类型"), tokenTypes, ["stable"]),
      choiceField("checkbox", "tickets", t("Tickets to manage", "同时维护的 ticket"), tickets, []),
    ],
    onChange: updateAppFields,
    submit: addApp,
  });
}

function updateAppFields(form) {
  const isWeCom = form.elements.kind.value === "wecom";
  showField(form, "corpid", isWeCom);
  showField(form, "api", !isWeCom);
  form.querySelector("[value=wx_card]").disabled = isWeCom;
  form.querySelector("[value=agent_config]").disabled = !isWeCom;
}

async function addApp(values, isForced) {
  const appid = requiredName(values, "appid");
  const body = {
    kind: values.get("kind"),
    secret: values.get("secret").trim() || undefined,
    name: values.get("name").trim() || undefined,
    tickets: values.getAll("tickets"),
  };
  if (body.kind === "wecom") {
    body.corpid = values.get("corpid").trim() || undefined;
  } else {
    body.api = values.get("api");
  }
  const app = await addEntry(adminPath("apps", appid, isForced), "appid", body);
  location.hash = href("apps", appid);
  showOutcome(t(`Added ${appLabel(app)}`, `已添加 ${appLabel(app)}`), t(
    "Clients with access to all apps can use it now. To grant other clients access, go to Clients.",
    "可访问全部应用的客户端现在就能使用；其他客户端请到“客户端”页面授权。",
  ), app.pending);
}

export function showChangeSecret(app) {
  async function submit(values, isForced) {
    const body = { secret: values.get("secret").trim() };
    const { pending } = await request("PUT", adminPath("apps", app.appid, isForced), body, { "If-Match": "*" });
    const text = t("Your programs need no changes.", "业务程序不需要任何改动。");
    showOutcome(t("Secret changed", "AppSecret 已更换"), text, pending);
  }
  showForm({
    title: t(`Change the secret of ${appLabel(app)}`, `更换 ${appLabel(app)} 的 AppSecret`),
    submitLabel: t("Change secret", "更换"),
    content: secretField(t("New AppSecret", "新的 AppSecret")),
    submit,
  });
}

export function showRemoveApp(app) {
  async function submit(values, isForced) {
    const { pending } = await request("DELETE", adminPath("apps", app.appid, isForced));
    location.hash = href("apps");
    const text = t("Its token is no longer served or refreshed.", "已停止提供和刷新该应用的 token。");
    showOutcome(t(`Removed ${appLabel(app)}`, `已删除 ${appLabel(app)}`), text, pending);
  }
  showForm({
    title: t(`Remove ${appLabel(app)}?`, `删除 ${appLabel(app)}？`),
    submitLabel: t("Remove", "删除"),
    isDangerous: true,
    content: element("p", t(
      "Programs that use this app will fail immediately. To add it again, you will need its AppSecret.",
      "使用该应用的程序会立即报错。重新添加时需要再次填写 AppSecret。",
    )),
    submit,
  });
}

export function refreshButton(credential) {
  if (!canOperate() || credential.type === "ticket") return null;
  const submitLabel = credential.error ? t("Retry now", "立即重试") : t("Force a refresh", "强制刷新");
  return button(submitLabel, () => showRefresh(credential, submitLabel));
}

function showRefresh(app, submitLabel) {
  async function submit() {
    const result = await request("POST", "operate/refresh", { appid: app.appid });
    const left = formatDuration(result.expires_in);
    const title = result.refreshed
      ? t("Token refreshed", "token 已刷新")
      : t("WeChat returned the same token", "微信返回的仍是原来的 token");
    showOutcome(title, t(`It is valid for ${left}.`, `有效期还剩 ${left}。`));
  }
  showForm({
    title: t(`Fetch a new token for ${appLabel(app)}?`, `为 ${appLabel(app)} 重新获取 token？`),
    submitLabel,
    content: element("p", t(
      "This counts against WeChat's daily quota. The current token, if any, may stop working within five minutes.",
      "此操作会占用微信的每日调用额度，原有 token 可能在 5 分钟内失效。",
    )),
    submit,
  });
}
