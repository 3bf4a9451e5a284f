# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where the cluster is and who asks, by the options, environment and kubeconfig of kubernetes.core; and what
is wrong with these.

What is plain is read here, because importing the Kubernetes client costs as much as a whole look at a
cluster. Whatever goes beyond it (exec plugins, proxies, impersonation, in-cluster configuration, a broken
file) is left to kubernetes.core, word for word.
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

# The options that are read here -> kubernetes.core's other name for it, which the environment may use as
# well.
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


# Names that look like a secret's: a path, and a table that has more than secrets.
_NON_SECRET_KEYS = ("client-key", "auth-provider")


class ConnectionSettings(t.NamedTuple):
    """A plain connection."""

    host: str
    token: str | None = None
    verify: bool = True
    tls_server_name: str | None = None
    ca: str | bytes | None = None  # a path, or what would be in the file; so are the next two
    cert: str | bytes | None = None
    key: str | bytes | None = None
    is_auto_renewed: bool = False  # somebody puts a new token where this one was found, before it ends


class _UnsupportedSettings(Exception):
    """Not plain."""


def read_simple_settings(options: ReadOnlyDict, env: ReadOnlyDict) -> ConnectionSettings | None:
    """The settings where they are plain, else None: kubernetes.core knows what they mean, or what is wrong
    with them.
    """
    try:
        return _build_settings(_merge_options_with_env(options, env), env)
    except Exception:
        return None


def find_option_overridden_by_env(options: ReadOnlyDict, env: ReadOnlyDict) -> tuple[str, str] | None:
    """The option that names a cluster, and the words for it, where the environment names another one.

    kubernetes.core takes each option that is not given from the environment, and a host before any
    kubeconfig: each of many clusters would be the one of the environment.
    """
    host = env.get("K8S_AUTH_HOST")
    named = next((name for name in ("context", "kubeconfig") if options.get(name)), None)
    if not host or options.get("host") or named is None:
        return None
    value = options[named] if isinstance(options[named], str) else "(a content)"
    return named, value


def format_token_hint(options: ReadOnlyDict, env: ReadOnlyDict) -> str:
    """What to do where a token is not taken that somebody has given beside the kubeconfig."""
    token, said_by = _get_option_with_source(options, env, "api_key")
    return f"give another token: {said_by}, which in AWX is the job's credential" if token else ""


def find_kubeconfig_secrets(kubeconfig: object) -> set[str]:
    """The secret strings of a kubeconfig given as a dictionary, for Ansible's censor."""
    text = json.dumps(kubeconfig, default=str)
    for name in _NON_SECRET_KEYS:
        text = text.replace(f'"{name}":', '"open":')
    redactor = Redactor()
    redactor.redact_object(json.loads(text), has_user_keys=True)
    return redactor.secret_values


def _merge_options_with_env(options: ReadOnlyDict, env: ReadOnlyDict) -> dict[str, t.Any]:
    """The options that have a value, the environment's included."""
    names = {f"K8S_AUTH_{name.upper()}" for pair in AUTH_OPTION_ALIASES.items() for name in pair}
    foreign = any(value is not None and name not in AUTH_OPTION_ALIASES for name, value in options.items())
    unread = any(name.startswith("K8S_AUTH_") and name not in names for name in env)
    # macOS keeps proxies in its own settings.
    proxied = sys.platform == "darwin" or any(name.lower().endswith("_proxy") for name in env)
    if foreign or unread or proxied:
        raise _UnsupportedSettings

    given = {}
    for name, alias in AUTH_OPTION_ALIASES.items():
        value = options.get(name)
        if value is None:
            value = env.get(f"K8S_AUTH_{name.upper()}") or env.get(f"K8S_AUTH_{alias.upper()}")
            if value and name == "validate_certs":
                value = value.lower() not in ("0", "false", "no")
        if value == "":
            raise _UnsupportedSettings
        if value is not None:
            given[name] = value
    return given


def _build_settings(given: ReadOnlyDict, env: ReadOnlyDict) -> ConnectionSettings:
    own = {
        "ca": "ca_cert",
        "cert": "client_cert",
        "key": "client_key",
        "verify": "validate_certs",
        "token": "api_key",
        "host": "host",
    }
    over = {field: given[name] for field, name in own.items() if name in given}
    if "host" in over:
        over["host"] = over["host"].rstrip("/")
    if "host" in over and ("token" in over or ("cert" in over and "key" in over)):
        return ConnectionSettings(**over)
    if "kubeconfig" not in given and "context" not in given and "KUBERNETES_SERVICE_HOST" in env:
        raise _UnsupportedSettings
    config = given.get("kubeconfig", env.get("KUBECONFIG", "~/.kube/config"))
    folder = ""
    if isinstance(config, str):
        path = os.path.expanduser(config)
        folder = os.path.abspath(os.path.dirname(path))
        import yaml  # here, not above: host and api_key need none

        with open(path, encoding="utf-8") as file:  # several paths in one are no file, and so not plain
            config = yaml.load(file, getattr(yaml, "CSafeLoader", yaml.SafeLoader))
    found = _settings_from_kubeconfig(config, given.get("context"), folder)
    if found.token and over:
        raise _UnsupportedSettings  # which of them wins differs by version of the client
    return found._replace(**over)


