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
from . import budget
from .lease_rules import (
    DURATION,
    LONGEST,
    decide_lease,
    describe_holder,
    holder_of,
    micro_time,
    taken,
)


def unfinished_restore(kube: Kube, namespace: str, name: str) -> list[Refused]:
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
    def lost(self) -> str:
        """Who has the Lease instead of this run; empty if it was not lost."""

    def take(self) -> None:
        """Get it, if it is not had yet."""

    @property
    def held(self) -> bool:
        """May we still act?"""


RENEW = 5.0  # seconds between two renewals
# A write that began while the Lease was held must have landed before another may take it: the rest is one
# request's time.
FRESH = DURATION - 5.0
WAIT_SECONDS = LONGEST + 5.0  # how long to wait for a Lease that is no longer renewed
LOOK = 1.0  # seconds between two looks at another's Lease
HINT = (
    "wait until it has ended; an update can be stopped between two members by the playbook ``pause``; a Lease"
    " whose holder is dead ends by itself within 15 seconds"
)


def awake() -> float:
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
        wait: float = WAIT_SECONDS,
        tell: t.Callable[[str], None] = lambda line: None,
    ) -> None:
        """:param wait: seconds that a Lease which stands still is waited for. :param tell: told once when
        waiting begins.
        """
        self._kube = kube
        self._namespace = namespace
        self._set = name
        self._operation = operation
        self.name = f"{name}-operation"
        self.me = f"{socket.gethostname()}:{os.getpid()}:{secrets.token_hex(4)} {operation}"

        self._wait = wait
        self._tell = tell

        self._version = ""
        self._renewed = 0.0
        self.lost = ""  # who has it instead, or what became of it

        self._end = threading.Event()
        self._thread = threading.Thread(target=self._keep, name="lease", daemon=True)

    @property
    def held(self) -> bool:
        """May we still act?"""
        return not self.lost and awake() - self._renewed < FRESH

    def __enter__(self) -> Lease:
        """:raises Refused: another operation has it, or a restore is to be finished first. That is asked now:
            one may have begun since anybody looked, and have been killed.

        :raises Forbidden: leases may not be read or written.
        """
        self._acquire()
        self._thread.start()
        with contextlib.ExitStack() as given_back:
            given_back.push(self)
            if self._operation != "restore":
                raise_first(unfinished_restore(self._kube, self._namespace, self._set))
            given_back.pop_all()
        with contextlib.suppress(PcError):  # one that a killed run has left closed: ``status`` tells of it
            budget.reopen(self._kube, self._namespace, self._set)
        return self

    def __exit__(self, *_failure: object) -> None:
        self._end.set()
        self._thread.join()
        if not self.lost:
            with contextlib.suppress(PcError):  # what cannot be released ends by itself
                self._write({"holderIdentity": None})

    # Taking

    def _acquire(self) -> None:
        """Take it; another's that stands still is waited for, and one that is renewed is not."""
        start = since = awake()
        renewed = said = False
        seen: tuple[str, ...] = ()

        while True:
            began = awake()
            lease = self._kube.get("Lease", self.name, self._namespace)
            mark = _mark(lease)
            if mark != seen:
                renewed = bool(seen) and mark[:1] == seen[:1]  # by the same holder
                seen, since = mark, awake()
            turn = decide_lease(lease, self.me, time.time(), still=awake() - since, renewed=renewed)

            if lease is None or turn.action == "take":
                with contextlib.suppress(Conflict):
                    return self._take(lease, began)
                continue

            held_by = describe_holder(lease, time.time())
            if turn.action == "refuse" or awake() - start + turn.seconds > self._wait:
                raise Refused("operation_running", f"another operation holds {self.name}: {held_by}", HINT)
            if not said:
                self._tell(f"waiting up to {round(turn.seconds)} s to see whether it lives: {held_by}")
                said = True
            self._end.wait(min(LOOK, turn.seconds))

    def _take(self, lease: Object | None, began: float) -> None:
        spec = taken(lease, self.me, time.time())
        if lease is None:
            meta = {
                "name": self.name,
                "namespace": self._namespace,
                "labels": names.build_selector_labels(self._set),
            }
            made = self._kube.create(
                {"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": meta, "spec": spec}
            )
            self._version = made["metadata"]["resourceVersion"]
        else:
            self._version = lease["metadata"]["resourceVersion"]
            self._write(spec)

        self._renewed = began

    # Keeping

    def _keep(self) -> None:
        pause = RENEW
        while not self._end.wait(pause):
            pause = self._renew()

    def _renew(self) -> float:
        """Seconds until the next attempt."""
        began = awake()
        try:
            self._write({"renewTime": micro_time(time.time())})
            self._renewed = began
            return RENEW
        except Unreachable:
            return LOOK
        except PcError:  # another version, or none: whose is it now?
            return self._read_again()

    def _read_again(self) -> float:
        try:
            lease = self._kube.get("Lease", self.name, self._namespace)
        except PcError:
            return LOOK

        if lease is None:
            self.lost = "the Lease was deleted"
        elif not holder_of(lease):
            self.lost = "the Lease was released by somebody else"
        elif holder_of(lease) != self.me:
            self.lost = describe_holder(lease, time.time())
        else:
            self._version = lease["metadata"]["resourceVersion"]
            return LOOK
        self._end.set()
        return LOOK

    def _write(self, spec: Object) -> None:
        patch = {"metadata": {"resourceVersion": self._version}, "spec": spec}
        made = self._kube.merge_patch("Lease", self._namespace, self.name, patch)
        self._version = made["metadata"]["resourceVersion"]


def _mark(lease: Object | None) -> tuple[str, ...]:
    """Changes whenever its holder shows a sign of life; the first part is the holder."""
    if not lease:
        return ()
    return holder_of(lease), str(lease.get("spec", {}).get("renewTime"))
