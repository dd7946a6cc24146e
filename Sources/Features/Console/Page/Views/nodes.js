// The nodes, the lease, and the webhook for alarms.

import { showForm, showOutcome } from "../Parts/dialog.js";
import { element } from "../Parts/dom.js";
import { formatDuration, formatList, formatMessage, formatNumber, timeAgo } from "../Parts/format.js";
import { eventList, historyResource } from "../Parts/history.js";
import { t } from "../Parts/language.js";
import { canOperateCluster } from "../Parts/permissions.js";
import { request } from "../Parts/requests.js";
import { status, statusError } from "../Parts/status.js";
import {
  badge, button, card, code, descriptionList, loaded, notice, small, table, viewHeader,
} from "../Parts/widgets.js";

export function nodesView() {
  const canStepDown = canOperateCluster() && Boolean(status.leader) && status.nodes.length > 1;
  const subtitle = t(`As seen by node ${status.node.name}.`, `本页数据来自节点 ${status.node.name}。`);
  const terms = loaded(historyResource(), data => eventList(data.terms, 10));
  return [
    viewHeader(t("Nodes", "节点"), subtitle, canStepDown && button(t("Step down", "切换 leader"), showStepDown)),
    card("nodes", null, null, nodeTable(), status.notes.map(note => element("p.aside", formatMessage(note)))),
    status.secondary_secret && rotationCard(status.secondary_secret),
    element("div.columns", card("terms", t("Leader and node history", "leader 切换和节点记录"), null, terms), alarmsCard()),
  ];
}

/** The overview's first card: each node, whether it gets traffic, and what it cannot reach, then Redis and fetches. */
export function clusterCard() {
  const title = status.cluster ? t("Cluster", "集群") : t("Single node", "单节点");
  const nodes = table(members(), node => node.name, [
    { title: t("Node", "节点"), cell: nodeNameCell, style: "wide" },
    { title: t("Status", "状态"), cell: nodeBadge },
    { title: t("Traffic", "流量"), cell: trafficCell },
    { title: t("Faults", "故障"), cell: node => faultLines(node).map(line => element("div", line)) },
  ]);
  return card("cluster", title, null, nodes, descriptionList(
    status.cluster && ["Redis", redisState()],
    [t("WeChat fetches", "向微信获取"), fetchCounts()],
  ));
}

function redisState() {
  const badges = {
    reachable: badge("healthy", t("Connected", "连接正常")),
    unreachable: badge("critical", t("Unreachable", "无法连接")),
    rejecting: badge("critical", t("Rejecting commands", "拒绝执行命令")),
  };
  const { name } = status.node;
  return [badges[status.redis], small(t(`As seen by node ${name}.`, `节点 ${name} 的检测结果。`))];
}

/** The responding node's own counts. The history covers the whole cluster, but it omits repeated failures. */
function fetchCounts() {
  const { counters, leader, node } = status;
  const isFollower = Boolean(leader) && leader !== node.name;
  // Zeros would read as if the whole cluster had fetched nothing.
  if (counters.fetches_succeeded + counters.fetches_failed === 0) {
    return isFollower
      ? t(`The leader, ${leader}, does the fetching.`, `由 leader 节点 ${leader} 负责获取。`)
      : t(`None by node ${node.name} since it started.`, `节点 ${node.name} 本次启动后还没有获取过。`);
  }

  const succeeded = formatNumber(counters.fetches_succeeded);
  const failed = formatNumber(counters.fetches_failed);
  const uptime = formatDuration(node.uptime_seconds);
  const scope = t(
    `Tokens and tickets fetched by node ${node.name} since it started ${uptime} ago.`,
    `仅统计节点 ${node.name} 本次启动以来（${uptime}）获取 token 和 ticket 的次数。`,
  );
  return [
    t(`${succeeded} succeeded, `, `成功 ${succeeded} 次，`),
    element(counters.fetches_failed > 0 ? "b.failed" : "span", t(`${failed} failed`, `失败 ${failed} 次`)),
    small(scope, isFollower && t(` The leader, ${leader}, does the fetching now.`, `目前由 leader 节点 ${leader} 负责获取。`)),
  ];
}

