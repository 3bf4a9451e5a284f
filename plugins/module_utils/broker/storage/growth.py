# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Grows the broker's volume, for the playbooks ``broker`` and ``expand``.

The new size is recorded on the StatefulSet last. Until then, every run checks whether a restart is needed.
"""

from __future__ import annotations

import time
import typing as t
from collections.abc import Callable
from dataclasses import replace

from ...base.errors import Refused, retry_on_conflict
from ...base.wait import describe_wait
from ...cluster.broker.broker_names import get_pod_name, get_pvc_name
from ...cluster.broker.managed_broker import Broker, patch_statefulset
from ...cluster.model import Pvc
from ...cluster.volumes import broker_pvc, pvc_findings
from ...cluster.volumes.findings import explain_not_expandable
from ...cluster.volumes.observe import find_relevant_event_time
from ...engine.context import ModuleContext
from ...engine.volumes.broker_pvc_act import add_usage, read_view
from ...k8s.event_messages import format_relevant_event
from ...k8s.lookups import list_object_events
from ...k8s.option_validation import validate_size
from ...k8s.quantities import parse_quantity
from ...server.write_failures import read_failed_write_count
from ..members import read_members
from ..runtime import lifecycle
from ..runtime.pod import require_broker
from . import growth_rules
from .growth_rules import Resize

POLL_SECONDS = 1.0


class GrowthPlan(t.NamedTuple):
    """What is left to do about the size of the broker's volume. Without lines, that is nothing."""

    name: str  # the broker's
    size: str = ""  # empty keeps the PVC's request
    lines: tuple[str, ...] = ()
    needs_restart: bool = False

    def grow_before_start(self, ctx: ModuleContext) -> None:
        """Grow the volume so far that the broker's next pod finds the new size."""
        pvc = read_view(ctx, self.name) if self.lines else None
        if pvc and pvc.phase == "Bound":
            self._resize(ctx, lambda _pvc: 0.0)

    def finish(self, ctx: ModuleContext, may_restart: bool = True) -> list[str]:
        """Grow the mounted volume, and record its size. Return a plan line if that took a restart."""
        if not self.lines:
            return []
        if not require_broker(ctx, self.name).statefulset["spec"]["replicas"]:
            self.grow_before_start(ctx)
            return []
        pvc = self._resize(ctx, lambda each: _choose_online_timeout(ctx, each))
        broker, lines = require_broker(ctx, self.name), []
        is_offline = growth_rules.get_resize_stage(pvc) is not Resize.DONE
        if is_offline or (_has_grown(broker, pvc) and _needs_restart(ctx, broker, pvc)):
            if not may_restart:
                text = f"The broker cannot use the new size of PVC {pvc.name} until the broker restarts."
                hint = "Run the ``broker`` playbook with ``pc_broker_action=restart``."
                raise Refused("resize_offline", text, hint)
            lines.append(lifecycle.describe_restart(self.name))
            ctx.log(lines[0])
            lifecycle.restart(ctx, read_members(ctx, must_be_healthy=False), broker)
            pvc = self._resize(ctx, lambda _pvc: float("inf"))
        patch_statefulset(ctx.kube, broker, growth_rules.build_size_record(pvc), {})
        return lines

    def _resize(self, ctx: ModuleContext, choose_node_timeout: Callable[[Pvc], float]) -> Pvc:
        """Request the size. Return the PVC once it has grown, or has waited that long for its node."""
        retry_on_conflict(lambda: _request_size(ctx, self._require_pvc(ctx), self.size))
        first_seen: dict[tuple[Resize, str], float] = {}
        for _attempt in ctx.waiter.poll(POLL_SECONDS):
            pvc = ctx.waiter.retry(lambda: self._require_pvc(ctx))
            stage, now = growth_rules.get_resize_stage(pvc, ctx.kube.now()), time.monotonic()
            seconds = now - first_seen.setdefault((stage, pvc.resize_status), now)
            if stage is Resize.DONE or (
                stage is Resize.WAITS_FOR_NODE and seconds >= choose_node_timeout(pvc)
            ):
                return pvc
            finding = next(pvc_findings.check_pvc_resize_finished(pvc))
            describe_wait(finding.message)
            if stage is Resize.FAILING and seconds >= _get_stuck_timeout(ctx):
                finding = replace(finding, code="resize_failed")
                break
        raise broker_pvc.adapt_finding(finding, pvc).to_error()

    def _require_pvc(self, ctx: ModuleContext) -> Pvc:
        pvc = _read_pvc_with_event(ctx, self.name)
        if pvc is None:
            raise Refused(
                "claim_missing", f"PVC {get_pvc_name(self.name)} does not exist.", broker_pvc.LOST_HINT
            )
        return pvc


def parse_size(option: str, size: str | None) -> str:
    """Return the size that a module option has; empty if the option is unset."""
    return validate_size(option, size) if size else ""


