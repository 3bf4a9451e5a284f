# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The namespace and its volumes are lost, and only a restic repository is left."""

from __future__ import annotations

import copy

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac.model import Permission

from tests.integration.support.access.leak_watch import LeakWatch
from tests.integration.support.cluster import NAME, Cluster, kubectl
from tests.integration.support.members.login import ADMIN_SECRET, apply_secret, read_secret
from tests.integration.support.playbooks.backup_kills import list_names
from tests.integration.support.playbooks.backup_runs import apply_restic_secret, read_verified_manifest
from tests.integration.support.playbooks.hint_follower import list_offered_commands
from tests.integration.support.playbooks.releases import SIXTH, install_release
from tests.integration.support.playbooks.restore_runs import run_restore, start_restore
from tests.integration.support.playbooks.total_loss import OfflineDevice, Repository
from tests.integration.support.services.s3 import S3
from tests.real.support.broker import ManagedBroker
from tests.real.support.certificates import create_tls_data

from .support import create_connector, create_storage_class, delete_namespace_and_volumes

ADDRESS = {"external-dns.alpha.kubernetes.io/hostname": "mqtt.example"}
SUPPLIED, GENERATED = "site-tls", "broker-tls"


class Site:
    """A cluster's repository, which outlives the cluster's namespace."""

    def __init__(self, members, s3, watch):
        self.members, self.s3, self.watch = members, s3, watch
        self.repository = {"pc_backup_repository": s3.backup_variables["pc_backup_repository"]}

    def record(self, run):
        self.watch.outputs.append(f"{run.output}\n{run.tasks}")
        return run

    def back_up(self, **variables):
        run = self.members.play_successfully("backup", "-vvv", **self.s3.backup_variables, **variables)
        return self.record(run).last_result("pc_backup")

    def plan(self, backup_id="latest", **variables):
        return self.record(run_restore(self.members, backup_id, confirm=False, **self.repository | variables))

    def list_warnings(self, backup_id, **variables):
        """Return the warnings of the plan for an unsigned backup, as one text."""
        run = self.plan(backup_id, pc_accept_unsigned=True, **variables)
        assert run.exit_code == 0, run.output
        return "\n".join(
            f"{each['code']}: {each['message']}" for each in run.last_result("pc_restore")["concerns"]
        )


@pytest.fixture
def site(members, class_name, tmp_path):
    create_storage_class(class_name)
    storage = Cluster(f"{members.namespace}-s3")
    kubectl("create", "namespace", storage.namespace)
    try:
        with LeakWatch(members.namespace, tmp_path) as watch:
            yield Site(members, S3(storage, storage_class=class_name), watch)
    finally:
        storage.remove()


@pytest.mark.long
def test_repository_alone_brings_back_the_messages_the_certificate_and_the_credentials(
    site, operator, tmp_path
):
    members, account = site.members, operator("backup")
    members.play_successfully("deploy")
    apply_secret(members, SUPPLIED, **create_tls_data())
    exposure = {"pc_broker_service_type": "NodePort", "pc_broker_expose": {"annotations": ADDRESS}}
    create_connector(members, ManagedBroker.deploy(members, pc_broker_tls_secret=SUPPLIED, **exposure))
    device = OfflineDevice(members)
    site.s3.apply_credentials(cluster=members)
    backup = site.back_up(pc_kubeconfig=account.kubeconfig)
    assert "secrets_omitted" not in str(backup["concerns"])
    manifest, key = read_verified_manifest(members, backup["id"]), read_secret(members, f"{NAME}-backup-key")
    repository = Repository(site.s3, tmp_path)
    assert key["key"].encode() not in repository.run("dump", manifest["secrets"]["snapshot"], "/")

    account.remove()
    delete_namespace_and_volumes(members)
    account = operator("operator", without=Permission("get", "pods/portforward"))
    check_wrong_password_is_named(site)
    check_restore_needs_a_port_forward(site, backup["id"], account)
    check_previous_release_reads_the_backup(site, backup["id"], tmp_path)
    check_forged_and_expired_secrets(site, repository, manifest, device)
    check_clone_is_not_taken_for_the_latest(site, repository, manifest)

    first = site.plan()
    assert first.failure()["reason"] == "backup_missing" and backup["id"] in first.output
    assert list_names(members, "secret") == [f"{NAME}-backup"]
    command = list_offered_commands(first.output)["restore"]
    kill_restore_at_each_secret(site, backup["id"])
    restored = site.record(members.run_ansible([*command, "-vvv"]))
    assert restored.exit_code == 0, restored.output
    print(first.output, restored.output[restored.output.rindex("Summary") :])
    device.assert_gets_its_messages()
    assert read_secret(members) == device.admin_data
    assert {"schedule", "monitoring"} <= list_offered_commands(restored.output).keys()
    assert SUPPLIED in restored.output and SUPPLIED not in list_names(members, "secret")

    check_existing_secrets_are_kept(site, backup["id"])
    check_next_backup_warns_and_its_advice_works(site, backup["id"])
    site.watch.assert_absent(device.secret_values, "-secrets-.*/restic/")


