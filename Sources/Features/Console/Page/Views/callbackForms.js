// An app's callback settings, and the forms for its keys and subscribers.

import { adminPath, choiceField, parseList, showField, showForm, showOutcome, textField } from "../Parts/dialog.js";
import { element } from "../Parts/dom.js";
import { appLabel } from "../Parts/labels.js";
import { t } from "../Parts/language.js";
import { canEdit } from "../Parts/permissions.js";
import { request } from "../Parts/requests.js";
import { href } from "../Parts/route.js";
import { button, card, code, descriptionList, empty, table } from "../Parts/widgets.js";
import { subscriberCell } from "./callbacks.js";

export function callbackCard(app) {
  const isEditable = app.source === "api" && canEdit();
  const controls = element(
    "div.actions",
    app.callback && element("a.button", { href: href("callbacks") }, t("View backlog", "查看积压")),
    isEditable && button(t("Set keys", "设置密钥"), () => showSetCallback(app)),
    isEditable && app.callback && button(t("Add subscriber", "添加订阅方"), () => showAddSubscriber(app)),
  );
  if (!app.callback) {
    return card("callback", t("Callback", "回调"), controls, empty(t("No callback is configured.", "未配置回调。")));
  }

  const { mode, subscribers } = app.callback;
  const settings = descriptionList(
    [t("Callback path", "回调路径"), code(`/callback/${app.appid}`)],
    [t("Mode", "加密方式"), mode === "plain" ? t("Plain", "明文模式") : t("Safe", "安全模式")],
  );
  const removeButton = row => button(t("Unsubscribe", "取消订阅"), () => showRemoveSubscriber(app, row.id), "risky");
  const list = subscribers.length > 0 && table(subscribers, row => row.id, [
    { title: t("Subscriber", "订阅方"), cell: subscriberCell, style: "wide" },
    { cell: row => isEditable && removeButton(row), style: "figure" },
  ]);
  return card("callback", t("Callback", "回调"), controls, settings, list);
}

function callbackKeyFields(hint) {
  const secret = { type: "password", autocomplete: "new-password" };
  return [textField("token", "Token", hint, secret), textField("aes-key", "EncodingAESKey", hint, secret)];
}

/** WeCom has no plain mode. */
function modeField(app, choices, chosen) {
  return app.kind !== "wecom" && choiceField("radio", "mode", t("Mode", "加密方式"), choices, [chosen]);
}

function isPlainChosen(form) {
  return form.elements.mode?.value === "plain";
}

/** The fields that were filled in. */
function filledFields(values, ...names) {
  return Object.fromEntries(names.map(name => [name, values.get(name).trim()]).filter(([, text]) => text));
}

/** Updates the app's `callback`. Fails if the app has changed since it was loaded. */
async function putCallback(app, callback, title) {
  try {
    const { pending } = await request("PUT", adminPath("apps", app.appid), { callback }, { "If-Match": app.version });
    showOutcome(title, t("This takes effect with the next push.", "从下一条推送开始生效。"), pending);
  } catch (error) {
    // Form fields are named after the last component of the key.
    for (const problem of error.body?.problems ?? []) {
      problem.key = problem.key?.replace(/^callback\.(subscribers\[\d+\]\.)?/, "");
    }
    throw error;
  }
}

function showSetCallback(app) {
  const modes = [
    ["safe", t("Safe or compatible", "安全模式或兼容模式")],
    ["plain", t("Plain", "明文模式"), t("Its signature does not cover the message", "签名不覆盖消息内容，不安全")],
  ];

  function submit(values) {
    const keys = filledFields(values, "token", "aes-key");
    const mode = values.get("mode") === "plain" ? { mode: "plain", "aes-key": null } : { mode: null };
    return putCallback(app, { ...keys, ...mode }, t("Keys saved", "密钥已保存"));
  }
  showForm({
    title: t(`Callback keys for ${appLabel(app)}`, `${appLabel(app)} 的回调密钥`),
    submitLabel: t("Save", "保存"),
    content: [
      callbackKeyFields(t("Copy it from WeChat's console. It will not be shown again.", "与微信后台一致，保存后不再显示。")),
      modeField(app, modes, app.callback?.mode ?? "safe"),
    ],
    onChange: form => showField(form, "aes-key", !isPlainChosen(form)),
    submit,
  });
}

