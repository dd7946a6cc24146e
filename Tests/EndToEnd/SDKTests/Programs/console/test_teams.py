"""Several teams in one cluster."""

import pytest
from playwright.sync_api import expect

from operators import both_operators, chinese_operator


@chinese_operator
@pytest.mark.parametrize("width", [390, 1440])
def test_a_confined_key_sees_only_its_team(failed_call, cluster, visitor, width):
    cluster.admin("PUT", "/admin/clients/rival", apps=["wx10"], can=["call"])
    key = cluster.admin("PUT", "/admin/clients/team", apps=["wxshop"], can=["observe", "operate"])["key"]
    page = visitor.page
    page.set_viewport_size({"width": width, "height": 800})
    page.goto(visitor.url)
    visitor.log_in(key)
    page.wait_for_selector(".view")

    views = {
        "overview": "campaign",
        "apps": "wxshop",
        "apps/wxshop": "campaign",
        "clients": "campaign",
        "clients/shop": "10.0.0.35",
        "calls": "10.0.0.21",
        "callbacks": "回调",
        "audit": "admin 添加了客户端 campaign",
        "nodes": "在线",
    }
    for view, text in views.items():
        page.goto(f"{visitor.url}#/{view}")
        page.wait_for_selector(f"nav [aria-current][href='#/{view.split('/')[0]}']")
        visitor.expect_text(".view", text)
        expect(page.locator("[aria-busy]")).to_have_count(0)
        visitor.check_no_overflow()
        assert "wx10" not in page.inner_text("#page"), view
        assert "rival" not in page.inner_text("#page"), view
    expect(page.get_by_role("button", name="切换 leader")).to_have_count(0)


@both_operators
def test_finds_who_changed_a_client(cluster, operator):
    cluster.admin("PUT", "/admin/clients/other", apps=["wxshop"])
    cluster.admin("PUT", "/admin/clients/shop", apps=["wxshop"])
    cluster.admin("PUT", "/admin/clients/shop", can=["call"])
    operator.open("audit")
    operator.expect_text("#audit", "other")

    operator.fill("[name=client]", "shop")

    expect(operator.page.locator("#audit li")).to_have_count(2)
    operator.expect_text("#audit li", "read, refresh → call")
    operator.expect_text("#audit li", "127.0.0.1")
