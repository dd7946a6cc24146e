// Adding, editing and revoking a client, and rotating its key.

import {
  addEntry, adminPath, choiceField, fieldError, parseList, requiredName, showField, showForm, showOutcome, textField,
} from "../Parts/dialog.js";
import { element } from "../Parts/dom.js";
import { timeAgo } from "../Parts/format.js";
import { ownerOf } from "../Parts/labels.js";
import { t } from "../Parts/language.js";
import { allPermissions } from "../Parts/permissions.js";
import { request } from "../Parts/requests.js";
import { href } from "../Parts/route.js";
import { appNames, status } from "../Parts/status.js";
import { code, notice } from "../Parts/widgets.js";
import { lastUse } from "./keys.js";
import { showNewKey } from "./newKey.js";

const LIMIT_NAMES = ["reads", "reports", "calls"];

export function showAddClient() {
  async function submit(values) {
    const id = requiredName(values, "id");
    const client = await addEntry(adminPath("clients", id), "id", clientSettings(values));
    location.hash = href("clients", id);
    showNewKey(t(`Added ${id}`, `已添加 ${id}`), client);
  }
  const hint = t("One client for each program, such as shop-backend.", "建议每个程序单独建一个，例如 shop-backend。");
  const defaults = { apps: [], can: ["read", "refresh"] };
  showForm({
    title: t("Add a client", "添加客户端"),
    submitLabel: t("Add client", "添加"),
    content: [textField("id", t("Name", "名称"), hint), clientFields(defaults)],
    onChange: updateClientFields,
    submit,
  });
}

export function showEditClient(client) {
  async function submit(values, isForced) {
    const path = adminPath("clients", client.id, isForced);
    const settings = clientSettings(values);
    // The form shows the default limits too. Sending them back would record a spurious change in the history.
    const keepsLimits = LIMIT_NAMES.every(name => settings.limits[name] === (client.limits[name] ?? null));
    if (keepsLimits) delete settings.limits;
    const { pending } = await request("PUT", path, settings, { "If-Match": `"${client.version}"` });
    showOutcome(t(`Saved ${client.id}`, `已保存 ${client.id}`), t("Its key stays the same.", "密钥保持不变。"), pending);
  }
  showForm({
    title: t(`Edit ${client.id}`, `编辑 ${client.id}`),
    submitLabel: t("Save", "保存"),
    content: clientFields(client),
    onChange: updateClientFields,
    submit,
  });
}

function clientFields(client) {
  const scopes = [["some", t("Selected apps", "指定应用")], ["all", t("All current and future apps", "全部应用（含以后添加的）")]];
  const hasAllApps = client.apps === "all";
  return [
    choiceField("checkbox", "can", t("Permissions", "权限"), allPermissions(), client.can),
    choiceField("radio", "scope", t("Apps", "可访问的应用"), scopes, [hasAllApps ? "all" : "some"]),
    appsField(hasAllApps ? [] : client.apps),
    restrictionFields(client),
  ];
}

/** Shows checkboxes if the status lists every app, and a text field otherwise. */
function appsField(chosen) {
  const label = t("Select apps", "选择应用");
  if (status.listing.pages > 1) {
    const hint = t("Enter appids, separated by commas.", "填写 appid，用逗号分隔。");
    return textField("apps", label, hint, { value: chosen.join(", ") });
  }
  const appids = new Set([...status.apps.map(app => ownerOf(app.appid)), ...chosen]);
  const choices = [...appids].sort().map(appid => {
    const name = appNames.get(appid);
    return [appid, name ?? appid, name && appid];
  });
  return choiceField("checkbox", "apps", label, choices, chosen);
}

function restrictionFields({ calls, from, limits = {} }) {
  const limitLabels = {
    reads: t("Reads per node", "单节点读取上限"),
    reports: t("Reports per node", "单节点上报上限"),
    calls: t("Calls per node", "单节点调用上限"),
  };
  const limitFields = LIMIT_NAMES.map(name => {
    return textField(`limits.${name}`, limitLabels[name], null, { value: limits[name], placeholder: "100/s" });
  });
  const pathsHint = t("Prefixes, separated by commas. Leave empty to allow all.", "路径前缀，用逗号分隔；留空表示不限。");
  const fromHint = t("Addresses or networks. Leave empty to allow all.", "IP 或网段，用逗号分隔；留空表示不限。");
  const paths = { value: calls?.join(", "), placeholder: "/cgi-bin/message/" };
  const addresses = { value: from?.join(", "), placeholder: "10.0.0.0/24" };
  return element(
    "details",
    { open: Boolean(calls || from) },
    element("summary", t("Restrict paths, addresses and rates", "限制接口、来源地址和频率")),
    textField("calls", t("Allowed paths", "允许的接口"), pathsHint, paths),
    textField("from", t("Allowed addresses", "允许的来源地址"), fromHint, addresses),
    element("div.field-row", limitFields),
  );
}

