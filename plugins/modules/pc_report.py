#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_report
short_description: Render operation records and backups as an offline HTML page and an SVG image
version_added: "0.1.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Reads receipts (operation records) of updates, rollbacks and volume expansions from the ConfigMap
    C(NAME-receipts) or from files. Writes one HTML page, and one SVG image of the newest operation for use in
    chats and tickets. Changes nothing in the cluster.
  - The page shows a timeline of each member's phases, the leader and term of each raft group, replication
    lag, write latency, write interruptions, the reasons for delays and stops, and forecast against measured
    values. Each chart is also available as a table.
  - Both files are self-contained. They load no resources, run no scripts, and follow the reader's light or
    dark theme.
  - The same receipts and backups produce the same files, so a second run changes nothing. Backup ages are
    shown in whole hours, so the files do change when an age reaches the next hour.
  - Receipts can be edited, so the module treats them as untrusted input. It does not plot values that are not
    numbers, and it escapes all text.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.attributes
requirements:
  - drawsvg >= 2.3
options:
  receipts:
    description:
      - Receipts to read from the ConfigMap. Identify each by its operation, such as C(update-1a2b3c), or by
        its key in the ConfigMap.
      - If neither this option nor O(files) is set, the module uses all stored receipts, which are the last
        ten.
    type: list
    elements: str
    default: []
  files:
    description: Paths of receipt files, on the host where the task runs. This option and O(receipts) together
      may list at most twenty receipts.
    type: list
    elements: path
    default: []
  backups:
    description:
      - Backups to show, as M(robustmq.placement_center.pc_backup_info) returns them in
        RV(robustmq.placement_center.pc_backup_info#module:backups).
      - If unset, the page does not mention backups.
    type: list
    elements: dict
  backups_unknown:
    description: Explanation of why the backups could not be listed. The page shows this text instead of
      O(backups).
    type: str
    default: ""
  dest:
    description:
      - Directory for C(NAMESPACE-NAME.html) and C(NAMESPACE-NAME.svg), on the host where the task runs. It is
        created if it does not exist.
      - If unset or empty, the directory is C(robustmq-placement-center/reports) in the user's state directory
        (C($XDG_STATE_HOME), or else C(~/.local/state)).
    type: path
"""

EXAMPLES = r"""
- name: List the backups
  robustmq.placement_center.pc_backup_info:
    namespace: robustmq
  register: known

- name: Report on the last ten operations and the backups
  robustmq.placement_center.pc_report:
    namespace: robustmq
    backups: "{{ known.backups }}"
    dest: /var/tmp/reports
  register: report

- name: Report on one receipt file without contacting a cluster
  robustmq.placement_center.pc_report:
    files: [/var/tmp/20260101T000000.000Z-update-1a2b3c.json]
    dest: /var/tmp/reports
"""

RETURN = r"""
path:
  description: Path of the HTML page. In check mode, the path that the page would have.
  type: str
  returned: success
  sample: /var/tmp/reports/robustmq-placement-center.html
picture:
  description: Path of the SVG image. In check mode, the path that the image would have.
  type: str
  returned: success
  sample: /var/tmp/reports/robustmq-placement-center.svg
size:
  description: Size of the HTML page in bytes.
  type: int
  returned: success
operations:
  description: The operations in the report, newest first.
  type: list
  elements: str
  returned: success
  sample: [update-1a2b3c, expand]
summary:
  description: One line for each operation, and whether any file was written.
  type: list
  elements: str
  returned: success
reason:
  description: Stable reason code that identifies why the task failed.
  type: str
  returned: failure
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.report.run import (
    write_report,
)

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
