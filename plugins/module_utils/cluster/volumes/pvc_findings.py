# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Health checks of a member's PVC. Does no I/O.

The cluster health check and ``pc_pvc_check`` both use these checks, so they always agree about a PVC. Checks
that only ``pc_pvc_check`` can make, such as those of the template and the PersistentVolume, are in
``cluster/volumes/findings``.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace

from ...base.errors import Forbidden, end_sentence
from ...base.timestamps import parse_timestamp
from ...base.untrusted import try_parse_record
from ...records.annotations import PvcBinding, PvcBindings
from ...records.formats import serialize_record
from ...records.state_annotations import ReplacementRecord
from .. import names
from ..broker.broker_names import BROKER_ID
from ..model import Pvc, Reason, VolumeUsage
from ..names import GUARD_FINALIZER, PVC_RECORD_ANNOTATION
from ..views import HOST_PATH_HAS_NO_STATS

DEFAULT_MIN_FREE_PERCENT = 10
NODE_STATS_FORBIDDEN = Reason(
    "space_unread", "This account is not allowed to read the kubelet's volume statistics."
)
DRIVER_REPORTS_NO_STATS = Reason(
    HOST_PATH_HAS_NO_STATS.code,
    "The kubelet has no statistics for the volume. Its storage driver does not seem to report any.",
)
NO_PVC_TEMPLATE = Reason(
    "no_claim_template",
    "The StatefulSet has no volumeClaimTemplates, so a member that restarts on another node has no data.",
)
FIRST_STATS_TIMEOUT_SECONDS = 600  # a kubelet normally measures a volume within a minute of mounting it
MAX_STATS_AGE_SECONDS = 900  # a kubelet measures every minute, unless its disks hang
MAX_WARNING_AGE_SECONDS = 60  # an older warning may belong to an earlier resize attempt
KUBELET_RESIZE_WAIT_SECONDS = 180  # a kubelet tries to resize a mounted file system within this time
RESIZE_ERROR_CONDITIONS = ("ControllerResizeError", "NodeResizeError")
RESIZE_PENDING_CONDITIONS = ("Resizing", "FileSystemResizePending")
PROVISIONING_FAILED = "ProvisioningFailed"  # event reason; the provisioner retries on its own
# gRPC status codes of errors that such a retry may fix
TRANSIENT_GRPC_ERROR = re.compile(r"code = (Aborted|Canceled|DeadlineExceeded|Unavailable)")


def build_pvc_finding(pvc: Pvc, code: str, message: str, **hint_values: object) -> Reason:
    """Return a finding that carries the PVC's name and ordinal."""
    return Reason(code, message, pvc.ordinal, pvc=pvc.name, hint_values=hint_values)


def check_retention_policy(deletion_triggers: Iterable[str]) -> Iterator[Reason]:
    """Yield a finding for each case in which the StatefulSet's retention policy deletes PVCs."""
    for trigger in deletion_triggers:
        yield Reason(
            "retention_delete",
            "Data is at risk: the StatefulSet's persistentVolumeClaimRetentionPolicy deletes PVCs when the"
            f" StatefulSet is {trigger}.",
        )


def _name_owner(ordinal: int) -> str:
    return "the broker" if ordinal == BROKER_ID else f"member {ordinal}"


def build_missing_pvc_finding(pvc_name: str, ordinal: int) -> Reason:
    """Return the finding for a member whose PVC does not exist."""
    text = f"PVC {pvc_name} of {_name_owner(ordinal)} does not exist."
    return Reason("claim_missing", text, ordinal, pvc=pvc_name)


def build_shared_pvc_finding(pvc_name: str, ordinal: int, pod_name: str) -> Reason:
    """Return the finding that a member's PVC is mounted by a pod other than the member's own."""
    text = (
        f"Pod {pod_name} mounts PVC {pvc_name}, which belongs to {_name_owner(ordinal)}. If two server"
        " processes run on that volume, they destroy the member's data."
    )
    return Reason("claim_shared", text, ordinal, pvc=pvc_name)


