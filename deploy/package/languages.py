#!/usr/bin/env python3
"""Copies ICU's locale data without the languages other than English: languages.py INPUT OUTPUT

Some data must remain, or Foundation's formatters crash.
"""

import re
import struct
import sys

# English, the root locale and the indexes.
LANGUAGE = r"(.*/)?(en|en_US|en_US_POSIX|en_001|root|pool|res_index)\.res"
KEPT = re.compile(LANGUAGE + r"|[^/]*(?<!unames)\.(icu|nrm)|brkitr/[a-z]*\.brk")
# Neither a language nor a country: supplementalData, zoneinfo64.
SHARED = re.compile(r"[a-z]{4,}[A-Za-z0-9]*\.res")


def is_kept(name):
    name = name.split("/", 1)[1]
    return (KEPT.fullmatch(name) or SHARED.fullmatch(name)) and not name.startswith("translit/")


def items(data, start):
    """Yields names and contents. The header is followed by a count, then by two offsets for each item."""
    (count,) = struct.unpack_from("<I", data, start)
    places = [struct.unpack_from("<II", data, start + 4 + 8 * index) for index in range(count)]
    ends = [place for _, place in places[1:]] + [len(data) - start]
    for (name, begin), end in zip(places, ends):
        name = data[start + name : data.index(0, start + name)].decode()
        yield name, data[start + begin : start + end]


def fewer(data):
    (start,) = struct.unpack_from("<H", data)
    kept = [(name.encode() + b"\0", contents) for name, contents in items(data, start) if is_kept(name)]
    names = b"".join(name for name, _ in kept)
    begin = 4 + 8 * len(kept)
    places, body = [], names + b"\0" * (-(begin + len(names)) % 16)
    name_at = begin
    for name, contents in kept:
        places.append(struct.pack("<II", name_at, begin + len(body)))
        name_at += len(name)
        body += contents + b"\0" * (-len(contents) % 16)
    return data[:start] + struct.pack("<I", len(kept)) + b"".join(places) + body


if __name__ == "__main__":
    with open(sys.argv[1], "rb") as source, open(sys.argv[2], "wb") as target:
        target.write(fewer(source.read()))
