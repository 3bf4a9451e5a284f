# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Applies a cluster's object defaults to new objects. Module options override inherited values."""

from __future__ import annotations

from functools import cached_property

from ..base.aliases import Object
from ..base.options import ModuleOptions
from ..k8s.client import Kube
from . import object_defaults


class DefaultsInjector:
    """Adds labels, annotations and pod settings to each object before it is created."""

    def __init__(self, kube: Kube, params: ModuleOptions) -> None:
        self._kube = kube
        self._params = params
        self._namespace = params.namespace
        self._name = params.name

    @cached_property
    def _statefulset(self) -> Object | None:
        """The cluster's StatefulSet. It is read once, when the first object is created."""
        return self._kube.get("StatefulSet", self._name, self._namespace)

    def inherit_from_statefulset(self, statefulset: Object | None) -> None:
        """Inherit the defaults from this StatefulSet instead of reading the StatefulSet from Kubernetes.

        With None, nothing is inherited, and the defaults come only from the module options.
        """
        self._statefulset = statefulset
        self._defaults = self._build_defaults()

    def add_defaults(self, obj: Object) -> Object:
        """Return a copy of the object with the default labels, annotations and pod settings added."""
        defaults = self._defaults
        # Without a StatefulSet, a pod is only created as a dry run that tests admission for a member.
        is_helper_pod = self._statefulset is not None and obj["kind"] in object_defaults.HELPER_WORKLOAD_KINDS
        return object_defaults.apply_defaults(
            obj, defaults, self._namespace, self._limit_ranges if is_helper_pod else ()
        )

    @cached_property
    def _defaults(self) -> object_defaults.ObjectDefaults:
        return self._build_defaults()

    def _build_defaults(self) -> object_defaults.ObjectDefaults:
        return object_defaults.inherit_from_statefulset(
            self._statefulset,
            object_defaults.read_object_defaults(self._params),
            self._read_service_selectors(),
        )

    @cached_property
    def _limit_ranges(self) -> list[Object]:
        """The namespace's LimitRanges."""
        return self._kube.list_objects("LimitRange", self._namespace).items

    def _read_service_selectors(self) -> list[Object]:
        """Return the label selectors of the members' Services. Helper (non-member) pods must not match them.

        The list is empty if helper pods inherit no labels.
        """
        statefulset = self._statefulset
        if statefulset is None or not object_defaults.has_inheritable_labels(statefulset):
            return []

        selectors = []
        for name in sorted({self._name, str(statefulset["spec"].get("serviceName") or self._name)}):
            service = self._kube.get("Service", name, self._namespace)
            selectors.append((service or {}).get("spec", {}).get("selector") or {})
        return selectors
