# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Work out the connection settings from the options, the environment, the kubeconfig and the pod's account.

kubernetes.core's client combines them. This file corrects the client's input where the client would choose
another cluster or user than kubectl, and adds what the client drops: impersonation and passwords.
"""

from __future__ import annotations

import base64
import json
import os
import typing as t
from collections.abc import Mapping, Sequence
from urllib.parse import quote, urlsplit

from ...base.aliases import Object, ReadOnlyDict
from ...base.errors import BadInput, Refused
from ...base.redact import Redactor
from . import core_client, credential_plugins, credentials, kubeconfig, proxies
from .kubeconfig import REFETCH_KUBECONFIG_HINT, Context, Document, Entry, build_settings_error

# An option's alias, which is also its name inside kubernetes.core. Environment variables may use either name.
OPTION_ALIASES = {
    "validate_certs": "verify_ssl",
    "ca_cert": "ssl_ca_cert",
    "client_cert": "cert_file",
    "client_key": "key_file",
}
PROXY_HEADER_OPTIONS = ("proxy_basic_auth", "basic_auth", "user_agent")
AUTHORITY_KEYS = ("certificate-authority", "certificate-authority-data")
SERVICE_ACCOUNT_FOLDER = "/var/run/secrets/kubernetes.io/serviceaccount"
# The names under which a pod reaches its own cluster's API server.
IN_CLUSTER_HOST_NAMES = (
    "kubernetes.default",
    "kubernetes.default.svc",
    "kubernetes.default.svc.cluster.local",
)

# Keys that only look secret: client-key is a path, and auth-provider also contains public values.
_NON_SECRET_KEYS = ("client-key", "auth-provider")


class Impersonation(t.NamedTuple):
    """The identity that requests act as. All fields are empty if they act as the authenticated user."""

    user: str = ""
    groups: Sequence[str] = ()
    uid: str = ""
    extra: Mapping[str, Sequence[str]] = {}

    def build_headers(self) -> list[tuple[str, str]]:
        """Return the HTTP headers as (name, value) pairs. A name is repeated for each of its values."""
        headers = [
            ("Impersonate-User", self.user),
            ("Impersonate-Uid", self.uid),
            *(("Impersonate-Group", group) for group in self.groups),
            *(
                (f"Impersonate-Extra-{quote(key, safe='')}", value)
                for key, values in self.extra.items()
                for value in values
            ),
        ]
        return [(name, value) for name, value in headers if value]


class ConnectionSettings(t.NamedTuple):
    """Where the API server is, how to verify it, and which credentials to present."""

    host: str
    token: str = ""
    verify: bool = True
    tls_server_name: str = ""
    ca: str | bytes | None = None  # ca, cert and key are each a path (str) or PEM content (bytes)
    cert: str | bytes | None = None
    key: str | bytes | None = None
    basic_auth: str = ""  # username:password
    impersonation: Impersonation = Impersonation()
    proxy: str = ""  # URL
    proxy_headers: Mapping[str, str] = {}  # the option proxy_headers
    plugin_context: Context | None = None  # set if this context's credential plugin provides the credentials
    is_auto_renewed: bool = False  # the credentials are replaced before they expire
    missing_credentials: str = ""  # why there are no credentials, and what to do

    def build_headers(self) -> list[tuple[str, str]]:
        """Return the headers that identify the user, as (name, value) pairs."""
        headers = self.impersonation.build_headers()
        if self.token:
            headers.append(("Authorization", f"Bearer {self.token}"))
        elif self.basic_auth:
            headers.append(("Authorization", f"Basic {base64.b64encode(self.basic_auth.encode()).decode()}"))
        return headers

    def list_secrets(self) -> set[str]:
        """Return the tokens and passwords in these settings, also in the encoding that is sent."""
        proxy_credentials = [
            proxies.get_url_credentials(self.proxy),
            *(self.proxy_headers.get(name, "") for name in ("proxy_basic_auth", "basic_auth")),
        ]
        secrets = {self.token}
        for pair in (self.basic_auth, *proxy_credentials):
            secrets |= {pair.partition(":")[2], base64.b64encode(pair.encode()).decode()}
        return secrets - {""}


def get_option(options: ReadOnlyDict, env: ReadOnlyDict, name: str) -> t.Any:
    """Return a connection option, or else its ``K8S_AUTH_*`` variable. Return None if neither is set."""
    if options.get(name) is not None:
        return options[name]
    variables = (f"K8S_AUTH_{spelling.upper()}" for spelling in (name, OPTION_ALIASES.get(name, name)))
    # An environment file from Windows leaves a carriage return at the end of each value.
    return next((value for variable in variables if (value := env.get(variable, "").strip())), None)


def get_boolean_option(options: ReadOnlyDict, env: ReadOnlyDict, name: str) -> bool | None:
    """Return a boolean connection option as kubernetes.core reads it, or None if it is not set."""
    value = get_option(options, env, name)
    return None if value is None else str(value).lower() not in ("0", "false", "no")


def locate_kubeconfig(options: ReadOnlyDict, env: ReadOnlyDict) -> tuple[t.Any, str]:
    """Return the kubeconfig's paths or content, and the words for the setting that selects it."""
    if configured := get_option(options, env, "kubeconfig"):
        return configured, _describe_origin(options, "kubeconfig")
    if paths := env.get("KUBECONFIG", "").strip():
        return paths, "KUBECONFIG"
    return kubeconfig.DEFAULT_PATH, "the default location"


