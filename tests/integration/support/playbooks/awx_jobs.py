# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run job templates the way AWX does, without an AWX server.

Each job runs under ansible-runner in a private data directory, without a terminal. The built-in Kubernetes
credential is passed in the environment. Variables have the precedence that they have in AWX 24.6.1.
"""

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
from collections.abc import Callable

import jinja2
import yaml

from tests.integration.support.cluster import Cluster, Object
from tests.integration.support.playbooks.upgrade_runs import (
    MARKER_VARIABLE,
    kill_marked_processes,
    list_marked_pids,
)

ROOT = pathlib.Path(__file__).parents[4]
ASSETS: Object = yaml.safe_load((ROOT / "docs/awx/assets.yml").read_text())
TEMPLATES: dict[str, Object] = {template["name"]: template for template in ASSETS["job_templates"]}
SCHEDULED_ANSWERS: dict[str, Object] = {
    each["unified_job_template"]["name"].removeprefix("placement-center "): each["extra_data"]
    for each in yaml.safe_load((ROOT / "docs/awx/schedules.yml").read_text())["schedules"]
}
(INVENTORY,) = ASSETS["inventory"]
(WORKFLOW,) = ASSETS["workflow_job_templates"]
NODE_TEMPLATE_NAMES: dict[str, str] = {
    n["identifier"]: n["unified_job_template"]["name"]
    for n in WORKFLOW["related"]["workflow_nodes"]
    if "unified_job_template" in n
}
# The only environment variables that a job inherits. In AWX, the execution environment sets them.
INHERITED_ENV_NAMES = (
    "PATH",
    "ANSIBLE_COLLECTIONS_PATH",
    "OPENSHIFT_CLIENT_PYTHON_DEFAULT_OC_PATH",
    "LANG",
    "LC_ALL",
)
QUICK_VARIABLES: Object = {"pc_stable_seconds": 1, "pc_wait_patience": 5, "pc_step_timeout": 120}


def build_extra_vars(template: Object, answers: Object) -> Object:
    """Return the extra variables of a launch: the template's, then the survey's defaults, then the answers.

    Fail on an answer that AWX would drop or reject.
    """
    questions = {each["variable"]: each for each in template["related"]["survey_spec"]["spec"]}
    for name, answer in answers.items():
        assert name in questions and _is_valid_answer(questions[name], answer), (template["name"], name)
    defaults = {
        name: each["default"]
        for name, each in questions.items()
        if _is_valid_answer(each, each.get("default"))
    }
    return {**(yaml.safe_load(template["extra_vars"]) or {}), **defaults, **answers}


def _is_valid_answer(question: Object, answer: object) -> bool:
    if question["type"] == "multiplechoice":
        return answer in question["choices"]
    limits = range(question["min"], question["max"] + 1)
    if question["type"] == "integer":
        return isinstance(answer, int) and answer in limits
    return isinstance(answer, str) and len(answer) in limits


class _UnsafeDumper(yaml.SafeDumper):
    """Tags strings as AWX does in extra variables, so that Ansible does not template them."""


_UnsafeDumper.add_representer(str, lambda dumper, text: dumper.represent_scalar("!unsafe", text))


class AwxJob:
    """One ansible-runner job, which starts when the object is created.

    :param hosts: the inventory's hosts and their variables.
    :param vault_password: the content of the job template's Vault credential; empty if it has none.
    """

    def __init__(
        self,
        folder: pathlib.Path,
        template: Object,
        variables: Object,
        credential: dict[str, str],
        hosts: dict[str, Object],
        vault_password: str = "",
    ) -> None:
        self.folder, self.playbook = folder, pathlib.Path(template["playbook"]).stem
        inventory = {
            "all": {"hosts": list(hosts), "vars": yaml.safe_load(INVENTORY["variables"]) | QUICK_VARIABLES},
            "_meta": {"hostvars": hosts},
        }
        for name, content in (
            ("inventory/hosts", f"#!/bin/sh\ncat <<'END'\n{json.dumps(inventory)}\nEND\n"),
            ("env/cmdline", "--ask-vault-pass" if vault_password else ""),
            ("env/passwords", json.dumps({r"Vault password:\s*?$": vault_password})),
            ("env/extravars", yaml.dump({**variables, "awx_job_id": 1}, Dumper=_UnsafeDumper)),
            ("env/envvars", json.dumps(credential)),
        ):
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            (folder / name).write_text(content)
        (folder / "inventory/hosts").chmod(0o700)  # AWX passes its inventory as a script
        (folder / "project").symlink_to(ROOT)
        self._env_marker = f"{MARKER_VARIABLE}={uuid.uuid4()}"
        env = {name: os.environ[name] for name in INHERITED_ENV_NAMES if name in os.environ}
        env |= {
            "HOME": str(folder / "home"),
            "XDG_STATE_HOME": str(folder / "state"),
            **dict([self._env_marker.split("=")]),
        }
        (folder / "home").mkdir()
        command = ["ansible-runner", "run", str(folder), "--playbook", template["playbook"], "--ident", "job"]
        quiet = {"stdin": subprocess.DEVNULL, "stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL}
        self.process = subprocess.Popen(command, env=env, start_new_session=True, **quiet)  # type: ignore[call-overload]

    @property
    def output(self) -> str:
        """The job's console output so far."""
        stdout_file = self.folder / "artifacts/job/stdout"
        return stdout_file.read_text() if stdout_file.exists() else ""

    @property
    def artifacts(self) -> Object:
        """The artifacts that the job passes to later jobs, read from the same event that AWX uses."""
        events = [
            json.loads(path.read_text())
            for path in (self.folder / "artifacts/job/job_events").glob("[0-9]*.json")
        ]
        artifacts = [
            event["event_data"]["artifact_data"] for event in events if event["event"] == "playbook_on_stats"
        ]
        return t.cast(Object, artifacts[-1]) if artifacts else {}

    @property
    def has_live_processes(self) -> bool:
        """Whether any process that the job started is still running."""
        return bool(list_marked_pids(self._env_marker))

    def wait_until(self, condition: Callable[[], t.Any], description: str, seconds: float = 120) -> None:
        """Wait until the condition is true. Fail if the job ends first or the timeout expires."""
        deadline = time.monotonic() + seconds
        while not condition():
            assert self.process.poll() is None and time.monotonic() < deadline, (
                f"the job ended or timed out while waiting for: {description}\n{self.output}"
            )
            time.sleep(0.05)

    def wait_for_exit(self, seconds: float = 400) -> str:
        """Wait until the job ends, and return its ansible-runner status. Kill it and fail on a timeout."""
        try:
            self.process.wait(seconds)
        except subprocess.TimeoutExpired:
            self.kill()
            raise AssertionError(f"the job did not end within {seconds:.0f} s\n{self.output}") from None
        return (self.folder / "artifacts/job/status").read_text()

    def cancel(self) -> str:
        """Cancel the job as AWX does, and return its status.

        ansible-runner receives SIGTERM and kills the process group of ansible-playbook.
        """
        self.process.send_signal(signal.SIGTERM)
        return self.wait_for_exit(60)

    def kill(self) -> None:
        """Kill all of the job's processes at once, as if its container were deleted."""
        kill_marked_processes(self._env_marker, self.process.poll)
        self.process.wait()


