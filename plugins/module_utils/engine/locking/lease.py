# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Kubernetes Lease that lets only one operation change a cluster at a time.

The clocks of two machines may differ by up to a minute. A holder therefore counts as dead once its Lease has
gone unrenewed for the full lease duration, as measured by the waiting run's own clock.
"""

from __future__ import annotations

import contextlib
import os
import secrets
import socket
import threading
import time
from collections.abc import Callable, Mapping

from ...base.aliases import Object
from ...base.errors import Conflict, PcError, Refused, Unreachable, raise_first
from ...base.run_guard import cleaning_up, sleep
from ...cluster import names
from ...k8s.client import Kube
from ...records import formats
from ...records.journal import (
    JOURNAL_KEY,
    format_unfinished_restore_hint,
    get_backup_id_of_unfinished_restore,
    has_restore_stopped_members,
)
from ...records.names import get_restore_journal_config_map_name
from ..clients.client_access import is_blocking_clients
from .lease_rules import (
    LEASE_DURATION_SECONDS,
    MAX_LEASE_DURATION_SECONDS,
    build_spec_to_acquire_lease,
    decide_lease_action,
    describe_lease_holder,
    format_kubernetes_microtime,
    get_holder_identity,
    get_version_if_free,
)


def check_for_unfinished_restore(kube: Kube, namespace: str, name: str, operation: str = "") -> list[Refused]:
    """Return a list with one Refused error if a restore is unfinished, and an empty list otherwise.

    No other operation may change the cluster until the restore has finished. The Lease cannot ensure that,
    because an interrupted restore does not hold it. Backups continue while the restore has stopped no member.
    """
    journal_name = get_restore_journal_config_map_name(name)
    journal = None if operation == "restore" else kube.get("ConfigMap", journal_name, namespace)
    backup_id = get_backup_id_of_unfinished_restore(journal)
    if not (journal and backup_id):
        return []
    formats.raise_if_newer((journal.get("data") or {}).get(JOURNAL_KEY), f"ConfigMap {journal_name}")
    if operation == "backup" and not has_restore_stopped_members(journal):
        policy = kube.get("NetworkPolicy", name, namespace)
        if not (policy and is_blocking_clients(policy)):  # the backup would store the blocking policy
            return []
    text = f"Cannot change the cluster: a restore from backup {backup_id} is unfinished."
    return [Refused("restore_unfinished", text, format_unfinished_restore_hint(journal))]


RENEW_INTERVAL_SECONDS = 5.0
# A write that starts while the Lease is held must finish before another run can take the Lease. The
# five-second margin is the time allowed for one request.
RENEW_DEADLINE_SECONDS = LEASE_DURATION_SECONDS - 5.0
# How long to wait for a Lease that is no longer renewed.
STALE_LEASE_WAIT_SECONDS = MAX_LEASE_DURATION_SECONDS + 5.0
LEASE_POLL_SECONDS = 1.0  # interval for polling another run's Lease and for retrying a renewal
OPERATION_RUNNING_HINT = (
    "Wait until the other operation has ended. If it is a rolling update, you can run the ``pause``"
    " playbook to stop it before it restarts the next member. If the other operation's process has died, its"
    " Lease expires within 15 seconds."
)


def read_boot_clock_seconds() -> float:
    """Return a monotonic time in seconds that includes system suspend, if the platform supports that."""
    return time.clock_gettime(time.CLOCK_BOOTTIME) if hasattr(time, "CLOCK_BOOTTIME") else time.monotonic()


class Lease:
    """A context manager that acquires a cluster's Lease, renews it in a thread, and releases it on exit.

    ``run_guard`` allows no write unless ``is_held``, which is False in two cases:

    - Permanently, as soon as a renewal finds that the Lease was taken, released or deleted.
    - Temporarily, after ten seconds without a renewal, until a renewal shows that no other run took it.
    """

    def __init__(
        self,
        kube: Kube,
        namespace: str,
        name: str,
        operation: str,
        wait: float = STALE_LEASE_WAIT_SECONDS,
        tell: Callable[[str], None] = lambda line: None,
    ) -> None:
        """Prepare the Lease for the StatefulSet ``name``. Nothing is read or written yet.

        :param wait: the most seconds to wait for another run's Lease that is no longer renewed.
        :param tell: logs one progress line when the wait starts.
        """
        self._kube = kube
        self._namespace = namespace
        self._statefulset_name = name
        self._operation = operation
        self.name = names.get_operation_lease_name(name)
        self.holder_identity = f"{socket.gethostname()}:{os.getpid()}:{secrets.token_hex(4)} {operation}"

        self.predecessor = ""  # a holder that has kept the Lease for this run
        self.is_handed_over = False  # leave the Lease held on exit, for a run that names this holder

        self._max_wait_seconds = wait
        self._log = tell

        self._resource_version = ""
        self._renewed_at = 0.0
        self.replaced_version: str | None = None  # ``get_version_if_free`` just before the acquisition
        self.release_annotations: dict[str, str] = {}  # written together with the release
        self.lost_to = ""  # describes the new holder, or how the Lease was lost; empty until then

        self._stop_event = threading.Event()
        self._renewal_thread = threading.Thread(target=self._renew_until_stopped, name="lease", daemon=True)

    @property
    def is_held(self) -> bool:
        """Whether this run still holds the Lease and may write."""
        return not self.lost_to and read_boot_clock_seconds() - self._renewed_at < RENEW_DEADLINE_SECONDS

    def __enter__(self) -> Lease:
        """Acquire the Lease, and check for an unfinished restore.

        The restore check runs here because a restore may have started and been killed since the last check.

        :raises Refused: another operation holds the Lease, or a restore must be finished first.
        :raises Forbidden: the Kubernetes user may not read or write Leases.
        """
        self._acquire()
        self._renewal_thread.start()
        with contextlib.ExitStack() as release_on_error:
            release_on_error.push(self)
            raise_first(
                check_for_unfinished_restore(
                    self._kube, self._namespace, self._statefulset_name, self._operation
                )
            )
            release_on_error.pop_all()
        return self

    @cleaning_up()
    def __exit__(self, *_failure: object) -> None:
        self._stop_event.set()
        self._renewal_thread.join()
        if not self.lost_to:
            # ``status`` reads from renewTime when the operation ended.
            released: Object = {"renewTime": format_kubernetes_microtime(time.time())}
            if self.is_handed_over:  # nothing renews the Lease between two tasks
                released["leaseDurationSeconds"] = MAX_LEASE_DURATION_SECONDS
            else:
                released["holderIdentity"] = None
            with contextlib.suppress(PcError):  # if the release fails, the Lease expires by itself
                try:
                    self._patch_spec(released, self.release_annotations)
                except Conflict:  # its labels may have been edited since the last renewal
                    self._check_if_lease_was_lost()
                    if not self.lost_to:
                        self._patch_spec(released, self.release_annotations)

    # Acquiring the Lease

    def _acquire(self) -> None:
        """Take the Lease. If another run holds it, wait for it to expire.

        :raises Refused: the other run renews the Lease, or the wait would be too long.
        """
        wait_started_at = unchanged_since = read_boot_clock_seconds()
        was_renewed = has_logged_wait = False
        previous_renewal: tuple[str, ...] = ()

        while True:
            request_started_at = read_boot_clock_seconds()
            lease = self._kube.get("Lease", self.name, self._namespace)
            renewal = _get_holder_and_renew_time(lease)
            if renewal != previous_renewal:
                # A change counts as a renewal only if the holder is the same.
                was_renewed = bool(previous_renewal) and renewal[:1] == previous_renewal[:1]
                previous_renewal, unchanged_since = renewal, read_boot_clock_seconds()
            decision = decide_lease_action(
                lease,
                self.holder_identity,
                time.time(),
                unchanged_seconds=read_boot_clock_seconds() - unchanged_since,
                was_renewed=was_renewed,
                predecessor=self.predecessor,
            )

            if lease is None or decision.action == "take":
                with contextlib.suppress(Conflict):
                    return self._set_holder_to_this_run(lease, request_started_at)
                continue

            holder = describe_lease_holder(lease, time.time())
            if (
                decision.action == "refuse"
                or read_boot_clock_seconds() - wait_started_at + decision.wait_seconds
                > self._max_wait_seconds
            ):
                raise Refused(
                    "operation_running",
                    f"Cannot start while another operation holds Lease {self.name}: {holder}.",
                    OPERATION_RUNNING_HINT,
                )
            if not has_logged_wait:
                self._log(
                    f"waiting up to {round(decision.wait_seconds)} s to see whether Lease {self.name} expires"
                    f" or is renewed; the Lease is held by {holder}"
                )
                has_logged_wait = True
            sleep(min(LEASE_POLL_SECONDS, decision.wait_seconds))

    def _set_holder_to_this_run(self, lease: Object | None, request_started_at: float) -> None:
        spec = build_spec_to_acquire_lease(lease, self.holder_identity, time.time())
        if lease is None:
            metadata = {
                "name": self.name,
                "namespace": self._namespace,
                "labels": names.build_selector_labels(self._statefulset_name),
            }
            stored_lease = self._kube.create(
                {"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": metadata, "spec": spec}
            )
            self._resource_version = stored_lease["metadata"]["resourceVersion"]
        else:
            self._resource_version = lease["metadata"]["resourceVersion"]
            self._patch_spec(spec)

        self._renewed_at = request_started_at
        self.replaced_version = get_version_if_free(lease)

    # Renewing the Lease

    @cleaning_up()  # a run that must stop needs the Lease until it has cleaned up
    def _renew_until_stopped(self) -> None:
        delay_seconds = RENEW_INTERVAL_SECONDS
        while not self._stop_event.wait(delay_seconds):
            delay_seconds = self._renew()

    def _renew(self) -> float:
        """Try to renew the Lease, and return the seconds until the next attempt."""
        request_started_at = read_boot_clock_seconds()
        try:
            self._patch_spec({"renewTime": format_kubernetes_microtime(time.time())})
            self._renewed_at = request_started_at
            return RENEW_INTERVAL_SECONDS
        except Unreachable:
            return LEASE_POLL_SECONDS
        except PcError:  # the Lease was modified or deleted, so check who holds it now
            return self._check_if_lease_was_lost()

    def _check_if_lease_was_lost(self) -> float:
        """Check whether this run still holds the Lease, after the API server has rejected a renewal.

        If the run has lost the Lease, describe the loss in ``lost_to``. Return the seconds until the next
        renewal attempt.
        """
        try:
            lease = self._kube.get("Lease", self.name, self._namespace)
        except PcError:
            return LEASE_POLL_SECONDS

        if lease is None:
            self.lost_to = "the Lease was deleted"
        elif not get_holder_identity(lease):
            self.lost_to = "the Lease was released by another client"
        elif get_holder_identity(lease) != self.holder_identity:
            self.lost_to = describe_lease_holder(lease, time.time())
        else:
            self._resource_version = lease["metadata"]["resourceVersion"]
            return LEASE_POLL_SECONDS
        self._stop_event.set()
        return LEASE_POLL_SECONDS

    def _patch_spec(self, spec: Object, annotations: Mapping[str, str] | None = None) -> None:
        patch = {"metadata": {"resourceVersion": self._resource_version}, "spec": spec}
        if annotations:
            patch["metadata"]["annotations"] = annotations
        stored_lease = self._kube.merge_patch("Lease", self._namespace, self.name, patch)
        self._resource_version = stored_lease["metadata"]["resourceVersion"]


def _get_holder_and_renew_time(lease: Object | None) -> tuple[str, ...]:
    """Return the Lease's holderIdentity and renewTime, or an empty tuple if the Lease does not exist.

    The result changes with every renewal.
    """
    if not lease:
        return ()
    return get_holder_identity(lease), str(lease.get("spec", {}).get("renewTime"))
