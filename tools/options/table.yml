# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The playbook variables and the role options that they set. After a change, run `make reference`.
#
# "variables" has the topics of the manual's page Variables. Each variable has these keys:
#   roles              The roles that get the variable, as ROLE_OPTION.
#   option             The OPTION in that name. The default is the variable's name without "pc_".
#   type, elements, required, default, description, version_added
#                      As in a role's argument specification. Without "default", the module's default applies.
#   convert            "path" resolves a path from the user's directory. "structured" parses a raw value as a list or dictionary.
#   if_unset           What the playbooks pass for an unset variable, if that is not the role's default.
#   value              A Jinja template that replaces the generated conversion.
#   differences        Other values of the keys above for some roles. null removes a key.
#   page_description, page_default
#                      reStructuredText for the page Variables, in place of the roles' descriptions and defaults.
#
# "roles" describes each role, and has the options that no single playbook variable sets.
variables:
  The ten common variables:
    pc_namespace:
      roles: [backup, broker, config, destroy, drain, drill, evidence, expand, fence, gather, hibernate, history, monitoring, pause,
              preflight, recover, replace_member, report, restart, restore, rollback, scale, schedule, statefulset, status, upgrade,
              wake]
      type: str
      default: robustmq
      description: Namespace of the cluster.
      differences:
        - roles: [config, statefulset]
          description: Namespace of the cluster. It is created if it does not exist.
      page_description: Namespace of the cluster. ``deploy`` creates it if it does not exist.
    pc_name:
      roles: [backup, broker, config, destroy, drain, drill, evidence, expand, fence, gather, hibernate, history, monitoring, pause,
              preflight, recover, replace_member, report, restart, restore, rollback, scale, schedule, statefulset, status, upgrade,
              wake]
      type: str
      default: placement-center
      description: Name of the StatefulSet.
      differences:
        - roles: [config]
          description: Name of the cluster's StatefulSet.
      page_description: Name of the cluster's StatefulSet. Other objects are named after it; see :doc:`labels`.
    pc_image:
      roles: [recover, statefulset, upgrade]
      type: str
      description: The image that the cluster last ran. Needed only if the StatefulSet is gone.
      differences:
        - roles: [recover]
          version_added: 0.3.0
        - roles: [statefulset]
          description: >-
            The server image, with a digest or a tag other than latest. By default, an existing cluster keeps its image and a new
            cluster uses ghcr.io/robustmq/robustmq:v0.4.11.
        - roles: [upgrade]
          default: ""
          description: The new image. Empty keeps the current image.
      page_description: The server image, with a digest or a tag other than ``latest``.
      page_default: the current image, or ``ghcr.io/robustmq/robustmq:v0.4.11`` for a new cluster
    pc_profile:
      roles: [backup, broker, config, drain, drill, evidence, expand, fence, gather, hibernate, history, monitoring, preflight,
              recover, replace_member, report, restart, restore, rollback, scale, statefulset, status, upgrade, wake]
      type: str
      default: auto
      description: >-
        The generation of the RobustMQ server, C(contract), C(v0_1) or C(v0_4). C(auto) reads it from the cluster, or from a new
        cluster's image.
      differences:
        - roles: [config]
          description: >-
            The server generation. C(auto) reads it from the cluster, or for a new cluster from the play's C(statefulset_image).
            Without a known image, it is C(v0_4).
      page_description: >-
        The generation of the RobustMQ server: ``contract``, ``v0_1`` or ``v0_4``. ``auto`` reads it from the cluster, or from
        the image name on a first deployment. See :doc:`layouts`.
    pc_replicas:
      roles: [config, preflight, recover, scale, statefulset]
      type: int
      description: Number of members that the configuration lists as peers. The default is the current number, or 3 for a new cluster.
      differences:
        - roles: [preflight]
          description: Number of members. The default is the current number, or 3 for a new cluster.
        - roles: [recover]
          description: The original number of members. Needed if no remaining PVC records it.
        - roles: [scale]
          description: Number of members. It must be odd. The default is the current number.
        - roles: [statefulset]
          description: Number of members. It must be odd. The default is the current number, or 3 for a new cluster.
      page_description: >-
        Number of members. It must be odd. For ``recover``, it is the number that the cluster had before the failure, and is needed
        only if no remaining PVC has that number in its annotations.
      page_default: the current number, or ``3`` for a new cluster
    pc_storage_class:
      roles: [statefulset, storage]
      type: str
      default: ssd
      if_unset: ""
      description: >-
        The StorageClass of the PVCs. Empty keeps the class of existing PVCs. A new cluster then gets ssd, or the default StorageClass
        if ssd would be created and no EBS driver is installed.
      differences:
        - roles: [storage]
          option: class
          description: Name of the StorageClass.
      page_description: The StorageClass of the members' PVCs. ``deploy`` creates it unless ``pc_storage_class_managed`` is false.
      page_default: the current class. A new cluster gets ``ssd``, or without an EBS driver the default StorageClass (:doc:`deploy`)
    pc_storage_size:
      roles: [expand, recover, statefulset]
      option: size
      type: str
      description: The new size of every member's PVC, as a Kubernetes quantity. Required unless the broker's size is set.
      differences:
        - roles: [recover]
          description: The new size of the PVCs, if the volumes are full.
        - roles: [statefulset]
          option: storage_size
          description: Size of each PVC. If unset, an existing cluster keeps its size, and a new cluster gets 20Gi.
      page_description: >-
        Size of each member's PVC. ``expand`` requires it, as the new size, unless ``pc_broker_storage_size`` is set. For ``recover``,
        it is the new size if the volumes are full.
      page_default: the current size, or ``20Gi`` for a new cluster
    pc_config:
      roles: [config, upgrade]
      option: values
      type: dict
      default: {}
      description: Keys of the server's TOML configuration that override the defaults. An unknown key fails with an error that names it.
      differences:
        - roles: [upgrade]
          option: config
          description: Server configuration keys that override the current ones.
      page_description: >-
        Settings for the server's TOML configuration, as a dictionary. ``deploy`` applies them on top of the defaults, and ``upgrade``
        on top of the current configuration. An unknown key fails with an error that names the key.
    pc_probes:
      roles: [statefulset, upgrade]
      type: raw
      description: >-
        A probe preset (tcp, basic, tuned, update, quick or raft), or a dictionary with the keys preset, readiness and liveness. Without
        a preset, a new v0_4 cluster gets raft, and an existing one keeps raft or quick. Every other cluster gets tuned.
      convert: structured
      differences:
        - roles: [upgrade]
          default: ""
          description: A probe preset or a dictionary. Empty keeps the current probes.
      page_description: >-
        The members' Kubernetes probes. Give the name of a preset: ``raft`` (checks raft and the volume; only ``v0_4``),
        ``tcp`` (no liveness probe), or ``basic``, ``tuned``, ``update``
        or ``quick``, which differ in their timings (:doc:`layouts`). To adjust a preset, give a dictionary with the key ``preset``,
        and with probe fields under ``readiness``, ``liveness`` or ``startup``.
      page_default: "``raft`` for a new ``v0_4`` cluster, otherwise ``tuned``; ``upgrade`` keeps the current probes"
    pc_on_failure:
      roles: [restore, upgrade]
      type: str
      description: What to do if the restore cannot continue. C(hold) stops it, and C(rollback) undoes it.
      differences:
        - roles: [upgrade]
          default: hold
          description: >-
            What to do if the update fails. C(hold) stops and changes nothing more. C(rollback) returns the members to the previous
            revision.
      page_description: >-
        What to do if an upgrade or a restore cannot continue. ``hold`` stops and changes nothing more. ``rollback`` returns the
        members to the previous revision, or undoes the restore.

  Connection and many clusters:
    pc_kubeconfig:
      page_description: The kubeconfig of the Kubernetes cluster; see :doc:`start`.
      page_default: from the environment
    pc_context:
      page_description: The kubeconfig context to use. In an inventory of many clusters, set it for each host.
      page_default: the kubeconfig's current context
    pc_request_timeout:
      page_description: Timeout for each API request, in seconds, including its retries; see :doc:`start`.
      page_default: "``5``"
    pc_hosts:
      page_description: The inventory hosts to run on, as a host pattern. Each host is one cluster; see :doc:`automation`.
      page_default: "``localhost``"
    pc_serial:
      page_description: >-
        How many clusters the playbook works on at a time (one *wave*), like Ansible's ``serial``. If the run on one cluster stops
        or fails, no further wave starts. Set this variable with ``-e``, not in the inventory; see :doc:`automation`.
      page_default: "``100%``"
    pc_own_variables:
      page_description: Names of your own variables that start with ``pc_``. The playbooks reject any other unknown name.
      page_default: "``[]``"

  Storage:
    pc_storage_class_managed:
      page_description: Create the StorageClass. With ``false``, an existing StorageClass is used unchanged.
      page_default: "``true``"
    pc_storage_provisioner:
      roles: [storage]
      option: provisioner
      type: str
      default: ""
      description: >-
        The provisioner. Empty means that of the existing StorageClass, or else ebs.csi.aws.com. The in-tree name kubernetes.io/aws-ebs
        is accepted.
      page_description: The provisioner of the StorageClass. The in-tree name ``kubernetes.io/aws-ebs`` is accepted.
      page_default: the provisioner of the existing StorageClass, or else ``ebs.csi.aws.com``
    pc_storage_parameters:
      roles: [storage]
      option: parameters
      type: dict
      description: Parameters of the StorageClass. The default is gp3 with 3000 IOPS and 125 MiB/s on EBS, and no parameters elsewhere.
      page_description: Parameters of the StorageClass. A new EBS StorageClass is encrypted, unless you set ``encrypted``.
      page_default: gp3 with 3000 IOPS and 125 MiB/s on EBS, and no parameters elsewhere
    pc_storage_reclaim_policy:
      roles: [statefulset, storage]
      option: reclaim_policy
      type: str
      description: >-
        With Retain, the members' and the broker's volumes outlive their PVCs and the namespace, on any StorageClass. With Delete,
        every volume keeps the reclaim policy that it has.
      differences:
        - roles: [storage]
          description: What happens to a volume when its PVC is deleted, C(Retain) or C(Delete).
      page_description: >-
        With ``Retain``, the members' and the broker's volumes outlive their PVCs and the namespace, on any StorageClass. With
        ``Delete``, every volume keeps the reclaim policy that it has, and a new StorageClass gets ``Delete`` (:doc:`deploy`).
    pc_storage_require_driver:
      roles: [storage]
      option: require_driver
      type: bool
      default: true
      description: Fail if the cluster has no CSIDriver object for the provisioner.
    pc_expand_restart:
      roles: [expand]
      option: restart
      type: bool
      default: true
      description: Restart a member or the broker if its file system cannot grow while mounted. The usual health checks apply.
    pc_measure:
      roles: [expand]
      type: bool
      default: true
      description: Wait until the kubelet reports the new file system size. This applies only if the account may read node statistics.

  Server and member pods:
    pc_resources:
      roles: [statefulset, upgrade]
      type: dict
      description: Resource requests and limits. The default is requests of 500m and 512Mi, and limits of 1000m and 1Gi.
        A new v0_4 cluster requests 1Gi, with a limit of 3Gi.
      differences:
        - roles: [upgrade]
          default: {}
          description: Resource requests and limits. Empty keeps the current ones.
      page_description: Resource requests and limits of each member.
      page_default: >-
        a request of 500m and a limit of 1000m. Memory has a request of 1Gi and a limit of 3Gi on a new ``v0_4`` cluster, and otherwise 512Mi and 1Gi.
        ``upgrade`` keeps the current values
    pc_log_level:
      roles: [config, upgrade]
      type: str
      default: ""
      description: The server's log level (trace, debug, info, warn or error). Empty means the server's default.
      differences:
        - roles: [upgrade]
          description: The server's log level (trace, debug, info, warn or error). Empty keeps the current level.
      page_description: >-
        The server's log level: ``trace``, ``debug``, ``info``, ``warn`` or ``error``. If it is unset, ``deploy`` uses the server's
        default and ``upgrade`` keeps the current level.
    pc_env:
      roles: [statefulset, upgrade]
      type: dict
      default: {}
      description: Additional environment variables of the container.
      differences:
        - roles: [upgrade]
          description: Environment variables that are added to the current ones, or override them.
      page_description: >-
        Additional environment variables of the server's container. ``upgrade`` keeps the container's other environment variables,
        and overrides those with the same name.
    pc_admin_secret:
      roles: [config, recover, restore, statefulset]
      type: str
      default: ""
      description: >-
        The Secret with the administrator credentials (profile C(v0_4)), like C(statefulset_admin_secret). Setting it also adds
        the credentials to an older configuration.
      differences:
        - roles: [recover]
          default: null
          description: The Secret with the administrator credentials. The default is C(NAME-admin).
        - roles: [restore]
          description: >-
            The Secret with the administrator credentials (profile C(v0_4)). The default is C(NAME-admin). A restic backup normally
            contains the credentials, and a snapshot backup does not.
        - roles: [statefulset]
          description: >-
            The Secret with the administrator credentials (profile C(v0_4)). Empty means C(NAME-admin), which is created with random
            values if it does not exist.
      page_description: >-
        The Secret with the administrator credentials (profile ``v0_4``). ``deploy`` creates the default Secret with random values
        if it does not exist. If the cluster's configuration has no credentials yet, setting this variable adds them. A restic
        backup normally contains the credentials, and a snapshot backup does not. See :doc:`security`.
      page_default: "``NAME-admin``"
    pc_config_versioned:
      roles: [config, statefulset]
      option: versioned
      type: bool
      default: true
      description: Keep an immutable copy of each version of the configuration. Each StatefulSet revision refers to one copy.
      differences:
        - roles: [statefulset]
          option: config_versioned
          description: Mount the immutable copy of the ConfigMap.
      page_description: >-
        Keep an immutable copy of each version of the configuration, and mount that copy in the members. Each StatefulSet revision
        then has its own configuration.
    pc_user:
      roles: [statefulset]
      type: int
      description: >-
        The numeric user, group and fsGroup of the members. The default is 1000, or on OpenShift the first ID that the project
        allows.
      page_description: The numeric user, group and fsGroup of the members.
      page_default: "``1000``, or on OpenShift the first ID that the project allows"
    pc_grace_period:
      roles: [statefulset, upgrade]
      type: raw
      description: The termination grace period in seconds. The default is 60 for the profile C(contract) and 30 for the others.
      differences:
        - roles: [upgrade]
          description: The termination grace period in seconds. By default, the current value is kept.
      page_description: The members' termination grace period, in seconds.
      page_default: "``60`` for the profile ``contract`` and ``30`` for the others; ``upgrade`` keeps the current value"
    pc_pre_stop:
      roles: [statefulset, upgrade]
      type: dict
      description: >-
        The container's preStop lifecycle handler. C({}) means no handler. By default, the profile C(v0_1) sends SIGINT because
        that server ignores SIGTERM. With member Services, the handler sleeps for 2 seconds. Otherwise there is none.
      differences:
        - roles: [upgrade]
          description: The container's preStop lifecycle handler. By default, the current handler is kept. C({}) removes it.

  Scheduling, labels and image pulls:
    pc_spread:
      roles: [statefulset]
      type: str
      description: >-
        What the scheduler does if the members cannot be spread over nodes. Use V(ScheduleAnyway) or V(DoNotSchedule). V(auto)
        decides from the nodes at the first deployment and keeps that choice.
    pc_node_selector:
      roles: [statefulset]
      type: dict
      default: {}
      description: Node selector of the pods.
      page_description: >-
        Node selector of the playbooks' helper pods. If unset, they use the members' selector. ``deploy`` and ``upgrade`` also
        apply the variable to the members.
      page_default: "``{}``"
    pc_tolerations:
      roles: [statefulset]
      type: list
      elements: dict
      default: []
      description: Tolerations of the pods.
      page_description: >-
        Tolerations of helper pods, in addition to the members' tolerations. ``deploy`` and ``upgrade`` also apply the variable
        to the members.
      page_default: "``[]``"
    pc_priority_class:
      roles: [statefulset]
      type: str
      default: ""
      description: Priority class of the pods.
      page_description: >-
        PriorityClass of helper pods. If unset, they use the members' PriorityClass. ``deploy`` and ``upgrade`` also apply the
        variable to the members.
      page_default: unset
    pc_pull_secrets:
      roles: [statefulset]
      type: list
      elements: str
      default: []
      description: Names of the image pull Secrets.
      page_description: >-
        Names of image pull Secrets for helper pods, in addition to the members' Secrets. ``deploy`` and ``upgrade`` also apply
        the variable to the members.
      page_default: "``[]``"
    pc_labels:
      page_description: >-
        Labels of the objects that the playbook creates, except a StorageClass. These objects also inherit the StatefulSet's labels.
        ``deploy`` and ``upgrade`` also apply the variable to the members.
      page_default: "``{}``"
    pc_annotations:
      page_description: >-
        Annotations of the objects that the playbook creates, except a StorageClass. ``deploy`` and ``upgrade`` also apply the
        variable to the members.
      page_default: "``{}``"

  Network:
    pc_member_services:
      roles: [statefulset]
      type: bool
      description: >-
        Give each member of the profile C(v0_4) a Service with a fixed address, so that a restart does not stall MQTT clients.
        By default, a new cluster gets these Services, and an existing cluster stays as it is. A change restarts the members one
        at a time.
      version_added: 0.3.0
    pc_network_policy:
      roles: [schedule, statefulset]
      type: bool
      description: Whether a NetworkPolicy limits access to the Pushgateway.
      if_unset: true
      differences:
        - roles: [statefulset]
          default: true
          description: >-
            Create a NetworkPolicy that admits only the members, the clients and the API server, and test that it works. False accepts
            that every pod can read and change all data.
          if_unset: null
    pc_clients:
      roles: [statefulset]
      type: list
      elements: dict
      description: The NetworkPolicy peers that may reach the members' gRPC port.
      page_default: "the pods with the label ``app: robustmq`` in the cluster's namespace"
    pc_http_clients:
      roles: [monitoring, schedule, statefulset]
      type: list
      elements: dict
      default: []
      description: NetworkPolicy peers that may scrape the members. Empty means the Prometheus pods in the namespace C(monitoring).
      differences:
        - roles: [schedule]
          default: null
          description: NetworkPolicy peers that may scrape the Pushgateway. If empty, Prometheus in the namespace C(monitoring).
          if_unset: []
        - roles: [statefulset]
          description: The NetworkPolicy peers that may reach the members' HTTP port. Include the metrics scraper.
    pc_api_server_cidrs:
      roles: [statefulset]
      type: list
      elements: raw
      description: >-
        The sources of the API server's pod proxy, as IP addresses, CIDRs or NetworkPolicy peers. By default they are discovered.
      value: "{{ pc_api_server_cidrs | default('') | robustmq.placement_center.structured([]) or omit }}"
      page_default: the discovered addresses
    pc_cluster_domain:
      roles: [config, preflight, statefulset]
      type: str
      default: cluster.local
      description: DNS domain of the Kubernetes cluster.

  Adoption, protection and deletion:
    pc_adopt:
      roles: [broker, preflight, statefulset]
      type: bool
      default: false
      description: Take over a running StatefulSet that this collection did not create.
      differences:
        - roles: [broker]
          default: null
          description: Take over an existing broker that has the same object names. This restarts it.
          if_unset: false
    pc_force:
      roles: [config, preflight, scale, statefulset, storage, upgrade]
      type: bool
      default: false
      description: Take over fields that another field manager has set.
      differences:
        - roles: [scale]
          description: Take over the configuration if another field manager has set it.
          version_added: 0.2.0
        - roles: [upgrade]
          description: Take over the configuration if another field manager has set it.
      page_description: >-
        Take over fields that another field manager, such as Helm, has set. For ``scale`` and ``upgrade``, this applies to the
        server configuration.
    pc_protect:
      roles: [statefulset]
      type: bool
      default: false
      description: >-
        Allow only the current account to delete the StatefulSet, its PVCs and its namespace. If false, an existing protection
        is kept.
    pc_protect_users:
      roles: [statefulset]
      type: list
      elements: str
      default: []
      description: >-
        The users and groups that may delete the protected objects, instead of the current account. Include the accounts that run
        restore, expand, replace_member and destroy.
    pc_agent_image:
      roles: [broker, restore, statefulset]
      type: str
      description: >-
        A copy of the official Python image, from which the agent in each pod takes its interpreter. Only for RobustMQ 0.4. By default,
        a cluster keeps its image, and a new cluster gets the official image from Docker Hub. A change restarts the members one at a
        time, and reaches the broker at its next start.
      differences:
        - roles: [broker, restore]
          description: A copy of the official Python image for the agent in the broker's pod. By default, the broker gets the members'.
      version_added: 0.7.0
    pc_log_hold:
      roles: [statefulset]
      type: bool
      description: >-
        Keep the raft log while a member is absent, so that the member returns with all records. Only for RobustMQ 0.4.8 to 0.4.11,
        and for later images that pass a trial. By default, a new cluster has it, and an existing one gets it together with
        C(pc_messages_on_broker). A change restarts the members one at a time.
      version_added: 0.3.0
    pc_messages_on_broker:
      roles: [statefulset]
      type: bool
      description: >-
        Store new MQTT topics only on the managed broker, so that connected clients do not notice a member's outage. Only for
        RobustMQ 0.4.10, 0.4.11 and later images that pass a trial, with one replica per topic. By default, it is on for a new
        cluster, and an existing cluster stays as it is. A change restarts the members one at a time.
      version_added: 0.4.0
    pc_guard_claims:
      roles: [statefulset]
      type: bool
      default: false
      description: Add a permanent finalizer to the PVCs, so that deleting a PVC never starts a member on an empty volume.
    pc_confirm:
      roles: [backup, destroy, gather, recover, replace_member, restore, rollback, scale, upgrade, wake]
      type: str
      description: The cluster's name, as confirmation. Required if moving all raft leaders to one member would stop all writes.
      differences:
        - roles: [rollback, upgrade]
          description: The cluster's name, to accept the outage of an offline upgrade.
          version_added: 0.8.0
        - roles: [backup]
          description: The cluster's name, as confirmation for deleting backups and kept volumes.
          version_added: 0.3.0
        - roles: [destroy]
          default: ""
          description: The cluster's name, as confirmation. The role fails on any other value.
        - roles: [recover]
          description: The cluster's name, as confirmation. Without it, the role changes nothing.
        - roles: [restore]
          option: confirm_name
          default: ""
          description: >-
            The cluster's name, as confirmation. Unless both the cluster's name and the backup ID are confirmed, the role does
            a dry run.
        - roles: [wake]
          description: The cluster's name, as confirmation for waking the members on volumes that another tool has restored.
          version_added: 0.3.0
    pc_destroy_claims:
      roles: [destroy]
      option: claims
      type: bool
      default: false
      description: Also delete the PVCs. Volumes of a StorageClass with the reclaim policy Retain are still kept.
    pc_purge:
      roles: [destroy]
      type: bool
      default: false
      description: Also delete the PVCs, the retained volumes, the schedules, the alerts and the Secrets. Backups stay, and so does their signing key.
      version_added: 0.7.0

  Health checks and timeouts:
    pc_stable_seconds:
      roles: [drain, drill, expand, fence, gather, hibernate, recover, replace_member, restart, restore, rollback, scale, statefulset,
              upgrade, wake]
      type: raw
      description: Seconds that the cluster must stay healthy before the next step, and before the role ends.
      differences:
        - roles: [drain]
          description: >-
            Seconds that the cluster must stay healthy before the next member restarts. If you set it, the role also waits that
            long at its end.
        - roles: [drill]
          description: Seconds that the test cluster must stay healthy.
        - roles: [expand]
          description: Seconds that the cluster must stay healthy before the next PVC is expanded, and before the role ends.
        - roles: [replace_member]
          description: Seconds that the cluster must stay healthy before the role ends.
        - roles: [restart, rollback, upgrade]
          description: Seconds that the cluster must stay healthy before the next member restarts, and before the role ends.
        - roles: [restore]
          description: Seconds that the restored cluster must stay healthy before clients are allowed to connect.
        - roles: [statefulset]
          default: 10
          description: >-
            Seconds that the cluster must stay healthy before the role ends. If nothing has changed and the cluster is healthy, the
            role skips a wait of up to 10 seconds.
      page_description: >-
        Seconds that the cluster must stay healthy before the next step, such as the next restart, and before the playbook ends.
        ``restore`` waits this long before it lets clients connect. ``drill`` applies the time to its test cluster. ``drain`` skips
        the wait after its last member, unless you set the variable explicitly. ``deploy`` skips a wait of up to 10 seconds if
        nothing has changed and the cluster is healthy.
    pc_step_timeout:
      roles: [backup, broker, drain, drill, expand, fence, gather, hibernate, recover, replace_member, restart, restore, rollback,
              scale, statefulset, upgrade, wake]
      type: raw
      description: >-
        Seconds without progress after which the operation stops. With the profile C(v0_1), the timeout is at least 140 plus the
        time that the cluster must stay healthy.
      differences:
        - roles: [backup, drill]
          description: Seconds that one step may run without progress.
        - roles: [broker]
          description: Seconds to wait for the broker's pod.
        - roles: [expand]
          description: Seconds that the expansion of one PVC may make no progress, or that a health check may keep failing.
        - roles: [restore]
          default: 900
          description: Seconds that one step may run without progress.
        - roles: [statefulset]
          option: wait_timeout
          default: 900
          description: Maximum number of seconds to wait for a healthy cluster.
    pc_wait_patience:
      roles: [drain, expand, fence, gather, hibernate, recover, replace_member, restart, rollback, scale, statefulset, upgrade, wake]
      type: raw
      description: >-
        Seconds to tolerate a pod error that rarely clears by itself, such as a pod that cannot be scheduled. Increase it if an
        autoscaler adds nodes.
      differences:
        - roles: [expand]
          description: >-
            Seconds that the CSI driver may keep failing before the operation stops with the driver's error message. This is also
            the wait for a mounted file system to grow, before its member is restarted.
        - roles: [replace_member]
          description: >-
            Seconds to tolerate a pod error that rarely clears by itself. Also how long a member may be stuck joining raft before
            the role completes the join.
    pc_max_lag:
      roles: [backup, drain, drill, expand, fence, gather, hibernate, recover, replace_member, restart, restore, rollback, scale,
              statefulset, status, upgrade, wake]
      type: int
      description: Maximum number of raft log entries by which a member may lag its leader.
      differences:
        - roles: [statefulset]
          description: Maximum number of raft log entries by which a member may lag its leader in the final health check.
          version_added: 0.2.0
      page_description: Maximum number of raft log entries by which a healthy member may lag its leader.
    pc_min_free_percent:
      roles: [drain, restart, rollback, statefulset, status, upgrade]
      type: raw
      description: Minimum free space on every volume, in percent. 0 turns the check off and needs no permission to read node statistics.
      differences:
        - roles: [statefulset]
          default: 0
          description: >-
            Minimum free space on every volume at the end, in percent. 0 turns the check off, which suits new volumes. They are
            empty, and the kubelet measures them only after a minute.
        - roles: [status]
          description: >-
            Minimum free space on every volume, in percent. The default is 10 if the account may read node statistics. 0 turns
            the check off.
        - roles: [upgrade]
          default: 0
      page_description: >-
        Minimum free space on every volume, in percent. 0 turns the check off and needs no permission to read node statistics.
        0 suits a first deployment: new volumes are empty, and the kubelet measures them only after a minute.
      page_default: "``0``; for fleet, schedule and status, ``10`` if the account may read node statistics"
    pc_measure_timeout:
      roles: [status]
      type: raw
      default: 90
      description: >-
        Seconds to keep polling if the only problem is a volume that the kubelet has not measured since its pod started. 0 checks
        once.
    pc_content:
      roles: [status]
      type: str
      description: >-
        When to compare the members' stored data. V(auto) compares it if equal raft indexes could hide missing data, V(full) always,
        and V(off) never.
      value: "{{ pc_content | default('') | robustmq.placement_center.canonical('content') | robustmq.placement_center.given(omit) }}"
    pc_checks:
      roles: [status]
      type: list
      elements: dict
      default: []
      description: Your own health checks. Each has a JMESPath condition in C(that) and a message in C(says).

  Upgrade, rollback and restart:
    pc_update_broker:
      roles: [rollback, upgrade]
      type: bool
      default: false
      description: Give the managed broker the members' image once all members have it. That disconnects all MQTT clients.
      version_added: 0.8.0

    pc_canary:
      roles: [upgrade]
      type: bool
      default: false
      description: Stop after the first member (the canary) is upgraded. To continue, run again with this variable set to false.
    pc_order:
      roles: [upgrade]
      type: str
      default: auto
      description: >-
        The order of the restarts. One of C(ordinal), C(leader_last) or C(auto), which selects the order with the shorter expected
        write delay.
    pc_in_place:
      roles: [broker, rollback, upgrade]
      type: bool
      default: true
      description: >-
        Keep the pods where the change allows it. If only the image changes, the server restarts inside its pod. If only CPU and
        memory change and Kubernetes supports it, the pod is resized without a restart.
      differences:
        - roles: [rollback]
          description: If only the image changes, restart each server inside its pod.
    pc_bring_image:
      roles: [rollback, upgrade]
      type: bool
      default: true
      description: Pull the new image on the members' nodes before changing anything.
      differences:
        - roles: [rollback]
          version_added: 0.8.0
    pc_image_timeout:
      roles: [rollback, upgrade]
      type: raw
      description: Seconds that pulling the image may take.
      differences:
        - roles: [rollback]
          version_added: 0.8.0
    pc_allow_downgrade:
      roles: [upgrade]
      type: bool
      default: false
      description: Allow a version that is older than the running version.
    pc_allow_unknown_version:
      roles: [broker, upgrade]
      type: bool
      default: false
      description: Allow an image without a known version, although it has not passed a trial.
      differences:
        - roles: [broker]
          version_added: 0.5.0
    pc_write_probe:
      roles: [drain, restart, rollback, upgrade]
      type: bool
      default: true
      description: Send test writes to the leader and MQTT test messages through a broker, and check that both arrive.
    pc_mqtt_secret:
      roles: [drain, restart, rollback, status, upgrade]
      type: str
      description: >-
        Secret in the broker's namespace with the C(username) and C(password) for MQTT test messages. By default, the broker's
        own.
      version_added: 0.3.0
      differences:
        - roles: [status]
          description: Secret with the keys C(username) and C(password) for the test messages. If empty, the broker's own credentials are used.
      page_default: the credentials that the broker's pod references
    pc_max_write_gap_ms:
      roles: [upgrade]
      type: raw
      description: Stop before the next member if a write has waited longer than this many milliseconds. 0 means no limit.
    pc_guard:
      roles: [rollback, upgrade]
      option: rest_partition
      type: int
      default: 0
      description: >-
        The StatefulSet partition to set at the end. Any value but 0 means at least the number of members, so that updates made
        outside this collection restart no member.
      value: "{{ pc_guard | default('') | robustmq.placement_center.given(false) | ternary(1, 0) }}"
      page_description: >-
        After the run, leave the StatefulSet's ``partition`` at the number of members. A change that another tool makes to the
        pod template then restarts no member.
      page_default: "``false``"
    pc_paused:
      roles: [pause]
      option: "on"
      type: bool
      default: true
      description: C(true) pauses updates. C(false) allows them again.
    pc_revision:
      roles: [rollback]
      type: str
      default: ""
      description: Name of the revision to return to. Empty means the revision from which the last update started.
    pc_unfinished_only:
      roles: [rollback]
      type: bool
      default: false
      description: Roll back only an unfinished update. If the last update has finished, change nothing.

  Broker:
    pc_broker_action:
      roles: [broker]
      option: action
      type: str
      default: deploy
      description: >-
        C(deploy) creates or updates the broker, C(restart) restarts it, C(remove) unregisters brokers, and C(replace_password)
        replaces the published MQTT password. C(move_topics) deletes the topics on the members that C(pc_discard_messages) names, so
        that they are created again on the broker.
    pc_broker_tls_secret:
      roles: [broker, restore]
      option: tls_secret
      type: str
      description: >-
        Secret with the broker's C(tls.crt) and C(tls.key). If unset, the broker keeps its Secret, and a new broker gets a self-signed
        certificate.
      differences:
        - roles: [restore]
          description: The name of the broker's TLS Secret. An unsigned backup's certificate returns under its own name only if this is that name.
          version_added: 0.7.0
    pc_broker_service_type:
      roles: [broker]
      option: service_type
      type: str
      description: >-
        C(NodePort) and C(LoadBalancer) expose the broker with a further Service, which has only the TLS listeners unless you
        list another. If unset, the type stays, and a new broker has C(ClusterIP).
    pc_broker_users:
      roles: [broker]
      option: users
      type: raw
      convert: structured
      default: []
      description: >-
        The devices' MQTT users. Each has a C(name), and a C(password) or a C(secret) with an optional C(key). Other users are
        kept, unless you pass a dictionary with the list in C(declared) and with C(remove_undeclared) set to true.
      version_added: 0.4.0
    pc_broker_expose:
      roles: [broker]
      option: expose
      type: dict
      description: >-
        The Service's C(listeners), C(annotations) and C(source_ranges). C(listeners) maps any of C(mqtt),
        C(mqtts), C(ws) and C(wss) to an optional C(port) and C(node_port), and closes the other listeners.
        A listener whose key C(internal) is true is only for pods. An unset key keeps its current value. A new broker has
        C(mqtt) for pods, and C(mqtts).
      version_added: 0.4.0
    pc_broker_resources:
      roles: [broker]
      option: resources
      type: dict
      description: >-
        Requests and limits of the broker's container. If unset, the broker keeps its values. A new broker requests 100m and 1Gi,
        with a limit of 3Gi.
    pc_broker_storage_size:
      roles: [broker, expand]
      option: storage_size
      type: str
      description: >-
        Size of the broker's PVC, which grows but never shrinks. If unset, the broker keeps its size, and a new broker gets the
        members' size, or 100Gi if that is 20Gi.
      version_added: 0.4.0
      differences:
        - roles: [expand]
          option: broker_size
    pc_broker_message_retention:
      roles: [broker]
      option: message_retention
      type: str
      description: >-
        How long the broker keeps messages, from C(10m) to C(7d), with a unit. A shorter time deletes older messages, but no
        retained messages or wills. If unset, the time stays, and a new cluster has C(7d).
      version_added: 0.5.0
    pc_broker_config:
      roles: [broker]
      option: config
      type: dict
      description: Server settings that are merged over the broker's current configuration. A null resets a setting.

  Members and nodes:
    pc_ordinal:
      roles: [backup, fence, replace_member, restart, restore]
      type: int
      description: The member's ordinal, which is the number at the end of its pod name.
      differences:
        - roles: [backup]
          description: Ordinal of the member whose volume is the backup's main source. The default is a follower that has caught up.
        - roles: [fence, replace_member]
          required: true
          if_unset: ""
        - roles: [restart]
          description: Restart only the member with this ordinal.
        - roles: [restore]
          description: For a backup that was taken while the members' records differed, the member whose records all members get.
          version_added: "0.6.0"
    pc_node:
      roles: [drain]
      option: nodes
      type: list
      elements: str
      required: true
      description: Names of the nodes to drain.
      if_unset: []
    pc_cordon:
      roles: [drain]
      type: bool
      default: false
      description: Cordon the nodes first, and leave them cordoned. If false, the nodes must already be cordoned.
    pc_gather:
      roles: [recover, replace_member, scale]
      type: bool
      default: false
      description: >-
        Allow moving all raft leaders to one member first. The server cannot add or remove a member while the raft groups have
        different leaders.
    pc_fence:
      roles: [fence]
      option: fenced
      type: bool
      default: true
      description: C(true) stops the member. C(false) lets it start again.
    pc_backup_first:
      roles: [hibernate]
      option: backup
      type: bool
      default: true
      description: Back up the cluster before stopping it.
    pc_move:
      roles: [hibernate]
      type: bool
      default: false
      description: >-
        Prepare a move to another Kubernetes cluster. The broker stops before the backup, which goes to the restic repository, and
        C(wake) then needs a confirmation.
      version_added: 0.7.0

  Backup:
    pc_backup_method:
      roles: [backup, rollback, upgrade]
      option: method
      type: str
      description: >-
        Where the backup is stored. C(snapshot) uses VolumeSnapshots, and C(restic) uses a restic repository. If unset, C(restic) is
        used if a repository is set, and otherwise C(snapshot).
      differences:
        - roles: [rollback, upgrade]
          version_added: 0.8.0
    pc_snapshot_class:
      roles: [backup, fence, gather, recover, replace_member, rollback, scale, upgrade]
      type: str
      description: The VolumeSnapshotClass for copying a volume. The default is the class of the volume's CSI driver.
      differences:
        - roles: [rollback, upgrade]
          version_added: 0.8.0
        - roles: [backup]
          default: ""
          description: The VolumeSnapshotClass. The default is the class of the volume's CSI driver.
      page_description: >-
        The VolumeSnapshotClass for backups and for copies of a volume. If it is unset, the VolumeSnapshotClass of the volume's
        CSI driver is used.
    pc_backup_verify:
      roles: [backup]
      option: verify
      type: bool
      default: true
      description: Verify the backup by reading every file back and starting a server on the copy.
    pc_backup_include_secrets:
      roles: [backup, broker, rollback, upgrade]
      option: include_secrets
      type: bool
      description: >-
        Set this to C(false) to keep the broker's TLS key and the administrator credentials out of backups. Devices then reject the
        broker after a total loss, unless you have a copy of its Secret. If unset, the last choice of the broker playbook
        applies, which is C(true) at first.
      version_added: 0.6.0
      differences:
        - roles: [rollback, upgrade]
          version_added: 0.8.0
        - roles: [broker]
          version_added: 0.7.0
    pc_allow_small:
      roles: [backup]
      type: bool
      default: false
      description: Accept a new backup that has less than half the bytes of the newest verified backup.
    pc_keep_last:
      roles: [backup]
      type: int
      description: >-
        Number of verified backups to keep. 0 keeps all backups, unless another retention rule is set. Without any rule, only
        scheduled backups expire.
    pc_keep_daily:
      roles: [backup]
      type: raw
      description: Number of days for which the newest backup of the day is kept.
    pc_keep_weekly:
      roles: [backup]
      type: raw
      description: Number of weeks for which the newest backup of the week is kept.
    pc_rotate_password:
      roles: [backup]
      type: bool
      description: >-
        Change the restic repository's password to the value of C(RESTIC_NEW_PASSWORD) in the backup Secret, instead of creating a
        backup.
      version_added: 0.7.0
      if_unset: false
    pc_list_kept:
      roles: [backup]
      type: bool
      description: List the cluster's backups and kept volumes, instead of creating a backup.
      version_added: 0.3.0
      if_unset: false
    pc_delete_kept:
      roles: [backup]
      type: list
      elements: str
      description: >-
        IDs of backups and names of kept volumes to delete with their data, instead of creating a backup. Without a confirmation,
        only the plan is shown.
      version_added: 0.3.0
    pc_backup_signing_key_file:
      roles: [backup, broker, drill, monitoring, recover, report, restore, rollback, status, upgrade]
      option: signing_key_file
      type: path
      description: File with the key that signed the backups. Needed if the key is not in the Secret C(NAME-backup-key).
      convert: path
      differences:
        - roles: [rollback]
          version_added: 0.8.0
        - roles: [broker]
          version_added: 0.5.0
        - roles: [report]
          description: File with the key that signed the backups. Without it, the report does not check their signatures.
        - roles: [backup, drill]
          type: str
          description: File with the key that signs backup manifests. By default, the key is in the Secret C(NAME-backup-key).
        - roles: [recover]
          description: File with the key that signs backup manifests. Needed if the key is not in the namespace.
        - roles: [restore]
          description: File with the key that signs backup manifests. By default, the key is in the Secret C(NAME-backup-key).
        - roles: [status]
          version_added: 0.2.0
        - roles: [upgrade]
          type: str
      page_description: >-
        File with the key that signs and verifies each backup's description (the backup manifest). If it is unset, the key is in
        the Secret ``NAME-backup-key``.
    pc_backup_max_age:
      roles: [monitoring, status, upgrade]
      type: raw
      description: Age of the last successful backup at which an alert fires, in hours. C(0) omits the alert.
      differences:
        - roles: [status]
          description: Warn if the newest usable backup is older than this many hours. 0 turns the warning off.
          version_added: 0.2.0
        - roles: [upgrade]
          description: Fail unless the newest usable backup is younger than this many hours. 0 turns the check off.
    pc_proof_max_age:
      roles: [monitoring, status, upgrade]
      type: raw
      description: Age of the last successful restore test at which an alert fires, in days. C(0) omits the alert. If unset, the limit is 8 days, and applies
        once a restore test is scheduled or has passed.
      differences:
        - roles: [status]
          description: Warn if no restore test (C(drill)) passed within this many days. 0 turns the warning off.
          version_added: 0.2.0
        - roles: [upgrade]
          description: Fail unless a restore test (C(drill)) passed within this many days. 0 turns the check off.
  restic repositories and data mover Jobs:
    pc_backup_repository:
      roles: [backup, drill, restore, rollback, status, upgrade]
      option: repository
      type: str
      default: ""
      description: The restic repository. The default is the repository that the backup manifest names.
      differences:
        - roles: [rollback, upgrade]
          description: The restic repository for the backups of an offline upgrade.
          version_added: 0.8.0
        - roles: [backup]
          description: The restic repository, for example C(s3:https://host/bucket) or C(pvc:PVC_NAME/folder).
        - roles: [status]
          default: null
          description: >-
            The restic repository that backups should use. If it is set and all backups are VolumeSnapshots, the result has a warning.
            The repository is not contacted.
          version_added: 0.3.0
      page_description: >-
        The restic repository, for example ``s3:https://host/bucket`` or ``pvc:PVC_NAME/folder``. If it is unset, ``drill`` and
        ``restore`` use the repository that was recorded with the backup.
    pc_backup_secret:
      roles: [backup, drill, restore, rollback, upgrade]
      option: secret
      type: str
      default: ""
      description: The Secret with RESTIC_PASSWORD and the repository's access keys. The default is C(NAME-backup).
      page_description: The Secret with ``RESTIC_PASSWORD`` and the repository's access keys.
      page_default: "``NAME-backup``"
      differences:
        - roles: [rollback, upgrade]
          version_added: 0.8.0
    pc_backup_service_account:
      roles: [backup, drill, restore, rollback, upgrade]
      option: service_account
      type: str
      description: The ServiceAccount of the pods that run restic, for workload identity. The default is the members' ServiceAccount.
      version_added: 0.2.0
      page_description: The ServiceAccount of the pods that run restic, for workload identity.
      page_default: the members' ServiceAccount
      differences:
        - roles: [rollback, upgrade]
          version_added: 0.8.0
    pc_backup_ca:
      roles: [backup, drill, restore, rollback, upgrade]
      option: ca
      type: str
      description: The CA certificate of the repository, as PEM text or as the path of a PEM file.
      value: "{{ pc_shared_ca }}"
      differences:
        - roles: [rollback, upgrade]
          version_added: 0.8.0
    pc_backup_source:
      roles: [backup, rollback, upgrade]
      option: source
      type: str
      description: >-
        What restic copies from. One of C(auto), C(snapshot), C(cold) (the member with the highest ordinal, stopped during the
        copy) or C(live).
      differences:
        - roles: [rollback, upgrade]
          version_added: 0.8.0
    pc_grade_c:
      roles: [backup, rollback, upgrade]
      type: bool
      default: false
      description: >-
        Allow restic to copy the files of a running member, which can change during the copy. Such a backup has grade C, the least
        consistent kind.
      differences:
        - roles: [rollback, upgrade]
          version_added: 0.8.0
    pc_restic_image:
      roles: [backup, drill, restore, rollback, upgrade]
      type: str
      description: The container image that provides restic.
      differences:
        - roles: [rollback, upgrade]
          version_added: 0.8.0
    pc_rclone_image:
      roles: [backup, drill, fence, gather, recover, replace_member, restore, rollback, scale, upgrade]
      type: str
      description: The container image with rclone and a shell, for the pods that read volumes.
      differences:
        - roles: [rollback, upgrade]
          version_added: 0.8.0
        - roles: [backup, drill, restore]
          description: The container image that provides rclone, which hashes the files.
        - roles: [replace_member]
          description: The container image with rclone, which copies the files if the storage does not support snapshots.
      page_description: The container image with rclone and a shell, for pods that hash or copy files.
    pc_mover_resources:
      roles: [backup, drill, fence, gather, recover, replace_member, restore, rollback, scale, upgrade]
      type: dict
      description: Resource requests and limits of the pods that read volumes.
      if_unset: {}
      differences:
        - roles: [rollback, upgrade]
          version_added: 0.8.0
        - roles: [backup, drill, restore]
          default: {}
          description: Resource requests and limits of the restic and rclone pods.
          if_unset: null
        - roles: [replace_member]
          description: Resource requests and limits of the pod that copies the files.
      page_description: Resource requests and limits of the restic and rclone pods, which read and copy volumes.

  Restore and restore test:
    pc_backup_id:
      roles: [drill, restore]
      type: str
      description: The exact ID of the backup. C(latest) selects the newest backup that is finished, verified and signed.
      differences:
        - roles: [restore]
          default: ""
          description: The exact ID of the backup, or C(latest).
      page_description: The exact ID of a backup, or ``latest`` for the newest backup that is finished, verified and signed.
      page_default: "``latest`` for ``drill``; unset for ``restore``"
    pc_confirm_backup:
      roles: [restore]
      option: confirm_id
      type: str
      default: ""
      description: The exact ID of the backup, as confirmation.
    pc_restore_rollback:
      roles: [restore]
      option: rollback
      type: bool
      default: false
      description: Undo an unfinished restore. This is possible until the restore allows clients to connect again.
    pc_restore_again:
      roles: [restore]
      option: again
      type: bool
      default: false
      description: Allow restoring the same backup that the last restore used.
    pc_restore_clone:
      roles: [restore]
      option: clone
      type: bool
      default: false
      description: Accept a backup from another Kubernetes cluster that uses the same names.
    pc_accept_unsigned:
      roles: [restore]
      type: bool
      default: false
      description: >-
        Accept a backup whose signature cannot be verified because the key is lost, or that a comment of the key file has signed. Also continue an
        interrupted restore whose saved progress is not signed.
    pc_backup_after:
      roles: [restore]
      type: bool
      default: false
      description: Back up the restored cluster once clients can connect. This runs the backup role, whose other variables apply.
    pc_restore_storage_class:
      roles: [restore]
      option: storage_class
      type: str
      description: >-
        StorageClass of the restored volumes, if the StatefulSet no longer exists. If empty, the restore uses the class of the
        existing StatefulSet, or else that of the backup.
      version_added: 0.3.0
    pc_drill_next_image:
      roles: [drill]
      option: next_image
      type: str
      description: Upgrade the test cluster to this image, and check its records and messages again.
      version_added: 0.5.0
    pc_drill_namespace:
      roles: [drill, recover, rollback, upgrade]
      option: scratch
      type: str
      default: ""
      description: >-
        An existing namespace for the restore test, which is kept afterwards. By default, each test creates a namespace and deletes
        it.
      differences:
        - roles: [rollback, upgrade]
          description: An existing namespace in which an offline upgrade is rehearsed. By default, a namespace is created.
          version_added: 0.8.0
        - roles: [recover]
          default: null
          description: An existing namespace in which the surviving member's copy is tested. By default, a namespace is created.
      page_description: >-
        An existing namespace for the restore test. The namespace is kept afterwards. If the variable is unset, each test creates
        a namespace and deletes it. ``recover`` also uses this namespace, to test the copy of the volume from which it rebuilds
        the cluster.

  Replacing a member and recovery:
    pc_discard:
      roles: [replace_member]
      type: str
      default: ""
      description: The member's pod name, as confirmation. Required to replace a volume that does not appear to be lost.
    pc_discard_messages:
      roles: [broker, fence, gather, recover, replace_member, scale, statefulset]
      type: list
      elements: str
      description: Names of the pods whose stored messages may be lost (RobustMQ 0.4), as the error C(messages_at_risk) lists them.
      version_added: 0.2.0
      differences:
        - roles: [broker]
          description: The brokers that the action C(remove) removes, such as C(broker-102). Their messages are lost. Otherwise,
            C(broker-101) accepts the loss of the broker's volume.
          version_added: null
        - roles: [statefulset]
          description: Pods that have started on an empty volume, and whose earlier messages may be discarded.
          version_added: 0.3.0
    pc_node_off:
      roles: [broker, replace_member]
      type: str
      description: The name of the member's node, as confirmation that the node is powered off. The node is then marked as out of service.
      differences:
        - roles: [broker]
          description: The name of the broker's node, as confirmation that the node is powered off. The broker then starts on another node.
          version_added: 0.5.0
    pc_fill:
      roles: [replace_member]
      type: str
      description: >-
        How the new volume gets its data. With C(join), it starts empty and receives the data through raft. With C(seed), it is
        a copy of a healthy voter's volume, and the raft membership does not change. C(files) is like C(seed), but copies that
        voter's files instead of taking a snapshot. C(auto) uses a copy if one is possible and a join would be blocked or
        might not transfer all data.
    pc_seed_from:
      roles: [replace_member]
      type: int
      description: Ordinal of the member whose volume is copied. By default, the role chooses among the members whose data is complete.
    pc_lost:
      roles: [recover]
      type: list
      elements: int
      description: Ordinals of the members whose volume still exists but is unusable.
      if_unset: []
    pc_survivor:
      roles: [recover]
      type: int
      description: Ordinal of the surviving member to recover from, even if other members or backups have newer data.
    pc_volumes:
      roles: [recover]
      type: list
      elements: str
      description: >-
        Names of the PersistentVolumes that the members and the broker should use, such as those from before a restore. The current
        volumes are kept.
      version_added: 0.3.0

  Status, monitoring and schedules:
    pc_status_probe:
      roles: [status]
      option: probe
      type: bool
      description: >-
        Send MQTT test messages through a broker, and count the cluster as unhealthy if they do not flow. This creates a few topics.
      version_added: 0.3.0
      if_unset: false
    pc_status_format:
      roles: [fleet, status]
      option: format
      type: str
      default: screen
      description: >-
        The output format. C(screen) prints one table of all clusters, C(json) prints their results, and C(openmetrics) writes
        their metrics.
      differences:
        - roles: [status]
          description: >-
            The output format. C(screen) prints a table, C(json) prints the result as JSON, and C(openmetrics) writes metrics to
            a file.
    pc_must_pass:
      roles: [status]
      type: bool
      default: false
      description: Fail unless the cluster is healthy.
    pc_what_if:
      roles: [status]
      type: list
      elements: str
      default: []
      description: Nodes and zones for which to report the impact of an outage.
    pc_metrics_dest:
      roles: [fleet, status]
      type: str
      default: ""
      description: A file, or the URL of a Pushgateway, that receives the metrics of all clusters.
      value: "{{ pc_shared_metrics_dest }}"
      differences:
        - roles: [status]
          description: >-
            File, folder or Pushgateway URL that receives the metrics. If it is unset, the format C(openmetrics) writes a file
            below C($XDG_STATE_HOME), or else below C(~/.local/state).
          version_added: 0.2.0
    pc_monitoring:
      roles: [monitoring]
      option: enabled
      type: bool
      default: true
      description: Whether the cluster is monitored. C(false) removes the monitoring objects and files.
    pc_monitoring_dest:
      roles: [monitoring]
      option: dest
      type: path
      description: >-
        Directory for C(rules.yml), C(scrape.yml) and C(dashboard.json). If set, these files replace the Prometheus Operator's
        objects and the dashboard's ConfigMap.
      convert: path
    pc_runbook_url:
      roles: [monitoring]
      type: str
      description: >-
        Address at which you serve the manual's page of alerts. Each alert then links to its section in the annotation C(runbook_url).
    pc_schedules:
      roles: [schedule]
      type: dict
      description: >-
        A cron expression for each of C(backup), C(drill) and C(status) that should run. C({}) removes all schedules. Unset changes
        nothing.
    pc_monitoring_labels:
      roles: [monitoring]
      option: selector_labels
      type: dict
      description: >-
        Labels by which Prometheus selects the rule and the PodMonitors. If unset, the role keeps the current labels, and adds
        those that the cluster's Prometheus requires.
      version_added: 0.3.0
    pc_schedule_image:
      roles: [schedule]
      option: image
      type: str
      description: >-
        Image in which the scheduled Jobs run, with a digest or a tag other than C(latest). It needs ansible-core and the Python
        package C(kubernetes), but no collection.
    pc_time_zone:
      roles: [schedule]
      type: str
      description: Time zone of the cron expressions, such as C(Europe/Berlin).
    pc_pushgateway_image:
      roles: [schedule]
      type: str
      description: Image of the Pushgateway that keeps the metrics of the status Job.

  Records, reports and support bundles:
    pc_history_format:
      roles: [history]
      option: format
      type: str
      default: screen
      description: The output format. C(screen) prints a table, and C(json) prints the result as JSON.
    pc_receipt_dest:
      roles: [broker, drain, expand, fence, gather, hibernate, recover, replace_member, restart, restore, rollback, scale, statefulset,
              upgrade, wake]
      type: path
      description: >-
        Directory on the controller for the receipt (operation record), which is written to C(NAMESPACE/NAME) in it. The default
        is C(~/.local/state/robustmq-placement-center/receipts) (follows C($XDG_STATE_HOME)). If empty, no file is written.
      convert: path
      differences:
        - roles: [broker]
          version_added: 0.8.0
        - roles: [expand, replace_member, restore]
          type: str
        - roles: [fence, gather, hibernate, recover, scale, wake]
          description: >-
            Directory on the controller for the receipt (operation record), which is written to C(NAMESPACE/NAME) in it. If empty,
            no file is written.
      page_description: >-
        Directory on the controller for receipts (operation records), which are written to its subdirectory ``NAMESPACE/NAME``.
        The default is ``~/.local/state/robustmq-placement-center/receipts``; ``$XDG_STATE_HOME`` replaces ``~/.local/state`` if
        it is set.
    pc_receipts:
      roles: [report]
      type: list
      elements: str
      default: []
      description: >-
        The receipts (operation records) to read from the cluster, by operation, for example C(update-1a2b3c). If no receipts and
        no files are given, all receipts are read.
    pc_receipt_files:
      roles: [report]
      option: files
      type: list
      elements: path
      default: []
      description: Paths of receipt files to include.
      value: >-
        {{ [pc_shared_here] | product([pc_receipt_files | default('') | robustmq.placement_center.structured([])] | flatten
           | map('string') | map('expanduser'))
        | map('path_join') | list }}
    pc_report_backups:
      roles: [report]
      option: backups
      type: bool
      default: true
      description: Include the backups in the report.
    pc_report_dest:
      roles: [report]
      option: dest
      type: path
      default: ""
      description: >-
        Directory for the page and the image. It is created if it does not exist. Empty means C(~/.local/state/robustmq-placement-center/reports)
        (follows C($XDG_STATE_HOME)).
      convert: path
      page_description: >-
        Directory for the report's page and image. It is created if it does not exist. The default is ``~/.local/state/robustmq-placement-center/reports``;
        ``$XDG_STATE_HOME`` replaces ``~/.local/state`` if it is set.
    pc_evidence:
      roles: [rollback, statefulset, upgrade]
      type: bool
      default: true
      description: Collect a redacted support bundle if the operation fails.
      differences:
        - roles: [statefulset]
          description: >-
            Collect a redacted support bundle if the members do not become healthy, or if the update to a changed pod template
            fails.
      page_description: Collect a redacted support bundle if the operation fails, or if the members of a deployment do not become healthy.
    pc_evidence_dest:
      roles: [evidence, rollback, statefulset, upgrade]
      type: path
      default: ""
      description: >-
        Directory on the controller for the support bundle. Empty means C(~/.local/state/robustmq-placement-center/evidence) (follows
        C($XDG_STATE_HOME)).
      convert: path
      differences:
        - roles: [evidence]
          option: dest
          description: >-
            Directory for the archive. It is created if it does not exist. Empty means C(~/.local/state/robustmq-placement-center/evidence)
            (follows C($XDG_STATE_HOME)).
      page_description: >-
        Directory on the controller for support bundles. It is created if it does not exist. The default is
        ``~/.local/state/robustmq-placement-center/evidence``;
        ``$XDG_STATE_HOME`` replaces ``~/.local/state`` if it is set.
    pc_evidence_client:
      roles: [evidence]
      option: client
      type: str
      default: ""
      description: >-
        The command that collects the support bundle, C(oc) or C(kubectl), by name or path. If empty, the first of the two that
        is found in C(PATH) is used.
    pc_evidence_tail:
      roles: [evidence]
      option: tail
      type: int
      description: Number of lines to collect from the end of each log.

roles:
  backup:
    short_description: Back up the members' and the broker's volumes and verify the copies
    description:
      - >-
        Copies the volume of one member that has caught up, and the managed broker's volume. The other members' volumes are copied too
        if members may store topics, or if snapshots are lost with their node. Each copy is read back, and a server is started on it in
        an isolated pod.
      - No member is stopped unless the source is C(cold). The retention rules never delete the newest verified backup.
      - You can interrupt the role at any time; the next run removes the leftovers. The result is in the variable C(backup_made).
  broker:
    short_description: Run one MQTT broker for a RobustMQ 0.4 cluster
    version_added: 0.3.0
    description:
      - The broker gets generated credentials, TLS, and the members' image, StorageClass and scheduling settings.
      - If the role is interrupted, run it again to continue. The result is in the variable C(broker_result).
  config:
    short_description: Create the ConfigMaps with the server configuration
    description:
      - >-
        Renders the server's TOML file, and fails if the file has a key that the profile's server does not know. Stores the file in the
        ConfigMap C(NAME-config). The members mount the immutable copy C(NAME-config-HASH), so that each StatefulSet revision keeps its
        own configuration.
      - >-
        If the server needs a logging configuration, the role adds one that logs only to the console. If the play sets C(pc_image) or
        C(statefulset_image), the role needs no C(config_profile).
  destroy:
    short_description: Delete a cluster and keep its data
    description:
      - >-
        You must confirm with the cluster's name. The PVCs and their volumes, the StorageClass, the namespace and the Secret
        C(NAME-admin) are kept. A later deployment with the same size and StorageClass uses the same data again.
      - >-
        With C(destroy_claims), the PVCs are deleted too. This includes guarded PVCs, even in a Terminating namespace that is waiting
        for them.
    options:
      wait_timeout:
        description: Seconds to wait until the pods are deleted.
        type: raw
  drain:
    short_description: Move the members and the broker off some nodes, one at a time
    description:
      - >-
        Members move to other nodes with the same health checks as in an update. The member that leads the most raft groups moves after
        the others. A managed broker on those nodes moves last, which disconnects all MQTT clients.
      - If a member has no other node to run on, the role fails before it changes anything. The nodes stay cordoned.
      - >-
        If the role is interrupted, run it again to continue. The result is in the variable C(drain_result). Its key C(free) lists the
        nodes that no longer have a member.
  drill:
    short_description: Test a restore in a separate namespace
    description:
      - >-
        Restores the newest usable backup into a test cluster, checks the members' records and the managed broker's messages, and
        deletes the test cluster. The production cluster is not affected.
      - You can interrupt the role at any time; the next run removes the leftovers. The result is in the variable C(drill_done).
  evidence:
    short_description: Collect a redacted support bundle
    description:
      - >-
        The bundle has the cluster's objects and events, the logs of the members and the managed broker, a health check, the revisions
        and the operation records. Its C(manifest.json) lists the items that could not be collected.
      - >-
        The role never reads Secrets, and replaces values that look secret. A secret under a harmless name is not detected, so read a
        bundle before you share it.
      - >-
        The role needs C(oc) or C(kubectl), and the Python package C(openshift-client). It changes nothing in the cluster. The result
        is in the variable C(evidence_archive).
  expand:
    short_description: Expand the members' and the broker's PVCs online, one at a time
    description:
      - >-
        A pod restarts if its file system cannot grow while mounted. The broker also restarts if it is not Ready or has failed a write,
        which disconnects all MQTT clients.
      - A volume claim template is immutable, so the role finally deletes the StatefulSet without its pods and creates it again.
      - If the role is interrupted, run it again to continue. The result is in the variable C(expand_grown).
  fence:
    short_description: Stop one member so that you can inspect its volume
    description:
      - The other members keep serving. An inspection pod mounts the member's PVC read-only.
      - If the role is interrupted, run it again to continue. The result is in the variable C(fence_result).
  fleet:
    version_added: 0.2.0
    short_description: Show the health of many clusters in one table
    description:
      - >-
        Checks one cluster for each host of the play. Each host's C(pc_) variables mean the same as in the status playbook. For an
        inventory of clusters, give the play a local connection, and set C(run_once) on the role.
      - The role changes no cluster. The result is in the variable C(fleet_health).
  gather:
    short_description: Move all raft leaders to one member
    description:
      - A leader is stopped until the other members elect a new one. Its raft groups accept no writes during that time.
      - If the role is interrupted, run it again to continue. The result is in the variable C(gather_result).
  hibernate:
    short_description: Back up a healthy cluster and stop its broker and all its members
    description:
      - The C(backup) role creates the backup, and its variables apply. The C(wake) role starts the members and the broker again.
      - If the role is interrupted, run it again to continue. The result is in the variable C(hibernate_result).
  history:
    short_description: Show the revisions of a cluster and which revision each member runs
    description:
      - The role changes nothing. The result is in the variable C(history_found).
  monitoring:
    version_added: 0.2.0
    short_description: Set up Prometheus alerts, scraping and a Grafana dashboard
    description:
      - Creates objects for the Prometheus Operator, or plain files. No member restarts. The result is in the variable C(monitoring_plan).
  pause:
    short_description: Pause or resume the updates of a cluster
    description:
      - >-
        Sets an annotation on the StatefulSet, and changes no pod. An update that is running elsewhere finishes its current step and
        stops. A new update stops immediately.
  preflight:
    short_description: Check a deployment without changing anything
    description:
      - >-
        Plans the StorageClass, the configuration and the StatefulSet together, and sends every write to the API server as a dry run.
        The parts are options of the module C(pc_apply).
      - >-
        A part that you do not set is left out, and must already exist if another part depends on it. The plan is in the variable
        C(preflight_plan).
    options:
      storage:
        description: Options of the StorageClass.
        type: dict
      config:
        description: Options of the server configuration.
        type: dict
      statefulset:
        description: Options of the StatefulSet.
        type: dict
  recover:
    short_description: Recover a cluster from its remaining members and volumes
    description:
      - Unless you confirm with the cluster's name, the role only reports its plan and the data that would be lost.
      - If the role is interrupted, run it again to continue. The result is in the variable C(recover_result).
  replace_member:
    short_description: Replace a member's lost volume while the other members keep serving
    description:
      - >-
        The member gets a copy of another member's volume. It gets an empty volume only if raft can still fill one, which needs an
        unpurged log and one member that leads every raft group. The other members must form a majority.
      - Until the replacement has finished, health checks report C(replacement_unfinished), and no update can start. The old volume is kept.
      - >-
        If the role is interrupted, run it again to continue. The result is in the variable C(replace_member_result). Its key C(kept) has the command
        that deletes the old volume.
  report:
    short_description: Create an offline page and an image of past operations and backups
    description:
      - >-
        The role needs the Python package C(drawsvg), and changes nothing in the cluster. If the backups cannot be read, the page gives
        the reason. The result is in the variable C(report_made).
  restart:
    short_description: Restart the members one at a time, with health checks
    description:
      - >-
        Uses the same health checks as an update, and does not change the pod template. The member that leads the most raft groups
        restarts last.
      - >-
        If the role is interrupted, run it again to continue. Members that it has restarted within the last hour are skipped. After a
        completed run, a new run restarts the members again. The result is in the variable C(restart_result).
  restore:
    short_description: Restore a cluster from a backup and keep the old volumes
    description:
      - >-
        Fills and verifies new volumes before it stops the members. Missing objects are recreated from the backup, so the role also
        restores into an empty namespace.
      - Without both confirmations, the role only reports its plan and the data that would be lost.
      - >-
        If the role is interrupted, run it again to continue. The result is in the variable C(restore_result).
  rollback:
    short_description: Return all members to an earlier revision, with health checks
    description:
      - >-
        The most recently updated member is rolled back first. A pod that is stuck on a broken revision is replaced. The result is in
        the variable C(rollback_steps). If C(rollback_steps.offline) is true, C(rollback_offline) has that of the offline rollback.
      - >-
        If the rollback fails, or stops for any reason except a pause, the role collects a support bundle. The failure message gives
        the original error, followed by the path of the bundle.
  scale:
    short_description: Change the number of members, one member at a time
    description:
      - The other members do not restart. The PVC of a removed member is deleted, and its volume is kept.
      - If the role is interrupted, run it again to continue. The result is in the variable C(scale_result).
  schedule:
    version_added: 0.2.0
    short_description: Run backups, restore tests and health checks as CronJobs
    description:
      - Creates a CronJob and a ServiceAccount for each schedule, and removes the schedules that are no longer listed.
    options:
      variables:
        description: Playbook variables for the Jobs, such as C(pc_keep_last).
        type: dict
  statefulset:
    short_description: Create the Services, PodDisruptionBudget, NetworkPolicy and StatefulSet
    description:
      - >-
        Starts the members in order. Waits until each has joined raft and the cluster has stayed healthy for
        C(statefulset_stable_seconds). A changed pod template restarts the members one at a time.
      - >-
        The configuration (role C(config)) and the StorageClass (role C(storage)) must already exist, or be passed to this role. The
        key C(broker) of the variable C(statefulset_applied) has the settings that your own broker needs.
    options:
      disruption_budget:
        description: Create a PodDisruptionBudget that allows at most one member to be evicted.
        type: bool
        default: true
      annotations:
        description: Annotations of the pods.
        type: dict
        default: {}
      storage:
        description: Options of the StorageClass (see C(pc_apply)), to create it in the same run.
        type: dict
      config:
        description: Options of the server configuration (see C(pc_apply)), to create it in the same run.
        type: dict
  status:
    short_description: Show the health of a cluster on one screen
    description:
      - >-
        The role changes nothing. Colours follow Ansible's settings, such as C(ANSIBLE_NOCOLOR). The result is in the variable
        C(status_health).
  storage:
    short_description: Create the StorageClass for the members' volumes
    description:
      - >-
        The default StorageClass of this role is C(ssd), for EBS gp3 volumes. It binds a volume only when a pod needs it, so that the
        volume is created in the pod's zone.
      - The role never replaces a StorageClass. If an existing StorageClass differs in immutable fields, the role fails with C(class_differs).
    options:
      expandable:
        description: Whether PVCs can be expanded.
        type: bool
        default: true
      binding_mode:
        description: The volume binding mode, which decides when a volume is provisioned. One of C(WaitForFirstConsumer) or C(Immediate).
        type: str
  upgrade:
    short_description: Update the members one at a time, with health checks
    description:
      - >-
        Changes only the settings that you pass. If the role is interrupted, run it again to continue. The results are in the variables
        C(upgrade_staged) and C(upgrade_steps). If C(upgrade_staged.offline) is true, C(upgrade_offline) has that of the offline upgrade.
      - >-
        If a step fails, or stops for any reason except a canary or a pause, the role collects a support bundle. The failure message
        gives the original error, followed by the path of the bundle.
    options:
      member_settings:
        description: >-
          Settings to add to the member pods, with the keys labels, annotations, node_selector, tolerations, priority_class and
          pull_secrets.
        type: dict
        version_added: 0.2.0
  wake:
    short_description: Start the members and the broker of a hibernated cluster
    description:
      - Clients are blocked until all members are running and their data has been compared.
      - If the role is interrupted, run it again to continue. The result is in the variable C(wake_result).
