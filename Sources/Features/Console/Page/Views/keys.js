// A client's keys, and the addresses that still use an old one.

import { element } from "../Parts/dom.js";
import { ago, clock, DAY_MS, duration, MINUTE_MS } from "../Parts/format.js";
import { t } from "../Parts/language.js";
import { now } from "../Parts/requests.js";
import { badge, code, small, table } from "../Parts/widgets.js";

/** Programs may share an address, so it counts as migrated only after using just the new key for this long. */
const MOVED_AFTER_MS = MINUTE_MS;

export function hasWorkingKey(client) {
  return client.keys.some(key => key.state !== "expired");
}

/** `seen` is missing while Redis is unavailable, which does not mean that the key is unused. */
export function sightingsOf(key) {
  return key.seen ?? [];
}

export function lacksSightings(client) {
  return client.keys.some(key => !key.seen);
}

export function noSighting(client) {
  return element("span.muted", lacksSightings(client) ? t("Unknown", "未知") : t("Not seen", "暂无记录"));
}

export function lastSighting(client) {
  const sightings = client.keys.flatMap(sightingsOf);
  return sightings.sort((one, other) => Date.parse(other.at) - Date.parse(one.at))[0];
}

/** Keys in the configuration file have no creation date, so prefer the last one that does not expire. */
function newestKey(client) {
  if (client.source === "api") return client.keys[0];
  const lastIn = state => client.keys.findLast(key => key.state === state);
  return lastIn("current") ?? lastIn("expiring") ?? client.keys[0];
}

function isOldKey(client, key) {
  return key !== newestKey(client) || key.state === "expired";
}

/** The addresses that have not migrated to the newest key, as `{ key, address, at }`. */
export function oldKeyUses(client) {
  return client.keys.flatMap(key => {
    const sightings = sightingsOf(key).filter(sighting => isLeftBehind(client, key, sighting));
    return sightings.map(sighting => ({ key, ...sighting }));
  });
}

/** Some programs call rarely, so an idle address does not count as migrated while the old key is valid. */
function isLeftBehind(client, key, sighting) {
  if (!isOldKey(client, key)) return false;
  const seenAt = Date.parse(sighting.at);
  if (key.state === "expired") {
    // A revoked key has no expiry date, so we cannot tell whether it was used after the revocation.
    const isAfterEnd = Boolean(key.until) && seenAt > Date.parse(key.until);
    if (!isAfterEnd || now() - seenAt > DAY_MS) return false;
  }
  const withNewKey = sightingWithNewKey(client, key, sighting);
  return !withNewKey || Date.parse(withNewKey.at) - seenAt < MOVED_AFTER_MS;
}

function sightingWithNewKey(client, oldKey, { address }) {
  const newest = newestKey(client);
  return newest === oldKey ? undefined : sightingsOf(newest).find(sighting => sighting.address === address);
}

export function keyEnd(key) {
  if (key.state === "expired") {
    return key.until ? t(`expired ${clock(key.until)}`, `已于 ${clock(key.until)} 失效`) : null;
  }
  if (!key.until) return null;
  const left = duration(Math.max(0, Date.parse(key.until) - now()) / 1000);
  return t(`expires in ${left}`, `${left}后失效`);
}

export function keyTable(client) {
  return table(client.keys, key => key.id, [
    { title: t("Key", "密钥"), cell: keyNameCell },
    { title: t("Status", "状态"), cell: key => [keyBadge(client, key), small(keyEnd(key))] },
    { title: t("Last used from", "来源地址和最近使用时间"), cell: key => sightingList(client, key), style: "wide" },
  ]);
}

function keyNameCell(key) {
  const created = key.created_at && small(t(`Created ${clock(key.created_at)}`, `创建于 ${clock(key.created_at)}`));
  return [element("span.muted", "ID "), code(key.id), created];
}

function keyBadge(client, key) {
  if (key.state === "expired") return badge("", t("Inactive", "已失效"));
  if (!isOldKey(client, key)) return badge("healthy", t("Current", "当前密钥"));
  const isInUse = sightingsOf(key).some(sighting => isLeftBehind(client, key, sighting));
  return isInUse ? badge("warning", t("Old key in use", "旧密钥仍在使用")) : badge("", t("Old key", "旧密钥"));
}

function sightingList(client, key) {
  if (sightingsOf(key).length === 0) return noSighting(client);
  return key.seen.map(sighting => {
    const progress = sightingBadge(client, key, sighting);
    return element("p.sighting", { key: sighting.address }, code(sighting.address), ago(sighting.at), progress);
  });
}

function sightingBadge(client, key, sighting) {
  if (!isOldKey(client, key)) return null;
  const hasNewKey = Boolean(sightingWithNewKey(client, key, sighting));
  if (!isLeftBehind(client, key, sighting)) return hasNewKey && badge("healthy", t("Migrated", "已换用新密钥"));
  if (key.state === "expired") return badge("critical", t("Still trying", "仍在尝试"));
  if (hasNewKey) return badge("warning", t("Using both keys", "新旧密钥近期都在用"));
  return badge("warning", t("Not migrated", "尚未更换"));
}
