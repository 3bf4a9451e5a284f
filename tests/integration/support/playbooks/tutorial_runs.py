# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the tutorial's commands in a shell, and compare their output with the page's samples."""

from __future__ import annotations

import contextlib
import os
import pathlib
import re
import subprocess

from testbed import packages
from tests.integration.support.access.laptop_proxy import laptop_proxy
from tests.integration.support.cluster import Cluster
from tests.integration.support.eventually import wait_until
from tests.integration.support.services.local_path import LOCAL_PATH_CLASS
from tests.support.documented import ROOT
from tests.support.tutorial import PAGE, Commands, find_missing_lines, parse_steps

PUBLISHED_IMAGE = "ghcr.io/robustmq/robustmq:v0.4.11"
VARIABLES_FILE = "docs/laptop.yml"
EXAMPLE_BACKUP_ID = "20261125-080910-405c"
NAMESPACE_PATTERN = re.compile(r'(-n |namespace:? "?| for )robustmq\b')
PORT_FORWARD_PATTERN = re.compile(r"(kubectl port-forward .*) (\d+)")
# The page explains that one warning, which is true of the single-node test cluster.
WARNING_PATTERN = re.compile(r"^ *\[?warning\]?:.*", re.IGNORECASE | re.MULTILINE)
TIMEOUT_SECONDS = 900


class TutorialRun:
    """One pass through the tutorial on a simulated laptop, with the test's namespace, image and ports."""

    def __init__(self, cluster: Cluster, folder: pathlib.Path, image: str = PUBLISHED_IMAGE) -> None:
        self.cluster, self.folder = cluster, folder
        self.env = {**os.environ, "ANSIBLE_NOCOLOR": "1", "XDG_STATE_HOME": str(folder / ".state")}
        self._replacements = {PUBLISHED_IMAGE: image}

    def follow(self, node: str = "") -> None:
        """Run every step in order, and assert that the last step leaves nothing behind.

        :param node: the node for all pods, if the cluster has several.
        """
        self._copy_shipped_files(node)
        with contextlib.ExitStack() as cleanup:
            laptop = cleanup.enter_context(laptop_proxy(self.cluster.namespace, self.folder))
            self.env |= laptop.env | build_mosquitto_environment()
            for step in parse_steps(PAGE.read_text()):
                if port_forward := PORT_FORWARD_PATTERN.fullmatch(step.script):
                    self._start_port_forward(port_forward[1], port_forward[2], cleanup)
                else:
                    self._run(step)
            wait_until(self._list_leftovers, lambda names: not names, seconds=120, pause=1)

    def _copy_shipped_files(self, node: str) -> None:
        (self.folder / "docs").mkdir()
        # The test cluster has no default StorageClass that Kubernetes would fill in.
        additions = {
            VARIABLES_FILE: f"pc_node_selector: {{kubernetes.io/hostname: {node}}}\n" if node else "",
            "docs/laptop-backups.yml": f"  storageClassName: {LOCAL_PATH_CLASS}\n",
        }
        for name, addition in additions.items():
            (self.folder / name).write_text(self._adapt((ROOT / name).read_text()) + addition)

    def _adapt(self, text: str) -> str:
        for old, new in self._replacements.items():
            text = text.replace(old, new)
        return NAMESPACE_PATTERN.sub(rf"\g<1>{self.cluster.namespace}", text)

    def _run(self, step: Commands) -> None:
        """Run one block. Exported variables stay set for the next block, as in the reader's terminal."""
        script = self._adapt(step.script)
        (self.folder / ".exports").touch()
        process = subprocess.run(
            ["bash", "-e", "-o", "pipefail", "-c", f". ./.exports\n{script}\nexport -p > .exports"],
            check=False,
            cwd=self.folder,
            env=self.env,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=TIMEOUT_SECONDS,
        )
        print(f"$ {script}\n{process.stdout}", flush=True)
        assert process.returncode == 0, f"{script}\n{process.stdout}"
        missing = find_missing_lines(map(self._adapt, step.expected_lines), process.stdout)
        assert not missing, f"the page shows {missing}, but the output is:\n{process.stdout}"
        assert not WARNING_PATTERN.findall(process.stdout)
        if offered := re.search(r"pc_confirm_backup=(\d\S+)", process.stdout):
            self._replacements[EXAMPLE_BACKUP_ID] = offered[1]

    def _start_port_forward(self, command: str, port: str, cleanup: contextlib.ExitStack) -> None:
        """Run the command of the reader's second terminal on a free local port, which later steps use."""
        process = cleanup.enter_context(
            subprocess.Popen(
                [*self._adapt(command).split(), f":{port}"], env=self.env, stdout=subprocess.PIPE, text=True
            )
        )
        cleanup.callback(process.terminate)
        assert process.stdout
        address = re.search(r"127\.0\.0\.1:(\d+)", process.stdout.readline())
        assert address, f"{command} failed"
        self._replacements[f"-p {port} "] = f"-p {address[1]} "

    def _list_leftovers(self) -> list[str]:
        """Return the names of the tutorial's namespace and volumes that still exist."""
        volumes = [
            volume
            for volume in self.cluster.get("pv")["items"]
            if volume["spec"].get("claimRef", {}).get("namespace") == self.cluster.namespace
        ]
        namespace = self.cluster.find("namespace", self.cluster.namespace)
        return [f"{obj['kind']}/{obj['metadata']['name']}" for obj in (*volumes, namespace) if obj]


def build_mosquitto_environment() -> dict[str, str]:
    """Unpack Debian's MQTT clients into the cache, and return the variables needed to run them."""
    programs = packages.ensure_unpacked("mosquitto-clients") / "usr/bin"
    library_folders = [
        str(folder)
        for package in ("libmosquitto1", "libcjson1")
        for folder in packages.ensure_unpacked(package).glob("usr/lib/*-linux-gnu")
    ]
    return {
        "PATH": f"{programs}{os.pathsep}{os.environ['PATH']}",
        "LD_LIBRARY_PATH": os.pathsep.join(library_folders),
    }
