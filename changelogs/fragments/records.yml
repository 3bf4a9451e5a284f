---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
breaking_changes:
  - >-
    backup - Every new backup manifest has schema 6. Earlier backups stay restorable. Release 0.6.0 cannot read the new backups: it never deletes them, but its
    ``restore``, ``drill`` and ``status`` use only older ones. Upgrade every controller, and run ``schedule`` again with an image that has this release.
  - >-
    backup - A program that reads ``manifest.json`` must test for the keys ``others``, ``broker``, ``unlisted`` and ``difference`` instead of comparing
    ``schema``. An optional key that is empty, false or null is now left out.
minor_changes:
  - >-
    drill, restore - ``pc_backup_id=latest`` fails with ``manifest_unknown_schema`` if a newer release has signed the newest backup. Before, an older backup was
    used.
  - >-
    restore - The error for a damaged manifest, restore journal or progress annotation names the damaged key.
