# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""List pods once with the collection's client, and print the result as JSON.

Run it as a program, so that it has its own environment and can have a pod's files. The arguments are the
action and the connection options as JSON. The action ``evidence`` uses the support bundle's kubeconfig.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import PcError
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube


def list_pod_names(action: str, options: dict[str, t.Any]) -> list[str]:
    """Return the names of the pods in the namespace ``n``."""
    if action == "evidence":
        from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.evidence import oc

        with oc.provide_kubeconfig(options, os.environ) as path:
            command = ["kubectl", f"--kubeconfig={path}", "get", "pods", "-n", "n", "-o", "name"]
            output = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=False).stdout
        return [line.removeprefix("pod/") for line in output.split()]

    kube = Kube(options, request_timeout=30)
    chunks: list[bytes] = []
    if action == "list":
        items = kube.list_objects("Pod", "n").items
    else:
        reply = kube.proxy("n", "p", 1, "/x", sink=chunks.append if action == "stream" else None)
        items = json.loads(reply.body or b"".join(chunks))["items"]
    return [item["metadata"]["name"] for item in items]


if __name__ == "__main__":
    try:
        print(json.dumps({"pods": list_pod_names(sys.argv[1], json.loads(sys.argv[2]))}))
    except PcError as error:
        print(json.dumps({"pods": [], "reason": error.reason, "msg": error.full_message}))
