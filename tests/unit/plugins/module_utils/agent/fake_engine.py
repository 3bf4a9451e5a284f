# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A storage engine port with one shard."""

import socket
import struct
import threading
import weakref

from ansible_collections.robustmq.placement_center.plugins.module_utils.server.mqtt_records import (
    encode_string,
)


def encode_record(offset, payload, is_from_client):
    author = b"\1\1" + encode_string("client") + bytes(8) if is_from_client else b"\0"
    metadata = struct.pack("<Q", offset) + encode_string("shard") + bytes(4 + 3 + 20)
    return metadata + author + struct.pack("<Q", len(payload)) + payload


def encode_reply(records):
    body = b"".join(records)
    body += bytes(-len(body) % 4)
    table, start = len(body), 0
    for record in records:
        body += struct.pack("<iI", start - len(body), len(record))
        start += len(record)
    body += struct.pack("<iI", table - len(body), len(records))
    header = b"\1" + bytes(23)
    return struct.pack(">IBI24sI", len(header) + len(body), 2, len(header), header, len(body)) + body


class FakeEngine:
    """``messages`` has each message's payload, and whether a client has written it."""

    def __init__(self):
        self.messages = []
        listener = socket.create_server(("127.0.0.1", 0))
        self._port = listener.getsockname()[1]
        weakref.finalize(self, listener.shutdown, socket.SHUT_RDWR)
        threading.Thread(target=_accept, args=(listener, self.messages), daemon=True).start()

    def format_config(self):
        return f"[storage_runtime]\ntcp_port = {self._port}\n"


def _accept(listener, messages):
    with listener:
        while True:
            try:
                connection = listener.accept()[0]
            except OSError:  # the test has ended
                return
            threading.Thread(target=_serve, args=(connection, messages), daemon=True).start()


def _serve(connection, messages):
    with connection:
        while request := connection.recv(4096):
            first, max_bytes, count = struct.unpack("<Q24xQQ8x", request[-56:])
            records = []
            for offset, (payload, is_from_client) in enumerate(messages[first : first + count], first):
                if (max_bytes := max_bytes - len(payload)) < 0 and records:
                    break
                records.append(encode_record(offset, payload, is_from_client))
            connection.sendall(encode_reply(records))