function mayCall(permissions) {
  return permissions.includes("call") || permissions.includes("admin");
}

function updateClientFields(form) {
  const values = new FormData(form);
  showField(form, "apps", values.get("scope") === "some");
  showField(form, "calls", mayCall(values.getAll("can")));
}

/** The form as a merge patch, in which null resets a key. */
function clientSettings(values) {
  const can = values.getAll("can");
  const chosenApps = parseList(values.getAll("apps").join(" ")) ?? [];
  const apps = values.get("scope") === "all" ? "all" : chosenApps;
  const needsApp = can.some(permission => ["read", "refresh", "call", "login", "listen"].includes(permission));
  if (needsApp && apps.length === 0) {
    throw fieldError("apps", t("These permissions require at least one app.", "所选权限至少需要一个应用。"));
  }

  const rates = LIMIT_NAMES.map(name => [name, values.get(`limits.${name}`).trim() || null]);
  return {
    can,
    apps,
    calls: mayCall(can) ? parseList(values.get("calls")) : null,
    from: parseList(values.get("from")),
    limits: Object.fromEntries(rates),
  };
}

function ownKeyWarning(client) {
  return client.id === status.client && notice("warning", t(
    "You are logged in as this client. You will be logged out when its key expires or is revoked.",
    "你正以这个客户端的身份登录，密钥失效后会自动退出。",
  ));
}

export function showRotateKey(client) {
  async function submit(values) {
    const result = await request("POST", `${adminPath("clients", client.id)}/rotate`, { grace: values.get("grace") });
    showNewKey(t(`New key for ${client.id}`, `${client.id} 的新密钥`), result);
  }
  const gracePeriods = [
    ["0s", t("Now", "立即失效"), t("If it has leaked", "适用于密钥已泄露")],
    ["1h", t("In an hour", "1 小时后")],
    ["24h", t("In a day", "1 天后")],
    ["168h", t("In a week", "7 天后")],
    ["720h", t("In 30 days", "30 天后")],
  ];
  showForm({
    title: t(`Rotate the key for ${client.id}`, `更换 ${client.id} 的密钥`),
    submitLabel: t("Generate key", "生成新密钥"),
    content: [
      element("p", t(
        "Both keys work until the old one expires. The console shows which programs still use it.",
        "旧密钥失效前，新旧密钥都能使用。控制台会列出仍在使用旧密钥的程序。",
      )),
      choiceField("radio", "grace", t("Old key expires", "旧密钥何时失效"), gracePeriods, ["24h"]),
      ownKeyWarning(client),
    ],
    submit,
  });
}

export function showRevokeClient(client) {
  async function submit(values, isForced) {
    const { pending } = await request("DELETE", adminPath("clients", client.id, isForced));
    location.hash = href("clients");
    const text = client.source === "file"
      ? t("It stays listed until you remove it from the configuration file.", "从配置文件中删除之前，它仍会显示在列表里。")
      : t("Its keys and passes are permanently revoked.", "该客户端的密钥和通行证已永久失效。");
    showOutcome(t(`Revoked ${client.id}`, `已吊销 ${client.id}`), text, pending);
  }
  const use = lastUse(client);
  showForm({
    title: t(`Revoke ${client.id}?`, `吊销 ${client.id}？`),
    submitLabel: t("Revoke", "吊销"),
    isDangerous: true,
    content: [
      element("p", t(
        "All its keys and passes stop working immediately on every node. This cannot be undone.",
        "该客户端的所有密钥和通行证会在全部节点上立即失效，且无法恢复。",
      )),
      use && element("p", t("Last seen: ", "最近活跃："), timeAgo(use.at), " · ", code(use.address)),
      ownKeyWarning(client),
    ],
    submit,
  });
}
