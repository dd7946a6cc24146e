"""Sends a message with wechatpy, which has cached a revoked token and knows wxkeeper only as its token URL."""
import os

from wechatpy import WeChatClient

URL, KEY, APPID, WECHAT, REVOKED = (os.environ[name] for name in ("URL", "KEY", "APPID", "WECHAT", "REVOKED"))


class Client(WeChatClient):
    API_BASE_URL = WECHAT + "/cgi-bin/"

    def _fetch_access_token(self, url, params):
        return super()._fetch_access_token(URL + "/cgi-bin/token", params)


Client(APPID, KEY, access_token=REVOKED).message.send_text("openid", "hello")
