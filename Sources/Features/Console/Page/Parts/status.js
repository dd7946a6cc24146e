// The cluster's status, which the banner and most views read.

import { resource } from "./requests.js";

const STATUS_MAX_AGE_MS = 1900;

/** In most installations this lists every app, so that the console knows all their names. */
const STATUS_PATH = "status?limit=50";

/** The last successful response to `GET /status`. */
export let status;
export let statusUpdatedAt;

/** The `RequestError` from the latest poll, if it failed. */
export let statusError;

/** The names of the apps seen so far, for lists that have only the appid. */
export const appNames = new Map();

export function pollStatus() {
  const { data, error, updatedAt } = resource("status", STATUS_PATH, STATUS_MAX_AGE_MS);
  status = data;
  statusUpdatedAt = updatedAt;
  statusError = error;
  rememberNames(status?.apps ?? []);
}

export function clearStatus() {
  status = undefined;
  statusError = undefined;
  appNames.clear();
}

export function rememberNames(credentials) {
  for (const { appid, name } of credentials) {
    appNames.set(appid, name);
  }
}

/** The problems with this code that affect this app. */
export function problemsAbout(appid, code) {
  return status.problems.filter(problem => {
    return problem.code === code && problem.apps.some(app => app.appid === appid);
  });
}
