"""Plays WeChat and WeCom with wechatpy's own cryptography: checks a node's callback URLs, and pushes to them.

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


def seal(crypto, message):
    """Returns the envelope, its ciphertext, and the query that signs it."""
    envelope = crypto.encrypt_message(message, "1234", str(int(time.time())))
    fields = xmltodict.parse(envelope)["xml"]
    query = {"msg_signature": fields["MsgSignature"], "timestamp": fields["TimeStamp"], "nonce": fields["Nonce"]}
    return envelope, fields["Encrypt"], query


def checks_the_url_of_an_official_account():
    signer = WeChatSigner()
    signer.add_data(TOKEN, "1714036504", "1234")
    query = {"signature": signer.signature, "timestamp": "1714036504", "nonce": "1234", "echostr": "42"}
    assert requests.get(f"{URL}/callback/wxshop", params=query).text == "42"


def checks_the_url_of_a_wecom_application(crypto):
    _, ciphertext, query = seal(crypto, "1616140317555161061")
    answer = requests.get(f"{URL}/callback/notifier", params={**query, "echostr": ciphertext})
    assert answer.content == b"1616140317555161061", answer.text


def push(crypto, appid):
    envelope, _, query = seal(crypto, MESSAGE)
    return requests.post(f"{URL}/callback/{appid}", params=query, data=envelope)


wechat = WeChatCrypto(TOKEN, AES_KEY, "wxshop")
wecom = WeComCrypto(TOKEN, AES_KEY, os.environ["CORPID"])
checks_the_url_of_an_official_account()
checks_the_url_of_a_wecom_application(wecom)
assert push(wechat, "wxshop").text == "success"
assert push(wecom, "notifier").text == "success"
assert push(wechat, "notifier").status_code == 403
