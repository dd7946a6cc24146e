"""subscribers.py PORT: three subscribers that follow their SDKs' documentation and use their own keys."""

import os
import sys
from urllib.parse import parse_qsl
from wsgiref.simple_server import make_server

import wechatpy
import wechatpy.enterprise
import werobot
from wechatpy.crypto import WeChatCrypto
from wechatpy.enterprise.crypto import WeChatCrypto as WeComCrypto
from wechatpy.utils import check_signature

TOKEN = os.environ["TOKEN"]
AES_KEY = os.environ["AES_KEY"]


def official_account(body, query):
    check_signature(TOKEN, query["signature"], query["timestamp"], query["nonce"])
    assert query["encrypt_type"] == "aes" and query["openid"] == "user"
    crypto = WeChatCrypto(TOKEN, AES_KEY, "wxshop")
    message = wechatpy.parse_message(
        crypto.decrypt_message(body, query["msg_signature"], query["timestamp"], query["nonce"]))
    reply = wechatpy.create_reply(f"wechatpy: {message.content}", message).render()
    return crypto.encrypt_message(reply, query["nonce"], query["timestamp"])


def wecom(body, query):
    crypto = WeComCrypto(TOKEN, AES_KEY, "ww1")
    message = wechatpy.enterprise.parse_message(
        crypto.decrypt_message(body, query["msg_signature"], query["timestamp"], query["nonce"]))
    reply = wechatpy.enterprise.create_reply(f"wechatpy: {message.content}", message).render()
    return crypto.encrypt_message(reply, query["nonce"], query["timestamp"])


robot = werobot.WeRoBot(token=TOKEN, app_id="wxrobot", encoding_aes_key=AES_KEY, enable_session=False)
robot.text(lambda message: f"WeRoBot: {message.content}")


def application(environ, start_response):
    handler = {"/wxshop": official_account, "/notifier": wecom}.get(environ["PATH_INFO"])
    if not handler:
        return robot.wsgi(environ, start_response)
    body = environ["wsgi.input"].read(int(environ["CONTENT_LENGTH"]))
    reply = handler(body, dict(parse_qsl(environ["QUERY_STRING"])))
    start_response("200 OK", [])
    return [reply.encode()]


server = make_server("127.0.0.1", int(sys.argv[1]), application)
print("listening", flush=True)
server.serve_forever()
