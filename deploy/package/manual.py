#!/usr/bin/env python3
"""Writes the manual page wxkeeper(1), from what the program says about itself:

    wxkeeper --experimental-dump-help | manual.py VERSION
"""

import json
import re
import sys


def escaped(text):
    """Text as troff takes it: no line of it is a command, and a dash can be copied."""
    text = text.replace("\\", "\\e").replace("-", "\\-")
    return re.sub(r"^([.'])", r"\\&\1", text, flags=re.MULTILINE)


def paragraphs(text):
    return "\n.PP\n".join(escaped(part) for part in text.split("\n\n"))


def option(argument):
    """How an argument is written: `--config config`."""
    names = [("--" if name["kind"] == "long" else "-") + name["name"] for name in argument.get("names", [])]
    value = argument.get("valueName", "")
    if argument["kind"] == "positional":
        return f"\\fI{escaped(value)}\\fR"
    bold = ", ".join(f"\\fB{escaped(name)}\\fR" for name in names)
    return bold if argument["kind"] == "flag" else f"{bold} \\fI{escaped(value)}\\fR"


def told(command):
    """A command: what it does, and its options but for those that every command has."""
    yield f".SS wxkeeper {escaped(command['commandName'])}"
    yield paragraphs(command["abstract"])
    if "discussion" in command:
        yield ".PP\n" + paragraphs(command["discussion"])
    for argument in command.get("arguments", []):
        if argument["shouldDisplay"] and argument["valueName"] not in ("help", "version"):
            yield f".TP\n{option(argument)}\n{paragraphs(argument.get('abstract', ''))}"


def page(program, version):
    yield f'.TH WXKEEPER 1 "" "wxkeeper {version}" "User Commands"'
    yield f".SH NAME\nwxkeeper \\- {escaped(program['abstract'][0].lower() + program['abstract'][1:].rstrip('.'))}"
    yield ".SH SYNOPSIS\n.B wxkeeper\n.I command\n.RI [ option ...]"
    yield ".SH COMMANDS"
    for command in program["subcommands"]:
        if command["shouldDisplay"] and command["commandName"] != "help":
            yield from told(command)
    yield """.SH FILES
.TP
.I /etc/wxkeeper/wxkeeper.yaml
The configuration of the service.
.TP
.I /usr/share/doc/wxkeeper/
How to install it, every key of the configuration, the HTTP interface, and what is promised.
.SH EXIT STATUS
.TP
.B 0
Done.
.TP
.B 1
It failed.
.TP
.B 64
The command line is wrong.
.TP
.B 69
The node, Redis or WeChat could not be reached.
.TP
.B 78
The configuration is wrong."""


if __name__ == "__main__":
    print("\n".join(page(json.load(sys.stdin)["command"], sys.argv[1])))