def _settings_from_kubeconfig(config: ReadOnlyDict, context: str | None, folder: str) -> ConnectionSettings:
    def named(kind: str, name: str) -> dict[str, t.Any]:
        (found,) = (entry[kind] for entry in config[f"{kind}s"] if entry["name"] == name)
        return found

    def pem(entry: ReadOnlyDict, key: str) -> str | bytes | None:
        if key not in entry and f"{key}-data" not in entry:
            return None
        data, path = (
            base64.standard_b64decode(entry.get(f"{key}-data", "")),
            os.path.normpath(os.path.join(folder, entry.get(key, ""))),
        )
        if not data and not os.path.isfile(path):
            raise _UnsupportedSettings
        return data or path

    chosen = named("context", config["current-context"] if context is None else context)
    cluster, user = (
        named("cluster", chosen["cluster"]),
        named("user", chosen["user"]) if chosen.get("user") else {},
    )
    odd = [
        key
        for entry, known in ((cluster, SUPPORTED_CLUSTER_KEYS), (user, SUPPORTED_USER_KEYS))
        for key, value in entry.items()
        if key not in known or value in (None, "")
    ]
    insecure, token = cluster.get("insecure-skip-tls-verify", False), user.get("token")
    if odd or not isinstance(insecure, bool):
        raise _UnsupportedSettings
    renewed = token is None and "tokenFile" in user
    if renewed:
        with open(os.path.join(folder, user["tokenFile"]), encoding="utf-8") as file:
            token = file.read().strip()
    found = ConnectionSettings(
        cluster["server"].rstrip("/"),
        token,
        not insecure,
        cluster.get("tls-server-name"),
        is_auto_renewed=renewed,
    )
    if not found.host.startswith("https"):
        return found
    return found._replace(
        ca=pem(cluster, "certificate-authority"),
        cert=pem(user, "client-certificate"),
        key=pem(user, "client-key"),
    )


# What is wrong

PEM_KEYS_BY_SECTION = {"cluster": ("certificate-authority",), "user": ("client-certificate", "client-key")}
OTHER_KUBECONFIG_HINT = "-e pc_kubeconfig=PATH names another"
REFETCH_KUBECONFIG_HINT = "fetch it anew from the cluster"


class _KubeconfigError(Exception):
    """The problem, and what to type."""


def diagnose_kubeconfig(options: ReadOnlyDict, env: ReadOnlyDict) -> tuple[str, str] | None:
    """The first thing that is wrong, and what to type; None where it is another one's fault than the
    kubeconfig's.
    """
    try:
        _check_kubeconfig(options, env)
    except _KubeconfigError as exc:
        words, hint = exc.args
        return words, hint
    except Exception:  # a form that nobody has thought of; the client's own words are better than none
        return None
    return None


def _check_kubeconfig(options: ReadOnlyDict, env: ReadOnlyDict) -> None:
    config, said_by = _get_option_with_source(options, env, "kubeconfig")
    context = _get_option_with_source(options, env, "context")[0]
    if isinstance(config, t.Mapping):
        return _check_kubeconfig_content(config, context, "the kubeconfig", "")
    if not config:
        config, said_by = "~/.kube/config", "the default"
        if env.get("KUBECONFIG"):
            config, said_by = env["KUBECONFIG"], "KUBECONFIG"
        if _get_option_with_source(options, env, "host")[0]:
            return _check_host_has_credentials(options, env, config)
    first, *more = [os.path.expanduser(each) for each in config.split(os.pathsep) if each]
    if more:  # several files make one, those that exist; what they make together is the client's matter
        for each in (first, *more):
            if os.path.exists(each):
                _parse_kubeconfig(_read_kubeconfig_file(each, said_by), each)
        return None

    parsed = _parse_kubeconfig(_read_kubeconfig_file(first, said_by), first)
    folder = os.path.dirname(os.path.abspath(first))
    return _check_kubeconfig_content(parsed, context, first, folder)


def _check_host_has_credentials(options: ReadOnlyDict, env: ReadOnlyDict, config: str) -> None:
    """With a host, what logs in may come from options or from a kubeconfig; with neither the client speaks of
    a file that nobody has meant.
    """
    by_options = any(
        _get_option_with_source(options, env, name)[0]
        for name in ("api_key", "username", "client_cert", "cert_file")
    )
    paths = [os.path.expanduser(each) for each in config.split(os.pathsep)]
    by_file = any(os.path.exists(path) for path in paths)
    if not by_options and not by_file:
        raise _KubeconfigError(
            "there is a host and nothing to log in with",
            "K8S_AUTH_API_KEY, or K8S_AUTH_CLIENT_CERT and K8S_AUTH_CLIENT_KEY, or a kubeconfig",
        )