class Awx:
    """Launches job templates and the workflow's jobs. The host localhost describes ``cluster``."""

    def __init__(self, cluster: Cluster, folder: pathlib.Path, kubeconfig: str) -> None:
        config = json.loads(pathlib.Path(kubeconfig).read_text())
        api_server, self.token = config["clusters"][0]["cluster"], config["users"][0]["user"]["token"]
        data = api_server.get("certificate-authority-data")
        (folder / "ca.crt").write_bytes(
            base64.b64decode(data) if data else pathlib.Path(api_server["certificate-authority"]).read_bytes()
        )
        self.folder, self.artifacts = folder, dict[str, t.Any]()
        self.vault_passwords: dict[str, str] = {}  # by the name of the job template
        (host,) = INVENTORY["related"]["hosts"]
        self.hosts = {host["name"]: yaml.safe_load(host["variables"]) | {"pc_namespace": cluster.namespace}}
        self.credential = {
            "K8S_AUTH_HOST": api_server["server"],
            "K8S_AUTH_API_KEY": self.token,
            "K8S_AUTH_VERIFY_SSL": "True",
            "K8S_AUTH_SSL_CA_CERT": str(folder / "ca.crt"),
        }

    def use_kubeconfig_credential(self, kubeconfig: pathlib.Path) -> None:
        """Replace the token credential with one of the assets' kubeconfig type."""
        (kind,) = (each for each in ASSETS["credential_types"] if each["name"].endswith("kubeconfig"))
        filenames = {key.removeprefix("template."): kubeconfig for key in kind["injectors"]["file"]}
        self.credential = {
            name: jinja2.Template(value).render(tower={"filename": filenames})
            for name, value in kind["injectors"]["env"].items()
        }

    def run_template(self, name: str, status: str = "successful", **answers: t.Any) -> AwxJob:
        """Run a job template with these survey answers, and assert that the job ends with ``status``."""
        template = TEMPLATES[f"placement-center {name}"]
        job = self._start(template, build_extra_vars(template, answers))
        assert job.wait_for_exit() == status, job.output
        return job

    def launch(self, node: str, **answers: t.Any) -> AwxJob:
        """Start the job of a workflow node with these answers to the workflow's survey, without waiting."""
        template = TEMPLATES[NODE_TEMPLATE_NAMES[node]]
        variables = build_extra_vars(template, {}) | self.artifacts | build_extra_vars(WORKFLOW, answers)
        return self._start(template, variables)

    def _start(self, template: Object, variables: Object) -> AwxJob:
        folder = self.folder / f"job-{uuid.uuid4().hex[:6]}"
        vault_password = self.vault_passwords.get(template["name"], "")
        return AwxJob(folder, template, variables, self.credential, self.hosts, vault_password)

    def run_job(self, node: str, status: str = "successful", **answers: t.Any) -> Object:
        """Run the job of a workflow node, assert that it ends with ``status``, and return its artifact."""
        job = self.launch(node, **answers)
        assert job.wait_for_exit() == status, job.output
        assert self.token not in job.output + json.dumps(job.artifacts)
        self.artifacts |= job.artifacts
        artifact: Object = job.artifacts[f"placement_center_{job.playbook}"]
        assert (
            job.artifacts["placement_center_clusters"][answers.get("pc_hosts", "localhost")][job.playbook]
            == artifact
        )
        return artifact
