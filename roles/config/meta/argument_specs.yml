# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
argument_specs:
  main:
    short_description: Create the ConfigMaps with the server configuration
    description:
      - >-
        Renders the server's TOML file, and fails if the file has a key that the profile's server does not know. Stores the file
        in the ConfigMap C(NAME-config). The members mount the immutable copy C(NAME-config-HASH), so that each StatefulSet revision
        keeps its own configuration.
      - >-
        If the server needs a logging configuration, the role adds one that logs only to the console. If the play sets C(pc_image)
        or C(statefulset_image), the role needs no C(config_profile).
    options:
      config_namespace:
        description: Namespace of the cluster. It is created if it does not exist.
        type: str
        default: robustmq
      config_name:
        description: Name of the cluster's StatefulSet.
        type: str
        default: placement-center
      config_profile:
        description: >-
          The server generation. C(auto) reads it from the cluster, or for a new cluster from the play's C(statefulset_image).
          Without a known image, it is C(v0_4).
        type: str
        default: auto
      config_replicas:
        description: Number of members that the configuration lists as peers. The default is the current number, or 3 for a new cluster.
        type: int
      config_values:
        description: Keys of the server's TOML configuration that override the defaults. An unknown key fails with an error that names it.
        type: dict
        default: {}
      config_log_level:
        description: The server's log level (trace, debug, info, warn or error). Empty means the server's default.
        type: str
        default: ""
      config_admin_secret:
        description: >-
          The Secret with the administrator credentials (profile C(v0_4)), like C(statefulset_admin_secret). Setting it also adds
          the credentials to an older configuration.
        type: str
        default: ""
      config_versioned:
        description: Keep an immutable copy of each version of the configuration. Each StatefulSet revision refers to one copy.
        type: bool
        default: true
      config_cluster_domain:
        description: DNS domain of the Kubernetes cluster.
        type: str
        default: cluster.local
      config_force:
        description: Take over fields that another field manager has set.
        type: bool
        default: false
