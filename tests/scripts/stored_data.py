# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run the playbooks of a release on the test cluster, and save what they store as test fixtures.

``python -m tests.scripts.stored_data COMMIT STEP...`` runs steps in the namespace ``stored-COMMIT``, which
stays between calls. The last step, ``remove``, deletes that namespace. With ``--profile v0_4``, the steps use
a namespace of their own, and their files go into the subfolder ``v0_4``.
"""

import argparse
import contextlib
import json
import pathlib
import re
import subprocess
import tempfile
import time
from collections.abc import Iterator
from typing import Any

from tests.integration.support.cluster import NAME, XFS, Cluster, Object
from tests.integration.support.members.differences import leave_a_session_on_one_member
from tests.integration.support.members.member_processes import find_data_dir
from tests.integration.support.members.messages import Messages
from tests.integration.support.playbooks import backup_runs
from tests.integration.support.playbooks.releases import RELEASES, install_release
from tests.real.support.broker import POD, ManagedBroker
from tests.real.support.members import RealCluster
from tests.real.support.servers import REFERENCE_SERVER

KEY_PREFIX = "placement-center.robustmq.io/"
KINDS = (
    *("statefulset", "configmap", "pvc", "pdb", "pv", "volumesnapshotcontent"),
    *("lease", "networkpolicy", "service"),
)
STATE_CONFIG_MAP = re.compile(r"-(receipts|restore|recreate|b-\d{8}-\d{6}-[0-9a-f]{4})$")
MANY_FILES = 3001  # more than a manifest lists
UPGRADE = {"pc_image": "robustmq/placement-center:0.4.0", "pc_order": "ordinal"}
BROKER_SETTINGS = {
    "pc_broker_service_type": "NodePort",
    "pc_broker_expose": {
        "listeners": {"mqtt": {}, "mqtts": {"port": 443}, "wss": {}},
        "annotations": {"example.com/scheme": "internal"},
    },
    "pc_broker_resources": {"limits": {"memory": "1Gi"}},
    "pc_broker_storage_size": "1500Mi",
    "pc_broker_users": [{"name": "door", "password": "a-test-password"}],
}
# Step -> playbook and variables, in the order in which the steps can run.
STEPS: dict[str, tuple[str, Object]] = {
    "deploy": ("deploy", {**XFS, "pc_guard_claims": True}),
    "log_hold": ("deploy", {**XFS, "pc_guard_claims": True, "pc_log_hold": True}),
    "raft_probes": ("deploy", {**XFS, "pc_guard_claims": True, "pc_probes": "raft"}),
    "broker": ("broker", {}),
    "broker_settings": ("broker", BROKER_SETTINGS),
    "backup": ("backup", {"pc_allow_small": True}),
    "monitoring": ("monitoring", {}),
    "canary": ("upgrade", {**UPGRADE, "pc_canary": True}),
    "rollback": ("rollback", {}),
    "pause": ("pause", {}),
    "unpause": ("pause", {"pc_paused": False}),
    "drill": ("drill", {}),
    "restore": ("restore", {"pc_confirm": NAME}),
    "upgrade": ("upgrade", UPGRADE),
    "replace": ("replace_member", {"pc_ordinal": 2, "pc_discard": f"{NAME}-2"}),
    "expand": ("expand", {"pc_storage_size": "2Gi", "pc_measure": False}),
    "restic": ("backup", {"pc_allow_small": True, **backup_runs.RESTIC}),
    "many_files": ("backup", {"pc_allow_small": True}),
    "members_differ": ("backup", {"pc_allow_small": True}),  # stores a backup, and then fails
    "restart": ("restart", {}),
    "fence": ("fence", {"pc_ordinal": 2}),
    "unfence": ("fence", {"pc_ordinal": 2, "pc_fence": False}),
    "hibernate": ("hibernate", {"pc_backup_first": False}),
    "wake": ("wake", {}),
    "scale": ("scale", {"pc_replicas": 5}),
    "destroy": ("destroy", {"pc_confirm": NAME}),
}
V0_4_DEPLOY = {"pc_profile": "v0_4", "pc_image": "ghcr.io/robustmq/robustmq:v0.4.11"}
V0_4_UPGRADE = {"pc_image": "ghcr.io/robustmq/robustmq:v0.4.12"}
# Step -> the variables that differ with the profile v0_4, whose ordinals start at 1.
V0_4_VARIABLES: dict[str, Object] = {
    "deploy": V0_4_DEPLOY,
    "log_hold": V0_4_DEPLOY,
    "raft_probes": V0_4_DEPLOY,
    "canary": V0_4_UPGRADE,
    "upgrade": V0_4_UPGRADE,
    "replace": {"pc_ordinal": 3, "pc_discard": f"{NAME}-3", "pc_discard_messages": f"{NAME}-3"},
    "fence": {"pc_ordinal": 3},
    "unfence": {"pc_ordinal": 3},
}


def parse_watch(text: str) -> Iterator[Object]:
    """Yield the objects that ``kubectl get --watch -o json`` printed; drop a truncated last object."""
    for document in re.findall(r"(?ms)^\{$.*?^\}$", text):
        yield json.loads(document)


def is_in_namespace(obj: Object, namespace: str) -> bool:
    """Return whether the object is in the namespace, or is a volume or snapshot of it."""
    spec = obj.get("spec", {})
    owner = spec.get("claimRef") or spec.get("volumeSnapshotRef") or obj["metadata"]
    return bool(owner.get("namespace") == namespace)


def extract_stored_data(obj: Object) -> Object:
    """Return the collection's own annotations and the data; empty if the object has neither."""
    annotations = obj["metadata"].get("annotations", {})
    stored = {key: value for key, value in annotations.items() if key.startswith(KEY_PREFIX)}
    is_state = obj["kind"] == "ConfigMap" and STATE_CONFIG_MAP.search(obj["metadata"]["name"])
    if f"{KEY_PREFIX}broker-of" in obj["metadata"].get("labels", {}):  # its objects are the broker's settings
        return {**stored, "content": obj.get("data") or obj.get("spec")}
    return {**stored, **(obj.get("data", {}) if is_state else {})}


