"""media.py LIBRARY: revokes the token before each upload and download, and checks that the hook retries."""
import io
import os
import sys
from urllib.parse import urlsplit

import requests
from keeper import Keeper

URL, KEY, APPID, WECHAT = (os.environ[name] for name in ("URL", "KEY", "APPID", "WECHAT"))
FILE = os.urandom(50_000)
keeper = Keeper(URL, KEY, APPID)
sent = []
send = requests.Session.send


def send_to_simulator(session, request, **options):
    """Both SDKs hardcode WeChat's host."""
    if urlsplit(request.url).hostname == "api.weixin.qq.com":
        request.url = WECHAT + request.path_url
        sent.append(request)
    return send(session, request, **options)


class Pipe(io.BytesIO):
    """A file that cannot be rewound."""

    name = "picture.jpg"

    def seek(self, *_):
        raise io.UnsupportedOperation()


def after_revocation(call):
    keeper.token()
    requests.post(WECHAT + "/simulator/revoke", json={"appid": APPID}).raise_for_status()
    sent.clear()
    result = call()
    assert len(sent) == 2, f"sent {len(sent)} times"
    return result


def check_upload(call):
    assert "media_id" in after_revocation(call)
    assert FILE in sent[1].body, "the retry lacks the file's content"
    assert b'filename="picture.jpg"' in sent[1].body, "the retry lacks the file name"


def check_download(call):
    assert after_revocation(call).headers["Content-Type"] == "image/jpeg"


requests.Session.send = send_to_simulator
if sys.argv[1] == "wechatpy":
    from keeper_wechatpy import KeeperClient
    client = KeeperClient(keeper)
    check_upload(lambda: client.media.upload("image", Pipe(FILE)))
    check_upload(lambda: client.material.add("image", ("picture.jpg", Pipe(FILE), "image/jpeg")))
    check_download(lambda: client.media.download("5000"))
    check_download(lambda: client.material.get("5000"))
else:
    from keeper_werobot import KeeperRobot
    client = KeeperRobot(keeper, enable_session=False, token="unused").client
    check_download(lambda: client.download_media("5000"))
    check_download(lambda: client.download_permanent_media("5000"))
    check_upload(lambda: client.upload_media("image", Pipe(FILE)))
    check_upload(lambda: client.upload_permanent_video("title", "introduction", Pipe(FILE)).json())
