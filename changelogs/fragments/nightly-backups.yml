# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
minor_changes:
  - backup - ``pc_rotate_password=true`` changes the restic repository's password to ``RESTIC_NEW_PASSWORD`` in the backup Secret.
  - backup - the summary of a first backup prints the commands that save the signing key and the repository's Secret.
