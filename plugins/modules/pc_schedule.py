#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_schedule
short_description: Run backups, restore tests and health checks as CronJobs
version_added: "0.2.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Creates a CronJob for each entry of O(schedules), with its own ServiceAccount, roles and bindings. Deletes
    the objects of every other schedule of this cluster.
  - The Jobs run the release of the collection that runs this module. They get it from immutable ConfigMaps,
    and check its hash.
  - A status schedule also gets a Pushgateway, unless C(pc_metrics_dest) in O(variables) is a URL.
  - A CronJob never runs two Jobs at once. A missed backup or restore test starts up to one hour late, and a
    missed health check up to five minutes. Each CronJob's ServiceAccount is C(NAME-schedule-PLAYBOOK).
  - The Jobs meet the C(restricted) Pod Security Standard, and inherit the members' pull Secrets, tolerations
    and node selector. They get no service mesh sidecar, which would keep a Job from finishing. Only a status
    Job that pushes to your own Pushgateway requests a native sidecar.
  - Every change is checked with a server-side dry run before the first change is made.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.labels
  - robustmq.placement_center.pods
  - robustmq.placement_center.attributes
options:
  schedules:
    description:
      - A cron expression for each of the playbooks C(backup), C(drill) and C(status) that should run.
      - An empty dictionary removes all schedules. If unset, the module only reports the current schedules.
    type: dict
  image:
    description: Image in which the Jobs run, with a digest or a tag other than C(latest). It needs
      ansible-core and the Python package C(kubernetes), but no collection.
    type: str
    default: quay.io/operator-framework/ansible-operator:v1.42.3
  time_zone:
    description: Time zone of the cron expressions, as a name from the tz database.
    type: str
    default: Etc/UTC
  variables:
    description: Playbook variables for the Jobs, such as C(pc_backup_method) and C(pc_keep_last). Each Job
      gets those that its playbook reads. They are stored in the CronJob.
    type: dict
    default: {}
  pushgateway_image:
    description: Image of the Pushgateway that keeps the metrics of the status Job.
    type: str
    default: docker.io/prom/pushgateway:v1.11.5
  network_policy:
    description: Whether a NetworkPolicy limits access to the Pushgateway to the status Job and
      O(http_clients).
    type: bool
    default: true
  http_clients:
    description: NetworkPolicy peers that may scrape the Pushgateway. If empty, these are the pods with the
      label C(app.kubernetes.io/name=prometheus) in the namespace C(monitoring), and on OpenShift also the
      platform's Prometheus.
    type: list
    elements: dict
    default: []
"""

EXAMPLES = r"""
- name: Back up every night, and check the cluster every five minutes
  robustmq.placement_center.pc_schedule:
    namespace: robustmq
    schedules: {backup: "15 3 * * *", status: "*/5 * * * *"}
    variables: {pc_keep_daily: 7}
"""

RETURN = r"""
schedules:
  description: The schedules after this run, each with C(playbook), C(cronjob), C(schedule), C(time_zone),
    C(suspended) and the next three run times in C(next_runs).
  type: list
  elements: dict
  returned: success
applied:
  description: The objects that were created or updated, as C(KIND/NAMESPACE/NAME) or C(KIND/NAME).
  type: list
  elements: str
  returned: success
deleted:
  description: The objects that were deleted, in the same form.
  type: list
  elements: str
  returned: success
first_backup:
  description: The command that starts the first backup at once.
  type: str
  returned: when backups are scheduled, and their destination has none yet
  version_added: "0.7.0"
keep_outside:
  description: The commands that save what a restore needs after the namespace is lost.
  type: list
  elements: str
  returned: with RV(first_backup)
  version_added: "0.7.0"
summary:
  description: One-line summary of the schedules.
  type: str
  returned: success
reason:
  description: Stable reason code that identifies why the task failed.
  type: str
  returned: failure
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.object_defaults import (
    OBJECT_DEFAULTS_SPEC,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac import needs
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.schedule.render import (
    DEFAULT_IMAGE,
    DEFAULT_PUSHGATEWAY_IMAGE,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.schedule.run import (
    apply_schedules,
)

SPEC: dict[str, t.Any] = {
    "schedules": {"type": "dict"},
    "image": {"type": "str", "default": DEFAULT_IMAGE},
    "time_zone": {"type": "str", "default": "Etc/UTC"},
    "variables": {"type": "dict", "default": {}},
    "pushgateway_image": {"type": "str", "default": DEFAULT_PUSHGATEWAY_IMAGE},
    "network_policy": {"type": "bool", "default": True},
    "http_clients": {"type": "list", "elements": "dict", "default": []},
    **OBJECT_DEFAULTS_SPEC,
}


def main() -> None:
    """Entry point."""
    run(apply_schedules, SPEC, read_only=True, needs=needs.for_schedule)


if __name__ == "__main__":
    main()
