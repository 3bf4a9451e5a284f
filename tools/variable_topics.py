# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""The parts of the variables page that cannot be read from the roles: its topics, and some of its texts."""

# Heading -> the variables under it, in the order of the page and without their prefix ``pc_``.
TOPICS = {
    "The ten common variables": (
        "namespace name image profile replicas storage_class storage_size config probes on_failure"
    ),
    "Connection and many clusters": "kubeconfig context request_timeout hosts serial own_variables",
    "Storage": (
        "storage_class_managed storage_provisioner storage_parameters storage_require_driver"
        " expand_restart measure"
    ),
    "Server and member pods": (
        "resources log_level env admin_secret config_versioned user grace_period pre_stop"
    ),
    "Scheduling, labels and image pulls": (
        "spread node_selector tolerations priority_class pull_secrets labels annotations"
    ),
    "Network": "member_services network_policy clients http_clients api_server_cidrs cluster_domain",
    "Adoption, protection and deletion": (
        "adopt force protect protect_users log_hold guard_claims confirm destroy_claims"
    ),
    "Health checks and timeouts": (
        "stable_seconds step_timeout wait_patience max_lag min_free_percent measure_timeout content checks"
    ),
    "Upgrade, rollback and restart": (
        "canary order in_place bring_image image_timeout allow_downgrade allow_unknown_version write_probe"
        " mqtt_secret max_write_gap_ms pause_writes guard paused revision unfinished_only"
    ),
    "Broker": "broker_action broker_tls_secret broker_service_type broker_resources broker_config",
    "Members and nodes": "ordinal node cordon gather fence backup_first",
    "Backup": (
        "backup_method snapshot_class backup_verify allow_small keep_last keep_daily keep_weekly"
        " list_kept delete_kept"
        " backup_signing_key_file backup_max_age proof_max_age"
    ),
    "restic repositories and data mover Jobs": (
        "backup_repository backup_secret backup_service_account backup_ca backup_source grade_c"
        " restic_image rclone_image mover_resources"
    ),
    "Restore and restore test": (
        "backup_id confirm_backup restore_rollback restore_again restore_clone accept_unsigned backup_after"
        " restore_storage_class"
        " drill_namespace"
    ),
    "Replacing a member and recovery": "discard discard_messages node_off fill seed_from lost survivor"
    " volumes",
    "Status, monitoring and schedules": (
        "status_probe"
        " status_format must_pass what_if metrics_dest monitoring monitoring_dest runbook_url schedules"
        " monitoring_labels schedule_image time_zone pushgateway_image"
    ),
    "Records, reports and support bundles": (
        "history_format receipt_dest receipts receipt_files report_backups report_dest evidence"
        " evidence_dest evidence_client evidence_tail"
    ),
}

# The default in words, for a variable whose roles have no literal default, or one that only means "unset".
DEFAULT_TEXTS = {
    "pc_admin_secret": "``NAME-admin``",
    "pc_api_server_cidrs": "the discovered addresses",
    "pc_backup_secret": "``NAME-backup``",
    "pc_backup_service_account": "the members' ServiceAccount",
    "pc_backup_id": "``latest`` for ``drill``; unset for ``restore``",
    "pc_clients": "the pods with the label ``app: robustmq`` in the cluster's namespace",
    "pc_mqtt_secret": "the credentials that the broker's pod references",
    "pc_context": "the kubeconfig's current context",
    "pc_grace_period": (
        "``60`` for the profile ``contract`` and ``30`` for the others; ``upgrade`` keeps the current value"
    ),
    "pc_image": "the current image, or ``robustmq/placement-center:0.3.0`` for a new cluster",
    "pc_kubeconfig": "from the environment",
    "pc_min_free_percent": (
        "``0``; for fleet, schedule and status, ``10`` if the account may read node statistics"
    ),
    "pc_probes": (
        "``quick`` for a new ``v0_4`` cluster, otherwise ``tuned``; ``upgrade`` keeps the current probes"
    ),
    "pc_replicas": "the current number, or ``3`` for a new cluster",
    "pc_resources": (
        "requests of 512Mi and 500m, and limits of 1Gi and 1000m; ``upgrade`` keeps the current values"
    ),
    "pc_storage_size": "the current size, or ``20Gi`` for a new cluster",
    "pc_storage_parameters": "gp3 with 3000 IOPS and 125 MiB/s on EBS, and no parameters elsewhere",
    "pc_storage_provisioner": "the provisioner of the existing StorageClass, or else ``ebs.csi.aws.com``",
    "pc_user": "``1000``, or on OpenShift the first ID that the project allows",
}

