# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides what follows from the result of a trial. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Callable, Iterable

from ...base.aliases import Log
from ...base.errors import Refused, end_sentence
from ...cluster.image_facts import ROLLBACK, ImageFacts
from ...server import duties


class Protection(t.NamedTuple):
    """What a duty of the agent gives a cluster, and how a user goes on without it."""

    name: str
    code: str
    opt_out: str


_DEPLOY = "change the image with ``robustmq.placement_center.deploy``, and set"
ALLOW_UNKNOWN = "set ``pc_allow_unknown_version`` to true"
PROTECTIONS = {
    duties.LOG_HOLD: Protection("the log hold", "log_not_held", f"{_DEPLOY} ``pc_log_hold`` to false"),
    duties.ENGINE_ROLE: Protection(
        "the placement of messages on the broker",
        "messages_on_members",
        f"{_DEPLOY} ``pc_messages_on_broker`` to false",
    ),
    duties.MEMBER_PROBES: Protection(
        "the members' raft probes", "restarts_unprotected", "set ``pc_probes`` to quick"
    ),
    duties.SUBSCRIPTIONS: Protection(
        "the loading of subscriptions after a crash", "restarts_unprotected", ALLOW_UNKNOWN
    ),
    duties.BROKER_PROBE: Protection("the broker's liveness probe", "restarts_unprotected", ALLOW_UNKNOWN),
    duties.FULL_VOLUME: Protection("the protection against a full volume", "messages_at_risk", ALLOW_UNKNOWN),
    duties.CRASHED_SESSIONS: Protection(
        "the repair of crashed subscribers' sessions", "messages_at_risk", ALLOW_UNKNOWN
    ),
    duties.INTERNAL_TOPICS: Protection(
        "the protection of the broker's internal topics", "acl_ineffective", ALLOW_UNKNOWN
    ),
    duties.LOST_WRITES: Protection(
        "the broker's protection against a power loss", "messages_at_risk", ALLOW_UNKNOWN
    ),
    duties.TOPIC_REPAIR: Protection("the repair of unusable topics", "topic_unusable", ALLOW_UNKNOWN),
    duties.CERTIFICATE_RENEWAL: Protection(
        "the loading of renewed certificates", "certificate_outdated", ALLOW_UNKNOWN
    ),
    duties.CALL_RELAY: Protection("the wait for a restarting leader", "messages_at_risk", ALLOW_UNKNOWN),
    duties.SHARED_GROUPS: Protection("the repair of shared groups", "share_groups_at_risk", ALLOW_UNKNOWN),
    duties.FAILED_TOPICS: Protection("the count of failed topics", "messages_at_risk", ALLOW_UNKNOWN),
    duties.MESSAGE_RETENTION: Protection(
        "the shortened message retention",
        "messages_at_risk",
        "run ``robustmq.placement_center.broker`` with ``pc_broker_message_retention`` set to 7d",
    ),
}


def check_protections(
    facts: ImageFacts, image: str, names: Iterable[str], allow_unknown_version: bool
) -> list[Refused]:
    """Return one error that names each of these duties that has failed the image's trial."""
    record = facts.find_record(image)
    causes = {
        PROTECTIONS[name]: cause
        for name in names
        if record and (cause := facts.explain_unusable_duty(image, name))
        if not (allow_unknown_version and PROTECTIONS[name].opt_out == ALLOW_UNKNOWN)
    }
    if not causes:
        return []
    losses = " ".join(f"The cluster would lose {each.name}: {cause}" for each, cause in causes.items())
    opt_outs = " ".join(f"To give up {each.name}, {each.opt_out}." for each in causes)
    code = next(iter(causes)).code
    return [Refused(code, f"Cannot change the image. {losses}", f"Keep the current image. {opt_outs}")]


def explain_missing_rollback(facts: ImageFacts, image: str, old_images: Iterable[str]) -> str:
    """Return a sentence if a trial has shown that an old image cannot follow this one; otherwise empty."""
    for old in old_images:
        if (record := facts.find_record(image, old)) and (cause := record.explain(ROLLBACK)):
            return f"Only a restore can return the cluster to image {old}: {cause}"
    return ""


def format_untried_warning(facts: ImageFacts, image: str, old_images: Iterable[str], cause: str) -> str:
    """Return the warning that names everything that is unchecked or lost without a trial."""
    text = f"version_unknown: Image {image} was not tested. {end_sentence(cause)}"
    if old := [each for each in old_images if each != image and not facts.find_record(image, each)]:
        text += (
            f" Nothing shows that this image reads the data of {', '.join(old)}, that both can run together,"
            " or that a rollback works."
        )
    if not facts.is_listed(image) and not facts.find_record(image):
        lost = [each.name for name, each in PROTECTIONS.items() if facts.explain_unusable_duty(image, name)]
        text += f" The probes and the message retention are unchecked, and these are off: {'; '.join(lost)}."
    return text


def confirm_failures(
    test: Callable[[], dict[str, str]],
    log_repeat: Log,
    list_certain: Callable[[], Iterable[str]] = tuple,
) -> dict[str, str]:
    """Repeat a test until every check that fails has also failed before, and return the last failures.

    A slow node fails a check just as a bad image does, and later runs trust the recorded result.

    :param list_certain: returns the failed checks that need no repetition.
    """
    failed_before: set[str] = set()
    while True:
        failures = test()
        new_checks = sorted(failures.keys() - failed_before - set(list_certain()))
        if not new_checks:
            return failures
        log_repeat(failures[new_checks[0]])
        failed_before.update(new_checks)
