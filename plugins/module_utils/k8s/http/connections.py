# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Opens a pool of TLS connections to the API server, with the credentials of a login.

The Kubernetes client's own pool reads the key files again for every connection, rejects the certificates of
older clusters, and drops the password in a proxy's URL.
"""

from __future__ import annotations

import contextlib
import os
import socket
import ssl
import typing as t
import warnings
from collections.abc import Mapping
from urllib.parse import urlsplit

from ...base import compat
from ...base.errors import PcError
from ..login import auth, core_client, credentials, proxies

with contextlib.suppress(ImportError):  # the login reports the missing library
    import urllib3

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
    """A connection pool for one API server, and the settings with which it was opened."""

    settings: auth.ConnectionSettings
    pool: urllib3.PoolManager
    client_cert: bytes = b""  # PEM
    ca_cert: bytes = b""  # PEM; verifies the API server's certificate

    @property
    def credential_identity(self) -> tuple[object, ...]:
        """Return a value that is equal for two connections only if they use the same credentials."""
        return self.settings.build_headers(), self.client_cert, self.ca_cert

    def build_headers(self, extra: Mapping[str, str]) -> urllib3.HTTPHeaderDict:
        """Return the headers of a request: those that identify the user, and ``extra``."""
        headers = urllib3.response.HTTPHeaderDict(extra)  # urllib3 1.26 does not export the class
        for name, value in self.settings.build_headers():
            # http.client encodes a header as Latin-1, but the API server expects UTF-8.
            headers.add(name, value.encode().decode("latin-1"))
        return headers


def open_connection(options: Mapping[str, t.Any]) -> Connection:
    """Open a connection pool to the API server that the options and the environment specify.

    :raises BadInput: ``K8S_AUTH_HOST`` would override the ``context`` or ``kubeconfig`` option.
    :raises MissingLibrary: a required library or collection is not installed.
    :raises Refused: the settings are ambiguous, or contain a value that cannot be sent.
    :raises Unauthorized: the credential plugin timed out.
    :raises Unreachable: the connection settings are unusable.
    """
    settings = auth.read_connection_settings(options, os.environ, run_plugin=True)
    try:
        pool = _create_pool(settings, _create_tls_context(settings))
        ca_cert = credentials.read_pem(settings.ca if settings.verify else None)
        return Connection(settings, pool, credentials.read_pem(settings.cert), ca_cert)
    except PcError:
        raise
    except Exception as exc:  # the libraries raise many types, and all mean unusable settings
        raise core_client.build_library_error(exc) from None


def _create_tls_context(settings: auth.ConnectionSettings) -> ssl.SSLContext:
    """Return the TLS context that all connections share.

    The certificate is therefore parsed only once, and an inline key is on disk only for a moment.
    """
    verify_mode = ssl.CERT_REQUIRED if settings.verify else ssl.CERT_NONE
    context = urllib3.util.ssl_.create_urllib3_context(cert_reqs=verify_mode)
    # Verify as kubectl does, on every Python. The certificates of older EKS and GKE clusters lack the key
    # identifiers that strict verification demands, and a kubeconfig may name an intermediate CA.
    context.verify_flags = context.verify_flags & ~ssl.VERIFY_X509_STRICT | ssl.VERIFY_X509_PARTIAL_CHAIN
    if settings.verify and settings.ca:
        context.load_verify_locations(cadata=credentials.read_pem(settings.ca).decode("ascii", "ignore"))
    elif settings.verify and settings.host.startswith("https"):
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
    return context


def _create_pool(settings: auth.ConnectionSettings, context: ssl.SSLContext) -> urllib3.PoolManager:
    if not settings.verify:
        urllib3.disable_warnings()
    arguments: dict[str, t.Any] = {"maxsize": MAX_POOL_CONNECTIONS, "socket_options": SOCKET_OPTIONS}
    if settings.host.startswith("https"):
        arguments |= {"ssl_context": context, "server_hostname": settings.tls_server_name or None}
    if not settings.proxy:
        return urllib3.PoolManager(**arguments)

    url = urlsplit(settings.proxy)
    url_credentials = proxies.get_url_credentials(settings.proxy)
    url = url._replace(netloc=url.netloc.rpartition("@")[2])  # urllib3 puts this URL into its errors
    if not url.scheme.startswith("socks"):
        header_options: dict[str, t.Any] = {"proxy_basic_auth": url_credentials or None}
        header_options |= settings.proxy_headers
        headers = urllib3.util.make_headers(**header_options)
        if url.scheme == "https" and settings.host.startswith("https"):
            arguments["proxy_ssl_context"] = context  # as in kubectl, the cluster's CA verifies the proxy
        return urllib3.ProxyManager(url.geturl(), proxy_headers=headers, **arguments)

    try:
        with warnings.catch_warnings(action="ignore"):  # the error below says what is missing
            from urllib3.contrib.socks import SOCKSProxyManager
    except ImportError as exc:
        raise compat.build_missing_library_error("Cannot connect through a SOCKS proxy", exc) from exc
    if url.scheme == "socks5":  # as in kubectl, the proxy resolves the API server's name
        url = url._replace(scheme="socks5h")
    username, _colon, password = url_credentials.partition(":")
    return SOCKSProxyManager(url.geturl(), username or None, password or None, **arguments)
