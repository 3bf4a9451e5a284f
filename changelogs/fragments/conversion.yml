# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
breaking_changes:
  - >-
    upgrade - fails with ``layout_outdated`` if it would change the pod template of a cluster that release 0.6.0 or earlier deployed. Run ``deploy`` once with
    the cluster's current variables, which converts the cluster. Finishing an update, repairing crashed members and all other playbooks need no conversion.
  - >-
    deploy - a RobustMQ 0.4 cluster from release 0.3.0 or earlier gets the probes ``raft``, the log hold, messages on the broker and member Services, and its
    managed broker restarts once. ``--check`` shows that. To keep an earlier setting, set ``pc_probes``, ``pc_log_hold``, ``pc_messages_on_broker`` or
    ``pc_member_services`` for that run.
  - >-
    deploy - the conversion replaces the publicly known password of the MQTT user ``admin``, and the publicly known credentials of the admin API. Before you
    run ``deploy``, give the clients that use the password ``robustmq`` their own users. The new credentials are in the Secrets ``NAME-mqtt``
    and ``NAME-admin``.
minor_changes:
  - >-
    deploy - writes the annotation ``layout`` on the members' StatefulSet. Every playbook fails with ``format_newer``, before any write, on a cluster or backup
    with a newer layout.
  - pc_apply - new option ``finish_conversion`` and return value ``conversion_steps``.
bugfixes:
  - upgrade - a new value for a field that ``deploy`` had reported as a leftover was ignored if nothing else changed.