def build_unfinished_replacement_finding(replacement: ReplacementRecord) -> Reason:
    """Return the finding that a member's replacement is unfinished, or that its annotation is unreadable."""
    text = f"The replacement of member {replacement.ordinal} was started and has not finished."
    if replacement.ordinal < 0:
        text = (
            f"Cannot parse the StatefulSet's annotation {names.REPLACING_ANNOTATION}, which records a member"
            " replacement."
        )
        return Reason("replacement_unfinished", text)
    return Reason("replacement_unfinished", text, hint_values={"ordinal": replacement.ordinal})


def is_deleted_by_replacement(pvc: Pvc, replacement: ReplacementRecord | None) -> bool:
    """Return whether the PVC is terminating because its member is being replaced."""
    return pvc.terminating and replacement is not None and replacement.ordinal == pvc.ordinal


def check_pvc_not_terminating(pvc: Pvc, replacement: ReplacementRecord | None) -> Iterator[Reason]:
    """Yield a finding if the PVC is being deleted.

    :param replacement: the unfinished replacement, if any. The PVC that it deletes is reported separately.
    """
    if not pvc.terminating or is_deleted_by_replacement(pvc, replacement):
        return
    consequence = "The PVC will disappear as soon as the pod that mounts it is deleted."
    if GUARD_FINALIZER in pvc.finalizers:
        consequence = (
            f"This collection's guard finalizer ({GUARD_FINALIZER}) protects the data by keeping the PVC in"
            " Terminating, but no new pod can use the PVC."
        )
    yield build_pvc_finding(pvc, "claim_terminating", f"PVC {pvc.name} is being deleted. {consequence}")


def check_pvc_is_bound(pvc: Pvc, cause: str = "it is not bound to a volume") -> Iterator[Reason]:
    """Yield a finding if the PVC is Lost or not yet bound to a volume.

    :param cause: why the PVC is still pending, if the caller knows.
    """
    if pvc.phase == "Lost":
        yield build_pvc_finding(
            pvc, "claim_lost", f"PVC {pvc.name} is Lost: its PersistentVolume {pvc.volume} no longer exists."
        )
    elif pvc.phase != "Bound" or not pvc.volume:
        yield build_pvc_finding(pvc, "claim_pending", end_sentence(f"PVC {pvc.name} is {pvc.phase}: {cause}"))


def is_permanent_provisioning_failure(reason: Reason) -> bool:
    """Return whether the finding reports a provisioning error that retries will not fix."""
    has_failed = reason.code == "claim_pending" and PROVISIONING_FAILED in reason.message
    return has_failed and not TRANSIENT_GRPC_ERROR.search(reason.message)


def check_pvc_volume_unchanged(pvc: Pvc, annotations: Mapping[str, str]) -> Iterator[Reason]:
    """Yield a finding if the PVC's volume is not the one that a StatefulSet annotation lists for it."""
    recorded = _find_pvc_binding_in_annotation(pvc, annotations)
    if recorded is None or recorded.volume == pvc.volume:
        return
    text = (
        f"PVC {pvc.name} is bound to volume {pvc.volume}, but member {pvc.ordinal} previously used volume"
        f" {recorded.volume}. The data on the new volume has not been verified."
    )
    yield build_pvc_finding(pvc, "claim_unknown", text)


def format_hint_to_accept_volumes(statefulset_name: str, namespace: str) -> str:
    """Return the hint for a cluster in which half of the members or more use unrecorded volumes."""
    return (
        "First verify by hand that the PVCs' new volumes have all the data. Comparing the members cannot"
        " reveal data that all of them have lost. Then run the ``recover`` playbook, which offers to accept"
        " the new volumes or to return to the earlier volumes. If your account only has the permissions to"
        " deploy, accept the new volumes with this command before you deploy again: 'kubectl annotate"
        f" statefulset {statefulset_name} -n {namespace} {PVC_RECORD_ANNOTATION}-'."
    )


