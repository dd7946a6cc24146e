"""Sends wechatpy's calls and logins through wxkeeper's gateway."""
import re

import requests

WECHAT = re.compile(r"^https?://(api|qyapi)\.weixin\.qq\.com")


class GatewaySession(requests.Session):
    """wechatpy has WeChat's host in dozens of places, so this replaces it where the requests leave."""

    def __init__(self, url):
        super().__init__()
        self.url = url.rstrip("/")

    def request(self, method, url, **options):
        return super().request(method, WECHAT.sub(self.url, url), **options)


def via_gateway(url, client):
    """Points a WeChatClient, for WeChat or WeCom, or a WeChatOAuth at wxkeeper, and returns it."""
    client._http = GatewaySession(url)
    # wxkeeper repeats what is safe to repeat. wechatpy would do it without a limit, and uploads without their bytes.
    client.auto_retry = False
    return client
