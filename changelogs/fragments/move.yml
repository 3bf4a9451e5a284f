# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
breaking_changes:
  - >-
    Roles read the ``pc_`` variables, including ``pc_kubeconfig`` and ``pc_context``, where the role's own variable or your ``module_defaults`` set no value.
    If a play runs a role on another cluster or with other settings than its ``pc_`` variables describe, set the role's own variables there.
minor_changes:
  - The manual has a complete ``site.yml``, on the page "Use the roles in your own play".
  - >-
    hibernate - ``pc_move=true`` prepares a move to another Kubernetes cluster. It stops the broker before the last backup, and no playbook starts that broker
    again until ``wake`` is confirmed.
  - >-
    restore - brings back the StorageClass that ``deploy`` created, the name of the broker's TLS Secret, and hard spread constraints that the nodes can satisfy.
  - backup - after a restore of the newest backup, or after a move, retention covers the earlier backups too.
  - restore, drill - if the repository has only other clusters' backups, the error names those clusters.
  - destroy - ``pc_purge=true`` also deletes the volumes, the schedules, the alerts and the Secrets. Without it, the summary names every Secret that stays.
bugfixes:
  - storage, config - the summary no longer advises connecting brokers before any member exists.
  - restore, drill - a Longhorn backup (``bak://``) no longer counts as lost when the nodes of its volumes are gone.
  - deploy - rejects minikube's default StorageClass for a new cluster on several nodes, where a member that moves would not find its data.
  - deploy, backup - the hints for a folder that minikube's provisioner does not delete name the commands that remove it.
  - deploy - no longer takes IBM's file storage as the default StorageClass, and no longer rejects a block volume because of its StorageClass's name.
  - The check that a member's new pod can be scheduled applies ``matchFields``.
  - status - fails with ``clients_not_measured`` if ``pc_status_probe=true`` can send no test message. It only warned.
  - rollback - the summary says to undo the change in your variables too.
  - broker - the summary reports a new superuser password and a restart.
