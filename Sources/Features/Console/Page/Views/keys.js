// A client's keys, and who still uses an old one.

import { element } from "../Parts/dom.js";
import { ago, clock, DAY_MS, duration, MINUTE_MS } from "../Parts/format.js";
import { t } from "../Parts/language.js";
import { now } from "../Parts/requests.js";
import { badge, code, small, table } from "../Parts/widgets.js";

/** An address counts as moved once it has used the new key for this long without the old: programs may share it. */
const MOVED_AFTER_MS = MINUTE_MS;

export function hasWorkingKey(client) {
  return client.keys.some(key => key.state !== "expired");
}

/** While Redis is away, `seen` is missing, which is not the same as a key that nobody uses. */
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

/** The file has no dates: there it is the key without an end, and of two such the second. */
function newestKey(client) {
  if (client.source === "api") return client.keys[0];
  const lastIn = state => client.keys.findLast(key => key.state === state);
  return lastIn("current") ?? lastIn("expiring") ?? client.keys[0];
}

function isOldKey(client, key) {
  return key !== newestKey(client) || key.state === "expired";
}

/** The addresses that have not moved to the newest key, as `{ key, address, at }`. */
export function oldKeyUses(client) {
  return client.keys.flatMap(key => {
    const sightings = sightingsOf(key).filter(sighting => isLeftBehind(client, key, sighting));
    return sightings.map(sighting => ({ key, ...sighting }));
  });
}

/** A program that calls rarely has not moved either, so silence alone clears nobody while the old key works. */
function isLeftBehind(client, key, sighting) {
  if (!isOldKey(client, key)) return false;
  const seenAt = Date.parse(sighting.at);
  if (key.state === "expired") {
    // A revoked key has no date, so there is no telling whether it was seen afterwards.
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
    return key.until ? t(`ended ${clock(key.until)}`, `已于 ${clock(key.until)} 失效`) : null;
  }
  if (!key.until) return null;
  const left = duration(Math.max(0, Date.parse(key.until) - now()) / 1000);
  return t(`ends in ${left}`, `${left}后失效`);
}

export function keyTable(client) {
  return table(client.keys, key => key.id, [
    { title: t("Key", "密钥"), cell: keyNameCell },
    { title: t("Status", "状态"), cell: key => [keyBadge(client, key), small(keyEnd(key))] },
    { title: t("Seen from", "来源地址和最近使用时间"), cell: key => sightingList(client, key), style: "wide" },
  ]);
}

function keyNameCell(key) {
  const created = key.created_at && small(t(`Made ${clock(key.created_at)}`, `创建于 ${clock(key.created_at)}`));
  return [element("span.muted", "ID "), code(key.id), created];
}

function keyBadge(client, key) {
  if (key.state === "expired") return badge("", t("Ended", "已失效"));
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
  if (!isLeftBehind(client, key, sighting)) return hasNewKey && badge("healthy", t("Moved to the new key", "已换用新密钥"));
  if (key.state === "expired") return badge("critical", t("Still trying", "仍在尝试"));
  if (hasNewKey) return badge("warning", t("Used both keys lately", "新旧密钥近期都在用"));
  return badge("warning", t("Not moved yet", "尚未更换"));
}
