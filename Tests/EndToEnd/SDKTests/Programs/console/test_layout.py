"""Small and large screens."""

import re

import pytest
from playwright.sync_api import expect

from operators import both_operators

PHONE = {"width": 390, "height": 664}  # What Safari's toolbars leave of an iPhone 14's screen.


@both_operators
@pytest.mark.parametrize("app_count", [27])
def test_checks_every_view_at_every_width(failed_call, operator):
    page = operator.page
    views = ("overview", "apps", "apps/wxshop", "clients", "clients/shop", "calls", "callbacks", "audit", "nodes")
    for view in views:
        page.goto(f"{operator.url}#/{view}")
        page.wait_for_selector(f"nav [aria-current][href='#/{view.split('/')[0]}']")
        expect(page.locator("[aria-busy]")).to_have_count(0)
        for width in (390, 801, 1440):
            page.set_viewport_size({"width": width, "height": 800})
            operator.check_no_overflow()
        if operator.language == "zh":
            assert not re.search("[a-z]+ [a-z]+ [a-z]+", page.inner_text("#page").replace("systemctl ", "")), view


@both_operators
@pytest.mark.parametrize("app_count", [5])
def test_sees_every_headline_on_a_phone(operator, cluster):
    page = operator.page
    status = cluster.admin("GET", "/status")
    text = operator.localized("most requests from this program are failing; ", "该程序的大部分请求都失败了；") * 8
    problem = {"level": "critical", "summary": text, "advice": text, "apps": status["apps"][:5], "app_count": 9}
    status["problems"] = [{**problem, "code": f"problem-{number}"} for number in range(20)]
    page.set_viewport_size(PHONE)
    operator.open("overview")
    page.route("**/status?limit=*", lambda route: route.fulfill(json=status))
    expect(page.locator(".advice")).to_have_count(20)

    expect(page.locator("#problems h2:visible")).to_have_count(20)
    expect(page.locator("#problems h2").nth(3)).to_be_in_viewport(ratio=1)
    expect(page.locator(".advice:visible")).to_have_count(0)
    operator.check_no_overflow()

    operator.expand_banner()
    expect(page.locator(".advice:visible")).to_have_count(20)
    expect(page.locator("#problems h2").first).to_be_in_viewport(ratio=1)
    expect(page.locator("#problems > button")).to_be_in_viewport()
    operator.check_no_overflow()

    page.locator(".affected a").first.click()
    expect(page.locator(".advice:visible")).to_have_count(0)
