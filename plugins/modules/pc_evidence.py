#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_evidence
short_description: Collect a redacted support bundle for a placement-center cluster
version_added: "0.1.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Collects the cluster's objects, the events in its namespace, each member's current and previous container
    logs, each member's health, the revision history, and the receipts (operation records). Changes nothing in
    the cluster.
  - Runs C(oc) or C(kubectl) through the Python package openshift-client. Checks health in the same way as
    M(robustmq.placement_center.pc_health).
  - Items that cannot be collected are listed in RV(failed_items) and do not affect the other items. The
    archive is written even if every request fails.
  - Never reads Secrets. Replaces bearer tokens, C(Authorization) headers, private keys and passwords in URLs
    with C(<redacted>). Does the same for the values of environment variables, settings and annotations whose
    names suggest a secret. The values of such variables and settings are also redacted wherever else they
    appear.
  - Redaction relies on names and patterns, so review an archive before you share it.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.attributes
attributes:
  idempotent:
    support: none
    details: Every run writes a new archive.
requirements:
  - openshift-client >= 2.0
  - C(oc) or C(kubectl)
options:
  dest:
    description:
      - Directory for the archive, on the host where the task runs. It is created if it does not exist.
      - If unset or empty, the directory is C(robustmq-placement-center/evidence) in the user's state
        directory (C($XDG_STATE_HOME), or else C(~/.local/state)).
    type: path
  client:
    description: Path or name of the C(oc) or C(kubectl) binary. If unset, the module uses C(oc) if it is on
      the C(PATH), and otherwise C(kubectl).
    type: str
  tail:
    description: Number of lines to collect from the end of each log.
    type: int
    default: 5000
  item_timeout:
    description: Timeout for collecting one item, such as a log, in seconds.
    type: int
    default: 30
notes:
  - The module passes the connection settings to C(oc) or C(kubectl) in a temporary file that only the current
    user can read. It cannot pass O(no_proxy) and O(proxy_headers) this way, and rejects them. Use the
    environment variable E(NO_PROXY), and put the proxy's credentials into its URL.
"""

EXAMPLES = r"""
- name: Collect a support bundle if the health check fails
  block:
    - name: Check the cluster's health
      robustmq.placement_center.pc_health:
        namespace: robustmq
        must_pass: true
  rescue:
    - name: Collect the support bundle
      robustmq.placement_center.pc_evidence:
        namespace: robustmq
        dest: /var/tmp/evidence
      register: evidence

    - name: Fail with the path of the support bundle
      ansible.builtin.fail:
        msg: "{{ ansible_failed_result.msg }}; evidence is in {{ evidence.path }}"
"""

RETURN = r"""
path:
  description: Path of the archive. In check mode, the path that the archive would have.
  type: str
  returned: success
  sample: /var/tmp/evidence/robustmq-placement-center-20260101T000000Z.tar.gz
size:
  description: Size of the archive in bytes, or V(0) in check mode.
  type: int
  returned: success
entries:
  description: Paths of the files in the archive, relative to its top-level directory, which is named after
    the archive.
  type: list
  elements: str
  returned: success
  sample: [health.json, history.json, logs/placement-center-0/placement-center.log, manifest.json,
    objects/pods.json]
failed_items:
  description: Items that could not be collected, each with the reason.
  type: list
  elements: dict
  returned: success
  sample: [{"item": "objects/leases.json", "reason": "..."}]
notes:
  description: Notes on information that this kind of server does not provide, and that is therefore missing
    from the archive.
  type: list
  elements: str
  returned: success
summary:
  description: One-line summary of what was collected.
  type: str
  returned: success
reason:
  description: Stable reason code that identifies why the task failed.
  type: str
  returned: failure
"""

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.evidence.run import (
    collect_support_bundle,
)

SPEC: dict[str, t.Any] = {
    "dest": {"type": "path"},
    "client": {"type": "str"},
    "tail": {"type": "int", "default": 5000},
    "item_timeout": {"type": "int", "default": 30},
}


def main() -> None:
    """Entry point."""
    run(collect_support_bundle, SPEC, read_only=True)


if __name__ == "__main__":
    main()
