---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: ConfigMap with the server's configuration
    description:
      - Renders the server's TOML, reads it back, and keeps it in the ConfigMap NAME-config and an immutable copy that the members mount.
    options:
      config_namespace:
        description: Namespace of the cluster; made if it does not exist.
        type: str
        default: robustmq
      config_name:
        description: Name of the cluster's StatefulSet.
        type: str
        default: placement-center
      config_profile:
        description: Generation of the server. With C(auto), the cluster decides; for a first deployment this role alone takes C(contract).
        type: str
        default: auto
      config_replicas:
        description: Number of members, which the configuration lists as peers. Not given, as many as there are, and 3 of a new cluster.
        type: int
      config_cluster_domain:
        description: DNS domain of the Kubernetes cluster.
        type: str
        default: cluster.local
      config_values:
        description: Keys of the server's TOML, laid over the defaults. Unknown keys are refused by name.
        type: dict
        default: {}
      config_log_level:
        description: Level of the server's log (trace, debug, info, warn, error); empty means its usual one.
        type: str
        default: ""
      config_admin_secret:
        description: >-
          Name of the administrator's Secret (profile C(v0_4)), as C(statefulset_admin_secret); naming one gives an older
          configuration the login too.
        type: str
        default: ""
      config_versioned:
        description: Keep an immutable copy for each content, which a revision of the set names.
        type: bool
        default: true
      config_force:
        description: Take over fields that another field manager has set.
        type: bool
        default: false
