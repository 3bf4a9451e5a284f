# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A minimal gRPC-web client for members, which shares no code with the collection."""

from __future__ import annotations

import http.client
import json
import typing as t
import urllib.parse
import urllib.request

SERVICE = "/meta.service.common.MetaServiceService"
V0_1_RAFT_SERVICE = "/placement.center.openraft.OpenRaftService"
# The real RobustMQ 0.1 server needs these service names. The reference member accepts both these and SERVICE.
V0_1_KV_SERVICE = "/placement.center.kv.KvService"
V0_1_STATUS_SERVICE = "/placement.center.inner.PlacementCenterService"
GRPC_WEB_HEADERS = {"Content-Type": "application/grpc-web+proto"}


def _encode_field(number: int, text: str) -> bytes:
    data = text.encode()
    return bytes([number << 3 | 2]) + _encode_varint(len(data)) + data


def _encode_varint(size: int) -> bytes:
    return bytes([size]) if size < 128 else bytes([size & 127 | 128]) + _encode_varint(size >> 7)


def _encode_frame(message: bytes) -> bytes:
    return b"\0" + len(message).to_bytes(4, "big") + message


def _call(address: str, method: str, message: bytes, service: str = SERVICE, timeout: float = 5) -> bytes:
    request = urllib.request.Request(
        f"http://{address}{service}/{method}", _encode_frame(message), GRPC_WEB_HEADERS
    )
    with urllib.request.urlopen(request, timeout=timeout) as response:
        return _parse_response(method, response.headers, response.read())


def _parse_response(method: str, headers: http.client.HTTPMessage, body: bytes) -> bytes:
    """Return the protobuf message in a gRPC-web response. Raise OSError if the call failed."""
    status = headers.get("grpc-status", "0")
    if status != "0" or b"grpc-status:0" not in body:
        raise OSError(
            f"{method}: grpc-status {status},"
            f" {urllib.parse.unquote(headers.get('grpc-message', ''))}{body[-60:]!r}"
        )
    return body[5 : 5 + int.from_bytes(body[1:5], "big")]


def read_metrics(host: str, port: int = 1228) -> dict[str, t.Any]:
    """Return a member's raft metrics by group."""
    message = _call(f"{host}:{port}", "ClusterStatus", b"", timeout=2)
    # Search for '{"', because a length byte before the JSON can have the value of a brace.
    return t.cast(dict[str, t.Any], json.loads(message[message.index(b'{"') :]))


def read_v0_1_metrics(host: str, port: int = 1228) -> dict[str, t.Any]:
    """Return the raft metrics of a RobustMQ 0.1 member. Its only group is unnamed, so a fixed key is used."""
    message = _call(f"{host}:{port}", "ClusterStatus", b"", service=V0_1_STATUS_SERVICE, timeout=2)
    return {"placement_center": json.loads(message[message.index(b'{"') :])}


def put_key(
    host: str, key: str, value: str, port: int = 1228, timeout: float = 5, service: str = SERVICE
) -> None:
    """Write a key. Raise OSError if the member does not acknowledge the write."""
    _call(
        f"{host}:{port}",
        "Set",
        _encode_field(1, key) + _encode_field(2, value),
        timeout=timeout,
        service=service,
    )


def delete_key(host: str, key: str, port: int = 1228, service: str = SERVICE) -> None:
    """Delete a key. Raise OSError if the member does not acknowledge the deletion."""
    _call(f"{host}:{port}", "Delete", _encode_field(1, key), service=service)


class MemberConnection:
    """A persistent connection to one member, for clients that write many keys."""

    def __init__(self, host: str, port: int = 1228, timeout: float = 2, service: str = SERVICE) -> None:
        self._connection, self._service = http.client.HTTPConnection(host, port, timeout=timeout), service

    def put(self, key: str, value: str) -> None:
        """Write a value, or raise OSError. The next write after an error opens a new connection."""
        try:
            self._connection.request(
                "POST",
                f"{self._service}/Set",
                _encode_frame(_encode_field(1, key) + _encode_field(2, value)),
                GRPC_WEB_HEADERS,
            )
            response = self._connection.getresponse()
            _parse_response("Set", response.headers, response.read())
        except (OSError, http.client.HTTPException) as exc:
            self.close()
            raise OSError(str(exc)) from exc

    def close(self) -> None:
        """Close the connection."""
        self._connection.close()


def get_key(host: str, key: str, port: int = 1228, service: str = SERVICE) -> str:
    """Return a key's value from this member's own store, or an empty string if the key is missing."""
    message = _call(f"{host}:{port}", "Get", _encode_field(1, key), service=service)
    return message[2 : 2 + message[1]].decode() if message else ""


def list_values(host: str, prefix: str, port: int = 1228, service: str = SERVICE) -> list[str]:
    """Return this member's own values for all keys with the prefix. Each must be shorter than 128 bytes."""
    message = _call(f"{host}:{port}", "GetPrefix", _encode_field(1, prefix), service=service, timeout=30)
    values, offset = [], 0
    while offset < len(message):
        values.append(message[offset + 2 : offset + 2 + message[offset + 1]].decode())
        offset += 2 + message[offset + 1]
    return values


def set_voters(host: str, raft_ids: set[int], port: int = 1228) -> None:
    """Set the raft voters on RobustMQ 0.1; the other members become learners. ``host`` must be the leader."""
    packed = bytes(sorted(raft_ids))
    _call(
        f"{host}:{port}",
        "ChangeMembership",
        bytes([1 << 3 | 2, len(packed)]) + packed + bytes([2 << 3, 1]),
        service=V0_1_RAFT_SERVICE,
    )


def leave_cluster(host: str, raft_id: int, port: int = 1228) -> None:
    """Remove a member from every raft group on RobustMQ 0.4. The server stops at the first failure."""
    _call(f"{host}:{port}", "LeaveCluster", bytes([1 << 3, raft_id]), timeout=30)


def join_cluster(host: str, raft_id: int, address: str, port: int = 1228) -> None:
    """Add a member to every raft group on RobustMQ 0.4. The server stops at the first failure."""
    _call(f"{host}:{port}", "JoinCluster", bytes([1 << 3, raft_id]) + _encode_field(2, address), timeout=30)
