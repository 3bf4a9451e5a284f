# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The context that the implementation of every module receives."""

from __future__ import annotations

import os
import typing as t
from dataclasses import dataclass, field
from functools import cached_property

from .aliases import Object
from .cluster.defaults_injector import DefaultsInjector
from .cluster.names import AUTO_PROFILE, choose_profile
from .cluster.object_defaults import LABELS_SPEC
from .cluster.observe import Observer
from .cluster.raft import HealthLimits
from .connection import create_kube_client
from .errors import PcError
from .k8s.client import Kube
from .k8s.http.pod_routes import PodRoutes
from .k8s.login.auth import read_connection_settings
from .progress import Progress
from .server.profiles import PROFILES, Profile

CLUSTER_SPEC: dict[str, t.Any] = {
    "namespace": {"type": "str", "default": "robustmq"},
    "name": {"type": "str", "default": "placement-center"},
    "profile": {"type": "str", "default": AUTO_PROFILE, "choices": [AUTO_PROFILE, *sorted(PROFILES)]},
    "request_timeout": {"type": "int", "default": 5},
}


@dataclass(frozen=True)
class ModuleContext:
    """A module's parameters, with the API client and other helpers that are created on first use."""

    params: dict[str, t.Any]
    check_mode: bool
    read_only: bool = False  # the module does not change the StatefulSet or its members
    warnings: list[str] = field(default_factory=list)  # from steps that several operations share
    # The broker's failed writes during each procedure of this module run; None if a count is unknown.
    failed_write_counts: list[int | None] = field(default_factory=list)

    @property
    def namespace(self) -> str:
        """The cluster's namespace."""
        return str(self.params["namespace"])

    @property
    def name(self) -> str:
        """The StatefulSet's name."""
        return str(self.params["name"])

    def identify_cluster(self) -> tuple[str, str, str]:
        """Return the API server's URL, the namespace and the name. Unusable settings give an empty URL."""
        try:
            url = read_connection_settings(self.params, os.environ).host
        except PcError:
            url = ""
        return url, self.namespace, self.name

    @cached_property
    def progress(self) -> Progress:
        """The writer for progress lines."""
        return Progress(self.params.get("progress_file"), self.check_mode)

    @cached_property
    def kube(self) -> Kube:
        """The API client. It connects on first use, so that invalid options are reported first."""
        return self.create_api_client()

    def create_api_client(self) -> Kube:
        """Return a client with its own connections, for a thread that must not wait for other requests."""
        kube = create_kube_client(self.params, self.read_only)
        kube.pod_router.routes = self._pod_routes
        if LABELS_SPEC.keys() <= self.params.keys():
            kube.inject_defaults = self._add_object_defaults
        return kube

    @property
    def is_connected(self) -> bool:
        """Whether the module has created its API client ``kube``."""
        return "kube" in vars(self)

    def close(self) -> None:
        """Close the connections of ``kube``, if the client was created."""
        if self.is_connected:
            self.kube.close()

    @cached_property
    def _pod_routes(self) -> PodRoutes:
        return PodRoutes()

    def _add_object_defaults(self, obj: Object) -> Object:
        return self.object_defaults.add_defaults(obj)

    @cached_property
    def object_defaults(self) -> DefaultsInjector:
        """The labels, annotations and pod settings of every object that the module creates."""
        return DefaultsInjector(self.kube, self.params)

    @cached_property
    def profile(self) -> Profile:
        """The profile that describes the cluster's server version. The first access reads the StatefulSet.

        :raises Refused: the ``profile`` option differs from the StatefulSet's profile annotation.
        """
        return self.choose_server_profile(self.kube.get("StatefulSet", self.name, self.namespace))

    def choose_server_profile(self, statefulset: Object | None) -> Profile:
        """Return the server profile for a StatefulSet that was already read."""
        return choose_profile(statefulset, self.params["profile"])

    def create_observer(self, profile: Profile | None = None, **settings: t.Any) -> Observer:
        """Return an Observer, which reads the current state of the cluster.

        The observer reads the volumes' free space only if the caller passes ``measure=True``.
        """
        settings.setdefault("measure", False)
        return Observer(self.kube, self.namespace, self.name, profile or self.profile, **settings)

    def build_health_limits(self, profile: Profile | None = None) -> HealthLimits:
        """Return the thresholds for health checks, from the options ``max_lag`` and ``min_free_percent``.

        A module that lacks one of these options gets the default threshold.
        """
        max_lag = self.params.get("max_lag", HealthLimits.max_lag)
        min_free_percent = self.params.get("min_free_percent") or 0
        return HealthLimits(max_lag, (profile or self.profile).quorum_ack_stale_ms, min_free_percent)
