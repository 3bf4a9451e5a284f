# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Versions of the server: what a tag says, and which releases may follow one another. Pure."""

from __future__ import annotations

import re
import typing as t

from ..errors import Refused
from .profiles import Profile, Version

_VERSION_TAG_PATTERN = re.compile(r"v?(\d+)\.(\d+)\.(\d+)(?:[-+].*)?")
# Some registries flatten a mirrored path into one name.
_OFFICIAL_IMAGE_PATTERN = re.compile(r"((.+[-_.])?robustmq[-_.]+)?robustmq")
_PLACEMENT_CENTER_IMAGE_PATTERN = re.compile(r"(.+[-_.])?placement-center")


def parse_image_tag(image: str) -> str:
    """The image's tag, else the beginning of its digest."""
    name, _at, digest = image.partition("@")
    _repository, _colon, found = name.rpartition("/")[2].partition(":")
    return found or digest[:19]


def parse_image_version(image: str) -> Version | None:
    """The version that an image's tag names; None where it names none."""
    match = _VERSION_TAG_PATTERN.fullmatch(parse_image_tag(image))
    if match is None:
        return None
    major, minor, patch = map(int, match.groups())
    return major, minor, patch


def detect_profile_from_image(image: str) -> str:
    """Return the profile that an image's name identifies; empty if the name leaves a doubt.

    Only the last part of the repository counts, because a mirror has its own host and path.
    """
    name, version = _parse_repository_name(image), parse_image_version(image)
    if _OFFICIAL_IMAGE_PATTERN.fullmatch(name):
        return "v0_4" if version is None or version[:2] == (0, 4) else ""
    if _PLACEMENT_CENTER_IMAGE_PATTERN.fullmatch(name):  # RobustMQ 0.1 has another program of this name
        return "" if version is not None and version[:2] == (0, 1) else "contract"
    return ""


def is_official_image(image: str) -> bool:
    """Check whether the image is from RobustMQ's repository or a mirror of it, in any version."""
    return bool(_OFFICIAL_IMAGE_PATTERN.fullmatch(_parse_repository_name(image)))


def _parse_repository_name(image: str) -> str:
    return image.partition("@")[0].rpartition("/")[2].partition(":")[0]


def check_version_change(
    profile: Profile, running: t.Collection[str], wanted: str, downgrade: bool, unknown: bool
) -> list[Refused]:
    """Why ``wanted`` may not follow the images that members run now.

    :param downgrade: an older version is meant. :param unknown: an image without a version is meant.
    """
    if set(running) == {wanted}:
        return []
    new = parse_image_version(wanted)
    versions = {image: parse_image_version(image) for image in running}
    every = {**versions, wanted: new}
    nameless = sorted(image for image, version in every.items() if version is None)

    if new is None or nameless:
        hint = (
            "use a tag with a version; or, if you know that one may follow the other, say"
            " ``allow_unknown_version: true`` (``pc_allow_unknown_version=true``)"
        )
        text = f"no version can be read from {', '.join(nameless)}"
        return [] if unknown else [Refused("version_unknown", text, hint)]

    known = sorted(v for image, v in versions.items() if v and image != wanted) or [new]
    oldest = known[0]
    newest = known[-1]

    found = []
    if moved := _check_storage_format_change(
        profile, min(oldest, new), max(newest, new), parse_image_tag(wanted)
    ):
        found.append(moved)
    if new < newest and not downgrade:
        text = f"{parse_image_tag(wanted)} is older than {_format_version(newest)}, which a member runs"
        hint = "use the playbook rollback, or say ``allow_downgrade: true`` (``pc_allow_downgrade=true``)"
        found.append(Refused("downgrade", text, hint))
    if new[0] != oldest[0] or new[1] - oldest[1] > profile.max_minor_version_jump:
        text = (
            f"{_format_version(oldest)} to {parse_image_tag(wanted)} skips releases: at most {profile.max_minor_version_jump} minor release"
            " at a time"
        )
        found.append(Refused("version_skew", text, "update to the releases between first"))
    return found


def _check_storage_format_change(
    profile: Profile, low: Version, high: Version, wanted: str
) -> Refused | None:
    """A version between the two that keeps its data elsewhere: it would open an empty database."""
    moved = next(
        (version for version in profile.storage_format_change_versions if low < version <= high), None
    )
    if moved is None:
        return None
    text = (
        f"{_format_version(moved)} keeps its data in another place or form than the versions before it:"
        f" {wanted} would open an empty database"
    )
    hint = "make a new cluster and move the data with the server's own means"
    return Refused("storage_format_moved", text, hint)


def _format_version(version: Version) -> str:
    return ".".join(map(str, version))