function showAddSubscriber(app) {
  const ids = app.callback.subscribers.map(subscriber => subscriber.id);
  const urlHint = t("Use an IP address, such as http://10.0.0.21/wechat", "请用 IP 地址，如 http://10.0.0.21/wechat");
  const deliveries = [["url", t("Push to a URL", "推送到 URL")], ["client", t("Pull", "主动拉取")]];
  const replies = [
    ["false", t("No", "不回复")],
    ["true", t("Yes", "回复"), t("On timeout, WeChat gets “success”", "超时则向微信返回 success")],
    ["only", t("Reply only", "仅透传回复"), t("Forwards every attempt without queuing", "不排队，每次重试都转发")],
  ];
  const modes = [
    ["safe", t("Safe", "安全模式")],
    ["plain", t("Plain", "明文模式"), t("For a program that does not decrypt", "适用于不解密消息的程序")],
  ];

  function onChange(form) {
    const hasURL = form.elements.delivery.value === "url";
    showField(form, "url", hasURL);
    showField(form, "replies", hasURL);
    showField(form, "client", !hasURL);
    showField(form, "aes-key", !isPlainChosen(form));
  }
  function submit(values) {
    const destination = values.get("delivery") === "url" ? ["url", "replies"] : ["client"];
    const keys = values.get("mode") === "plain" ? ["token"] : ["token", "aes-key"];
    const subscriber = filledFields(values, "id", ...keys, ...destination);
    // A subscriber inherits its app's `mode` by default, so set it explicitly if either uses plain mode.
    if ([values.get("mode"), app.callback.mode].includes("plain")) subscriber.mode = values.get("mode");
    // Send null explicitly. Otherwise an existing subscriber with the same name and destination keeps its secrets.
    subscriber.token ??= null;
    subscriber.types = parseList(values.get("types")) ?? undefined;
    const others = ids.filter(id => id !== subscriber.id);
    return putCallback(app, { subscribers: [...others, subscriber] }, t("Subscriber added", "订阅方已添加"));
  }
  showForm({
    title: t(`Add a subscriber to ${appLabel(app)}`, `为 ${appLabel(app)} 添加订阅方`),
    submitLabel: t("Add subscriber", "添加"),
    content: [
      textField("id", t("Name", "名称"), t("This replaces a subscriber of the same name.", "同名的订阅方会被替换。")),
      choiceField("radio", "delivery", t("Delivery", "接收方式"), deliveries, ["url"]),
      textField("url", "URL", urlHint),
      choiceField("radio", "replies", t("Replies to WeChat", "是否回复微信"), replies, ["false"]),
      textField("client", t("Client", "客户端"), t("It needs the listen permission.", "需要有 listen 权限。")),
      textField("types", t("Types (optional)", "类型（选填）"), t("Such as text, subscribe", "如 text、subscribe")),
      callbackKeyFields(t("Only if the program's differs from the app's.", "选填。填写程序中配置的值，留空则沿用应用的配置。")),
      modeField(app, modes, app.callback.mode),
    ],
    onChange,
    submit,
  });
}

function showRemoveSubscriber(app, id) {
  const others = app.callback.subscribers.map(subscriber => subscriber.id).filter(other => other !== id);
  showForm({
    title: t(`Unsubscribe ${id}?`, `取消 ${id} 的订阅？`),
    submitLabel: t("Unsubscribe", "取消订阅"),
    isDangerous: true,
    content: element("p", t(
      "It will receive no more events. Its backlog is kept for three days, in case you add it again.",
      "该订阅方将不再收到事件。已积压的事件保留三天，重新添加后会继续投递。",
    )),
    submit: () => putCallback(app, { subscribers: others }, t("Subscriber removed", "订阅方已删除")),
  });
}
