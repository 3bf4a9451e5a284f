# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The default images of helper pods can be pulled by a container runtime that rejects short names."""

from __future__ import annotations

from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.mover_options import MOVER_SPEC


def test_every_default_mover_image_names_its_registry() -> None:
    registries = {
        name: option["default"].partition("/")[0]
        for name, option in MOVER_SPEC.items()
        if name.endswith("_image")
    }
    assert registries == {"restic_image": "docker.io", "rclone_image": "docker.io"}
