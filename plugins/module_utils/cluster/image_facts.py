# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides what a server image can do, from the profile's lists of releases and from recorded trials. Pure.

The records are annotations of the members' StatefulSet. An account that can forge one can also set the image.
"""

from __future__ import annotations

import typing as t
from collections.abc import Collection, Iterable, Mapping

from ..base.aliases import Object
from ..base.errors import Refused
from ..base.reasons import get_hint
from ..base.untrusted import try_parse_record
from ..records.annotations import TrialRecord
from ..records.names import TRIAL_ANNOTATION_PREFIX
from ..server import duties, versions
from ..server.command import DUTY_BY_PROBE_SCRIPT
from ..server.profiles import Profile

# The checks of a trial with two images: both run in one cluster, the new one reads the old one's data, and
# the old one reads the new one's.
TOGETHER, UPGRADE, ROLLBACK = "together", "upgrade", "rollback"
# These duties need at most the raft status and the raft keys, without which no playbook works either.
_DUTIES_FOR_ANY_IMAGE = (duties.VOLUME_GUARD, duties.RECORD_GUARD, duties.MEMBER_SYNC)
# The server's records carry no version, so these duties run only on releases whose formats are known.
_DUTIES_THAT_WRITE_RECORDS = (
    duties.ENGINE_ROLE,
    duties.LOST_WRITES,
    duties.INTERNAL_TOPICS,
    duties.SUBSCRIPTIONS,
    duties.CRASHED_SESSIONS,
    duties.TOPIC_REPAIR,
)


def _parse_record(key: str, text: str) -> TrialRecord | None:
    record = try_parse_record(TrialRecord, text)
    return record if record and record.key == key else None


class ImageFacts(t.NamedTuple):
    """Everything that is known about the images of one cluster."""

    profile: Profile
    records: tuple[TrialRecord, ...] = ()

    @classmethod
    def from_annotations(cls, profile: Profile, annotations: Mapping[str, str]) -> ImageFacts:
        """Return the facts with the intact records among a StatefulSet's annotations."""
        keys = sorted(key for key in annotations if key.startswith(TRIAL_ANNOTATION_PREFIX))
        return cls(profile, tuple(filter(None, (_parse_record(key, annotations[key]) for key in keys))))

    @classmethod
    def from_statefulset(cls, profile: Profile, statefulset: Object) -> ImageFacts:
        """Return the facts with the intact records of the members' StatefulSet."""
        return cls.from_annotations(profile, statefulset["metadata"].get("annotations") or {})

    def is_listed(self, image: str) -> bool:
        """Return whether the image needs no trial, because its tag names a release that the lists cover."""
        last, version = self.profile.last_listed_version, versions.parse_image_version(image)
        return last is None or (version is not None and version[:2] == last[:2] and version <= last)

    def find_record(self, image: str, old_image: str = "") -> TrialRecord | None:
        """Return the latest trial of the images that had these names."""
        return next(
            (each for each in self.records if (each.old_image, each.image) == (old_image, image)), None
        )

    def add(self, record: TrialRecord) -> ImageFacts:
        """Return the facts with this record in place of any that has the same image names."""
        replaced = self.find_record(record.image, record.old_image)
        return self._replace(records=(*(each for each in self.records if each != replaced), record))

    def build_annotation_patch(self, statefulset: Object) -> dict[str, str | None]:
        """Return the changes after which a StatefulSet has exactly these records."""
        annotations = statefulset["metadata"].get("annotations") or {}
        patch = dict.fromkeys(key for key in annotations if key.startswith(TRIAL_ANNOTATION_PREFIX))
        patch |= {each.key: each.text for each in self.records}
        return {key: text for key, text in patch.items() if annotations.get(key) != text}

    def explain_unusable_duty(self, image: str, duty: str) -> str:
        """Return a sentence that says why an image must not have a duty of the agent; empty if it may."""
        if duty in _DUTIES_FOR_ANY_IMAGE:
            return ""
        if record := self.find_record(image):
            checks = [duty, *(script for script, each in DUTY_BY_PROBE_SCRIPT.items() if each == duty)]
            return next(filter(None, map(record.explain, checks)), "")
        releases = {
            duties.LOG_HOLD: self.profile.log_hold_versions,
            **dict.fromkeys(_DUTIES_THAT_WRITE_RECORDS, self.profile.engine_role_versions),
        }.get(duty)
        if releases is None or versions.parse_image_version(image) in releases:
            return ""
        return f"the tag of image {image} names no RobustMQ release that this feature was tested with."

    def assume_passed(self, image: str, old_images: Iterable[str] = ()) -> ImageFacts:
        """Return the facts as they would be if the image's outstanding trials passed."""
        missing = (old for old in self.list_trials(image, old_images) if not self.find_record(image, old))
        return self._replace(records=(*self.records, *(TrialRecord(old, image) for old in missing)))

    def can_offer(self, image: str, duty: str) -> bool:
        """Return whether the duty works with the image, or a trial can still show that."""
        return not self.assume_passed(image).explain_unusable_duty(image, duty)

    def list_trials(self, image: str, old_images: Iterable[str]) -> list[str]:
        """Return the ``old_image`` of each record that a change to this image needs."""
        if self.is_listed(image):
            return sorted(old for old in old_images if not self.is_listed(old))
        return [*sorted(old_images), ""]

    def check_storage_format(self, data_images: Collection[str], image: str) -> list[Refused]:
        """Return an error if the image is known not to read the data of one of ``data_images``."""
        errors = versions.check_storage_format(self.profile, data_images, image)
        for old in sorted(set(data_images) - {image}):
            errors += self.check_trial(old, image)
        return errors[:1]

    def check_trial(self, old_image: str, image: str) -> list[Refused]:
        """Return an error if a trial has shown that this change of image loses data."""
        forward = self.find_record(image, old_image)
        backward = self.find_record(image=old_image, old_image=image)
        cause = forward.explain(UPGRADE) if forward else backward and backward.explain(ROLLBACK)
        text = f"Cannot run image {image} on the data of image {old_image}: {cause}"
        return [Refused("storage_format_moved", text)] if cause else []

    def explain_conflict(self, image: str, other: str) -> str:
        """Return a sentence if a trial has shown that only an offline upgrade leads between two images."""
        records = filter(None, (self.find_record(image, other), self.find_record(other, image)))
        causes = (each.explain(TOGETHER) for each in records if UPGRADE not in each.failures)
        return next(filter(None, causes), "")

    def check_rolling_update(
        self, member_images: Collection[str], image: str, broker_images: Iterable[str] = ()
    ) -> list[Refused]:
        """Return an error if the image cannot run beside the servers, unless a member already has it."""
        for old in () if image in member_images else sorted({*member_images, *broker_images}):
            if cause := self.explain_conflict(image, old):
                text = f"Image {image} keeps the data of image {old}, but cannot run beside it: {cause}"
                return [
                    Refused("offline_upgrade_needed", text, get_hint("offline_upgrade_needed", image=image))
                ]
        return []

    def check_version_change(
        self, data_images: Collection[str], image: str, allow_downgrade: bool, allow_unknown_version: bool
    ) -> list[Refused]:
        """Return the failed preconditions of a change of image. A passed trial replaces a tag's version."""
        others = sorted(set(data_images) - {image})
        is_tried = all(self._is_change_tried(old, image) for old in others)
        return [
            *(error for old in others for error in self.check_trial(old, image)),
            *versions.check_version_change(
                self.profile, data_images, image, allow_downgrade, allow_unknown_version or is_tried
            ),
        ]

    def check_image_can_read_data(self, data_image: str, server_image: str) -> list[Refused]:
        """Return the failed preconditions of a restore, which has no option to override them."""
        hint = f"Set the StatefulSet's image to {data_image}, which wrote the data. Then try again."
        if self.check_storage_format([data_image], server_image):  # no upgrade could set that image
            hint = (
                "Delete the StatefulSet with the ``robustmq.placement_center.destroy`` playbook, which stops"
                " the cluster and keeps its PVCs and backups. Then repeat the restore, which recreates the"
                f" StatefulSet with the image that wrote the backup's data, {data_image}."
            )
        errors = self.check_version_change([data_image], server_image, False, False)
        return [Refused(error.reason, str(error), hint) for error in errors]

    def _is_change_tried(self, old_image: str, image: str) -> bool:
        # The trial of the opposite change ends early if its upgrade fails.
        backward = self.find_record(image=old_image, old_image=image)
        return bool(self.find_record(image, old_image) or (backward and UPGRADE not in backward.failures))
