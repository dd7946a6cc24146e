// Shows a new key once, with code snippets that use it. They follow docs/reference/gateway.md and
// docs/guides/sdk.md.

import { closeButton, dialog, pendingNotice, showDialog } from "../Parts/dialog.js";
import { element } from "../Parts/dom.js";
import { ownerOf } from "../Parts/labels.js";
import { t } from "../Parts/language.js";
import { BASE_URL } from "../Parts/requests.js";
import { status } from "../Parts/status.js";
import { copyable, small } from "../Parts/widgets.js";

export function showNewKey(title, client) {
  const snippets = snippetsFor(client);
  const example = element("div");
  const choice = element("select", { id: "snippet-type" }, snippets.map(snippet => element("option", snippet.name)));
  function showSnippet() {
    const { lines, note } = snippets[choice.selectedIndex];
    example.replaceChildren(copyable("snippet", lines.join("\n")), small(note));
  }
  choice.onchange = showSnippet;
  if (snippets.length > 0) showSnippet();

  const label = element("label", { for: "snippet-type" }, t("Paste into your program", "粘贴到程序里"));
  showDialog(
    title,
    element("p", t("Copy the key now. It will not be shown again.", "请立即复制并妥善保存，密钥只显示这一次。")),
    copyable("new-key", client.key),
    pendingNotice(client),
    snippets.length > 0 && element("div.snippets", element("div.card-header", label, choice), example),
    element("div.actions", closeButton(t("I have saved the key", "我已保存"), "primary")),
  );
  dialog.querySelector(".copyable button").focus();
}

/** The snippets, as `{ name, lines, note }`, that work with the client's permissions. */
function snippetsFor(client) {
  const can = permission => client.can.includes(permission) || client.can.includes("admin");
  const appid = exampleAppID(client);
  const { kind, type } = status.apps.find(app => app.appid === appid) ?? {};
  const setup = { url: BASE_URL.slice(0, -1), key: client.key, appid, kind };
  const isWeCom = kind === "wecom";
  const hasToken = type !== "none";

  const snippets = [];
  if (hasToken && can("call")) {
    snippets.push(gatewayCurl(setup, client), ...(isWeCom ? weComGatewaySnippets(setup) : gatewaySnippets(setup)));
  }
  if (hasToken && can("read")) snippets.push(tokenCurl(setup));
  if (hasToken && can("read") && can("refresh")) snippets.push(...hookSnippets(setup));
  if (can("login") && !isWeCom) snippets.push(loginCurl(setup));
  if (can("observe")) snippets.push(commandSnippet(setup));
  return snippets;
}

function exampleAppID(client) {
  if (client.apps === "none") return "APPID";
  if (client.apps !== "all") return client.apps[0] ?? "APPID";
  const appids = new Set(status.apps.map(app => ownerOf(app.appid)));
  return appids.size === 1 ? [...appids][0] : "APPID";
}

function curl({ url, key }, path) {
  return [`curl -H 'Authorization: Bearer ${key}' \\`, `  '${url}${path}'`];
}

function gatewayCurl(setup, client) {
  const path = client.calls ? `${client.calls[0]}…` : "/cgi-bin/get_api_domain_ip";
  return {
    name: t("curl: call WeChat", "curl：调用微信接口"),
    lines: curl(setup, `${path}?from_appid=${setup.appid}`),
    note: t("Paths and responses match WeChat's. Omit access_token.", "路径和响应与微信一致，不用传 access_token。"),
  };
}

function tokenCurl(setup) {
  return {
    name: t("curl: get the token", "curl：获取 token"),
    lines: curl(setup, `/token?appid=${setup.appid}`),
    note: t("Request the token each time, or cache it for up to a minute.", "可以每次使用前获取；如需缓存，请勿超过一分钟。"),
  };
}

function loginCurl({ url, key, appid, kind }) {
  const isMiniProgram = kind !== "official-account";
  const call = isMiniProgram ? "/sns/jscode2session?js_code=CODE" : "/sns/oauth2/access_token?code=CODE";
  return {
    name: t("curl: log a user in", "curl：用户登录"),
    lines: [`curl '${url}${call}&grant_type=authorization_code&appid=${appid}&secret=${key}'`],
    note: t("Use the key in place of the AppSecret.", "用这个密钥代替 AppSecret。"),
  };
}