def plan_growth(ctx: ModuleContext, name: str, broker: Broker | None, size: str) -> GrowthPlan:
    """Return what the requested size, or a PVC that the user has enlarged, makes necessary.

    :raises PcError: Kubernetes would reject the size.
    """
    pvc, now = _read_pvc_with_event(ctx, name), ctx.kube.now()
    if pvc is None or pvc.phase != "Bound":
        return GrowthPlan(name, size, (f"give PVC {get_pvc_name(name)} at least {size}",) if size else ())
    if growth_rules.needs_request(pvc, size, now):
        _check_can_grow(ctx, pvc, size)
        line = f"expand PVC {pvc.name} from {pvc.capacity} to {size}"
        return GrowthPlan(name, size, (line,), _needs_restart(ctx, broker, pvc))
    if size and parse_quantity(size) < parse_quantity(pvc.requested_size):
        ctx.warnings.append(
            f"claim_shrink: PVC {pvc.name} cannot shrink to {size}, so it keeps its size. Set"
            f" pc_broker_storage_size to {pvc.requested_size}."
        )
        size = ""
    if broker is None or not _has_grown(broker, pvc):
        return GrowthPlan(name)
    if not broker.statefulset["spec"]["replicas"] and not broker.is_restart_due:
        return GrowthPlan(name)  # the next start finishes the resize

    stage, needs_restart = growth_rules.get_resize_stage(pvc, now), _needs_restart(ctx, broker, pvc)
    if stage is Resize.DONE:
        line = f"record that PVC {pvc.name} has grown to {pvc.requested_size}"
    elif size or (needs_restart and stage is not Resize.FAILING):
        line = f"wait until PVC {pvc.name} has grown to {pvc.requested_size}"
    else:  # the user's own request must not block other changes
        ctx.warnings.extend(
            f"{each.code}: {each.message}" for each in pvc_findings.check_pvc_resize_finished(pvc)
        )
        return GrowthPlan(name)
    return GrowthPlan(name, size, (line,), needs_restart)


def _has_grown(broker: Broker, pvc: Pvc) -> bool:
    return parse_quantity(pvc.requested_size) > parse_quantity(
        growth_rules.get_known_size(broker.statefulset)
    )


def _needs_restart(ctx: ModuleContext, broker: Broker | None, pvc: Pvc) -> bool:
    """Return whether the broker needs a new pod once its volume has grown. Warn if that is unknown."""
    if broker is None:
        return False
    if broker.is_restart_due or not broker.is_ready:
        return broker.is_restart_due or broker.pod is not None
    count = read_failed_write_count(ctx.kube, ctx.namespace, get_pod_name(broker.name), ctx.profile)
    measured = add_usage(ctx, broker, pvc) if count is None else pvc
    was_full = growth_rules.has_been_full(measured, growth_rules.get_known_size(broker.statefulset), count)
    warning = (
        f"unknown_fact: Cannot tell whether PVC {pvc.name} was full. If it was, run the broker playbook with"
        " pc_broker_action=restart."
    )
    if was_full is None and warning not in ctx.warnings:
        ctx.warnings.append(warning)
    return bool(was_full)


def _check_can_grow(ctx: ModuleContext, pvc: Pvc, size: str) -> None:
    for finding in pvc_findings.check_pvc_not_terminating(pvc, None):
        raise broker_pvc.adapt_finding(finding, pvc).to_error()
    storage_class = ctx.kube.get("StorageClass", pvc.storage_class) if pvc.storage_class else {}
    if storage_class is not None and not storage_class.get("allowVolumeExpansion"):
        raise explain_not_expandable(pvc).to_error()
    _request_size(ctx, pvc, size, dry_run=True)


def _request_size(ctx: ModuleContext, pvc: Pvc, size: str, dry_run: bool = False) -> None:
    if growth_rules.needs_request(pvc, size, ctx.kube.now()):
        patch = {
            "metadata": {"resourceVersion": pvc.resource_version},
            "spec": {"resources": {"requests": {"storage": size}}},
        }
        ctx.kube.merge_patch("PersistentVolumeClaim", ctx.namespace, pvc.name, patch, dry_run)


def _read_pvc_with_event(ctx: ModuleContext, name: str) -> Pvc | None:
    pvc = read_view(ctx, name)
    if pvc is None or growth_rules.get_resize_stage(pvc) is Resize.DONE:
        return pvc
    events = list_object_events(ctx.kube, ctx.namespace, pvc.uid)
    return replace(
        pvc,
        event_message=format_relevant_event(events, pvc.uid),
        event_timestamp=find_relevant_event_time(events, pvc.uid),
    )


def _get_stuck_timeout(ctx: ModuleContext) -> float:
    return float(ctx.options.wait_patience)


def _choose_online_timeout(ctx: ModuleContext, pvc: Pvc) -> float:
    has_started = pvc.resize_status == "NodeResizeInProgress"
    return max(_get_stuck_timeout(ctx), 0 if has_started else pvc_findings.KUBELET_RESIZE_WAIT_SECONDS)
