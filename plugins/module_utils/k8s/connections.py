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
from ..errors import BadInput, MissingLibrary, Unauthorized, Unreachable
from . import auth, credentials

try:
    import urllib3
except ImportError as exc:
    URLLIB3_IMPORT_ERROR: ImportError | None = exc
else:
    URLLIB3_IMPORT_ERROR = None

MAX_POOL_CONNECTIONS = 64  # connections; more questions at once than this wait for one another
# A firewall forgets idle connections, and swallows what is sent on them then: they say that they live.
_TCP_KEEPALIVE_OPTIONS = {"TCP_NODELAY": 1, "TCP_KEEPIDLE": 20, "TCP_KEEPINTVL": 5, "TCP_KEEPCNT": 3}
SOCKET_OPTIONS = [
    (socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1),
    *(
        (socket.IPPROTO_TCP, getattr(socket, k), v)
        for k, v in _TCP_KEEPALIVE_OPTIONS.items()
        if hasattr(socket, k)
    ),
]


class Connection(t.NamedTuple):
    """An open way to a cluster; ``headers`` go with every request."""

    host: str
    headers: dict[str, str]
    pool: urllib3.PoolManager
    client_cert: bytes = b""  # the client's
    is_auto_renewed: bool = True  # whoever made this login makes another before it ends
    ca_cert: bytes = b""  # by which the server is known
    credential_plugin_error: str = ""  # why the program that is to log in has given nothing

    @property
    def bearer_token(self) -> str:
        """What is shown as a bearer; empty where nothing is."""
        return self.headers.get("authorization", "").removeprefix("Bearer ")

    @property
    def credential_identity(self) -> tuple[object, ...]:
        """All that tells one login from another."""
        return self.headers, self.client_cert, self.ca_cert


def open_connection(options: t.Mapping[str, t.Any]) -> Connection:
    if named := auth.find_option_overridden_by_env(options, os.environ):
        hint = f"unset K8S_AUTH_HOST, or leave {named[0]} (pc_{named[0]}) away"
        raise BadInput(*named, "is not the cluster that K8S_AUTH_HOST names, which goes before it", hint)
    try:
        if URLLIB3_IMPORT_ERROR:
            raise compat.build_missing_library_error("cannot talk to Kubernetes", URLLIB3_IMPORT_ERROR)
        plain = auth.read_simple_settings(options, os.environ)
        found = connect_with_kubernetes_core(options) if plain is None else _connect_directly(plain)
        found.pool.connection_pool_kw |= {"maxsize": MAX_POOL_CONNECTIONS, "socket_options": SOCKET_OPTIONS}
        return found
    except Exception as exc:  # the client raises whatever its parsers raise; all mean: no usable settings
        wrong = auth.diagnose_kubeconfig(options, os.environ)
        if wrong is None and isinstance(exc, (MissingLibrary, Unauthorized)):
            raise
        usual = "name one: -e pc_kubeconfig=PATH, or K8S_AUTH_HOST and K8S_AUTH_API_KEY"
        said, hint = wrong or (" ".join(str(exc).split()), usual)
        raise Unreachable(f"no usable connection to a cluster: {said}", hint) from exc


def connect_with_kubernetes_core(options: t.Mapping[str, t.Any]) -> Connection:
    """What kubernetes.core makes of the options and the environment."""
    try:  # here, not above: this import is the cost that a plain connection saves
        import kubernetes
        from ansible_collections.kubernetes.core.plugins.module_utils.k8s import client as core
    except ImportError as exc:
        raise compat.build_missing_library_error("cannot talk to Kubernetes", exc) from exc
    with credentials.capture_credential_errors() as heard:
        spec = core._create_auth_spec(None, **options)
        config = credentials.authenticate_with_timeout(
            lambda: core._create_configuration(spec), credentials.CREDENTIAL_PLUGIN_TIMEOUT_SECONDS
        )
    headers = dict(core._create_headers(None, **options))
    for setting in config.auth_settings().values():
        if setting["in"] == "header" and setting["value"]:
            headers[setting["key"]] = setting["value"]
    # A proxy changes the way, and not the login.
    direct = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}
    plain = auth.read_simple_settings(options, direct)
    cert = credentials.read_pem(config.cert_file)
    ca = config.ssl_ca_cert if os.path.isfile(config.ssl_ca_cert or "") else None
    return Connection(
        str(config.host),
        headers,
        kubernetes.client.ApiClient(config).rest_client.pool_manager,
        cert,
        plain is None or plain.is_auto_renewed,
        credentials.read_pem(ca),
        "" if "authorization" in headers or cert else heard.error_message,
    )


def _connect_directly(found: auth.ConnectionSettings) -> Connection:
    """One TLS context for all connections: a certificate is parsed once, and a key lies in a file for an
    instant only.
    """
    demand = ssl.CERT_REQUIRED if found.verify else ssl.CERT_NONE
    context = urllib3.util.ssl_.create_urllib3_context(cert_reqs=demand)
    if isinstance(found.ca, bytes):
        context.load_verify_locations(cadata=found.ca.decode())
    elif found.ca:
        context.load_verify_locations(found.ca)
    else:
        context.load_default_certs()
    if found.cert:
        with (
            credentials.pem_as_file(found.cert) as cert,
            credentials.pem_as_file(found.key or found.cert) as key,
        ):
            context.load_cert_chain(cert, key, password="")  # with none, OpenSSL would ask at the terminal
    # urllib3 sets this again for each connection; while another thread shakes hands, that is a race inside
    # OpenSSL.
    context.set_alpn_protocols(["http/1.1"])
    context.set_alpn_protocols = lambda alpn_protocols: None  # type: ignore[method-assign]
    if not found.verify:
        urllib3.disable_warnings()
    name: dict[str, t.Any] = {"server_hostname": found.tls_server_name} if found.tls_server_name else {}
    headers = {"authorization": f"Bearer {found.token}"} if found.token else {}
    pool = urllib3.PoolManager(ssl_context=context, **name)
    shown, trusted = credentials.read_pem(found.cert), credentials.read_pem(found.ca)
    return Connection(found.host, headers, pool, shown, found.is_auto_renewed, trusted)
