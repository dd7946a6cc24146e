// Which buttons will work, and what to tell the reader about those that are missing.

function isInTouch() {
  return !statusError && !status.stale;
}

function canOperate() {
  return status.can_operate && isInTouch();
}

function canChange() {
  return status.can_admin && status.accepts_changes && isInTouch();
}

/** Why apps and clients cannot be changed here; nothing if they can. */
function readOnlyNote() {
  if (canChange() || statusError) return null;
  if (!status.can_admin) {
    return element("p.aside", t(
      "To make changes here, log in with a key that has the right admin.",
      "如需在这里修改，请用有 admin 权限的密钥登录。",
    ));
  }
  return element("p.aside", t(
    "This node takes no changes at the moment: it needs a writable node.state folder and, in a cluster, Redis.",
    "本节点暂时无法修改配置：node.state 目录必须可写，集群模式下还要能连上 Redis。",
  ));
}

/** Says where an app or client is changed, if not here. `section` is its list in the configuration file. */
function whereToChange(entry, section) {
  if (entry.source !== "file") return readOnlyNote();
  return element("p.aside", prose(t(
    `Defined in the configuration file (or the environment). To change it, edit "${section}" there on every node `
      + "and run systemctl reload wxkeeper.",
    `该项来自配置文件（或环境变量）。如需修改，请在每个节点上编辑 ${section} 段，再执行 systemctl reload wxkeeper。`,
  )));
}

function sourceFact(entry) {
  const source = entry.source === "file" ? t("Configuration file", "配置文件") : t("Console or API", "控制台或 API");
  const change = entry.changed_at && small(t(
    `Changed by ${entry.changed_by}, ${clock(entry.changed_at)}`,
    `${entry.changed_by} 修改于 ${clock(entry.changed_at)}`,
  ));
  return [t("Source", "来源"), [source, change]];
}
