// Adding, editing and removing an app, changing its secret, and forcing a refresh.

import {
  addEntry, adminPath, advancedFields, choiceField, editEntry, listField, listValue, requiredName, secretField,
  secretValue, showChoice, showField, showForm, showOutcome, textField, textValue,
} from "../Parts/dialog.js";
import { element } from "../Parts/dom.js";
import { formatDuration, formatList } from "../Parts/format.js";
import { appKinds, appLabel } from "../Parts/labels.js";
import { t } from "../Parts/language.js";
import { APP_PERMISSIONS, canOperate } from "../Parts/permissions.js";
import { request } from "../Parts/requests.js";
import { href } from "../Parts/route.js";
import { status } from "../Parts/status.js";
import { button, notice } from "../Parts/widgets.js";

function secretHint() {
  return t(
    "Verified with WeChat before it is saved, without affecting existing tokens. It will not be shown again.",
    "保存前会先向微信校验，不影响现有 token；保存后不再显示。",
  );
}

export function showAddApp() {
  async function submit(values, isForced) {
    const appid = requiredName(values, "appid");
    const app = await addEntry(adminPath("apps", appid, isForced), "appid", appSettings(values));
    location.hash = href("apps", appid);
    showOutcome(t(`Added ${appLabel(app)}`, `已添加 ${appLabel(app)}`), t(
      "Go to Clients to add a separate client for this app. Requests that use a key for all apps must name their app.",
      "请到“客户端”页面，为该应用单独添加一个客户端。如果程序的密钥可访问全部应用，请求时必须指定应用。",
    ), app);
  }
  const defaults = { kind: "official-account", api: "stable" };
  showForm({
    title: t("Add an app", "添加应用"),
    submitLabel: t("Add app", "添加"),
    content: appFields(defaults),
    onChange: form => updateAppFields(form, defaults),
    submit,
  });
}

export function showEditApp(app) {
  async function submit(values, isForced) {
    const saved = await editEntry(adminPath("apps", app.appid, isForced), app, appSettings(values));
    const text = t("No restart or reload is needed.", "无需重启或重新加载。");
    showOutcome(t(`Saved ${appLabel(saved)}`, `已保存 ${appLabel(saved)}`), text, saved);
  }
  showForm({
    title: t(`Edit ${appLabel(app)}`, `编辑 ${appLabel(app)}`),
    submitLabel: t("Save", "保存"),
    content: appFields(app),
    onChange: form => updateAppFields(form, app),
    submit,
  });
}

function appFields(app) {
  const isNew = !app.appid;
  const keepSecretHint = t("Leave empty to keep it, unless you change the kind.", "留空表示不修改；修改类型时必须重新填写。");
  const tokenTypes = [
    ["stable", t("Stable", "稳定版"), t("Recommended", "推荐")],
    ["classic", t("Classic", "普通版"), t("Invalidates other programs' tokens", "会顶掉其他程序获取的 token")],
    ["", t("WeCom token", "企业微信 token")],
    ["none", t("None", "不获取"), t("For logins or callbacks only", "仅用于登录或回调")],
  ];
  const tickets = ["jsapi", "wx_card", "agent_config", "sdk"].map(name => [name, name]);
  const nameHint = t("Shown here and in alarms.", "显示在控制台和告警里。");
  return [
    choiceField("radio", "kind", t("Kind", "类型"), Object.entries(appKinds()), [app.kind]),
    isNew && textField("appid", "AppID", t("For WeCom, any name you choose.", "企业微信应用可填写自定义名称。")),
    textField("corpid", t("Corp ID", "企业 ID"), null, { value: app.corpid }),
    textField("name", t("Name (optional)", "名称（选填）"), nameHint, { value: app.name }),
    choiceField("radio", "api", t("Token type", "token 类型"), tokenTypes, [app.api ?? ""]),
    notice("warning", { id: "token-warning", role: "status" }, t(
      "Token reads and gateway calls for this app will fail. Its tickets, JS-SDK domains and mirrors will be removed.",
      "保存后，该应用的 token 读取和网关调用都会失败，ticket、JS 安全域名和 Redis 镜像的配置也会删除。",
    )),
    secretField("secret", "AppSecret", app.has_secret ? keepSecretHint : secretHint()),
    choiceField("checkbox", "tickets", t("Tickets to manage", "同时维护的 ticket"), tickets, app.tickets ?? []),
    advancedAppFields(app),
  ];
}