def may_use_pod_account(options: ReadOnlyDict, env: ReadOnlyDict) -> bool:
    """Return whether this process is in a pod with a service account, and no option selects a kubeconfig."""
    return (
        not any(get_option(options, env, name) for name in ("kubeconfig", "context"))
        and all(env.get(f"KUBERNETES_SERVICE_{part}") for part in ("HOST", "PORT"))
        and os.path.isfile(os.path.join(SERVICE_ACCOUNT_FOLDER, "token"))
    )


def read_connection_settings(
    options: ReadOnlyDict, env: ReadOnlyDict, run_plugin: bool = False
) -> ConnectionSettings:
    """Return the connection settings, and remember their secrets. This sends no request to the API server.

    :param run_plugin: obtain credentials from the kubeconfig's credential plugin, if it has one.
    :raises BadInput: an option is empty, or ``K8S_AUTH_HOST`` would override the chosen cluster.
    :raises MissingLibrary: kubernetes.core or the Kubernetes client is not installed.
    :raises Refused: the settings are ambiguous, or contain a value that cannot be sent.
    :raises Unauthorized: the credential plugin timed out.
    :raises Unreachable: the kubeconfig is missing or unusable.
    """

    def get_text(name: str) -> str:
        return str(get_option(options, env, name) or "").strip()

    _check_cluster_options(options, env)
    context = _select_context(options, env)
    address = get_text("host") or context.cluster.get_text("server")
    host = _parse_server_url(address)  # without an address, the client would connect to localhost
    proxy_url = context.cluster.get_text("proxy-url")
    settings = ConnectionSettings(
        host,
        impersonation=_read_impersonation(options, env, context.user),
        proxy=proxies.choose_proxy(host, get_text("proxy"), get_text("no_proxy"), proxy_url, env),
        proxy_headers=_read_proxy_headers(options, env),
    )
    given: Object = {alias: get_text(name) or None for name, alias in OPTION_ALIASES.items()}
    given["verify_ssl"] = get_boolean_option(options, env, "validate_certs")
    given["api_key"] = clean_token(get_text("api_key"), _describe_origin(options, "api_key")) or None
    cluster = _build_cluster_fields(context.cluster, host, given)
    user = _build_user_fields(context.user, host, given)

    has_token = given["api_key"] or user.keys() & {"token", "tokenFile"}
    if not has_token:
        has_cert = given["cert_file"] or user.keys() & {"client-certificate", "client-certificate-data"}
        settings = _choose_login_without_token(settings, options, env, context, bool(has_cert))
    has_credentials = has_token or settings.basic_auth or settings.plugin_context
    if "://" not in address and (has_credentials or _has_authority(context.cluster)):
        address = host.removeprefix("http://")
        raise build_settings_error(
            f"The API server's address {address} has no scheme, so the requests and their credentials would"
            " not be encrypted.",
            f"Set the server in the kubeconfig, or K8S_AUTH_HOST, to https://{address}.",
        )

    credentials.remember_secrets(settings.list_secrets())
    if settings.plugin_context and run_plugin and not settings.missing_credentials:
        persist = bool(get_boolean_option(options, env, "persist_config"))
        login, problem = credential_plugins.log_in(given, cluster, user, context, persist)
        origin = "the kubeconfig's credential plugin"
    else:
        login, problem = core_client.log_in(given, cluster, user), settings.missing_credentials
        label = context.user.document.label
        origin = f"file {user['tokenFile']}" if "tokenFile" in user else f"kubeconfig {label}"
    settings = settings._replace(
        **login._replace(token=clean_token(login.token, origin))._asdict(),
        missing_credentials=problem,
        is_auto_renewed=bool(settings.plugin_context) or "tokenFile" in user,
    )
    credentials.remember_secrets(settings.list_secrets())
    return settings


