# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Server versions: parsing of image tags, and the rules for changing versions. This module does no I/O."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable

from ..base.errors import Refused
from .config_keys import format_version
from .profiles import Profile, Version

_VERSION_TAG_PATTERN = re.compile(r"v?(\d+)\.(\d+)\.(\d+)(?:[-+].*)?")
# Some registries flatten a mirrored path into one name.
_OFFICIAL_IMAGE_PATTERN = re.compile(r"((.+[-_.])?robustmq[-_.]+)?robustmq")
_PLACEMENT_CENTER_IMAGE_PATTERN = re.compile(r"(.+[-_.])?placement-center")


def parse_image_tag(image: str) -> str:
    """Return the image's tag, or the start of its digest if it has no tag. Empty if it has neither."""
    name, _at, digest = image.partition("@")
    _repository, _colon, tag = name.rpartition("/")[2].partition(":")
    return tag or digest[:19]


def parse_image_version(image: str) -> Version | None:
    """Return the version in the image's tag, or None if the tag is not a version."""
    match = _VERSION_TAG_PATTERN.fullmatch(parse_image_tag(image))
    if match is None:
        return None
    major, minor, patch = map(int, match.groups())
    return major, minor, patch


def detect_profile_from_image(image: str) -> str:
    """Return the name of the server profile for an image; empty if the image is unknown or ambiguous.

    Only the last part of the repository name is checked, because a mirror has its own host and path.
    """
    name, version = _parse_repository_name(image), parse_image_version(image)
    if _OFFICIAL_IMAGE_PATTERN.fullmatch(name):
        return "v0_4" if version is None or version[:2] == (0, 4) else ""
    if _PLACEMENT_CENTER_IMAGE_PATTERN.fullmatch(name):  # RobustMQ 0.1 has a different binary of this name
        return "" if version is not None and version[:2] == (0, 1) else "contract"
    return ""


def is_official_image(image: str) -> bool:
    """Return whether the image is from RobustMQ's repository or a mirror of it, in any version."""
    return bool(_OFFICIAL_IMAGE_PATTERN.fullmatch(_parse_repository_name(image)))


def _parse_repository_name(image: str) -> str:
    return image.partition("@")[0].rpartition("/")[2].partition(":")[0]


def check_version_change(
    profile: Profile,
    running_images: Collection[str],
    target_image: str,
    allow_downgrade: bool,
    allow_unknown_version: bool,
) -> list[Refused]:
    """Return the failed preconditions for changing from the running images to the target image.

    An empty list means that the change is allowed.

    :param allow_downgrade: accept a target that is older than a running version.
    :param allow_unknown_version: accept an image whose tag is not a version.
    """
    if set(running_images) == {target_image}:
        return []
    target = parse_image_version(target_image)
    running_versions = {image: parse_image_version(image) for image in running_images}
    all_versions = {**running_versions, target_image: target}
    unversioned_images = sorted(image for image, version in all_versions.items() if version is None)

    refusals = check_storage_format(profile, running_images, target_image)
    if target is None or unversioned_images:
        hint = (
            "Use an image tag that contains a version. If you know that the versions are compatible, set"
            " ``pc_allow_unknown_version=true`` (module option ``allow_unknown_version``)."
        )
        text = (
            "Cannot check the version change: there is no version in the image tag of"
            f" {', '.join(unversioned_images)}."
        )
        return refusals if allow_unknown_version else [*refusals, Refused("version_unknown", text, hint)]

    current_versions = sorted(
        version for image, version in running_versions.items() if version and image != target_image
    ) or [target]
    oldest = current_versions[0]
    newest = current_versions[-1]

    if target < newest and not allow_downgrade:
        text = (
            f"Cannot change to version {parse_image_tag(target_image)}: it is older than"
            f" {format_version(newest)}, which a member runs."
        )
        # Without backticks, the summary offers no rollback for pasting: it is only an alternative.
        hint = (
            "To downgrade anyway, set ``pc_allow_downgrade=true`` (module option ``allow_downgrade``). To"
            " undo an upgrade, use the rollback playbook instead."
        )
        refusals.append(Refused("downgrade", text, hint))
    if target[0] != oldest[0] or target[1] - oldest[1] > profile.max_minor_version_jump:
        text = (
            f"Cannot change from version {format_version(oldest)} to {parse_image_tag(target_image)}:"
            " that skips releases. An upgrade can advance at most"
            f" {profile.max_minor_version_jump} minor release at a time."
        )
        refusals.append(Refused("version_skew", text))
    return refusals


def check_storage_format(profile: Profile, data_images: Iterable[str], target_image: str) -> list[Refused]:
    """Return an error if the target image stores data in another format than one of ``data_images``.

    The list is empty if the formats are the same. Images without a version in their tag are not compared.
    """
    target = parse_image_version(target_image)
    if target is None:
        return []
    for current in sorted(filter(None, map(parse_image_version, data_images))):
        older, newer = sorted((current, target))
        if changes := [each for each in profile.storage_format_change_versions if older < each <= newer]:
            text = (
                f"Cannot run version {format_version(target)} on data of version {format_version(current)}:"
                " the server would miss or misread records, because the location or format of its data"
                f" changed in {', '.join(map(format_version, changes))}."
            )
            hint = (
                "Keep the current version, or deploy a new cluster with the other version and move the"
                " clients there. The server cannot convert its data."
            )
            return [Refused("storage_format_moved", text, hint)]
    return []
