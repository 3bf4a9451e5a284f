---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Services, disruption budget, network policy and StatefulSet
    description:
      - Makes the members and waits until each has started in its order, joined raft and the whole has been healthy for the stable window.
      - The configuration must exist (role config), or be given. With no variable set the StatefulSet is the contract's, field by field.
    options:
      statefulset_namespace:
        description: Namespace of the cluster; made if it does not exist.
        type: str
        default: robustmq
      statefulset_name:
        description: Name of the StatefulSet.
        type: str
        default: placement-center
      statefulset_profile:
        description: Generation of the server. With C(auto), the cluster decides, or the image for a first deployment.
        type: str
        default: auto
      statefulset_replicas:
        description: Number of members; odd. Not given, as many as there are, and 3 of a new cluster.
        type: int
      statefulset_cluster_domain:
        description: DNS domain of the Kubernetes cluster.
        type: str
        default: cluster.local
      statefulset_image:
        description: >-
          Image by tag (not latest) or digest. Where none is named, a cluster keeps the one that it has, and a new one has
          robustmq/placement-center:0.3.0.
        type: str
      statefulset_storage_class:
        description: StorageClass of the claims.
        type: str
        default: ssd
      statefulset_storage_size:
        description: Size of each claim.
        type: str
      statefulset_probes:
        description: A preset (tcp, basic, tuned, update), or a table with preset, readiness and liveness.
        type: raw
      statefulset_resources:
        description: Requests and limits; not given means requests of 512Mi and 500m, limits of 1Gi and 1000m.
        type: dict
      statefulset_config_versioned:
        description: Mount the immutable copy of the ConfigMap.
        type: bool
        default: true
      statefulset_user:
        description: Numeric user, group and file system group of the members; not given is 1000, or the first that their project of OpenShift takes.
        type: int
      statefulset_grace_period:
        description: Seconds that a member has to stop by itself; not given is 60 for the profile C(contract), 30 for the others.
        type: int
      statefulset_pre_stop:
        description: >-
          A Kubernetes lifecycle handler, run before a member is told to stop; C({}) is none. Not given is SIGINT for the profile
          C(v0_1), which does not heed SIGTERM, and none for the others.
        type: dict
      statefulset_spread:
        description: What to do when members cannot be spread over nodes; V(auto) decides by the nodes that a new cluster finds, and keeps that.
        type: str
        choices: [auto, ScheduleAnyway, DoNotSchedule]
      statefulset_protect:
        description: Let only this account delete the set, its claims and its namespace. A protection that is there stays without it.
        type: bool
        default: false
      statefulset_protect_users:
        description: Users and groups who may in its place, as the accounts of restore, expand, replace_member and destroy have to.
        type: list
        elements: str
        default: []
      statefulset_disruption_budget:
        description: Make a PodDisruptionBudget that lets at most one member be evicted.
        type: bool
        default: true
      statefulset_network_policy:
        description: Make a NetworkPolicy that lets in only peers, clients and the API server.
        type: bool
        default: true
      statefulset_clients:
        description: Who may reach the members' gRPC port, as NetworkPolicy peers.
        type: list
        elements: dict
      statefulset_http_clients:
        description: Who may reach the members' HTTP port, as NetworkPolicy peers; whoever scrapes metrics is one of them.
        type: list
        elements: dict
        default: []
      statefulset_admin_secret:
        description: >-
          Secret with the login of the administrator's API (profile C(v0_4)); empty means C(NAME-admin), made with random values
          where it is not there.
        type: str
        default: ""
      statefulset_api_server_cidrs:
        description: Where the API server's pod proxy comes from; not given means the endpoints of the service kubernetes.
        type: list
        elements: str
      statefulset_guard_claims:
        description: Give the claims a finalizer for life, so that a claim which somebody deletes never leads to an empty member.
        type: bool
        default: false
      statefulset_env:
        description: Further environment variables of the container.
        type: dict
        default: {}
      statefulset_annotations:
        description: Annotations of the pods.
        type: dict
        default: {}
      statefulset_node_selector:
        description: Node labels that the pods need.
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
        description: Names of secrets to pull the image with.
        type: list
        elements: str
        default: []
      statefulset_adopt:
        description: Take over a StatefulSet that this collection has not made, as it runs.
        type: bool
        default: false
      statefulset_force:
        description: Take over fields that another field manager has set.
        type: bool
        default: false
      statefulset_stable_seconds:
        description: Seconds that the cluster must be healthy without a break before the role ends.
        type: int
        default: 10
      statefulset_wait_timeout:
        description: Seconds to wait for that at most.
        type: int
        default: 900
      statefulset_wait_patience:
        description: Seconds to bear a state that seldom mends by itself; raise it where an autoscaler adds nodes.
        type: int
      statefulset_min_free_percent:
        description: >-
          How much of every volume must be free at the end. 0 asks nothing: a kubelet measures a new volume only after a minute, and
          a new volume is empty.
        type: int
        default: 0
      statefulset_evidence:
        description: Collect evidence into one redacted archive when the members do not get healthy, or the update of a changed template fails.
        type: bool
        default: true
      statefulset_evidence_dest:
        description: Folder for it, on the controller; empty is C(~/.local/state/robustmq-placement-center/evidence) (C($XDG_STATE_HOME)).
        type: path
        default: ""
      statefulset_receipt_dest:
        description: >-
          Folder for the receipt as a file, on the controller, in C(NAMESPACE/NAME) below it; not given is
          C(~/.local/state/robustmq-placement-center/receipts) (C($XDG_STATE_HOME)), empty is no file.
        type: path
      statefulset_storage:
        description: Options of the StorageClass (see C(pc_apply)), where it is made in the same go.
        type: dict
      statefulset_config:
        description: Options of the configuration (see C(pc_apply)), where it is made in the same go.
        type: dict
