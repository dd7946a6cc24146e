#!/usr/bin/env -S python3 -u
"""Answers the prompts of `wxkeeper init` on a terminal: answer_init.py ADDRESS APPSECRET"""

import os
import pty
import sys

child, terminal = pty.fork()
if child == 0:
    os.execlp("wxkeeper", "wxkeeper", "init", "--id", "a", "--listen", sys.argv[1])
# Only the last answer to each prompt is valid.
questions = [
    ("AppID", "wx.1", "wx1"),
    ("Kind", "game", "mini-program"),
    ("AppSecret", "short", sys.argv[2]),
    ("App name", "x" * 65, "shop"),
    ("Redis URL", "http://a", "redis：//a", ""),
]
for prompt, *answers in questions:
    for answer in answers:
        shown = b""
        while not shown.endswith(b": "):
            shown += os.read(terminal, 1)
        assert prompt.encode() in shown, shown
        os.write(terminal, answer.encode() + b"\n")
assert os.wait()[1] == 0
