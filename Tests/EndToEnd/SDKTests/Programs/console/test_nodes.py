"""Operating the cluster, and failures of Redis and the network."""

import re

from playwright.sync_api import expect

from operators import chinese_operator


def test_reconnects_and_changes_the_leader(operator):
    page = operator.page
    operator.open("nodes")
    page.context.set_offline(True)
    operator.expect_text("#problems", "Cannot connect")
    expect(page.locator(".view button")).to_have_count(0)
    page.context.set_offline(False)
    operator.press("Step down", "切换 leader")
    operator.confirm()
    operator.expect_text("#terms", "requested a step-down")


@chinese_operator
def test_sees_what_is_unavailable_without_redis(operator, cluster):
    cluster.admin("PUT", "/admin/clients/shop", apps=["wxshop"], can=["call"])
    cluster.redis.kill()
    operator.expect_text("#problems", "Redis")
    operator.open("clients")
    operator.expect_text(".view .notice", "暂时无法读取")
    operator.expect_text("#clients", "shop")
    expect(operator.page.locator(".view-header button")).to_have_count(0)
    operator.open("overview")
    expect(operator.page.locator("#cluster tbody tr")).to_contain_text(
        [re.compile("正常接收.*连不上 Redis")] * len(cluster.nodes)
    )
    operator.expect_text("#cluster dl", "无法连接")
