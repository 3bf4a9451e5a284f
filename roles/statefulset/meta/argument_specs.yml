# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
argument_specs:
  main:
    short_description: Create the Services, PodDisruptionBudget, NetworkPolicy and StatefulSet
    description:
      - >-
        Starts the members in order. Waits until each has joined raft and the cluster has stayed healthy for C(statefulset_stable_seconds).
        A changed pod template restarts the members one at a time.
      - >-
        The configuration (role C(config)) and the StorageClass (role C(storage)) must already exist, or be passed to this role.
        The key C(broker) of the variable C(statefulset_applied) has the settings that your own broker needs.
    options:
      statefulset_namespace:
        description: Namespace of the cluster. It is created if it does not exist.
        type: str
        default: robustmq
      statefulset_name:
        description: Name of the StatefulSet.
        type: str
        default: placement-center
      statefulset_image:
        description: >-
          The server image, with a digest or a tag other than latest. By default, an existing cluster keeps its image and a new
          cluster uses ghcr.io/robustmq/robustmq:v0.4.11.
        type: str
      statefulset_profile:
        description: >-
          The generation of the RobustMQ server, C(contract), C(v0_1) or C(v0_4). C(auto) reads it from the cluster, or from a
          new cluster's image.
        type: str
        default: auto
      statefulset_replicas:
        description: Number of members. It must be odd. The default is the current number, or 3 for a new cluster.
        type: int
      statefulset_storage_class:
        description: >-
          The StorageClass of the PVCs. Empty keeps the class of existing PVCs. A new cluster then gets ssd, or the default StorageClass
          if ssd would be created and no EBS driver is installed.
        type: str
        default: ssd
      statefulset_storage_size:
        description: Size of each PVC. If unset, an existing cluster keeps its size, and a new cluster gets 20Gi.
        type: str
      statefulset_probes:
        description: >-
          A probe preset (tcp, basic, tuned, update, quick or raft), or a dictionary with the keys preset, readiness and liveness.
          Without a preset, a new v0_4 cluster gets raft, and an existing one keeps raft or quick. Every other cluster gets tuned.
        type: raw
      statefulset_reclaim_policy:
        description: >-
          With Retain, the members' and the broker's volumes outlive their PVCs and the namespace, on any StorageClass. With Delete,
          every volume keeps the reclaim policy that it has.
        type: str
      statefulset_resources:
        description: >-
          Resource requests and limits. The default is requests of 500m and 512Mi, and limits of 1000m and 1Gi. A new v0_4 cluster
          requests 1Gi, with a limit of 3Gi.
        type: dict
      statefulset_env:
        description: Additional environment variables of the container.
        type: dict
        default: {}
      statefulset_admin_secret:
        description: >-
          The Secret with the administrator credentials (profile C(v0_4)). Empty means C(NAME-admin), which is created with random
          values if it does not exist.
        type: str
        default: ""
      statefulset_config_versioned:
        description: Mount the immutable copy of the ConfigMap.
        type: bool
        default: true
      statefulset_user:
        description: >-
          The numeric user, group and fsGroup of the members. The default is 1000, or on OpenShift the first ID that the project
          allows.
        type: int
      statefulset_grace_period:
        description: The termination grace period in seconds. The default is 60 for the profile C(contract) and 30 for the others.
        type: raw
      statefulset_pre_stop:
        description: >-
          The container's preStop lifecycle handler. C({}) means no handler. By default, the profile C(v0_1) sends SIGINT because
          that server ignores SIGTERM. With member Services, the handler sleeps for 2 seconds. Otherwise there is none.
        type: dict
      statefulset_spread:
        description: >-
          What the scheduler does if the members cannot be spread over nodes. Use V(ScheduleAnyway) or V(DoNotSchedule). V(auto)
          decides from the nodes at the first deployment and keeps that choice.
        type: str
      statefulset_node_selector:
        description: Node selector of the pods.
        type: dict
        default: {}
      statefulset_tolerations:
        description: Tolerations of the pods.
        type: list
        elements: dict
        default: []
      statefulset_priority_class:
        description: Priority class of the pods.
        type: str
        default: ""
      statefulset_pull_secrets:
        description: Names of the image pull Secrets.
        type: list
        elements: str
        default: []
      statefulset_member_services:
        description: >-
          Give each member of the profile C(v0_4) a Service with a fixed address, so that a restart does not stall MQTT clients.
          By default, a new cluster gets these Services, and an existing cluster stays as it is. A change restarts the members
          one at a time.
        type: bool
        version_added: 0.3.0
      statefulset_network_policy:
        description: >-
          Create a NetworkPolicy that admits only the members, the clients and the API server, and test that it works. False accepts
          that every pod can read and change all data.
        type: bool
        default: true
      statefulset_clients:
        description: The NetworkPolicy peers that may reach the members' gRPC port.
        type: list
        elements: dict
      statefulset_http_clients:
        description: The NetworkPolicy peers that may reach the members' HTTP port. Include the metrics scraper.
        type: list
        elements: dict
        default: []
      statefulset_api_server_cidrs:
        description: >-
          The sources of the API server's pod proxy, as IP addresses, CIDRs or NetworkPolicy peers. By default they are discovered.
        type: list
        elements: raw
      statefulset_cluster_domain:
        description: DNS domain of the Kubernetes cluster.
        type: str
        default: cluster.local
      statefulset_adopt:
        description: Take over a running StatefulSet that this collection did not create.
        type: bool
        default: false
      statefulset_force:
        description: Take over fields that another field manager has set.
        type: bool
        default: false
      statefulset_protect:
        description: >-
          Allow only the current account to delete the StatefulSet, its PVCs and its namespace. If false, an existing protection
          is kept.
        type: bool
        default: false
      statefulset_protect_users:
        description: >-
          The users and groups that may delete the protected objects, instead of the current account. Include the accounts that
          run restore, expand, replace_member and destroy.
        type: list
        elements: str
        default: []
      statefulset_agent_image:
        description: >-
          A copy of the official Python image, from which the agent in each pod takes its interpreter. Only for RobustMQ 0.4. By
          default, a cluster keeps its image, and a new cluster gets the official image from Docker Hub. A change restarts the
          members one at a time, and reaches the broker at its next start.
        type: str
        version_added: 0.7.0
      statefulset_log_hold:
        description: >-
          Keep the raft log while a member is absent, so that the member returns with all records. Only for RobustMQ 0.4.8 to 0.4.11,
          and for later images that pass a trial. By default, a new cluster has it, and an existing one gets it together with C(pc_messages_on_broker).
          A change restarts the members one at a time.
        type: bool
        version_added: 0.3.0
      statefulset_messages_on_broker:
        description: >-
          Store new MQTT topics only on the managed broker, so that connected clients do not notice a member's outage. Only for
          RobustMQ 0.4.10, 0.4.11 and later images that pass a trial, with one replica per topic. By default, it is on for a new
          cluster, and an existing cluster stays as it is. A change restarts the members one at a time.
        type: bool
        version_added: 0.4.0
      statefulset_guard_claims:
        description: Add a permanent finalizer to the PVCs, so that deleting a PVC never starts a member on an empty volume.
        type: bool
        default: false
      statefulset_stable_seconds:
        description: >-
          Seconds that the cluster must stay healthy before the role ends. If nothing has changed and the cluster is healthy, the
          role skips a wait of up to 10 seconds.
        type: raw
        default: 10
      statefulset_wait_timeout:
        description: Maximum number of seconds to wait for a healthy cluster.
        type: raw
        default: 900
      statefulset_wait_patience:
        description: >-
          Seconds to tolerate a pod error that rarely clears by itself, such as a pod that cannot be scheduled. Increase it if
          an autoscaler adds nodes.
        type: raw
      statefulset_max_lag:
        description: Maximum number of raft log entries by which a member may lag its leader in the final health check.
        type: int
        version_added: 0.2.0
      statefulset_min_free_percent:
        description: >-
          Minimum free space on every volume at the end, in percent. 0 turns the check off, which suits new volumes. They are empty,
          and the kubelet measures them only after a minute.
        type: raw
        default: 0
      statefulset_discard_messages:
        description: Pods that have started on an empty volume, and whose earlier messages may be discarded.
        type: list
        elements: str
        version_added: 0.3.0
      statefulset_receipt_dest:
        description: >-
          Directory on the controller for the receipt (operation record), which is written to C(NAMESPACE/NAME) in it. The default
          is C(~/.local/state/robustmq-placement-center/receipts) (follows C($XDG_STATE_HOME)). If empty, no file is written.
        type: path
      statefulset_evidence:
        description: >-
          Collect a redacted support bundle if the members do not become healthy, or if the update to a changed pod template fails.
        type: bool
        default: true
      statefulset_evidence_dest:
        description: >-
          Directory on the controller for the support bundle. Empty means C(~/.local/state/robustmq-placement-center/evidence)
          (follows C($XDG_STATE_HOME)).
        type: path
        default: ""
      statefulset_disruption_budget:
        description: Create a PodDisruptionBudget that allows at most one member to be evicted.
        type: bool
        default: true
      statefulset_annotations:
        description: Annotations of the pods.
        type: dict
        default: {}
      statefulset_storage:
        description: Options of the StorageClass (see C(pc_apply)), to create it in the same run.
        type: dict
      statefulset_config:
        description: Options of the server configuration (see C(pc_apply)), to create it in the same run.
        type: dict
