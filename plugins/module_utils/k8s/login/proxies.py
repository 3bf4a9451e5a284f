# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the proxy through which the API server is reached."""

from __future__ import annotations

import contextlib
import ipaddress
import sys
from collections.abc import Mapping
from urllib.parse import unquote, urlsplit

from .kubeconfig import build_settings_error

PROXY_SCHEMES = ("http", "https", "socks4", "socks4a", "socks5", "socks5h")


def choose_proxy(
    server: str, proxy_option: str, no_proxy_option: str, kubeconfig_proxy: str, env: Mapping[str, str]
) -> str:
    """Return the URL of the proxy for this API server, or an empty string for a direct connection.

    The option takes precedence over the kubeconfig's ``proxy-url``, and that over the environment. As in
    kubectl, ``NO_PROXY`` does not apply to ``proxy-url``.
    """
    system = _read_system_proxies(env)
    proxy = proxy_option or kubeconfig_proxy or system.get(urlsplit(server).scheme) or system.get("all", "")
    exceptions = no_proxy_option or ("" if kubeconfig_proxy and not proxy_option else system.get("no", ""))
    if not proxy or any(_matches_exception(server, entry) for entry in exceptions.lower().split(",")):
        return ""

    url = proxy if "://" in proxy else f"http://{proxy}"
    with contextlib.suppress(ValueError):
        parts = urlsplit(url)
        if parts.scheme in PROXY_SCHEMES and parts.hostname and parts.port != 0:
            return url
    raise build_settings_error(  # the URL may contain a password
        "The proxy's address is not a valid http, https or socks5 URL.",
        "Correct K8S_AUTH_PROXY, the kubeconfig's proxy-url or HTTPS_PROXY. Percent-encode any special"
        " characters in the password.",
    )


def get_url_credentials(url: str) -> str:
    """Return ``user:password`` from a URL, or an empty string if the URL has no user."""
    parts = urlsplit(url)
    return unquote(f"{parts.username}:{parts.password or ''}") if parts.username else ""


def _read_system_proxies(env: Mapping[str, str]) -> dict[str, str]:
    """Return the proxy for each URL scheme, and the exceptions under the key ``no``."""
    proxies = {
        name.lower().removesuffix("_proxy"): env[name].strip()
        for name in sorted(env)  # lowercase names come last and win, as in other Python programs
        if name.lower().endswith("_proxy") and env[name].strip()
    }
    if not proxies and sys.platform == "darwin":  # macOS stores proxies in its system settings
        import urllib.request

        return urllib.request.getproxies()
    return proxies


def _matches_exception(server: str, entry: str) -> bool:
    """Return whether one ``NO_PROXY`` entry covers the server: a name, a domain, an address or a CIDR."""
    parts = urlsplit(server)
    host, entry = parts.hostname or "", entry.strip()
    if entry == "*":
        return True
    with contextlib.suppress(ValueError):
        return ipaddress.ip_address(host) in ipaddress.ip_network(entry, strict=False)
    domain = entry.lstrip("*.")
    host_and_port = parts.netloc.lower() if parts.port else f"{host}:{443 if parts.scheme == 'https' else 80}"
    return bool(domain) and any(f".{name}".endswith(f".{domain}") for name in (host, host_and_port))
