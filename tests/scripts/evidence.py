# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Save diagnostics in tests/output after a failed run: each member's objects, events, logs and health."""

import json
import sys
from pathlib import Path

from tests.integration.support.cluster import Cluster, kubectl

OUTPUT = Path(__file__).resolve().parent.parent / "output"


def main() -> int:
    """Write the node descriptions, and a folder of diagnostics for each namespace that has a StatefulSet."""
    (OUTPUT / "nodes.txt").write_text(kubectl("describe", "nodes", check=False))
    statefulsets = json.loads(
        kubectl("get", "statefulsets", "-A", "-o", "json", check=False) or '{"items": []}'
    )["items"]
    for namespace in sorted({statefulset["metadata"]["namespace"] for statefulset in statefulsets}):
        Cluster(namespace).save_diagnostics(OUTPUT / namespace)
    return 0


if __name__ == "__main__":
    sys.exit(main())
