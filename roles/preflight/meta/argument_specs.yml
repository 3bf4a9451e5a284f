# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
argument_specs:
  main:
    short_description: Check a deployment without changing anything
    description:
      - >-
        Plans the StorageClass, the configuration and the StatefulSet together, and sends every write to the API server as a dry
        run. The parts are options of the module C(pc_apply).
      - >-
        A part that you do not set is left out, and must already exist if another part depends on it. The plan is in the variable
        C(preflight_plan).
    options:
      preflight_namespace:
        description: Namespace of the cluster.
        type: str
        default: robustmq
      preflight_name:
        description: Name of the StatefulSet.
        type: str
        default: placement-center
      preflight_profile:
        description: >-
          The generation of the RobustMQ server, C(contract), C(v0_1) or C(v0_4). C(auto) reads it from the cluster, or from a
          new cluster's image.
        type: str
        default: auto
      preflight_replicas:
        description: Number of members. The default is the current number, or 3 for a new cluster.
        type: int
      preflight_cluster_domain:
        description: DNS domain of the Kubernetes cluster.
        type: str
        default: cluster.local
      preflight_adopt:
        description: Take over a running StatefulSet that this collection did not create.
        type: bool
        default: false
      preflight_force:
        description: Take over fields that another field manager has set.
        type: bool
        default: false
      preflight_storage:
        description: Options of the StorageClass.
        type: dict
      preflight_config:
        description: Options of the server configuration.
        type: dict
      preflight_statefulset:
        description: Options of the StatefulSet.
        type: dict