def _build_cluster_fields(cluster: Entry, host: str, given: ReadOnlyDict) -> Object:
    """Return the checked fields of the cluster for the client, without those that the options override."""
    fields = {key: value for key, value in cluster.fields.items() if value and key not in AUTHORITY_KEYS}
    is_insecure = given["verify_ssl"] is None and cluster.get_boolean("insecure-skip-tls-verify")
    fields |= {"server": host, "insecure-skip-tls-verify": is_insecure}
    fields["tls-server-name"] = cluster.get_text("tls-server-name")
    if not host.startswith("https"):  # plain HTTP has no use for certificates, so they need not exist
        return fields
    if is_insecure and _has_authority(cluster):
        raise build_settings_error(
            f"Kubeconfig {cluster.document.label} has both a certificate authority and"
            " insecure-skip-tls-verify, so the API server's certificate would not be checked.",
            "Remove insecure-skip-tls-verify from the kubeconfig. To connect without the check, set"
            " ``K8S_AUTH_VERIFY_SSL=false``.",
        )
    return fields if given["ssl_ca_cert"] else fields | cluster.get_pem_field("certificate-authority")


def _build_user_fields(user: Entry, host: str, given: ReadOnlyDict) -> Object:
    """Return the user's checked certificate and token for the client, unless the options override them."""
    fields: Object = {}
    for key, alias in (("client-certificate", "cert_file"), ("client-key", "key_file")):
        if host.startswith("https") and not given[alias]:
            fields |= user.get_pem_field(key)
    if given["api_key"]:
        return fields
    # kubectl prefers the file, in which the token is renewed. The client would prefer the token.
    token, path = user.get_text("token").strip(), user.get_path("tokenFile")
    if path and (not token or os.path.isfile(path)):
        description = f"File {path}, the tokenFile in kubeconfig {user.document.label},"
        if kubeconfig.read_file(path, description, REFETCH_KUBECONFIG_HINT).strip():
            return fields | {"tokenFile": path}
    return fields | {"token": token} if token else fields


def _has_authority(cluster: Entry) -> bool:
    return any(map(cluster.get_text, AUTHORITY_KEYS))


def clean_token(token: str, origin: str) -> str:
    """Return a token without surrounding white space.

    :raises Refused: the token has a character that an HTTP header cannot contain.
    """
    token = token.strip().removeprefix("\ufeff")
    if not (token.isascii() and token.isprintable()):
        raise Refused(
            "bad_input",
            f"Cannot use the token from {origin}: it contains a line break or another character that is not"
            " printable ASCII.",
            "Copy the token again, as one line.",
        )
    return token


def format_rejected_token_hint(options: ReadOnlyDict, env: ReadOnlyDict) -> str:
    """Return the hint for a rejected ``api_key`` token, or an empty string if ``api_key`` is not set."""
    if not get_option(options, env, "api_key"):
        return ""
    origin = _describe_origin(options, "api_key")
    return f"Provide a valid token in {origin}. In AWX, update the job's credential."


def find_kubeconfig_secrets(content: object) -> set[str]:
    """Return the secret values in the content of a kubeconfig, so that they can be masked in any output."""
    text = json.dumps(content, default=str)
    for name in _NON_SECRET_KEYS:
        text = text.replace(f'"{name}":', '"open":')
    redactor = Redactor()
    redactor.redact_object(json.loads(text), has_user_keys=True)
    return redactor.secret_values


