# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Commands that a person is told to type: by itself ``kubectl`` may reach another cluster."""

from __future__ import annotations

import json
import os
import re
import shlex
import typing as t

from .aliases import ReadOnlyDict

T = t.TypeVar("T")
KUBECTL_VERBS = "annotate|config|cordon|create|delete|describe|exec|patch|rollout|scale|taint|uncordon"
KUBECTL_COMMAND_PATTERN = re.compile(rf"(?<![\w/-])kubectl(?= (?:{KUBECTL_VERBS}) )")
LITERAL = re.compile(r"``([^`]+)``")


def list_literals(text: str) -> list[str]:
    """Return the parts of the text that are in double backticks."""
    return LITERAL.findall(text)


def strip_markup(value: T) -> T:
    """Return the value with the double backticks removed from all its strings."""
    stripped: t.Any = value
    if isinstance(value, dict):
        stripped = {key: strip_markup(inner) for key, inner in value.items()}
    elif isinstance(value, (list, tuple)):
        stripped = [strip_markup(inner) for inner in value]
    elif isinstance(value, str):
        stripped = value.replace("``", "")
    return t.cast(T, stripped)


def build_kubectl_prefix(options: ReadOnlyDict, env: ReadOnlyDict) -> str:
    """The program as it has to be called to reach the cluster that kubernetes.core's options and environment
    mean. A content, as of a file that ansible-vault has encrypted, cannot be named: its server can.
    """

    def said(name: str) -> t.Any:
        return options.get(name) or env.get(f"K8S_AUTH_{name.upper()}")

    config, context, host = said("kubeconfig"), said("context"), said("host")
    words = ["kubectl"]
    if isinstance(config, t.Mapping):
        host, context = host or _find_server_url(config, context), ""
    elif config:
        own = env.get("KUBECONFIG") or "~/.kube/config"
        config = os.path.expanduser(config)  # behind ``=`` no shell does it
        if os.path.realpath(config) != os.path.realpath(os.path.expanduser(own)):
            words.append(f"--kubeconfig={config}")
    if host:
        words.append(f"--server={host}")
    if context:
        words.append(f"--context={context}")
    return shlex.join(words)


def format_secret_patch_command(secret: str, namespace: str, keys: t.Iterable[str]) -> str:
    """The command by which a person gives a Secret other values; all else in it stays."""
    patch = {"stringData": dict.fromkeys(keys, "VALUE")}
    return f"kubectl patch secret {secret} -n {namespace} -p '{json.dumps(patch, separators=(',', ':'))}'"


def _find_server_url(config: ReadOnlyDict, context: str | None) -> str:
    """Of a kubeconfig's context; empty where it is none."""
    try:
        wanted = context or config["current-context"]
        chosen = next(each["context"] for each in config["contexts"] if each["name"] == wanted)
        found = next(each["cluster"] for each in config["clusters"] if each["name"] == chosen["cluster"])
        return str(found["server"])
    except (KeyError, TypeError, StopIteration):
        return ""


def add_kubectl_flags(value: T, program: str) -> T:
    """A result whose commands reach the cluster that it speaks of. :param program: as it has to be called."""
    found: t.Any = value
    if isinstance(value, dict):
        found = {key: add_kubectl_flags(inner, program) for key, inner in value.items()}
    elif isinstance(value, (list, tuple)):
        found = [add_kubectl_flags(inner, program) for inner in value]
    elif isinstance(value, str) and "kubectl" in value:
        found = KUBECTL_COMMAND_PATTERN.sub(lambda _found: program, value)
    return t.cast(T, found)
