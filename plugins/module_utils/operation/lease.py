# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Lease of a cluster: one operation at a time, and the rules of taking it.

Clocks of two machines are never compared for less than a minute: a holder counts as gone once its Lease
has stood still for its whole duration by the clock of the one who waits.
"""

from __future__ import annotations

import contextlib
import os
import secrets
import socket
import threading
import time
import typing as t

from ..aliases import Object
from ..cluster import names
from ..errors import Conflict, Forbidden, PcError, Refused, Unreachable, raise_first
from ..k8s.client import Kube
from . import disruption_budget
from .lease_rules import (
    LEASE_DURATION_SECONDS,
    MAX_LEASE_DURATION_SECONDS,
    build_acquired_lease_spec,
    decide_lease_action,
    describe_holder,
    format_micro_time,
    get_holder_identity,
)


def check_for_unfinished_restore(kube: Kube, namespace: str, name: str) -> list[Refused]:
    """Why nothing else may change the cluster now: a restore is under way, and stands on what is there. It
    keeps no Lease while nobody runs it.

    The check is skipped for an account that may not read ConfigMaps, as with an earlier release's Role for
    ``replace_member``.
    """
    try:
        backup = names.get_unfinished_restore_backup(
            kube.get("ConfigMap", names.restore_config_map_name(name), namespace)
        )
    except Forbidden:
        return []
    return [Refused("restore_unfinished", f"a restore from backup {backup} is under way")] if backup else []


class LeaseHolder(t.Protocol):
    """What the loop needs from the Lease."""

    @property
    def lease_lost_to(self) -> str:
        """Who has the Lease instead of this run; empty if it was not lost."""

    def take_lease(self) -> None:
        """Get it, if it is not had yet."""

    @property
    def has_lease(self) -> bool:
        """May we still act?"""


RENEW_INTERVAL_SECONDS = 5.0  # seconds between two renewals
# A write that began while the Lease was held must have landed before another may take it: the rest is one
# request's time.
RENEW_DEADLINE_SECONDS = LEASE_DURATION_SECONDS - 5.0
STALE_LEASE_WAIT_SECONDS = (
    MAX_LEASE_DURATION_SECONDS + 5.0
)  # how long to wait for a Lease that is no longer renewed
LEASE_POLL_SECONDS = 1.0  # seconds between two looks at another's Lease
OPERATION_RUNNING_HINT = (
    "wait until it has ended; an update can be stopped between two members by the playbook ``pause``; a Lease"
    " whose holder is dead ends by itself within 15 seconds"
)


def read_boot_clock_seconds() -> float:
    """Seconds that go on while the machine sleeps, where it knows."""
    return time.clock_gettime(time.CLOCK_BOOTTIME) if hasattr(time, "CLOCK_BOOTTIME") else time.monotonic()


class Lease:
    """The right to change one cluster, as a context.

    ``held`` is asked before every write. It turns False at once when somebody else is seen to have the
    Lease, for good; and while it could not be renewed for ten seconds, until a renewal proves that nobody
    took it meanwhile.
    """

    def __init__(
        self,
        kube: Kube,
        namespace: str,
        name: str,
        operation: str,
        wait: float = STALE_LEASE_WAIT_SECONDS,
        tell: t.Callable[[str], None] = lambda line: None,
    ) -> None:
        """:param wait: seconds that a Lease which stands still is waited for. :param tell: told once when
        waiting begins.
        """
        self._kube = kube
        self._namespace = namespace
        self._statefulset_name = name
        self._operation = operation
        self.name = f"{name}-operation"
        self.holder_identity = f"{socket.gethostname()}:{os.getpid()}:{secrets.token_hex(4)} {operation}"

        self._max_wait_seconds = wait
        self._log = tell

        self._resource_version = ""
        self._renewed_at = 0.0
        self.lost_to = ""  # who has it instead, or what became of it

        self._stop_event = threading.Event()
        self._renewal_thread = threading.Thread(target=self._renew_until_stopped, name="lease", daemon=True)

    @property
    def is_held(self) -> bool:
        """May we still act?"""
        return not self.lost_to and read_boot_clock_seconds() - self._renewed_at < RENEW_DEADLINE_SECONDS

    def __enter__(self) -> Lease:
        """:raises Refused: another operation has it, or a restore is to be finished first. That is asked now:
            one may have begun since anybody looked, and have been killed.

        :raises Forbidden: leases may not be read or written.
        """
        self._acquire()
        self._renewal_thread.start()
        with contextlib.ExitStack() as given_back:
            given_back.push(self)
            if self._operation != "restore":
                raise_first(check_for_unfinished_restore(self._kube, self._namespace, self._statefulset_name))
            given_back.pop_all()
        with contextlib.suppress(PcError):  # one that a killed run has left closed: ``status`` tells of it
            disruption_budget.allow_evictions(self._kube, self._namespace, self._statefulset_name)
        return self

    def __exit__(self, *_failure: object) -> None:
        self._stop_event.set()
        self._renewal_thread.join()
        if not self.lost_to:
            with contextlib.suppress(PcError):  # what cannot be released ends by itself
                self._patch_spec({"holderIdentity": None})

    # Taking

    def _acquire(self) -> None:
        """Take it; another's that stands still is waited for, and one that is renewed is not."""
        start = since = read_boot_clock_seconds()
        renewed = said = False
        seen: tuple[str, ...] = ()

        while True:
            began = read_boot_clock_seconds()
            lease = self._kube.get("Lease", self.name, self._namespace)
            mark = _get_holder_and_renew_time(lease)
            if mark != seen:
                renewed = bool(seen) and mark[:1] == seen[:1]  # by the same holder
                seen, since = mark, read_boot_clock_seconds()
            turn = decide_lease_action(
                lease,
                self.holder_identity,
                time.time(),
                unchanged_seconds=read_boot_clock_seconds() - since,
                was_renewed=renewed,
            )

            if lease is None or turn.action == "take":
                with contextlib.suppress(Conflict):
                    return self._write_self_as_holder(lease, began)
                continue

            held_by = describe_holder(lease, time.time())
            if (
                turn.action == "refuse"
                or read_boot_clock_seconds() - start + turn.wait_seconds > self._max_wait_seconds
            ):
                raise Refused(
                    "operation_running",
                    f"another operation holds {self.name}: {held_by}",
                    OPERATION_RUNNING_HINT,
                )
            if not said:
                self._log(f"waiting up to {round(turn.wait_seconds)} s to see whether it lives: {held_by}")
                said = True
            self._stop_event.wait(min(LEASE_POLL_SECONDS, turn.wait_seconds))

    def _write_self_as_holder(self, lease: Object | None, began: float) -> None:
        spec = build_acquired_lease_spec(lease, self.holder_identity, time.time())
        if lease is None:
            meta = {
                "name": self.name,
                "namespace": self._namespace,
                "labels": names.build_selector_labels(self._statefulset_name),
            }
            made = self._kube.create(
                {"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": meta, "spec": spec}
            )
            self._resource_version = made["metadata"]["resourceVersion"]
        else:
            self._resource_version = lease["metadata"]["resourceVersion"]
            self._patch_spec(spec)

        self._renewed_at = began

    # Keeping

    def _renew_until_stopped(self) -> None:
        pause = RENEW_INTERVAL_SECONDS
        while not self._stop_event.wait(pause):
            pause = self._renew()

    def _renew(self) -> float:
        """Seconds until the next attempt."""
        began = read_boot_clock_seconds()
        try:
            self._patch_spec({"renewTime": format_micro_time(time.time())})
            self._renewed_at = began
            return RENEW_INTERVAL_SECONDS
        except Unreachable:
            return LEASE_POLL_SECONDS
        except PcError:  # another version, or none: whose is it now?
            return self._recheck_holder()

    def _recheck_holder(self) -> float:
        try:
            lease = self._kube.get("Lease", self.name, self._namespace)
        except PcError:
            return LEASE_POLL_SECONDS

        if lease is None:
            self.lost_to = "the Lease was deleted"
        elif not get_holder_identity(lease):
            self.lost_to = "the Lease was released by somebody else"
        elif get_holder_identity(lease) != self.holder_identity:
            self.lost_to = describe_holder(lease, time.time())
        else:
            self._resource_version = lease["metadata"]["resourceVersion"]
            return LEASE_POLL_SECONDS
        self._stop_event.set()
        return LEASE_POLL_SECONDS

    def _patch_spec(self, spec: Object) -> None:
        patch = {"metadata": {"resourceVersion": self._resource_version}, "spec": spec}
        made = self._kube.merge_patch("Lease", self._namespace, self.name, patch)
        self._resource_version = made["metadata"]["resourceVersion"]


def _get_holder_and_renew_time(lease: Object | None) -> tuple[str, ...]:
    """Changes whenever its holder shows a sign of life; the first part is the holder."""
    if not lease:
        return ()
    return get_holder_identity(lease), str(lease.get("spec", {}).get("renewTime"))
