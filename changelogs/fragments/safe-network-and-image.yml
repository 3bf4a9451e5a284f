---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
breaking_changes:
  - >-
    deploy, broker - the playbooks test with a pod that the NetworkPolicy blocks other pods, and fail with ``policies_unenforced`` or ``policy_untested``
    otherwise. Turn on your network plugin's enforcement, and exclude the servers from any policy that admits all pods. To accept an open network, set
    ``pc_network_policy=false``. In either case, run ``deploy`` before ``broker``.
  - >-
    Apply the Roles in ``docs/permissions`` again, and run ``schedule`` again. ``deploy`` creates pods, and ``status`` lists NetworkPolicies. Playbooks no
    longer promise to work with the Roles of an earlier release.
  - >-
    deploy - a new cluster runs ``ghcr.io/robustmq/robustmq:v0.4.11`` by default, and the role ``config`` writes that server's configuration. An existing
    cluster keeps its image. For the earlier default, set ``pc_image=robustmq/placement-center:0.3.0``, or ``config_profile=contract`` in the role ``config``.
  - >-
    broker - the Kafka and NATS ports need a login. The next run of ``broker`` restarts the broker for that, which disconnects all clients. If you use these
    protocols without a login, set ``kafka_runtime.sasl.enabled`` or ``nats_runtime.auth_required`` to false in ``pc_broker_config``.
  - >-
    deploy - a new EBS StorageClass is encrypted. An existing one is unchanged. To turn that off, set ``encrypted`` to false in ``pc_storage_parameters``.
