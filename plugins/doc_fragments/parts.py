# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options for the StorageClass, ConfigMap and StatefulSet of a deployment."""

from __future__ import annotations


class ModuleDocFragment:
    """Documentation of ``COMPONENTS_SPEC``, which ``pc_apply`` uses."""

    DOCUMENTATION = r"""
options:
  storage:
    description: Settings of the StorageClass for the members' volumes. If unset, the module does not manage
      the StorageClass.
    type: dict
    suboptions:
      name:
        description: Name of the StorageClass. If empty, see O(statefulset.storage_class).
        type: str
        default: ssd
      provisioner:
        description:
          - Provisioner of the StorageClass, such as V(ebs.csi.aws.com) or its in-tree name
            V(kubernetes.io/aws-ebs). Any other provisioner is accepted too.
          - If empty, an existing StorageClass keeps its provisioner, and a new one gets V(ebs.csi.aws.com).
        type: str
        default: ""
      parameters:
        description: Parameters of the StorageClass. For an EBS provisioner, the default is gp3 with 3000 IOPS
          and 125 MiB/s, and a new class is encrypted unless you set C(encrypted). Other provisioners get no
          parameters by default.
        type: dict
      expandable:
        description: Whether the StorageClass allows PVCs to be expanded.
        type: bool
        default: true
      reclaim_policy:
        description: What happens to a PersistentVolume when its PVC is deleted.
        type: str
        choices: [Retain, Delete]
        default: Retain
      binding_mode:
        description: When a PersistentVolume is provisioned. V(WaitForFirstConsumer) provisions it in the zone
          where the pod is scheduled.
        type: str
        choices: [WaitForFirstConsumer, Immediate]
        default: WaitForFirstConsumer
      require_driver:
        description: Whether to fail if Kubernetes has no CSIDriver object for the provisioner. Set this to
          V(false) for a provisioner that is not a CSI driver.
        type: bool
        default: true
  config:
    description: Settings of the ConfigMap that contains the server's configuration. If unset, the module does
      not manage the ConfigMap.
    type: dict
    suboptions:
      image:
        description: The server image that the configuration is for, if O(statefulset) is unset. The image
          selects the profile of a new cluster, and the release whose keys are valid.
        type: str
        version_added: "0.5.0"
      values:
        description:
          - Settings for the server's TOML file, which override the defaults.
          - The module rejects a key that the profile's server does not know. If O(statefulset.image) names a
            release, it also rejects a key that only other releases know.
          - The module computes the members' listen addresses, peer addresses and data directories, and
            rejects other values for these keys.
        type: dict
        default: {}
      log_level:
        description:
          - Log level of the server, one of V(trace), V(debug), V(info), V(warn) and V(error). If empty, the
            server's default level is used.
          - With O(profile=v0_4), the level is written to C(logger.toml), next to the server's configuration
            file. With O(profile=v0_1), the server writes no log at any level.
        type: str
        default: ""
      versioned:
        description: Whether to also create an immutable copy of the ConfigMap for the members to mount, so
          that each StatefulSet revision keeps its own configuration.
        type: bool
        default: true
      admin_secret:
        description:
          - Name of the Secret with the administrator credentials. Use the same value as for
            O(statefulset.admin_secret).
          - The server's configuration always takes the credentials from environment variables of the member
            pods.
        type: str
        default: ""
  statefulset:
    description: Settings of the StatefulSet and of its Services, PodDisruptionBudget and NetworkPolicy. If
      unset, the module does not manage these objects.
    type: dict
    suboptions:
      image:
        description:
          - Container image of the members, with a digest or a tag other than C(latest). If unset, an existing
            cluster keeps its image, and a new cluster gets C(ghcr.io/robustmq/robustmq:v0.4.11). With a
            profile other than V(v0_4), the default is C(robustmq/placement-center:0.3.0).
          - If the cluster's PVCs exist without a StatefulSet, the image must be compatible with the image
            that wrote their data. The module rejects an older image, and an image that skips releases. In
            this case you must set the option, unless the default image wrote the data.
        type: str
      storage_class:
        description:
          - Name of the StorageClass for the members' PVCs.
          - If this option and O(storage.name) are empty, and O(storage) has no other setting, existing PVCs
            keep their class. A new cluster gets V(ssd). If O(storage) is set and no EBS driver is installed,
            it gets the default StorageClass instead, and its volumes get the reclaim policy C(Retain).
        type: str
        default: ssd
      storage_size:
        description: Size of each member's PVC, as a Kubernetes quantity. If unset, an existing cluster keeps
          its size, and a new cluster gets V(20Gi).
        type: str
      probes:
        description:
          - Probes of the member container. Give the name of a preset, one of V(tcp), V(basic), V(tuned),
            V(update), V(quick) and V(raft).
          - Without a preset, a new cluster with O(profile=v0_4) gets V(raft), and an existing one keeps
            V(raft) or V(quick). Every other cluster gets V(tuned).
          - To adjust a preset, give a dictionary with the key C(preset), and with Kubernetes probe fields
            under C(readiness), C(liveness) and C(startup). These fields override the preset.
          - With O(profile=v0_4) and another preset than V(raft), the readiness probe requests
            C(/health/ready) if the image tag is v0.4.12 or newer. Otherwise it checks the port.
        type: raw
      resources:
        description: Resource requests and limits of the member container. By default it requests 512Mi of
          memory and 500m of CPU, with limits of 1Gi and 1000m. A new V(v0_4) cluster requests 1Gi, with a
          limit of 3Gi.
        type: dict
      config_versioned:
        description: Whether the members mount the immutable copy of the ConfigMap instead of the ConfigMap
          itself. Use the same value as for O(config.versioned).
        type: bool
        default: true
      user:
        description: Numeric ID that the members use as their user, group and file system group. If unset, the
          ID is 1000, or on OpenShift the first ID that the project allows.
        type: int
      grace_period:
        description: Termination grace period of the member pods, in seconds. If unset, it is 60 for
          O(profile=contract) and 30 for the other profiles.
        type: int
      pre_stop:
        description:
          - Kubernetes lifecycle handler (C(preStop)) that runs before a member receives its stop signal. An
            empty dictionary means no handler.
          - If unset, O(profile=v0_1) gets a handler that sends SIGINT from a shell, because that server
            ignores SIGTERM. With member Services, the handler sleeps for 2 seconds. Otherwise there is none.
        type: dict
      agent_image:
        description:
          - A copy of the official Python image, from which the agent in each pod takes its interpreter. Only
            for O(profile=v0_4). A change restarts the members one at a time.
          - If unset, a cluster keeps its image, and a new cluster gets the official image from Docker Hub.
        type: str
        version_added: 0.7.0
      log_hold:
        description:
          - Keep the raft log while a member is absent, so that the member returns with all records. Only for
            RobustMQ 0.4.8 to 0.4.11. A change restarts the members one at a time.
          - If unset, a new cluster has it, and an existing one gets it together with
            O(statefulset.messages_on_broker).
        type: bool
        version_added: 0.3.0
      messages_on_broker:
        description:
          - Store new MQTT topics only on the managed broker, so that connected clients do not notice a
            member's outage. Only for RobustMQ 0.4.10 and 0.4.11 with one replica per topic. A change restarts
            the members one at a time.
          - If unset, it is on for a new cluster, and an existing cluster stays as it is.
        type: bool
        version_added: 0.4.0
      member_services:
        description:
          - Give each member a ClusterIP Service, to which its DNS name resolves, so that a restart does not
            stall MQTT clients. Only for O(profile=v0_4). A change restarts the members one at a time.
          - If unset, an existing cluster keeps its addresses. A new cluster gets the Services, or a warning
            that says why it cannot have them.
        type: bool
        version_added: 0.3.0
      spread:
        description:
          - What the scheduler does if it cannot spread the members across nodes (C(whenUnsatisfiable)).
          - V(auto) keeps the setting of an existing cluster.
          - With V(auto), a new cluster is spread across nodes and across zones. The node constraint is hard
            (V(DoNotSchedule)) if there are more nodes than members. The zone constraint is hard if there are
            more zones than members.
        type: str
        choices: [auto, ScheduleAnyway, DoNotSchedule]
        default: auto
      disruption_budget:
        description: Whether to create a PodDisruptionBudget that allows at most one member to be evicted at a
          time. V(false) deletes the PodDisruptionBudget that an earlier deployment created.
        type: bool
        default: true
      network_policy:
        description: Whether to create a NetworkPolicy that admits only the other members,
          O(statefulset.clients), O(statefulset.http_clients) and the API server. The module tests the policy
          with a temporary pod, and fails if the policy has no effect. V(false) accepts an open network, and
          deletes the NetworkPolicy that an earlier deployment created.
        type: bool
        default: true
      clients:
        description:
          - NetworkPolicy peers that may connect to the members' gRPC port. The default is every pod in the
            namespace with the label C(app=robustmq).
          - No server version authenticates requests on this port. Any client that can connect to it can
            change the raft membership.
        type: list
        elements: dict
        default: [{podSelector: {matchLabels: {app: robustmq}}}]
      http_clients:
        description:
          - NetworkPolicy peers that may connect to the members' HTTP port. Include the pods that scrape
            C(/metrics).
          - With O(profile=v0_4), the metrics and the admin API share this port, so a metrics client can also
            try to log in to the admin API.
        type: list
        elements: dict
        default: []
      admin_secret:
        description:
          - Name of the Secret with the credentials for the admin API. It must be in the cluster's namespace
            and have the keys C(username), C(password) and C(jwt_secret).
          - If empty, the name is C(NAME-admin). The module creates that Secret with random values if it does
            not exist, and never overwrites it.
          - The pod template refers to an immutable copy of the Secret, C(NAME-admin-HASH). Changing the
            Secret therefore changes the pod template, and each revision keeps its own credentials.
          - Used only with O(profile=v0_4). The other servers have no admin API.
        type: str
        default: ""
      api_server_cidrs:
        description:
          - Sources of the API server's pod proxy, which the NetworkPolicy admits. Each entry is an IP
            address, a CIDR or a NetworkPolicy peer. Never name the range of all pods.
          - If unset, the module uses the endpoints of the Service C(kubernetes), the control plane nodes' own
            and overlay addresses, and on OpenShift the host network.
        type: list
        elements: raw
      discard_messages:
        description: Pods that have started on an empty volume, and whose earlier messages may be
          discarded.
        type: list
        elements: str
        default: []
        version_added: "0.3.0"
      reclaim_policy:
        description:
          - With V(Retain), the members' and the broker's PersistentVolumes get that reclaim policy on any
            StorageClass, so that deleting a PVC or the namespace deletes no data.
          - With V(Delete) here or in O(storage.reclaim_policy), every volume keeps the policy that it has.
        type: str
        choices: [Retain, Delete]
        default: Retain
      guard_claims:
        description:
          - Whether to put a permanent finalizer on the members' PVCs, so that deleting a PVC never makes a
            member start on an empty volume. Kubernetes creates no pod for a PVC that is Terminating.
          - M(robustmq.placement_center.pc_replace_member) and M(robustmq.placement_center.pc_restore) remove
            the finalizer when they replace a PVC, and M(robustmq.placement_center.pc_destroy) does when it
            deletes PVCs.
          - PVCs that do not exist yet are listed in RV(unguarded). Run the module again when they exist.
          - V(false) removes the finalizer, except from a PVC that is being deleted.
        type: bool
        default: false
      env:
        description: Additional environment variables for the member container.
        type: dict
        default: {}
      annotations:
        description: Annotations to add to the member pods.
        type: dict
        default: {}
      node_selector:
        description: Node selector of the member pods.
        type: dict
        default: {}
      tolerations:
        description: Tolerations of the member pods.
        type: list
        elements: dict
        default: []
      priority_class:
        description: Name of the PriorityClass for the member pods. If empty, none is set.
        type: str
        default: ""
      pull_secrets:
        description: Names of the image pull Secrets for the member pods.
        type: list
        elements: str
        default: []
"""
