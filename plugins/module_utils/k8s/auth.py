# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read and diagnose connection settings from kubernetes.core's options, environment and kubeconfig.

Simple settings are read here, because importing the Kubernetes client takes as long as a complete observation
of a cluster. Everything else (credential plugins, proxies, impersonation, in-cluster configuration, a broken
file) is passed to kubernetes.core unchanged.
"""

from __future__ import annotations

import base64
import difflib
import json
import os
import shutil
import sys
import typing as t

from ..aliases import ReadOnlyDict
from ..redact import Redactor

# Each option that is read here -> its alias in kubernetes.core. Environment variables may use either name.
AUTH_OPTION_ALIASES = {
    "kubeconfig": "kubeconfig",
    "context": "context",
    "host": "host",
    "api_key": "api_key",
    "validate_certs": "verify_ssl",
    "ca_cert": "ssl_ca_cert",
    "client_cert": "cert_file",
    "client_key": "key_file",
}
SUPPORTED_CLUSTER_KEYS = {
    "server",
    "certificate-authority",
    "certificate-authority-data",
    "insecure-skip-tls-verify",
    "tls-server-name",
    "extensions",
}
SUPPORTED_USER_KEYS = {
    "client-certificate",
    "client-certificate-data",
    "client-key",
    "client-key-data",
    "token",
    "tokenFile",
    "extensions",
}


# Keys that only look secret: client-key is a path, and auth-provider also contains public values.
_NON_SECRET_KEYS = ("client-key", "auth-provider")


class ConnectionSettings(t.NamedTuple):
    """The API server URL, TLS settings and credentials for connecting without the ``kubernetes`` library."""

    host: str
    token: str | None = None
    verify: bool = True
    tls_server_name: str | None = None
    ca: str | bytes | None = None  # ca, cert and key are each a path (str) or PEM content (bytes)
    cert: str | bytes | None = None
    key: str | bytes | None = None
    is_auto_renewed: bool = False  # the token comes from a file that is refreshed before the token expires


class _UnsupportedSettings(Exception):
    """Raised for connection settings that only kubernetes.core can interpret."""


def read_basic_connection_settings(options: ReadOnlyDict, env: ReadOnlyDict) -> ConnectionSettings | None:
    """Return the host, TLS settings and credentials from the options, the environment or the kubeconfig.

    Return None if the settings are invalid or use a feature that only kubernetes.core supports. The caller
    then connects through kubernetes.core.
    """
    try:
        return _build_connection_settings(_merge_options_with_env(options, env), env)
    except Exception:
        return None


def find_option_overridden_by_env(options: ReadOnlyDict, env: ReadOnlyDict) -> tuple[str, str] | None:
    """Return the name and printable value of an option that ``K8S_AUTH_HOST`` would override, or None.

    kubernetes.core reads every unset option from the environment, and a host takes precedence over any
    kubeconfig. A playbook that loops over several clusters would then send every request to
    ``K8S_AUTH_HOST``.
    """
    host = env.get("K8S_AUTH_HOST")
    option = next((name for name in ("context", "kubeconfig") if options.get(name)), None)
    if not host or options.get("host") or option is None:
        return None
    value = options[option] if isinstance(options[option], str) else "(inline kubeconfig)"
    return option, value


def format_rejected_token_hint(options: ReadOnlyDict, env: ReadOnlyDict) -> str:
    """Return the hint for a rejected ``api_key`` token, or an empty string if ``api_key`` is not set."""
    token, source = _get_option_with_source(options, env, "api_key")
    return f"Provide a valid token in {source}. In AWX, update the job's credential." if token else ""


def find_kubeconfig_secrets(kubeconfig: object) -> set[str]:
    """Return the secret values in an inline kubeconfig, so that Ansible can mask them in its output."""
    text = json.dumps(kubeconfig, default=str)
    for name in _NON_SECRET_KEYS:
        text = text.replace(f'"{name}":', '"open":')
    redactor = Redactor()
    redactor.redact_object(json.loads(text), has_user_keys=True)
    return redactor.secret_values


def _merge_options_with_env(options: ReadOnlyDict, env: ReadOnlyDict) -> dict[str, t.Any]:
    """Return the options that are set, using ``K8S_AUTH_*`` variables for those that are not."""
    supported_variables = {
        f"K8S_AUTH_{name.upper()}" for pair in AUTH_OPTION_ALIASES.items() for name in pair
    }
    has_other_option = any(
        value is not None and name not in AUTH_OPTION_ALIASES for name, value in options.items()
    )
    has_other_variable = any(name.startswith("K8S_AUTH_") and name not in supported_variables for name in env)
    # macOS stores proxies in its system settings, not in the environment.
    may_use_proxy = sys.platform == "darwin" or any(name.lower().endswith("_proxy") for name in env)
    if has_other_option or has_other_variable or may_use_proxy:
        raise _UnsupportedSettings

    merged = {}
    for name, alias in AUTH_OPTION_ALIASES.items():
        value = options.get(name)
        if value is None:
            value = env.get(f"K8S_AUTH_{name.upper()}") or env.get(f"K8S_AUTH_{alias.upper()}")
            if value and name == "validate_certs":
                value = value.lower() not in ("0", "false", "no")
        if value == "":
            raise _UnsupportedSettings
        if value is not None:
            merged[name] = value
    return merged


def _build_connection_settings(options: ReadOnlyDict, env: ReadOnlyDict) -> ConnectionSettings:
    option_by_field = {
        "ca": "ca_cert",
        "cert": "client_cert",
        "key": "client_key",
        "verify": "validate_certs",
        "token": "api_key",
        "host": "host",
    }
    overrides = {field: options[name] for field, name in option_by_field.items() if name in options}
    if "host" in overrides:
        overrides["host"] = overrides["host"].rstrip("/")
    if "host" in overrides and ("token" in overrides or ("cert" in overrides and "key" in overrides)):
        return ConnectionSettings(**overrides)
    if "kubeconfig" not in options and "context" not in options and "KUBERNETES_SERVICE_HOST" in env:
        raise _UnsupportedSettings
    config = options.get("kubeconfig", env.get("KUBECONFIG", "~/.kube/config"))
    folder = ""
    if isinstance(config, str):
        path = os.path.expanduser(config)
        folder = os.path.abspath(os.path.dirname(path))
        import yaml  # imported late: a connection with host and api_key does not need PyYAML

        with open(path, encoding="utf-8") as file:  # fails for a list of paths, which kubernetes.core handles
            config = yaml.load(file, getattr(yaml, "CSafeLoader", yaml.SafeLoader))
    settings = _read_settings_from_kubeconfig(config, options.get("context"), folder)
    if settings.token and overrides:
        raise _UnsupportedSettings  # precedence differs between versions of the Kubernetes client
    return settings._replace(**overrides)


def _read_settings_from_kubeconfig(
    config: ReadOnlyDict, context: str | None, folder: str
) -> ConnectionSettings:
    def get_kubeconfig_entry(kind: str, name: str) -> dict[str, t.Any]:
        (match,) = (entry[kind] for entry in config[f"{kind}s"] if entry["name"] == name)
        return match

    def resolve_pem(entry: ReadOnlyDict, key: str) -> str | bytes | None:
        if key not in entry and f"{key}-data" not in entry:
            return None
        data, path = (
            base64.standard_b64decode(entry.get(f"{key}-data", "")),
            os.path.normpath(os.path.join(folder, entry.get(key, ""))),
        )
        if not data and not os.path.isfile(path):
            raise _UnsupportedSettings
        return data or path

    context_entry = get_kubeconfig_entry("context", config["current-context"] if context is None else context)
    cluster, user = (
        get_kubeconfig_entry("cluster", context_entry["cluster"]),
        get_kubeconfig_entry("user", context_entry["user"]) if context_entry.get("user") else {},
    )
    unsupported_keys = [
        key
        for entry, supported_keys in ((cluster, SUPPORTED_CLUSTER_KEYS), (user, SUPPORTED_USER_KEYS))
        for key, value in entry.items()
        if key not in supported_keys or value in (None, "")
    ]
    insecure, token = cluster.get("insecure-skip-tls-verify", False), user.get("token")
    if unsupported_keys or not isinstance(insecure, bool):
        raise _UnsupportedSettings
    is_auto_renewed = token is None and "tokenFile" in user
    if is_auto_renewed:
        with open(os.path.join(folder, user["tokenFile"]), encoding="utf-8") as file:
            token = file.read().strip()
    settings = ConnectionSettings(
        cluster["server"].rstrip("/"),
        token,
        not insecure,
        cluster.get("tls-server-name"),
        is_auto_renewed=is_auto_renewed,
    )
    if not settings.host.startswith("https"):
        return settings
    return settings._replace(
        ca=resolve_pem(cluster, "certificate-authority"),
        cert=resolve_pem(user, "client-certificate"),
        key=resolve_pem(user, "client-key"),
    )


# Diagnosis of connection settings
PEM_KEYS_BY_SECTION = {"cluster": ("certificate-authority",), "user": ("client-certificate", "client-key")}
OTHER_KUBECONFIG_HINT = "To use a different kubeconfig, pass ``-e pc_kubeconfig=PATH``."
REFETCH_KUBECONFIG_HINT = "Download the kubeconfig from the cluster again."


class _KubeconfigError(Exception):
    """A problem with the kubeconfig. The arguments are the message and the hint."""


def diagnose_kubeconfig(options: ReadOnlyDict, env: ReadOnlyDict) -> tuple[str, str] | None:
    """Return the message and hint for the first problem in the kubeconfig, or None if none is found."""
    try:
        _check_kubeconfig(options, env)
    except _KubeconfigError as exc:
        message, hint = exc.args
        return message, hint
    except Exception:  # unexpected structure: let the caller report the Kubernetes client's own error
        return None
    return None


def _check_kubeconfig(options: ReadOnlyDict, env: ReadOnlyDict) -> None:
    config, source = _get_option_with_source(options, env, "kubeconfig")
    context = _get_option_with_source(options, env, "context")[0]
    if isinstance(config, t.Mapping):
        return _check_kubeconfig_content(config, context, "(given inline)", "")
    if not config:
        config, source = "~/.kube/config", "the default location"
        if env.get("KUBECONFIG"):
            config, source = env["KUBECONFIG"], "KUBECONFIG"
        if _get_option_with_source(options, env, "host")[0]:
            return _check_host_has_credentials(options, env, config)
    first_path, *other_paths = [os.path.expanduser(path) for path in config.split(os.pathsep) if path]
    if other_paths:  # the Kubernetes client merges the files that exist, so check only that each one parses
        for path in (first_path, *other_paths):
            if os.path.exists(path):
                _parse_kubeconfig(_read_kubeconfig_file(path, source), path)
        return None

    parsed = _parse_kubeconfig(_read_kubeconfig_file(first_path, source), first_path)
    folder = os.path.dirname(os.path.abspath(first_path))
    return _check_kubeconfig_content(parsed, context, first_path, folder)


def _check_host_has_credentials(options: ReadOnlyDict, env: ReadOnlyDict, config: str) -> None:
    """Check that the options or a kubeconfig provide credentials when an API server host is set.

    Without credentials, the Kubernetes client would report a misleading error about a kubeconfig that the
    user never meant to use.
    """
    has_credential_option = any(
        _get_option_with_source(options, env, name)[0]
        for name in ("api_key", "username", "client_cert", "cert_file")
    )
    paths = [os.path.expanduser(path) for path in config.split(os.pathsep)]
    has_kubeconfig = any(os.path.exists(path) for path in paths)
    if not has_credential_option and not has_kubeconfig:
        raise _KubeconfigError(
            "An API server host is set, but there are no credentials for it.",
            "Set K8S_AUTH_API_KEY, or set K8S_AUTH_CLIENT_CERT and K8S_AUTH_CLIENT_KEY, or provide a"
            " kubeconfig.",
        )


def _get_option_with_source(options: ReadOnlyDict, env: ReadOnlyDict, name: str) -> tuple[t.Any, str]:
    """Return an option's value and its source: the module option or the environment variable."""
    variable = f"K8S_AUTH_{name.upper()}"
    if options.get(name):
        return options[name], f"the option {name}"
    return env.get(variable), variable