def select_versions(watch_output: str, namespace: str) -> Iterator[Object]:
    """Yield the first version of each object with stored data, and each version that changes that data."""
    previous: dict[str, Object] = {}
    for obj in parse_watch(watch_output):
        name, stored = obj["metadata"]["name"], extract_stored_data(obj)
        if is_in_namespace(obj, namespace) and stored and stored != previous.get(name):
            previous[name] = stored
            yield obj


def save_step(folder: pathlib.Path, step: str, objects: list[Object]) -> None:
    """Write one object per line, without the versions that an earlier step has saved."""

    def identify(obj: Object) -> Any:
        return obj["kind"], obj["metadata"]["name"], extract_stored_data(obj)

    earlier = [folder / f"{name}.json" for name in list(STEPS)[: list(STEPS).index(step)]]
    known = [identify(obj) for path in earlier if path.exists() for obj in json.loads(path.read_text())]
    lines = ",\n".join(
        json.dumps(obj, separators=(",", ":")) for obj in objects if identify(obj) not in known
    )
    if lines:
        (folder / f"{step}.json").write_text(f"[\n{lines}\n]\n")


@contextlib.contextmanager
def watch(namespace: str, objects: list[Object]) -> Iterator[None]:
    """Add to ``objects`` what is stored in the namespace while the block runs."""
    with contextlib.ExitStack() as stack:
        outputs = [stack.enter_context(tempfile.TemporaryFile("w+")) for _kind in KINDS]
        watchers = [
            subprocess.Popen(
                ["kubectl", "get", kind, "-n", namespace, "--watch", "-o", "json"], stdout=output
            )
            for kind, output in zip(KINDS, outputs)
        ]
        try:
            yield
            time.sleep(1)  # for the last events
        finally:
            for watcher in watchers:
                watcher.terminate()
                watcher.wait()
        for output in outputs:
            output.seek(0)
            objects += select_versions(output.read(), namespace)


def prepare_step(cluster: Cluster, step: str) -> None:
    """Create the data or the repository that a step needs."""
    if (step, cluster.profile) == ("backup", "v0_4"):  # so that the manifest has shards
        if cluster.find("pod", POD):
            with ManagedBroker(cluster).connect() as client:
                for number in range(8):
                    client.publish_until_accepted(f"saved/{number}", str(number))
        else:
            Messages(cluster).publish(topics=3, replicas=2)
    if step == "restic":
        backup_runs.create_repository(cluster, storageClassName=XFS["pc_storage_class"])
    if step == "members_differ":
        leave_a_session_on_one_member(RealCluster.for_server(REFERENCE_SERVER, cluster.namespace), "meter-7")
    if step == "many_files":
        for data_dir in (find_data_dir(cluster, ordinal) for ordinal in cluster.ordinals):
            for number in range(MANY_FILES):
                (data_dir / f"{number:06}.sst").write_text(str(number))


def record_step(cluster: Cluster, release_folder: pathlib.Path, step: str) -> None:
    """Run one playbook, and save what it stores."""
    playbook, variables = STEPS[step]
    variables = {"pc_stable_seconds": 1, "pc_step_timeout": 120, **variables}
    folder = release_folder
    if cluster.profile == "v0_4":
        variables |= V0_4_VARIABLES.get(step, {})
        folder = release_folder / "v0_4"
        folder.mkdir(exist_ok=True)
    if playbook in ("backup", "drill", "monitoring", "restore"):
        variables["pc_backup_signing_key_file"] = str(release_folder / "signing-key.txt")
    if playbook in ("drill", "restore"):
        saved = json.loads((folder / "backup.json").read_text())
        labels = next(obj for obj in saved if obj["kind"] == "VolumeSnapshotContent")["metadata"]["labels"]
        variables["pc_backup_id"] = variables["pc_confirm_backup"] = labels[f"{KEY_PREFIX}backup"]
    prepare_step(cluster, step)

    objects: list[Object] = []
    with watch(cluster.namespace, objects), tempfile.TemporaryDirectory() as scratch:
        if step == "monitoring":
            variables["pc_monitoring_dest"] = scratch
        run = cluster.play(playbook, quick=playbook in ("deploy", "broker"), **variables)
    if bool(run.exit_code) != (step == "members_differ"):
        raise SystemExit(f"{run.output}\nStep {step} failed.")
    save_step(folder, step, objects)


def main() -> None:
    """Run the steps that the command line names."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("commit", help="the released commit; also the name of its folder")
    parser.add_argument("steps", nargs="+", choices=[*STEPS, "remove"])
    parser.add_argument("--profile", choices=["contract", "v0_4"], default="contract")
    arguments = parser.parse_args()
    folder = RELEASES / arguments.commit
    if not (folder / "signing-key.txt").exists():
        parser.error(f"copy signing-key.txt from another release's folder to {folder}")
    with tempfile.TemporaryDirectory() as installation:
        environment = install_release(arguments.commit, pathlib.Path(installation))
        cluster = Cluster(f"stored-{arguments.commit}", environment)
        if arguments.profile == "v0_4":
            cluster = Cluster(f"{cluster.namespace}-v04", environment, "v0_4", (1, 2, 3))
        for step in arguments.steps:
            if step == "remove":
                cluster.remove()
            else:
                record_step(cluster, folder, step)


if __name__ == "__main__":
    main()