function members() {
  return [...status.nodes, ...status.nodes_missing].sort((left, right) => left.name.localeCompare(right.name));
}

/** What a load balancer concludes from the node's health checks. */
function trafficCell(node) {
  if (node.state === "unknown") return t("Unknown", "未知");
  if (!node.ready) return t("Out of service", "已摘除");

  const hasHealthyNode = status.nodes.some(other => other.ready && other.faults.length === 0);
  if (node.faults.length === 0 || !hasHealthyNode) return t("In service", "正常接收");
  return [t("Standby", "备用"), small(t("Passes /readyz, fails ?strict", "/readyz 通过，?strict 不通过"))];
}

function faultLines(node) {
  if (node.state !== "up") return ["–"];
  const texts = {
    redis: t("Cannot reach Redis", "连不上 Redis"),
    wechat: t("Cannot reach WeChat", "连不上微信"),
    address: t("IP address not on the allow-list", "出口 IP 不在白名单"),
    disk: t("Cannot write to disk", "磁盘无法写入"),
  };
  const lines = node.faults.map(fault => texts[fault]);
  if (node.unreachable.length > 0) {
    const peers = formatList(node.unreachable);
    lines.push(t(`Cannot reach ${peers}`, `连不上节点 ${peers}`));
  }
  return lines.length > 0 ? lines : [t("None", "无")];
}

function configurationCell(node) {
  const reloaded = node.reloaded_at && small(t("Reloaded ", "重新加载于 "), timeAgo(node.reloaded_at));
  return [node.configuration ? code(node.configuration) : "–", reloaded];
}

function nodeTable() {
  return table(members(), node => node.name, [
    { title: t("Node", "节点"), cell: nodeNameCell, style: "wide" },
    { title: t("Status", "状态"), cell: statusCell },
    { title: t("Version", "版本"), cell: node => node.version ?? "–" },
    { title: t("Configuration", "配置指纹"), cell: configurationCell },
    { title: t("Started", "启动时间"), cell: node => node.started_at ? timeAgo(node.started_at) : "–" },
    { title: t("Last fetch", "最近请求微信"), cell: node => node.fetched_at ? timeAgo(node.fetched_at) : "–" },
    { cell: removeButton, style: "figure" },
  ]);
}

function nodeNameCell(node) {
  return [element("b", node.name), " ", node.leader && badge("accent", "leader"), small(code(node.address))];
}

function statusCell(node) {
  const { crashes, unqueued_events: events } = node;
  return [
    nodeBadge(node),
    node.faults.length > 0 && faultLines(node).map(line => small(line)),
    crashes > 0 && small(t(`Crashes in the last hour: ${crashes}`, `一小时内崩溃 ${crashes} 次`)),
    events > 0 && small(t(`Events only on its disk: ${events}`, `${events} 个事件只保存在该节点上`)),
  ];
}

function removeButton(node) {
  return node.state !== "up" && canOperateCluster() && button(t("Remove", "移除"), () => showRemoval(node));
}

function nodeBadge(node) {
  if (node.state === "unknown") return badge("", t("Unknown", "未知"));
  const downtime = formatDuration(node.last_seen_ms / 1000);
  if (node.state === "stopped") return badge("warning", t(`Stopped ${downtime} ago`, `已停止 ${downtime}`));
  if (node.crashed) return badge("critical", t(`Crashed ${downtime} ago`, `${downtime}前崩溃`));
  if (node.state === "lost") return badge("critical", t(`Lost ${downtime} ago`, `已失联 ${downtime}`));
  if (node.faults.length > 0) return badge("warning", t("Degraded", "部分故障"));
  const own = status.nodes.find(other => other.name === status.node.name);
  const differs = own && node.configuration !== own.configuration;
  if (differs) return badge("warning", t("Configuration differs", "配置不一致"));
  return badge("healthy", t("Up", "在线"));
}

