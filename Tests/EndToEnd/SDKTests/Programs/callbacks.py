"""Simulates WeChat and WeCom with wechatpy's crypto: verifies a node's callback URLs and pushes to them.

    callbacks.py URL
"""

import os
import sys
import time

import requests
import xmltodict
from wechatpy.crypto import WeChatCrypto
from wechatpy.enterprise.crypto import WeChatCrypto as WeComCrypto
from wechatpy.utils import WeChatSigner

URL = sys.argv[1]
TOKEN = os.environ["CALLBACK_TOKEN"]
AES_KEY = os.environ["CALLBACK_AES_KEY"]
MESSAGE = "<xml><MsgType><![CDATA[text]]></MsgType><Content><![CDATA[你好]]></Content></xml>"


def encrypt(crypto, message):
    """Returns the envelope, its ciphertext, and the query that signs it."""
    envelope = crypto.encrypt_message(message, "1234", str(int(time.time())))
    fields = xmltodict.parse(envelope)["xml"]
    query = {"msg_signature": fields["MsgSignature"], "timestamp": fields["TimeStamp"], "nonce": fields["Nonce"]}
    return envelope, fields["Encrypt"], query


def verify_official_account_url():
    signer = WeChatSigner()
    signer.add_data(TOKEN, "1714036504", "1234")
    query = {"signature": signer.signature, "timestamp": "1714036504", "nonce": "1234", "echostr": "42"}
    assert requests.get(f"{URL}/callback/wxshop", params=query).text == "42"


def verify_wecom_url(crypto):
    _, ciphertext, query = encrypt(crypto, "1616140317555161061")
    response = requests.get(f"{URL}/callback/notifier", params={**query, "echostr": ciphertext})
    assert response.content == b"1616140317555161061", response.text


def push(crypto, appid):
    envelope, _, query = encrypt(crypto, MESSAGE)
    return requests.post(f"{URL}/callback/{appid}", params=query, data=envelope)


wechat = WeChatCrypto(TOKEN, AES_KEY, "wxshop")
wecom = WeComCrypto(TOKEN, AES_KEY, os.environ["CORPID"])
verify_official_account_url()
verify_wecom_url(wecom)
assert push(wechat, "wxshop").text == "success"
assert push(wecom, "notifier").text == "success"
assert push(wechat, "notifier").status_code == 403