def _describe_origin(options: ReadOnlyDict, name: str) -> str:
    return f"the option {name}" if options.get(name) else f"K8S_AUTH_{name.upper()}"


def _check_cluster_options(options: ReadOnlyDict, env: ReadOnlyDict) -> None:
    """Reject settings with which requests would go to another cluster than the user meant."""
    host = env.get("K8S_AUTH_HOST") if options.get("host") is None else options["host"]
    for name, value in (("host", host), ("context", options.get("context"))):
        if value is not None and not value.strip():  # typically an undefined variable of a CI job
            raise BadInput(
                name,
                value,
                "it is empty, so the default cluster would be used.",
                f"Set the option {name} or K8S_AUTH_{name.upper()} to a value, or remove the setting.",
            )
    # A host takes precedence over any kubeconfig. A playbook that loops over several clusters would send
    # every request to K8S_AUTH_HOST.
    overridden = next((name for name in ("context", "kubeconfig") if options.get(name)), None)
    if host and not options.get("host") and overridden:
        raise BadInput(
            overridden,
            options[overridden] if isinstance(options[overridden], str) else "(inline kubeconfig)",
            "it would be ignored, because K8S_AUTH_HOST is set and takes precedence.",
            f"Unset K8S_AUTH_HOST, or do not set ``pc_{overridden}`` (module option {overridden}).",
        )


def _select_context(options: ReadOnlyDict, env: ReadOnlyDict) -> Context:
    """Return the context that the options add to. It is empty if they have a host and credentials."""

    def are_set(*names: str) -> bool:
        return all(get_option(options, env, name) for name in names)

    has_host = are_set("host")
    if has_host and (
        are_set("api_key") or are_set("username", "password") or are_set("client_cert", "client_key")
    ):
        return Context()
    is_in_pod = may_use_pod_account(options, env)
    if is_in_pod and has_host:
        return _build_pod_context(env)

    location, origin = locate_kubeconfig(options, env)
    is_optional = is_in_pod or (has_host and not are_set("kubeconfig"))
    documents = kubeconfig.read_documents(location, origin, missing_ok=is_optional)
    if is_in_pod:
        return _select_context_in_pod(documents, origin, env)
    if not documents:
        raise build_settings_error(
            "The API server's address is set (K8S_AUTH_HOST or the module option host), but there are no"
            " credentials for it.",
            "Set K8S_AUTH_API_KEY, or set K8S_AUTH_CLIENT_CERT and K8S_AUTH_CLIENT_KEY, or provide a"
            " kubeconfig.",
        )
    return kubeconfig.select_context(documents, str(get_option(options, env, "context") or ""))


def _build_pod_context(env: ReadOnlyDict) -> Context:
    """Return a context for the pod's own cluster and service account."""
    host = env["KUBERNETES_SERVICE_HOST"]
    server = f"https://{f'[{host}]' if ':' in host else host}:{env['KUBERNETES_SERVICE_PORT']}"
    document = Document({}, os.path.join(SERVICE_ACCOUNT_FOLDER, "(the pod's service account)"))
    return Context(
        cluster=Entry({"server": server, "certificate-authority": "ca.crt"}, document),
        user=Entry({"tokenFile": "token"}, document),
    )


def _select_context_in_pod(documents: Sequence[Document], origin: str, env: ReadOnlyDict) -> Context:
    """Choose between a kubeconfig that no option names and the pod's service account.

    :raises Refused: the two lead to different API servers. kubectl would use the kubeconfig, and
        kubernetes.core the service account, so either choice would surprise some users.
    """
    pod_context = _build_pod_context(env)
    if not kubeconfig.find_current_context(documents):
        return pod_context
    context = kubeconfig.select_context(documents, "")
    pod_server, server = (
        _parse_server_url(each.cluster.get_text("server")) for each in (pod_context, context)
    )
    if pod_server in (server, f"{server}:443") or urlsplit(server).hostname in IN_CLUSTER_HOST_NAMES:
        return context
    paths = context.paths
    raise Refused(
        "bad_input",
        f"Cannot choose a cluster: kubeconfig {paths} (from {origin}) leads to {server}, but this process"
        f" runs in a pod whose service account leads to {pod_server}. ``kubectl`` would use the kubeconfig,"
        " and Ansible's Kubernetes modules would use the service account.",
        f"To use the kubeconfig, pass ``-e pc_kubeconfig={paths}`` or set K8S_AUTH_KUBECONFIG. To use the"
        " pod's service account, set the environment variable ``KUBECONFIG=/dev/null``.",
    )


