# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stops and starts the managed broker for every playbook.

A start has two steps. ``prepare_start`` makes all checks and reads that are possible while the old pod still
serves. ``start`` needs its result. An annotation records that a restart is due, so that the next run finishes
a killed run's restart.
"""

from __future__ import annotations

import contextlib
import datetime
import typing as t
from collections.abc import Iterator, Sequence

from ...base.aliases import Object
from ...base.errors import PcError, Refused, end_sentence, raise_first
from ...base.run_guard import cleaning_up, raise_if_run_must_stop
from ...base.wait import Waiter
from ...cluster import views
from ...cluster.broker import broker_names
from ...cluster.broker.broker_names import BROKER_ID, CONTAINER, OFFSETS_ANNOTATION, RESTART_ANNOTATION
from ...cluster.broker.managed_broker import (
    Broker,
    find_managed_broker,
    patch_statefulset,
    read_broker,
    request_restart,
)
from ...cluster.broker.server_files import ServerFiles
from ...cluster.health import sizing
from ...cluster.health.server_exit import MEMORY_HINT
from ...engine.context import ModuleContext
from ...engine.messages import message_placement
from ...engine.new_pods.new_pod_check import NewPodCheck, ServerPods
from ...engine.new_pods.placeholders import FitCheck
from ...engine.operation import run_operation
from ...engine.pods.pod_termination import wait_until_pods_are_gone
from ...engine.restarts.image_switch import get_image
from ...engine.volumes import broker_pvc_act
from ...engine.volumes.reclaim_policy import retain_volumes
from ...k8s.client import Kube
from ...render.agent import has_outdated_agent
from ...server.command import has_agent
from ...server.protocol import GrpcCall
from ..members import Members, read_members
from ..messages import placement, retention, shared_subscriptions
from ..messages.offsets import plan_rewinds
from ..messages.topics import unregister_with_topics, wait_for_deletions
from ..operation import BrokerOperation
from ..storage import volume
from ..storage.growth_rules import build_size_record
from ..users.user_store import read_user_store
from . import hold, in_place, last_working, outages, pod
from .moved_broker import raise_if_moved


class PreparedStart(t.NamedTuple):
    """What ``start`` needs."""

    name: str
    rewinds: list[GrpcCall]
    volume_plan: volume.VolumePlan


def describe_restart(name: str, verb: str = "restart") -> str:
    """Return the plan line for a restart or stop of the broker."""
    return f"{verb} pod {broker_names.get_pod_name(name)}, which disconnects all MQTT clients"


def describe_new_agent(broker: Broker | None) -> list[str]:
    """Return the plan line for a broker that gets this release's agent at its next start."""
    if broker and has_outdated_agent(broker.template["spec"]):
        return ["replace the outdated agent in the broker's pod"]
    is_due = broker is not None and not has_agent(broker.container)
    return ["add the agent to the broker's pod, in place of any pod scripts"] if is_due else []


def check_new_pod(
    ctx: ModuleContext, current: Broker | None, desired: Broker, planned: Sequence[Object] = ()
) -> FitCheck:
    """Check that a working broker's new pod can start, and return the check of the nodes to carry out.

    :param planned: the objects that will be written together with the template.
    :raises Refused: the new pod could not start. A broker that is down passes: the run may repair it.
    """
    if not (current and current.is_ready):
        return FitCheck(ctx, [], sizing.BROKER)
    pods = ServerPods(ctx, current.statefulset)
    successors = pods.read_successors(pods.by_ordinal, desired.template)
    check = NewPodCheck(ctx, pods, desired.template, successors, sizing.BROKER)
    raise_first([*check.check_template(planned), *check.check_quotas()])
    return check.fit


def stop(kube: Kube, broker: Broker, waiter: Waiter, cause: str, replaces_data: bool = False) -> None:
    """Call ``request_stop``, and wait until the pod is gone."""
    request_stop(kube, broker, cause, replaces_data)
    wait_until_pods_are_gone(kube, broker.statefulset, waiter)


def request_stop(kube: Kube, broker: Broker, cause: str, replaces_data: bool = False) -> None:
    """Have Kubernetes stop the broker until ``start`` is called.

    :param cause: for the receipt of the restart.
    :param replaces_data: the broker or the members will get other volumes.
    :raises Refused: the pod is on a silent node, so it could not stop.
    """
    pod.raise_if_node_is_silent(kube, broker)
    if replaces_data:
        request_offset_check(kube, broker)
    request_restart(kube, broker, outages.build_stop_annotation(broker, cause, kube.now()), replicas=0)


