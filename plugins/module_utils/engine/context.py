# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The context that the implementation of every module receives."""

from __future__ import annotations

import os
import typing as t
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property

from ..base.aliases import Object
from ..base.errors import PcError, Refused
from ..base.options import ModuleOptions
from ..base.progress import Progress
from ..base.wait import Waiter
from ..cluster.defaults_injector import DefaultsInjector
from ..cluster.names import AUTO_PROFILE, choose_profile
from ..k8s.client import Kube
from ..k8s.http.pod_routes import PodRoutes
from ..k8s.login.auth import read_connection_settings
from ..k8s.rbac.check import require_permissions
from ..k8s.rbac.model import Need, Target
from ..server.profiles import PROFILES, Profile
from .connection import AUTH_SPEC, create_kube_client

CLUSTER_SPEC: dict[str, t.Any] = {
    "namespace": {"type": "str", "default": "robustmq"},
    "name": {"type": "str", "default": "placement-center"},
    "profile": {"type": "str", "default": AUTO_PROFILE, "choices": [AUTO_PROFILE, *sorted(PROFILES)]},
    "request_timeout": {"type": "int", "default": 5},
}


class Lock(t.Protocol):
    """What an operation's code may do with its lock. ``ClusterLock`` implements this."""

    operation: str  # the name that the Lease and the receipt show
    has_inherited_block: bool  # a killed run has blocked evictions, until the cluster is healthy

    @property
    def is_held(self) -> bool:
        """Whether the operation has the Lease and may write."""

    @property
    def is_overdue(self) -> bool:
        """Whether the Lease was not renewed in time, and is not known to be lost."""

    @property
    def loss_description(self) -> str:
        """How the operation lost the Lease; empty if the Lease is not lost."""

    def hand_over(self) -> str:
        """Keep the Lease for the playbook's next task, and return the holder that the task must name."""

    def on_release(self, undo: Callable[[], object]) -> None:
        """Call ``undo`` when the operation ends, before the Lease is released."""

    def annotate_on_release(self, annotations: Mapping[str, str]) -> None:
        """Add annotations to the Lease when it is released. Do nothing if the Lease was not taken."""


@dataclass(frozen=True)
class ModuleContext:
    """Everything that a module's code works with: options, API client, progress log, waiter and lock."""

    options: ModuleOptions
    check_mode: bool
    read_only: bool = False  # the module does not change the StatefulSet or its members
    needs: Sequence[Need] = ()  # the permissions to check before the first request
    warnings: list[str] = field(default_factory=list)  # from steps that several operations share
    # The broker's failed writes during each operation of this module run; None if a count is unknown.
    failed_write_counts: list[int | None] = field(default_factory=list)
    broker_restarts: list[Object] = field(default_factory=list)  # of this module run, for its result
    # The locks of the running operations, innermost last: one operation may run another as a step.
    locks: list[Lock] = field(default_factory=list)

    @property
    def namespace(self) -> str:
        """The cluster's namespace."""
        return self.options.namespace

    @property
    def name(self) -> str:
        """The StatefulSet's name."""
        return self.options.name

    def with_check_mode(self, check_mode: bool) -> ModuleContext:
        """Return this context in or out of check mode. Both share the API client, lock and warnings."""
        return self._derive(check_mode=check_mode)

    def with_options(self, options: ModuleOptions) -> ModuleContext:
        """Return this context with other options: completed ones, or those of an operation that is a step."""
        other = self._derive(options=options)
        vars(other)["progress"] = self.progress
        return other

    def _derive(self, **changes: t.Any) -> ModuleContext:
        other = replace(self, **changes)
        shared = ("kube", "profile", "object_defaults", "username", "_pod_routes")
        vars(other).update({name: value for name, value in vars(self).items() if name in shared})
        return other

    def identify_cluster(self) -> tuple[str, str, str]:
        """Return the API server's URL, the namespace and the name. Unusable settings give an empty URL."""
        try:
            url = read_connection_settings(self.options.select(AUTH_SPEC), os.environ).host
        except PcError:
            url = ""
        return url, self.namespace, self.name

    @cached_property
    def progress(self) -> Progress:
        """The writer for progress lines."""
        return Progress(self.options.progress_file, self.check_mode)

    def log(self, line: str) -> None:
        """Write one progress line."""
        self.progress.log(line)

    @cached_property
    def kube(self) -> Kube:
        """The API client. It connects on first use, so that invalid options are reported first.

        :raises Forbidden: the account is missing a permission that the module needs.
        """
        kube = self.create_api_client()
        require_permissions(kube, self.permission_target, self.needs)
        return kube

    @cached_property
    def username(self) -> str:
        """The Kubernetes user who runs the module; empty if the API server does not report it."""
        try:
            return self.kube.read_username()
        except PcError:
            return ""

    @property
    def permission_target(self) -> Target:
        """The namespaces and the name to which the module's permissions apply."""
        drill_namespace = self.options.scratch or self.options.variables.get("pc_drill_namespace")
        return Target(self.namespace, self.name, str(drill_namespace or ""))

    def require_permissions(self, *needs: Need) -> None:
        """Raise Forbidden unless the account meets needs that depend on the cluster's state."""
        require_permissions(self.kube, self.permission_target, needs)

    def create_api_client(self) -> Kube:
        """Return a client with its own connections, for a thread that must not wait for other requests."""
        kube = create_kube_client(self.options, self.read_only)
        kube.pod_router.routes = self._pod_routes
        if self.options.labels is not None:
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
        return DefaultsInjector(self.kube, self.options)

    @cached_property
    def profile(self) -> Profile:
        """The profile that describes the cluster's server version. The first access reads the StatefulSet.

        :raises Refused: the ``profile`` option differs from the StatefulSet's profile annotation.
        """
        return self.choose_server_profile(self.kube.get("StatefulSet", self.name, self.namespace))

    def choose_server_profile(self, statefulset: Object | None) -> Profile:
        """Return the server profile for a StatefulSet that was already read."""
        return choose_profile(statefulset, self.options.profile)

    @property
    def lock(self) -> Lock:
        """The lock of the operation that is running. Only code inside an operation may use it."""
        return self.locks[-1]

    @property
    def has_lease(self) -> bool:
        """Whether the running operation has the Lease and may write."""
        return bool(self.locks) and self.lock.is_held

    @cached_property
    def waiter(self) -> Waiter:
        """The polling helper. It times out after ``step_timeout``."""
        return Waiter(self.options.step_timeout)

    @property
    def lease_loss_description(self) -> str:
        """Who took the Lease from this run, or how else the run lost it; empty if the Lease is not lost."""
        return next(filter(None, (lock.loss_description for lock in self.locks.copy())), "")

    @property
    def is_lease_overdue(self) -> bool:
        """Whether the run's Lease was not renewed in time, so that another run may have taken it."""
        return any(lock.is_overdue for lock in self.locks.copy())

    def find_reason_to_stop(self) -> Refused | None:
        """Return an error if this run has lost its Lease or the playbook has ended, and otherwise None."""
        if self.lease_loss_description:
            return Refused(
                "lease_lost",
                "This run lost its Lease (the lock on the cluster): another operation took the Lease, or this"
                " run could not renew the Lease.",
            )
        if self.progress.abandoned:
            return Refused("abandoned", "The ansible-playbook process that started this run has ended.")
        return None

    def raise_if_run_must_stop(self) -> None:
        """Raise Refused if this run has lost its Lease or the playbook has ended."""
        if error := self.find_reason_to_stop():
            subject = f"The {self.lock.operation} operation" if self.locks else "The module"
            raise Refused(error.reason, f"{subject} stopped: {error}")