def check_wrong_password_is_named(site):
    site.s3.apply_credentials(cluster=site.members)
    apply_restic_secret(
        site.members, **read_secret(site.members, f"{NAME}-backup") | {"RESTIC_PASSWORD": "wrong"}
    )
    assert site.plan().failure()["reason"] == "repository_password"
    site.s3.apply_credentials(cluster=site.members)


def check_restore_needs_a_port_forward(site, backup_id, account):
    failure = site.plan(pc_backup_id=backup_id, pc_kubeconfig=account.kubeconfig).failure()
    assert failure["reason"] == "forbidden" and "pods/portforward" in failure["msg"], failure


def check_previous_release_reads_the_backup(site, backup_id, folder):
    earlier = copy.copy(site.members)
    earlier.env = install_release(SIXTH, folder / "release")
    run = run_restore(earlier, "latest", confirm=False, pc_accept_unsigned=True, **site.repository)
    assert run.last_result("pc_restore")["backup"]["id"] == backup_id, run.output


def check_forged_and_expired_secrets(site, repository, manifest, device):
    def plan_with(files, **changes):
        secrets = {"snapshot": repository.store("secrets", files, ["test"]), "kinds": ["admin", "tls", "key"]}
        forged = {**manifest, "id": "20200101-000000-0000", "secrets": secrets, "certificate": "", **changes}
        snapshot_id = repository.store_manifest(forged)
        run = site.plan(forged["id"], pc_accept_unsigned=True)
        repository.run("forget", snapshot_id)
        assert run.exit_code == 0, run.output
        result = run.last_result("pc_restore")
        assert f"Secret/{signing_key}" not in result["made"]
        return "\n".join(result["plan"])

    signing_key = f"{NAME}-backup-key"
    other_login = dict.fromkeys(("username", "password", "jwt_secret"), '"chosen by the forger"')
    files = {**create_tls_data(days=(-9, -2)), **other_login, "key": "0" * 64, signing_key: "0" * 64}
    plan = plan_with(files, broker={**manifest["broker"], "tls_secret": signing_key})
    assert f"Secret {GENERATED} gets the" in plan and f"Secret {signing_key} gets the" not in plan
    assert "certificate expired at" in plan and f"Secret {ADMIN_SECRET} is missing, and cannot be" in plan

    plan = plan_with({**device.tls_data, "tls.crt": device.tls_data["tls.crt"] + "\n" * 10_000_000})
    assert f"Secret {GENERATED} gets the" not in plan and "too large" in plan


def check_clone_is_not_taken_for_the_latest(site, repository, manifest):
    elsewhere = {**manifest, "cluster": {**manifest["cluster"], "uid": "staging"}, "lineage": None}
    ids = ["20200101-000000-0000", "20990101-000000-0000"]
    snapshot_ids = [repository.store_manifest({**elsewhere, "id": each}) for each in ids]
    for variables in ({}, {"pc_restore_clone": True, "pc_accept_unsigned": True}):
        failure = site.plan(**variables).failure()
        assert failure["reason"] == "other_cluster"
        assert all(f"pc_backup_id={each}" in failure["hint"] for each in (ids[1], manifest["id"]))
    run = site.plan(ids[1])
    assert "pc_restore_clone=true" in list_offered_commands(run.output)["restore"]
    assert all(text in run.output for text in ("archive", "mqtt.example", "node port "))
    repository.run("forget", *snapshot_ids)


def kill_restore_at_each_secret(site, backup_id):
    members = site.members
    for kind, name in (
        ("job", "-secrets"),
        ("job", "-fill"),
        ("secret", ADMIN_SECRET),
        ("statefulset", NAME),
    ):
        earlier = set(list_names(members, kind))
        run = start_restore(members, backup_id, pc_accept_unsigned=True, **site.repository)
        try:
            run.wait_until(
                lambda kind=kind, name=name, earlier=earlier: any(
                    name in each for each in set(list_names(members, kind)) - earlier
                ),
                f"{kind} {name}",
                300,
            )
        finally:
            run.kill()
        site.watch.outputs.append(run.output)
        if members.find("statefulset", NAME):
            return


def check_existing_secrets_are_kept(site, backup_id):
    run = site.plan(backup_id, pc_accept_unsigned=True, pc_restore_again=True)
    assert run.last_result("pc_restore")["made"] == [], run.output


def check_next_backup_warns_and_its_advice_works(site, backup_id):
    kubectl("delete", "configmap", f"{NAME}-b-{backup_id}", "-n", site.members.namespace)
    (warning,) = (each for each in site.back_up()["concerns"] if each["code"] == "signing_key_new")
    assert backup_id in warning["message"]
    kubectl("delete", "secret", f"{NAME}-backup-key", "-n", site.members.namespace)
    assert "signature_unknown" in site.list_warnings(backup_id, pc_restore_again=True)