def check_pvc_not_recreated(pvc: Pvc, annotations: Mapping[str, str]) -> Iterator[Reason]:
    """Yield a finding if the PVC was recreated but is still bound to the same volume.

    This happens when a backup tool restores the Kubernetes API objects.
    """
    recorded = _find_pvc_binding_in_annotation(pvc, annotations)
    if recorded is not None and recorded.volume == pvc.volume and recorded.uid != pvc.uid:
        text = f"PVC {pvc.name} was recreated. It is still bound to the same volume, {pvc.volume}."
        yield build_pvc_finding(pvc, "claim_unknown", text)


def check_pvc_annotation_is_valid(annotations: Mapping[str, str]) -> Iterator[Reason]:
    """Yield a finding if the StatefulSet annotation that lists the members' PVCs is invalid.

    Without that annotation, a PVC that was deleted and recreated cannot be detected.
    """
    if parse_pvc_bindings_annotation(annotations) is None:
        yield Reason(
            "claim_unknown",
            f"Cannot parse the StatefulSet's annotation {PVC_RECORD_ANNOTATION}, which records the members'"
            " PVCs.",
        )


def check_pvcs_listed_in_annotation(pvcs: Iterable[Pvc], annotations: Mapping[str, str]) -> Iterator[Reason]:
    """Yield a finding if a bound PVC is missing from the StatefulSet annotation that lists the PVCs.

    This happens if the StatefulSet was created without that annotation.
    """
    recorded = parse_pvc_bindings_annotation(annotations)
    if recorded is None:  # check_pvc_record_readable reports this
        return
    unrecorded = sorted({pvc.ordinal for pvc in pvcs if pvc.volume and pvc.name not in recorded})
    if unrecorded:
        ordinals = ", ".join(map(str, unrecorded))
        text = (
            f"The StatefulSet's annotation {PVC_RECORD_ANNOTATION} does not list the volumes of these"
            f" members: {ordinals}. The playbooks therefore would not notice if the PVC of such a member"
            " were deleted and recreated empty."
        )
        yield Reason("claim_unknown", text)


def _find_pvc_binding_in_annotation(pvc: Pvc, annotations: Mapping[str, str]) -> PvcBinding | None:
    """Return the UID and volume that the StatefulSet's annotation lists for this PVC.

    Return None if the PVC is not listed or is unbound, or if its member is being replaced.
    """
    replacement = names.read_unfinished_replacement(annotations)
    if not pvc.volume or (replacement is not None and replacement.ordinal == pvc.ordinal):
        return None
    return (parse_pvc_bindings_annotation(annotations) or {}).get(pvc.name)


def collect_pvc_bindings(pvcs: Iterable[Pvc]) -> dict[str, PvcBinding]:
    """Return the UID and volume of each PVC that is bound and not terminating, by PVC name."""
    return {
        pvc.name: PvcBinding(pvc.uid, pvc.volume)
        for pvc in pvcs
        if pvc.phase == "Bound" and pvc.volume and not pvc.terminating
    }


def check_pvc_resize_finished(pvc: Pvc) -> Iterator[Reason]:
    """Yield a finding if a resize of the PVC is pending or has failed."""
    conditions = {}
    for condition, message in sorted(pvc.conditions.items()):
        if condition in RESIZE_ERROR_CONDITIONS or condition in RESIZE_PENDING_CONDITIONS:
            conditions[condition] = f"{condition}: {message}" if message else condition
    if not (conditions or pvc.resize_status or _is_smaller_than_requested(pvc)):
        return

    errors = [text for condition, text in conditions.items() if condition in RESIZE_ERROR_CONDITIONS]
    details = errors or filter(None, (*conditions.values(), pvc.resize_status, pvc.event_message))
    cause = "; ".join(details) or "Kubernetes reports no cause"
    capacity = pvc.capacity or "unknown"
    text = end_sentence(
        f"PVC {pvc.name} requests {pvc.requested_size} and its capacity is {capacity}: {cause}"
    )

    if errors or pvc.resize_status.endswith(("Infeasible", "Failed")):
        yield build_pvc_finding(pvc, "resize_failed", text)
    else:
        yield build_pvc_finding(pvc, "resize_pending", text)


