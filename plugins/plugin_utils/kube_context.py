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
    """Return the name of the kubeconfig's current context.

    The result is empty if no context can be read. It is also empty if the connection does not depend on the
    current context of a file, as with in-cluster credentials.

    :param config: the modules' ``kubeconfig`` option: a path, the file's content, or empty for the default.
    :raises Refused: several kubeconfig files name different current contexts.
    """
    named = config or env.get("K8S_AUTH_KUBECONFIG")
    in_cluster = not named and "KUBERNETES_SERVICE_HOST" in env  # the pod's own account
    if in_cluster or isinstance(named, t.Mapping) or any(env.get(name) for name in CONTEXT_OVERRIDES):
        return ""

    paths = str(named or env.get("KUBECONFIG") or "~/.kube/config").split(os.pathsep)
    context_by_path = {path: _read_current_context_from_file(path) for path in paths if path}
    found = list(dict.fromkeys(filter(None, context_by_path.values())))
    if len(found) > 1:
        listing = ", ".join(f"{context} ({path})" for path, context in context_by_path.items() if context)
        text = f"The kubeconfig files have different current contexts: {listing}."
        hint = (
            "Ansible would take the context from the last kubeconfig file, but ``kubectl`` takes it from"
            " the first. Choose a context explicitly, for example with"
        )
        raise Refused("bad_input", text, f"{hint} ``pc_context={found[0]}``.")
    return next(iter(found), "")


def _read_current_context_from_file(path: str) -> str:
    """Return the current context of one kubeconfig file, or an empty string if it has none.

    An unreadable or invalid file also gives an empty string. The modules report that error later.
    """
    try:
        with open(os.path.expanduser(path), encoding="utf-8") as file:
            found = yaml.load(file, getattr(yaml, "CSafeLoader", yaml.SafeLoader))
    except (OSError, ValueError, yaml.YAMLError):
        return ""
    return str(found.get("current-context") or "") if isinstance(found, dict) else ""
