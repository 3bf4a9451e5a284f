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
    MISSING: ImportError | None = exc
else:
    MISSING = None

POOL = 64  # connections; more questions at once than this wait for one another
# A firewall forgets idle connections, and swallows what is sent on them then: they say that they live.
_ALIVE = {"TCP_NODELAY": 1, "TCP_KEEPIDLE": 20, "TCP_KEEPINTVL": 5, "TCP_KEEPCNT": 3}
SOCKET = [
    (socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1),
    *((socket.IPPROTO_TCP, getattr(socket, k), v) for k, v in _ALIVE.items() if hasattr(socket, k)),
]


class Connection(t.NamedTuple):
    """An open way to a cluster; ``headers`` go with every request."""

    host: str
    headers: dict[str, str]
    pool: urllib3.PoolManager
    cert: bytes = b""  # the client's
    renewed: bool = True  # whoever made this login makes another before it ends
    ca: bytes = b""  # by which the server is known
    failed: str = ""  # why the program that is to log in has given nothing

    @property
    def token(self) -> str:
        """What is shown as a bearer; empty where nothing is."""
        return self.headers.get("authorization", "").removeprefix("Bearer ")

    @property
    def shown(self) -> tuple[object, ...]:
        """All that tells one login from another."""
        return self.headers, self.cert, self.ca


def open_connection(options: t.Mapping[str, t.Any]) -> Connection:
    if named := auth.overruled(options, os.environ):
        hint = f"unset K8S_AUTH_HOST, or leave {named[0]} (pc_{named[0]}) away"
        raise BadInput(*named, "is not the cluster that K8S_AUTH_HOST names, which goes before it", hint)
    try:
        if MISSING:
            raise compat.build_missing_library_error("cannot talk to Kubernetes", MISSING)
        plain = auth.plain(options, os.environ)
        found = through_core(options) if plain is None else _open(plain)
        found.pool.connection_pool_kw |= {"maxsize": POOL, "socket_options": SOCKET}
        return found
    except Exception as exc:  # the client raises whatever its parsers raise; all mean: no usable settings
        wrong = auth.problem(options, os.environ)
        if wrong is None and isinstance(exc, (MissingLibrary, Unauthorized)):
            raise
        usual = "name one: -e pc_kubeconfig=PATH, or K8S_AUTH_HOST and K8S_AUTH_API_KEY"
        said, hint = wrong or (" ".join(str(exc).split()), usual)
        raise Unreachable(f"no usable connection to a cluster: {said}", hint) from exc


def through_core(options: t.Mapping[str, t.Any]) -> Connection:
    """What kubernetes.core makes of the options and the environment."""
    try:  # here, not above: this import is the cost that a plain connection saves
        import kubernetes
        from ansible_collections.kubernetes.core.plugins.module_utils.k8s import client as core
    except ImportError as exc:
        raise compat.build_missing_library_error("cannot talk to Kubernetes", exc) from exc
    with credentials.hearing() as heard:
        spec = core._create_auth_spec(None, **options)
        config = credentials.in_time(lambda: core._create_configuration(spec), credentials.LOGIN_SECONDS)
    headers = dict(core._create_headers(None, **options))
    for setting in config.auth_settings().values():
        if setting["in"] == "header" and setting["value"]:
            headers[setting["key"]] = setting["value"]
    # A proxy changes the way, and not the login.
    direct = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}
    plain = auth.plain(options, direct)
    cert = credentials.content(config.cert_file)
    ca = config.ssl_ca_cert if os.path.isfile(config.ssl_ca_cert or "") else None
    return Connection(
        str(config.host),
        headers,
        kubernetes.client.ApiClient(config).rest_client.pool_manager,
        cert,
        plain is None or plain.renewed,
        credentials.content(ca),
        "" if "authorization" in headers or cert else heard.told,
    )


def _open(found: auth.Settings) -> Connection:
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
        with credentials.as_file(found.cert) as cert, credentials.as_file(found.key or found.cert) as key:
            context.load_cert_chain(cert, key, password="")  # with none, OpenSSL would ask at the terminal
    # urllib3 sets this again for each connection; while another thread shakes hands, that is a race inside
    # OpenSSL.
    context.set_alpn_protocols(["http/1.1"])
    context.set_alpn_protocols = lambda alpn_protocols: None  # type: ignore[method-assign]
    if not found.verify:
        urllib3.disable_warnings()
    name: dict[str, t.Any] = {"server_hostname": found.server_name} if found.server_name else {}
    headers = {"authorization": f"Bearer {found.token}"} if found.token else {}
    pool = urllib3.PoolManager(ssl_context=context, **name)
    shown, trusted = credentials.content(found.cert), credentials.content(found.ca)
    return Connection(found.host, headers, pool, shown, found.renewed, trusted)