def _parse_server_url(url: str) -> str:
    """Return the API server's URL without a final slash, and without a user and password."""
    url = url.strip().rstrip("/")
    try:
        parts = urlsplit(url if "://" in url else f"http://{url}")
        is_valid = parts.scheme in ("http", "https") and parts.hostname and parts.port != 0
    except ValueError:
        is_valid = False
    if not is_valid:
        raise build_settings_error(
            "The API server's address is missing or is not a valid URL.",
            "Set the server in the kubeconfig, or K8S_AUTH_HOST, to a URL such as https://HOST:6443.",
        )
    return parts._replace(netloc=parts.netloc.rpartition("@")[2]).geturl()


def _choose_login_without_token(
    settings: ConnectionSettings, options: ReadOnlyDict, env: ReadOnlyDict, context: Context, has_cert: bool
) -> ConnectionSettings:
    """Return the settings with the user's credential plugin, or else with a password."""
    user = context.user
    for key in credential_plugins.PLUGIN_KEYS:
        if not isinstance(user.fields.get(key) or {}, Mapping):
            raise user.build_type_error(key, "a mapping")
    # kubectl does not run an exec plugin if the user has a client certificate.
    if user.fields.get("auth-provider") or (user.fields.get("exec") and not has_cert):
        credentials.remember_secrets(find_kubeconfig_secrets([user.fields, context.cluster.fields]))
        problem = credential_plugins.describe_missing_command(context)
        return settings._replace(plugin_context=context, missing_credentials=problem)
    # kubernetes.core accepts the options username and password, but never sends them.
    username, password = (
        get_option(options, env, name) or user.get_text(name) for name in ("username", "password")
    )
    if username and password:
        return settings._replace(basic_auth=f"{username}:{password}")
    if context.missing_user:
        return settings._replace(missing_credentials=f"{context.missing_user} {REFETCH_KUBECONFIG_HINT}")
    return settings


def _read_impersonation(options: ReadOnlyDict, env: ReadOnlyDict, user: Entry) -> Impersonation:
    """Return the kubeconfig user's impersonation fields, overridden by the options."""

    def convert_to_strings(key: str, values: object) -> list[str]:
        if not isinstance(values or [], list):
            raise user.build_type_error(key, "a list of strings")
        return [str(value) for value in t.cast("list[object]", values or [])]

    groups = get_option(options, env, "impersonate_groups") or []
    groups = [group.strip() for group in (groups.split(",") if isinstance(groups, str) else groups)]
    extra = user.fields.get("as-user-extra") or {}
    if not isinstance(extra, Mapping):
        raise user.build_type_error("as-user-extra", "a mapping")
    impersonation = Impersonation(
        str(get_option(options, env, "impersonate_user") or user.get_text("as")).strip(),
        list(filter(None, groups)) or convert_to_strings("as-groups", user.fields.get("as-groups")),
        user.get_text("as-uid"),
        {str(key): convert_to_strings("as-user-extra", values) for key, values in extra.items()},
    )
    headers = impersonation.build_headers()
    if headers and not impersonation.user:
        raise Refused(
            "bad_input",
            "Cannot impersonate a group, a UID or extra fields without a user. The API server requires one.",
            "Also set K8S_AUTH_IMPERSONATE_USER (module option impersonate_user), or the field 'as' of the"
            " kubeconfig's user.",
        )
    for name, value in headers:
        if not value.isprintable():
            raise BadInput(name, value, "it contains a line break.", "Write the value on one line.")
    return impersonation


def _read_proxy_headers(options: ReadOnlyDict, env: ReadOnlyDict) -> dict[str, str]:
    values = options.get("proxy_headers")
    if values is None:
        values = {name: get_option({}, env, f"proxy_headers_{name}") for name in PROXY_HEADER_OPTIONS}
    return {name: value for name, value in values.items() if value}
