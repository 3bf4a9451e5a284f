#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_monitoring
short_description: Plan or apply the Prometheus and Grafana objects for a cluster, or write them as files
version_added: "0.2.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Builds PodMonitors, a PrometheusRule, a ConfigMap with a Grafana dashboard, NetworkPolicies for the
    scraper, and two Leases that record the last backup and the last restore test.
  - Tests every write as a server-side dry run, and returns the objects that differ. The module changes
    nothing in the cluster unless O(apply=true).
  - Reports a change if an object has to be applied or deleted, or if a file changes.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.labels
  - robustmq.placement_center.signing_key
  - robustmq.placement_center.attributes
options:
  apply:
    description: Whether to also apply and delete the planned objects.
    type: bool
    default: false
    version_added: "0.3.0"
  enabled:
    description: V(false) plans the removal of the objects, and deletes the files in O(dest). The StatefulSet
      does not have to exist for that.
    type: bool
    default: true
  dest:
    description:
      - Directory for C(rules.yml), C(scrape.yml) and C(dashboard.json), on the host where the task runs. Use
        one directory per cluster.
      - If set, the module needs no Prometheus Operator, and ignores the PodMonitors, the PrometheusRule and
        the dashboard's ConfigMap.
    type: path
  selector_labels:
    description:
      - Labels by which Prometheus selects the PrometheusRule and the PodMonitors. No other object gets them.
      - If unset, those objects keep their labels, and get the labels that the Prometheus objects require.
      - An empty dictionary discards the kept labels, and detects the required ones again.
    type: dict
    version_added: "0.3.0"
  inventory_host:
    description:
      - The alerts and the dashboard ignore status metrics whose label C(inventory_host) has another value.
      - The default is the host's name if the inventory's C(pc_*) variables describe another cluster with the
        same namespace and name.
    type: str
    version_added: "0.3.0"
  http_clients:
    description: NetworkPolicy peers that may scrape the members' HTTP port and the Pushgateway. If empty,
      these are the pods with the label C(app.kubernetes.io/name=prometheus) in the namespace C(monitoring),
      and on OpenShift also in C(openshift-user-workload-monitoring).
    type: list
    elements: dict
    default: []
  backup_max_age:
    description: Age of the last successful backup at which an alert fires, in hours. V(0) omits the alert.
    type: int
    default: 26
  proof_max_age:
    description:
      - Age of the last successful restore test at which an alert fires, in days. V(0) omits the alert.
      - If unset, the limit is 8 days, and applies once a restore test is scheduled or has passed.
    type: int
  runbook_url:
    description:
      - Address at which you serve the manual's page of alerts. Each alert then links to its section of that
        page in the annotation C(runbook_url).
      - If unset, an alert has only the annotation C(runbook), which names the section and the file.
    type: str
"""

EXAMPLES = r"""
- name: Apply the monitoring objects
  robustmq.placement_center.pc_monitoring:
    namespace: robustmq
    selector_labels: {release: kube-prometheus-stack}
    apply: true
"""

RETURN = r"""
to_apply:
  description: The objects that are missing or differ, ready for a server-side apply.
  type: list
  elements: dict
  returned: success
to_delete:
  description: API version, kind, namespace and name of each object that is no longer needed.
  type: list
  elements: dict
  returned: success
summary:
  description: One line for each object and file that changes.
  type: list
  elements: str
  returned: success
reason:
  description: Stable reason code that identifies why the task failed.
  type: str
  returned: failure
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.object_defaults import (
    LABELS_SPEC,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac import needs
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.monitoring.run import (
    run_monitoring,
)

SPEC: dict[str, t.Any] = {
    **LABELS_SPEC,
    "apply": {"type": "bool", "default": False},
    "enabled": {"type": "bool", "default": True},
    "dest": {"type": "path"},
    "selector_labels": {"type": "dict"},
    "inventory_host": {"type": "str"},
    "http_clients": {"type": "list", "elements": "dict", "default": []},
    "backup_max_age": {"type": "int", "default": 26},
    "proof_max_age": {"type": "int"},
    "runbook_url": {"type": "str"},
    "signing_key_file": {"type": "path"},
}


def main() -> None:
    """Entry point."""
    run(run_monitoring, SPEC, read_only=True, needs=needs.for_monitoring)


if __name__ == "__main__":
    main()
