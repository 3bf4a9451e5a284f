# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restored volume's member ID file is derived from the backup, whatever the ConfigMap contains."""

from __future__ import annotations

import typing as t
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore import verify
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore.volume_restorer import (
    VolumeRestorer,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.volumes import HashedFile
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from ...restore_world import NEW_JOURNAL
from .test_plan import MANIFEST

Object = dict[str, t.Any]
CONTRACT = PROFILES["contract"]
PATH = CONTRACT.identity_files[1]
SOURCE_TEXT, REWRITTEN_TEXT = (
    "node_id = 2\n",
    "node_id = 1\n",
)  # the source is member 2, and ordinal 0 is member 1


def build_hashed_file(text: str) -> HashedFile:
    return HashedFile(PATH, len(text), "600", verify._compute_sha256(text))


MANIFEST_WITH_ID_FILE = replace(MANIFEST, files=(build_hashed_file(SOURCE_TEXT),))


class FakeKube:
    """A fake API server that stores at most one ConfigMap."""

    def __init__(self, data: Object | None) -> None:
        self.live: Object | None = None if data is None else {"metadata": {"uid": "u"}, "data": data}

    def get(self, _kind: str, _name: str, _namespace: str) -> Object | None:
        return self.live

    def delete(self, _obj: Object) -> None:
        self.live = None

    def create(self, obj: Object) -> None:
        assert self.live is None
        self.live = obj


class FakeJobResult(t.NamedTuple):
    log: str


class FakeMover:
    labels: t.ClassVar[Object] = {}


class FakeJobRunner:
    """A fake Job runner whose log is the backup's version of the member ID file."""

    mover = FakeMover()

    def run_or_raise(self, _task: object) -> t.Any:
        return FakeJobResult(SOURCE_TEXT)


def stage_member_id_file(data: Object | None, on_volume: str) -> tuple[str, Object]:
    """Return the text that would be written to the volume, and the ConfigMap's data afterwards."""
    kube = FakeKube(data)
    parts: dict[str, t.Any] = {"kube": kube, "job_runner": FakeJobRunner(), "log": print}
    restorer = VolumeRestorer(**parts, planned_manifest=MANIFEST_WITH_ID_FILE, profile=CONTRACT)
    staged = restorer._stage_member_id_files_in_config_map(
        NEW_JOURNAL, 0, "i0", "claim", (PATH,), (build_hashed_file(on_volume),)
    )
    assert kube.live is not None
    return staged[PATH], kube.live["data"]


STAGED_DATA = verify.build_config_map_data_for_member_id_files({PATH: REWRITTEN_TEXT}, {PATH: SOURCE_TEXT})


@pytest.mark.parametrize(
    "data, on_volume",
    [
        (None, SOURCE_TEXT),
        (STAGED_DATA, REWRITTEN_TEXT),
        (
            {**STAGED_DATA, **verify.build_config_map_data_for_member_id_files({PATH: "node_id = 7\n"}, {})},
            REWRITTEN_TEXT,
        ),
        (verify.build_config_map_data_for_member_id_files({PATH: "node_id = 7\n"}, {}), SOURCE_TEXT),
        (
            verify.build_config_map_data_for_member_id_files(
                {PATH: "node_id = 7\n"}, {PATH: "node_id = 9\n"}
            ),
            SOURCE_TEXT,
        ),
    ],
    ids=[
        "the first run",
        "a resumed run",
        "a changed text",
        "a changed text without its original",
        "both changed",
    ],
)
def test_member_id_file_is_rewritten_from_the_backups_original_despite_a_tampered_configmap(
    data: Object | None, on_volume: str
) -> None:
    assert stage_member_id_file(data, on_volume) == (REWRITTEN_TEXT, STAGED_DATA)


def test_restore_refuses_a_rewritten_member_id_file_whose_original_is_missing() -> None:
    with pytest.raises(Refused) as caught:
        stage_member_id_file(
            verify.build_config_map_data_for_member_id_files({PATH: REWRITTEN_TEXT}, {}), REWRITTEN_TEXT
        )
    assert caught.value.reason == "identity_unknown"
