# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Opens an authenticated pool of TLS connections to the API server.

This is the only file that imports the Kubernetes client and kubernetes.core. It does so only for the
connection settings that ``k8s/auth`` cannot read itself.
"""

from __future__ import annotations

import os
import socket
import ssl
import typing as t

from .. import compat
from ..errors import BadInput, MissingLibrary, Unauthorized, Unreachable, end_sentence
from . import auth, credentials

try:
    import urllib3
except ImportError as exc:
    URLLIB3_IMPORT_ERROR: ImportError | None = exc
else:
    URLLIB3_IMPORT_ERROR = None

MAX_POOL_CONNECTIONS = 64  # concurrent requests beyond this number wait for each other
# Firewalls forget idle connections and then silently drop their packets. TCP keepalive prevents that.
_TCP_KEEPALIVE_OPTIONS = {"TCP_NODELAY": 1, "TCP_KEEPIDLE": 20, "TCP_KEEPINTVL": 5, "TCP_KEEPCNT": 3}
SOCKET_OPTIONS = [
    (socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1),
    *(
        (socket.IPPROTO_TCP, getattr(socket, option), value)
        for option, value in _TCP_KEEPALIVE_OPTIONS.items()
        if hasattr(socket, option)
    ),
]


class Connection(t.NamedTuple):
    """A connection pool for one API server, with the headers to send in every request."""

    host: str
    headers: dict[str, str]
    pool: urllib3.PoolManager
    client_cert: bytes = b""  # PEM
    is_auto_renewed: bool = True  # the credentials are replaced automatically before they expire
    ca_cert: bytes = b""  # PEM; verifies the API server's certificate
    credential_plugin_error: str = ""  # why the credential plugin returned no credentials

    @property
    def bearer_token(self) -> str:
        """Return the bearer token, or an empty string if the connection has none."""
        return self.headers.get("authorization", "").removeprefix("Bearer ")

    @property
    def credential_identity(self) -> tuple[object, ...]:
        """Return a value that is equal for two connections only if they use the same credentials."""
        return self.headers, self.client_cert, self.ca_cert


def open_connection(options: t.Mapping[str, t.Any]) -> Connection:
    """Open a connection pool to the API server that the options and the environment specify.

    :raises BadInput: ``K8S_AUTH_HOST`` would override the ``context`` or ``kubeconfig`` option.
    :raises MissingLibrary: a required library or collection is not installed.
    :raises Unauthorized: the credential plugin timed out.
    :raises Unreachable: the connection settings are unusable.
    """
    if overridden := auth.find_option_overridden_by_env(options, os.environ):
        hint = f"Unset K8S_AUTH_HOST, or do not set ``pc_{overridden[0]}`` (module option {overridden[0]})."
        raise BadInput(
            *overridden, "it would be ignored, because K8S_AUTH_HOST is set and takes precedence.", hint
        )
    try:
        if URLLIB3_IMPORT_ERROR:
            raise compat.build_missing_library_error("Cannot connect to Kubernetes", URLLIB3_IMPORT_ERROR)
        settings = auth.read_basic_connection_settings(options, os.environ)
        connection = (
            connect_with_kubernetes_core(options) if settings is None else _connect_with_urllib3(settings)
        )
        connection.pool.connection_pool_kw |= {
            "maxsize": MAX_POOL_CONNECTIONS,
            "socket_options": SOCKET_OPTIONS,
        }
        return connection
    except Exception as exc:  # the Kubernetes client raises many types, and all mean unusable settings
        diagnosis = auth.diagnose_kubeconfig(options, os.environ)
        if diagnosis is None and isinstance(exc, (MissingLibrary, Unauthorized)):
            raise
        default_hint = "Pass ``-e pc_kubeconfig=PATH``, or set K8S_AUTH_HOST and K8S_AUTH_API_KEY."
        problem, hint = diagnosis or (" ".join(str(exc).split()), default_hint)
        raise Unreachable(end_sentence(f"Cannot connect to Kubernetes: {problem}"), hint) from exc


def connect_with_kubernetes_core(options: t.Mapping[str, t.Any]) -> Connection:
    """Open a connection with the settings that kubernetes.core derives from the options and environment."""
    try:  # imported late: these imports are slow, and a direct connection does not need them
        import kubernetes
        from ansible_collections.kubernetes.core.plugins.module_utils.k8s import client as core
    except ImportError as exc:
        raise compat.build_missing_library_error("Cannot connect to Kubernetes", exc) from exc
    with credentials.capture_credential_errors() as plugin_errors:
        spec = core._create_auth_spec(None, **options)
        config = credentials.authenticate_with_timeout(
            lambda: core._create_configuration(spec), credentials.CREDENTIAL_PLUGIN_TIMEOUT_SECONDS
        )
    headers = dict(core._create_headers(None, **options))
    for setting in config.auth_settings().values():
        if setting["in"] == "header" and setting["value"]:
            headers[setting["key"]] = setting["value"]
    # A proxy does not affect the credentials, so ignore it when checking whether they are renewed.
    env_without_proxy = {
        name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")
    }
    settings = auth.read_basic_connection_settings(options, env_without_proxy)
    cert = credentials.read_pem(config.cert_file)
    ca = config.ssl_ca_cert if os.path.isfile(config.ssl_ca_cert or "") else None
    return Connection(
        str(config.host),
        headers,
        kubernetes.client.ApiClient(config).rest_client.pool_manager,
        cert,
        settings is None or settings.is_auto_renewed,
        credentials.read_pem(ca),
        "" if "authorization" in headers or cert else plugin_errors.error_message,
    )


def _connect_with_urllib3(settings: auth.ConnectionSettings) -> Connection:
    """Open a connection without the Kubernetes client.

    All connections share one TLS context. The certificate is therefore parsed only once, and an inline key is
    on disk only for a moment.
    """
    verify_mode = ssl.CERT_REQUIRED if settings.verify else ssl.CERT_NONE
    context = urllib3.util.ssl_.create_urllib3_context(cert_reqs=verify_mode)
    if isinstance(settings.ca, bytes):
        context.load_verify_locations(cadata=settings.ca.decode())
    elif settings.ca:
        context.load_verify_locations(settings.ca)
    else:
        context.load_default_certs()
    if settings.cert:
        with (
            credentials.provide_pem_file(settings.cert) as cert_path,
            credentials.provide_pem_file(settings.key or settings.cert) as key_path,
        ):
            # Without a password argument, OpenSSL would prompt on the terminal.
            context.load_cert_chain(cert_path, key_path, password="")
    # urllib3 sets the ALPN protocols again for every connection. That races inside OpenSSL with another
    # thread's handshake, so set them once and disable the setter.
    context.set_alpn_protocols(["http/1.1"])
    context.set_alpn_protocols = lambda alpn_protocols: None  # type: ignore[method-assign]
    if not settings.verify:
        urllib3.disable_warnings()
    server_name_kwargs: dict[str, t.Any] = (
        {"server_hostname": settings.tls_server_name} if settings.tls_server_name else {}
    )
    headers = {"authorization": f"Bearer {settings.token}"} if settings.token else {}
    pool = urllib3.PoolManager(ssl_context=context, **server_name_kwargs)
    client_cert, ca_cert = credentials.read_pem(settings.cert), credentials.read_pem(settings.ca)
    return Connection(settings.host, headers, pool, client_cert, settings.is_auto_renewed, ca_cert)
