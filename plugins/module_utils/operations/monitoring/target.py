# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The cluster to monitor, and the PromQL selectors for its time series. Pure."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from dataclasses import dataclass

from ...cluster.names import get_cronjob_name

STATUS_MAX_AGE_SECONDS = 2 * 3600 + 600  # an hourly schedule may miss one run
# These labels distinguish the samples of one status run. All other labels identify the run's source.
SAMPLE_LABELS = (
    "code",
    "severity",
    "pod",
    "exported_pod",
    "group",
    "listener",
    "operation",
    "state",
    "reason",
    "used_by",
)


@dataclass(frozen=True)
class Target:
    """One cluster. Its names come from a stored StatefulSet, so they need no quoting in PromQL."""

    namespace: str
    name: str
    member_labels: Mapping[str, str]
    pvc_templates: tuple[str, ...]
    metrics_path: str | None  # None: the server exports no metrics
    metrics_port_name: str
    backup_max_age_hours: int  # 0: no limit
    restore_test_max_age_days: int  # 0: no limit
    runbook_url: str = ""  # the address of the manual's page of alerts; empty if it has none
    inventory_host: str = ""  # set if a cluster in another Kubernetes cluster has the same names
    broker_pvc: str = ""  # empty if the server cannot have a managed broker
    expects_restore_tests: bool = False  # even if none is scheduled and none has ever passed

    def select(self, metric: str, *matchers: str) -> str:
        """Return a selector for a metric that has the labels ``namespace`` and ``statefulset``."""
        return self.select_in_namespace(metric, f'statefulset="{self.name}"', *matchers)

    @property
    def broker_name(self) -> str:
        """The name of the broker's StatefulSet, which its PVC's name contains; empty like ``broker_pvc``."""
        return self.broker_pvc.partition("-")[2].rpartition("-")[0]

    def select_broker(self, metric: str) -> str:
        """Return a selector for a metric of the broker's StatefulSet."""
        return self.select_in_namespace(metric, f'statefulset="{self.broker_name}"')

    def select_status(self, metric: str, *matchers: str) -> str:
        """Return a selector for a metric of ``status`` and ``fleet``, from all sources and of any age."""
        if self.inventory_host:
            own_host_or_none = json.dumps(f"{re.escape(self.inventory_host)}|", ensure_ascii=False)
            matchers = (f"inventory_host=~{own_host_or_none}", *matchers)
        return self.select(f"placement_center_{metric}", *matchers)

    def query_status(self, metric: str, *matchers: str) -> str:
        """Return a query for a metric of the newest status check."""
        return self.keep_newest_source(self.select_status(metric, *matchers))

    def keep_newest_source(self, query: str) -> str:
        """Limit a query to the source of the newest status check; to nothing if that check is too old.

        A Pushgateway or a text file keeps exporting the last result of every source.
        """
        checked_at = self.select_status("status_timestamp_seconds")
        # Not topk: the rows of one fleet run have the same time, and topk would pick any one of them.
        newest = f"{checked_at} == scalar(max({checked_at}) > time() - {STATUS_MAX_AGE_SECONDS})"
        return f"({query} and ignoring ({', '.join(SAMPLE_LABELS)}) {newest})"

    def select_in_namespace(self, metric: str, *matchers: str) -> str:
        """Return a selector for a metric in the cluster's namespace."""
        return metric + "{" + ",".join((f'namespace="{self.namespace}"', *matchers)) + "}"

    def select_pods(self, metric: str) -> str:
        """Return a selector for a kube-state-metrics metric of the members' pods."""
        return self.select_in_namespace(metric, f'pod=~"{_escape(self.name)}-[0-9]+"')

    def select_lease(self, metric: str, suffix: str, *matchers: str) -> str:
        """Return a selector for a kube-state-metrics metric of the Lease ``NAME-suffix``."""
        return self.select_in_namespace(metric, f'lease="{self.name}-{suffix}"', *matchers)

    def select_cronjob(self, metric: str, playbook: str) -> str:
        """Return a selector for a kube-state-metrics metric of the CronJob that runs a playbook."""
        return self.select_in_namespace(metric, f'cronjob="{get_cronjob_name(self.name, playbook)}"')

    def query_job_pods(self, playbook: str, *matchers: str) -> str:
        """Return a query with one series for each pod of the Jobs that a playbook's schedule has started."""
        # A Job's name ends with its start time, of which a long pod name keeps five digits.
        pattern = f"{_escape(get_cronjob_name(self.name, playbook))}-[0-9]{{5}}.+"
        return self.select_in_namespace("kube_pod_status_phase", f'pod=~"{pattern}"', *matchers) + " == 1"

    def query_volumes(self, metric: str) -> str:
        """Return a query with one series of a kubelet volume metric per PVC, whichever node mounts it."""
        pattern = _escape(f"({'|'.join(self.pvc_templates)})-{self.name}") + "-[0-9]+"
        if self.broker_pvc:
            pattern += f"|{_escape(self.broker_pvc)}"
        series = self.select_in_namespace(
            f"kubelet_volume_stats_{metric}", f'persistentvolumeclaim=~"{pattern}"'
        )
        return f"min by (persistentvolumeclaim) ({series})"

    def query_servers(self, metric: str, *matchers: str) -> str:
        """Return a query with the highest value of a metric in each pod of the members and the broker."""
        pattern = f"{_escape(self.name)}-[0-9]+"
        if self.broker_pvc:  # a PVC's name is the template's name and the pod's name
            pattern += f"|{_escape(self.broker_pvc.partition('-')[2])}"
        series = self.select_in_namespace(metric, f'pod=~"{pattern}"', *matchers)
        return f"max by (pod) ({series})"

    def query_lease_age(self, suffix: str) -> str:
        """Return a query for the seconds since the Lease ``NAME-suffix`` was renewed."""
        return f"time() - max({self.select_lease('kube_lease_renew_time', suffix)})"


def _escape(name: str) -> str:
    return name.replace(".", "[.]")