def _read_kubeconfig_file(path: str, source: str) -> str:
    try:
        with open(path, encoding="utf-8") as file:
            text = file.read()
    except FileNotFoundError:
        raise _KubeconfigError(
            f"Kubeconfig {path} (from {source}) does not exist.", OTHER_KUBECONFIG_HINT
        ) from None
    except (OSError, UnicodeDecodeError) as exc:
        cause = exc.strerror if isinstance(exc, OSError) else "it is not UTF-8 text"
        raise _KubeconfigError(
            f"Kubeconfig {path} (from {source}) cannot be read: {cause}.",
            f"Check the file with ``ls -l {path}``. {OTHER_KUBECONFIG_HINT}",
        ) from None
    if not text.strip():
        raise _KubeconfigError(
            f"Kubeconfig {path} (from {source}) is empty.",
            f"{REFETCH_KUBECONFIG_HINT} {OTHER_KUBECONFIG_HINT}",
        )
    return text


def _parse_kubeconfig(text: str, path: str) -> ReadOnlyDict:
    import yaml  # imported late: a connection with host and api_key does not need PyYAML

    try:
        config = yaml.safe_load(text)
    except yaml.YAMLError as exc:  # PyYAML's message quotes the line, which may contain a token
        mark = getattr(exc, "problem_mark", None)
        raise _KubeconfigError(
            f"Kubeconfig {path} is not valid YAML{f' (line {mark.line + 1})' if mark else ''}.",
            f"{REFETCH_KUBECONFIG_HINT} {OTHER_KUBECONFIG_HINT}",
        ) from None
    except (ValueError, RecursionError):  # an invalid date, or nesting that is too deep
        config = None
    if not isinstance(config, t.Mapping):
        raise _KubeconfigError(f"File {path} is not a valid kubeconfig.", OTHER_KUBECONFIG_HINT)
    return config


