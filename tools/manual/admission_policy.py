# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Generate the admission policy for accounts that run the playbooks, from the code of the Jobs' policy."""

from __future__ import annotations

import importlib

from tools.environment import COLLECTION, ROOT
from tools.manual.roles import HEADER
from tools.options.yaml_text import format_yaml

FILE = ROOT / "docs/permissions/fence.yml"
NAME = "placement-center-fence"
EXPLANATION = """\
#
# An admission policy that limits the listed accounts' writes to the listed namespaces.
# Without it, the cluster-wide permissions in the other files cover every team's volumes and snapshots.
# Edit two lists in your copy: "accounts" has your accounts, and "allowed" has the cluster's namespace and the
# drill's namespace. Then apply the copy as a cluster administrator.
# The playbook schedule creates such a policy for its own accounts. `make reference` generates this file.
---
"""


def render_file() -> str:
    """Return the content of the file, with an example account and example namespaces."""
    admission = importlib.import_module(
        f"ansible_collections.{COLLECTION}.plugins.module_utils.operations.schedule.admission"
    )
    specs = admission.build_operator_specs(
        NAME, ["system:serviceaccount:robustmq:operator"], ["robustmq", "robustmq-drill"]
    )
    items = [
        {"apiVersion": admission.API_VERSION, "kind": kind, "metadata": {"name": NAME}, "spec": spec}
        for kind, spec in specs.items()
    ]
    return HEADER + EXPLANATION + format_yaml({"apiVersion": "v1", "kind": "List", "items": items})