def request_offset_check(kube: Kube, broker: Broker) -> None:
    """Have the next start by a playbook compare all consumer offsets with the broker's volume."""
    patch_statefulset(kube, broker, {OFFSETS_ANNOTATION: ""}, {})


def prepare_start(
    ctx: ModuleContext, members: Members, broker: Broker, volume_plan: volume.VolumePlan | None = None
) -> PreparedStart:
    """Check that the broker can start, and read what its start needs. This leaves the broker as it is.

    :param volume_plan: without one, the broker must still have its volume.
    :raises Refused: a check or a read has failed.
    """
    raise_if_moved(ctx.kube, ctx.namespace, ctx.name)
    pod.raise_if_node_is_silent(ctx.kube, read_broker(ctx.kube, ctx.namespace, broker.name))
    volume.raise_if_terminating(ctx, broker.name)
    if volume_plan is None:
        volume.raise_if_lost(ctx, broker)
    pods = {node: name for node, name in members.pod_by_id.items() if name in members.mqtt.pods}
    return PreparedStart(
        broker.name,
        plan_rewinds(ctx, members, pods),
        volume_plan or volume.VolumePlan(broker.name),
    )


def start(ctx: ModuleContext, members: Members, prepared: PreparedStart, is_in_place: bool = False) -> None:
    """Stop the broker if it runs, correct the consumer offsets, and start the broker.

    :param is_in_place: the running pod only needs the template's image, and no offset needs a correction.
    :raises Refused: the broker does not start. If its settings were new, it has its last working ones again.
    """
    broker, failure = pod.require_broker(ctx, prepared.name), None
    with _report_outage_on_error(), scale_up_on_error(ctx, members, prepared):
        files, fallback = _read_files_and_fallback(ctx, members, broker)
        if broker.is_restart_due:  # a killed restore may have left its hold
            hold.end(members.mqtt)
        try:
            if is_in_place and in_place.switch_image(ctx, broker):
                running = pod.wait_until_ready(ctx, broker.name, can_undo=bool(fallback))
            else:
                _stop_and_correct(ctx, members, broker, prepared)
                running = _start_pod(ctx, members, broker, can_undo=bool(fallback))
        except pod.StartFailed as error:
            if fallback is None:
                raise
            running, files, failure = _undo(ctx, members, broker.name, fallback, error), fallback.files, error
    (last_working.save if failure else last_working.save_after_start)(ctx, running, files)
    _finish_unheld_start(ctx, members, broker.name, failure.reason if failure else "")
    if failure:
        hint = "Correct the variables or the TLS Secret, and run the ``broker`` playbook again."
        raise Refused(
            failure.reason,
            f"{failure} The broker serves again, with its last working settings and certificate.",
            MEMORY_HINT if failure.hint == MEMORY_HINT else hint,
            {"changed": True},
        )


def can_start_held(ctx: ModuleContext, members: Members, broker: Broker) -> bool:
    """Return whether ``start_held`` works. Untried settings need ``start``, which can undo them."""
    return not _read_files_and_fallback(ctx, members, broker)[1] and hold.is_possible(
        members.mqtt, pod.build_template(ctx, members, broker)
    )


def start_held(ctx: ModuleContext, members: Members, broker: Broker) -> None:
    """Create a stopped broker's pod, which waits for ``hold.end``."""
    _rewind(ctx, members, _prepare_restart(ctx, members, broker).rewinds)
    request_restart(ctx.kube, broker)  # so that the next run ends the hold if this one is killed
    hold.begin(members.mqtt)
    pod.scale_up(ctx, broker, pod.build_template(ctx, members, broker))
    patch_statefulset(ctx.kube, broker, {OFFSETS_ANNOTATION: None}, {})


def start_without_clients(ctx: ModuleContext, members: Members, broker: Broker) -> Broker:
    """Start a stopped broker on MQTT ports that no client uses, and return it. Its restart stays due."""
    pod.scale_up(ctx, broker, pod.build_template(ctx, members, broker, admits_clients=False))
    return pod.wait_until_ready(ctx, broker.name)


def finish_start(ctx: ModuleContext, members: Members, name: str) -> None:
    """Wait for a broker that is already starting, give it the stored subscriptions, and store the receipt."""
    if pod.require_broker(ctx, name).is_restart_due:
        hold.end(members.mqtt)
    _finish_unheld_start(ctx, members, name)


