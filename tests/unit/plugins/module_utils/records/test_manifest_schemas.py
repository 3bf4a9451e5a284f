# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A damaged manifest and one of a newer schema each give one clear error, and are never deleted."""

import types

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups import catalog
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import PcError
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.backup import retention_run
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore import (
    backup_source,
    plan,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.manifest_schemas import (
    SCHEMA,
    to_stored_fields,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.signed_manifest import (
    sign_manifest,
)

from tests.compatibility.recordings import load_manifest
from tests.support.manifests import build_fields, build_manifest, store_fields

KEY, OTHER_KEY = b"sixteen bytes...", b"another sixteen."
WITH_BROKER = to_stored_fields(load_manifest("f7f5402d/v0_4", "backup")[0])
FUTURE = {"schema": SCHEMA + 1, "files": "in another form"}
DAMAGED = {"files": "in another form"}


def store(day, key=KEY, **changes):
    lineage = {"id": "first", "includes_unmarked": False, "sequence": day}
    return store_fields(build_fields(id=f"202611{day:02}-070501-4f3a", lineage=lineage, **changes), key)


@pytest.mark.parametrize(
    "changes, reason, text",
    [
        (FUTURE, "manifest_unknown_schema", f"schema {SCHEMA + 1}"),
        ({"schema": True}, "manifest_unknown_schema", "no valid schema"),
        (DAMAGED, "manifest_damaged", "files is not a list"),
        ({"created": "today"}, "manifest_damaged", "created"),
        ({"cluster": {**WITH_BROKER["cluster"], "replicas": 10**9}}, "manifest_damaged", "cluster.replicas"),
        ({"others": []}, "manifest_damaged", "broker"),
        ({"broker": {**WITH_BROKER["broker"], "name": "other"}}, "manifest_damaged", "broker"),
        ({"broker": {**WITH_BROKER["broker"], "image": "other"}}, "manifest_damaged", "broker"),
        ({"layout": {**WITH_BROKER["layout"], "start_first": [9]}}, "manifest_damaged", "layout"),
        ({"schema": 5}, "manifest_damaged", "difference is missing"),
    ],
)
@pytest.mark.parametrize("keys", [(KEY,), None])
def test_unreadable_manifest_gives_one_error_that_names_the_cause(changes, reason, text, keys):
    backup = store_fields(WITH_BROKER | changes, KEY)
    (refusal,) = plan.check_manifest_usable(backup, catalog.find_problem_code(backup, keys), True)
    assert refusal.reason == reason and text in str(refusal) and backup.id in str(refusal)


def test_signature_is_verified_before_the_manifest_is_converted():
    backup = store(1, OTHER_KEY, **DAMAGED)
    assert catalog.find_problem_code(backup, (KEY,)) == "signature_bad"
    assert "content" not in vars(backup.stored)


@pytest.mark.parametrize(
    "schema, volume_count, has_broker", [(1, 1, False), (3, 2, True), (4, 2, True), (SCHEMA, 2, True)]
)
def test_earlier_schema_decides_which_keys_count(schema, volume_count, has_broker):
    manifest = store_fields(WITH_BROKER | {"schema": schema}, KEY).manifest
    assert (len(manifest.volumes), bool(manifest.broker)) == (volume_count, has_broker)


def test_manifest_that_a_restore_could_not_read_is_not_signed():
    with pytest.raises(PcError, match="layout"):
        sign_manifest(build_manifest(others=WITH_BROKER["others"]), KEY)


@pytest.mark.parametrize(
    "newest, chosen_day",
    [(store(2, **FUTURE), 2), (store(2, OTHER_KEY, **FUTURE), 1), (store(2, **DAMAGED), 1)],
    ids=["newer schema", "forged newer schema", "damaged"],
)
def test_latest_does_not_pass_over_a_signed_backup_of_a_newer_release(newest, chosen_day):
    progress = types.SimpleNamespace(log=lambda _line: None)
    chosen = backup_source._select_latest([newest, store(1)], backup_source.BackupSearch((KEY,)), progress)
    assert chosen.id == store(chosen_day).id


def test_retention_deletes_no_backup_whose_manifest_it_cannot_read():
    backups = [store(4), store(3, **FUTURE), store(2, **DAMAGED), store(1)]
    run = types.SimpleNamespace(
        store=types.SimpleNamespace(
            list_backups=lambda _keys: backups, list_ids_in_use=set, delete_manifest=lambda *_args: None
        ),
        method=types.SimpleNamespace(STORES_SEPARATE_COPY=False, delete_backups=lambda *args: args[-1]),
        signing_keys=(KEY,),
        runner=None,
        ref=None,
        log=lambda _line: None,
    )
    policy = catalog.RetentionPolicy(keep_last=1)
    assert retention_run.apply_retention(run, policy, backups[0].manifest) == ([backups[-1].id], [])