def find_failed_resize(pvc: Pvc) -> Reason | None:
    """Return the finding for an expansion that no wait and no restart completes. The volume still works."""
    finding = next(check_pvc_resize_finished(pvc), None)
    return (
        finding if finding and finding.code == "resize_failed" and not needs_remount_to_resize(pvc) else None
    )


def check_no_resize_in_progress(pvc: Pvc) -> Iterator[Reason]:
    """Yield a finding if the volume's size may still change, which it does not after a failed expansion."""
    if not find_failed_resize(pvc):
        yield from check_pvc_resize_finished(pvc)


def check_can_be_mounted_again(pvc: Pvc) -> Iterator[Reason]:
    """Yield a finding if the file system could not be expanded, because every mount tries that first."""
    failure = find_failed_resize(pvc)
    if failure and ("NodeResizeError" in pvc.conditions or pvc.resize_status.startswith("Node")):
        text = f"Member {pvc.ordinal} might not start again if it is stopped. {failure.message}"
        yield build_pvc_finding(pvc, failure.code, text)


def is_resize_failing(pvc: Pvc, now: float) -> bool:
    """Return whether the PVC has an unfinished resize for which its status or an Event shows an error."""
    return any(
        finding.code == "resize_failed" or _has_recent_resize_warning(pvc, now)
        for finding in check_pvc_resize_finished(pvc)
    )


def _has_recent_resize_warning(pvc: Pvc, now: float) -> bool:
    """Return whether a recent Event reports that the PVC's resize failed.

    Events are checked because a retryable CSI driver error sets no condition on the PVC. Such an error only
    causes a Warning Event for each attempt.
    """
    if pvc.resize_status.startswith("Node") or "FileSystemResizePending" in pvc.conditions:
        return False  # the volume has been resized since; a failure on the node sets a condition
    is_recent = pvc.event_timestamp is not None and now - pvc.event_timestamp <= MAX_WARNING_AGE_SECONDS
    return is_recent and pvc.event_message.startswith(("VolumeResizeFailed", "FileSystemResizeFailed"))


def needs_remount_to_resize(pvc: Pvc) -> bool:
    """Return whether the volume has been expanded and the next mount would expand its file system.

    A driver reports FailedPrecondition when it cannot resize a volume that is in use. After any other error
    the mount may fail too, and then the member would not start.
    """
    if "code = FailedPrecondition" in pvc.conditions.get("NodeResizeError", ""):
        return True
    waits_for_node = "FileSystemResizePending" in pvc.conditions or pvc.resize_status.startswith("Node")
    return waits_for_node and {reason.code for reason in check_pvc_resize_finished(pvc)} == {"resize_pending"}


def _is_smaller_than_requested(pvc: Pvc) -> bool:
    """Return whether a bound PVC's capacity is unknown or less than its request."""
    if pvc.phase != "Bound" or pvc.capacity == pvc.requested_size:
        return False
    # Imported late, because exact arithmetic is slow to load and most runs do not need it.
    from ...k8s.quantities import parse_quantity

    return not pvc.capacity or parse_quantity(pvc.capacity) < parse_quantity(pvc.requested_size)


def check_free_space(pvc: Pvc, now: float, min_free_percent: int) -> Iterator[Reason]:
    """Yield a finding if the volume has too little free space, or if its free space is unknown.

    :param now: time of the observation, in Unix seconds.
    :param min_free_percent: applies to both bytes and inodes; 0 disables the check.
    """
    if not min_free_percent or pvc.phase != "Bound":  # check_bound reports an unbound PVC
        return
    if any(check_space_measurable(pvc)):
        return

    usage = pvc.usage
    if not isinstance(usage, VolumeUsage) or _is_usage_stale(usage, now):
        text = end_sentence(f"The free space of PVC {pvc.name} is unknown: {_explain_unknown_usage(pvc)}")
        yield build_pvc_finding(pvc, "free_space_unknown", text)
        return

    if usage.free_percent < min_free_percent:
        free_bytes = _format_percent(usage.free_bytes, usage.capacity_bytes)
        free_inodes = _format_percent(usage.inodes_free, usage.inodes)
        text = (
            f"PVC {pvc.name} is low on space: {free_bytes} of its bytes and {free_inodes} of its inodes are"
            f" free, but the minimum is {min_free_percent} %."
        )
        yield build_pvc_finding(pvc, "volume_full", text)


