# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is refused before the first member goes. Pure."""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..cluster.model import Health, Member, Observation
from ..cluster.names import STAGED_ANNOTATION
from ..errors import Refused
from ..volumes.data_annotations import is_bootstrap_incomplete
from . import candidates


def check_external_template_change(seen: Observation, namespace: str) -> t.Iterator[Refused]:
    """A template that nobody staged, on its way through the members: whoever put it there is at work."""
    sts = seen.sts
    if sts is None:
        return

    mixed = len({m.pod.revision for m in seen.members if m.pod}) > 1
    if mixed and sts.annotations.get(STAGED_ANNOTATION, "") != sts.template_hash:
        hint = (
            "finish or undo that change first:"
            f" ``kubectl rollout history statefulset {sts.name} -n {namespace}`` shows it"
        )
        yield Refused(
            "foreign_change",
            "members run different revisions of a template that was not staged by this collection",
            hint,
        )


def check_members_schedulable(seen: Observation, going: t.Container[int]) -> t.Iterator[Refused]:
    """Members that would go and not come back, as while somebody works on their nodes."""
    for ordinal, why in sorted(seen.unschedulable_reasons.items()):
        if ordinal in going:
            yield Refused("nowhere_to_go", f"member {ordinal} would go and could not start again: {why}")


def check_cluster_health(
    seen: Observation, verdict: Health, first: t.Iterable[Member], live: Object | None = None
) -> t.Iterator[Refused]:
    """Only a member that can go ``first`` may be ill, since to replace it may be the cure.

    :param live: the set, where it may be begun anew.
    """
    if verdict.healthy or not seen.members:
        return

    may_go = {restart.ordinal for restart in verdict.restart_safety if restart.is_safe}
    if not any(m.ordinal in may_go and candidates.is_only_broken_member(verdict, m) for m in first):
        reason = verdict.reasons[0]
        hint = "mend it first; ``status`` says what to do"
        if live and is_bootstrap_incomplete(live, [m.pvc.volume for m in seen.members if m.pvc]):
            hint = (
                "mend that; or begin anew, since this cluster never was whole: ``destroy``, which keeps the"
                " claims, then ``deploy``"
            )
        yield Refused(reason.code, f"the cluster is not healthy: {reason.code}: {reason.message}", hint)
