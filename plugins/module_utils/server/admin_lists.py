# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lists of a broker's admin API, which show its memory, and the records for their rows. Pure.

The API needs no login from the broker's own pod.
"""

from __future__ import annotations

import codecs
import itertools
import json
import re
import struct
import typing as t
from collections.abc import Iterable, Iterator
from urllib.parse import urlencode

from .mqtt_records import encode_optional_number, encode_string
from .protocol import MalformedReply

Row = dict[str, t.Any]

MAX_SAMPLE_ROWS = 100  # the lists of connections and of sessions end after this many, without a next page
MAX_ROW_CHARACTERS = 1 << 22
_START = re.compile(r'\{\s*"code":\s*0,\s*"data":\s*\{\s*"\w+":\s*\[')
_SEPARATOR = re.compile(r"[\s,]*")
PROTOCOLS = ("Mqtt3", "Mqtt4", "Mqtt5")
QOS_LEVELS = ("AtMostOnce", "AtLeastOnce", "ExactlyOnce")
RETAIN_HANDLINGS = ("OnEverySubscribe", "OnNewSubscribe", "Never")


def build_list_path(kind: str, client_id_part: str = "") -> str:
    """Return the path of the list ``client``, ``session`` or ``subscribe``, for IDs that contain a text."""
    return f"/api/mqtt/{kind}/list?{urlencode({'limit': 2**31, 'client_id': client_id_part})}"


def split_rows(chunks: Iterable[bytes]) -> Iterator[Row]:
    """Yield the rows of a reply as they arrive, and raise MalformedReply unless the list is complete.

    A row of over MAX_ROW_CHARACTERS is left out. One client's last will or properties can be that long.
    """
    text, has_started, has_ended = "", False, False
    decode_row, texts = json.JSONDecoder().raw_decode, codecs.iterdecode(chunks, "utf-8")
    for chunk in texts:
        text, position = text + chunk, 0
        if not has_started and (start := _START.match(text)):
            has_started, position = True, start.end()
        while has_started and not has_ended:
            position = t.cast(re.Match[str], _SEPARATOR.match(text, position)).end()
            has_ended = text.startswith("]", position)
            if not text.startswith("{", position):
                break
            try:
                row, position = decode_row(text, position)
            except (ValueError, RecursionError):  # the rest of the row is in a later chunk
                if len(text) - position <= MAX_ROW_CHARACTERS:
                    break
                text, position = _skip_row(itertools.chain([text[position:]], texts)), 0
            else:
                yield row
        text = text[position:]
        if len(text) > MAX_ROW_CHARACTERS:
            break
    if not has_ended or len(text) > MAX_ROW_CHARACTERS:
        raise MalformedReply(f"The broker's reply is not a complete list: {text[:200]}")


def _skip_row(texts: Iterator[str]) -> str:
    """Read to the end of the first JSON object, and return the rest of the last piece of text."""
    depth, is_in_string, escape = 0, False, ""
    for text in texts:
        # Without the escaped characters, every quote starts or ends a string. Positions stay the same.
        plain = (escape + text).replace("\\\\", "..").replace('\\"', "..")[len(escape) :]
        escape = "\\" * plain.endswith("\\")
        for mark in re.finditer('["{}]', plain):
            is_in_string ^= mark[0] == '"'
            depth += 0 if is_in_string else {"{": 1, "}": -1}.get(mark[0], 0)
            if not depth:
                return text[mark.end() :]
    return ""


def encode_session(session: Row, connection_id: int | None) -> bytes:
    """Return the record of a listed session, with another connection or with none."""
    return b"".join(
        [
            encode_string(session["tenant"]) + encode_string(session["client_id"]),
            struct.pack(
                "<Q?",
                session.get("session_expiry_interval", session.get("session_expiry")),
                session["is_contain_last_will"],
            ),
            encode_optional_number(session["last_will_delay_interval"]),
            # Only the list of connections has the second field, and the broker uses it only for those.
            struct.pack("<Q?", session["create_time"], session.get("is_persist_session", True)),
            encode_optional_number(connection_id),
            *(
                encode_optional_number(session[key])
                for key in ("broker_id", "reconnect_time", "distinct_time")
            ),
        ]
    )


def encode_subscription(row: Row, created_at: int) -> bytes:
    """Return the record of a listed subscription."""
    fields = [
        *(encode_string(row[key]) for key in ("tenant", "client_id", "path")),
        struct.pack("<QI", row["broker_id"], PROTOCOLS.index(row["protocol"])),
        encode_string(row["path"]),
        struct.pack("<I??", QOS_LEVELS.index(row["qos"]), row["no_local"], row["preserve_retain"]),
        struct.pack("<IH", RETAIN_HANDLINGS.index(row["retain_handling"]), row["pk_id"]),
    ]
    properties = json.loads(row["properties"])
    fields.append(bytes([properties is not None]))
    if properties is not None:
        fields += [
            encode_optional_number(properties["subscription_identifier"]),
            struct.pack("<Q", len(properties["user_properties"])),
            *(encode_string(text) for pair in properties["user_properties"] for text in pair),
        ]
    return b"".join(fields) + struct.pack("<Q", created_at)


def is_subscription(row: t.Any) -> bool:
    """Return whether a value is a row for which the server accepts a record."""
    try:
        return bool(encode_subscription(row, 0) and row["client_id"] and row["path"])
    except (ValueError, LookupError, TypeError, AttributeError, RecursionError, struct.error):
        return False


def build_subscription_row(tenant: str, client_id: str, topic_filter: str, broker_id: int) -> Row:
    """Return the row of a subscription at QoS 0, without options."""
    return {
        "tenant": tenant,
        "client_id": client_id,
        "path": topic_filter,
        "broker_id": broker_id,
        "protocol": PROTOCOLS[-1],
        "qos": QOS_LEVELS[0],
        "no_local": 0,
        "preserve_retain": 0,
        "retain_handling": RETAIN_HANDLINGS[0],
        "pk_id": 1,
        "properties": "null",
    }