function advancedAppFields({ "js-domains": domains, "drop-in": dropIn, publish }) {
  const domainsHint = t(
    "The hosts that /jssdk/config signs for, separated by commas. Leave empty to allow all.",
    "/jssdk/config 只为这些域名签名，用逗号分隔；留空表示不限。",
  );
  const acceptSecret = [
    "appsecret",
    t("Accept the AppSecret too", "也接受 AppSecret"),
    t("For programs that do not have a client key yet", "适用于还没有换用客户端密钥的程序"),
  ];
  const deleteSecret = ["yes", t("Delete it", "删除"), t("Logins will stop working", "删除后用户将无法登录")];
  // The app's own mirrors come first, so that saving does not reorder them.
  const presets = new Set([...publish ?? [], "wch", "silenceper", "wechatpy", "wxjava-ma", "wxjava-mp"]);
  const mirrors = [...presets].map(name => [name, name]);
  const mirrorsHint = t(
    "Also writes the unencrypted token to the Redis keys that these programs read.",
    "把明文 token 同时写入这些程序读取的 Redis 键。",
  );
  return advancedFields(
    domains || dropIn || publish,
    listField("js-domains", t("JS-SDK domains", "JS 安全域名"), domainsHint, domains, "m.example.com"),
    choiceField("checkbox", "drop-in", t("Drop-in paths", "兼容接口"), [acceptSecret], [dropIn]),
    choiceField("checkbox", "publish", t("Redis mirrors", "Redis 镜像"), mirrors, publish ?? [], mirrorsHint),
    choiceField("checkbox", "delete-secret", t("Stored AppSecret", "已保存的 AppSecret"), [deleteSecret], []),
  );
}

function updateAppFields(form, app) {
  const { kind, api } = form.elements;
  const isWeCom = kind.value === "wecom";
  showField(form, "corpid", isWeCom);
  showChoice(form, "tickets", "sdk", !isWeCom);
  showChoice(form, "tickets", "agent_config", isWeCom);
  showChoice(form, "api", "stable", !isWeCom);
  showChoice(form, "api", "classic", !isWeCom);
  showChoice(form, "api", "", isWeCom);
  // Changing the kind can hide the selected token type. WeCom's only type has no name.
  const hasSelectedType = new FormData(form).has("api");
  const storedType = app.api ?? "stable";
  if (!hasSelectedType) api.value = isWeCom ? "" : storedType;

  const hasToken = api.value !== "none";
  showField(form, "tickets", hasToken);
  showField(form, "js-domains", hasToken);
  showField(form, "publish", hasToken && !isWeCom && status.cluster);
  showField(form, "delete-secret", !hasToken && app.has_secret);
  const deletesSecret = new FormData(form).has("delete-secret");
  showField(form, "secret", !deletesSecret);
  showField(form, "drop-in", !deletesSecret);
  form.elements.secret.placeholder = hasToken ? "" : t("Needed only for logins", "仅用户登录需要");
  const hadToken = app.appid && app.api !== "none";
  form.querySelector("#token-warning").hidden = hasToken || !hadToken;
}

/** The form as a merge patch, in which null resets a key. The callback has its own forms. */
function appSettings(values) {
  return {
    kind: values.get("kind"),
    corpid: textValue(values, "corpid"),
    name: textValue(values, "name"),
    api: textValue(values, "api"),
    secret: values.has("delete-secret") ? null : secretValue(values, "secret"),
    tickets: listValue(values, "tickets"),
    "js-domains": listValue(values, "js-domains"),
    "drop-in": textValue(values, "drop-in"),
    publish: listValue(values, "publish"),
  };
}

export function showChangeSecret(app) {
  async function submit(values, isForced) {
    const body = { secret: values.get("secret").trim() };
    const receipt = await request("PUT", adminPath("apps", app.appid, isForced), body, { "If-Match": "*" });
    const text = t("Your programs need no changes.", "业务程序不需要任何改动。");
    showOutcome(t("Secret changed", "AppSecret 已更换"), text, receipt);
  }
  showForm({
    title: t(`Change the secret of ${appLabel(app)}`, `更换 ${appLabel(app)} 的 AppSecret`),
    submitLabel: t("Change secret", "更换"),
    content: secretField("secret", t("New AppSecret", "新的 AppSecret"), secretHint()),
    submit,
  });
}

/**
 * Lists the clients and subscribers that depend on an app, as `wxkeeper app remove` does.
 *
 * @param {{ appid: string, callback?: { subscribers: { id: string }[] } }} app
 * @param {{ id: string, apps: string | string[], can: string[] }[]} clients
 */
