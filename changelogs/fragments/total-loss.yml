# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
minor_changes:
  - >-
    After a total loss, the first ``restore`` shows the repository's backups and the plan, and prints one command with every decision that
    is needed. The summary lists what did not return.
  - >-
    ``pc_backup_include_secrets`` stores the broker's certificate and the administrator credentials in the restic repository, and
    ``restore`` brings them back. Without them, the plan names the Secrets that will be new.
  - The plan of a restore in another Kubernetes cluster names the connectors and the Service's addresses that return.
  - One Job reads all manifests that ``latest`` needs from a repository.
bugfixes:
  - >-
    ``restore`` no longer takes a clone's backup for ``latest`` if the backups of two Kubernetes clusters overlap in time. It fails with
    ``other_cluster`` and lists them.
  - A backup that generates a signing key also warns about the older backups that exist only in the repository.