def _check_kubeconfig_content(config: ReadOnlyDict, context: str | None, path: str, folder: str) -> None:
    context_name = _resolve_context_name(config, context, path)
    context_entry = next(entry["context"] for entry in config["contexts"] if entry["name"] == context_name)
    for kind, keys in PEM_KEYS_BY_SECTION.items():
        name = context_entry.get(kind)
        if not name and kind == "user":
            continue

        entries = config.get(f"{kind}s") or []
        entry = next((candidate[kind] for candidate in entries if candidate["name"] == name), None)
        if entry is None:
            raise _KubeconfigError(
                f"Kubeconfig {path} does not define {kind} {name}, which context {context_name} refers to.",
                REFETCH_KUBECONFIG_HINT,
            )

        for key in keys:
            _check_pem(entry, key, path, folder)
        _check_credential_plugin(entry, path, folder)


def _resolve_context_name(config: ReadOnlyDict, context: str | None, path: str) -> t.Any:
    """Return the requested context's name, or else the current context's, after checking that it exists."""
    names = [str(entry["name"]) for entry in config.get("contexts") or []]
    if not names:
        raise _KubeconfigError(f"Kubeconfig {path} defines no contexts.", OTHER_KUBECONFIG_HINT)

    context_name = context or config.get("current-context")
    available = ", ".join(names)
    if not context_name:
        raise _KubeconfigError(
            f"Kubeconfig {path} has no current context.",
            f"Choose a context with ``-e pc_context=NAME``. Available contexts: {available}.",
        )
    if context_name not in names:
        close_matches = difflib.get_close_matches(str(context_name), names, n=1) or ["NAME"]
        raise _KubeconfigError(
            f"Kubeconfig {path} has no context named {context_name}.",
            f"Choose a context with ``-e pc_context={close_matches[0]}``. Available contexts: {available}.",
        )
    return context_name


