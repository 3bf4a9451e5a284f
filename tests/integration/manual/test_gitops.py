# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ignore rules and the Velero procedure of automation.rst. kubectl imitates the controllers."""

from __future__ import annotations

import json
import pathlib
import shlex

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.locking import (
    disruption_budget,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube

from tests.integration.membership.support import deploy_generation
from tests.integration.support import gitops
from tests.integration.support.cluster import NAME, XFS, Cluster, Object, kubectl, wait_healthy
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.members.faults import try_to_evict
from tests.integration.support.playbooks.call_health import (
    get_reason_codes,
    get_reason_codes_with_members,
    probe_health,
)
from tests.integration.support.playbooks.upgrade_runs import STEP_TIMEOUTS, read_pod_uid
from tests.support.documented import read_console_blocks

OLD, NEW = "ghcr.io/robustmq/robustmq:v0.4.11", "ghcr.io/robustmq/robustmq:v0.4.12"
TRACKING_LABEL, TRACKING_ANNOTATION = "app.kubernetes.io/instance", "argocd.argoproj.io/tracking-id"
OPERATIONS: list[tuple[str, Object]] = [
    ("pause", {}),
    ("pause", {"pc_paused": False}),
    ("upgrade", {"pc_image": NEW}),
    ("restart", {"pc_ordinal": 2}),
    ("backup", {}),
    ("hibernate", {"pc_backup_first": False}),
    ("wake", {}),
    ("expand", {"pc_storage_size": "2Gi"}),
    ("restore", {"pc_confirm": NAME}),
    (
        "upgrade",
        {"pc_config": {"storage_runtime": {"tcp_port": 2000}}, "pc_force": True, "pc_canary": True},
    ),
    ("rollback", {}),
    ("fence", {"pc_ordinal": 3}),
    ("fence", {"pc_ordinal": 3, "pc_fence": False}),
    ("scale", {"pc_replicas": 5, "pc_gather": True, "pc_confirm": NAME}),
]


def list_objects(cluster: Cluster, kinds: str, *flags: str) -> list[Object]:
    items = json.loads(kubectl("get", kinds, "-n", cluster.namespace, "-o", "json", *flags))["items"]
    return [obj for obj in items if obj["metadata"]["name"] != "kube-root-ca.crt"]


def hand_over_to_gitops(cluster: Cluster) -> set[gitops.ObjectKey]:
    """Apply the deployed objects as a controller does from Git, and return their keys."""
    manifests = []
    for obj in list_objects(cluster, "statefulset,service,pdb,networkpolicy,configmap"):
        group, kind, name = gitops.get_object_key(obj)
        if kind != "ConfigMap" or name == f"{NAME}-config":
            manifest = gitops.strip_server_fields(obj)
            manifest["metadata"]["labels"][TRACKING_LABEL] = "mq"
            tracking_id = f"mq:{group}/{kind}:{cluster.namespace}/{name}"
            manifest["metadata"]["annotations"] = {TRACKING_ANNOTATION: tracking_id}
            manifests.append(manifest)
    text = json.dumps({"apiVersion": "v1", "kind": "List", "items": manifests})
    kubectl("apply", "--server-side", "--force-conflicts", "--field-manager=gitops", "-f", "-", text=text)
    return {gitops.get_object_key(manifest) for manifest in manifests}


def is_prunable(obj: Object) -> bool:
    metadata = obj["metadata"]
    keys = {*metadata.get("labels", {}), *metadata.get("annotations", {})}
    return bool(keys & {TRACKING_LABEL, TRACKING_ANNOTATION}) and not metadata.get("ownerReferences")


@pytest.mark.core
def test_gitops_guide_has_the_same_ignore_rules_for_argo_cd_and_flux_and_says_to_suspend_for_expand():
    argo_rules, flux_rules = gitops.read_ignore_rules()
    assert argo_rules and argo_rules == flux_rules
    assert "expand" in gitops.read_playbooks_that_need_suspension()


@pytest.mark.long
def test_gitops_ignore_rules_cover_every_field_that_operations_change(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    rules, _flux_rules = gitops.read_ignore_rules()
    cluster.profile, cluster.ordinals = "v0_4", (1, 2, 3)
    deployed = cluster.play("deploy", quick=True, pc_image=OLD, **XFS)
    assert deployed.exit_code == 0, deployed.output
    in_git = hand_over_to_gitops(cluster)
    assert rules.keys() <= in_git

    latest = {
        gitops.get_object_key(obj): gitops.strip_server_fields(obj)
        for obj in list_objects(cluster, "statefulset,service,pdb,networkpolicy,configmap")
    }
    problems, changed_kinds, backup_id = set[str](), set[str](), ""
    with gitops.record_events(cluster.namespace, tmp_path) as read_new_events:
        for playbook, variables in OPERATIONS:
            backup = {"pc_backup_id": backup_id, "pc_confirm_backup": backup_id}
            run_variables = STEP_TIMEOUTS | variables | (backup if playbook == "restore" else {})
            run = cluster.play(playbook, quick=False, **run_variables)
            assert run.exit_code == 0, f"{sorted(problems)}\n{run.output}"
            if playbook == "backup":
                backup_id = run.last_result("pc_backup")["id"]

            for event in read_new_events():
                key, manifest = (
                    gitops.get_object_key(event["object"]),
                    gitops.strip_server_fields(event["object"]),
                )
                if key not in in_git:
                    if is_prunable(manifest):
                        problems.add(f"{playbook} creates {key}, which Argo CD would prune")
                elif event["type"] == "DELETED" or "deletionTimestamp" in manifest["metadata"]:
                    if playbook not in gitops.read_playbooks_that_need_suspension():
                        problems.add(f"{playbook} deletes {key}")
                else:
                    for pointer in gitops.list_changed_fields(latest[key], manifest):
                        changed_kinds.add(key[1])
                        if not gitops.is_ignored(pointer, rules.get(key, ())):
                            problems.add(f"{playbook} changes {pointer} of {key}")
                    latest[key] = manifest
    assert sorted(problems) == []
    assert changed_kinds == {kind for _group, kind, _name in rules}, "every rule is needed"


def check_min_available_manifest_stays_valid_while_evictions_are_blocked(cluster: Cluster) -> None:
    manifest = gitops.strip_server_fields(cluster.get("pdb", NAME))
    manifest["spec"] = {"minAvailable": 2, "selector": manifest["spec"]["selector"]}
    apply = ("apply", "--server-side", "--force-conflicts", "--field-manager=kustomize-controller", "-f", "-")
    kubectl("delete", "pdb", NAME, "-n", cluster.namespace)
    kubectl(*apply, text=json.dumps(manifest))

    def wait_for_allowed_evictions(count: int) -> None:
        wait_until(lambda: cluster.get("pdb", NAME)["status"]["disruptionsAllowed"] == count)

    wait_for_allowed_evictions(1)
    with disruption_budget.block_evictions_temporarily(Kube({}), cluster.namespace, NAME, print):
        kubectl(*apply, "--dry-run=server", text=json.dumps(manifest))
        wait_for_allowed_evictions(0)
        assert "disruption budget" in try_to_evict(cluster, f"{NAME}-0")
    assert cluster.get("pdb", NAME)["spec"] == manifest["spec"]
    wait_for_allowed_evictions(1)


def test_destroy_and_pc_network_policy_false_also_delete_a_monitoring_network_policy_with_no_owner(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    settings: Object = {"pc_replicas": 1, "pc_profile": "v0_4", "pc_image": OLD}
    cluster.play_successfully("deploy", **settings)
    cluster.play_successfully("monitoring", pc_monitoring_dest=str(tmp_path))
    policy = gitops.strip_server_fields(cluster.get("networkpolicy", f"{NAME}-monitoring"))
    del policy["metadata"]["ownerReferences"]
    kubectl("delete", "-f", "-", text=json.dumps(policy))

    disable = ("deploy", {**settings, "pc_network_policy": False})
    # In the second run, the members' policy is already gone.
    for playbook, variables in (disable, disable, ("destroy", {"pc_confirm": NAME})):
        kubectl("create", "-f", "-", text=json.dumps(policy))
        cluster.play_successfully(playbook, **variables)
        assert cluster.get("networkpolicy")["items"] == []


def restore_like_velero(cluster: Cluster) -> None:
    """Snapshot the PVCs, delete all objects, and create them again with volumes from the snapshots."""
    namespace = ("-n", cluster.namespace)
    kinds = "pvc,secret,configmap,lease,networkpolicy,pdb,service,statefulset"
    saved = list_objects(cluster, kinds, "--show-managed-fields")
    for pvc in cluster.get("pvc")["items"]:
        snapshot = {
            "apiVersion": "snapshot.storage.k8s.io/v1",
            "kind": "VolumeSnapshot",
            "metadata": {"name": pvc["metadata"]["name"]},
            "spec": {
                "volumeSnapshotClassName": "ebs-snapshots",
                "source": {"persistentVolumeClaimName": pvc["metadata"]["name"]},
            },
        }
        kubectl("create", *namespace, "-f", "-", text=json.dumps(snapshot))
    kubectl(
        "wait",
        *namespace,
        "volumesnapshot",
        "--all",
        "--for=jsonpath={.status.readyToUse}=true",
        "--timeout=100s",
    )
    kubectl("delete", *namespace, "statefulset", NAME, "--cascade=foreground")
    kubectl("delete", *namespace, kinds, "--all")

    for obj in saved:
        manifest = gitops.strip_server_fields(obj)
        kind, metadata = obj["kind"], manifest["metadata"]
        metadata.pop("ownerReferences", None)
        metadata.setdefault("labels", {})["velero.io/restore-name"] = "nightly-1"
        if kind == "Service" and obj["spec"]["clusterIP"] != "None":
            del manifest["spec"]["clusterIP"], manifest["spec"]["clusterIPs"]
        if kind == "PersistentVolumeClaim":
            del manifest["spec"]["volumeName"]
            source = {
                "apiGroup": "snapshot.storage.k8s.io",
                "kind": "VolumeSnapshot",
                "name": metadata["name"],
            }
            manifest["spec"]["dataSource"] = source
            annotations = metadata["annotations"].items()
            metadata["annotations"] = {
                key: value for key, value in annotations if "kubernetes.io/" not in key
            }
        kubectl("create", "-f", "-", text=json.dumps(manifest))
        if kind != "PersistentVolumeClaim":  # Velero restores the field managers in a second write
            patch = json.dumps({"metadata": {"managedFields": obj["metadata"]["managedFields"]}})
            kubectl("patch", *namespace, kind, metadata["name"], "--type=merge", "-p", patch)


@pytest.mark.long
def test_the_velero_procedure_ends_with_a_healthy_cluster_and_its_data(cluster: Cluster) -> None:
    deployed = cluster.play("deploy")
    assert deployed.exit_code == 0, deployed.output
    with Writer(cluster) as writer:
        wait_until(lambda: len(writer.acknowledged), lambda count: count > 50)

    restore_like_velero(cluster)
    wait_until(
        lambda: get_reason_codes_with_members(probe_health(cluster.namespace)),
        lambda reasons: reasons == {("claim_unknown", ordinal) for ordinal in cluster.ordinals},
        180,
    )
    pod_uids = [read_pod_uid(cluster, ordinal) for ordinal in cluster.ordinals]

    accepted = cluster.play("recover", *shlex.split(read_console_blocks("automation")[-1][0])[2:])
    assert accepted.exit_code == 0, accepted.output
    wait_healthy(cluster)
    assert [read_pod_uid(cluster, ordinal) for ordinal in cluster.ordinals] == pod_uids
    assert writer.find_lost_writes() == []
    backup = cluster.play("backup")
    assert backup.exit_code == 0, backup.output

    check_min_available_manifest_stays_valid_while_evictions_are_blocked(cluster)


@pytest.mark.long
def test_recover_repairs_the_members_dns_names_after_a_velero_restore(cluster):
    members = deploy_generation(cluster, "v0_4")
    members.write_key("before", "kept")
    restore_like_velero(members)
    wait_until(lambda: "claim_unknown" in get_reason_codes(members.probe_health()), seconds=120)
    assert "DNS names are repaired" in members.play_successfully("recover", pc_confirm=NAME).output
    assert members.wait_until_healthy() and members.list_values(2, "before") == ["kept"]
