# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
argument_specs:
  main:
    version_added: 0.2.0
    short_description: Run backups, restore tests and health checks as CronJobs
    description:
      - Creates a CronJob and a ServiceAccount for each schedule, and removes the schedules that are no longer listed.
    options:
      schedule_namespace:
        description: Namespace of the cluster.
        type: str
        default: robustmq
      schedule_name:
        description: Name of the StatefulSet.
        type: str
        default: placement-center
      schedule_network_policy:
        description: Whether a NetworkPolicy limits access to the Pushgateway.
        type: bool
      schedule_http_clients:
        description: NetworkPolicy peers that may scrape the Pushgateway. If empty, Prometheus in the namespace C(monitoring).
        type: list
        elements: dict
      schedule_schedules:
        description: >-
          A cron expression for each of C(backup), C(drill) and C(status) that should run. C({}) removes all schedules. Unset changes
          nothing.
        type: dict
      schedule_image:
        description: >-
          Image in which the scheduled Jobs run, with a digest or a tag other than C(latest). It needs ansible-core and the Python
          package C(kubernetes), but no collection.
        type: str
      schedule_time_zone:
        description: Time zone of the cron expressions, such as C(Europe/Berlin).
        type: str
      schedule_pushgateway_image:
        description: Image of the Pushgateway that keeps the metrics of the status Job.
        type: str
      schedule_variables:
        description: Playbook variables for the Jobs, such as C(pc_keep_last).
        type: dict