def _finish_unheld_start(ctx: ModuleContext, members: Members, name: str, failure_code: str = "") -> None:
    """:param failure_code: why the broker has returned to its last working settings."""
    broker = pod.wait_until_ready(ctx, name)
    in_place.restore_update_strategy(ctx, broker)
    volume.record_use(ctx, name)
    if not broker.has_subscriptions:
        _announce_subscriptions(ctx, members, broker)
    shared_subscriptions.repair(ctx, members)
    outages.record_end(ctx, broker, failure_code)
    annotations = dict.fromkeys(
        (RESTART_ANNOTATION, broker_names.STOPPED_ANNOTATION, broker_names.REBIND_ANNOTATION)
    )
    annotations[broker_names.SUBSCRIBED_ANNOTATION] = broker.process_id
    broker_pvc_act.add_guard(ctx, members.statefulset)
    ctx.warnings.extend(sizing.format_warnings(retain_volumes(ctx.kube, members.statefulset).warnings))
    size = build_size_record(broker_pvc_act.read_view(ctx, name))
    patch_statefulset(ctx.kube, broker, {**annotations, **size}, {})


def restart(
    ctx: ModuleContext, members: Members, broker: Broker, volume_plan: volume.VolumePlan | None = None
) -> None:
    """Restart or start the broker with its current settings.

    :param volume_plan: without one, the broker must still have its volume.
    """
    with contextlib.nullcontext() if broker.is_ready else _report_outage_on_error():
        prepared = _prepare_restart(ctx, members, broker, volume_plan)
    start(ctx, members, prepared)


def replace_pod(ctx: ModuleContext, members: Members, broker: Broker) -> None:
    """Replace the pod as an eviction does, so that the broker also returns if this run is killed."""
    cause = outages.describe_running_operation(ctx)
    request_restart(ctx.kube, broker, outages.build_stop_annotation(broker, cause, ctx.kube.now()))
    with _report_outage_on_error():
        finish_start(ctx, members, broker.name)


def finish_restart(ctx: ModuleContext, result: Object) -> Object:
    """Start the managed broker if that is due, and return an operation's result with this step added."""
    lines = run_operation(_DueStart(ctx))["plan"]
    return {**result, "changed": True, "plan": [*result.get("plan", ()), *lines]} if lines else result


class _DueStart(BrokerOperation):
    """Starts the broker that another operation has stopped."""

    def observe(self) -> None:
        self._broker = find_managed_broker(self.ctx.kube, self.ctx.namespace, self.ctx.name)
        # In check mode, the restore that the calling operation would finish must not block this plan.
        self.uses_lease = not self.ctx.check_mode

    def list_steps(self) -> list[str]:
        broker = self._broker
        return (
            [f"start pod {broker_names.get_pod_name(broker.name)}"]
            if broker and broker.is_restart_due
            else []
        )

    def carry_out(self) -> None:
        self.changed = True
        if self._broker:
            restart(self.ctx, read_members(self.ctx, must_be_healthy=False), self._broker)


@contextlib.contextmanager
def scale_up_on_error(ctx: ModuleContext, members: Members, prepared: PreparedStart) -> Iterator[None]:
    """Let Kubernetes start the broker if the block fails. The restart stays due for the next run."""
    try:
        yield
    except PcError:
        with contextlib.suppress(PcError), cleaning_up():
            broker = read_broker(ctx.kube, ctx.namespace, prepared.name) if ctx.has_lease else None
            if broker and (not broker.statefulset["spec"]["replicas"] or broker.has_closed_ports):
                pod.scale_up(ctx, broker, pod.build_template(ctx, members, broker))
        raise


@contextlib.contextmanager
def _report_outage_on_error() -> Iterator[None]:
    try:
        yield
    except PcError as error:
        error.args = (
            f"{end_sentence(str(error))} MQTT clients cannot connect until the broker has started.",
        )
        raise


def _read_files_and_fallback(
    ctx: ModuleContext, members: Members, broker: Broker
) -> tuple[ServerFiles, last_working.LastWorking | None]:
    """Return the broker's files, and its last working settings unless it still has them."""
    saved = ctx.waiter.retry(lambda: last_working.read(ctx, broker))
    if saved and members.image_facts.explain_conflict(get_image(saved.template), members.container["image"]):
        saved = None
    files = ctx.waiter.retry(lambda: last_working.read_files(ctx, broker))
    return files, None if saved == (files, broker.template) and not describe_new_agent(broker) else saved


