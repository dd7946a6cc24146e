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
    # wxkeeper retries when that is safe. wechatpy would retry forever, and resend uploads without their content.
    client.auto_retry = False
    return client
