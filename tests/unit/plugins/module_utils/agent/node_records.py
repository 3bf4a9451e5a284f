# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the records of a ``NodeList`` reply."""

from tests.integration.support.members.broker_records import encode_bincode


def build_record(
    node_id=2, roles=("meta", "engine"), host="member.svc", listeners=11, engine_port=1779, tenants=None
):
    """Return a record of RobustMQ 0.4.11. With a list of tenants, return one of the main branch."""
    addresses = [f"{host}:{port}" for port in (1228, 58080, engine_port)]
    before_id = [f"{host}:1883"] * listeners
    if tenants is not None:
        before_id += [len(tenants), *(text for tenant in tenants for text in (tenant, f"{host}:9092"))]
    return encode_bincode(len(roles), *roles, *before_id, node_id, host, *addresses, 2**31, 2**31, 1, "/data")
