# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the values of Secrets in everything that a test's playbooks leave behind or print."""

from __future__ import annotations

import base64
import contextlib
import re
import subprocess
import threading

from testbed import topology
from tests.integration.support.cluster import STATE_DIR

WATCHED_KINDS = ("configmaps", "events", "jobs", "leases", "pods", "statefulsets")
MIN_LENGTH = 20  # a shorter value, such as a user name, also appears by chance


class LeakWatch(contextlib.ExitStack):
    """Records every version of the namespace's objects and every pod's log, also of deleted pods."""

    def __init__(self, namespace, folder):
        super().__init__()
        self.outputs = []  # of playbooks; the test adds them
        self._namespace, self._logs, self._has_ended = namespace, {}, threading.Event()
        self._objects = self.enter_context((folder / "objects.json").open("a+b"))
        for kind in WATCHED_KINDS:
            command = ["kubectl", "get", kind, "-n", namespace, "--watch", "-o", "json"]
            process = self.enter_context(subprocess.Popen(command, stdout=self._objects))
            self.callback(process.terminate)
        self._thread = threading.Thread(target=self._keep_logs_open, daemon=True)
        self._thread.start()

    def _keep_logs_open(self):
        """Open each new log file, which keeps it readable after the kubelet has deleted it."""
        while not self._has_ended.wait(0.1):
            with contextlib.suppress(FileNotFoundError):
                for node in topology.list_current_nodes():
                    for path in (
                        set(node.pod_logs_dir.glob(f"{self._namespace}_*/*/*.log")) - self._logs.keys()
                    ):
                        self._logs[path] = self.enter_context(path.open("rb"))

    def __exit__(self, *_error):
        self._has_ended.set()
        self._thread.join()
        return super().__exit__(None, None, None)

    def assert_absent(self, values, container="/broker/"):
        """Assert that no line of these values was recorded, as text or in base64.

        :param container: a pattern for a log file that must be among the records.
        """
        files = dict(self._logs) | {"objects": self._objects}
        texts = {"output": "\n".join(self.outputs).encode()}
        for name, file in files.items():
            file.seek(0)
            texts[str(name)] = file.read()
        receipts = (path for path in STATE_DIR.rglob("*") if self._namespace in str(path) and path.is_file())
        texts |= {str(path): path.read_bytes() for path in receipts}
        assert any(re.search(container, name) for name in texts), f"no log matches {container}"
        assert b'"kind": "Job"' in texts["objects"]

        lines = [line for value in values for line in value.splitlines() if not line.startswith("-----")]
        needles = [line.encode() for line in lines if len(line) >= MIN_LENGTH]
        needles += [base64.b64encode(value.encode())[-60:-4] for value in values if len(value) >= MIN_LENGTH]
        assert (
            needles and [name for name, text in texts.items() if any(each in text for each in needles)] == []
        )
