# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
major_changes:
  - >-
    schedule - the Jobs need no image of your own. They run in ``quay.io/operator-framework/ansible-operator:v1.42.3``, and get the
    collection from immutable ConfigMaps. ``status`` warns with ``schedule_outdated`` if the Jobs run an older release than you do.
minor_changes:
  - backup - ``pc_rotate_password=true`` changes the restic repository's password to ``RESTIC_NEW_PASSWORD`` in the backup Secret.
  - backup, schedule - the summary of a first backup prints the commands that save the signing key and the repository's Secret.
  - monitoring - the new alert ``PlacementCenterBackupNotStarted`` fires if the Job of a scheduled backup or restore test has no running pod.
breaking_changes:
  - >-
    schedule - without ``pc_keep_last``, ``pc_keep_daily`` and ``pc_keep_weekly``, new scheduled backups now expire. The last 7 stay, and one
    for each of the last 7 days and 4 weeks. Manual backups and those of earlier releases stay too. To keep every backup, as on an
    append-only repository, set ``pc_keep_last=0`` before you run ``schedule`` again.
  - >-
    schedule - the Jobs run the collection with which you run ``schedule``, also in your own ``pc_schedule_image``. To upgrade the Jobs, run
    ``schedule`` again instead of rebuilding the image. The namespace's quota must allow three more ConfigMaps, and six during an upgrade.
  - >-
    monitoring - ``PlacementCenterMonitoringSilent`` now also fires if the metrics of ``status``, of the kubelets or of cAdvisor never
    arrive. Schedule ``status`` and scrape the kubelets, or silence the alert by its label ``source``.
bugfixes:
  - >-
    monitoring - ``PlacementCenterBackupFailed`` no longer needs a scheduled ``status``, and also fires if a scheduled Job fails before the
    playbook can record the failure. Run ``monitoring`` again to get the new rules.
