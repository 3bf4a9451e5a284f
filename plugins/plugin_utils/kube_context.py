# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the kubeconfig context that a run starts with.

Each task reads the kubeconfig again. If a user switched the current context during the run, the next task
would change a different cluster. The playbooks therefore pin the context.
"""

from __future__ import annotations

import os
import typing as t

import yaml
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Refused

CONTEXT_OVERRIDES = (
    "K8S_AUTH_HOST",
    "K8S_AUTH_CONTEXT",
)  # these override the current context and cannot change


def find_current_context(config: t.Any, env: t.Mapping[str, str]) -> str:
    """Return the current context, or an empty string if none applies or none can be read.

    :param config: the modules' kubeconfig option: a path, the content, or empty for the default.
    :raises Refused: several kubeconfig files name different current contexts.
    """
    named = config or env.get("K8S_AUTH_KUBECONFIG")
    in_cluster = not named and "KUBERNETES_SERVICE_HOST" in env  # the pod's own account
    if in_cluster or isinstance(named, t.Mapping) or any(env.get(name) for name in CONTEXT_OVERRIDES):
        return ""

    paths = str(named or env.get("KUBECONFIG") or "~/.kube/config").split(os.pathsep)
    context_by_path = {path: _read_file_context(path) for path in paths if path}
    found = list(dict.fromkeys(filter(None, context_by_path.values())))
    if len(found) > 1:
        listing = ", ".join(f"{context} ({path})" for path, context in context_by_path.items() if context)
        text = f"The kubeconfig files have different current contexts: {listing}."
        hint = "Ansible uses the last file, and ``kubectl`` uses the first. Choose a context, for example"
        raise Refused("bad_input", text, f"{hint} ``pc_context={found[0]}``.")
    return next(iter(found), "")


def _read_file_context(path: str) -> str:
    """Return the current context of one file, or an empty string. The modules report an invalid file."""
    try:
        with open(os.path.expanduser(path), encoding="utf-8") as file:
            found = yaml.load(file, getattr(yaml, "CSafeLoader", yaml.SafeLoader))
    except (OSError, ValueError, yaml.YAMLError):
        return ""
    return str(found.get("current-context") or "") if isinstance(found, dict) else ""
