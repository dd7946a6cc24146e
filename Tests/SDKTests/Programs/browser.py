"""Looks at the status page as people do, in Chromium, and gives two orders on it.

An operator has the page of the leader open in English; somebody else watches that of another node in Chinese. Prints what
was seen as JSON. With SCREENSHOTS, the name of a folder, it also keeps pictures for people to look at.
"""

import json
import os
import re
import time

from playwright.sync_api import sync_playwright

LEADER, WATCHED = os.environ["LEADER_URL"], os.environ["WATCHED_URL"]
PICTURES = os.environ.get("SCREENSHOTS")
# What is no sentence, however it looks.
COMMANDS = ["sudo -u wxkeeper wxkeeper check --live --config /etc/wxkeeper/wxkeeper.yaml"]

errors = []


def visit(browser, url, locale, **settings):
    """The page in a browser of its own, which tells of every error."""
    context = browser.new_context(
        locale=locale,
        ignore_https_errors=True,
        http_credentials={"username": "operator", "password": os.environ["KEEPER_KEY"]},
        **settings,
    )
    page = context.new_page()
    # A browser that asks for a key has first been refused without one.
    page.on("console", lambda line: line.type == "error" and "401" not in line.text and errors.append(line.text))
    page.on("pageerror", lambda error: errors.append(str(error)))
    page.goto(url)
    return page


def order(page, button):
    """Presses a button and confirms; returns when the answer has come."""
    page.locator("main").get_by_role("button", name=button).click()
    with page.expect_response("**/operate/**") as answer:
        page.get_by_role("dialog").get_by_role("button", name=button).click()
    assert answer.value.ok, f"{button}: {answer.value.status}"
    return time.monotonic()


def seen(page, selector, words, since):
    """How long it takes until the page says so, in milliseconds."""
    page.locator(selector, has_text=words).first.wait_for(timeout=10_000)
    return round((time.monotonic() - since) * 1000)


def untranslated(page):
    """Three English words in a row."""
    text = page.locator("main").inner_text()
    for command in COMMANDS:
        text = text.replace(command, "")
    return re.findall(r"[A-Za-z]+ [a-z]+ [a-z]+", text)


def take_pictures(browser):
    looks = [("en-US", "light", 1280), ("zh-CN", "dark", 1280), ("en-US", "dark", 390), ("zh-CN", "light", 390)]
    for locale, theme, width in looks:
        page = visit(browser, WATCHED, locale, color_scheme=theme, viewport={"width": width, "height": 844})
        page.screenshot(path=f"{PICTURES}/{locale}-{theme}-{width}.png", full_page=True)
        page.context.close()


with sync_playwright() as playwright:
    browser = playwright.chromium.launch(executable_path="/usr/bin/chromium")
    operator = visit(browser, LEADER, "en-US")
    watcher = visit(browser, WATCHED, "zh-CN")
    sight = {"languages": [page.locator("html").get_attribute("lang") for page in (operator, watcher)]}

    answered = order(operator, "Step down")
    successor = operator.request.get(f"{LEADER}/health").json()["leader"]
    leader_ms = seen(watcher, ".summary", f"当前 leader：{successor}。", answered)
    # The history comes out of Redis, and may be a second old.
    seen(watcher, ".reason", "由 operator 发起", answered)

    old = watcher.locator("tbody .code").first.inner_text()
    answered = order(operator, "Replace")
    watcher.wait_for_function("old => !document.querySelector('main').innerText.includes(old)", arg=old)
    sight["longest_ms"] = max(leader_ms, round((time.monotonic() - answered) * 1000))

    sight["untranslated"] = untranslated(watcher)
    # Times are the reader's own, so the page says whose they are.
    assert re.search(r"UTC[+-]\d\d:\d\d", watcher.locator(".seen").inner_text())
    if PICTURES:
        take_pictures(browser)
    browser.close()
    print(json.dumps(sight | {"errors": errors}))
