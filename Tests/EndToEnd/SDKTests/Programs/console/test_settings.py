"""Checks that every setting of an app or a client has a field in some form."""

import re

from cluster import REPOSITORY

REFERENCE = REPOSITORY / "docs/reference/keys.md"
# These settings are part of the request's path, or are allowed only in the configuration file.
NOT_IN_REQUEST_BODIES = {
    "apps[].appid",
    "apps[].base-url",
    "apps[].publish[].key",
    "apps[].publish[].expires-key",
    "clients[].id",
    "clients[].key.until",
    "clients[].keys",
    "clients[].keys[].until",
}


def test_saves_every_documented_setting(operator, cluster):
    """Relies on ReferenceTests to check that keys.md lists exactly the settings that the node reads."""
    saved = set()

    def record(response):
        if response.request.method == "PUT" and response.ok:
            collection = re.search(r"/admin/(\w+)", response.url)[1]
            saved.update(key_paths(response.request.post_data_json, f"{collection}[]"))

    operator.page.on("response", record)
    fill_in_the_app_forms(operator, cluster)
    fill_in_the_callback_forms(operator)
    fill_in_the_client_form(operator)

    documented = set(re.findall(r"^\| `((?:apps|clients)\[\][^`]+)`", REFERENCE.read_text("utf-8"), re.MULTILINE))
    unsaved = documented - saved
    assert unsaved == NOT_IN_REQUEST_BODIES, f"add a field, and fill it in here: {unsaved ^ NOT_IN_REQUEST_BODIES}"


def fill_in_the_app_forms(operator, cluster):
    cluster.simulate("apps", appid="wxfull", secret="3" * 32)
    operator.open("apps")
    operator.press("Add app", "添加应用")
    operator.enter({"kind": "wecom", "appid": "hr", "corpid": "ww1", "api": "none"})
    operator.confirm()

    operator.open("apps")
    operator.press("Add app", "添加应用")
    operator.enter({"kind": "mini-program", "appid": "wxfull", "name": "Full", "secret": "3" * 32})
    operator.enter({"tickets": "jsapi", "js-domains": "a.example", "drop-in": "appsecret", "publish": "wechatpy"})
    operator.confirm()


def fill_in_the_callback_forms(operator):
    operator.press("Set keys", "设置密钥")
    operator.enter({"mode": "safe", "token": "aToken", "aes-key": "k" * 43})
    operator.confirm()

    operator.press("Add subscriber", "添加订阅方")
    operator.enter({"id": "crm", "url": "http://127.0.0.1:1/wx", "replies": "true", "types": "text"})
    operator.enter({"mode": "safe", "keys": "own", "token": "ownToken", "aes-key": "o" * 43})
    operator.confirm()

    operator.press("Edit", "编辑", within="#callback")
    operator.enter({"delivery": "client", "client": "admin", "keys": "app"})
    operator.confirm()


def fill_in_the_client_form(operator):
    operator.open("clients")
    operator.press("Add client", "添加客户端")
    operator.enter({"id": "crm", "role": "gateway", "apps": "wxshop", "calls": "/cgi-bin/message/"})
    operator.enter({"from": "127.0.0.1", "limits.reads": "3/s", "limits.calls": "5/s", "limits.reports": "7/s"})
    operator.enter({"until": "2999-01-31", "key.sha256": "a" * 64, "limits.daily-calls": "9"})
    operator.confirm()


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
