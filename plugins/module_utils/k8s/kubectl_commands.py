# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Formats the commands in messages, and adds the flags that make ``kubectl`` reach the right cluster."""

from __future__ import annotations

import json
import os
import re
import shlex
import typing as t
from collections.abc import Iterable, Mapping

from ..base.aliases import ReadOnlyDict
from ..base.errors import PcError
from ..base.redact import Redactor
from .login import auth, kubeconfig

T = t.TypeVar("T")
KUBECTL_VERBS = (
    "annotate|config|cordon|create|delete|describe|exec|get|logs|patch|port-forward|"
    "rollout|scale|taint|uncordon"
)
KUBECTL_COMMAND_PATTERN = re.compile(rf"(?<![\w/-])kubectl(?= (?:{KUBECTL_VERBS}) )")
KUBECONFIG_PLACEHOLDER = "KUBECONFIG_FILE"
FLAG_BY_OPTION = {
    "host": "--server",
    "context": "--context",
    "ca_cert": "--certificate-authority",
    "client_cert": "--client-certificate",
    "client_key": "--client-key",
    "impersonate_user": "--as",
}


def build_kubectl_prefix(options: ReadOnlyDict, env: ReadOnlyDict) -> str:
    """Return ``kubectl`` with the flags that make it connect to the same cluster as the module.

    An inline kubeconfig, such as one decrypted by ansible-vault, has no path for ``--kubeconfig``. The
    command then uses ``--server`` instead.
    """
    config, _origin = auth.locate_kubeconfig(options, env)
    values = {name: auth.get_option(options, env, name) for name in FLAG_BY_OPTION}
    words = ["kubectl"]
    if isinstance(config, Mapping):
        values |= {"host": values["host"] or _find_server_url(config, values["context"]), "context": ""}
    elif config == kubeconfig.CONTENT_PLACEHOLDER or kubeconfig.is_content(str(config)):
        words.append(f"--kubeconfig={KUBECONFIG_PLACEHOLDER}")
    else:
        paths = kubeconfig.split_paths(str(config))  # a shell does not expand ~ after "--kubeconfig="
        if len(paths) > 1:  # the flag takes only one file
            words = ["env", f"KUBECONFIG={os.pathsep.join(paths)}", "kubectl"]
        elif env.get("KUBECONFIG") or paths != kubeconfig.split_paths(kubeconfig.DEFAULT_PATH):
            words += [f"--kubeconfig={path}" for path in paths]

    for name, value in values.items():
        if value:
            words.append(f"{FLAG_BY_OPTION[name]}={Redactor().redact_text(str(value))}")
    groups = auth.get_option(options, env, "impersonate_groups") or []
    words += [
        f"--as-group={group.strip()}" for group in (groups.split(",") if isinstance(groups, str) else groups)
    ]
    if auth.get_boolean_option(options, env, "validate_certs") is False and not values["ca_cert"]:
        words.append("--insecure-skip-tls-verify")
    return shlex.join(words)


def format_secret_patch_command(secret: str, namespace: str, keys: Iterable[str]) -> str:
    """Return a kubectl command that sets these keys of a Secret and leaves its other keys unchanged."""
    patch = {"stringData": dict.fromkeys(keys, "VALUE")}
    return f"kubectl patch secret {secret} -n {namespace} -p '{json.dumps(patch, separators=(',', ':'))}'"


def _find_server_url(config: ReadOnlyDict, context: str | None) -> str:
    """Return the API server URL of a kubeconfig's context, or an empty string if it is not found."""
    try:
        return kubeconfig.select_context([kubeconfig.Document(config)], context or "").cluster.get_text(
            "server"
        )
    except PcError:
        return ""


def add_kubectl_flags(value: T, kubectl_prefix: str) -> T:
    """Return the value with ``kubectl`` replaced by ``kubectl_prefix`` in every command in its strings."""
    updated: t.Any = value
    if isinstance(value, dict):
        updated = {key: add_kubectl_flags(inner, kubectl_prefix) for key, inner in value.items()}
    elif isinstance(value, (list, tuple)):
        updated = [add_kubectl_flags(inner, kubectl_prefix) for inner in value]
    elif isinstance(value, str) and "kubectl" in value:
        updated = KUBECTL_COMMAND_PATTERN.sub(lambda _match: kubectl_prefix, value)
    return t.cast(T, updated)
