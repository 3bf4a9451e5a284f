---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Rights in docs/permissions that the Roles of an earlier release do not grant, and what happens without each.
# A right is "FILE: SCOPE VERB RESOURCE". "FILE: *" is a new file.

# By release: the file of that release, and the file that describes the same account today.
renamed_files:
  a44cf7e2: {drill: drill-anywhere}

# The code works without these rights.
optional:
  - rights: ["deploy: namespace list cronjobs.batch", "deploy: namespace patch cronjobs.batch"]
    without: destroy leaves the schedules running, as before (definition/schedules.py).
  - rights: ["observe: namespace get configmaps"]
    without: >-
      Health checks do not report a missing ConfigMap (cluster/observe.py), and settings count as unknown (definition/active_config.py).
      replace_member does not check for an unfinished restore (operation/lease.py).
  - rights: ["observe: namespace get networkpolicies.networking.k8s.io"]
    without: status reports the labels that a broker needs as unknown (definition/active_config.py).
  - rights:
      - "backup: namespace list limitranges"
      - "restore: namespace list limitranges"
      - "upgrade: namespace list limitranges"
    without: Temporary pods are created without regard to LimitRanges, as before (module.py).
  - rights:
      - "backup: namespace patch poddisruptionbudgets.policy"
      - "expand: namespace get poddisruptionbudgets.policy"
      - "expand: namespace patch poddisruptionbudgets.policy"
      - "replace_member: namespace get poddisruptionbudgets.policy"
      - "replace_member: namespace patch poddisruptionbudgets.policy"
      - "restore: namespace patch poddisruptionbudgets.policy"
      - "upgrade: namespace get poddisruptionbudgets.policy"
      - "upgrade: namespace patch poddisruptionbudgets.policy"
    without: Evictions are not blocked while a member is down, as before. The run reports that and continues (operation/disruption_budget.py).
  - rights: ["backup: cluster list nodes"]
    without: A cold copy does not check whether a node would take the stopped member again (cluster/observe.py).
  - rights:
      - "backup: namespace create networkpolicies.networking.k8s.io"
      - "backup: namespace patch networkpolicies.networking.k8s.io[placement-center-copies]"
    without: >-
      The server is not started on the copy, because the copy cannot be isolated (copies/verification.py). The backup succeeds and counts, at
      level 1 instead of 2, with the warning not_opened.
  - rights: ["deploy: cluster list storageclasses.storage.k8s.io"]
    without: deploy treats the list of StorageClasses as unknown, and still reads the named one (deploy/apply.py).
  - rights: ["deploy: namespace list networkpolicies.networking.k8s.io"]
    without: deploy does not check whether other NetworkPolicies separate the members (deploy/apply.py).
  - rights: ["deploy: namespace list volumesnapshots.snapshot.storage.k8s.io"]
    without: destroy does not look for VolumeSnapshots that an interrupted replacement has left (destroy/cluster_objects.py).
  - rights:
      - "deploy: namespace create leases.coordination.k8s.io"
      - "deploy: namespace get leases.coordination.k8s.io"
      - "deploy: namespace patch leases.coordination.k8s.io"
    without: >-
      destroy warns that it did not check for another operation (pc_destroy.py). deploy does not allow evictions again after an
      interrupted operation (operation/lease.py).
  - rights: ["deploy: namespace delete pods"]
    without: >-
      Only two cases fail, and release a44cf7e2 left the pods in place in both: correcting a first deployment whose pod never started,
      and destroying the pods of a StatefulSet that was deleted with --cascade=orphan.
  - rights: ["restore: namespace delete pods"]
    without: >-
      Only a restore of several members that are not Ready fails. Kubernetes does not stop such members, so release a44cf7e2 could not
      finish that restore either (restore/model.py).
  - rights: ["restore: namespace list networkpolicies.networking.k8s.io"]
    without: restore reports that other NetworkPolicies may still admit clients (restore/act.py).
  - rights: ["drill-anywhere: cluster list statefulsets.apps"]
    without: Before it deletes its namespace, drill looks for other StatefulSets through the owners of the pods (restore/drill_cleanup.py).
  - rights: ["drill-anywhere: cluster get configmaps"]
    without: The health check of the restored members does not report a missing ConfigMap (cluster/observe.py).
  - rights: ["drill-anywhere: cluster create secrets"]
    without: >-
      drill creates a Secret only for a pod template that names one. A pull Secret that the account may not read is skipped, and release
      a44cf7e2 copied no Secret at all (restore/drill.py).
  - rights:
      - "drill: namespace create pods"
      - "drill: namespace patch pods"
      - "drill: namespace create pods/portforward"
      - "drill: namespace get pods/portforward"
      - "drill-anywhere: cluster create pods"
      - "drill-anywhere: cluster patch pods"
      - "drill-anywhere: cluster create pods/portforward"
      - "drill-anywhere: cluster get pods/portforward"
    without: drill tests only the members, as before, and warns that the broker's messages were not read (restore/drill_rehearsal.py).
  - rights: ["upgrade: namespace create secrets"]
    without: upgrade assumes that a Secret named in the pod template exists (k8s/client.py).
  - rights:
      - "upgrade: namespace get networkpolicies.networking.k8s.io"
      - "upgrade: namespace patch networkpolicies.networking.k8s.io"
    without: If the engine port changes, upgrade warns that deploy must open the new port (definition/active_config.py).
  - rights: ["upgrade: namespace patch persistentvolumeclaims"]
    without: upgrade does not record the new image on the PVCs, and reports that (volumes/data_annotations_act.py).
  - rights:
      - "replace_member: namespace create configmaps"
      - "replace_member: namespace get configmaps"
      - "replace_member: namespace patch configmaps"
    without: The receipt is only written to a file, with the warning receipt_not_stored (operation/receipts_and_events.py).
  - rights:
      - "replace_member: cluster delete volumesnapshotcontents.snapshot.storage.k8s.io"
      - "replace_member: cluster get volumesnapshotcontents.snapshot.storage.k8s.io"
      - "replace_member: cluster list nodes"
      - "replace_member: cluster patch volumesnapshotcontents.snapshot.storage.k8s.io"
      - "replace_member: namespace create jobs.batch"
      - "replace_member: namespace create networkpolicies.networking.k8s.io"
      - "replace_member: namespace create persistentvolumeclaims"
      - "replace_member: namespace create pods"
      - "replace_member: namespace create volumesnapshots.snapshot.storage.k8s.io"
      - "replace_member: namespace delete jobs.batch"
      - "replace_member: namespace delete volumesnapshots.snapshot.storage.k8s.io"
      - "replace_member: namespace get jobs.batch"
      - "replace_member: namespace get networkpolicies.networking.k8s.io"
      - "replace_member: namespace get persistentvolumeclaims"
      - "replace_member: namespace get pods"
      - "replace_member: namespace get pods/log"
      - "replace_member: namespace get volumesnapshots.snapshot.storage.k8s.io"
      - "replace_member: namespace list volumesnapshots.snapshot.storage.k8s.io"
      - "replace_member: namespace patch networkpolicies.networking.k8s.io[placement-center-copies]"
      - "replace_member: namespace watch persistentvolumeclaims"
      - "replace_member: namespace watch volumesnapshots.snapshot.storage.k8s.io"
    without: >-
      These rights clone a healthy member's volume. Without them the member joins with an empty volume, as before (replace/act.py).
      Where an empty member would never get all records, replace_member fails before it changes anything.
  - rights: ["drain: *", "drill: *", "membership: *", "placement: *", "protect: *"]
    without: These files belong to playbooks, modules and options that release a44cf7e2 does not have.
  - rights: ["backup-status: *"]
    without: status shows the last backup and restore test as unknown (status/protection_reader.py).
  - rights: ["schedule: *"]
    without: Only the schedule playbook needs these rights, and no earlier release has that playbook.
  - rights: ["monitoring: *"]
    without: Only the monitoring playbook needs these rights, and no earlier release has that playbook.
  - rights:
      - "monitoring: cluster get namespaces"
      - "monitoring: cluster list prometheusagents.monitoring.coreos.com"
      - "monitoring: cluster list prometheuses.monitoring.coreos.com"
      - "monitoring: cluster list thanosrulers.monitoring.coreos.com"
    without: monitoring writes the same objects, and warns that it cannot check whether Prometheus selects them (monitoring/selection_run.py).
  - rights: ["port-forward: *"]
    without: Members are reached only through the pod proxy, as before. If that is blocked, the error names this right (k8s/http/pod_routes.py).
  - rights: ["broker: *"]
    without: Only a managed broker needs these rights, and no earlier release created one.
  - rights: ["broker: namespace create persistentvolumeclaims"]
    without: Kubernetes creates the PVC for the broker's earlier volume from the volumeClaimTemplate, as before, with a warning (broker/storage/volume.py).
  - rights: ["broker: namespace create pods"]
    without: New settings are not tested on a trial server, with a warning (broker/runtime/trial.py). A failed start is still undone.
  - rights: ["broker: namespace patch pods", "broker: namespace patch pods/resize"]
    without: New resources restart the broker, as before, and the plan names the missing right (broker/runtime/resize.py).
  - rights:
      - "backup: namespace list resourcequotas"
      - "broker: namespace list resourcequotas"
      - "replace_member: namespace list resourcequotas"
      - "upgrade: namespace list resourcequotas"
    without: A pod is stopped without a check of the quotas, as before, with a warning (definition/new_pod_check.py).
  - rights: ["broker: namespace list limitranges", "replace_member: namespace list limitranges"]
    without: If a full quota prevents the dry run of a new pod, that pod is predicted without LimitRange defaults (definition/new_pod_check.py).
  - rights: ["client-probe: *"]
    without: A rolling update runs as before, and warns that MQTT clients are not measured (upgrade/client_gate.py).
  - rights: ["image-trial: *"]
    without: An unknown image is judged by its tag, as before, and one warning names what is unchecked or lost (trial/run.py).
  - rights: ["member-services: *"]
    without: >-
      New and restored clusters use the pods' addresses, as before, with a warning (deploy/member_services_run.py). On a cluster with member
      Services, a stopping member stays in its Service, with a warning (operation/service_removal.py).
  - rights: ["volume-move: *"]
    without: A volume move is not measured. The run warns and assumes a downtime of 60 seconds (upgrade/moves/move_preparation.py).
  - rights: ["restore-lost: *"]
    without: Release a44cf7e2 has these rights in restore.yml, or asks for them in that file's comment.

# Known breaks. Add nothing here: make the code work without the right instead.
required:
  - rights: ["administrator: *"]
    without: >-
      With the profile v0_4, deploy fails before any write for a new cluster or a changed configuration, because the members would otherwise get the
      server's publicly known administrator password. An unchanged cluster of release a44cf7e2 can be deployed again (definition/admin_secret.py).
