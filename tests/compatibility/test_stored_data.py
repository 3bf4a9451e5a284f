# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Today's code loads what earlier releases stored in a cluster.

Each file ``releases/COMMIT/STEP.json`` lists the objects that the step wrote, in the order of writing.
"""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups import catalog, manifests
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import (
    history,
    members,
    names,
    views,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Observation
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes import (
    data_annotations,
    pvc_findings,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.locking import (
    disruption_budget,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.expand import plan
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore import (
    journal,
    manifest_objects,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade import (
    changes,
    restart,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records import state_annotations
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.annotations import (
    DataAnnotation,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.journal import (
    DONE,
    JOURNAL_KEY,
    get_backup_id_of_unfinished_restore,
    parse_journal,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.names import BACKUP_LABEL
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.signed_manifest import (
    decompress_annotation,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.state_annotations import (
    PHASE_DONE,
    PHASE_HELD,
    PHASE_LEFT,
    PHASE_RELEASED,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.pod_template import (
    TemplateOptions,
    render_pod_template,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.settings import ClusterSpec
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.compatibility.recordings import annotations_of, load, load_newest_receipt, read_keys
from tests.integration.support.playbooks.releases import FIRST, FOURTH, SECOND, THIRD

THIRD_V0_4 = f"{THIRD}/v0_4"
NAME = "placement-center"
OLD_IMAGE, NEW_IMAGE = "robustmq/placement-center:0.3.0", "robustmq/placement-center:0.4.0"
BACKUP_IDS = {
    FIRST: "20261226-011339-8985",
    SECOND: "20261226-011604-eef3",
    THIRD: "20261229-225633-3d8d",
    FOURTH: "20270101-065512-69bc",
    THIRD_V0_4: "20261229-225533-475a",
}
PVC_NAMES = [f"data-{NAME}-{ordinal}" for ordinal in range(3)]
NEW_KEY = b"a-key-that-was-added-later"

each_release = pytest.mark.parametrize("release", [FIRST, SECOND, THIRD, FOURTH])
schema_1_releases = pytest.mark.parametrize("release", [FIRST, SECOND])
third_release = pytest.mark.parametrize("release, ordinals", [(THIRD, (0, 1, 2)), (THIRD_V0_4, (1, 2, 3))])


def load_backup(release, step="backup"):
    config_map = load(release, step, "ConfigMap", BACKUP_IDS[release])[-1]
    return manifests.parse_stored_backup(config_map["data"], BACKUP_IDS[release], "cluster")


# Backups


@schema_1_releases
def test_backup_of_release_0_1_0_is_listed_as_valid_and_complete_with_its_two_line_key_file(release):
    row = catalog.build_backup_row(load_backup(release), read_keys(release), now=0)
    expected = {"id": BACKUP_IDS[release], "reason": "", "counts": True, "complete": True, "proven": ""}
    expected |= {"level": 2, "grade": "B", "method": "snapshot", "bytes": 148204, "fence": {"metadata_0": 8}}
    assert {key: row[key] for key in expected} == expected


@each_release
def test_backup_of_an_earlier_release_stays_valid_after_a_new_key_is_prepended_to_its_key_file(release):
    keys = read_keys(release, NEW_KEY + b"\n")
    assert catalog.find_problem_code(load_backup(release), keys) == ""
    assert catalog.find_problem_code(load_backup(release), (NEW_KEY,)) == "signature_bad"


@schema_1_releases
def test_backup_manifest_of_release_0_1_0_loads_with_its_snapshot_volumes_files_and_image(release):
    stored = load_backup(release).manifest
    method, location = stored.storage_method, stored.location
    assert (method, location.name) == ("snapshot", f"{NAME}-b-{BACKUP_IDS[release]}-s1")
    assert [stored.find_volume_for_member(ordinal).source.ordinal for ordinal in range(3)] == [2, 2, 2]
    assert stored.file_count == 6
    assert (
        manifest_objects.find_statefulset(stored)["spec"]["template"]["spec"]["containers"][0]["image"]
        == OLD_IMAGE
    )


@each_release
def test_old_backup_manifest_loads_identically_from_its_volume_snapshot_content_and_its_config_map(release):
    (content,) = load(release, "backup", "VolumeSnapshotContent")
    texts = decompress_annotation(annotations_of(content)[manifests.MANIFEST_ANNOTATION])
    stored = manifests.parse_stored_backup(texts, content["metadata"]["labels"][BACKUP_LABEL], "storage")
    assert stored.manifest == load_backup(release).manifest
    assert catalog.find_problem_code(stored, read_keys(release)) == ""


@pytest.mark.parametrize(
    "release, backup_id, snapshot",
    [(FIRST, "20261226-014731-f1ff", "700438530dcf"), (SECOND, "20261226-014946-e052", "9aa4408b7b38")],
)
def test_restic_backup_of_release_0_1_0_verifies_and_loads_with_its_repository_and_snapshot_id(
    release, backup_id, snapshot
):
    stored = manifests.parse_stored_backup(
        load(release, "restic", "ConfigMap")[-1]["data"], backup_id, "cluster"
    )
    assert catalog.find_problem_code(stored, read_keys(release)) == ""
    method, location = stored.manifest.storage_method, stored.manifest.location
    assert (stored.id, method, location.repository) == (backup_id, "restic", "pvc:repository/pc")
    assert location.snapshot.startswith(snapshot)


@pytest.mark.parametrize("release, time", [(FIRST, "2026-12-26T01:19:39Z"), (SECOND, "2026-12-26T01:26:16Z")])
def test_backup_that_passed_a_restore_test_in_release_0_1_0_is_still_listed_as_tested(release, time):
    row = catalog.build_backup_row(load_backup(release, "drill"), read_keys(release), now=0)
    assert (row["proven"], row["level"]) == (time, 3)


# Upgrades


@each_release
@pytest.mark.parametrize(
    "step, state, is_unfinished",
    [("canary", "canary", True), ("rollback", "done", False), ("pause", "paused", False)],
)
def test_canary_paused_and_done_upgrade_states_of_earlier_releases_are_read_from_the_statefulset(
    release, step, state, is_unfinished
):
    statefulset = load(release, step, "StatefulSet")[-1]
    profile = names.choose_profile(statefulset, names.AUTO_PROFILE)
    view = views.parse_statefulset(statefulset, profile)
    assert profile.name == "contract"
    assert view.annotations[names.STATE_ANNOTATION] == state
    assert (
        view.annotations[names.STAGED_ANNOTATION] == view.template_hash
    )  # or the template counts as another tool's
    assert view.annotations[names.PREVIOUS_REVISION_ANNOTATION] == view.current_revision
    assert view.annotations.get(names.PAUSED_ANNOTATION) == ("true" if step == "pause" else None)
    assert history.has_unfinished_rollout(statefulset) is is_unfinished


@each_release
def test_interrupted_rollback_of_an_earlier_release_reads_as_unfinished_with_its_target_revision(release):
    statefulset = load(release, "rollback", "StatefulSet")[0]
    assert history.has_unfinished_rollout(statefulset)
    assert annotations_of(statefulset)[names.ROLLBACK_ANNOTATION] == statefulset["status"]["currentRevision"]


@each_release
def test_upgrade_adds_a_startup_probe_to_a_cluster_of_an_earlier_release_only_if_pc_probes_changed(release):
    statefulset = load(release, "pause", "StatefulSet")[-1]
    deployed = statefulset["spec"]["template"]
    cluster = ClusterSpec(f"stored-{release}", NAME, 3, "cluster.local", PROFILES["contract"])
    probes = {"preset": "basic", "readiness": {"initialDelaySeconds": 1, "periodSeconds": 1}}

    def container_with(option):
        options = TemplateOptions(probes=option)
        rendered = render_pod_template(cluster, options, deployed, deployed["spec"])
        server = rendered["spec"]["containers"][0]
        for kind in ("readinessProbe", "livenessProbe"):
            server[kind]["httpGet"]["scheme"] = "HTTP"  # the API server's default
        return changes.choose_template(cluster, statefulset, options, rendered)["spec"]["containers"][0]

    assert ("startupProbe" in container_with(probes)) is (release != FIRST)
    assert container_with(probes) == deployed["spec"]["containers"][0]
    slower = container_with({**probes, "readiness": {"initialDelaySeconds": 1, "periodSeconds": 7}})
    assert slower["readinessProbe"]["periodSeconds"] == 7 and "startupProbe" in slower
    assert container_with({**probes, "startup": {"periodSeconds": 2}})["startupProbe"]["periodSeconds"] == 2


def test_original_max_unavailable_is_read_from_a_pod_disruption_budget_that_0_1_0_left_blocking():
    (blocking,) = load(SECOND, "canary", "PodDisruptionBudget")
    assert views.is_blocking_evictions(blocking)
    assert disruption_budget._parse_saved_pdb_limit(
        annotations_of(blocking)[names.EVICTIONS_BLOCKED_ANNOTATION]
    ) == {"maxUnavailable": 1}


# Receipts


@pytest.mark.parametrize(
    "release, operation_id, away_ms, gap_ms, acknowledged",
    [(FIRST, "update-1573f0", 5206, 427, 58), (SECOND, "update-dc7cb3", 6136, 408, 42)],
)
def test_upgrade_receipt_of_release_0_1_0_loads_with_its_versions_downtime_and_write_counts(
    release, operation_id, away_ms, gap_ms, acknowledged
):
    receipt = load_newest_receipt(release, "canary")
    assert (receipt.id, receipt.state, receipt.member_ordinals) == (operation_id, "canary", (0, 1, 2))
    assert (receipt.write_probe.acknowledged, receipt.write_probe.lost) == (acknowledged, 0)
    (step,) = receipt.steps
    assert (step.ordinal, step.version_before, step.version_after, step.is_done) == (
        2,
        "0.3.0",
        "0.4.0",
        True,
    )
    assert (step.downtime_ms, step.write_gap_ms) == (away_ms, gap_ms)


@each_release
def test_rollback_receipt_of_an_earlier_release_loads_with_the_versions_before_and_after(release):
    receipt = load_newest_receipt(release, "rollback")
    assert (receipt.kind, receipt.state) == ("rollback", "done")
    assert [(step.ordinal, step.version_before, step.version_after) for step in receipt.steps] == [
        (2, "0.4.0", "0.3.0")
    ]


# Volumes


def test_pvc_uids_and_volume_names_are_read_from_the_statefulset_annotation_of_release_0_1_0():
    recorded = pvc_findings.parse_pvc_bindings_annotation(
        annotations_of(load(SECOND, "deploy", "StatefulSet")[-1])
    )
    pvcs = load(SECOND, "deploy", "PersistentVolumeClaim")
    assert sorted(recorded) == PVC_NAMES
    assert recorded == {p["metadata"]["name"]: (p["metadata"]["uid"], p["spec"]["volumeName"]) for p in pvcs}


@pytest.mark.parametrize("step, image", [("deploy", OLD_IMAGE), ("canary", NEW_IMAGE)])
def test_image_that_wrote_the_data_is_read_from_the_pvc_annotation_of_release_0_1_0(step, image):
    (pvc,) = load(SECOND, step, "PersistentVolumeClaim", "-2")
    assert data_annotations.read_data_annotation(pvc) == DataAnnotation(image, 3)
    assert names.has_guard_finalizer(pvc)


@pytest.mark.parametrize(
    "release, uid",
    [(FIRST, "865e731b-bb29-4f3c-a703-1c9a9dff8400"), (SECOND, "53a3384d-8907-410c-a143-70a54fd171ba")],
)
def test_statefulset_that_an_interrupted_expand_of_0_1_0_saved_in_a_config_map_loads_with_its_size(
    release, uid
):
    (config_map,) = load(release, "expand", "ConfigMap", "-recreate")
    deleted_uid, statefulset, field_managers = plan.parse_recreation_configmap(config_map)
    assert deleted_uid == uid
    assert statefulset["spec"]["volumeClaimTemplates"][0]["spec"]["resources"]["requests"]["storage"] == "2Gi"
    assert field_managers


@each_release
def test_expand_receipt_of_an_earlier_release_loads_with_the_pvc_sizes_before_and_after(release):
    receipt = load_newest_receipt(release, "expand")
    assert (receipt.kind, receipt.state) == ("expand", "done")
    assert sorted((pvc.name, pvc.size_before, pvc.size_after) for pvc in receipt.pvcs) == [
        (name, "1Gi", "2Gi") for name in PVC_NAMES
    ]


# Restores


def load_journals(release):
    return load(release, "restore", "ConfigMap", "-restore")


@pytest.mark.parametrize("release, newest_index", [(FIRST, 139), (SECOND, 123)])
def test_restore_journal_of_release_0_1_0_loads_at_every_step_and_is_unfinished_until_the_last(
    release, newest_index
):
    config_maps = load_journals(release)
    journals = [parse_journal(config_map) for config_map in config_maps]
    progress = [(len(each.new), each.stopped, each.opened, each.ended) for each in journals]
    assert progress[0] == (0, False, False, "")
    assert progress[-3:] == [(3, True, False, ""), (3, True, True, ""), (3, True, True, DONE)]
    assert {(each.backup, each.replicas, each.before) for each in journals} == {(BACKUP_IDS[release], 3, 3)}
    assert journals[-1].newest == {"metadata_0": newest_index}
    unfinished = [get_backup_id_of_unfinished_restore(config_map) for config_map in config_maps]
    assert unfinished == [BACKUP_IDS[release]] * (len(config_maps) - 1) + [""]


@each_release
def test_volumes_retained_by_a_restore_of_an_earlier_release_match_its_journal_and_are_not_deletable(release):
    finished = parse_journal(load_journals(release)[-1])
    volumes = load(release, "restore", "PersistentVolume")
    assert {old.volume for old in finished.old.values()} == {each["metadata"]["name"] for each in volumes}
    assert all(
        journal.has_retained_volume_annotation(each) and journal.is_volume_owned_by_cluster(finished, each)
        for each in volumes
    )
    assert not any(
        journal.is_volume_safe_to_delete(finished, each) for each in volumes
    )  # a copy may be deleted


def test_unfinished_restore_journal_of_0_1_0_is_accepted_with_its_signing_key_and_no_other_key():
    unfinished = load_journals(SECOND)[0]
    assert (
        journal.JournalSigner(f"stored-{SECOND}", NAME, read_keys(SECOND))
        .read_and_verify_journal(unfinished)
        .ended
        == ""
    )
    with pytest.raises(Refused) as error:
        journal.JournalSigner(f"stored-{SECOND}", NAME, (NEW_KEY,)).read_and_verify_journal(unfinished)
    assert error.value.reason == "journal_unproven"


def test_unsigned_restore_journal_of_release_0_1_0_needs_user_confirmation_only_while_unfinished():
    unfinished, *_between, finished = load_journals(FIRST)
    identity = (f"stored-{FIRST}", NAME, read_keys(FIRST))
    assert journal.JournalSigner(*identity).read_and_verify_journal(finished).ended == DONE
    with pytest.raises(Refused) as error:
        journal.JournalSigner(*identity).read_and_verify_journal(unfinished)
    assert error.value.reason == "journal_unproven"
    confirmed = journal.JournalSigner(*identity, accepted_unsigned_text=unfinished["data"][JOURNAL_KEY])
    assert confirmed.read_and_verify_journal(unfinished).backup == BACKUP_IDS[FIRST]


# Members


@pytest.mark.parametrize(
    "release, old_volume",
    [
        (FIRST, "pvc-e2043db2-b412-4829-83f8-df0339038990"),
        (SECOND, "pvc-7ab7aea5-735b-4591-afc5-4a312a26dbff"),
    ],
)
def test_member_replacement_annotation_of_release_0_1_0_loads_in_every_phase(release, old_volume):
    versions = [annotations_of(statefulset) for statefulset in load(release, "replace", "StatefulSet")]
    loaded = [names.parse_replacement_annotation(annotations) for annotations in versions]
    assert [each.phase for each in loaded] == [
        PHASE_HELD,
        PHASE_LEFT,
        PHASE_RELEASED,
        PHASE_DONE,
    ]
    assert {(each.ordinal, each.volumes, each.rounds, each.by_copy) for each in loaded} == {
        (2, (old_volume,), 1, False)
    }
    assert [bool(names.read_unfinished_replacement(each)) for each in versions] == [True, True, True, False]


def test_fence_annotation_of_release_0_1_0_loads_and_is_reported_as_member_fenced():
    annotations = annotations_of(load(SECOND, "fence", "StatefulSet")[0])
    fenced = state_annotations.read_record_from_annotation(
        state_annotations.StoppedMemberRecord, annotations, names.FENCED_ANNOTATION
    )
    assert fenced == state_annotations.StoppedMemberRecord(
        2, "a0353793-ab2e-41e7-a225-616734620606", {"metadata_0": 14}
    )
    assert [reason.code for reason in members.check_unfinished_operations(annotations)] == ["member_fenced"]


def test_scaling_annotations_written_by_release_0_1_0_still_say_which_member_is_joining():
    versions = [annotations_of(statefulset) for statefulset in load(SECOND, "scale", "StatefulSet")]
    *running, finished = [
        state_annotations.read_record_from_annotation(
            state_annotations.ScalingRecord, annotations, names.SCALING_ANNOTATION
        )
        for annotations in versions
    ]
    assert [each.joining for each in running] == [
        state_annotations.NO_ORDINAL,
        3,
        state_annotations.NO_ORDINAL,
        4,
        state_annotations.NO_ORDINAL,
    ]
    assert finished is None


def test_restart_that_release_0_1_0_left_unfinished_is_planned_as_a_resumed_restart():
    observations = [
        Observation(0, 0, 0, views.parse_statefulset(statefulset, PROFILES["contract"]), members=())
        for statefulset in load(SECOND, "restart", "StatefulSet")
    ]
    assert [restart.plan_restart(each, "all", range(3)).is_resumed for each in observations] == [True, False]
    assert [step.ordinal for step in load_newest_receipt(SECOND, "restart").steps] == [2, 1, 0]


def test_hibernation_annotation_of_release_0_1_0_loads_and_the_cluster_is_reported_as_asleep():
    statefulset = load(SECOND, "hibernate", "StatefulSet")[0]
    asleep = state_annotations.read_record_from_annotation(
        state_annotations.HibernationRecord, annotations_of(statefulset), names.HIBERNATION_ANNOTATION
    )
    assert (asleep.ordinals, asleep.leader, asleep.applied) == (range(3), 0, [{"metadata_0": 14}] * 3)
    assert asleep.template == views.hash_pod_template(statefulset["spec"]["template"])
    assert [reason.code for reason in members.check_unfinished_operations(annotations_of(statefulset))] == [
        "asleep"
    ]


@pytest.mark.parametrize(
    "step, kind, subject",
    [
        ("restore", "restore", BACKUP_IDS[SECOND]),
        ("replace", "replace_member", f"{NAME}-2"),
        ("fence", "fence", NAME),
        ("unfence", "unfence", NAME),
        ("hibernate", "hibernate", NAME),
        ("scale", "scale", NAME),
    ],
)
def test_restore_replace_fence_hibernate_and_scale_receipts_of_0_1_0_load_with_their_target_name(
    step, kind, subject
):
    receipt = load_newest_receipt(SECOND, step)
    assert (receipt.kind, receipt.state, receipt.target_name) == (kind, "done", subject)


# Release 0.2.0, with both profiles


@pytest.mark.parametrize(
    "step, method", [("backup", "snapshot"), ("drill", "snapshot"), ("restic", "restic")]
)
@third_release
def test_backup_of_release_0_2_0_is_listed_as_valid_and_has_a_volume_for_each_member(
    release, ordinals, step, method
):
    config_map = load(release, step, "ConfigMap")[-1]
    backup_id = config_map["metadata"]["name"].removeprefix(f"{NAME}-b-")
    stored = manifests.parse_stored_backup(config_map["data"], backup_id, "cluster")
    row = catalog.build_backup_row(stored, read_keys(release), now=0)
    assert (row["counts"], row["method"], bool(row["proven"])) == (True, method, step == "drill")
    assert stored.stored.header.schema == (2 if release == THIRD_V0_4 else 1)
    sources = [stored.manifest.find_volume_for_member(each).source.ordinal for each in ordinals]
    assert sources == (list(ordinals) if release == THIRD_V0_4 else sources[:1] * 3)


@third_release
def test_restore_journal_of_release_0_2_0_has_a_valid_signature_at_every_step(release, ordinals):
    config_maps = load_journals(release)
    signer = journal.JournalSigner(config_maps[0]["metadata"]["namespace"], NAME, read_keys(release))
    *unfinished, finished = map(signer.read_and_verify_journal, config_maps)
    assert {each.ended for each in unfinished} == {""}
    assert (finished.ended, finished.backup, len(finished.new)) == (
        DONE,
        BACKUP_IDS[release],
        len(ordinals),
    )


@third_release
def test_operation_receipts_written_by_release_0_2_0_load_with_their_kind_and_state(release, ordinals):
    for step in (
        "rollback",
        "restore",
        "expand",
        "restart",
        "fence",
        "unfence",
        "hibernate",
        "wake",
        "scale",
    ):
        receipt = load_newest_receipt(release, step)
        assert (receipt.kind, receipt.state) == (step, "done")
    canary = load_newest_receipt(release, "canary")
    assert (canary.member_ordinals, [step.ordinal for step in canary.steps]) == (ordinals, [ordinals[-1]])


@third_release
def test_annotations_of_operations_that_release_0_2_0_left_unfinished_are_still_readable(release, ordinals):
    def read_records(step, record_type, key):
        versions = map(annotations_of, load(release, step, "StatefulSet"))
        return [state_annotations.read_record_from_annotation(record_type, each, key) for each in versions]

    last = ordinals[-1]
    assert (
        read_records("fence", state_annotations.StoppedMemberRecord, names.FENCED_ANNOTATION)[0].ordinal
        == last
    )
    scaling = read_records("scale", state_annotations.ScalingRecord, names.SCALING_ANNOTATION)
    assert {each.joining for each in scaling if each} == {state_annotations.NO_ORDINAL, last + 1, last + 2}
    asleep = read_records("hibernate", state_annotations.HibernationRecord, names.HIBERNATION_ANNOTATION)[0]
    assert tuple(asleep.ordinals) == ordinals
    replacements = [
        names.parse_replacement_annotation(annotations_of(each))
        for each in load(release, "replace", "StatefulSet")
    ]
    assert {each.ordinal for each in replacements} == {last} and replacements[-1].phase == PHASE_DONE
    canary = load(release, "canary", "StatefulSet")[-1]
    assert history.has_unfinished_rollout(canary)
    assert annotations_of(canary)[names.STAGED_ANNOTATION] == views.hash_pod_template(
        canary["spec"]["template"]
    )