function commandSnippet({ url, key }) {
  return {
    name: t("The wxkeeper command", "wxkeeper 命令行"),
    lines: [`export WXKEEPER_URL=${url}`, `export WXKEEPER_KEY=${key}`, "wxkeeper status"],
    note: t("You can also log in to the console with this key.", "这个密钥也可以登录控制台。"),
  };
}

function gatewaySnippet(sdk, lines, caveat = "") {
  const note = t(
    `Use the key in place of the AppSecret. Clear the SDK's token cache once. ${caveat}`,
    `用这个密钥代替 AppSecret，并清空一次 SDK 的 token 缓存。${caveat}`,
  );
  return { name: t(`${sdk}, through the gateway`, `${sdk}：走网关`), lines, note };
}

function wechatpySnippet({ url, key }, module, id) {
  return gatewaySnippet("wechatpy", [
    `from ${module} import WeChatClient`,
    "from gateway_wechatpy import via_gateway",
    "",
    `client = via_gateway("${url}", WeChatClient("${id}", "${key}"))`,
  ], t("Copy docs/examples/gateway_wechatpy.py.", "需要复制 docs/examples/gateway_wechatpy.py。"));
}

function easyWeChatSnippet({ url, key }, idSetting) {
  return gatewaySnippet("EasyWeChat 6", [
    `${idSetting},`,
    `'secret' => '${key}',`,
    `'http' => ['base_uri' => '${url}/'],`,
  ], t("Do not enable its stable token option.", "不要开启 stable token。"));
}

function gatewaySnippets(setup) {
  const { url, key, appid, kind } = setup;
  const wxJava = kind === "mini-program"
    ? [`config.setAppid("${appid}");`, `config.setSecret("${key}");`, `config.setApiHostUrl("${url}");`]
    : [`wx.mp.app-id=${appid}`, `wx.mp.secret=${key}`, `wx.mp.hosts.api-host=${url}`];
  const silenceper = [
    `config.AppID = "${appid}"`,
    `config.AppSecret = "${key}"`,
    "util.SetURIModifier(func(uri string) string {",
    `\treturn strings.Replace(uri, "https://api.weixin.qq.com", "${url}", 1)`,
    "})",
  ];
  return [
    gatewaySnippet("WxJava", wxJava),
    easyWeChatSnippet(setup, `'app_id' => '${appid}'`),
    wechatpySnippet(setup, "wechatpy", appid),
    gatewaySnippet("silenceper/wechat", silenceper),
  ];
}

function weComGatewaySnippets(setup) {
  const { url, key } = setup;
  const wxJava = ['config.setCorpId("CORPID");', `config.setCorpSecret("${key}");`, `config.setBaseApiUrl("${url}");`];
  return [
    gatewaySnippet("WxJava", wxJava),
    easyWeChatSnippet(setup, "'corp_id' => 'CORPID'"),
    wechatpySnippet(setup, "wechatpy.enterprise", "CORPID"),
  ];
}

function hookSnippets({ url, key, appid }) {
  const values = `"${url}", "${key}", "${appid}"`;
  const goFields = `URL: "${url}", Key: "${key}", AppID: "${appid}"`;
  const python = ["from keeper import Keeper", "", `keeper = Keeper(${values})`, "token = keeper.token()"];
  return [
    hookSnippet("PHP", "Keeper.php", [`$keeper = new Keeper(${values});`, "$token = $keeper->token();"]),
    hookSnippet("Java", "Keeper.java", [`Keeper keeper = new Keeper(${values});`, "String token = keeper.token();"]),
    hookSnippet("Go", "keeper.go", [`client := &keeper.Client{${goFields}}`, "token, err := client.Token(ctx)"]),
    hookSnippet("Python", "keeper.py", python),
    hookSnippet("Node.js", "keeper.js", [`const keeper = new Keeper(${values})`, "const token = await keeper.token()"]),
  ];
}

function hookSnippet(language, file, lines) {
  const note = t(
    `Copy the class from docs/examples/${file}. docs/guides/sdk.md shows how to hook it into each SDK.`,
    `需要复制 docs/examples/${file}。接入各 SDK 的方法见 docs/zh/guides/sdk.md。`,
  );
  return { name: t(`${language}: get the token`, `${language}：获取 token`), lines, note };
}
