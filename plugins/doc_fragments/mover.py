# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of the modules that read or fill volumes."""

from __future__ import annotations


class ModuleDocFragment:
    """Documentation shared by ``pc_backup``, ``pc_backup_info`` and ``pc_restore``."""

    DOCUMENTATION = r"""
options:
  repository:
    description:
      - The restic repository, in restic's own words, as C(s3:https://host/bucket/folder) or
        C(rest:https://host/folder); or C(pvc:CLAIM/folder), a folder of a claim in the cluster's namespace.
        It is made where it does not exist.
      - It holds no login, since it stands in a Job. An C(@) of a folder is written C(%40).
    type: str
  secret:
    description:
      - Name of the Secret with what restic needs in its environment, RESTIC_PASSWORD at least, for S3
        AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY too. Without it C(NAME-backup).
    type: str
  ca:
    description:
      - The certificate of the authority that has signed the repository's, where that is a company's own. As
        PEM text, or the file with it on the host where the task runs.
      - restic trusts it in place of those that are in its image.
    type: str
  restic_image:
    description: Image with restic 0.17 or later as its entry point, with a fixed tag or a digest.
    type: str
    default: restic/restic:0.18.1
  signing_key_file:
    description:
      - A file on the host where the task runs, with the key (at least 16 bytes) that signs and proves
        manifests. Of several lines the first signs, and each is accepted.
      - Without it the key is in Secret C(NAME-backup-key), which the first backup makes. Whoever reads
        Secrets there can sign manifests, and it is lost with its namespace, so a file is better.
    type: path
  step_timeout:
    description: How long in seconds one part may stand still before it is given up.
    type: int
    default: 900
  progress_file:
    description: Set by the action plugin. A file on the host that runs the module, to which progress is
      appended.
    type: path
"""
