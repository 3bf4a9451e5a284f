# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The connection options of every module, and the API client that they describe."""

from __future__ import annotations

import typing as t

from ..base.aliases import Object
from ..base.errors import raise_first
from ..base.options import ModuleOptions
from ..cluster.layout import check_layout_is_known
from ..cluster.names import check_no_controller_owner
from ..k8s.client import Kube

# kubernetes.core's connection options, word for word (compared by tests/unit/test_contract.py).
AUTH_SPEC: dict[str, t.Any] = {
    "kubeconfig": {"type": "raw"},
    "context": {},
    "host": {},
    "api_key": {"no_log": True},
    "username": {},
    "password": {"no_log": True},
    "validate_certs": {"type": "bool", "aliases": ["verify_ssl"]},
    "ca_cert": {"type": "path", "aliases": ["ssl_ca_cert"]},
    "client_cert": {"type": "path", "aliases": ["cert_file"]},
    "client_key": {"type": "path", "aliases": ["key_file"]},
    "proxy": {"type": "str"},
    "no_proxy": {"type": "str"},
    "proxy_headers": {
        "type": "dict",
        "options": {
            "proxy_basic_auth": {"type": "str", "no_log": True},
            "basic_auth": {"type": "str", "no_log": True},
            "user_agent": {"type": "str"},
        },
    },
    "persist_config": {"type": "bool"},
    "impersonate_user": {},
    "impersonate_groups": {"type": "list", "elements": "str"},
}


def create_kube_client(params: ModuleOptions, read_only: bool) -> Kube:
    """Return a new Kubernetes API client for the module's connection options.

    The client raises Refused as soon as it reads a StatefulSet that this module must not touch. That is early
    enough, because every module reads the StatefulSet before its first write.

    :param read_only: the module changes nothing, so another controller may own the StatefulSet.
    """
    kube = Kube(params.select(AUTH_SPEC), params.request_timeout)
    managed = ("StatefulSet", params.namespace, params.name)

    def check_statefulset(kind: str, obj: Object) -> None:
        meta = obj["metadata"]
        if (kind, meta.get("namespace"), meta["name"]) == managed:
            raise_first(check_layout_is_known(obj))
            raise_first([] if read_only else check_no_controller_owner(obj))

    kube.on_object_read = check_statefulset
    return kube
