# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the objects that a release stored."""

import functools
import json
import types

import yaml
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups import (
    catalog,
    key_files,
    manifests,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.broker import managed_broker
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.report import model
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.receipts import (
    parse_stored_receipt,
)

from tests.integration.support.playbooks.releases import RELEASES

NAME = "placement-center"


def load(release, step, kind, name_suffix=""):
    """Return the versions of matching objects that a step wrote; there must be at least one."""
    objects = json.loads((RELEASES / release / f"{step}.json").read_text())
    found = [obj for obj in objects if obj["kind"] == kind and obj["metadata"]["name"].endswith(name_suffix)]
    assert found
    return found


@functools.cache
def load_roles_of_0_6_0():
    """Return the rules of that release's files and scheduled Jobs, each by the kind of role."""
    return yaml.safe_load((RELEASES.parent / "roles_0_6_0.yml").read_text())


def annotations_of(obj):
    return obj["metadata"]["annotations"]


def read_keys(release, new_first_line=b""):
    return key_files.parse_key_file(
        new_first_line + (RELEASES / release.partition("/")[0] / "signing-key.txt").read_bytes()
    ).keys


def load_newest_receipt(release, step, of_broker=False):
    receipts = load(release, step, "ConfigMap", "-receipts")[-1]["data"]
    newest = max(name for name in receipts if name.endswith("-broker.json") == of_broker)
    return model.build_operation_report(parse_stored_receipt(receipts[newest]))


def read_schema(release, step):
    """Return the schema in which a step stored its backup's manifest."""
    return json.loads(load(release, step, "ConfigMap")[-1]["data"]["manifest.json"])["schema"]


def load_manifest(release, step):
    """Return the manifest of a step's backup and its row in the catalog. The backup must be restorable."""
    config_map = load(release, step, "ConfigMap")[-1]
    backup_id = config_map["metadata"]["name"].removeprefix(f"{NAME}-b-")
    stored = manifests.parse_stored_backup(config_map["data"], backup_id, "cluster")
    row = catalog.build_backup_row(stored, read_keys(release), now=0)
    assert row["counts"] and row["complete"]
    return stored.manifest, row


def load_broker_settings(release, *steps):
    """Return the broker's settings after these steps. A step's file omits the objects that it kept."""
    newest = {
        (obj["kind"], obj["metadata"]["name"]): obj
        for step in steps
        for obj in json.loads((RELEASES / release / f"{step}.json").read_text())
    }
    kube = types.SimpleNamespace(get=lambda kind, name, _namespace: newest.get((kind, name)))
    return managed_broker.read_settings(kube, "", "broker")
