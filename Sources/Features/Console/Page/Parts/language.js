// The user's language. Error messages are not translated here: the node sends them in the requested language.

const preferences = browserStorage();
export let isChinese = (preferences.language ?? navigator.language).startsWith("zh");

/** If cookies are blocked, even accessing `localStorage` throws. */
export function browserStorage() {
  try {
    return localStorage;
  } catch {
    return {};
  }
}

export function t(english, chinese) {
  return isChinese ? chinese : english;
}

export function switchLanguage() {
  isChinese = !isChinese;
  preferences.language = t("en", "zh");
}
