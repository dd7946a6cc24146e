"""Tests the console in Chromium: browser.py SIMULATOR_URL NODE_URL...

Two operators perform the same tasks. One uses English, a wide screen and a mouse. The other uses Chinese, a narrow
screen in dark mode and only the keyboard, and connects over plain HTTP through a load balancer with a path prefix.
"""

import collections
import http.server
import itertools
import os
import re
import socket
import subprocess
import sys
import threading
from dataclasses import dataclass
from pathlib import Path

import requests
from playwright.sync_api import Page, expect, sync_playwright

SIMULATOR, *NODES = sys.argv[1:]
ADMIN_KEY = os.environ["ADMIN_KEY"]
OBSERVER_KEY = os.environ["OBSERVER_KEY"]
REDIS_PORT = int(os.environ["REDIS_PORT"])
SEND_PATH = "/cgi-bin/message/custom/send"
DOCUMENT_POSITION_FOLLOWING = 4
TIMEOUT_MS = 60_000
PHONE = {"width": 390, "height": 664}  # What Safari's toolbars leave of an iPhone 14's screen.
REFERENCE = Path(__file__).parents[4] / "docs/reference/keys.md"
# These settings are part of the request's path, or are allowed only in the configuration file.
NOT_IN_REQUEST_BODIES = {
    "apps[].appid",
    "apps[].base-url",
    "apps[].publish[].key",
    "apps[].publish[].expires-key",
    "clients[].id",
    "clients[].key",
    "clients[].key.until",
    "clients[].keys",
    "clients[].keys[].until",
}

errors = []
saved_settings = set()