# One description for a variable that several roles describe differently, or with its default. Without an
# entry here, the page lists each role's description with its playbooks.
MERGED_DESCRIPTIONS = {
    "pc_namespace": "Namespace of the cluster. ``deploy`` creates it if it does not exist.",
    "pc_name": "Name of the cluster's StatefulSet. Other objects are named after it; see :doc:`labels`.",
    "pc_image": (
        "The server image, with a digest or a tag other than ``latest``. Always set it for a new cluster,"
        " because RobustMQ does not publish the default image."
    ),
    "pc_profile": (
        "The generation of the RobustMQ server: ``contract``, ``v0_1`` or ``v0_4``. ``auto`` reads it from"
        " the cluster, or from the image name on a first deployment. See :doc:`profiles`."
    ),
    "pc_replicas": (
        "Number of members. It must be odd. For ``recover``, it is the number that the cluster had before"
        " the failure, and is needed only if no remaining PVC has that number in its annotations."
    ),
    "pc_storage_class": (
        "The StorageClass of the members' PVCs. ``deploy`` creates it unless ``pc_storage_class_managed`` is"
        " false."
    ),
    "pc_storage_size": (
        "Size of each member's PVC. ``expand`` requires it, as the new size. For ``recover``, it is the new"
        " size if the volumes are full."
    ),
    "pc_config": (
        "Settings for the server's TOML configuration, as a dictionary. ``deploy`` applies them on top of"
        " the defaults, and ``upgrade`` on top of the current configuration. An unknown key fails with an"
        " error that names the key."
    ),
    "pc_probes": (
        "The members' Kubernetes probes. Give the name of a preset: ``tcp`` (no liveness probe), or"
        " ``basic``, ``tuned``, ``update`` or ``quick``, which differ in their timings (:doc:`deploy`)."
        " To adjust a preset, give a dictionary with the key ``preset``, and with probe fields under"
        " ``readiness``, ``liveness`` or ``startup``."
    ),
    "pc_on_failure": (
        "What to do if an upgrade or a restore cannot continue. ``hold`` stops and changes nothing more."
        " ``rollback`` returns the members to the previous revision, or undoes the restore."
    ),
    "pc_admin_secret": (
        "The Secret with the administrator credentials (profile ``v0_4``). ``deploy`` creates the default"
        " Secret with random values if it does not exist. If the cluster's configuration has no credentials"
        " yet, setting this variable adds them. Backups do not contain the Secret. See :doc:`admin`."
    ),
    "pc_backup_id": (
        "The exact ID of a backup, or ``latest`` for the newest backup that is finished, verified and signed."
    ),
    "pc_backup_repository": (
        "The restic repository, for example ``s3:https://host/bucket`` or ``pvc:PVC_NAME/folder``. If it is"
        " unset, ``drill`` and ``restore`` use the repository that was recorded with the backup."
    ),
    "pc_backup_signing_key_file": (
        "File with the key that signs and verifies each backup's description (the backup manifest). If it"
        " is unset, the key is in the Secret ``NAME-backup-key``."
    ),
    "pc_backup_secret": "The Secret with ``RESTIC_PASSWORD`` and the repository's access keys.",
    "pc_backup_service_account": "The ServiceAccount of the pods that run restic, for workload identity.",
    "pc_config_versioned": (
        "Keep an immutable copy of each version of the configuration, and mount that copy in the members."
        " Each StatefulSet revision then has its own configuration."
    ),
    "pc_drill_namespace": (
        "An existing namespace for the restore test. The namespace is kept afterwards. If the variable is"
        " unset, each test creates a namespace and deletes it. ``recover`` also uses this namespace, to test"
        " the copy of the volume from which it rebuilds the cluster."
    ),
    "pc_env": (
        "Additional environment variables of the server's container. ``upgrade`` keeps the container's"
        " other environment variables, and overrides those with the same name."
    ),
    "pc_evidence": (
        "Collect a redacted support bundle if the operation fails, or if the members of a deployment do not"
        " become healthy."
    ),
    "pc_evidence_dest": (
        "Directory on the controller for support bundles. It is created if it does not exist. The default"
        " is ``~/.local/state/robustmq-placement-center/evidence``; ``$XDG_STATE_HOME`` replaces"
        " ``~/.local/state`` if it is set."
    ),
    "pc_force": (
        "Take over fields that another field manager, such as Helm, has set. For ``scale`` and ``upgrade``,"
        " this applies to the server configuration."
    ),
    "pc_grace_period": "The members' termination grace period, in seconds.",
    "pc_log_level": (
        "The server's log level: ``trace``, ``debug``, ``info``, ``warn`` or ``error``. If it is unset,"
        " ``deploy`` uses the server's default and ``upgrade`` keeps the current level."
    ),
    "pc_max_lag": "Maximum number of raft log entries by which a healthy member may lag its leader.",
    "pc_min_free_percent": (
        "Minimum free space on every volume, in percent. 0 turns the check off and needs no permission to"
        " read node statistics. 0 suits a first deployment: new volumes are empty, and the kubelet measures"
        " them only after a minute."
    ),
    "pc_mover_resources": (
        "Resource requests and limits of the restic and rclone pods, which read and copy volumes."
    ),
    "pc_rclone_image": "The container image with rclone and a shell, for pods that hash or copy files.",
    "pc_receipt_dest": (
        "Directory on the controller for receipts (operation records), which are written to its"
        " subdirectory ``NAMESPACE/NAME``. The default is"
        " ``~/.local/state/robustmq-placement-center/receipts``; ``$XDG_STATE_HOME`` replaces"
        " ``~/.local/state`` if it is set."
    ),
    "pc_report_dest": (
        "Directory for the report's page and image. It is created if it does not exist. The default is"
        " ``~/.local/state/robustmq-placement-center/reports``; ``$XDG_STATE_HOME`` replaces"
        " ``~/.local/state`` if it is set."
    ),
    "pc_resources": "Resource requests and limits of each member.",
    "pc_snapshot_class": (
        "The VolumeSnapshotClass for backups and for copies of a volume. If it is unset, the"
        " VolumeSnapshotClass of the volume's CSI driver is used."
    ),
    "pc_stable_seconds": (
        "Seconds that the cluster must stay healthy before the next step, such as the next restart, and"
        " before the playbook ends. ``restore`` waits this long before it lets clients connect. ``drill``"
        " applies the time to its test cluster. ``drain`` skips the wait after its last member, unless you"
        " set the variable explicitly."
    ),
    "pc_storage_parameters": "Parameters of the StorageClass.",
    "pc_storage_provisioner": (
        "The provisioner of the StorageClass. The in-tree name ``kubernetes.io/aws-ebs`` is accepted."
    ),
    "pc_user": "The numeric user, group and fsGroup of the members.",
}
