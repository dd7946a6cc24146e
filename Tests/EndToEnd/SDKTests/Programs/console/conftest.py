"""Gives each test a cluster and a browser profile of its own, so that tests can run alone and in any order."""

import os
import re
import subprocess
import threading
import time

import pytest
from playwright.sync_api import expect, sync_playwright

from balancer import Balancer
from cluster import ADMIN_KEY, REPOSITORY, Cluster
from operators import Operator

TIMEOUT_MS = 60_000
SCREENS = {
    "en": {"color_scheme": "light", "viewport": {"width": 1440, "height": 800}},
    "zh": {"color_scheme": "dark", "viewport": {"width": 390, "height": 800}},
}


@pytest.fixture
def operator(visitor):
    """An operator who has logged in as the admin."""
    visitor.page.goto(visitor.url)
    visitor.log_in(ADMIN_KEY)
    visitor.page.wait_for_selector(".view")
    return visitor


@pytest.fixture
def visitor(browser, cluster, balancer, language):
    """An operator with an empty tab. The test fails if the page logs an error or contacts another site."""
    url = cluster.nodes[0] + "/" if language == "en" else balancer.url
    errors = []

    def record_log_line(line):
        # Chromium logs every failed request, and the tests cause many on purpose.
        if line.type in ("error", "warning") and not line.text.startswith("Failed to load resource"):
            errors.append(line.text)

    with browser.new_context(locale=language, **SCREENS[language]) as context:
        context.set_default_timeout(TIMEOUT_MS)
        page = context.new_page()
        page.on("pageerror", lambda error: errors.append(error.stack))
        page.on("console", record_log_line)
        page.on("request", lambda request: request.url.startswith(url) or errors.append(request.url))
        yield Operator(page, url, language, has_mouse=language == "en")
    assert errors == []


@pytest.fixture
def language():
    return "en"


@pytest.fixture
def app_count():
    return 2


@pytest.fixture
def cluster(tmp_path, app_count, clock_at_noon):
    # `make coverage` sets this variable.
    inherited = {name: value for name, value in os.environ.items() if name == "LLVM_PROFILE_FILE"}
    with Cluster() as cluster:
        cluster.start(tmp_path, app_count, {**inherited, **clock_at_noon})
        yield cluster


@pytest.fixture
def balancer(cluster):
    with Balancer(cluster.nodes) as balancer:
        threading.Thread(target=balancer.serve_forever, kwargs={"poll_interval": 0.02}).start()
        yield balancer
        balancer.shutdown()


@pytest.fixture(scope="session")
def clock_at_noon(tmp_path_factory):
    """An environment whose clock starts at noon in Beijing (04:00 UTC), because the usage resets at midnight."""
    library = tmp_path_factory.mktemp("clock") / "shift_clock.so"
    source = REPOSITORY / "Tests/Programs/shift_clock.c"
    subprocess.run(["clang", "-shared", "-fPIC", "-o", library, source], check=True)
    return {"LD_PRELOAD": str(library), "CLOCK_OFFSET": str((4 * 3600 - int(time.time())) % 86_400)}


@pytest.fixture(scope="session")
def browser():
    expect.set_options(timeout=TIMEOUT_MS)
    # Browsers treat localhost as a secure context, so testing plain HTTP needs another host name.
    arguments = ["--disable-gpu", "--no-proxy-server", "--host-resolver-rules=MAP console.test 127.0.0.1"]
    with sync_playwright() as playwright:
        yield playwright.chromium.launch(executable_path="/usr/bin/chromium", args=arguments)


@pytest.fixture
def failed_call(cluster):
    """Makes `campaign` use up a quota and one `shop` machine use an old key. Returns the rid of the failed call."""
    campaign = cluster.admin("PUT", "/admin/clients/campaign", apps=["wxshop"], can=["call"])["key"]
    old_key = cluster.admin("PUT", "/admin/clients/shop", apps=["wxshop"], can=["call"])["key"]
    new_key = cluster.admin("POST", "/admin/clients/shop/rotate", grace="1h")["key"]
    for _ in range(18):
        cluster.send_message(campaign)
    cluster.send_message(new_key, "10.0.0.21")
    cluster.send_message(old_key, "10.0.0.35")

    cluster.simulate("fault", fault="error", appid="wxshop", errcode=45009, times=1)
    failure = cluster.send_message(new_key, "10.0.0.21")
    assert failure["errcode"] == 45009, failure
    return re.search(r"rid: ([\w-]+)", failure["errmsg"])[1]
