# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
argument_specs:
  main:
    short_description: Create an offline page and an image of past operations and backups
    description:
      - >-
        The role needs the Python package C(drawsvg), and changes nothing in the cluster. If the backups cannot be read, the page
        gives the reason. The result is in the variable C(report_made).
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
        description: >-
          The generation of the RobustMQ server, C(contract), C(v0_1) or C(v0_4). C(auto) reads it from the cluster, or from a
          new cluster's image.
        type: str
        default: auto
      report_signing_key_file:
        description: File with the key that signed the backups. Without it, the report does not check their signatures.
        type: path
      report_receipts:
        description: >-
          The receipts (operation records) to read from the cluster, by operation, for example C(update-1a2b3c). If no receipts
          and no files are given, all receipts are read.
        type: list
        elements: str
        default: []
      report_files:
        description: Paths of receipt files to include.
        type: list
        elements: path
        default: []
      report_backups:
        description: Include the backups in the report.
        type: bool
        default: true
      report_dest:
        description: >-
          Directory for the page and the image. It is created if it does not exist. Empty means C(~/.local/state/robustmq-placement-center/reports)
          (follows C($XDG_STATE_HOME)).
        type: path
        default: ""