function rotationCard({ needed, summary, needs, advice }) {
  const title = t("Cluster secret rotation", "更换集群密钥");
  if (statusError) return card("rotation", title, badge("", t("Unknown", "未知")), null);

  const verdict = needed ? badge("warning", t("Still needed", "仍有依赖")) : badge("healthy", t("Not needed", "已无依赖"));
  const details = [...needs.map(need => need.summary), advice].filter(Boolean);
  const lines = details.map(text => element("li", formatMessage(text)));
  return card("rotation", title, verdict, element("div.card-text", formatMessage(summary), element("ul", lines)));
}

function alarmsCard() {
  const canTest = status.has_webhook && status.can_operate && !status.is_confined && !statusError;
  const testButton = canTest && button(t("Send a test alarm", "发送测试告警"), showAlarmTest);
  return card("alarms", t("Alarms", "告警"), testButton, element("p.card-text", webhookState()));
}

function webhookState() {
  if (!status.has_webhook) {
    return [badge("", t("Off", "未开启")), " ", t(
      "Set alarms.webhook in the configuration file to get alarms in WeCom, DingTalk or Feishu.",
      "在配置文件里设置 alarms.webhook，即可把告警发到企业微信、钉钉或飞书群。",
    )];
  }
  const failure = status.problems.find(problem => problem.code === "webhook-failing");
  if (failure) return [badge("critical", t("Failing", "发送失败")), " ", formatMessage(failure.summary)];
  return [badge("healthy", t("On", "已开启")), " ", t("Alarms go to the webhook.", "告警会发送到配置的 webhook。")];
}

function showStepDown() {
  async function submit() {
    const { leader } = await request("POST", "operate/step-down", {});
    showOutcome(t("Leader changed", "leader 已切换"), t(`The new leader is ${leader}.`, `新的 leader 是 ${leader}。`));
  }
  showForm({
    title: t(`Make ${status.leader} step down?`, `将 leader 从 ${status.leader} 切换到其他节点？`),
    submitLabel: t("Step down", "切换"),
    content: element("p", t("Another node takes over. Callers keep getting tokens.", "其他节点会立即接管，不影响业务获取 token。")),
    submit,
  });
}

function showRemoval({ name, unqueued_events: events }) {
  async function submit() {
    await request("POST", "operate/remove-node", { node: name, force: events > 0 });
    showOutcome(t("Node removed", "节点已移除"), t(`${name} is no longer a member.`, `${name} 已不在集群中。`));
  }
  const effect = t("This clears its alarm. It rejoins if it starts again.", "移除后不再为它告警。该节点再次启动后会自动重新加入。");
  const loss = events > 0 && notice("warning", t(
    `It has the only copy of some events (${events}). They are delivered only if it starts again.`,
    `有 ${events} 个事件只保存在该节点上，只有重新启动该节点才能投递。`,
  ));
  showForm({
    title: t(`Remove node ${name}?`, `移除节点 ${name}？`),
    submitLabel: t("Remove", "移除"),
    isDangerous: true,
    content: [element("p", effect), loss],
    submit,
  });
}

function showAlarmTest() {
  async function submit() {
    const { node, response } = await request("POST", "operate/alarm-test", {});
    const text = t(
      `The webhook's response to node ${node}: ${response}. Check that the message has arrived.`,
      `webhook 对节点 ${node} 的响应：${response}。请到群里确认是否收到。`,
    );
    showOutcome(t("Test alarm sent", "测试告警已发送"), text);
  }
  showForm({
    title: t("Send a test alarm?", "发送测试告警？"),
    submitLabel: t("Send", "发送"),
    content: element("p", t("Everyone who receives alarms will see it.", "所有接收告警的人都会看到这条消息。")),
    submit,
  });
}