function dependentsNotice(app, clients) {
  const users = clients.filter(({ apps, can }) => {
    if (Array.isArray(apps)) return apps.includes(app.appid);
    return apps === "all" && can.some(permission => APP_PERMISSIONS.includes(permission));
  });
  const subscribers = app.callback?.subscribers ?? [];
  const clientNames = formatList(users.map(client => client.id));
  const subscriberNames = formatList(subscribers.map(subscriber => subscriber.id));
  const lines = [
    users.length > 0 && element("p", t(`Clients: ${clientNames}`, `客户端：${clientNames}`)),
    subscribers.length > 0 && element("p", t(`Subscribers: ${subscriberNames}`, `订阅方：${subscriberNames}`)),
  ];
  return lines.some(Boolean) && notice("warning", { id: "dependents" }, lines);
}

export async function showRemoveApp(app) {
  const { clients } = await request("GET", "admin/clients").catch(() => ({ clients: [] }));
  async function submit(values, isForced) {
    const receipt = await request("DELETE", adminPath("apps", app.appid, isForced));
    location.hash = href("apps");
    const text = t("Requests for this app are now rejected.", "已停止为该应用提供服务。");
    const listed = receipt.listed_in_file;
    const note = listed.length > 0 && notice("warning", t(
      `These clients in the configuration file still list it: ${listed.join(", ")}. Remove it there too.`,
      `配置文件里的以下客户端仍列有该应用，请一并删除：${listed.join("、")}。`,
    ));
    showOutcome(t(`Removed ${appLabel(app)}`, `已删除 ${appLabel(app)}`), text, receipt, note);
  }
  showForm({
    title: t(`Remove ${appLabel(app)}?`, `删除 ${appLabel(app)}？`),
    submitLabel: t("Remove", "删除"),
    isDangerous: true,
    content: [
      element("p", t(
        "Programs that use this app will fail immediately. If you add it again, you will need its secrets, and must "
          + "give it to its clients again.",
        "使用该应用的程序会立即报错。重新添加时需要再次填写密钥，并重新给客户端授权。",
      )),
      dependentsNotice(app, clients),
    ],
    submit,
  });
}

export function refreshButton(credential) {
  if (!canOperate()) return null;
  if (credential.type === "ticket") return button(t("Fetch again", "重新获取"), () => showTicketRefresh(credential));
  const submitLabel = t("Force a refresh", "强制刷新");
  return button(submitLabel, () => showRefresh(credential, submitLabel));
}

function showTicketRefresh(credential) {
  const [appid, ticket] = credential.appid.split("#");
  async function submit() {
    const result = await request("POST", "operate/refresh", { appid, ticket });
    const title = result.refreshed
      ? t("Ticket refreshed", "ticket 已更新")
      : t("WeChat returned the same ticket", "微信返回的仍是原来的 ticket");
    showOutcome(title, t("Programs get it at their next request.", "程序下次请求时就会拿到这个 ticket。"));
  }
  showForm({
    title: t(`Fetch the ${ticket} ticket again?`, `重新获取 ${ticket} ticket？`),
    submitLabel: t("Fetch again", "重新获取"),
    content: element("p", t("This invalidates neither the ticket nor the token.", "现有的 ticket 和 token 都不会因此失效。")),
    submit,
  });
}

function showRefresh(app, submitLabel) {
  async function submit() {
    const result = await request("POST", "operate/refresh", { appid: app.appid });
    const left = formatDuration(result.expires_in);
    const title = result.refreshed
      ? t("Token refreshed", "token 已刷新")
      : t("WeChat returned the same token", "微信返回的仍是原来的 token");
    showOutcome(title, t(`Programs may use it for ${left}.`, `${left}内可用。`));
  }
  showForm({
    title: t(`Fetch a new token for ${appLabel(app)}?`, `为 ${appLabel(app)} 重新获取 token？`),
    submitLabel,
    content: element("p", t(
      "This counts against WeChat's daily quota. The current token, if any, may stop working within five minutes. "
        + "A refresh also invalidates any stable token that other programs hold, even if wxkeeper has none.",
      "此操作会占用微信的每日调用额度，原有 token 可能在 5 分钟内失效。"
        + "即使 wxkeeper 当前没有 token，刷新也会顶掉其他程序持有的稳定版 token。",
    )),
    submit,
  });
}
