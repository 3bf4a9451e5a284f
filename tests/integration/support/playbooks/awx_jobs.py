# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Jobs as AWX runs them: ansible-runner over a private folder, the built-in credential in the environment,
a survey that nobody has answered but where it must be, and no terminal."""

from __future__ import annotations

import base64
import json
import os
import pathlib
import signal
import subprocess
import time
import typing as t
import uuid

import yaml

from tests.integration.support.cluster import Cluster, Object
from tests.integration.support.playbooks.upgrade_runs import (
    MARKER_VARIABLE,
    kill_marked_processes,
    list_marked_pids,
)

ROOT = pathlib.Path(__file__).parents[4]
ASSETS: Object = yaml.safe_load((ROOT / "docs/awx/assets.yml").read_text())
TEMPLATES: dict[str, Object] = {made["name"]: made for made in ASSETS["job_templates"]}
(WORKFLOW,) = ASSETS["workflow_job_templates"]
NODE_TEMPLATE_NAMES: dict[str, str] = {
    n["identifier"]: n["unified_job_template"]["name"]
    for n in WORKFLOW["related"]["workflow_nodes"]
    if "unified_job_template" in n
}
# Of the machine's environment a job has these and nothing else; in AWX they are the execution environment's.
INHERITED_ENV_NAMES = (
    "PATH",
    "ANSIBLE_COLLECTIONS_PATH",
    "OPENSHIFT_CLIENT_PYTHON_DEFAULT_OC_PATH",
    "LANG",
    "LC_ALL",
)
QUICK_ANSWERS: Object = {"pc_stable_seconds": 1, "pc_wait_patience": 5, "pc_step_timeout": 120}


class AwxJob:
    """One job, begun."""

    def __init__(
        self, folder: pathlib.Path, template: Object, variables: Object, credential: dict[str, str]
    ) -> None:
        self.folder, self.playbook = folder, pathlib.Path(template["playbook"]).stem
        (made,) = ASSETS["inventory"]
        (host,) = made["related"]["hosts"]
        hosts = {host["name"]: yaml.safe_load(host["variables"])}
        inventory = {"all": {"hosts": hosts, "vars": yaml.safe_load(made["variables"])}}
        for name, found in (
            ("inventory/hosts.json", inventory),
            ("env/extravars", variables),
            ("env/envvars", credential),
        ):
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            (folder / name).write_text(json.dumps(found))
        (folder / "project").symlink_to(ROOT)
        self._env_marker = f"{MARKER_VARIABLE}={uuid.uuid4()}"
        env = {name: os.environ[name] for name in INHERITED_ENV_NAMES if name in os.environ}
        env |= {
            "HOME": str(folder / "home"),
            "XDG_STATE_HOME": str(folder / "state"),
            **dict([self._env_marker.split("=")]),
        }
        (folder / "home").mkdir()
        words = ["ansible-runner", "run", str(folder), "--playbook", template["playbook"], "--ident", "job"]
        quiet = {"stdin": subprocess.DEVNULL, "stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL}
        self.process = subprocess.Popen(words, env=env, start_new_session=True, **quiet)  # type: ignore[call-overload]

    @property
    def output(self) -> str:
        """All that it has said."""
        said = self.folder / "artifacts/job/stdout"
        return said.read_text() if said.exists() else ""

    @property
    def artifacts(self) -> Object:
        """What it has left to the jobs after it; AWX takes it from the same event."""
        events = [
            json.loads(path.read_text())
            for path in (self.folder / "artifacts/job/job_events").glob("[0-9]*.json")
        ]
        found = [e["event_data"]["artifact_data"] for e in events if e["event"] == "playbook_on_stats"]
        return t.cast(Object, found[-1]) if found else {}

    @property
    def has_live_processes(self) -> bool:
        """Is there anything left of it?"""
        return bool(list_marked_pids(self._env_marker))

    def wait_until(self, condition: t.Callable[[], t.Any], description: str, seconds: float = 120) -> None:
        """Wait until it is so; a job that ends before is a failure."""
        end = time.monotonic() + seconds
        while not condition():
            assert self.process.poll() is None and time.monotonic() < end, (
                f"never seen: {description}\n{self.output}"
            )
            time.sleep(0.05)

    def wait_for_exit(self, seconds: float = 400) -> str:
        """Its status, waited for."""
        try:
            self.process.wait(seconds)
        except subprocess.TimeoutExpired:
            self.kill()
            raise AssertionError(f"no end within {seconds:.0f} s\n{self.output}") from None
        return (self.folder / "artifacts/job/status").read_text()

    def cancel(self) -> str:
        """As the button does it: ansible-runner is told, and kills ansible-playbook's process group."""
        self.process.send_signal(signal.SIGTERM)
        return self.wait_for_exit(60)

    def kill(self) -> None:
        """All at once, as when its container is deleted."""
        kill_marked_processes(self._env_marker, self.process.poll)
        self.process.wait()


class Awx:
    """Launches jobs of the workflow, and hands the artifacts of each to those after it."""

    def __init__(self, cluster: Cluster, folder: pathlib.Path, kubeconfig: str) -> None:
        config = json.loads(pathlib.Path(kubeconfig).read_text())
        where, self.token = config["clusters"][0]["cluster"], config["users"][0]["user"]["token"]
        data = where.get("certificate-authority-data")
        (folder / "ca.crt").write_bytes(
            base64.b64decode(data) if data else pathlib.Path(where["certificate-authority"]).read_bytes()
        )
        self.cluster, self.folder, self.artifacts = cluster, folder, dict[str, t.Any]()
        self.credential = {
            "K8S_AUTH_HOST": where["server"],
            "K8S_AUTH_API_KEY": self.token,
            "K8S_AUTH_VERIFY_SSL": "True",
            "K8S_AUTH_SSL_CA_CERT": str(folder / "ca.crt"),
        }

    def launch(self, node: str, **answers: t.Any) -> AwxJob:
        """A job of the workflow, begun."""
        template = TEMPLATES[NODE_TEMPLATE_NAMES[node]]
        unanswered = {question["variable"]: "" for question in template["related"]["survey_spec"]["spec"]}
        fixed = {
            **(yaml.safe_load(template["extra_vars"]) or {}),
            **self.artifacts,
            **yaml.safe_load(WORKFLOW["extra_vars"]),
        }
        variables = {
            **unanswered,
            **fixed,
            "pc_namespace": self.cluster.namespace,
            **QUICK_ANSWERS,
            **answers,
        }
        return AwxJob(self.folder / f"{node}-{uuid.uuid4().hex[:6]}", template, variables, self.credential)

    def run_job(self, node: str, status: str = "successful", **answers: t.Any) -> Object:
        """A job of the workflow to its end: the artifact that it leaves."""
        job = self.launch(node, **answers)
        assert job.wait_for_exit() == status, job.output
        assert self.token not in job.output + json.dumps(job.artifacts)
        self.artifacts |= job.artifacts
        return t.cast(Object, job.artifacts[f"placement_center_{job.playbook}"])
