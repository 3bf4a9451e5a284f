# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follow the manual's pages on a move and on ``site.yml``, while a client publishes."""

from __future__ import annotations

import json
import os
import pathlib
import shutil
import threading

import yaml

from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.login import apply_secret
from tests.integration.support.playbooks.hint_follower import list_offered_commands
from tests.integration.support.playbooks.total_loss import OfflineDevice
from tests.real.support.broker import ManagedBroker
from tests.real.support.certificates import create_tls_data
from tests.real.support.members import QUICK_VARIABLES
from tests.real.support.mqtt import SUCCESS
from tests.support.documented import find_playbook_commands

DOCS = pathlib.Path(__file__).parents[4] / "docs"
REHEARSE, HIBERNATE, RESTORE, CANCEL = find_playbook_commands((DOCS / "docsite/rst/move.rst").read_text())
EXAMPLE_ID, TLS_SECRET = "20261125-080910-405c", "device-tls"


class Move:
    """A cluster that ``site.yml`` has deployed on a StorageClass of its own."""

    def __init__(self, members, s3, folder):
        self.members, self._folder = members, folder
        self.variables = {
            **{name: value for name, value in QUICK_VARIABLES.items() if name != "pc_probes"},
            **s3.backup_variables,
            "pc_namespace": members.namespace,
            "pc_image": members.server.image,
            "pc_profile": members.profile,
            "pc_storage_class": members.namespace,
            "pc_storage_class_managed": True,
            "pc_storage_provisioner": "loop.csi.testbed",
            "pc_kubeconfig": str(folder / "kubeconfig"),
            "vault_door_password": "the password of the door",
        }
        shutil.copytree(DOCS / "site/group_vars", folder / "inventory/group_vars")
        shutil.copy(DOCS / "site/site.yml", folder)
        (folder / "inventory/hosts").write_text("")
        (folder / "cluster.yml").write_text(json.dumps(self.variables))
        self.acknowledged = []
        self.select_context("old")
        kubectl("create", "namespace", members.namespace, check=False)
        apply_secret(members, TLS_SECRET, **create_tls_data())
        s3.apply_credentials(cluster=members)

    def select_context(self, name):
        """Write a kubeconfig whose only context has this name. Roles must not use the current context."""
        config = yaml.safe_load(pathlib.Path(os.environ["KUBECONFIG"]).read_text())
        config["contexts"] = [{**config["contexts"][0], "name": name}]
        (self._folder / "kubeconfig").write_text(json.dumps({**config, "current-context": "absent"}))
        self.context = name

    def run(self, command, *flags):
        """Run a command of the manual, with the inventory of ``site.yml``."""
        words = [word.replace("@cluster.yml", f"@{self._folder}/cluster.yml") for word in command]
        return self.members.run_ansible([*words, "-i", str(self._folder / "inventory"), *flags])

    def play(self, playbook, *flags):
        """Run ``site.yml`` or a playbook of the collection in the selected context."""
        name = str(self._folder / playbook) if "." in playbook else f"robustmq.placement_center.{playbook}"
        return self.run(
            ["ansible-playbook", name, "-e", "@cluster.yml", "-e", f"pc_context={self.context}"], *flags
        )

    def play_successfully(self, playbook, *flags):
        run = self.play(playbook, *flags)
        assert run.exit_code == 0, run.output
        return run

    def leave(self, interrupt=lambda: None):
        """Stop the old cluster under load, and save what the page copies. ``interrupt`` may run first."""
        self._device = OfflineDevice(self.members)
        publisher = threading.Thread(target=self._publish_until_disconnected, daemon=True)
        publisher.start()
        wait_until(lambda: self.acknowledged)
        interrupt()
        run = self.run(HIBERNATE)
        assert run.exit_code == 0, run.output
        publisher.join()
        self.backup_id = run.last_result("pc_hibernate")["last_backup"]
        assert f"Restore backup {self.backup_id}" in run.output
        names = (f"{NAME}-backup", f"{NAME}-backup-key")
        self._secrets = kubectl("get", "secret", *names, "-n", self.members.namespace, "-o", "yaml")

    def _publish_until_disconnected(self):
        with ManagedBroker(self.members).connect() as client:
            while client.publish("meters/1", payload := f"load {len(self.acknowledged)}") == SUCCESS:
                self.acknowledged.append(("meters/1", payload))
                threading.Event().wait(0.05)

    def copy_secrets(self):
        self.select_context("new")
        kubectl("create", "namespace", self.members.namespace)
        kubectl("create", "-f", "-", text=self._secrets)

    def arrive(self):
        """Restore the last backup, and assert that no message and no setting is missing."""
        plan = self.run([word.replace(EXAMPLE_ID, self.backup_id) for word in RESTORE])
        assert plan.exit_code == 0 and "stopped for a move" in plan.output, plan.output
        run = self.members.run_ansible(list_offered_commands(plan.output)["restore"])
        assert run.exit_code == 0, run.output
        self._device.assert_gets_its_messages(self.acknowledged)
        run = self.play_successfully("site.yml", "--diff")
        assert run.changed == 0, run.output
