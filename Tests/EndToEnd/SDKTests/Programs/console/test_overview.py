"""The overview, for a user who only wants tokens."""

import re

from playwright.sync_api import expect

from cluster import SEND_PATH
from operators import both_operators


@both_operators
def test_sees_reads_until_there_are_gateway_calls(operator, cluster):
    operator.expect_text(".tiles", operator.localized("No reads", "暂无客户端"))
    expect(operator.page.locator("#chart, #busiest, .empty")).to_have_count(0)

    key = cluster.admin("PUT", "/admin/clients/shop", apps=["wxshop"], can=["read", "call"])["key"]
    for _ in range(3):
        cluster.read_status(key)
    expect(operator.page.locator(".tile b").last).to_have_text("3")
    operator.expect_text("#chart h2", operator.localized("Reads", "读取量"))
    operator.expect_text("#busiest", re.compile("/token.*shop"))
    operator.check_no_overflow()

    cluster.send_message(key)
    operator.expect_text("#chart h2", operator.localized("Calls", "调用量"))
    expect(operator.page.locator("#busiest tbody tr")).to_have_text([re.compile(SEND_PATH)])


def test_sees_redis_and_whose_fetches_are_counted(operator, cluster):
    operator.expect_text("#cluster dl", re.compile("Redis.*Connected"))

    status = cluster.admin("GET", "/status")
    status["leader"] = "b"
    status["counters"].update(fetches_succeeded=1200, fetches_failed=3)
    operator.page.route("**/status?limit=*", lambda route: route.fulfill(json=status))
    operator.expect_text("#cluster dl", re.compile("1,200 succeeded, 3 failed.*by node a.*The leader, b"))

    status["counters"].update(fetches_succeeded=0, fetches_failed=0)
    expect(operator.page.locator("#cluster dd").last).to_have_text("The leader, b, does the fetching.")
