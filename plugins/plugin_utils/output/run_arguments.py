# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns a run's connection and ``-e`` variables into arguments that can be printed without a secret."""

from __future__ import annotations

import json
import re
import typing as t
from collections.abc import Iterable, Mapping, Sequence

from ansible_collections.robustmq.placement_center.plugins.module_utils.base.redact import Redactor
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.connection import AUTH_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.kubectl_commands import (
    KUBECONFIG_PLACEHOLDER,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.login import auth, kubeconfig

AWX_JOB_FOLDER = "/runner/"
ENVIRONMENT_LOOKUP = re.compile(r"""\benv['"]""")
PLAIN_VALUE = re.compile(r"[\w.,:/@+%-]*", re.ASCII)
# The values of these variables can contain secrets, so they are never printed.
SENSITIVE_VARIABLES = (
    "pc_env",
    "pc_config",
    "pc_broker_config",
    "pc_broker_users",
    "pc_annotations",
    "pc_storage_parameters",
)
# These variables name a file or a Secret, or are switches, although the redactor takes them for credentials.
REFERENCE_VARIABLES = (
    *("pc_admin_secret", "pc_backup_secret", "pc_broker_tls_secret", "pc_mqtt_secret", "pc_pull_secrets"),
    *("pc_backup_signing_key_file", "pc_backup_include_secrets"),
)
SECRET_CONNECTION_OPTIONS = ("api_key", "password", "proxy_headers")


class ExtraVar(t.NamedTuple):
    """One variable, or one variables file, of the command line."""

    name: str  # "@PATH" for a file
    argument: str = ""  # what follows -e; empty if it cannot be printed or used again

    @property
    def is_file(self) -> bool:
        """Whether this is a variables file."""
        return self.name.startswith("@")


class Connection(t.NamedTuple):
    """How another run gets the same connection to the API server."""

    variables: Mapping[str, str] = {}  # pc_kubeconfig and pc_context
    environment: Mapping[str, str] = {}
    secret_names: Sequence[str] = ()  # the environment variables that the user must set again


def format_extra_var(name: str, value: t.Any) -> str:
    """Return the argument of ``-e`` that sets the variable to exactly this value."""
    if not isinstance(value, str):
        return json.dumps({name: value}, default=str)
    if PLAIN_VALUE.fullmatch(value):
        return f"{name}={value}"
    return json.dumps({name: {"__ansible_unsafe": value} if "{" in value else value})


def build_extra_var(name: str, value: t.Any) -> ExtraVar:
    """Return a variable of the command line, without its value if that is a template or may be secret."""
    argument = format_extra_var(name, value)
    if name == "pc_kubeconfig":
        is_secret = is_inline_kubeconfig(value)
    else:
        is_secret = _has_secret(str(value) if name in REFERENCE_VARIABLES else argument)
    is_template = "{{" in argument or "{%" in argument
    if is_secret or is_template or name in SENSITIVE_VARIABLES or not name.startswith("pc_"):
        return ExtraVar(name)
    return ExtraVar(name, argument)


def is_inline_kubeconfig(value: object) -> bool:
    """Return whether the value is the content of a kubeconfig, and not a list of paths."""
    return bool(value) and (not isinstance(value, str) or kubeconfig.is_content(value))


def describe_environment(options: Mapping[str, t.Any], env: Mapping[str, str]) -> Connection:
    """Return the modules' connection options and the run's environment as environment variables only."""
    values = {f"K8S_AUTH_{name.upper()}": auth.get_option(options, env, name) for name in AUTH_SPEC}
    if not values["K8S_AUTH_KUBECONFIG"]:
        values["KUBECONFIG"] = env.get("KUBECONFIG", "").strip()
    values |= {name: env[name] for name in env if name.startswith("K8S_AUTH_PROXY_HEADERS_")}

    environment, secret_names = {}, []
    for name, value in values.items():
        text = ",".join(map(str, value)) if isinstance(value, list) else str(value)
        if value is None or not text:
            continue
        if name.endswith("KUBECONFIG"):
            environment[name] = KUBECONFIG_PLACEHOLDER if is_inline_kubeconfig(value) else text
        elif name == "K8S_AUTH_HOST":  # without a host, the command would reach the default cluster
            environment[name] = Redactor().redact_text(text)
        elif _is_secret_option(name.removeprefix("K8S_AUTH_").lower(), text):
            secret_names.append(name)
        else:
            environment[name] = text
    return Connection({}, environment, secret_names)


def describe_connection(options: Mapping[str, t.Any], env: Mapping[str, str]) -> Connection:
    """Return the connection, with the kubeconfig and context as variables, which override an inventory."""
    connection = describe_environment(options, env)
    environment = dict(connection.environment)
    # The modules reject these variables together with a host. In a pod, they turn the service account off.
    if "K8S_AUTH_HOST" in environment or auth.may_use_pod_account(options, env):
        return connection
    names = {
        "K8S_AUTH_KUBECONFIG": "pc_kubeconfig",
        "KUBECONFIG": "pc_kubeconfig",
        "K8S_AUTH_CONTEXT": "pc_context",
    }
    variables = {variable: environment.pop(name) for name, variable in names.items() if name in environment}
    return Connection(variables, environment, connection.secret_names)


def is_kubeconfig_stored(unrendered: object, extra_vars: Iterable[ExtraVar]) -> bool:
    """Return whether another run gets this ``pc_kubeconfig`` from the same variables files and inventory."""
    is_typed = any(each.name == "pc_kubeconfig" or not each.argument for each in extra_vars)
    return bool(unrendered) and not is_typed and not ENVIRONMENT_LOOKUP.search(str(unrendered))


def remove_kubeconfig_placeholder(connection: Connection) -> Connection:
    """Return the connection without ``pc_kubeconfig`` if that variable has no printable value."""
    known = {name: value for name, value in connection.variables.items() if value != KUBECONFIG_PLACEHOLDER}
    return connection._replace(variables=known)


def remove_job_files(connection: Connection) -> Connection:
    """Return the connection of an AWX job without the files that are deleted when the job ends."""
    variables = dict(connection.variables)
    if variables.get("pc_kubeconfig", "").startswith(AWX_JOB_FOLDER):
        variables["pc_kubeconfig"] = KUBECONFIG_PLACEHOLDER
    temporary = [name for name, value in connection.environment.items() if value.startswith(AWX_JOB_FOLDER)]
    environment = {name: value for name, value in connection.environment.items() if name not in temporary}
    return Connection(variables, environment, [*connection.secret_names, *temporary])


def _is_secret_option(name: str, text: str) -> bool:
    if name == "proxy":
        return "@" in text
    return name.startswith(SECRET_CONNECTION_OPTIONS) or (name != "context" and _has_secret(text))


def _has_secret(text: str) -> bool:
    return Redactor().redact_text(text) != text