class Balancer(http.server.BaseHTTPRequestHandler):
    """Proxies /wx to the nodes in round-robin order, and rejects paths that start with `blocked`."""

    nodes = itertools.cycle(NODES)
    blocked = "/nothing"
    module_requests = collections.Counter()

    def reaches_another_version(self, path):
        """Simulates a rolling upgrade, in which every other request for a module reaches a node that lacks it."""
        if not path.startswith("/console/"):
            return False
        self.module_requests[path] += 1
        return self.module_requests[path] % 2 == 1

    def forward(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        path = self.path.removeprefix("/wx")
        if path == self.path or path.startswith(self.blocked):
            self.send_error(403)
            return
        if self.reaches_another_version(path):
            path = re.sub("^/console/[^/]+", "/console/0000000000000000", path)
        response = requests.request(self.command, next(self.nodes) + path, headers=dict(self.headers), data=body)
        self.send_response_only(response.status_code)
        for name, value in response.headers.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(response.content)

    do_GET = do_POST = do_PUT = do_DELETE = forward

    def log_message(self, *arguments):
        pass


@dataclass
class Operator:
    page: Page
    url: str
    language: str
    has_mouse: bool

    def localized(self, english, chinese):
        return english if self.language == "en" else chinese

    def tab_to(self, target):
        handle = target.element_handle()
        for _ in range(150):
            position = handle.evaluate("target => document.activeElement.compareDocumentPosition(target)")
            if position == 0:
                return
            self.page.keyboard.press("Tab" if position & DOCUMENT_POSITION_FOLLOWING else "Shift+Tab")
        raise AssertionError(f"the keyboard cannot reach {target}")

    def activate(self, target, key="Enter"):
        if self.has_mouse:
            target.click()
        else:
            self.tab_to(target)
            self.page.keyboard.press(key)

    def press(self, english, chinese, within="#page"):
        name = self.localized(english, chinese)
        self.activate(self.page.locator(within).get_by_role("button", name=name, exact=True))

    def fill(self, selector, text):
        self.activate(self.page.locator(selector), "End")
        self.page.keyboard.press("Control+A")
        self.page.keyboard.insert_text(text)

    def toggle(self, value):
        self.activate(self.page.locator(f"dialog [value='{value}']"), "Space")

    def enter(self, values):
        """Fills in the dialog's fields by name, including the advanced ones."""
        for fold in self.page.locator("dialog details:not([open]) summary").all():
            self.activate(fold)
        for name, value in values.items():
            field = f"dialog [name='{name}']"
            if self.page.locator(field).first.get_attribute("type") in ("radio", "checkbox"):
                self.page.check(f"{field}[value='{value}']")
            else:
                self.page.fill(field, value)

    def expand_banner(self):
        toggle = self.page.locator("#problems > [aria-expanded=false]")
        expect(toggle).to_be_attached()
        if toggle.is_visible():
            self.activate(toggle)

    def open(self, view):
        self.activate(self.page.locator(f"nav a[href='#/{view}']"))

    def submit(self):
        self.activate(self.page.locator("dialog [type=submit]"))

    def close_dialog(self):
        self.activate(self.page.locator("dialog .actions [type=button]"))

    def confirm(self):
        self.submit()
        result = self.page.wait_for_selector("#outcome, .field-errors p, .form-error p")
        assert result.get_attribute("id") == "outcome", result.text_content()
        self.close_dialog()

    def log_in(self, key):
        self.fill("#key", key)
        self.page.keyboard.press("Enter")

    def expect_text(self, selector, text):
        expect(self.page.locator(selector).first).to_contain_text(text)

    def check_no_overflow(self):
        cut = self.page.evaluate("""[...document.querySelectorAll("html, dialog, article, .card, .tile, td")]
            .filter(box => box.scrollWidth > box.clientWidth + 1).map(box => box.id || box.tagName)""")
        assert not cut, f"cut off in {self.page.url} at {self.page.viewport_size}: {cut}"


def new_operator(browser, url, language, has_mouse, width, theme):
    page = browser.new_page(locale=language, color_scheme=theme, viewport={"width": width, "height": 800})
    page.set_default_timeout(TIMEOUT_MS)
    page.on("pageerror", lambda error: errors.append(error.stack))
    page.on("console", record_browser_error)
    page.on("request", lambda request: request.url.startswith(url) or errors.append(request.url))
    page.on("response", record_saved_settings)
    return Operator(page, url, language, has_mouse)


def record_saved_settings(response):
    if response.request.method == "PUT" and response.ok:
        collection = re.search(r"/admin/(\w+)", response.url)[1]
        saved_settings.update(key_paths(response.request.post_data_json, f"{collection}[]"))


def key_paths(value, path):
    """Yields the path of every non-empty value, such as `clients[].limits.reads`."""
    if value:
        yield path
    if isinstance(value, dict):
        for key, member in value.items():
            yield from key_paths(member, f"{path}.{key}")
    if isinstance(value, list):
        for item in value:
            yield from key_paths(item, f"{path}[]")


def record_browser_error(line):
    # Chromium logs every failed request, and the checks cause many on purpose.
    if line.type in ("error", "warning") and not line.text.startswith("Failed to load resource"):
        errors.append(line.text)


def admin(method, path, **body):
    response = requests.request(method, NODES[0] + path, json=body, headers={"Authorization": f"Bearer {ADMIN_KEY}"})
    assert response.ok, response.text
    return response.json()


def settings_at(path):
    entry = admin("GET", path)
    return {key: value for key, value in entry.items() if key not in ("version", "changed_at", "keys")}


def simulate(path, **body):
    requests.post(f"{SIMULATOR}/simulator/{path}", json=body).raise_for_status()


def send_message(key, address="10.0.0.1"):
    headers = {"Authorization": f"Bearer {key}", "X-Forwarded-For": address}
    message = {"touser": "user", "msgtype": "text", "text": {"content": "hello"}}
    return requests.post(NODES[-1] + SEND_PATH, json=message, headers=headers).json()


def read_status(key, appid="wxshop"):
    return requests.get(f"{NODES[-1]}/token?appid={appid}", headers={"Authorization": f"Bearer {key}"}).status_code


def create_problems():
    """Makes `campaign` use up a quota and one `shop` machine use an old key. Returns the rid of a failed call."""
    campaign = admin("PUT", "/admin/clients/campaign", apps=["wxshop"], can=["call"])["key"]
    old_key = admin("PUT", "/admin/clients/shop", apps=["wxshop"], can=["call"])["key"]
    new_key = admin("POST", "/admin/clients/shop/rotate", grace="1h")["key"]
    for _ in range(18):
        send_message(campaign)
    send_message(new_key, "10.0.0.21")
    send_message(old_key, "10.0.0.35")

    simulate("fault", fault="error", appid="wxshop", errcode=45009, times=1)
    failure = send_message(new_key, "10.0.0.21")
    assert failure["errcode"] == 45009, failure
    return re.search(r"rid: ([\w-]+)", failure["errmsg"])[1]


def logs_in_and_arrives_at_the_linked_view(operator):
    policy = operator.page.goto(operator.url + "#/nodes").headers["content-security-policy"]
    assert "default-src 'none'" in policy and "unsafe" not in policy, policy
    operator.log_in("an-unknown-client-key")
    expect(operator.page.locator("#login-notes .notice")).to_be_visible()
    operator.check_no_overflow()
    operator.log_in(ADMIN_KEY)
    expect(operator.page.locator("#nodes tbody tr")).to_have_count(len(NODES))


def keeps_a_session_that_the_cookie_alone_cannot_use(operator):
    page = operator.page
    (cookie,) = page.context.cookies()
    assert requests.get(NODES[0] + "/status", cookies={cookie["name"]: cookie["value"]}).status_code == 401

    page.reload()
    page.wait_for_selector("#nodes")
    with page.context.expect_page() as opened:
        page.evaluate("open(location.href, '_blank', 'noopener')")
    tab = opened.value
    tab.get_by_role("link", name="/metrics").click()
    expect(tab.locator("pre")).to_contain_text("wxkeeper_connections")
    tab.close()


def finds_the_client_that_used_up_the_quota(operator):
    operator.expand_banner()
    operator.activate(operator.page.get_by_role("link", name=operator.localized("Usage by client", "查看各客户端用量")))
    used_up = operator.localized("Quota used up", "额度已用完")
    operator.expect_text("#usage tbody tr", re.compile(f"{SEND_PATH}.*{used_up}.*campaign.*90%"))


def finds_out_why_a_call_failed(operator, rid):
    page = operator.page
    operator.open("calls")
    operator.fill("[name=search]", f"reach max api daily quota limit rid: {rid}")
    expect(page.locator("#calls tbody tr")).to_have_text([re.compile(f"45009.*{rid}.*shop")])
    operator.expect_text("#explanations", operator.localized("quota", "额度"))

    page.go_back()
    expect(page.locator("[name=search]")).to_have_value("")
    operator.expect_text("#calls tbody", "campaign")
    page.go_forward()
    expect(page.locator("#calls tbody tr")).to_have_count(1)


def finds_who_still_uses_the_old_key(operator):
    operator.open("clients")
    operator.expect_text("#old-keys", re.compile("shop.*10.0.0.35"))
    expect(operator.page.locator("#old-keys")).not_to_contain_text("10.0.0.21")
    operator.activate(operator.page.locator("#old-keys a"))
    operator.expect_text("#keys", re.compile("10.0.0.21.*10.0.0.35.*" + operator.localized("Not migrated", "尚未更换")))


def take_new_key(operator):
    """Copies the key, runs the first example, and closes the dialog."""
    page = operator.page
    key = page.text_content("#new-key")
    operator.activate(page.locator("#new-key + button"))
    operator.expect_text("#new-key + button", operator.localized("Copied", "已复制"))
    operator.check_no_overflow()
    example = page.text_content("#snippet").replace("console.test", "127.0.0.1")
    assert b"access_token" in subprocess.run(example, shell=True, capture_output=True).stdout

    operator.close_dialog()
    expect(page.locator("dialog")).to_be_empty()
    operator.open("calls")
    operator.activate(page.locator("[name=client]"), "End")
    page.keyboard.press("Control+V")
    expect(page.locator("[name=client]")).to_have_value(key)
    return key


def adds_edits_rotates_and_revokes_a_client(operator):
    page = operator.page
    name = f"crm-{operator.language}"
    operator.open("clients")
    operator.press("Add client", "添加客户端")
    operator.fill("#field-id", name)
    operator.toggle("wxshop")
    operator.activate(page.locator("dialog summary"))
    operator.fill("#field-from", "nowhere")
    operator.fill("[name='limits.reads']", "fast")
    operator.submit()
    expect(page.locator("[aria-invalid]")).to_have_count(2)
    operator.check_no_overflow()
    operator.fill("#field-from", "127.0.0.1")
    operator.fill("[name='limits.reads']", "50/s")
    operator.submit()
    first_key = take_new_key(operator)

    page.goto(f"{operator.url}#/clients/{name}")
    operator.press("Edit", "编辑")
    operator.enter({"role": "custom"})
    operator.toggle("listen")
    operator.confirm()
    operator.expect_text("#settings", re.compile("listen.*login.*127.0.0.1.*50/s"))

    operator.press("Rotate key", "更换密钥")
    operator.enter({"period": "custom", "grace": "36h"})
    operator.submit()
    second_key = take_new_key(operator)
    assert [read_status(first_key), read_status(second_key)] == [200, 200]

    page.goto(f"{operator.url}#/clients/{name}")
    operator.press("Revoke", "吊销")
    operator.confirm()
    assert [read_status(first_key), read_status(second_key)] == [401, 401]


def adds_an_app_changes_its_secret_and_removes_it(operator):
    appid = f"wxnew{operator.language}"
    simulate("apps", appid=appid, secret="1" * 32)
    operator.open("apps")
    operator.press("Add app", "添加应用")
    operator.fill("#field-appid", appid)
    operator.fill("#field-secret", "0" * 32)
    operator.submit()
    operator.expect_text("[data-name=secret] .field-errors", "40125")
    operator.check_no_overflow()
    operator.fill("#field-secret", "1" * 32)
    operator.confirm()
    operator.expect_text("#tokens", operator.localized("Healthy", "正常"))

    simulate("apps", appid=appid, secret="2" * 32)
    operator.press("Change secret", "更换 AppSecret")
    operator.fill("#field-secret", "2" * 32)
    operator.confirm()
    operator.expect_text("#history", operator.localized("changed the secret", "AppSecret"))

    subscribes_and_discards_the_backlog(operator, appid)
    operator.press("Remove", "删除")
    operator.confirm()
    assert read_status(ADMIN_KEY, appid) == 404


def subscribes_and_discards_the_backlog(operator, appid):
    keys = {"CALLBACK_TOKEN": "aToken", "CALLBACK_AES_KEY": "k" * 43}
    operator.press("Set keys", "设置密钥")
    operator.fill("#field-token", keys["CALLBACK_TOKEN"])
    operator.page.check("[name=mode][value=plain]")
    operator.confirm()
    operator.expect_text("#callback", operator.localized("Plain", "明文模式"))

    operator.press("Set keys", "设置密钥")
    operator.page.check("[name=mode][value=safe]")
    operator.fill("#field-aes-key", keys["CALLBACK_AES_KEY"])
    operator.confirm()

    operator.press("Add subscriber", "添加订阅方")
    operator.fill("#field-id", "crm")
    operator.fill("#field-url", "http://169.254.169.254/")
    operator.submit()
    operator.expect_text("[data-name=url] .field-errors", "subscriber-networks")
    operator.check_no_overflow()
    operator.fill("#field-url", "http://127.0.0.1:1/wechat")
    operator.confirm()

    push = [os.environ["LAB"], "push", f"{NODES[-1]}/callback/{appid}", "confidential"]
    subprocess.run(push, env={**os.environ, **keys}, check=True)
    operator.open("callbacks")
    operator.expect_text("#subscribers", operator.localized("Cannot connect", "无法连接订阅方"))
    operator.expect_text("#subscribers tbody", "admin")
    operator.expect_text("#events", "text")
    assert "confidential" not in operator.page.content()
    operator.check_no_overflow()
    operator.press("Retry now", "立即重试")
    operator.confirm()
    operator.press("Discard", "清空积压")
    operator.confirm()
    expect(operator.page.locator("#subscribers .badge.healthy")).to_be_visible()

    operator.activate(operator.page.locator(f"#subscribers a[href='#/apps/{appid}']"))
    operator.press("Unsubscribe", "取消订阅")
    operator.confirm()
    expect(operator.page.locator("#callback tbody tr")).to_have_count(0)


def edits_every_app_setting_and_keeps_the_others(operator):
    path = "/admin/apps/wxfull"
    simulate("apps", appid="wxfull", secret="3" * 32)
    operator.open("apps")
    operator.press("Add app", "添加应用")
    operator.enter({"kind": "mini-program", "appid": "wxfull", "secret": "3" * 32, "api": "classic"})
    operator.enter({"tickets": "jsapi", "js-domains": "https://", "drop-in": "appsecret", "publish": "wechatpy"})
    operator.submit()
    expect(operator.page.locator("[name=js-domains][aria-invalid]")).to_be_in_viewport()
    operator.enter({"js-domains": "a.example, b.example"})
    operator.confirm()
    before = settings_at(path)
    assert before["js-domains"] == ["a.example", "b.example"], before

    operator.press("Edit", "编辑")
    operator.enter({"name": "Renamed"})
    operator.confirm()
    assert settings_at(path) == {**before, "name": "Renamed"}

    operator.press("Edit", "编辑")
    operator.enter({"api": "none", "delete-secret": "yes"})
    expect(operator.page.locator("#token-warning")).to_be_visible()
    operator.confirm()
    assert not settings_at(path)["has_secret"]

    operator.press("Edit", "编辑")
    admin("PUT", path, name="Changed elsewhere")
    operator.submit()
    operator.expect_text(".form-error", "Nothing was saved")
    operator.close_dialog()
    admin("DELETE", path)


def adds_an_app_for_callbacks_only(operator):
    operator.open("apps")
    operator.press("Add app", "添加应用")
    operator.enter({"kind": "wecom", "appid": "hr", "corpid": "ww1", "api": "none"})
    operator.confirm()
    operator.expect_text("#tokens", "No token is needed")
    operator.press("Set keys", "设置密钥")
    operator.enter({"token": "aToken", "aes-key": "k" * 43})
    operator.confirm()
    edits_every_subscriber_setting_and_keeps_the_others(operator, "/admin/apps/hr")
    operator.press("Turn off", "停用")
    operator.confirm()
    assert "callback" not in settings_at("/admin/apps/hr")

    operator.page.goto(f"{operator.url}#/apps?search=hr")
    operator.expect_text("#apps tbody", "No token needed")
    admin("DELETE", "/admin/apps/hr")


def edits_every_subscriber_setting_and_keeps_the_others(operator, path):
    operator.press("Add subscriber", "添加订阅方")
    operator.enter({"id": "crm", "url": "http://127.0.0.1:1/wx?k=1", "replies": "true", "types": "text"})
    operator.enter({"mode": "safe", "keys": "own", "token": "ownToken", "aes-key": "o" * 43})
    operator.confirm()

    operator.press("Edit", "编辑", within="#callback")
    operator.enter({"keys": "own", "token": "newToken"})
    # The node never shows secrets, so check that the request leaves out the URL and the other key.
    with operator.page.expect_request(lambda request: request.method == "PUT") as sent:
        operator.confirm()
    patch = {"id": "crm", "replies": "true", "types": ["text"], "mode": "safe", "token": "newToken"}
    assert sent.value.post_data_json == {"callback": {"subscribers": [patch]}}

    operator.press("Edit", "编辑", within="#callback")
    operator.enter({"delivery": "client", "client": "admin"})
    operator.submit()
    operator.expect_text("[data-name=keys] .field-errors", "new destination")
    operator.enter({"keys": "app"})
    operator.confirm()
    assert settings_at(path)["callback"]["subscribers"][0]["client"] == "admin"


def chooses_each_role(operator):
    path = "/admin/clients/roles"
    operator.open("clients")
    operator.press("Add client", "添加客户端")
    operator.enter({"id": "roles", "role": "gateway", "apps": "wxshop", "calls": "/cgi-bin/message/"})
    operator.enter({"limits.calls": "5/s", "limits.reports": "7/s"})
    operator.expect_text("#access-note", "gets a pass")
    operator.submit()
    operator.page.wait_for_selector("#new-key")
    operator.close_dialog()
    before = settings_at(path)
    assert before["can"] == ["login", "call"], before

    operator.press("Edit", "编辑")
    expect(operator.page.locator("[value=gateway]")).to_be_checked()
    operator.confirm()
    assert settings_at(path) == before

    del before["calls"]
    for role, note, changes in [
        ("token", "gets the real token", {"can": ["read", "refresh", "login"]}),
        ("monitor", "neither", {"can": ["observe"]}),
        ("admin", "all apps", {"can": ["admin"], "apps": "all"}),
    ]:
        operator.press("Edit", "编辑")
        operator.enter({"role": role})
        if role == "admin":
            operator.enter({"admin-key": ADMIN_KEY})
        operator.expect_text("#access-note", note)
        operator.confirm()
        assert settings_at(path) == {**before, **changes}
    admin("DELETE", path)


def enters_the_key_again_to_get_an_admin_key(operator):
    def confirm_with_key():
        for wrong_key in ["", "not-the-admin-key"]:
            operator.enter({"admin-key": wrong_key})
            operator.submit()
            operator.expect_text("[data-name=admin-key] .field-errors", operator.localized("valid", "有效"))
        operator.enter({"admin-key": ADMIN_KEY})
        operator.submit()
        assert read_status(operator.page.text_content("#new-key")) == 200
        operator.close_dialog()

    operator.open("clients")
    operator.press("Add client", "添加客户端")
    operator.enter({"id": "deputy", "role": "admin"})
    confirm_with_key()
    operator.press("Rotate key", "更换密钥")
    confirm_with_key()
    operator.press("Edit", "编辑")
    operator.enter({"role": "monitor", "admin-key": ADMIN_KEY})
    operator.confirm()
    admin("DELETE", "/admin/clients/deputy")


def imports_an_app_from_the_file(operator):
    operator.page.goto(f"{operator.url}#/apps/wx11")
    operator.press("Import", "导入")
    operator.confirm()
    operator.expect_text("#settings", "Console or API")


def check_that_the_forms_saved_every_setting():
    """Relies on ReferenceTests to check that keys.md lists exactly the settings that the node reads."""
    documented = set(re.findall(r"^\| `((?:apps|clients)\[\][^`]+)`", REFERENCE.read_text("utf-8"), re.MULTILINE))
    unsaved = documented - saved_settings
    assert unsaved == NOT_IN_REQUEST_BODIES, f"add a field, and fill it in here: {unsaved ^ NOT_IN_REQUEST_BODIES}"


def sees_the_view_below_many_long_alarms(operator):
    page = operator.page
    status = admin("GET", "/status")
    text = operator.localized("most requests from this program are failing; ", "该程序的大部分请求都失败了；") * 8
    problem = {"level": "critical", "summary": text, "advice": text, "apps": status["apps"][:5], "app_count": 9}
    status["problems"] = [{**problem, "code": f"problem-{number}"} for number in range(20)]
    original_size = page.viewport_size
    page.set_viewport_size(PHONE)
    operator.open("overview")
    page.route("**/status?limit=*", lambda route: route.fulfill(json=status))
    expect(page.locator(".advice")).to_have_count(20)

    expect(page.locator("#problems")).to_be_in_viewport(ratio=1)
    assert page.locator(".view").bounding_box()["y"] < PHONE["height"] / 2
    operator.check_no_overflow()

    operator.expand_banner()
    expect(page.locator(".advice:visible")).to_have_count(20)
    expect(page.locator("#problems h2").first).to_be_in_viewport(ratio=1)
    expect(page.locator("#problems > button")).to_be_in_viewport()
    operator.check_no_overflow()

    page.locator(".affected a").first.click()
    expect(page.locator(".advice:visible")).to_have_count(0)
    expect(page.locator("h1")).to_be_in_viewport()
    page.unroute("**/status?limit=*")
    page.set_viewport_size(original_size)


def checks_every_view_at_every_width(operator):
    page = operator.page
    original_size = page.viewport_size
    for view in ("overview", "apps", "apps/wxshop", "clients", "clients/shop", "calls", "callbacks", "nodes"):
        page.goto(f"{operator.url}#/{view}")
        page.wait_for_selector(f"nav [aria-current][href='#/{view.split('/')[0]}']")
        expect(page.locator("[aria-busy]")).to_have_count(0)
        for width in (390, 801, 1440):
            page.set_viewport_size({"width": width, "height": 800})
            operator.check_no_overflow()
        if operator.language == "zh":
            assert not re.search("[a-z]+ [a-z]+ [a-z]+", page.inner_text("#page").replace("systemctl ", "")), view
    page.set_viewport_size(original_size)


def paginates_and_searches_without_losing_focus(operator):
    page = operator.page
    rows = page.locator("#apps tbody tr")
    operator.open("apps")
    operator.press("Next", "下一页")
    expect(rows).to_have_count(2)
    operator.fill("[name=search]", "商城")
    expect(rows.locator("b")).to_have_text(["<i>商城</i>"])

    page.keyboard.press("Shift+Home")
    footer = page.locator("footer small")
    expect(footer).not_to_have_text(footer.text_content())
    assert page.evaluate("[document.activeElement.name, String(getSelection())]") == ["search", "商城"]


def sees_a_failing_token_and_retries(operator):
    page = operator.page
    page.goto(f"{operator.url}#/apps/wx10")
    simulate("fault", fault="error", appid="wx10", errcode=40125, times=1000)
    operator.press("Force a refresh", "强制刷新")
    for _ in range(20):  # A cluster that has just started may reject the request.
        operator.submit()
        if "40125" in page.text_content("dialog .form-error .notice"):
            break
        page.wait_for_timeout(1000)
    operator.close_dialog()
    operator.expect_text("#problems article", re.compile("AppSecret.*wx10.*What to do"))
    operator.activate(page.locator("#language"))
    operator.expect_text("#problems article", re.compile("AppSecret.*wx10.*处理方法"))
    operator.activate(page.locator("#language"))

    requests.delete(f"{SIMULATOR}/simulator/fault").raise_for_status()
    operator.activate(page.locator("#problems article button"))
    operator.confirm()
    expect(page.locator("#problems article")).to_have_class("healthy")
    operator.expect_text("#history", "40125")


def reconnects_and_changes_the_leader(operator):
    page = operator.page
    operator.open("nodes")
    page.context.set_offline(True)
    operator.expect_text("#problems", "Cannot connect")
    expect(page.locator(".view button")).to_have_count(0)
    page.context.set_offline(False)
    operator.press("Step down", "切换 leader")
    operator.confirm()
    operator.expect_text("#terms", "requested a step-down")


def must_confirm_revoking_the_last_admin(operator):
    operator.page.goto(f"{operator.url}#/clients/admin")
    operator.expect_text("#settings", "configuration file")
    expect(operator.page.get_by_role("button", name="Rotate key")).to_have_count(0)
    operator.press("Revoke", "吊销")
    operator.submit()
    operator.expect_text("dialog .form-error button", "Continue anyway")
    operator.close_dialog()


def sees_which_nodes_have_not_confirmed_a_revocation(operator):
    def fake_revocation(route):
        if route.request.method == "DELETE":
            route.fulfill(json={"pending": ["slow"], "other_keys": ["odd"]})
        else:
            route.continue_()

    page = operator.page
    page.goto(f"{operator.url}#/clients/caller")
    operator.press("Revoke", "吊销")
    page.route("**/admin/clients/caller", fake_revocation)
    operator.submit()
    operator.expect_text("dialog", re.compile("odd.*slow"))
    page.unroute("**/admin/clients/caller")
    operator.close_dialog()


def sees_that_the_scripts_cannot_be_loaded(operator):
    Balancer.blocked = "/console"
    operator.page.goto(operator.url)
    expect(operator.page.locator("#load-error")).to_be_visible()
    operator.page.goto("about:blank")
    Balancer.blocked = "/nothing"


def sees_that_the_balancer_blocks_a_path(operator):
    Balancer.blocked = "/admin"
    operator.open("clients")
    operator.expect_text("#clients", "拦截了 /admin")
    Balancer.blocked = "/nothing"


def logs_out_and_in_as_an_observer(operator):
    page = operator.page
    operator.open("apps")
    operator.press("Log out", "退出")
    page.wait_for_selector("#key")
    page.reload()
    operator.log_in(OBSERVER_KEY)
    operator.expect_text(".view", operator.localized("the admin permission", "admin 权限"))
    expect(page.locator(".view-header button")).to_have_count(0)


def returns_to_the_view_after_the_session_expires(operator):
    page = operator.page
    page.goto(f"{operator.url}#/calls?errcode=45009")
    page.context.clear_cookies()
    operator.expect_text("#login-notes", operator.localized("session has expired", "登录已失效"))
    operator.log_in(ADMIN_KEY)
    expect(page.locator("[name=errcode]")).to_have_value("45009")


def sees_what_is_unavailable_without_redis(operator):
    with socket.create_connection(("127.0.0.1", REDIS_PORT)) as redis:
        redis.sendall(b"SHUTDOWN NOSAVE\r\n")
        redis.recv(100)
    operator.expect_text("#problems", "Redis")
    operator.open("clients")
    operator.expect_text(".view .notice", "暂时无法读取")
    operator.expect_text("#clients", "shop")
    expect(operator.page.locator(".view-header button")).to_have_count(0)
    operator.open("overview")
    expect(operator.page.locator("#cluster tbody tr")).to_contain_text([re.compile("正常接收.*连不上 Redis")] * len(NODES))


def main(browser):
    balancer = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Balancer)
    threading.Thread(target=balancer.serve_forever, daemon=True).start()
    balancer_url = f"http://console.test:{balancer.server_port}/wx/"

    english = new_operator(browser, NODES[0] + "/", "en", has_mouse=True, width=1440, theme="light")
    logs_in_and_arrives_at_the_linked_view(english)
    sees_a_failing_token_and_retries(english)
    reconnects_and_changes_the_leader(english)
    must_confirm_revoking_the_last_admin(english)
    sees_which_nodes_have_not_confirmed_a_revocation(english)
    edits_every_app_setting_and_keeps_the_others(english)
    adds_an_app_for_callbacks_only(english)
    chooses_each_role(english)
    imports_an_app_from_the_file(english)
    rid = create_problems()
    perform_common_tasks(english, rid)
    check_that_the_forms_saved_every_setting()
    english.page.close()

    chinese = new_operator(browser, balancer_url, "zh", has_mouse=False, width=390, theme="dark")
    sees_that_the_scripts_cannot_be_loaded(chinese)
    logs_in_and_arrives_at_the_linked_view(chinese)
    keeps_a_session_that_the_cookie_alone_cannot_use(chinese)
    assert not chinese.page.evaluate("isSecureContext")
    sees_that_the_balancer_blocks_a_path(chinese)
    perform_common_tasks(chinese, rid)
    returns_to_the_view_after_the_session_expires(chinese)
    sees_what_is_unavailable_without_redis(chinese)


def perform_common_tasks(operator, rid):
    finds_the_client_that_used_up_the_quota(operator)
    finds_out_why_a_call_failed(operator, rid)
    finds_who_still_uses_the_old_key(operator)
    paginates_and_searches_without_losing_focus(operator)
    adds_edits_rotates_and_revokes_a_client(operator)
    enters_the_key_again_to_get_an_admin_key(operator)
    adds_an_app_changes_its_secret_and_removes_it(operator)
    checks_every_view_at_every_width(operator)
    sees_the_view_below_many_long_alarms(operator)
    logs_out_and_in_as_an_observer(operator)


expect.set_options(timeout=TIMEOUT_MS)
with sync_playwright() as playwright:
    # Browsers treat localhost as a secure context, so testing plain HTTP needs another host name.
    arguments = ["--disable-gpu", "--no-proxy-server", "--host-resolver-rules=MAP console.test 127.0.0.1"]
    try:
        main(playwright.chromium.launch(executable_path="/usr/bin/chromium", args=arguments))
    finally:
        assert not errors, errors
