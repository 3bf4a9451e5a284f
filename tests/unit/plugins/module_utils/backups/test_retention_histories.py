# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Retention keeps the backups that matter through 1,000 random histories of a cluster."""

from __future__ import annotations

import random
import time
from dataclasses import replace

from ansible_collections.robustmq.placement_center.plugins.module_utils.backups import lineage, retention
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups.catalog import RetentionPolicy
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.backup.act import (
    write_marker,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.volumes import Location

from tests.support.manifests import ReadableBackup, build_manifest

DAY = 86400
BASE = build_manifest()


class History:
    """A cluster and its backups. ``era`` counts the rebuilds and restores, and retention never sees it."""

    def __init__(self, seed):
        self.random = random.Random(seed)
        self.now, self.count, self.era, self.deleted_count = 1_800_000_000, 0, 0, 0
        self.pvcs, self.index, self.records = self.create_pvcs(), 0, {}
        self.stored, self.saved = [], {}

    def create_pvcs(self):
        return [str(self.random.random()) for _member in range(3)]

    def get(self, _pod, key):
        return self.records.get(key)

    def put(self, _pods, key, value):
        self.records[key] = value

    def write(self):
        self.index += self.random.randrange(500)

    def jump_clock(self):
        self.now += self.random.randrange(-400 * DAY, 400 * DAY)

    def replace_member(self):
        self.pvcs[self.random.randrange(3)] = self.create_pvcs()[0]

    def rebuild(self):
        self.era, self.index, self.records = self.era + 1, 0, {}
        if self.random.random() < 0.7:  # otherwise the volumes are emptied in place
            self.pvcs = self.create_pvcs()

    def restore(self):
        if self.stored:
            _era, self.index, records = self.saved[self.random.choice(self.stored).id]
            self.era, self.pvcs, self.records = self.era + 1, self.create_pvcs(), dict(records)

    def lose_data(self):
        self.stored = [
            replace(each, is_data_lost=True) if self.random.random() < 0.3 else each for each in self.stored
        ]

    def start_backup(self):
        """Return the manifest. By itself, this is a backup that fails."""
        self.now, self.count = self.now + self.random.randrange(DAY), self.count + 1
        previous = lineage.find_previous(each.manifest for each in self.stored)
        backup_id = f"{self.now}-{self.count}"
        has_marker = write_marker(self, ["pod"], backup_id, previous.id if previous else "")
        manifest = replace(
            BASE,
            id=backup_id,
            created=time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(self.now)),
            level=self.random.choice([0, 2, 2, 2]),
            data=self.random.choice(
                [{"snapshot": Location()}] * 2 + [{"restic": Location(repository="s3:a")}]
            ),
            cluster=replace(BASE.cluster, pvc_uids=tuple(self.pvcs)),
            fence={"group": self.index},
        )
        return replace(manifest, lineage=lineage.build_lineage(manifest, previous, has_marker))

    def back_up(self):
        manifest = self.start_backup()
        self.stored.append(ReadableBackup(manifest))
        self.saved[manifest.id] = self.era, self.index, dict(self.records)
        policy = RetentionPolicy(*(self.random.randrange(3) for _rule in range(3)))
        listed = sorted(self.stored, key=lambda each: each.id, reverse=True)
        expired_ids = {each.id for each in retention.select_expired_backups(listed, manifest, policy)[0]}

        restorable = [each.id for each in self.stored if each.manifest.level and not each.is_data_lost]
        newest_by_era = {self.saved[backup_id][0]: backup_id for backup_id in restorable}
        assert expired_ids.isdisjoint([*newest_by_era.values(), manifest.id])
        assert all(self.saved[backup_id][0] == self.era for backup_id in expired_ids)
        if self.random.random() < 0.9:  # otherwise the deletion fails
            self.stored = [each for each in self.stored if each.id not in expired_ids]
            self.deleted_count += len(expired_ids)


def test_retention_keeps_the_newest_restorable_backup_from_before_each_rebuild_or_restore():
    events = ["back_up"] * 8 + ["write"] * 4
    events += ["jump_clock", "replace_member", "rebuild", "restore", "lose_data", "start_backup"]
    deleted_count = 0
    for seed in range(1000):
        print("seed", seed)
        history = History(seed)
        for event in history.random.choices(events, k=40):
            getattr(history, event)()
        deleted_count += history.deleted_count
    assert deleted_count > 2000


def test_unfinished_backups_keep_the_lineage_id_of_the_last_stored_backup():
    history = History(0)
    history.back_up()
    assert {history.start_backup().lineage.id for _attempt in range(3)} == {history.stored[0].id}
