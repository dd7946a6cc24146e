"""Sends wechatpy's calls and logins through wxkeeper's gateway."""
import re

import requests
from wechatpy.client.base import BaseWeChatClient

WECHAT = re.compile(r"^https?://(api|qyapi)\.weixin\.qq\.com")
ACCESS_TOKEN = re.compile(r"(?<=[?&]access_token=)[^&]*")
TOKEN_REJECTED = re.compile(rb'\{"errcode":(40001|42001),')


class GatewaySession(requests.Session):
    """wechatpy has WeChat's host in dozens of places, so this replaces it where the requests leave."""

    def __init__(self, url, client):
        super().__init__()
        self.url = url.rstrip("/")
        self.client = client

    def request(self, method, url, **options):
        return super().request(method, WECHAT.sub(self.url, url), **options)

    def send(self, request, **options):
        response = super().send(request, **options)
        # The token of a WeChatOAuth belongs to a user, and is not a pass.
        has_pass = isinstance(self.client, BaseWeChatClient) and ACCESS_TOKEN.search(request.url)
        if not has_pass or not TOKEN_REJECTED.match(response.content):
            return response

        # The call was rejected before it was executed, so it is safe to retry with a new one.
        new_pass = self.client.fetch_access_token()["access_token"]
        request.url = ACCESS_TOKEN.sub(new_pass, request.url, count=1)
        return super().send(request, **options)


def via_gateway(url, client):
    """Points a WeChatClient, for WeChat or WeCom, or a WeChatOAuth at wxkeeper, and returns it."""
    client._http = GatewaySession(url, client)
    # wechatpy would retry forever, and resend uploads without their content.
    client.auto_retry = False
    return client