def _prepare_restart(
    ctx: ModuleContext, members: Members, broker: Broker, volume_plan: volume.VolumePlan | None = None
) -> PreparedStart:
    if broker.needs_offset_check:  # the members may have older volumes, with users that were removed
        read_user_store(members).correct(ctx)
    check_new_pod(ctx, broker, broker).carry_out(ctx)
    prepared = prepare_start(ctx, members, broker, volume_plan)
    config = message_placement.read_broker_config(ctx, broker.name)
    is_wanted = message_placement.is_wanted(members.spec.profile, members.statefulset, config)
    # A restored backup can be older than the cluster's switch.
    placement.plan_placement(members, is_wanted).carry_out(ctx, members)
    if volume_plan:
        volume_plan.carry_out(ctx)
    return prepared


def _stop_as_step(ctx: ModuleContext, broker: Broker) -> None:
    stop(ctx.kube, broker, ctx.waiter, outages.describe_running_operation(ctx))


def _stop_and_correct(ctx: ModuleContext, members: Members, broker: Broker, prepared: PreparedStart) -> None:
    """Stop the broker, and make the changes that a running broker would undo."""
    _stop_as_step(ctx, broker)
    _rewind(ctx, members, prepared.rewinds)
    prepared.volume_plan.delete_unusable_pvc(ctx)
    if prepared.volume_plan.deletes_topics:
        unregister_with_topics(members, {BROKER_ID})
    if prepared.volume_plan.is_empty:
        wait_for_deletions(members, ctx.waiter)
        retention.create_permanent_topics(members)


def _start_pod(
    ctx: ModuleContext, members: Members, broker: Broker, can_undo: bool = False, keeps_template: bool = False
) -> Broker:
    if broker.needs_offset_check:
        _rewind_to_own_volume(ctx, members, broker)
    pod.scale_up(ctx, broker, broker.template if keeps_template else pod.build_template(ctx, members, broker))
    return pod.wait_until_ready(ctx, broker.name, can_undo)


def _undo(
    ctx: ModuleContext, members: Members, name: str, saved: last_working.LastWorking, failure: Refused
) -> Broker:
    """Replace a pod that does not start with one that has the last working settings."""
    ctx.log(f"returning to the last working settings and certificate. {failure}")
    try:
        _stop_as_step(ctx, pod.require_broker(ctx, name))
        broker = last_working.put_back(ctx, pod.require_broker(ctx, name), saved)
        return _start_pod(ctx, members, broker, keeps_template=True)
    except PcError as error:
        error.args = (f"{failure} The return to the last working settings failed too: {error}",)
        raise


def _rewind_to_own_volume(ctx: ModuleContext, members: Members, broker: Broker) -> None:
    """Correct the offsets of the broker's shards, whose ends only a running broker can report.

    Clients stay out, because a client's message would move a shard's end.
    """
    if members.mqtt.list_subscriptions():
        ctx.log("starting the broker without clients, to compare its volume with the consumer offsets")
        running, rewinds = start_without_clients(ctx, members, broker), []
        try:
            rewinds = plan_rewinds(ctx, members, {BROKER_ID: broker_names.get_pod_name(broker.name)})
        except Refused as error:  # the broker's NetworkPolicy leaves only a port-forward
            raise_if_run_must_stop()
            ctx.warnings.append(
                "unknown_fact: Persistent MQTT sessions may skip new messages."
                f" {end_sentence(str(error))} Run the status playbook, which also checks the offsets."
            )
        _stop_as_step(ctx, running)
        _rewind(ctx, members, rewinds)
    patch_statefulset(ctx.kube, broker, {OFFSETS_ANNOTATION: None}, {})


def _rewind(ctx: ModuleContext, members: Members, writes: list[GrpcCall]) -> None:
    for write in writes:
        members.mqtt.write(write)
    if writes:
        ctx.log(f"moved {len(writes)} consumer offset(s) back to the last stored message")


def _announce_subscriptions(ctx: ModuleContext, members: Members, broker: Broker) -> None:
    """Send the subscriptions from before the server's start again, because the server does not load them."""
    started_at = datetime.datetime.fromisoformat(views.parse_pod(broker.pod or {}, CONTAINER).started_at)
    count = 0
    for subscription in members.mqtt.list_subscriptions():
        if subscription.created_at <= started_at.timestamp():
            count += members.mqtt.announce(subscription)
    if count:
        ctx.log(f"restored {count} subscription(s) of persistent MQTT sessions in the broker")
