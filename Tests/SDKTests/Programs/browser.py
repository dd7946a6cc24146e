"""Uses the status page in Chromium as an operator would: browser.py LEADER_URL SIMULATOR_URL."""

import os
import re
import sys

import requests
from playwright.sync_api import expect, sync_playwright

LEADER, SIMULATOR = sys.argv[1:]
expect.set_options(timeout=60_000)


def order(button):
    """Confirms an order and waits for its outcome, which on a busy machine may be that it is taking long."""
    button.click()
    page.click("#confirm")
    expect(page.locator("#detail")).to_have_class(re.compile("well|bad"))
    page.click("#close")


def check_widths():
    for width in (360, 861, 1920):
        page.set_viewport_size({"width": width, "height": 700})
        cut = page.evaluate("""[...document.querySelectorAll("html, section, article, .tile, td")]
            .filter(box => box.scrollWidth > box.clientWidth + 1).map(box => box.tagName)""")
        assert not cut, f"cut off at {width} px: {cut}"
    page.set_viewport_size({"width": 900, "height": 700})


with sync_playwright() as playwright:
    browser = playwright.chromium.launch(executable_path="/usr/bin/chromium", args=["--disable-gpu"])
    page = browser.new_page(locale="en-US", http_credentials={"username": "lab", "password": os.environ["KEEPER_KEY"]})
    page.set_default_timeout(60_000)
    errors = []
    page.on("pageerror", errors.append)
    page.on("console", lambda line: "Content Security Policy" in line.text and errors.append(line.text))
    page.on("request", lambda request: request.url.startswith(LEADER) or errors.append(request.url))
    policy = page.goto(LEADER).headers["content-security-policy"]
    assert "default-src 'none'" in policy and "unsafe" not in policy, policy
    banner, rows = page.locator("article").first, page.locator("#apps tbody tr")
    expect(banner).to_have_class("well")

    # Paging and search; a name is text, never HTML.
    page.get_by_role("button", name="Next").click()
    expect(rows).to_have_count(2)
    page.fill("#search", "商城")
    expect(rows.locator("b")).to_have_text(["<i>商城</i>"])

    # A trouble comes first, with the app and what to do, in either language.
    fault = {"fault": "error", "appid": "wxshop", "errcode": 40125, "times": 1000}
    requests.post(f"{SIMULATOR}/simulator/fault", json=fault).raise_for_status()
    for _ in range(20):  # A cluster that has just started may refuse an order.
        order(rows.get_by_role("button"))
        if "40125" in page.text_content("#detail"):
            break
        page.wait_for_timeout(1000)
    expect(banner).to_contain_text(re.compile("AppSecret.*商城.*What to do"))
    check_widths()
    page.click("#language")
    expect(banner).to_contain_text(re.compile("AppSecret.*商城.*处理方法"))
    for part in ("h1", "#tiles", "#apps", "#terms"):
        expect(page.locator(part)).not_to_contain_text(re.compile("[a-z]+ [a-z]+ [a-z]+"))
    check_widths()

    requests.delete(f"{SIMULATOR}/simulator/fault").raise_for_status()
    order(banner.get_by_role("button"))
    expect(banner).to_have_class("well")
    expect(page.locator("#rotations")).to_contain_text("40125")

    # The page notices by itself that the node is gone, and that it is back.
    page.context.set_offline(True)
    expect(banner).to_contain_text("无法连接")
    page.context.set_offline(False)
    expect(banner).to_have_class("well")

    order(page.locator("#nodes button"))
    expect(page.locator("#detail")).to_contain_text("leader")
    assert not errors, errors
