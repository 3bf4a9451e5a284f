# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a copy says of its member comes from the backup, whatever a ConfigMap holds."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.mover_output import HashedFile
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore import verify
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore.backup_source import (
    VolumeRestorer,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from ..restore_world import WANTED
from .test_plan import PAPER

Object = dict[str, t.Any]
CONTRACT = PROFILES["contract"]
PATH = CONTRACT.identity_files[1]
TEXT, OWN = "node_id = 2\n", "node_id = 1\n"  # the source is member 2, and ordinal 0 is member 1


def file(text: str) -> HashedFile:
    return HashedFile(PATH, len(text), "600", verify._compute_sha256(text))


WHOLE: Object = {
    **PAPER,
    "files": [{"path": PATH, "size": len(TEXT), "sha256": verify._compute_sha256(TEXT)}],
}


class Kube:
    """One ConfigMap."""

    def __init__(self, data: Object | None) -> None:
        self.live: Object | None = None if data is None else {"metadata": {"uid": "u"}, "data": data}

    def get(self, _kind: str, _name: str, _namespace: str) -> Object | None:
        return self.live

    def delete(self, _obj: Object) -> None:
        self.live = None

    def create(self, obj: Object) -> None:
        assert self.live is None
        self.live = obj


class Ended(t.NamedTuple):
    log: str


class Mover:
    labels: t.ClassVar[Object] = {}


class Runner:
    """Reads the file that a volume has of the backup."""

    mover = Mover()

    def run_or_raise(self, _task: object) -> t.Any:
        return Ended(TEXT)


def written(data: Object | None, on_volume: str) -> tuple[str, Object]:
    """What is to be written into the volume, and what the ConfigMap has then."""
    kube = Kube(data)
    parts: dict[str, t.Any] = {"kube": kube, "job_runner": Runner(), "log": print}
    filler = VolumeRestorer(**parts, manifest=WHOLE, profile=CONTRACT)
    found = filler._stage_member_id_files_in_config_map(WANTED, 0, "i0", "claim", (PATH,), (file(on_volume),))
    assert kube.live is not None
    return found[PATH], kube.live["data"]


KEPT = verify.build_config_map_data_for_member_id_files({PATH: OWN}, {PATH: TEXT})


@pytest.mark.parametrize(
    "data, on_volume",
    [
        (None, TEXT),
        (KEPT, OWN),
        ({**KEPT, **verify.build_config_map_data_for_member_id_files({PATH: "node_id = 7\n"}, {})}, OWN),
        (verify.build_config_map_data_for_member_id_files({PATH: "node_id = 7\n"}, {}), TEXT),
        (
            verify.build_config_map_data_for_member_id_files(
                {PATH: "node_id = 7\n"}, {PATH: "node_id = 9\n"}
            ),
            TEXT,
        ),
    ],
    ids=["the first run", "the run after", "a changed text", "one without its original", "both changed"],
)
def test_the_text_is_made_of_the_backups_own(data: Object | None, on_volume: str) -> None:
    assert written(data, on_volume) == (OWN, KEPT)


def test_what_was_written_and_cannot_be_proven_is_refused() -> None:
    with pytest.raises(Refused) as refused:
        written(verify.build_config_map_data_for_member_id_files({PATH: OWN}, {}), OWN)
    assert refused.value.reason == "identity_unknown"
