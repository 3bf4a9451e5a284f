# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Applies and deletes objects with kubernetes.core's client, over the module's own connection.

With a connection of its own, kubernetes.core would read the credentials by other rules, drop a kubeconfig's
impersonation, and quote a malformed token in its error. Here it never receives the credentials.
"""

from __future__ import annotations

import typing as t
from urllib.parse import urlencode

from .. import compat
from ..aliases import Object
from ..errors import MissingLibrary
from .client import Kube
from .http import rest

_QUERY_NAME_BY_PARAMETER = {"field_manager": "fieldManager", "force_conflicts": "force"}


class CoreWriter:
    """Writes namespaced objects. A failed request raises this collection's usual errors."""

    def __init__(self, kube: Kube) -> None:
        """Load kubernetes.core's client. This sends no request.

        :raises MissingLibrary: kubernetes.core or the Kubernetes client is not installed.
        """
        try:  # imported late: a run that writes nothing saves the time
            from ansible_collections.kubernetes.core.plugins.module_utils.k8sdynamicclient import (
                K8SDynamicClient,
            )
            from kubernetes import client, dynamic
        except ImportError as exc:
            raise _build_import_error(exc) from exc

        def send_request(method: str, path: str, body: Object | None = None, **params: t.Any) -> t.Any:
            query = {name: params[key] for key, name in _QUERY_NAME_BY_PARAMETER.items() if params.get(key)}
            response = kube.send_request(
                method.upper(),
                f"{path}?{urlencode(query)}" if query else path,
                self._action,
                body,
                params.get("content_type", "application/json"),
            )
            if method != "get":
                return response
            if response is None:
                raise dynamic.exceptions.NotFoundError(client.ApiException(status=404))
            return dynamic.ResourceInstance(self._client, response)

        self._action = ""  # follows "Cannot" in an error message
        self._resource_class = dynamic.Resource
        # Discovery is not needed, because ``rest`` has the path of every kind.
        self._client = K8SDynamicClient(client.ApiClient(), discoverer=lambda *_arguments: None)
        self._client.request = send_request

    def apply(self, obj: Object) -> None:
        """Apply the object with server-side apply, and take over the fields of other field managers."""
        self._action = f"apply {obj['kind']} {obj['metadata']['name']}"
        self._client.apply(
            self._build_resource(obj),
            obj,
            server_side=True,
            field_manager=rest.FIELD_MANAGER,
            force_conflicts="true",
        )

    def delete(self, obj: Object) -> None:
        """Delete the object, if it still exists."""
        meta = obj["metadata"]
        self._action = f"delete {obj['kind']} {meta['name']}"
        self._client.delete(self._build_resource(obj), name=meta["name"], namespace=meta["namespace"])

    def _build_resource(self, obj: Object) -> t.Any:
        path, plural, is_namespaced = rest.API_RESOURCE_BY_KIND[obj["kind"]]
        group, _slash, version = obj["apiVersion"].rpartition("/")
        return self._resource_class(
            path.partition("/")[0],
            group,
            version,
            obj["kind"],
            is_namespaced,
            name=plural,
            client=self._client,
        )


def _build_import_error(exc: ImportError) -> MissingLibrary:
    if not (exc.name or "").startswith("ansible_collections"):
        return compat.build_missing_library_error("Cannot write Kubernetes objects", exc)
    return MissingLibrary(
        "Cannot write Kubernetes objects: the collection kubernetes.core is not installed.",
        "Install the collection with ``ansible-galaxy collection install kubernetes.core``.",
    )
