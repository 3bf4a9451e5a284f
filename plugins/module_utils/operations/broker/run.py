# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Implements the module ``pc_broker``. Each action is an operation."""

from __future__ import annotations

from collections.abc import Callable, Mapping

from ...base.aliases import Object
from ...broker import findings, removal
from ...broker.members import Members
from ...broker.messages.topic_move import TopicMove
from ...broker.operation import BrokerOperation
from ...cluster.model import Reason
from ...engine.context import ModuleContext
from ...engine.operation import run_operation
from ...render import active_config, node_address
from .deploy import Deploy
from .password import PasswordReplacement
from .restart import DeadNodeRelease, ProbeAddition, Restart

ACTIONS: Mapping[str, Callable[[ModuleContext], BrokerOperation]] = {
    "deploy": Deploy,
    "restart": Restart,
    "add_probes": ProbeAddition,
    "replace_password": PasswordReplacement,
    "remove": removal.Removal,
    "move_topics": TopicMove,
}


def run_action(ctx: ModuleContext) -> Object:
    """Carry out the option ``action``, and return the module's result."""
    operation = (DeadNodeRelease if ctx.options.node_off else ACTIONS[ctx.options.action or "deploy"])(ctx)
    result = run_operation(operation)
    concerns = [reason.to_dict("code", "message") for reason in _list_warnings(operation.members)]
    return {**result, "concerns": concerns}


def _list_warnings(members: Members) -> list[Reason]:
    profile = members.spec.profile
    config = active_config.read_pod_template_config(members.mqtt.kube, profile, members.statefulset)
    return [
        *findings.check_published_password(members.mqtt),
        *findings.check_access_rules(members.mqtt),
        *node_address.list_unsafe_restart_warnings(profile, config, has_single_copies=True),
    ]