def check_space_measurable(pvc: Pvc) -> Iterator[Reason]:
    """Yield a warning if the volume's free space cannot be measured at all. This is not a health problem."""
    if isinstance(pvc.usage, Reason) and pvc.usage.code in (
        HOST_PATH_HAS_NO_STATS.code,
        NODE_STATS_FORBIDDEN.code,
    ):
        text = f"The free space of PVC {pvc.name} is unknown: {pvc.usage.message}"
        yield build_pvc_finding(pvc, pvc.usage.code, text)


def mark_usage_unavailable(pvc: Pvc, now: float = 0.0) -> Pvc:
    """Return the PVC, with its disk usage marked as unavailable if the statistics will never arrive.

    They never arrive if the storage driver reports none, or if the account is not allowed to read them. That
    permission is often withheld, because it also allows running commands in every pod on the node. Use this
    function only when the user set no minimum free space.

    :param now: time of the observation, in Unix seconds.
    """
    if isinstance(pvc.usage, Reason) and pvc.usage.code == Forbidden.reason:
        return replace(pvc, usage=NODE_STATS_FORBIDDEN)
    for mount in pvc.mounts if pvc.usage is None else ():
        mounted_at = parse_timestamp(mount.pod_started_at) or now
        if mount.node and now - mounted_at > FIRST_STATS_TIMEOUT_SECONDS:
            return replace(pvc, usage=DRIVER_REPORTS_NO_STATS)
    return pvc


def _is_usage_stale(usage: VolumeUsage, now: float) -> bool:
    measured_at = parse_timestamp(usage.measured_at)
    return measured_at is None or now - measured_at > MAX_STATS_AGE_SECONDS


def _explain_unknown_usage(pvc: Pvc) -> str:
    if isinstance(pvc.usage, Reason):
        return pvc.usage.message
    if isinstance(pvc.usage, VolumeUsage):
        measured_at = pvc.usage.measured_at or "an unknown time"
        return (
            f"The kubelet last measured the volume at {measured_at}, which is too long ago according to the"
            " local clock."
        )
    if any(mount.node for mount in pvc.mounts):
        return "The kubelet has not measured the volume yet. It does so within a minute after the pod starts."
    return "No running pod mounts the volume, so no kubelet measures it."


def _format_percent(part: int, total: int) -> str:
    return f"{100 * part / total:.1f} %" if total else "none"


# The PVC record: an annotation on the StatefulSet with the UID and volume of each member's PVC. The
# controller recreates a deleted PVC with an empty volume, and nothing on the new PVC shows that.


def parse_pvc_bindings_annotation(annotations: Mapping[str, str]) -> dict[str, PvcBinding] | None:
    """Parse the StatefulSet annotation that lists the UID and volume of each member's PVC.

    Return the entries by PVC name, or None if the annotation is invalid.
    """
    return try_parse_record(PvcBindings, annotations.get(PVC_RECORD_ANNOTATION, "{}"))


def build_pvc_bindings_annotation(
    annotations: Mapping[str, str], bindings: Mapping[str, PvcBinding]
) -> dict[str, str]:
    """Return the annotation that lists each PVC's UID and volume, updated with ``bindings``.

    Other entries are kept, because a StatefulSet that was scaled in reuses its old PVCs when it scales out.
    """
    merged = {**(parse_pvc_bindings_annotation(annotations) or {}), **bindings}
    return {PVC_RECORD_ANNOTATION: serialize_record(merged)}
