# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What 0.4.0 added loads: the scripts in pod templates, and the broker's listeners, Service and size."""

import copy

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup import manifests
from ansible_collections.robustmq.placement_center.plugins.module_utils.broker.listeners import exposure
from ansible_collections.robustmq.placement_center.plugins.module_utils.broker.storage import growth_rules
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import (
    history,
    managed_broker,
    names,
    views,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.definition import probes, script_setup
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore import journal
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import defaults, pod_scripts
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
from tests.integration.support.playbooks.releases import FIFTH

RELEASE = f"{FIFTH}/v0_4"


def read_settings():
    return load_broker_settings(RELEASE, "broker", "broker_settings")


@pytest.mark.parametrize("step, has_probes", [("deploy", False), ("raft_probes", True)])
def test_member_pod_scripts_of_release_0_4_0_stay_unchanged_if_no_script_variable_is_set(step, has_probes):
    stored = load(RELEASE, step, "StatefulSet", NAME)[-1]["spec"]["template"]["spec"]
    rendered, profile = copy.deepcopy(stored), PROFILES["v0_4"]
    server = rendered["containers"][0]
    assert probes.has_script_probes(server) is has_probes
    pod_scripts.set_scripts(server, {})
    for key in ("readinessProbe", "livenessProbe") if has_probes else ():
        server[key]["exec"]["command"][2] = "the text of a later release"

    options = {"log_hold": None, "messages_on_broker": None, "image": server["image"]}
    settings = defaults.build_new_cluster_settings(profile)
    scripts, warnings = script_setup.choose_scripts(profile, options, settings, stored)
    assert (scripts, warnings) == ([pod_scripts.LOG_HOLD, pod_scripts.ENGINE_ROLE], [])
    script_setup.add_to_pod_spec(profile, rendered, scripts, stored)
    assert rendered == stored


def test_volume_guard_and_probe_scripts_are_found_in_a_broker_statefulset_of_release_0_4_0():
    broker = managed_broker.Broker(load(RELEASE, "broker", "StatefulSet", "broker")[-1], None)
    assert broker.has_run and list(pod_scripts.get_scripts(broker.container)) == [pod_scripts.VOLUME_GUARD]
    assert pod_scripts.find_probe(broker.container, pod_scripts.LOAD_SUBSCRIPTIONS) == "startupProbe"
    assert pod_scripts.find_probe(broker.container, pod_scripts.BROKER_ALIVE) == "livenessProbe"


def test_ports_service_type_and_memory_limit_are_read_from_a_broker_of_release_0_4_0():
    settings = read_settings()
    listeners = exposure.find_exposed_listeners(settings)
    assert {each.name: port["port"] for each, port in listeners.items()} == {
        "mqtt": 1883,
        "mqtts": 443,
        "wss": 8085,
    }
    assert settings.service_type == "NodePort" and all(port["nodePort"] for port in listeners.values())
    assert settings.service["annotations"]["example.com/scheme"] == "internal"
    assert settings.resources["limits"] == {"memory": "1Gi"}


def test_volume_size_read_from_a_broker_statefulset_of_0_4_0_is_the_new_size_after_an_expansion():
    statefulsets = [
        load(RELEASE, step, "StatefulSet", "broker")[-1] for step in ("broker", "broker_settings")
    ]
    assert list(map(growth_rules.get_known_size, statefulsets)) == ["1Gi", "1500Mi"]


def test_backup_manifest_of_release_0_4_0_loads_with_every_volume_and_the_broker_service_settings():
    manifest, _row = load_manifest(RELEASE, "backup")
    sources = [
        manifests.find_volume_for_member(manifest, each)["source"]["ordinal"] for each in (1, 2, 3, 101)
    ]
    assert sources == [1, 2, 3, 101]
    assert manifests.read_broker_settings(manifest) == read_settings()


@pytest.mark.parametrize(
    "step, state, is_unfinished", [("canary", "canary", True), ("rollback", "done", False)]
)
def test_upgrade_state_stored_by_0_4_0_reads_as_unfinished_at_the_canary_and_done_after_rollback(
    step, state, is_unfinished
):
    statefulset = load(RELEASE, step, "StatefulSet", NAME)[-1]
    annotations = annotations_of(statefulset)
    assert annotations[names.STATE_ANNOTATION] == state
    assert annotations[names.STAGED_ANNOTATION] == views.hash_pod_template(statefulset["spec"]["template"])
    assert history.has_unfinished_rollout(statefulset) is is_unfinished
    receipt = load_newest_receipt(RELEASE, step)
    assert (receipt.state, [each.ordinal for each in receipt.steps]) == (state, [3])


def test_restore_journals_of_release_0_4_0_have_valid_signatures_and_the_last_lists_all_4_volumes():
    config_maps = load(RELEASE, "restore", "ConfigMap", "-restore")
    signer = journal.JournalSigner(config_maps[0]["metadata"]["namespace"], NAME, read_keys(FIFTH))
    *unfinished, finished = map(signer.read_and_verify_journal, config_maps)
    assert {each.ended for each in unfinished} == {""}
    assert (finished.ended, len(finished.new), len(finished.old)) == (journal.DONE, 4, 4)
    receipt = load_newest_receipt(RELEASE, "restore")
    assert (receipt.kind, receipt.state) == ("restore", "done")


def test_unfinished_member_replacement_stored_by_0_4_0_loads_with_the_consent_to_discard_messages():
    versions = map(annotations_of, load(RELEASE, "replace", "StatefulSet", NAME))
    *unfinished, finished = map(names.parse_replacement_annotation, versions)
    assert {(each.ordinal, each.discard_messages) for each in unfinished} == {(3, True)}
    assert finished.phase == names.PHASE_DONE
