# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the records of a ``NodeList`` reply."""

from tests.integration.support.members.broker_records import encode_bincode


def build_record(node_id=2, roles=("meta", "engine"), host="member.svc", listeners=11, engine_port=1779):
    addresses = [f"{host}:{port}" for port in (1228, 58080, engine_port)]
    return encode_bincode(
        len(roles), *roles, *[f"{host}:1883"] * listeners, node_id, host, *addresses, 2**31, 2**31, 1, "/data"
    )
