# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Logs in with kubernetes.core's client, which combines the connection options with a kubeconfig.

``get_api_client`` would continue with API discovery. This file calls only its first step, the login.
"""

from __future__ import annotations

import contextlib
import os
import tempfile
import threading
import typing as t

from ...base import compat
from ...base.aliases import Object
from ...base.errors import MissingLibrary, PcError
from ...base.redact import format_safe_excerpt
from . import credentials
from .kubeconfig import OTHER_KUBECONFIG_HINT, build_settings_error

# The Kubernetes client's modules import each other, so concurrent imports in ``fleet`` can deadlock.
_IMPORT_LOCK = threading.Lock()


class Login(t.NamedTuple):
    """The result of a login. ``ca``, ``cert`` and ``key`` are each a path (str) or PEM content (bytes)."""

    token: str
    verify: bool
    tls_server_name: str
    ca: str | bytes | None
    cert: str | bytes | None
    key: str | bytes | None


class _LoginState(threading.local):
    """What the Kubernetes client keeps for the whole process, kept for one login in one thread instead.

    Otherwise, concurrent logins would swap their credentials, and a login with a token would also present the
    previous login's certificate. Private keys would stay in temporary files, and outlast a killed process.
    """

    def __init__(self) -> None:
        self.configuration: t.Any = None
        self.content_by_path: dict[str, bytes] = {}
        self.exit_stack = contextlib.ExitStack()  # deletes the temporary files

    def replace_global_state(self, configuration_class: t.Any, kube_config: t.Any) -> None:
        """Make the Kubernetes client use this object."""

        def store_configuration(configuration: t.Any) -> None:
            self.configuration = configuration

        def take_configuration() -> t.Any:
            configuration, self.configuration = self.configuration, None
            return configuration or configuration_class()

        configuration_class.set_default = staticmethod(store_configuration)
        configuration_class.get_default_copy = staticmethod(take_configuration)
        kube_config._create_temp_file_with_content = self._create_file

    def _create_file(self, content: str | bytes, *_arguments: object, **_options: object) -> str:
        data = content.encode() if isinstance(content, str) else content
        descriptor, path = tempfile.mkstemp()
        self.exit_stack.callback(os.remove, path)
        with open(descriptor, "wb") as file:
            file.write(data)
        self.content_by_path[path] = data
        return path


_state = _LoginState()


def import_client() -> t.Any:
    """Return kubernetes.core's client module. It is imported late, because action plugins never log in.

    :raises MissingLibrary: kubernetes.core or the Kubernetes client is not installed.
    """
    with _IMPORT_LOCK:
        try:
            from kubernetes.client import Configuration
            from kubernetes.config import kube_config
        except ImportError as exc:
            raise compat.build_missing_library_error("Cannot connect to Kubernetes", exc) from exc
        try:
            from ansible_collections.kubernetes.core.plugins.module_utils.k8s import client
        except ImportError as exc:
            raise MissingLibrary(
                f"Cannot connect to Kubernetes: the collection kubernetes.core cannot be imported ({exc}).",
                "Install the collection with ``ansible-galaxy collection install kubernetes.core``.",
            ) from exc
    _state.replace_global_state(Configuration, kube_config)
    return client


def log_in(options: Object, cluster: Object, user: Object, cluster_path: str = "") -> Login:
    """Return the credentials and TLS settings. This runs the user's credential plugin, if there is one.

    :param options: the connection options under kubernetes.core's internal names, such as ``verify_ssl``.
    :param cluster: the fields of a kubeconfig's cluster. ``user`` has those of its user.
    :param cluster_path: the kubeconfig that defines the cluster. A credential plugin runs in its directory.
    :raises Unreachable: the client rejects the settings.
    """
    client = import_client()
    from kubernetes.config.kube_config import ConfigNode

    kubeconfig = {
        "current-context": "context",
        "contexts": [{"name": "context", "context": {"cluster": "cluster", "user": "user"}}],
        "clusters": [ConfigNode("cluster", {"name": "cluster", "cluster": cluster}, cluster_path or None)],
        "users": [{"name": "user", "user": user}],
    }
    try:
        with _state.exit_stack:
            loaded = client._create_configuration({"kubeconfig": kubeconfig, **options})
    except Exception as exc:  # the libraries raise many types, and all mean unusable settings
        raise build_library_error(exc) from None
    paths = loaded.ssl_ca_cert, loaded.cert_file, loaded.key_file
    ca, cert, key = (_state.content_by_path.pop(path, path) for path in paths)
    token = str(next(iter(loaded.api_key.values()), "")).removeprefix("Bearer ")
    return Login(token, loaded.verify_ssl, loaded.tls_server_name or "", ca, cert, key)


def build_library_error(exc: Exception) -> PcError:
    """Return the error for settings that a library rejects. The library's text may quote credentials."""
    return build_settings_error(
        "The certificates, credentials or proxy for the Kubernetes API server cannot be used: "
        f"{format_safe_excerpt(credentials.hide_secrets(str(exc)))}",
        f"Check the files that the kubeconfig and the K8S_AUTH variables name. {OTHER_KUBECONFIG_HINT}",
    )