def _check_credential_plugin(entry: ReadOnlyDict, path: str, folder: str) -> None:
    command = (entry.get("exec") or {}).get("command")
    if not command:
        return

    executable = os.path.join(folder, command) if os.sep in command else command
    if not shutil.which(executable):
        message = f"Kubeconfig {path} uses the credential plugin {command}, which cannot be found."
        raise _KubeconfigError(message, f"Install {command}, or add its directory to PATH.")


def _check_pem(entry: ReadOnlyDict, key: str, path: str, folder: str) -> None:
    """Check that a certificate or key in the kubeconfig exists and looks like PEM."""
    if entry.get(f"{key}-data"):
        try:
            content = base64.b64decode(entry[f"{key}-data"], validate=True)
        except ValueError:
            raise _KubeconfigError(
                f"{key}-data in kubeconfig {path} is not valid base64.", REFETCH_KUBECONFIG_HINT
            ) from None
        location = f"{key}-data in kubeconfig {path}"
    elif entry.get(key):
        location = os.path.normpath(os.path.join(folder, entry[key]))
        if not os.path.isfile(location):
            raise _KubeconfigError(
                f"File {location}, the {key} in kubeconfig {path}, does not exist.", REFETCH_KUBECONFIG_HINT
            )
        with open(location, "rb") as file:
            content = file.read()
    else:
        return
    if b"-----BEGIN" not in content:
        raise _KubeconfigError(
            f"{location} is not a certificate or key in PEM format.", REFETCH_KUBECONFIG_HINT
        )
