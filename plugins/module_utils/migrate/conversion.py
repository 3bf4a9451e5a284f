# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans and finishes the conversion of a cluster, which is a part of its next deployment."""

from __future__ import annotations

import typing as t

from ..base.aliases import Object, Options
from ..base.errors import PcError, Refused
from ..cluster.layout import LAYOUT, get_layout
from ..cluster.names import get_annotation
from ..engine.context import ModuleContext
from ..engine.operation import Operation, Plan
from ..k8s.client import require_statefulset
from ..k8s.statefulset_patch import set_annotations
from ..render import admin_credentials, member_dns
from ..render.settings import ClusterSpec
from ..server.mqtt_calls import MqttClient
from ..server.mqtt_records import PUBLISHED_LOGIN
from ..server.protocol import MalformedReply
from ..server.shards import has_message_storage
from . import agent_update, layout_1, stamp

# The role ``statefulset`` has a task file for each of these steps.
REPLACE_PASSWORD, RECORD_LAYOUT = "replace_password", "record_layout"


class Conversion(t.NamedTuple):
    """What a deployment does in addition to its options. The default means that no conversion is due."""

    is_due: bool = False
    options: Options = {}  # values for the options of ``statefulset`` that the user has omitted
    adds_agent: bool = False
    replaces_admin_password: bool = False
    replaces_mqtt_password: bool = False
    has_unfinished_restarts: bool = False
    is_paused: bool = False

    def check(self, changes_template: bool) -> list[Refused]:
        """Return an error if the conversion would stop halfway."""
        if not (self.is_paused and (changes_template or self.has_unfinished_restarts)):
            return []
        text = "Cannot convert the cluster: its members must restart, but updates are paused."
        return [Refused("paused", text)]

    def list_later_steps(self, changes_template: bool) -> list[str]:
        """Return the steps that follow the members' restarts; empty if the conversion can finish at once."""
        if self.replaces_mqtt_password:
            return [REPLACE_PASSWORD, RECORD_LAYOUT]
        return [RECORD_LAYOUT] if self.is_due and (changes_template or self.has_unfinished_restarts) else []

    def describe(self) -> list[str]:
        """Return the sentences for the plan."""
        variables = ", ".join(f"pc_{name}={str(value).lower()}" for name, value in self.options.items())
        sentences = {
            "The cluster would be converted for this release.": self.is_due,
            "The members would get the agent, which replaces any pod scripts.": self.adds_agent,
            f"Its restarts would be protected as with {variables}.": self.options,
            "The admin API would get generated credentials instead of the publicly known ones.": (
                self.replaces_admin_password
            ),
            "The MQTT user admin would lose the publicly known password, which locks out the clients that use"
            " that password.": self.replaces_mqtt_password,
            "The members' interrupted restarts would continue.": self.has_unfinished_restarts,
        }
        return [sentence for sentence, applies in sentences.items() if applies]


def plan_conversion(
    ctx: ModuleContext, cluster: ClusterSpec, statefulset: Object, options: Options, keeps_template: bool
) -> Conversion:
    """Return what a running cluster needs for the current layout, without changing anything.

    :param options: the module option ``statefulset``.
    :param keeps_template: the deployment adopts the StatefulSet, which changes nothing in the members.
    """
    if get_layout(statefulset) >= LAYOUT:
        return Conversion(has_unfinished_restarts=agent_update.should_continue(statefulset))
    if keeps_template:
        return Conversion(is_due=True)
    profile, template = cluster.profile, statefulset["spec"]["template"]
    protections = dict(layout_1.choose_protections(profile, template["spec"], options))
    if "member_services" in protections and member_dns.check_can_publish(ctx.kube, cluster):
        del protections["member_services"]  # ``status`` warns about that
    return Conversion(
        is_due=True,
        options=protections,
        adds_agent=not layout_1.has_layout(profile, template["spec"]),
        replaces_admin_password=bool(profile.admin_credential_env_vars)
        and not admin_credentials.get_referenced_secret_name(profile, template),
        replaces_mqtt_password=_may_accept_published_login(ctx, cluster, template),
        has_unfinished_restarts=stamp.has_unfinished_restarts(statefulset),
        is_paused=get_annotation(statefulset, "paused") == "true",
    )


def _may_accept_published_login(ctx: ModuleContext, cluster: ClusterSpec, template: Object) -> bool:
    if not has_message_storage(cluster.profile) or admin_credentials.has_mqtt_password(template):
        return False
    pods = [f"{cluster.name}-{ordinal}" for ordinal in cluster.ordinals]
    try:
        return MqttClient(ctx.kube, ctx.namespace, cluster.profile, pods).accepts(PUBLISHED_LOGIN)
    except (PcError, MalformedReply):  # the step reads the user again
        return True


def finish_conversion(ctx: ModuleContext) -> bool:
    """Write the layout number unless members have yet to restart. Return whether that is a change."""
    if stamp.has_unfinished_restarts(require_statefulset(ctx.kube, ctx.namespace, ctx.name)):
        ctx.warnings.append(
            "layout_outdated: The conversion of the cluster is not finished, because the update has not"
            " reached all members. Run the deploy playbook again, without pc_canary."
        )
        return False
    return set_annotations(ctx.kube, ctx.namespace, ctx.name, stamp.FINISHED_ANNOTATIONS, ctx.check_mode)


class ConversionEnd(Operation):
    """Writes the layout number in a task of its own, after the members' restarts."""

    name = "deploy"

    def plan(self) -> Plan:
        """Return whether the number is due."""
        return Plan(finish_conversion(self.ctx.with_check_mode(True)), {})

    def act(self) -> Object:
        """Write the number."""
        return {"changed": finish_conversion(self.ctx)}
