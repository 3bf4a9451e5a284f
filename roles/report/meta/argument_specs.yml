---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Receipts and backups on one page that needs no network, and as a picture
    description:
      - Changes nothing in the cluster. Where backups cannot be read the page says why. The result is in the variable report_made, and in the
        job's statistics (an artifact in AWX) as placement_center_report.
    options:
      report_namespace:
        description: Namespace of the cluster.
        type: str
        default: robustmq
      report_name:
        description: Name of the StatefulSet.
        type: str
        default: placement-center
      report_profile:
        description: Generation of the server. With C(auto), the cluster decides, or the image for a first deployment.
        type: str
        default: auto
      report_receipts:
        description: Receipts that the cluster keeps, each by its operation (C(update-1a2b3c)); with none, and no files, all of them.
        type: list
        elements: str
        default: []
      report_files:
        description: Receipts as files.
        type: list
        elements: path
        default: []
      report_backups:
        description: Tell of backups too.
        type: bool
        default: true
      report_signing_key_file:
        description: The file with the key that backups were signed with, where that is not in Secret C(NAME-backup-key).
        type: path
      report_dest:
        description: >-
          Folder for page and picture, made where it is missing; empty is C(~/.local/state/robustmq-placement-center/reports)
          (C($XDG_STATE_HOME)).
        type: path
        default: ""