def _get_option_with_source(options: ReadOnlyDict, env: ReadOnlyDict, name: str) -> tuple[t.Any, str]:
    """An option's value and who has said it."""
    variable = f"K8S_AUTH_{name.upper()}"
    if options.get(name):
        return options[name], f"the option {name}"
    return env.get(variable), variable


def _read_kubeconfig_file(path: str, said_by: str) -> str:
    try:
        with open(path, encoding="utf-8") as file:
            text = file.read()
    except FileNotFoundError:
        raise _KubeconfigError(f"{path} does not exist ({said_by})", OTHER_KUBECONFIG_HINT) from None
    except (OSError, UnicodeDecodeError) as exc:
        said = exc.strerror if isinstance(exc, OSError) else "it is no text"
        raise _KubeconfigError(
            f"{path} cannot be read: {said} ({said_by})", f"see ls -l {path}; {OTHER_KUBECONFIG_HINT}"
        ) from None
    if not text.strip():
        raise _KubeconfigError(
            f"{path} is empty ({said_by})", f"{REFETCH_KUBECONFIG_HINT}; {OTHER_KUBECONFIG_HINT}"
        )
    return text


def _parse_kubeconfig(text: str, path: str) -> ReadOnlyDict:
    import yaml  # here, as above: who gives host and api_key needs none

    try:
        found = yaml.safe_load(text)
    except yaml.YAMLError as exc:  # its words would show the line, and with it a token
        mark = getattr(exc, "problem_mark", None)
        raise _KubeconfigError(
            f"{path} is not YAML{f', line {mark.line + 1}' if mark else ''}",
            f"{REFETCH_KUBECONFIG_HINT}; {OTHER_KUBECONFIG_HINT}",
        ) from None
    except (ValueError, RecursionError):  # a date that is none, a nest without end
        found = None
    if not isinstance(found, t.Mapping):
        raise _KubeconfigError(f"{path} is no kubeconfig", OTHER_KUBECONFIG_HINT)
    return found


def _check_kubeconfig_content(config: ReadOnlyDict, context: str | None, path: str, folder: str) -> None:
    wanted = _resolve_context_name(config, context, path)
    chosen = next(entry["context"] for entry in config["contexts"] if entry["name"] == wanted)
    for kind, keys in PEM_KEYS_BY_SECTION.items():
        name = chosen.get(kind)
        if not name and kind == "user":
            continue

        entries = config.get(f"{kind}s") or []
        entry = next((each[kind] for each in entries if each["name"] == name), None)
        if entry is None:
            raise _KubeconfigError(
                f"{path} has no {kind} {name}, which its context {wanted} names", REFETCH_KUBECONFIG_HINT
            )

        for key in keys:
            _check_pem(entry, key, path, folder)
        _check_credential_plugin(entry, path, folder)


def _resolve_context_name(config: ReadOnlyDict, context: str | None, path: str) -> t.Any:
    """That which is asked for, else the current one."""
    names = [str(entry["name"]) for entry in config.get("contexts") or []]
    if not names:
        raise _KubeconfigError(f"{path} is no kubeconfig: it has no contexts", OTHER_KUBECONFIG_HINT)

    wanted = context or config.get("current-context")
    there = ", ".join(names)
    if not wanted:
        raise _KubeconfigError(f"{path} has no current context", f"-e pc_context=NAME, one of {there}")
    if wanted not in names:
        near = difflib.get_close_matches(str(wanted), names, n=1) or ["NAME"]
        raise _KubeconfigError(f"{path} has no context {wanted}", f"-e pc_context={near[0]}; it has {there}")
    return wanted


def _check_credential_plugin(entry: ReadOnlyDict, path: str, folder: str) -> None:
    program = (entry.get("exec") or {}).get("command")
    if not program:
        return

    place = os.path.join(folder, program) if os.sep in program else program
    if not shutil.which(place):
        text = f"{path}: the program {program}, which is to log in, cannot be found"
        raise _KubeconfigError(text, f"install {program}, or add its folder to PATH")


def _check_pem(entry: ReadOnlyDict, key: str, path: str, folder: str) -> None:
    """A certificate or key is there, and looks like one."""
    if entry.get(f"{key}-data"):
        try:
            text = base64.b64decode(entry[f"{key}-data"], validate=True)
        except ValueError:
            raise _KubeconfigError(f"{path}: {key}-data is not base64", REFETCH_KUBECONFIG_HINT) from None
        where = f"{path}: {key}-data"
    elif entry.get(key):
        where = os.path.normpath(os.path.join(folder, entry[key]))
        if not os.path.isfile(where):
            raise _KubeconfigError(
                f"{where} does not exist, which {path} names as {key}", REFETCH_KUBECONFIG_HINT
            )
        with open(where, "rb") as file:
            text = file.read()
    else:
        return
    if b"-----BEGIN" not in text:
        raise _KubeconfigError(f"{where} is no certificate or key in PEM", REFETCH_KUBECONFIG_HINT)
