# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What 0.3.0 stored with a managed broker and the log hold loads, and so do manifest schemas 3 and 4."""

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups import manifests
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.untrusted import read_record
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.broker import (
    broker_names,
    managed_broker,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore import journal
from ansible_collections.robustmq.placement_center.plugins.module_utils.records import state_annotations
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.journal import DONE
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.manifest import Manifest
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.manifest_schemas import (
    to_stored_fields,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.volumes import (
    list_file_differences,
)

from tests.compatibility.recordings import (
    NAME,
    annotations_of,
    load,
    load_broker_settings,
    load_manifest,
    load_newest_receipt,
    read_keys,
    read_schema,
)
from tests.integration.support.playbooks.releases import FOURTH

WITH_BROKER, ORDINALS = f"{FOURTH}/v0_4", [1, 2, 3, 101]


def read_broker_settings():
    return load_broker_settings(WITH_BROKER, "broker")


def test_broker_deployed_by_release_0_3_0_is_recognized_as_managed_and_its_settings_are_read():
    assert broker_names.is_managed(load(WITH_BROKER, "broker", "StatefulSet")[-1], NAME)
    settings = read_broker_settings()
    assert (settings.tls_secret, settings.service_type) == ("broker-tls", "ClusterIP")
    assert "tcp_port = 1883" in settings.config and settings.resources["limits"] == {"memory": "2Gi"}


@pytest.mark.parametrize(
    "step, schema, method",
    [
        ("backup", 3, "snapshot"),
        ("drill", 3, "snapshot"),
        ("restic", 3, "restic"),
        ("many_files", 4, "snapshot"),
    ],
)
def test_backup_manifest_of_release_0_3_0_loads_with_every_volume_and_the_broker_settings(
    step, schema, method
):
    manifest, row = load_manifest(WITH_BROKER, step)
    assert (read_schema(WITH_BROKER, step), row["method"], bool(row["proven"])) == (
        schema,
        method,
        step == "drill",
    )
    assert [manifest.find_volume_for_member(each).source.ordinal for each in ORDINALS] == ORDINALS
    assert manifests.read_broker_settings(manifest) == read_broker_settings()._replace(service={})


def test_new_backup_manifest_stores_the_broker_service_without_changing_the_broker_key_of_0_3_0():
    (old, _row), settings = load_manifest(WITH_BROKER, "backup"), read_broker_settings()
    new = manifests.add_broker_settings(old, settings)
    assert new.broker == old.broker and manifests.read_broker_settings(new) == settings
    assert not read_record(
        Manifest, to_stored_fields(new) | {"broker_service": {"ports": [1]}}
    ).broker_service


@pytest.mark.parametrize("release, members", [(FOURTH, 1), (WITH_BROKER, 3)])
def test_backup_manifest_of_schema_4_covers_unlisted_files_with_a_file_count_and_a_combined_hash(
    release, members
):
    manifest, _row = load_manifest(release, "many_files")
    assert (read_schema(release, "many_files"), len(manifest.member_volumes)) == (4, members)
    assert manifest.file_count > 3000 * members
    assert "combined hash" in list_file_differences(manifest.files, [], manifest.unlisted)[-1]


def test_restore_journals_of_release_0_3_0_have_valid_signatures_and_the_last_lists_all_4_volumes():
    config_maps = load(WITH_BROKER, "restore", "ConfigMap", "-restore")
    signer = journal.JournalSigner(config_maps[0]["metadata"]["namespace"], NAME, read_keys(FOURTH))
    *unfinished, finished = map(signer.read_and_verify_journal, config_maps)
    assert {each.ended for each in unfinished} == {""}
    assert (finished.ended, len(finished.new), len(finished.old)) == (DONE, 4, 4)


def test_broker_stored_by_release_0_3_0_is_due_for_a_restart_after_hibernate_but_not_after_wake():
    asleep = state_annotations.read_record_from_annotation(
        state_annotations.HibernationRecord,
        annotations_of(load(WITH_BROKER, "hibernate", "StatefulSet", NAME)[0]),
        names.HIBERNATION_ANNOTATION,
    )
    assert list(asleep.ordinals) == [1, 2, 3]
    brokers = [load(WITH_BROKER, step, "StatefulSet", "broker")[-1] for step in ("hibernate", "wake")]
    assert [managed_broker.Broker(each, None).is_restart_due for each in brokers] == [True, False]


@pytest.mark.parametrize("step", ["rollback", "restore", "hibernate", "wake"])
def test_operation_receipts_written_by_release_0_3_0_load_with_their_kind_and_state(step):
    receipt = load_newest_receipt(WITH_BROKER, step)
    assert (receipt.kind, receipt.state) == (step, "done")
