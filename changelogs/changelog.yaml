ancestor: null
releases:
  0.2.0:
    changes:
      breaking_changes:
      - Backups of RobustMQ 0.4 copy every member's volume, so plan for one VolumeSnapshot
        per member. Earlier backups still restore, but have only one member's messages.
        After such a restore, run ``deploy`` to correct the engine port in the NetworkPolicy.
        Do not go back to 0.1.0 for a restore.
      - Defaults - ``pc_storage_size`` and ``pc_profile`` default to the cluster's
        values, and a new cluster's profile comes from its image's name. ``drain``
        waits for ``pc_stable_seconds`` after the last member only if you set that
        variable.
      - Early 0.1.0 - add scrapers and other trusted HTTP clients to ``pc_http_clients``
        before you run ``deploy``, because ``pc_clients`` no longer reach the HTTP
        port.
      - Early 0.1.0 - its backups are signed with the entire key file. While you need
        them, add new keys only above the file's unchanged content. To finish its
        restore, set ``pc_accept_unsigned=true``, and check every volume in the plan.
      - Early 0.1.0 - on RobustMQ 0.4, the members have the published administrator
        password until ``deploy`` generates credentials in the Secret ``NAME-admin``,
        or takes them from ``pc_admin_secret``. Remove credentials from ``pc_config``.
      - Early 0.1.0 - pin the restic and rclone images, and remove passwords from
        repository URLs. In AWX, set up the credential, the schedules and the output
        folders again.
      - Early 0.1.0 - playbooks ignore the inventory's connection settings, and fail
        if no host matches, the tags select nothing, or a boolean is misspelled. Check
        the defaults of ``pc_image``, ``pc_replicas``, ``pc_order``, ``pc_spread``,
        ``pc_in_place``, ``pc_user`` and ``pc_min_free_percent``.
      - Early 0.1.0 - replace role variables in extra variables and facts with their
        ``pc_`` variables. In your own plays, set the module defaults that you read,
        such as ``backup_max_lag``. The results ``restore_restored`` and ``replace_member_replaced``
        are now ``restore_result`` and ``replace_member_result``.
      - Match on reason codes and return keys, because all texts were reworded. Allow
        the prefix ``docker.io/`` of the restic and rclone images in admission policies.
      - On RobustMQ 0.4, switch the members to DNS names, or any restart can break
        message delivery. Set ``meta_runtime.heartbeat_timeout_ms`` to 1000000000000
        in ``pc_config``, run ``deploy`` and ``restart``, and then restart the broker.
      - Playbooks read kubeconfigs as kubectl does. They reject misspelled or undefined
        variables, ambiguous values, contradictory EBS parameters, unsupported repositories,
        a StatefulSet that an operator owns, and an unconfirmed loss of messages.
      - deploy - if it warns about leftover settings in the pod template, add those
        that you need to your variables. The next template change removes the rest.
      - deploy - keeps the engine port, the heartbeat timeout and the topic defaults,
        and removes ``pc_labels`` and ``pc_annotations`` from the StorageClass. ``pc_network_policy=false``
        and ``statefulset_disruption_budget=false`` delete their objects.
      - upgrade - applies labels, annotations, pull secrets and scheduling settings.
      known_issues:
      - The default image is not a published RobustMQ release, so set ``pc_image``.
        RobustMQ's releases have defects that can lose data.
      major_changes:
      - Automation - every playbook supports AWX, with job templates, surveys, schedules
        and an upgrade workflow. ``deploy``, ``upgrade`` and ``expand`` handle many
        clusters in waves. Each run ends with a summary, and each failure has a stable
        reason code.
      - Backups - ``backup`` copies volumes to VolumeSnapshots or a restic repository,
        verifies the copies and signs the manifest. ``drill`` tests a restore in another
        namespace, and ``restore`` brings back the cluster. ``schedule`` runs backups,
        restore tests and health checks as CronJobs.
      - Deployment - ``deploy`` creates the StorageClass, configuration, StatefulSet,
        NetworkPolicy and PodDisruptionBudget, and starts the members in order. It
        can adopt an existing StatefulSet. ``destroy`` keeps the volumes by default.
      - Diagnosis - ``evidence`` collects a redacted support bundle, ``history`` lists
        revisions, and ``report`` draws past operations on one HTML page.
      - Health - ``status`` checks raft, the members' records, volumes and the age
        of backups. ``fleet`` checks many clusters at once. ``monitoring`` sets up
        Prometheus alerts and a Grafana dashboard.
      - Maintenance - ``scale`` changes the number of members, ``expand`` grows their
        volumes, and ``drain`` moves them off nodes. ``gather`` moves all raft leaders
        to one member. ``hibernate`` stops a cluster, and ``wake`` starts it again.
      - Repair - ``replace_member`` gives a member a new volume while the others serve.
        ``recover`` rebuilds a cluster from the volumes that survive. ``fence`` keeps
        one member stopped.
      - Security - each playbook has a documented RBAC Role. RobustMQ 0.4 gets random
        administrator credentials from a Secret instead of its default password.
      - Upgrades - ``upgrade`` and ``restart`` take one member at a time, with a health
        check after each, and resume after an interruption. An upgrade can stop after
        a canary, and can be paused (``pause``) or undone (``rollback``).
      release_summary: The first packaged release. It deploys, upgrades, backs up
        and repairs RobustMQ's placement-center on Kubernetes. Below, *early 0.1.0*
        means an installation without ``playbooks/scale.yml``.
      security_fixes:
      - A comment, a short key or the encrypted text of a key file no longer signs
        backups. Such backups verify with the warning ``signing_key_legacy``. Remove
        those lines when you no longer need the backups, because anyone who knows
        them can forge a backup.
      - 'Early 0.1.0 wrote ``encrypted: true`` and other booleans into a StorageClass
        as ``"True"``, which the EBS driver reads as false. **Those volumes are not
        encrypted**, unless the AWS account encrypts by default. Delete the StorageClass,
        and run ``deploy`` to recreate it. Then give each member a new volume with
        ``replace_member`` or ``restore``, and check its encryption in AWS, because
        a clone of an unencrypted snapshot may be unencrypted. Finally delete the
        old volumes and snapshots. These steps were not tested on AWS.'
      - If ``pc_api_server_cidrs`` has the range of all pods, every pod can reach
        the unauthenticated raft port. Remove the setting, and run ``deploy``.
      - 'Kubeconfigs - impersonation settings are no longer ignored, ``insecure-skip-tls-verify:
        "false"`` no longer turns off certificate verification, and errors no longer
        show a token that contains a line break.'
    fragments:
    - 0.2.0.yml
    modules:
    - description: Check the health of many placement\-center clusters at once
      name: pc_fleet
      namespace: ''
    - description: Plan the Prometheus and Grafana objects for a cluster, or write
        them as files
      name: pc_monitoring
      namespace: ''
    - description: Run backups, restore tests and health checks as CronJobs
      name: pc_schedule
      namespace: ''
    - description: Print the summary at the end of a role
      name: pc_summary
      namespace: ''
    objects:
      role:
      - description: Show the health of many clusters in one table
        name: fleet
        namespace: null
      - description: Set up Prometheus alerts, scraping and a Grafana dashboard
        name: monitoring
        namespace: null
      - description: Run backups, restore tests and health checks as CronJobs
        name: schedule
        namespace: null
    plugins:
      filter:
      - description: Convert the value of an option to its canonical spelling
        name: canonical
        namespace: null
    release_date: '2026-12-27'
  0.3.0:
    changes:
      breaking_changes:
      - A confirmation such as ``pc_confirm`` causes a warning if it comes from a
        variables file or an inventory.
      - For a backup of 0.2.0, retention detects a recreated cluster only by its PVCs,
        and a restore verifies only key-value records.
      - If clusters in different Kubernetes clusters have the same namespace and name,
        delete their old, shared Pushgateway group.
      - If your broker is from the manifest in the manual of 0.2.0, run ``broker``
        with ``pc_adopt=true``, so that backups include it. The broker restarts once,
        and keeps its volume, settings, certificate and user ``mqtt-admin``, whose
        password is then in the Secret ``NAME-mqtt``.
      - schedule - the default ``pc_pushgateway_image`` is ``docker.io/prom/pushgateway:v1.11.3``.
        Add it to your registry mirror.
      - upgrade, restart, drain - restart the member of a one-member cluster, instead
        of failing.
      bugfixes:
      - A change of the image across RobustMQ v0.4.2, or across any release from v0.4.4
        to v0.4.9, fails with ``storage_format_moved``, because these releases cannot
        read earlier data. An unfinished upgrade across such a release cannot be continued,
        so run ``rollback``.
      - A cold backup blocks evictions until the stopped member has rejoined.
      - A healthy cluster no longer reports ``content_unknown`` if the API server
        drops a reply.
      - A new cluster with more than one raft group of a kind is refused, because
        those groups share a snapshot file.
      - A rolling update prints ``log_window`` while it waits for a lower write rate.
      - A warning that applies to several members is printed once. Results and metrics
        still list each member.
      - AWX - ``docs/awx/awx_cli.py`` runs the import on Python versions on which
        the ``awx`` command crashes.
      - AWX - an unanswered survey question no longer overrides the inventory. Before,
        a job for one host could change another cluster. Import ``assets.yml`` again
        to get this fix.
      - AWX - the ``fleet`` template checks the configured cluster and all other hosts.
      - An operation that continues a killed one keeps evictions blocked without a
        gap.
      - Clusters with the same namespace and name no longer overwrite each other's
        metrics, reports, support bundles and receipts.
      - Every reason code has advice.
      - If the inventory describes clusters and a run names none in ``pc_hosts``,
        a playbook that writes is refused instead of using the default cluster. A
        playbook that only reads warns. The same applies if an empty extra variable
        hides a host's namespace, name, context or kubeconfig.
      - Loss checks count retained messages, last wills, delayed messages and QoS
        2 state as having one copy, because replicas cannot serve them.
      - Offered commands keep the run's kubeconfig, ``K8S_AUTH_*`` settings, inventory,
        variables files and vault options. They could reach another cluster.
      - Offered commands name the affected member and the new backup. The offered
        ``drill`` could test an older backup.
      - Operations block evictions through ``minAvailable`` if the PodDisruptionBudget
        uses that field, so that a manifest in Git stays valid.
      - The playbooks reject an octal number in a vault file, settings under a key
        ``vars`` in a variables file, and a name such as ``PC_CONTEXT`` that contradicts
        ``pc_context``.
      - Where a restart changes a member's address, every write rate limit includes
        a DNS cache of 30 seconds. Before, an upgrade below the stated limit could
        leave a member with missing records. The limit of an upgrade on such a cluster
        is about 25 writes per second.
      - backup - a backup of a recreated or restored cluster no longer makes the earlier
        backups expire. Before, the backup of an empty cluster could delete the backup
        that had the data. The earlier backups now stay until you delete them, and
        the run warns with ``earlier_backups_kept``.
      - backup - a backup that has vanished from its restic repository is reported
        and no longer counts. A title line in a key file no longer signs.
      - deploy - ``pc_network_policy=false`` also deletes a NetworkPolicy ``NAME-monitoring``
        that an earlier run left behind.
      - deploy - the empty volume of a member that stored messages is accepted only
        with ``pc_discard_messages``.
      - fleet - reports an impossible namespace or name as ``bad_input``, instead
        of as a cluster that is down.
      - monitoring - ``pc_http_clients`` also admits the scrapers to the Pushgateway.
      - monitoring - accepts the same kubeconfig files and annotations as the other
        playbooks, and reports a failed write with a documented reason code.
      - monitoring - the alerts and the dashboard use only the newest ``status`` or
        ``fleet`` run. An old run could silence an alert or keep it firing.
      - monitoring - the rules work without the metrics that OpenShift drops, and
        the default scrapers include OpenShift's Prometheus.
      - recover, replace_member, restore - new PVCs get the finalizer of ``pc_guard_claims``.
      - restore - a confirmed restore ends a stopped upgrade or a fence, instead of
        failing with ``revisions_differ`` or ``member_fenced``.
      - restore - neither a restic lock nor a failed restore that stopped no member
        blocks a restore. A recreated StatefulSet gets the current administrator password.
      - restore, upgrade - clusters of one member work.
      - schedule - a failed Job expires after the next run, so ``KubeJobFailed`` stops
        firing.
      - schedule - the Jobs opt out of a service mesh's sidecar, which kept them running
        until their deadline.
      - status - a member that misses records because it started on a new volume is
        first referred to ``deploy``, which offers the earlier volume. ``replace_member``
        does not bring back that volume's messages.
      - status - a passed restore test still counts after its backup has expired.
      - status, fleet - ``pc_metrics_dest`` rejects ``HOST:PORT`` and a URL with a
        query, and treats a path with a final slash as a folder.
      major_changes:
      - The new playbook and role ``broker`` run one MQTT broker for RobustMQ 0.4.
        Backups (manifest schema 3), restores and the other playbooks include it.
      minor_changes:
      - A member whose only damage is in the consumer offsets gets the warning ``offsets_differ``,
        and no longer has to be replaced.
      - A new ``v0_4`` cluster without a preset in ``pc_probes`` gets the new preset
        ``quick``, whose readiness probe starts after 1 second instead of 45. Existing
        clusters keep their probes.
      - A readiness probe that gets HTTP 404 is also reported as ``pod_config``, and
        stops a run after ``pc_wait_patience`` instead of the step timeout.
      - AWX - every survey asks for ``pc_hosts``. Surveys also ask for ``pc_force``,
        ``pc_allow_unknown_version``, ``pc_allow_small``, ``pc_accept_unsigned`` and
        ``pc_monitoring_labels`` where they apply.
      - AWX - there is a credential type for a kubeconfig, and a job template that
        lists and deletes backups and kept volumes.
      - Every playbook prints what it is waiting for at least every 30 seconds, with
        the probe failures and events of the pods and PVCs that are not ready.
      - Modules start faster.
      - On RobustMQ 0.4, the probe preset ``quick`` restarts a frozen member before
        a broker can deliver messages under the wrong topic.
      - On an ansible-core that is newer than the tested versions, failures are printed
        in Ansible's usual way.
      - The ``status`` playbook shows that updates are paused.
      - The collection supports ansible-core 2.16 and newer. On an older version,
        the playbooks stop with one clear error.
      - The playbooks run in a plain clone, as ``deploy.yml`` or ``playbooks/NAME.yml``,
        without installing the collection.
      - With ``pc_status_probe=true``, ``status`` tests whether MQTT messages flow,
        and exports the result as a metric with an alert.
      - backup - a volume can have about 20,000 files. A backup of more than 3,000
        files has manifest schema 4.
      - backup - the summary says where the backup is, and names the deleted backups.
        ``pc_list_kept`` and ``pc_delete_kept`` list and delete backups and kept volumes.
      - deploy - ``pc_log_hold=true`` keeps the raft log of RobustMQ 0.4.8 to 0.4.11
        while a member is absent. The member then returns with all records, and operations
        allow much higher write rates. ``status`` offers the hold (``log_not_held``),
        and a metric and an alert show its room.
      - deploy - members of a new ``v0_4`` cluster each get a Service with a fixed
        address, so that a planned restart does not stall MQTT clients. ``pc_member_services=true``
        switches an existing cluster.
      - monitoring - finds the labels by which Prometheus selects rules and PodMonitors,
        or warns. The new variable ``pc_monitoring_labels`` sets them without restarting
        a member, and later runs keep them.
      - monitoring - the dashboard's health panels have colours, show the Ready members
        in percent, and show "never" for a cluster without a backup.
      - pc_monitoring - the new option ``apply`` also writes the planned objects.
      - recover - binds the volume of a deleted PVC again, accepts volumes that another
        tool restored, and returns to the volumes in ``pc_volumes``.
      - restore - ``pc_restore_storage_class`` restores to another StorageClass.
      - scale - removes a voter that has no pod.
      - schedule - checks the backup settings and shows the next run times. ``destroy``
        suspends the schedules.
      - schedule - supports ``--diff``.
      - status - warns about a suspended or overdue schedule, an unused repository
        and an incomplete backup. The last also has a metric and an alert.
      - upgrade, restart, drain - if MQTT messages flowed before the first restart,
        the operation continues after each member only when they flow again (``clients_stalled``).
      - upgrade, rollback, restart - on ``v0_1`` and ``v0_4``, a member with an attached
        volume is back sooner.
      - upgrade, rollback, restart, drain - if a RobustMQ 0.4 broker is registered,
        the write probe also sends MQTT messages through the broker. The summary,
        the receipt and the report show the publish gap and the delivery delay. This
        needs the Python package ``paho-mqtt``; without it, the operation runs with
        a warning. ``pc_mqtt_secret`` selects other MQTT credentials.
      - wake - accepts volumes that another tool restored, with ``pc_confirm``.
      release_summary: 'This release runs the MQTT broker, keeps the clients'' wait
        during a restart to seconds, and measures what they see. Read the security
        fixes: some ask you to replace a credential.'
      security_fixes:
      - Kubeconfigs - a kubeconfig in base64 in ``pc_kubeconfig`` or ``KUBECONFIG``
        was printed as a file name. If a log shows one, replace its credentials.
      - Kubeconfigs - a server address without a scheme no longer gets credentials
        over plain HTTP. A certificate authority together with ``insecure-skip-tls-verify``
        is rejected, as in kubectl.
      - New clusters of RobustMQ 0.4.10 or later get a generated MQTT superuser password,
        in the Secret ``NAME-mqtt``. ``status`` warns about the published one.
      - With two brokers, clients receive other clients' messages. ``status`` and
        an alert now report that.
      - monitoring - a Kubernetes token that ended in a line break was printed in
        an error, and its start was stored in the job artifact. If a ``monitoring``
        run has failed with ``Invalid header value``, replace that token.
      - monitoring - the objects are now written as the same user that planned them.
        Before, the writes ignored a kubeconfig's impersonation, and could prefer
        the kubeconfig's token to ``K8S_AUTH_API_KEY``.
      - schedule - the accounts for backups and drills get only the permissions that
        their work needs, and ``fence.yml`` lists both accounts. Run ``schedule``
        again to reduce the existing Roles.
    fragments:
    - 0.3.0.yml
    - alerts-stay-loaded.yml
    - ansible-and-inventory.yml
    - awx-hosts.yml
    - broker.yml
    - client-probe.yml
    - formats-waits-probes.yml
    - log-hold.yml
    - member-services.yml
    - monitoring-connection.yml
    - offered-commands.yml
    - retention-lineage.yml
    - schedule-accounts.yml
    - testbed-clients.yml
    modules:
    - description: Run one MQTT broker for a RobustMQ 0.4 cluster
      name: pc_broker
      namespace: ''
    objects:
      role:
      - description: Run one MQTT broker for a RobustMQ 0.4 cluster
        name: broker
        namespace: null
    plugins:
      test:
      - description: Test whether a path names a file that ansible\-vault has encrypted
        name: vault_file
        namespace: null
    release_date: '2026-12-31'
  0.4.0:
    changes:
      breaking_changes:
      - 'A new cluster gets the probes ``raft`` and the log hold, and stores messages
        on the managed broker. From release 0.7.0 on, ``deploy`` also gives an older
        RobustMQ 0.4 cluster these and member Services, and restarts its broker, which
        needs about 100 MiB more memory. To keep an earlier setting, set ``pc_probes=quick``,
        ``pc_log_hold=false``, ``pc_messages_on_broker=false`` or ``pc_member_services=false``.
        Choose a quiet time: the log hold does not protect that run, and **MQTT 3.1.1
        clients can lose messages while a member that stores their topics is down**.
        Afterwards, move the existing topics with ``pc_broker_action=move_topics``.'
      - broker - run it before you next change its TLS Secret, which saves the working
        certificate. If ``status`` then warns that the broker is missing settings,
        set each key that it names to ``null`` in ``pc_broker_config``, and run ``broker``
        again.
      - schedule - with ``pc_status_probe=true``, the status Job can read the broker's
        TLS key.
      - status - reports an unhealthy cluster if a listener fails, the served certificate
        has expired, or the broker's volume is lost, Terminating or below ``pc_min_free_percent``.
      bugfixes:
      - A cluster that is recovered from its PersistentVolumes alone no longer gets
        the server's heartbeat timeout.
      - A failed read of the consumer offsets no longer leaves the broker stopped.
      - A first start with a deadlocked raft join ends with ``join_blocked``.
      - A second ``deploy`` works with a managed StorageClass that has no parameters,
        which is the default for drivers other than EBS. It failed with ``invalid_object``.
      - After a restore, persistent sessions no longer skip new messages on the broker's
        own topics.
      - Evictions that a killed run has blocked stay blocked until the cluster is
        healthy. A refused ``restart`` or ``drain``, or any other run that took the
        Lease, allowed evictions while a member was still down.
      - In a backup, each progress line about a volume starts with the volume's member
        or with ``broker``.
      - Shared subscriptions get their messages on the managed broker. Run ``broker``
        once to repair an existing cluster, which needs no restart. Until then, ``status``
        warns with ``share_groups_at_risk``.
      - The broker no longer starts on an empty volume unnoticed, and a backup of
        such a volume no longer counts as complete.
      - The summary of an operation reports the broker's failed writes. It no longer
        says that no data was lost if writes failed, or if their count is unknown.
      - '``broker`` and ``expand`` restart a broker whose full volume has grown, because
        the server keeps failing writes until it restarts.'
      - '``broker`` no longer starts on an empty volume if the broker''s PVC was deleted
        and the heartbeat timeout has ended its registration, as after ``destroy``
        and ``recover``. It binds the earlier volume, or fails with ``messages_at_risk``.'
      - '``destroy`` and ``hibernate`` no longer risk the broker''s messages by stopping
        a broker whose PVC is Terminating.'
      - '``pc_mqtt_secret`` works with the managed broker of a cluster that has a
        non-default name.'
      - '``restore`` no longer shrinks a broker''s volume that has grown since the
        backup.'
      - backup - retention no longer deletes the last backup of the managed broker's
        messages. A backup counts as incomplete if the broker's StatefulSet is missing,
        or if its PVC is missing, unbound or Terminating.
      - broker - an unfinished TLS handshake no longer blocks the other TLS clients
        of a new broker. For an existing broker, set ``broker_network.accept_thread_num``
        to 1024 in ``pc_broker_config``.
      - broker - if the broker does not start, return to its last working settings
        and certificate, and quote the server's error.
      - broker - reject a new certificate that has expired or is not valid yet.
      - broker - restoring the subscriptions after a crash needs only a quorum of
        members.
      - drain - a run that resumes a killed write pause no longer fails with ``pod_unschedulable``
        and leaves a member Pending.
      - gather - after a run was killed at the end of an election round, the next
        run starts the member whose pod stayed Pending.
      - recover - refuse a mixture of the volumes of two destroyed clusters. ``destroy``
        records which volumes belong together, and warns if it may not patch PersistentVolumes.
        Volumes without that record can still be recovered.
      - restore - a damaged folder in a restic backup is reported as ``data_damaged``,
        not as ``mover_failed``.
      known_issues:
      - At ten new topics a second, a few messages can be lost while a member restarts.
      - RobustMQ 0.4.11 never sends the last will of an MQTT 3.1.1 client with a clean
        session.
      major_changes:
      - A new cluster of RobustMQ 0.4.10 or 0.4.11 has the log hold, and stores all
        MQTT messages on the managed broker. Connected clients no longer notice a
        member's outage.
      minor_changes:
      - A new RobustMQ 0.4 cluster gets the probe preset ``raft``. A member is Ready
        only when it has caught up and its volume is writable, and is restarted when
        raft has stopped. ``status`` offers the switch to existing clusters (``restarts_unprotected``).
      - A new cluster of RobustMQ 0.4.8 or 0.4.9 also has the log hold.
      - A suggested command no longer repeats a default namespace or name, or a namespace,
        name, kubeconfig or context from your variables files or static inventory,
        unless the command confirms a risk or you must add arguments. A command for
        another playbook also omits the ``-e`` variables that only tune one run, such
        as ``pc_stable_seconds`` and ``pc_receipt_dest``.
      - Every summary has one ``Duration``, also after a failure. It covers the entire
        run, not only the main operation.
      - Operations warn with ``messages_on_members`` before they stop a member that
        stores clients' topics.
      - Playbooks need less processor time on the controller.
      - The ``status`` playbook names the topics that only a member stores (``messages_on_members``),
        and ``pc_broker_action=move_topics`` recreates them on the broker.
      - The ``upgrade``, ``rollback``, ``restart`` and ``drain`` playbooks send fewer
        API requests while a member restarts.
      - The client probe also tests the broker's own volume, and creates only one
        topic if members get no new topics.
      - The managed broker restores the subscriptions of persistent sessions by itself,
        is restarted when it hangs, and prefers a node without a member. An existing
        broker gets this at its next restart by a playbook.
      - The managed broker's volume has its own size, ``pc_broker_storage_size``.
        ``broker`` and ``expand`` grow the volume.
      - The variable ``pc_broker_users`` declares MQTT users, with passwords from
        Ansible Vault or a Secret. The members store salted hashes.
      - '``deploy`` skips the stability wait if nothing has changed and its first
        check finds a healthy cluster. A ``pc_stable_seconds`` above 10 still applies.
        ``pc_health`` has the new option ``assume_stable`` for that.'
      - '``pc_broker_expose`` chooses the broker''s listeners, including WebSocket,
        and its Service''s ports, annotations and source ranges. ``broker`` warns
        about plaintext outside Kubernetes.'
      - '``pc_guard_claims``, ``pc_protect``, ``pc_pvc_check``, the free space check
        of ``status`` and the alert ``PlacementCenterDiskFilling`` cover the managed
        broker''s PVC. Run ``deploy`` and ``monitoring`` once to extend an existing
        guard, protection and alert.'
      - '``recover`` repairs a Terminating PVC of the broker, and accepts the broker''s
        volume alone in ``pc_volumes``. The members keep running.'
      - '``status`` and ``broker`` warn with ``acl_ineffective`` about a stored MQTT
        access rule that has no effect.'
      - '``status`` prints each warning about the cluster once, with its hint, after
        the table of members. The summary counts those warnings. ``pc_summary`` has
        the new option ``screen_shown`` for that.'
      - '``status`` tests the broker''s exposed listeners and the certificate that
        they serve, and exports the broker''s main metrics. Run ``monitoring`` and
        ``schedule`` once to get the four new alerts.'
      - backup - a backup with the broker's volume is complete even if it omits a
        member that stores no topics. A backup without any messages, because it omits
        the broker's volume, says so and is incomplete.
      - broker - test new settings and certificates on an isolated trial server before
        the broker stops.
      - broker - warn about settings that ``pc_broker_config`` no longer names. The
        value ``null`` returns a setting to its default.
      - deploy - prints why it waits for a stable cluster.
      - drain - also moves the managed broker, which disconnects its clients, and
        returns ``broker_outage_seconds``.
      - replace_member - check for messages again just before the PVC is deleted,
        and ask for a restart of the broker only if the member stores topics.
      - restore - the plan warns with ``volumes_left`` if the last volumes of the
        cluster still exist. If the latest backup lacks only its signing key, the
        error asks for that key.
      - status - no longer warns with ``leaders_apart`` if all topics are on the managed
        broker.
      - status - report the broker's failed writes, for which MQTT 3.1.1 clients get
        no error. See the result and the metric ``broker_failed_writes``, the warning
        ``broker_writes_failed`` and the alert ``PlacementCenterBrokerWritesFailed``.
      release_summary: A new RobustMQ 0.4 cluster keeps its connected MQTT clients
        working while a member is down, and recovers from node upgrades and crashes
        without a playbook. The managed broker gets declared users, a choice of listeners,
        and a trial of new settings.
      security_fixes:
      - '``broker`` no longer reopens a port that was removed from its Service.'
      - '``restore`` no longer recreates a private load balancer as a public one.
        From a backup of release 0.3.0, a lost Service returns as ClusterIP.'
    fragments:
    - 0.4.0.yml
    - broker-listeners.yml
    - broker-volume.yml
    - devices.yml
    - failed-writes.yml
    - messages-on-broker.yml
    - protect-quorum-and-volumes.yml
    - quicker-runs.yml
    - readable-output.yml
    - safe-broker-changes.yml
    - unattended.yml
    - upgrade-requests.yml
    modules:
    - description: Declare the MQTT users of a RobustMQ 0.4 cluster
      name: pc_mqtt_users
      namespace: ''
    release_date: '2027-01-02'
  0.5.0:
    changes:
      breaking_changes:
      - An existing RobustMQ 0.4 cluster keeps its sizes. **With the earlier memory
        limit, all members are OOMKilled at about the same time.** Add the line that
        ``status`` prints with ``undersized`` to your variables.
      - An existing broker silently closes connections beyond 5,000 from one address,
        such as that of a proxy. To lift the limit, set ``cluster_limit.max_connection_per_ip``
        to 100000000 in ``pc_broker_config``, and run ``broker``.
      - Clients must not subscribe at every connect, which makes RobustMQ deliver
        messages twice. Subscribe only if CONNACK reports no session.
      - Until you run ``broker``, a power loss takes about 30 seconds of an existing
        broker's messages, and makes subscribers skip new ones.
      bugfixes:
      - A failed ``broker`` run no longer leaves the broker scaled to zero, and declared
        users no longer block the repair of a broker.
      - A playbook variable that is ``omit`` counts as unset on ansible-core 2.19
        and newer too.
      - A stored subscription of 1 MiB or more no longer keeps the broker from starting.
      - A variable that refers to an undefined variable, at any depth, now stops every
        playbook and role that reads it, before any change. It used to count as unset,
        so ``broker`` could report success without creating the declared users. Give
        an optional inner variable a ``default``.
      - AWX - an artifact's ``message`` no longer ends in the middle of a hint or
        command. It also names the changes of earlier tasks, such as the numbers of
        changed MQTT users.
      - AWX - the surveys offer every choice, such as ``move_topics``, and the variables
        that messages ask for, such as ``pc_status_probe``, ``pc_broker_storage_size``
        and ``pc_adopt``. Import ``assets.yml`` again.
      - After a restore, a controller that is short of CPU no longer skips the check
        of the consumer offsets.
      - An unchanged ``deploy`` no longer starts its stability wait because a request
        to the API server timed out while all pods were Ready. The health check is
        repeated instead.
      - An upgrade to an unknown image reported success even if it lost stored messages
        or the cluster's protections. It now fails before the first restart. It also
        fails if the trial cannot finish, unless ``pc_allow_unknown_version`` is true,
        and needs a recent backup if the image cannot be rolled back.
      - Every broker gets a startup probe when a playbook next starts the broker.
        Its liveness probe could kill a server that was still replaying its write-ahead
        files.
      - Forecasts and write rate limits allow for the time in which a restarted ``v0_4``
        member reads its write-ahead files, if the account may read the kubelets'
        statistics.
      - Ignored ``group_vars`` and ``host_vars`` are also reported next to a playbook
        that imports one of the collection's, and in JSON and vault files.
      - In check mode, the ``statefulset`` role no longer fails with ``class_missing``
        or ``config_missing`` if the roles ``storage`` and ``config`` would have created
        those objects earlier in the run.
      - Inline vault values and dates work again in module options on ansible-core
        2.16 to 2.18. Inline vault values also work in variables that are paths, lists
        or dictionaries.
      - Jobs no longer hang with ansible-runner 2.4.0 and ansible-core 2.16 to 2.18.
      - The warning of ``restore`` about kept volumes includes the volume of a deleted
        broker that had another name.
      - '``broker`` no longer gives the broker the image of an unfinished update of
        the members.'
      - '``status`` is unhealthy while the managed broker has lost its subscriptions
        or subscribers skip new messages, and ``recover`` fails with the cause if
        only the broker is down.'
      - '``upgrade``, ``deploy`` and ``broker`` no longer stop a working pod if no
        node can run the new pod. ``restore``, ``recover``, ``replace_member`` and
        ``scale`` first name any pod that keeps a PVC from being deleted, even a finished
        one.'
      minor_changes:
      - A new broker accepts more than 5,000 connections from one address.
      - A new broker keeps retained messages and last wills without a time limit,
        instead of 7 days.
      - A play with the roles ``storage``, ``config`` and ``statefulset`` needs only
        ``statefulset_image`` to deploy RobustMQ 0.4. The ``config`` role reads that
        variable, and ``pc_apply`` has the new option ``config.image``.
      - A power loss of the broker's node takes at most two seconds of acknowledged
        messages, and subscribers no longer skip new messages afterwards.
      - AWX - the name of each survey question shows its variable.
      - After a member was OOMKilled, the warning ``restarted`` advises a higher memory
        limit.
      - New members, and a broker that a playbook starts, get ``MALLOC_ARENA_MAX``
        and ``MALLOC_MMAP_THRESHOLD_``, which lower their memory use.
      - The members and the broker of a new ``v0_4`` cluster request 1Gi of memory
        and have a limit of 3Gi. A new broker's volume has 100Gi if the members have
        the default size. Existing clusters keep their values.
      - The members of a new ``v0_4`` cluster have shorter request queues, which saves
        memory.
      - The new alert ``PlacementCenterMemoryHigh`` fires when a member or the managed
        broker uses 85% of its memory limit. It needs the kubelets' ``/metrics/cadvisor``.
      - '``PlacementCenterDiskFilling`` looks 30 hours ahead, and watches the broker''s
        volume once it is 20% full, so that it fires a day before that volume is full.'
      - '``broker`` applies ``pc_broker_resources`` in place where Kubernetes can,
        so that no client is disconnected.'
      - '``broker`` with ``pc_node_off`` moves the broker off a dead node. If its
        disk died too, ``restore`` and ``pc_discard_messages`` work.'
      - '``deploy --check`` says when the members would restart, and ``destroy`` says
        what it has deleted. A real run labels its steps ``step:`` instead of ``plan:``,
        and ``deploy`` prints the settings for brokers only without a managed broker.'
      - '``drill`` starts a broker on the restored copy and reads its messages. With
        ``pc_drill_next_image``, it also rehearses an upgrade.'
      - '``pc_broker_message_retention`` shortens the time for which the managed broker
        keeps messages, from 7 days down to 10 minutes.'
      - '``restore`` switches the PVCs in parallel, and its summary names the image
        that the members run.'
      - '``status`` has a row for the managed broker, the support bundle has its pod,
        log and PVC, and the new alert ``PlacementCenterBrokerDown`` needs no scheduled
        ``status``.'
      - '``status`` shows each server''s memory use. ``status``, ``deploy``, ``upgrade``
        and ``broker`` warn with ``undersized`` about a memory limit or a volume that
        is too small for RobustMQ 0.4, and a limit with which the server cannot start
        is rejected.'
      - '``upgrade``, ``deploy`` and ``broker`` test a RobustMQ 0.4 image that the
        collection does not know on temporary pods. An image that passes keeps the
        log hold, message placement and subscription loading.'
      release_summary: A new RobustMQ 0.4 cluster has memory and volumes for months
        of use. An upgrade tests an unknown image before it trusts it. The managed
        broker survives a power loss, and one command moves it off a dead node.
      security_fixes:
      - Errors no longer print passwords. An invalid template in one password could
        print all of ``pc_broker_users``, and an unquoted number with a leading zero
        was printed from role variables.
      - Verbose output no longer prints secret settings in ``pc_broker_config``, ``pc_config``
        and ``pc_env``, or a URL's password with a space or a quote.
    fragments:
    - 0.5.0.yml
    - awx-advice.yml
    - broker-defects.yml
    - broker-failures.yml
    - broker-startup-probe.yml
    - connection-limit.yml
    - image-trial.yml
    - memory-alert.yml
    - message-retention.yml
    - oom-advice.yml
    - output.yml
    - short-queues.yml
    - sizes.yml
    - three-roles.yml
    - unchanged-deploy.yml
    - variables.yml
    release_date: '2027-01-03'
  0.6.0:
    changes:
      breaking_changes:
      - If members store topics, an existing broker may never delete old messages.
        Move the topics, or set ``storage_runtime.expire_scan_task_num`` to 1000000
        in ``pc_broker_config`` and run ``broker``.
      - If your devices have a last will, a returning device can stop a raft group
        of an existing cluster. Set ``delay_task.delay_task_queue_num`` to 4096 in
        ``pc_config`` before you run ``deploy``, which then restarts the members one
        at a time.
      bugfixes:
      - A playbook no longer stops a working member or broker whose new pod a ResourceQuota
        would reject. It fails first with ``quota_exceeded``.
      - A replica of a message shard that cannot be read no longer counts as up to
        date.
      - An expired MQTT session that only some members still have no longer counts
        as a difference between members. It made ``status``, ``backup``, ``upgrade``,
        ``drill`` and ``restore`` fail after a member's restart.
      - An image trial repeats a failed check on new pods, so that a slow node does
        not cause a good image to be rejected.
      - On Kubernetes 1.33, a resize with a higher memory limit that does not fit
        on its node no longer fails with an API error. ``upgrade`` reports the pending
        resize, and ``broker`` restarts the broker if another node has capacity.
      - The forecast of a restart no longer takes the usage of a node's whole disk
        for a ``local-path`` volume's write-ahead files.
      - '``pc_node_off`` works after the pod of the broker or of a member was force-deleted.
        Its plan says that only the kubelet''s silence shows that the node is off.'
      - backup - a live copy of the broker's volume is repeated if the database changed
        its files meanwhile, counts only if a test server opened it, and gives the
        backup grade C. A backup that cannot copy a Ready broker fails, and satisfies
        no age limit.
      - backup - a restic backup of snapshots works with a ``pvc:`` repository in
        one zone, and fails at once if no node can mount both volumes.
      - backup - the warning about a new signing key also covers the older backups
        that exist only in the repository.
      - backup, restore, drill - on ``local-path``, they check that their copies fit
        on the running servers' disk, if the account may read the kubelets' statistics.
      - broker - a first start that fails no longer leaves retained messages in a
        shard that every later start resets, so that new ones overwrite those of other
        topics.
      - broker - no longer warns that a memory limit of 2Gi is too low when it starts
        the broker.
      - broker - the liveness probe restarts a frozen server under any file limit.
        With a soft limit of 1,024 files and about 1,000 clients, it never did.
      - broker - the volume is also synced while the accept queue of the MQTT port
        is full. A running server is no longer marked as cleanly stopped if a connection
        to that port fails.
      - broker - topics on members no longer keep a new broker from deleting old messages.
      - deploy - the members of a new cluster have 4,096 timer queues instead of 8,
        so that a returning device with a last will rarely stops a raft group.
      - drill - on nodes with little free CPU, the test servers request almost none,
        instead of staying Pending. If they still do not fit, ``drill`` warns with
        ``node_too_small``.
      - restore - a dead node no longer blocks the restore of snapshots that are stored
        on their volumes' nodes.
      - restore - a second restore of a backup no longer writes into the running members'
        folders if the provisioner names folders after PVCs. No playbook writes to
        or deletes a volume whose folder another volume has (``folder_shared``).
      - restore - keeps the current message retention if the backup's is shorter.
      - restore - no longer takes a clone's backup for ``latest`` if the backups of
        two Kubernetes clusters overlap in time. It fails with ``other_cluster`` and
        lists them.
      - restore - no longer waits up to 15 seconds for Kubernetes to bind the new
        PVCs.
      - restore, drill - both request the same volumes, in a size that the storage
        accepts.
      - restore, drill - warn if ``latest`` skips a newer backup that has another
        signing key.
      - upgrade - an update that adds a needed toleration is no longer rejected with
        ``nowhere_to_go``. An update or rollback that removes such a toleration is
        rejected.
      minor_changes:
      - The variables in ``docs/laptop.yml`` fit a cluster on one small node without
        snapshots.
      - '``make demo`` and ``make test`` work on stock Debian 12, with systemd, cgroup
        v2, ``sudo`` and Docker. They list all problems of the machine before they
        build anything, and download Go and Rust if necessary. ``make down`` restores
        the kernel settings.'
      - backup - copies every volume before it fails for members that differ. ``restore``
        uses such a backup only by its ID, and ``pc_ordinal`` selects whose records
        it restores.
      - backup - copies only one member and the broker, unless members may store topics
        or snapshots are lost with their node.
      - backup - the new variable ``pc_backup_include_secrets`` stores the broker's
        certificate and the administrator credentials in the restic repository, and
        ``restore`` brings them back. Without them, the plan of a restore names the
        Secrets that will be new.
      - backup - the pods that verify the copies request almost no CPU, and prefer
        another node than the managed broker's.
      - backup - uses restic and the source ``cold`` if ``pc_backup_repository`` is
        set and the storage has no VolumeSnapshotClass. A cold backup uses the log
        hold, so it works under load.
      - backup, restore, drill - run faster. ``seconds.restic`` and ``seconds.fill``
        include the hashing of the files.
      - backup, status - warn with ``snapshots_on_nodes`` about snapshots that are
        lost with their node. ``pc_delete_kept`` names the backups that depend on
        a volume.
      - broker - the pod repairs a topic that has had no shard for a minute. RobustMQ
        often leaves a topic in that state if its first message is a last will, and
        the topic then refuses every message. Until the repair, ``status`` warns with
        ``topic_unusable``.
      - deploy - fewer new topics land on a starting member instead of the broker,
        and a playbook that restarts members names such topics.
      - deploy - without an EBS driver and without storage variables, a new cluster
        uses the default StorageClass, and its volumes get the reclaim policy ``Retain``.
        A shared file system such as NFS is not chosen. If ``pc_storage_class`` is
        unset, an existing cluster keeps its class.
      - deploy, broker - a first run warns with ``node_too_small`` if the nodes have
        too little free capacity, and prints requests that fit. That code is an error
        only if a single pod is larger than every node.
      - drill - checks that the broker's topics reach their offsets from before the
        backup.
      - replace_member, scale - with the log hold, they need neither snapshots nor
        a write pause.
      - restore - after a total loss, the first run shows the repository's backups
        and the plan, and prints one command with every decision that is needed. In
        another Kubernetes cluster, the plan names the connectors and the Service's
        addresses that return. The summary and the result's ``not_restored`` list
        what did not return.
      - status - names up to three of the records in which members differ, and advises
        a repair only if the evidence shows which member is wrong.
      - status - warns with ``sync_stalled`` while the syncs of the broker's volume
        fail or hang, and reports an unhealthy cluster if the broker's data folder
        has been deleted. A member whose data folder has been deleted is not Ready.
      release_summary: '``deploy`` works on a default StorageClass, and backups work
        under load on storage without snapshots, such as ``local-path``. After the
        loss of the Kubernetes cluster, a restic repository alone can bring the service
        back. Expired sessions no longer make a healthy cluster fail its checks.


        **If your provisioner names folders after PVCs, as minikube''s does, upgrade
        before you restore**: a repeated restore could erase the running members''
        data.

        '
    fragments:
    - 0.6.0.yml
    release_date: '2027-01-04'
  0.7.0:
    changes:
      breaking_changes:
      - A running cluster needs the upgrade steps in the release summary. The other
        entries of this section need no further step.
      - Every playbook that can change the cluster checks its account's permissions
        first, also in check mode. It fails with ``forbidden``, and names every missing
        permission and the file that grants it.
      - No operation pauses writes any more. If a playbook fails with ``log_window``,
        stop the publishers and run it again, or turn on ``pc_log_hold``. The reason
        codes ``member_held``, ``pause_exceeded`` and ``pause_required`` are gone.
      - broker - a ``NodePort`` or ``LoadBalancer`` Service of a new broker is called
        ``broker-external``. Pods keep port 1883 of the Service ``broker``.
      - broker, pc_mqtt_users - removing a user or replacing a password, also the
        superuser's, restarts the broker if a client may be connected as that user.
      - deploy - a new EBS StorageClass is encrypted. To turn that off, set ``encrypted``
        to false in ``pc_storage_parameters``.
      - deploy - a new cluster runs ``ghcr.io/robustmq/robustmq:v0.4.11`` by default,
        and the role ``config`` writes that server's configuration. An existing cluster
        keeps its image. For the earlier default, set ``pc_image=robustmq/placement-center:0.3.0``,
        or ``config_profile=contract`` in the role ``config``.
      - deploy - on RobustMQ 0.4, a member whose PVC was deleted no longer rejoins
        on an empty volume, and ``deploy`` fails with ``volume_empty``. Run ``recover``,
        which gives the member its earlier volume, or else the other members' data.
        A direct call of ``pc_apply`` needs ``stage`` to add this guard.
      - destroy - also deletes the ClusterRoles and the admission policy of the suspended
        schedules, if the account has the roles in ``admin.yml``. Resume the schedules
        with the ``schedule`` playbook, and not by editing a CronJob.
      - replace_member - the plan has no step ``pause``, and its step ``copy`` has
        no ``seconds``. If a CSI driver has no snapshots and cannot mount a volume
        twice, restore a backup instead of copying a volume.
      - restore - MQTT users that were removed, created or given a new password after
        the backup stay so. To get the users exactly as they are in a backup, delete
        the Secret ``NAME-mqtt-ledger`` before the restore.
      - upgrade - fails with ``layout_outdated`` if it would change the pod template
        of a cluster that ``deploy`` has not converted. All other playbooks work.
      bugfixes:
      - A new or replaced member no longer forms a second raft cluster if the network
        plugin admits its pod late.
      - A variable or module option larger than 2 MiB fails at once with ``bad_input``.
        The limit is 32 MiB for MQTT users and for an inline kubeconfig.
      - The check that a member's new pod can be scheduled applies ``matchFields``.
      - backup - a backup that started together with an upgrade could store a pod
        template that no member had run.
      - backup - a cold backup starts the stopped member again after about a minute
        if the repository goes away, and its refusal names the member that is down.
      - backup - fails after 30 seconds, instead of 900, if no volume is being created
        for the repository's PVC.
      - backup - rejects a line break in ``pc_backup_repository``.
      - backup, restore, drill - a restic pod that is deleted is replaced, instead
        of failing the run with ``mover_killed``.
      - broker - a client that unsubscribes from one filter keeps its other subscriptions
        across the broker's restarts.
      - broker - a full volume no longer acknowledges MQTT 3.1.1 messages that it
        drops. The broker stops while a reserve of up to 1.5 GiB is left, ``status``
        reports ``volume_full``, and the broker starts by itself when the volume has
        free space.
      - broker - a new pod admits clients only when the members reach it, so a subscription
        that it acknowledges delivers.
      - broker - a power loss takes the acknowledged messages of the last 0.2 seconds,
        instead of 2 seconds.
      - broker - a restarted member no longer repeats delayed last wills, and no longer
        freezes if the broker restarts at the same time.
      - broker - a subscriber that crashes, loses its link, or disconnects while a
        member is down keeps its messages, including the one that was on its way.
        Messages that follow no longer delay other clients.
      - broker - a topic keeps its messages across restarts if it was created by a
        last will, by two simultaneous publishers, or while the broker was down. A
        topic without a shard is repaired within seconds.
      - broker - only the broker sends last wills. Subscribers get fewer copies, and
        a will no longer freezes a member while the will's topic is created.
      - broker - the summary reports a new superuser password and a restart.
      - deploy - no longer takes IBM's file storage as the default StorageClass, and
        no longer rejects a block volume because of its StorageClass's name.
      - deploy - rejects minikube's default StorageClass for a new cluster on several
        nodes, where a member that moves would not find its data.
      - deploy - the summary no longer advises starting a managed broker that is running.
      - deploy - verifies backups with ``pc_backup_signing_key_file`` if a new image
        needs a recent backup.
      - deploy, backup - the hints for a folder that minikube's provisioner does not
        delete name the commands that remove it.
      - monitoring - ``PlacementCenterBackupFailed`` needs no scheduled ``status``,
        and also fires if a scheduled Job fails before the playbook can record that.
      - restore - a snapshot backup could not be restored after a second loss of the
        namespace (``snapshot_failed``).
      - restore, broker - after the loss of the namespace, the broker gets its earlier
        certificate. A certificate that you have supplied or replaced stays.
      - restore, drill - a Longhorn backup (``bak://``) no longer counts as lost when
        the nodes of its volumes are gone.
      - restore, drill - a truncated pack file is reported as ``data_damaged``, and
        the restore undoes itself.
      - rollback - the summary says to undo the change in your variables too.
      - schedule - the status Job checks the broker's certificate and failed writes
        without ``pc_status_probe``, so that their alerts can fire. For that, the
        Job may forward the ports of the broker's pod, and read the broker's TLS Secret.
      - status - a missing namespace is named, and the hint leads to the disaster
        runbook.
      - status - a new managed broker no longer reports ``broker_writes_failed`` for
        its own statistics.
      - status - fails with ``clients_not_measured``, instead of warning, if ``pc_status_probe=true``
        can send no test message. On the profiles ``contract`` and ``v0_1``, which
        ignored that variable, it warns with the same code.
      - status - reports an unfinished restore first, also while the members are healthy,
        and advises no playbook that an unfinished restore or backup blocks.
      - storage, config - the summary no longer advises connecting brokers before
        any member exists.
      - upgrade - a new value for a field that ``deploy`` had reported as a leftover
        was ignored if nothing else changed.
      major_changes:
      - deploy, broker - on RobustMQ 0.4, an agent replaces the Bash scripts in the
        pods. An image without Bash, curl or coreutils gets every protection. Only
        the test of the NetworkPolicy needs Bash.
      - hibernate - ``pc_move=true`` prepares a move to another Kubernetes cluster.
        It stops the broker before the last backup, and no playbook starts that broker
        again until ``wake`` is confirmed.
      - schedule - the Jobs need no image of your own, and always run the release
        with which you ran ``schedule``. ``status`` warns with ``schedule_outdated``
        if that release is older than yours.
      minor_changes:
      - Every playbook fails with ``format_newer``, before any write, on a cluster
        or backup that a later release has converted.
      - backup - ``pc_rotate_password=true`` changes the restic repository's password
        to ``RESTIC_NEW_PASSWORD`` in the backup Secret.
      - backup - after a restore of the newest backup, or after a move, retention
        covers the earlier backups too.
      - backup - repairs a restic repository with damaged or missing files, stores
        the lost data again, and warns with ``data_damaged``.
      - backup - the volume of a ``pvc:`` repository gets the reclaim policy ``Retain``.
        If the account may not patch it, the backup warns with ``reclaim_delete``.
      - backup, schedule - the summary of a first backup prints the commands that
        save the signing key and the repository's Secret.
      - broker - a listener in ``pc_broker_expose`` with the key ``internal`` set
        to true is open only to pods.
      - broker - on a cluster with member Services, the broker gets a fixed address,
        the Service ``broker-member-101``.
      - deploy - fails with ``operation_running`` if it has something to write while
        another operation runs.
      - deploy - the message of a failing probe of the preset ``raft`` is in the pod's
        log, and no longer in the pod's Events.
      - deploy, upgrade - members get the collection's current agent whenever their
        pod template changes in more than its resources.
      - destroy - ``pc_purge=true`` also deletes the volumes, the schedules, the alerts
        and the Secrets. Without it, the summary names every Secret that stays.
      - drain, replace_member, scale - no temporary volume is created to time the
        storage. A move is assumed to take 60 seconds, and a copy 20 seconds.
      - monitoring - the new alert ``PlacementCenterBackupNotStarted`` fires if the
        Job of a scheduled backup or restore test has no running pod.
      - pc_apply - new option ``finish_conversion`` and return value ``conversion_steps``.
      - pc_backup_info - the new option ``read_key_secret`` lists backups for an account
        that may not read the signing key.
      - pc_partition_step, pc_rollback - a run that finds the update finished returns
        at once, without waiting for ``stable_seconds``.
      - pc_stage, pc_partition_step - the options ``keep_lease`` and ``lease_holder``
        pass the Lease from the first task to the second.
      - replace_member, scale - without a VolumeSnapshotClass, the files of a running
        member are copied. ``pc_fill=files`` no longer stops that member.
      - restore - brings back the StorageClass that ``deploy`` created, the name of
        the broker's TLS Secret, and hard spread constraints that the nodes can satisfy.
      - restore - stops and starts all members together, which shortens the clients'
        outage.
      - restore, drill - ``pc_backup_id=latest`` fails with ``manifest_unknown_schema``,
        instead of using an older backup, if a later release wrote the newest one.
      - restore, drill - errors name the damaged key of a manifest or journal, and
        the other clusters whose backups a repository has.
      - status - the cluster is unhealthy if the broker's NodePort or LoadBalancer
        Service was deleted.
      - status, monitoring - the warning ``duty_failed`` and the alert ``PlacementCenterDutyFailed``
        name a duty of the agent that has failed or hangs.
      release_summary: "The defaults now protect your data: volumes outlive their
        PVCs, ``deploy`` tests the NetworkPolicy, and an exposed broker has only TLS.
        An *agent*\nin each RobustMQ 0.4 pod keeps the messages of crashed subscribers,
        and stops the broker before its volume is full. Nightly backups need no image
        of\nyour own.\n\n**Upgrade from 0.6.0**\n\nOn RobustMQ 0.4, the members restart
        one at a time, and the broker restarts once. ``cluster.yml`` stands for your
        cluster's variables. It must have\nall of them, because ``deploy`` resets
        a setting that you omit.\n\n1. Let running operations finish, above all a
        restore. Run ``wake`` if the cluster is hibernated, ``fence`` with ``pc_fence=false``
        if a member is\n   fenced, and ``pause`` with ``pc_paused=false`` if updates
        are paused.\n\n2. Install this release on every Ansible controller, because
        0.6.0 cannot read the new backups. In place of the archive, you can give the
        path of a\n   clone. Every playbook now needs the Python package ``kubernetes``
        and the collection ``kubernetes.core``, which ``ansible-galaxy`` downloads
        if\n   it is missing::\n\n       pip install kubernetes\n       ansible-galaxy
        collection install --force robustmq-placement_center-0.7.0.tar.gz\n       tar
        -xzf robustmq-placement_center-0.7.0.tar.gz docs\n\n   For AWX, rebuild the
        execution environment, and import the new ``docs/awx/assets.yml`` with your
        settings and the new ``image`` and ``revision``.\n\n3. Unless your accounts
        are cluster administrators, apply one file of ``docs/permissions`` for each
        account, and bind its roles as the file's\n   comment says. Choose the first
        line that fits the account's earlier files. Each new file includes ``api-server.yml``:\n\n
        \  - ``admin.yml`` replaces ``drain.yml``, ``drill-anywhere.yml``, ``node-statistics.yml``,
        ``protect.yml``, ``restore-lost.yml`` and\n     ``schedule.yml``. It makes
        the account a cluster administrator in effect, so delete the groups of rules
        that the account does not need.\n   - ``operator.yml`` replaces ``deploy.yml``,
        ``upgrade.yml``, ``broker.yml``, and every other file of roles that this list
        does not name.\n   - ``backup.yml`` replaces ``backup.yml`` and ``drill.yml``.
        Put your object names into the file again, including that of the broker's
        TLS Secret.\n   - ``observer.yml`` replaces ``observe.yml``, ``backup-status.yml``,
        ``placement.yml``, ``port-forward.yml`` and ``report.yml``.\n\n   Then delete
        the earlier files' roles and their bindings, including ``placement-center-api-server``
        in the namespace ``default``. Keep\n   ``placement-center-backup`` if you
        have applied the new ``backup.yml``. The admission policy of ``fence.yml``
        and the roles of the scheduled Jobs\n   stay.\n\n4. Prepare the Kubernetes
        cluster:\n\n   - Turn on your network plugin's enforcement of NetworkPolicies,
        and exclude the members and the broker from any policy that admits all pods.
        To\n     accept an open network instead, set ``pc_network_policy: false``.\n
        \  - On RobustMQ 0.4, the agent needs the image ``docker.io/library/python:3.15.1-slim-trixie``.
        If the nodes cannot pull it, copy it to your\n     registry and set ``pc_agent_image``.
        The nodes must not mount emptyDir volumes with ``noexec``.\n   - A ResourceQuota
        must allow one more small pod, two more NetworkPolicies and, for the broker,
        two more Services. With ``schedule``, it must also\n     allow six more ConfigMaps.\n\n5.
        Edit ``cluster.yml``:\n\n   - Remove ``pc_pause_writes``. In your own plays,
        remove the roles' ``*_pause_writes`` and the module option ``pause_writes``.\n
        \  - If you exclude the members' ports from a service mesh, add the agent's
        port 1229.\n   - A NodePort or LoadBalancer Service loses its listeners without
        TLS. If devices need plaintext, or your load balancer terminates TLS, list
        every\n     listener that you use: ``pc_broker_expose: {listeners: {mqtt:
        {}, mqtts: {}}}``. ``broker`` then warns with ``plaintext_exposed``. If only
        pods\n     need plaintext, write ``mqtt: {internal: true}``.\n   - The broker's
        Kafka and NATS ports get a login. To use them without one, set ``kafka_runtime.sasl.enabled``
        or ``nats_runtime.auth_required`` to\n     false in ``pc_broker_config``.\n
        \  - Volumes get the reclaim policy ``Retain``. To keep their policy, set
        ``pc_storage_reclaim_policy: Delete``.\n   - Every backup gets the broker's
        certificate and key, and a restic backup also the administrator credentials.
        To keep them out, set\n     ``pc_backup_include_secrets: false``.\n   - ``pc_backup_repository``
        now selects restic. To keep taking snapshots, set ``pc_backup_method: snapshot``.
        Otherwise delete the earlier\n     snapshots with ``pc_delete_kept`` when
        you no longer need them, because retention does not.\n   - Without a retention
        rule, new scheduled backups expire, except the last 7 and one for each of
        the last 7 days and 4 weeks. To keep all of them,\n     as an append-only
        repository requires, set ``pc_keep_last: 0``.\n   - Remove ``pc_schedule_image``,
        so that the Jobs run in ``quay.io/operator-framework/ansible-operator:v1.42.3``.
        Keep your own image if the nodes\n     cannot pull that one, or if you use
        ``pc_status_probe`` or ``pc_checks``.\n   - ``report`` checks the backups'
        signatures only if you set ``pc_backup_signing_key_file``.\n\n6. Adapt your
        clients and scripts:\n\n   - Add ``--delete-emptydir-data`` to ``kubectl drain``,
        because the pods of RobustMQ 0.4 get an emptyDir volume.\n   - MQTT clients
        and connectors lose access to the broker's internal topics, including ``$SYS/events``
        and ``$SYS/brokers``. For the broker's\n     statistics, read the metrics
        of ``status`` instead. ``$share`` subscriptions keep working.\n   - Stop matching
        the reason codes ``member_held``, ``pause_exceeded`` and ``pause_required``,
        and the step ``pause`` of ``replace_member``.\n   - A task that calls ``pc_apply``
        without ``stage`` cannot convert a RobustMQ 0.4 cluster. Use ``deploy`` for
        step 8.\n   - Roles read the ``pc_`` variables, including ``pc_kubeconfig``
        and ``pc_context``, where the role's own variable and ``module_defaults``
        set no\n     value. Set the role's own variables in a play that runs a role
        on another cluster or with other settings.\n   - A program that reads a backup's
        ``manifest.json`` must test for the keys ``others``, ``broker``, ``unlisted``
        and ``difference`` instead of\n     comparing ``schema``, which is now always
        6. An optional key that is empty, false or null is left out.\n\n7. Check the
        cluster, and preview its conversion. The warnings ``layout_outdated`` and
        ``policy_untested`` are expected. The diff is\n   long, because it removes
        the pod scripts; the summary at its end has the plan. If the members run different
        images, set ``pc_image``, because the\n   conversion also finishes a canary
        update::\n\n       ansible-playbook robustmq.placement_center.status -e @cluster.yml\n
        \      ansible-playbook robustmq.placement_center.deploy -e @cluster.yml --check
        --diff\n\n   If ``status`` warns with ``undersized``, put the memory limit
        or setting that it prints into ``cluster.yml``, and grow a small volume with\n
        \  ``expand``. If the plan says that the MQTT user ``admin`` loses its publicly
        known password, first give the clients that use the password\n   ``robustmq``
        their own users. The new password will be in the Secret ``NAME-mqtt``.\n\n8.
        Convert the cluster. If the run is interrupted, repeat it. ``rollback`` returns
        the members to their earlier pod template::\n\n       ansible-playbook robustmq.placement_center.deploy
        -e @cluster.yml\n\n9. If you use the managed broker, run ``broker`` at a time
        when **all clients may be disconnected**::\n\n       ansible-playbook robustmq.placement_center.broker
        -e @cluster.yml --check --diff\n       ansible-playbook robustmq.placement_center.broker
        -e @cluster.yml\n\n   If the Service ``broker`` loses a listener without TLS
        (step 5), the result depends on the Service's type:\n\n   - NodePort: the
        other node ports move to the Service ``broker-external`` and keep their numbers.
        Scripts must read them there.\n   - LoadBalancer: the Service keeps its address
        but loses port 1883, so point the pods that use that port at ``broker-internal``.\n\n10.
        If you use ``schedule`` or ``monitoring``, run them again. The scheduled Jobs
        then run this release with its permissions, and you get the new\n    alerts.
        ``pc_schedules`` must be set, and list every schedule that you want to keep::\n\n
        \       ansible-playbook robustmq.placement_center.schedule -e @cluster.yml\n
        \       ansible-playbook robustmq.placement_center.monitoring -e @cluster.yml\n\n
        \   Scheduling ``backup`` or ``drill`` now needs Kubernetes 1.30. On 1.29,
        first remove both from ``pc_schedules``, and use AWX or cron.\n    ``PlacementCenterMonitoringSilent``
        now also fires if the metrics of ``status``, the kubelets or cAdvisor never
        arrive. Provide them, or silence\n    the alert by its label ``source``.\n\n11.
        Take a backup, test it, and follow the remaining warnings of ``status``. Without
        ``admin.yml``, ``drill`` needs ``pc_drill_namespace``: an\n    empty namespace
        in which the account has the drill Role, as the comment in its file of step
        3 says::\n\n        ansible-playbook robustmq.placement_center.backup -e @cluster.yml\n
        \       ansible-playbook robustmq.placement_center.drill -e @cluster.yml\n
        \       ansible-playbook robustmq.placement_center.status -e @cluster.yml\n\nEarlier
        backups stay restorable. If such a restore recreates the StatefulSet, repeat
        steps 7 to 9.\n\n**Upgrade from 0.5.0 or earlier**\n\nYou need not install
        the releases in between. Before step 7, read \"Breaking Changes / Porting
        Guide\" in ``CHANGELOG.rst`` for every release after\nyours, and take those
        steps too.\n\nFor a RobustMQ 0.4 cluster from 0.3.0 or earlier, step 8 restarts
        the broker too. It also turns on the probes ``raft``, ``pc_log_hold``,\n``pc_messages_on_broker``
        and ``pc_member_services``, unless ``cluster.yml`` sets ``pc_probes`` or those
        variables.\n"
      security_fixes:
      - A missing permission no longer turns off the check for an unfinished restore,
        the lock of ``destroy``, the block on evictions, the check of quotas, the
        test of a backup on a server, or the search for other StatefulSets before
        ``drill`` deletes its namespace.
      - The temporary files with a credential plugin's certificate and key are deleted
        right after the login. They remained if the task was killed.
      - broker - a subscription to ``#`` no longer delivers other clients' last wills,
        user names and addresses.
      - rollback, restore - the members keep the current administrator credentials
        when they return to an earlier revision.
      - schedule - the Jobs' ServiceAccounts could patch every PersistentVolume and
        delete every VolumeSnapshotContent. An admission policy now limits them to
        the cluster's namespace and the drill's namespace.
    fragments:
    - backups.yml
    - broker.yml
    - members.yml
    - upgrade.yml
    release_date: '2027-01-06'
  0.8.0:
    changes:
      breaking_changes:
      - Playbooks no longer end a write pause that a killed run of release 0.6.0 or
        earlier has left. Repeat that run with its own release before you upgrade.
      - The playbook ``status`` no longer reads what the pod scripts of release 0.6.0
        report. Run ``deploy`` and ``broker``, which replace them with the agent.
      - The variables ``restore_restored`` and ``replace_member_replaced`` are gone.
        Read ``restore_result`` and ``replace_member_result`` instead.
      bugfixes:
      - A busy broker no longer drops the first message of a new topic because it
        uses the topic too early.
      - A cancelled ``upgrade`` or ``deploy`` could still write its pod template seconds
        later. Every write and every wait of every playbook now checks that ``ansible-playbook``
        is alive and that the run has the Lease. A run that must stop only cleans
        up.
      - A failed expansion of a member's PVC is a warning, and no longer blocks snapshot
        backups, ``broker`` or the repair of another member. Its advice names ``replace_member``,
        and the report shows the driver's error.
      - A leader that returned from a power loss with a shorter raft log than a follower
        could leave the members with different records. It now waits for an election.
      - A member that was missing records answered the broker, so devices lost their
        sessions. The agent now keeps such a member stopped while the others have
        a quorum. ``status`` reports ``filled_by_snapshot``, and ``replace_member``
        repairs the member.
      - A move opens its repository before it stops the broker.
      - A power loss of all nodes took the sessions, subscriptions and topics of up
        to half a minute, and with them acknowledged messages. The members now sync
        their volumes as the broker does. ``deploy`` adds that to a running cluster.
      - A server no longer exits at its start, and fails a first ``deploy``, because
        an outgoing connection has taken its HTTP port.
      - A snapshot backup of nearly 3,000 files no longer fails with ``manifest_too_large``.
      - A subscriber that vanished with an unacknowledged message lost that message
        if another subscriber had just vanished, if it returned after 15 to 21 seconds,
        or if thousands of clients or topics were affected.
      - Check mode no longer reports that no action is needed while an update is unfinished.
      - In check mode, ``restart``, ``drain`` and an unfinished update report a change
        even if the run would first wait for a stable cluster.
      - A node that has not reported its size yet no longer fails a playbook with ``internal``.
      - The plan of a canary lists only the restart that the run makes.
      - broker - a run no longer removes ``pc_labels`` and a cloud's annotations from
        the Service ``NAME-broker-member-101``.
      - A summary no longer suggests a second command because a hint's sentence has
        a word such as "broker".
      - A test server, restic or rclone that crashes is reported with its signal and
        its error, and not as a damaged volume.
      - A thread of the agent that fails now starts again, and ``status`` warns with
        ``duty_failed``.
      - An upgrade no longer repeats its last wait if the StatefulSet controller is
        slow to see the final write.
      - Crashed subscribers now also keep their messages where SELinux or gVisor denies
        the kernel's diagnostics socket.
      - Helper pods wait for a node that an autoscaler is adding, so the first ``deploy``
        works on GKE Autopilot, EKS Auto Mode and Karpenter.
      - On a cluster that prefers IPv6, ``deploy`` fails at once with ``ip_family_unsupported``.
      - One subscription or last will with megabytes of data no longer stops a duty
        of the agent.
      - Roles run their modules on the controller, whatever connection the inventory
        gives the host.
      - The agent and ``status`` read the node records of RobustMQ's main branch,
        so new topics no longer land on its members.
      - The broker no longer replaces sessions because it has read from a lagging
        first member, and no longer delays clients while that member is absent.
      - The broker no longer starts while its consumer offsets could not be checked
        after a power loss.
      - The rollback of a restore starts the broker also if the members need more
        than 15 seconds to start.
      - Two subscriptions such as ``cmd`` of client ``site/a`` and ``a/cmd`` of client
        ``site`` no longer cause endless raft writes.
      - While the raft leader restarted, new connections failed, and MQTT 3.1.1 clients
        lost acknowledged first messages of new topics. The broker's calls now wait
        for the leader.
      - '``deploy``, its roles and ``history`` no longer report ``done`` while a canary
        waits, or while the broker has another image than the members.'
      major_changes:
      - If only the image changes, ``upgrade``, ``deploy``, ``rollback`` and ``broker``
        restart each server inside its pod. Set ``pc_in_place=false`` to replace the
        pods as before. ``restart`` still replaces them.
      - '``upgrade`` and ``rollback`` offer an offline upgrade to an image that keeps
        the data but cannot run beside the current one, such as RobustMQ''s main branch.
        It is rehearsed on a copy, needs ``pc_confirm``, and undoes itself if it fails.'
      minor_changes:
      - A broker that starts quickly no longer keeps its clients waiting for another
        1.2 seconds.
      - A restic backup of VolumeSnapshots starts 5 pods instead of 11. Its result
        then has no ``seconds.fill``.
      - A restore in place starts the broker once instead of twice, while it watches
        the members, so clients return sooner.
      - A summary does not repeat the warnings that Ansible has printed, and does
        not advise a role that the play runs anyway. In a play with the role ``statefulset``,
        the roles ``storage`` and ``config`` print one only if there is a problem.
      - Every restart of the broker has a receipt with its images, its cause and the
        clients' outage. Every receipt names the Kubernetes user. ``history`` lists
        the receipts.
      - New shared subscriptions keep working after the 200th, without a run of ``broker``.
      - The agent's init container takes half as long, which shortens every replacement
        of a member's or the broker's pod.
      - The alert ``PlacementCenterTopicCreationFailed`` and the key ``broker_failed_topics``
        of ``status`` report failed topic creations.
      - The broker loads a renewed certificate by itself, with one restart. It keeps
        the working certificate if the new one is unusable.
      - The default images are Python 3.15.3, restic 0.20.0, rclone 1.76.1 and Pushgateway
        1.11.5. kubernetes.core 7 is supported.
      - The name of a drill's own namespace starts with the cluster's namespace.
      - The playbook ``backup`` with ``pc_list_kept=true`` prints a table, with each
        backup's age, size, image, verification and last drill.
      - The time for which the members have been Ready counts as stable time, before
        an update's first restart and at the end of ``deploy``.
      - With ``pc_update_broker=true``, ``upgrade`` and ``rollback`` continue with
        the broker after the members.
      - '``status`` warns with ``agent_outdated`` about pods that run an earlier release''s
        agent. ``deploy`` and ``broker`` replace that agent with a restart, which
        check mode shows.'
      - backup - backups, also scheduled ones, continue while a canary waits or an
        upgrade is paused, instead of failing with ``revisions_differ``. Such a backup
        restores to the image and the pod template that the copied member ran.
      release_summary: "New connections and new topics now survive the leader's restart,
        and the members keep their records through a power loss. An upgrade to a new\nimage
        restarts each server inside its pod. An offline upgrade reaches an image that
        cannot run beside the current one.\n\n**Upgrade from 0.7.0**\n\nThe members
        restart one at a time, and the broker restarts once. ``cluster.yml`` stands
        for your cluster's variables. It must have all of them,\nbecause ``deploy``
        resets a setting that you omit. The permissions are unchanged.\n\n1. Let running
        operations finish. Finish or roll back any update of the members. Run ``wake``
        if the cluster is hibernated, ``fence`` with\n   ``pc_fence=false`` if a member
        is fenced, and ``pause`` with ``pc_paused=false`` if updates are paused.\n\n2.
        Install this release on every Ansible controller. For AWX, rebuild the execution
        environment::\n\n       ansible-galaxy collection install --force robustmq-placement_center-0.8.0.tar.gz\n\n
        \  If you mirror images, copy the new default images, which the minor changes
        name.\n\n3. In your own plays, replace ``restore_restored`` with ``restore_result``,
        and ``replace_member_replaced`` with ``replace_member_result``.\n\n4. If you
        use ``schedule``, run it again, so that the Jobs run this release.\n\n5. Give
        the members this release's agent. A cluster of one member serves no client
        meanwhile::\n\n       ansible-playbook robustmq.placement_center.deploy -e
        @cluster.yml\n\n6. If the cluster has a managed broker, give it the agent
        too. That disconnects all MQTT clients::\n\n       ansible-playbook robustmq.placement_center.broker
        -e @cluster.yml\n\n7. If you use ``monitoring``, run it again, for the new
        and changed alerts.\n\n8. Run ``status``, which must not warn with ``agent_outdated``.\n\n9.
        Run ``backup``, because a restore of an older backup can bring the earlier
        agent back.\n"
      security_fixes:
      - A client could keep every server from starting with about 70 shared subscriptions
        that have long names. The agent now deletes such groups.
      - A comment or a title in the signing key's file or Secret no longer verifies
        a backup, a restore test or a restore's saved progress. To restore a backup
        that an earlier release signed with such a line, set ``pc_accept_unsigned``.
      - A last will to ``$SYS/events`` could block the broker's start, take another
        client's session offline, or change its subscriptions at the next start. The
        agent now ignores every event that a client has written.
      - Clients now wait while the broker's internal topics, which contain last wills
        and addresses, are not hidden.
      - The hint of ``acl_ineffective`` no longer recommends Deny rules. Any client
        can bypass RobustMQ's access rules, so devices that must not see each other's
        messages need separate clusters.
      - The test of a NetworkPolicy fails if an ``ipBlock`` admits pods to a port
        without authentication.
    fragments:
    - agent-rollout.yml
    - clients.yml
    - clouds.yml
    - everyday.yml
    - killed-runs-and-canary-backups.yml
    - leader-restart.yml
    - members.yml
    - old-programs.yml
    - release.yml
    - starts.yml
    - unattended-broker.yml
    - upgrade.yml
    modules:
    - description: Change to an image that cannot run beside the current one, with
        all servers stopped
      name: pc_offline_upgrade
      namespace: ''
    release_date: '2027-01-10'
