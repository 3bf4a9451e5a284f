# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the kubeconfig context that a run starts with.

Each task reads the kubeconfig again. If a user switched the current context during the run, the next task
would change a different cluster. The playbooks therefore pin the context.
"""

from __future__ import annotations

import typing as t
from collections.abc import Mapping

from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Unreachable
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.login import auth, kubeconfig


def find_current_context(config: t.Any, env: Mapping[str, str]) -> str:
    """Return the name of the kubeconfig's current context.

    The result is empty if no context can be read. It is also empty if the connection does not depend on the
    current context of a file, as with in-cluster credentials.

    :param config: the modules' ``kubeconfig`` option: a path, the file's content, or empty for the default.
    :raises Refused: several kubeconfig files name different current contexts.
    """
    options = {"kubeconfig": config or None}
    location, origin = auth.locate_kubeconfig(options, env)
    is_overridden = any(auth.get_option(options, env, name) for name in ("host", "context"))
    # In a pod, a pinned context would make the modules prefer the kubeconfig to the pod's service account.
    if is_overridden or isinstance(location, Mapping) or auth.may_use_pod_account(options, env):
        return ""
    try:
        return kubeconfig.find_current_context(kubeconfig.read_documents(location, origin))
    except Unreachable:  # the first module reports the error
        return ""
