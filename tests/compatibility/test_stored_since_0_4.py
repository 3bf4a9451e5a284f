# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What 0.4.0 and later releases store loads: the broker's listeners, Service and size, and trials."""

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups import catalog, manifests
from ansible_collections.robustmq.placement_center.plugins.module_utils.broker.storage import growth_rules
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import (
    history,
    image_facts,
    names,
    views,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore import journal
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.journal import DONE
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.state_annotations import (
    PHASE_DONE,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.broker import exposure
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.compatibility.recordings import (
    NAME,
    annotations_of,
    load,
    load_broker_settings,
    load_manifest,
    load_newest_receipt,
    read_keys,
)
from tests.integration.support.playbooks.releases import EIGHTH, FIFTH, NINTH, SEVENTH, SIXTH

RECORDINGS = [f"{commit}/v0_4" for commit in (FIFTH, SIXTH, SEVENTH, EIGHTH, NINTH)]
RELEASE_0_4, RELEASE_0_5, RELEASE_0_6, RELEASE_0_7, RELEASE_0_8 = RECORDINGS
each_release = pytest.mark.parametrize("release", RECORDINGS)


def read_settings(release):
    return load_broker_settings(release, "broker", "broker_settings")


@each_release
def test_ports_service_type_and_memory_limit_are_read_from_a_stored_broker(release):
    settings = read_settings(release)
    listeners = exposure.find_exposed_listeners(settings, exposure.list_external_ports(settings))
    assert {each.name: port["port"] for each, port in listeners.items()} == {
        "mqtt": 1883,
        "mqtts": 443,
        "wss": 8085,
    }
    assert settings.service_type == "NodePort" and all(port["nodePort"] for port in listeners.values())
    assert settings.service["annotations"]["example.com/scheme"] == "internal"
    assert settings.resources["limits"] == {"memory": "1Gi"}


@each_release
def test_volume_size_read_from_a_stored_broker_is_the_new_size_after_an_expansion(release):
    statefulsets = [
        load(release, step, "StatefulSet", "broker")[-1] for step in ("broker", "broker_settings")
    ]
    assert list(map(growth_rules.get_known_size, statefulsets)) == ["1Gi", "1500Mi"]


@pytest.mark.parametrize(
    "release, copies",
    [(each, [1, 2, 3] if each in (RELEASE_0_4, RELEASE_0_5) else [3, 3, 3]) for each in RECORDINGS],
)
def test_backup_manifest_loads_with_every_volume_and_the_broker_service_settings(release, copies):
    manifest, _row = load_manifest(release, "backup")
    sources = [manifest.find_volume_for_member(each).source.ordinal for each in (1, 2, 3, 101)]
    assert sources == [*copies, 101]
    assert bool(manifest.session_cutoff) is (release in (RELEASE_0_6, RELEASE_0_7, RELEASE_0_8))
    assert manifests.read_broker_settings(manifest) == read_settings(release)


@pytest.mark.parametrize(
    "step, state, is_unfinished", [("canary", "canary", True), ("rollback", "done", False)]
)
@each_release
def test_stored_upgrade_state_reads_as_unfinished_at_the_canary_and_done_after_rollback(
    release, step, state, is_unfinished
):
    statefulset = load(release, step, "StatefulSet", NAME)[-1]
    annotations = annotations_of(statefulset)
    assert annotations[names.STATE_ANNOTATION] == state
    assert annotations[names.STAGED_ANNOTATION] == views.hash_pod_template(statefulset["spec"]["template"])
    assert history.has_unfinished_rollout(statefulset) is is_unfinished
    receipt = load_newest_receipt(release, step)
    assert (receipt.state, [each.ordinal for each in receipt.steps]) == (state, [3])


@each_release
def test_restore_journals_have_valid_signatures_and_the_last_lists_all_4_volumes(release):
    config_maps = load(release, "restore", "ConfigMap", "-restore")
    signer = journal.JournalSigner(config_maps[0]["metadata"]["namespace"], NAME, read_keys(release))
    *unfinished, finished = map(signer.read_and_verify_journal, config_maps)
    assert {each.ended for each in unfinished} == {""}
    assert (finished.ended, len(finished.new), len(finished.old)) == (DONE, 4, 4)
    receipt = load_newest_receipt(release, "restore")
    assert (receipt.kind, receipt.state) == ("restore", "done")


def test_receipt_of_the_brokers_restart_in_release_0_8_0_loads():
    receipt = load_newest_receipt(RELEASE_0_8, "restore", of_broker=True)
    assert (receipt.kind, receipt.state) == ("broker", "done")


@each_release
def test_unfinished_member_replacement_loads_with_the_consent_to_discard_messages(release):
    versions = map(annotations_of, load(release, "replace", "StatefulSet", NAME))
    *unfinished, finished = map(names.parse_replacement_annotation, versions)
    assert {(each.ordinal, each.discard_messages) for each in unfinished} == {(3, True)}
    assert finished.phase == PHASE_DONE


@pytest.mark.parametrize("step, schema", [("backup", 3), ("restic", 3), ("members_differ", 5)])
def test_every_kind_of_manifest_of_release_0_6_0_has_a_valid_signature_and_a_copy_for_each_member(
    step, schema
):
    config_map = load(RELEASE_0_6, step, "ConfigMap")[-1]
    backup_id = config_map["metadata"]["name"].removeprefix(f"{NAME}-b-")
    stored = manifests.parse_stored_backup(config_map["data"], backup_id, "cluster")
    row = catalog.build_backup_row(stored, read_keys(RELEASE_0_6), now=0)
    assert (stored.stored.header.schema, row["reason"]) == (schema, "members_differed" if schema == 5 else "")
    assert all(stored.manifest.find_volume_for_member(each).files for each in (1, 2, 3))


def test_trial_records_of_release_0_5_0_are_intact_and_passed():
    statefulset = load(RELEASE_0_5, "canary", "StatefulSet", NAME)[-1]
    facts = image_facts.ImageFacts.from_statefulset(PROFILES["v0_4"], statefulset)
    assert [each.failures for each in facts.records] == [{}, {}]
    assert facts.build_annotation_patch(statefulset) == {}
