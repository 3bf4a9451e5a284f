#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_report
short_description: Draws receipts and backups on one page that needs no network, and as a picture
version_added: "0.1.0"
author: The robustmq.placement_center developers (@robustmq)
description:
  - Takes receipts of updates, rollbacks and growths out of the ConfigMap C(NAME-receipts) or out of files,
    and writes one HTML page and one SVG picture of the newest for chats and tickets. It changes nothing in
    the cluster.
  - The page shows members by time with each phase of a step, who led which raft group in which term, entries
    behind, write latency and every stop of writes, holds with their reasons, and the forecast beside what
    came. Each picture is there as a table too.
  - Both files stand alone. They ask for nothing, run no script, and follow the reader's choice of light or
    dark.
  - The same receipts and backups make the same files, so a second run changes nothing. Ages of backups are
    told in full hours, and are news when they change.
  - Receipts are read with care, since people can edit them. What is no number is not drawn, and every text is
    shown as the text that it is.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.attributes
requirements:
  - drawsvg >= 2.3
options:
  receipts:
    description:
      - Receipts out of the ConfigMap, each by its operation as C(update-1a2b3c) or by its key.
      - When neither this nor O(files) is given, all that are kept, which are the last ten.
    type: list
    elements: str
    default: []
  files:
    description: Receipts as files, on the host where the task runs; together with O(receipts) twenty at most.
    type: list
    elements: path
    default: []
  backups:
    description:
      - Backups as M(robustmq.placement_center.pc_backup_info) returns them in
        RV(robustmq.placement_center.pc_backup_info#module:backups).
      - When unset, the page says nothing of backups.
    type: list
    elements: dict
  backups_unknown:
    description: Why O(backups) could not be had; said on the page in their place.
    type: str
    default: ""
  dest:
    description:
      - Folder for C(NAMESPACE-NAME.html) and C(NAMESPACE-NAME.svg), on the host where the task runs; made
        where it is missing.
      - When unset or empty, C(robustmq-placement-center/reports) in the user's state directory
        (C($XDG_STATE_HOME), else C(~/.local/state)).
    type: path
"""

EXAMPLES = r"""
- name: Which backups are there?
  robustmq.placement_center.pc_backup_info:
    namespace: robustmq
  register: known

- name: Draw the last ten operations, and what insures against the next
  robustmq.placement_center.pc_report:
    namespace: robustmq
    backups: "{{ known.backups }}"
    dest: /var/tmp/reports
  register: report

- name: Draw one receipt that somebody has sent; no cluster is asked
  robustmq.placement_center.pc_report:
    files: [/var/tmp/20260101T000000.000Z-update-1a2b3c.json]
    dest: /var/tmp/reports
"""

RETURN = r"""
path:
  description: The page; in check mode, its name had it been written.
  type: str
  returned: success
  sample: /var/tmp/reports/robustmq-placement-center.html
picture:
  description: The picture; in check mode, its name had it been written.
  type: str
  returned: success
  sample: /var/tmp/reports/robustmq-placement-center.svg
size:
  description: Bytes of the page.
  type: int
  returned: success
operations:
  description: What is on it, the newest first.
  type: list
  elements: str
  returned: success
  sample: [update-1a2b3c, expand]
summary:
  description: A line for each operation, and whether anything was written.
  type: list
  elements: str
  returned: success
reason:
  description: Stable code of the failure.
  type: str
  returned: failure
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.report.run import write_report

SPEC: dict[str, t.Any] = {
    "receipts": {"type": "list", "elements": "str", "default": []},
    "files": {"type": "list", "elements": "path", "default": []},
    "backups": {"type": "list", "elements": "dict"},
    "backups_unknown": {"type": "str", "default": ""},
    "dest": {"type": "path"},
}


def main() -> None:
    """Entry point."""
    run(write_report, SPEC, read_only=True)


if __name__ == "__main__":
    main()
