"""Gives wechatpy invalid passes, and fails unless it replaces each one exactly once."""
import io
import os

from gateway_wechatpy import via_gateway
from wechatpy import WeChatClient, WeChatClientException

URL, KEY, APPID = (os.environ[name] for name in ("URL", "KEY", "APPID"))


def client_holding(token):
    return via_gateway(URL, WeChatClient(APPID, KEY, access_token=token))


client_holding("wxp_invalid").message.send_text("openid", "hello")
client_holding("a-real-token-from-the-cache").media.upload("image", ("a.jpg", io.BytesIO(b"x" * 50_000)))

# If the new pass is invalid too, the call fails instead of fetching a third.
client = client_holding("wxp_invalid")
passes = [{"access_token": "wxp_invalid"}] * 2
client.fetch_access_token = passes.pop
try:
    client.message.send_text("openid", "hello")
except WeChatClientException as error:
    assert error.errcode == 42001
else:
    raise AssertionError("the call succeeded with an invalid pass")
assert len(passes) == 1
