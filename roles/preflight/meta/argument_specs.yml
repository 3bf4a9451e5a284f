---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Refuses a deployment that cannot work, before anything is changed
    description:
      - Runs the plan of all parts at once in check mode. The parts are the options of the module pc_apply; a part that is not given is left out.
      - The plan is in the variable preflight_plan.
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
        description: Generation of the server. With C(auto), the cluster decides, or the image for a first deployment.
        type: str
        default: auto
      preflight_replicas:
        description: Number of members. Not given, as many as there are, and 3 of a new cluster.
        type: int
      preflight_cluster_domain:
        description: DNS domain of the Kubernetes cluster.
        type: str
        default: cluster.local
      preflight_storage:
        description: Options of the StorageClass.
        type: dict
      preflight_config:
        description: Options of the configuration.
        type: dict
      preflight_statefulset:
        description: Options of the members.
        type: dict
      preflight_adopt:
        description: Take over a StatefulSet that this collection has not made, as it runs.
        type: bool
        default: false
      preflight_force:
        description: Take over fields that another field manager has set.
        type: bool
        default: false
