# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a drill (restore test): starts test members from a backup in a separate namespace and verifies them.

``drill_cleanup`` deletes the objects that a drill creates.
"""

from __future__ import annotations

import contextlib
import copy
import time

from ...backups.manifests import StoredBackup
from ...base.aliases import Object
from ...base.errors import BadInput, Refused
from ...base.run_guard import cleaning_up
from ...cluster.names import find_data_pvc_template
from ...cluster.volumes.model import parse_storage_class
from ...copies.isolation import lower_cpu_requests
from ...copies.job_runner import JobRunner
from ...engine.context import ModuleContext
from ...engine.observers import build_health_limits
from ...k8s.objects import get_desired_ordinals
from ...k8s.openshift import fit_statefulset_to_namespace
from ...records.journal import CopyChoice
from ...records.manifest import Manifest
from ...server.profiles import Profile
from ..restore import backup_source, class_change, manifest_objects, objects, volume_plan
from ..restore.volume_restorer import VolumeRestorer
from . import cleanup, dry_run
from .cleanup import DrillObjectFilter
from .members import RestoreTester
from .rehearsal import rehearse


def check_scratch_namespace(ctx: ModuleContext, scope: DrillObjectFilter) -> None:
    """Check the namespace that the user chose for the restore test, if the user chose one.

    :raises BadInput: the namespace does not exist, or the production cluster runs in it.
    """
    if not scope.prepared_namespace:
        return
    if scope.prepared_namespace == ctx.namespace:
        hint = "Set ``pc_drill_namespace`` to a namespace that is used only for drills (restore tests)."
        raise BadInput(
            "scratch", scope.prepared_namespace, "it must not be the cluster's own namespace.", hint
        )
    if ctx.kube.get("Namespace", scope.prepared_namespace) is None:
        hint = (
            "Create the namespace, or unset ``pc_drill_namespace`` so that each drill (restore test) creates"
            " a temporary namespace."
        )
        raise BadInput("scratch", scope.prepared_namespace, "the namespace does not exist.", hint)


def check_volume_snapshots_exist(ctx: ModuleContext, backup: StoredBackup) -> None:
    """Raise Refused if one of the backup's VolumeSnapshots no longer exists.

    Only a backup that contains every member's volume is checked.
    """
    if backup.is_data_lost and backup.manifest.has_all_volumes:
        message = (
            f"Cannot test backup {backup.id} of cluster {ctx.namespace}/{ctx.name}: one of its"
            " VolumeSnapshots no longer exists."
        )
        raise Refused("snapshot_gone", message)


def check_drill_pod_privileges(ctx: ModuleContext, backup: StoredBackup) -> list[Refused]:
    """Return an error if the test pods would have more privileges than the production pods.

    The list is empty if the test pods gain no privilege.
    """
    saved_statefulset = manifest_objects.find_statefulset(backup.manifest)
    if saved_statefulset is None:
        return []
    drill_statefulset = objects.build_drill_statefulset(
        saved_statefulset, objects.build_scratch_namespace_name(ctx.namespace, backup.id), 0, {}
    )
    return manifest_objects.check_for_added_privileges(
        drill_statefulset, ctx.kube.get("StatefulSet", ctx.name, ctx.namespace)
    )


def _build_journal(
    ctx: ModuleContext, scope: DrillObjectFilter, manifest: Manifest, choice: CopyChoice
) -> objects.DrillJournal:
    """Return a journal with the volumes that a restore would request now."""
    saved = manifest_objects.find_statefulset(manifest) or {}
    current = ctx.kube.get("StatefulSet", ctx.name, ctx.namespace)
    first = get_desired_ordinals(saved).start
    ordinals = range(first, first + manifest.cluster.replicas)
    driver = manifest.location.driver
    if current and driver:
        current_class = ctx.kube.get("StorageClass", class_change.get_class_name(manifest, current))
        if current_class and parse_storage_class(current_class).driver != driver:
            current = None  # the snapshots can only be restored after ``destroy``, to their own class
    settings, broker = volume_plan.plan_volumes(ctx, manifest, current or saved, ordinals, choice)
    return objects.DrillJournal(
        backup=manifest.id,
        run="drill",
        began=manifest.created,
        namespace=ctx.namespace,
        name=ctx.name,
        template=find_data_pvc_template(saved),
        first=first,
        replicas=len(ordinals),
        before=None,
        like=settings,
        broker=broker,
        prepared_namespace=scope.prepared_namespace,
    )


def run_restore_test(
    ctx: ModuleContext,
    scope: DrillObjectFilter,
    profile: Profile,
    manifest: Manifest,
    choice: CopyChoice,
    is_low_cpu: bool,
) -> Object:
    """Restore the backup into a test cluster and verify it. Always delete the test objects afterwards.

    Return the keys for the module's result.

    :param choice: the result of ``volume_plan.choose_copies``, which the manifest already follows.
    :param is_low_cpu: the test servers request almost no CPU.
    """
    params = ctx.options
    deleted_leftovers = cleanup.delete_leftover_objects(ctx.kube, scope, params.step_timeout)
    statefulset = copy.deepcopy(manifest_objects.find_statefulset(manifest) or {})
    if is_low_cpu:
        lower_cpu_requests(statefulset["spec"]["template"]["spec"])
    journal = _build_journal(ctx, scope, manifest, choice)
    mover = backup_source.build_mover_config_for_backup(
        ctx, objects.build_drill_labels(ctx.namespace, ctx.name), manifest, is_restore_test=True
    )
    volume_restorer = VolumeRestorer(
        ctx.kube, JobRunner(ctx.kube, mover, ctx.log, ctx.waiter), manifest, profile, ctx.log
    )
    health_limits = build_health_limits(ctx, profile)
    tester = RestoreTester(
        ctx.kube,
        profile,
        manifest,
        journal,
        volume_restorer,
        health_limits,
        ctx.log,
        ctx.waiter,
        params.stable_seconds,
    )
    sample = fit_statefulset_to_namespace(ctx.kube, statefulset, scope.prepared_namespace or ctx.namespace)
    dry_run.check_drill_objects_can_be_created(ctx.kube, manifest, profile, journal, mover, sample)
    try:
        tester.restore_and_verify(statefulset)
        details = rehearse(ctx, tester, is_low_cpu)
        passed_at = time.strftime(
            "%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + ctx.kube.clock_offset_seconds())
        )
    except BaseException:
        with contextlib.suppress(Exception), cleaning_up():
            cleanup.delete_leftover_objects(ctx.kube, scope, params.step_timeout)
        raise
    with cleaning_up():
        cleanup.delete_leftover_objects(ctx.kube, scope, params.step_timeout)
    return {"proven": passed_at, "cleaned": deleted_leftovers, **details}
