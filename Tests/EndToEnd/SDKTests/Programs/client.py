"""client.py JOB LIBRARY: see SDKCaller.swift."""
import itertools
import json
import os
import subprocess
import sys
import time
import urllib.request

import requests
from keeper import Keeper

URL, KEY, APPID, WECHAT, NAME = (os.environ[name] for name in ("URL", "KEY", "APPID", "WECHAT", "NAME"))
JOB, LIBRARY = sys.argv[1:]
keeper = Keeper(URL, KEY + "\n", APPID)  # as read from a file
session = requests.Session()


def request(url, body=None):
    headers = {"Authorization": "Bearer " + KEY} if url.startswith(URL + "/token") else {}
    data = body and json.dumps(body).encode()
    if LIBRARY == "urllib":
        return json.load(urllib.request.urlopen(urllib.request.Request(url, data, headers)))
    if LIBRARY == "curl":
        options = [("url", url)] + [("header", "%s: %s" % header) for header in headers.items()]
        options += [("data", data.decode()), ("header", "Expect: 100-continue")] if data else []
        config = "\n".join(f"{name} = {json.dumps(value)}" for name, value in options)
        return json.loads(subprocess.check_output(["curl", "-fsS", "--http2", "-K", "-"], input=config.encode()))
    # .NET sends JSON bodies in chunks.
    data = iter([data]) if data and LIBRARY == "chunked" else data
    response = session.request("POST" if data else "GET", url, data=data, headers=headers)
    response.raise_for_status()
    return response.json()


def read():
    request(f"{URL}/cgi-bin/token?grant_type=client_credential&appid={APPID}&secret={KEY}")["access_token"]
    login = {"grant_type": "client_credential", "appid": APPID, "secret": KEY}
    request(URL + "/cgi-bin/stable_token", login)["access_token"]
    return request(f"{URL}/token?appid={APPID}")["access_token"]


def use_token(_):
    token = read()
    if "ip_list" in request(f"{WECHAT}/cgi-bin/getcallbackip?access_token={token}"):
        return token
    return request(URL + "/token/refresh", {"appid": APPID, "access_token": token})["access_token"]


def use_sdk(_):
    sdk.get(WECHAT + "/cgi-bin/getcallbackip")
    return sdk.token if LIBRARY == "werobot" else sdk.access_token


def send_with_onepush(text):
    response = onepush.notify(
        "wechatworkapp", corpid=os.environ["CORPID"], corpsecret=KEY, agentid="1", content=text, custom_url=URL)
    assert response.ok and response.json()["errcode"] == 0, f"HTTP {response.status_code} {response.text}"


def send_with_wechatpy(text):
    sdk.message.send_text("openid", text)


def new_code():
    """Returns a login code, which a user's phone would normally send."""
    return request(WECHAT + "/simulator/code", {"appid": APPID, "openid": "user"})["code"]


def log_in_with_wechatpy(_):
    sdk.wxa.code_to_session(new_code())["session_key"]
    oauth = via_gateway(URL, WeChatOAuth(APPID, KEY, "https://shop.example/"))
    oauth.fetch_access_token(new_code())
    assert oauth.check_access_token()
    return oauth.get_user_info()["openid"]


step = use_sdk
if LIBRARY == "onepush":
    import onepush
    step = send_with_onepush
elif JOB in ("messages", "logins"):
    from gateway_wechatpy import via_gateway
    from wechatpy import WeChatClient, WeChatOAuth
    sdk = via_gateway(URL, WeChatClient(APPID, KEY))
    step = send_with_wechatpy if JOB == "messages" else log_in_with_wechatpy
elif LIBRARY == "wechatpy":
    from keeper_wechatpy import KeeperClient
    sdk = KeeperClient(keeper)
elif LIBRARY == "werobot":
    from keeper_werobot import KeeperRobot
    sdk = KeeperRobot(keeper, enable_session=False, token="unused").client
elif LIBRARY == "wechatpy-redis":
    from redis import Redis
    from wechatpy import WeChatClient
    from wechatpy.session.redisstorage import RedisStorage
    sdk = WeChatClient(APPID, "none", session=RedisStorage(Redis(port=int(os.environ["REDIS"]))), auto_retry=False)
else:
    step = use_token

for number in itertools.takewhile(lambda _: not os.path.exists(os.environ["STOP"]), itertools.count(1)):
    try:
        print("ok", step(f"{NAME} 消息 {number}"), flush=True)
    except Exception as error:
        response = getattr(error, "response", None)
        print("error", "" if response is None else f"HTTP {response.status_code}", repr(error), flush=True)
    time.sleep(int(os.environ["PAUSE"]) / 1000)
