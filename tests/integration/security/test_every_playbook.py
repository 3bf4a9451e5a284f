# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every playbook sends all its requests as the chosen user, and prints no secret.

The playbooks reach the testbed through a proxy that records each request's identity. The proxy passes on
reads and dry runs. It rejects real writes with an error that quotes the token, so the clusters never change.
"""

from __future__ import annotations

import base64
import contextlib
import functools
import itertools
import json
import pathlib
import typing as t
import uuid
from collections.abc import Callable, Iterator

import pytest
import yaml
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.names import BACKUP_LABEL

from tests.integration.support.access.api_proxy import build_connection_options, faulty_api_proxy
from tests.integration.support.cluster import NAME, QUICK_VARIABLES, XFS, Cluster, Object
from tests.support.recording_servers import Authority

PLAYBOOKS = sorted(path.stem for path in (pathlib.Path(__file__).parents[3] / "playbooks").glob("*.yml"))
TOKEN, UNUSED_TOKEN, PASSWORD = "swordfish-4711", "marlin-0815-unused", "hunter2-of-restic"
USER, GROUP = "deployer", "system:masters"
IDENTITY = frozenset(
    {f"authorization: Bearer {TOKEN}", f"impersonate-user: {USER}", f"impersonate-group: {GROUP}"}
)
IMAGE = "ghcr.io/robustmq/robustmq:v0.4."
CONFIRMED = {"pc_confirm": NAME}

# Every other playbook must attempt a write.
READ_ONLY = {"evidence", "fleet", "history", "report", "status"}
# What a playbook needs in order to have work to do: its variables, and the last playbook run on its cluster.
VARIABLES: dict[str, Object] = {
    "deploy": {**QUICK_VARIABLES, "pc_name": "second"},
    "destroy": CONFIRMED,
    "drain": {"pc_cordon": True},
    "expand": {"pc_storage_size": "2Gi"},
    "fence": {"pc_ordinal": 2},
    "recover": CONFIRMED,
    "replace_member": {"pc_ordinal": 2, "pc_discard": f"{NAME}-2", "pc_gather": True, **CONFIRMED},
    "restore": CONFIRMED,
    "scale": {"pc_replicas": 5, **CONFIRMED},
    "schedule": {"pc_schedules": {"backup": "0 0 29 2 *"}, "pc_schedule_image": "registry.invalid/ee:1"},
    "upgrade": {"pc_image": f"{IMAGE}12"},
}
PRECEDED_BY = {"wake": "hibernate", "recover": "destroy", "rollback": "upgrade"}


class Case(t.NamedTuple):
    """How a user gives the connection. Each case combines several faults, because every run takes seconds."""

    env: dict[str, str] = {}
    variables: Object = {}
    connects: bool = True


def build_kubeconfig(server: str, token: str) -> Object:
    config: Object = build_connection_options(server)["kubeconfig"]
    config["users"][0]["user"] = {"token": token, "as": USER, "as-groups": [GROUP]}
    return config


def encode_kubeconfig(server: str) -> str:
    return base64.b64encode(yaml.safe_dump(build_kubeconfig(server, TOKEN)).encode()).decode()


def use_windows_file(server: str, path: pathlib.Path) -> Case:
    path.write_text(
        yaml.safe_dump(build_kubeconfig(server, f"{TOKEN}\n")) + "---\n", "utf-16", newline="\r\n"
    )
    return Case(variables={"pc_kubeconfig": str(path)})


def use_inline_json_and_api_key(server: str, _path: pathlib.Path) -> Case:
    content = json.dumps(build_kubeconfig(server, UNUSED_TOKEN), indent="\t")
    variables = {"pc_kubeconfig": content, "pc_annotations": {"note": "on call \N{PAGER}"}}
    return Case({"K8S_AUTH_API_KEY": TOKEN}, variables)


def use_windows_environment_file(server: str, _path: pathlib.Path) -> Case:
    values = {
        "HOST": server,
        "API_KEY": TOKEN,
        "VERIFY_SSL": "no",
        "IMPERSONATE_USER": USER,
        "IMPERSONATE_GROUPS": GROUP,
    }
    return Case({f"K8S_AUTH_{name}": f"{value}\r" for name, value in values.items()})


def use_base64_variable(server: str, _path: pathlib.Path) -> Case:
    return Case(variables={"pc_kubeconfig": encode_kubeconfig(server)}, connects=False)


def use_base64_environment_and_password_in_url(server: str, _path: pathlib.Path) -> Case:
    repository = f"rest:{server.replace('//', f'//me:{PASSWORD}@')}/pc"
    return Case(
        {"KUBECONFIG": encode_kubeconfig(server)}, {"pc_backup_repository": repository}, connects=False
    )


CASES = (
    use_inline_json_and_api_key,
    use_windows_environment_file,
    use_base64_variable,
    use_base64_environment_and_password_in_url,
)
# All modules share the code that reads a kubeconfig file. So the Windows file is tested with one ordinary
# playbook, and with the playbooks that collect a support bundle, check many hosts or write a CronJob.
PLAYBOOKS_FOR_WINDOWS_FILE = ("deploy", "evidence", "fleet", "schedule")


@pytest.fixture(scope="module")
def prepare_cluster() -> Iterator[Callable[[str], Cluster]]:
    """Yield a function that returns a cluster on which the named playbook was the last to run."""
    cleanup = contextlib.ExitStack()

    @functools.cache
    def prepare(playbook: str) -> Cluster:
        cluster = Cluster(f"after-{playbook}-{uuid.uuid4().hex[:6]}")
        cleanup.callback(cluster.remove)
        replicas = 1 if playbook in ("hibernate", "destroy") else 3
        cluster.play_successfully("deploy", pc_image=f"{IMAGE}11", pc_replicas=replicas, **XFS)
        cluster.play_successfully(playbook, pc_backup_first=False, **VARIABLES.get(playbook, {}))
        return cluster

    yield prepare
    cleanup.close()


def build_variables(playbook: str, cluster: Cluster, folder: pathlib.Path) -> Object:
    """Return the playbook's entry of ``VARIABLES``, with the values that differ between test runs."""
    variables = dict(VARIABLES.get(playbook, {}))
    if playbook == "drain":
        variables["pc_node"] = cluster.get("pod", f"{NAME}-1")["spec"]["nodeName"]
    elif playbook == "monitoring":
        variables["pc_monitoring_dest"] = str(folder)
    elif playbook == "restore":
        backup_id = cluster.get("volumesnapshot")["items"][0]["metadata"]["labels"][BACKUP_LABEL]
        variables |= {"pc_backup_id": backup_id, "pc_confirm_backup": backup_id}
    return variables


@pytest.mark.parametrize(
    "playbook, build_case",
    [
        *itertools.product(PLAYBOOKS, CASES),
        *itertools.product(PLAYBOOKS_FOR_WINDOWS_FILE, [use_windows_file]),
    ],
)
def test_every_playbook_connects_only_as_the_chosen_user_and_prints_no_secret(
    playbook: str,
    build_case: Callable[[str, pathlib.Path], Case],
    prepare_cluster: Callable[[str], Cluster],
    tmp_path: pathlib.Path,
) -> None:
    cluster = prepare_cluster(PRECEDED_BY.get(playbook, "backup"))
    variables = build_variables(playbook, cluster, tmp_path)
    writes = []

    def is_real_write(method: str, path: str, body: bytes) -> bool:
        is_read = method == "GET" or "/proxy/" in path or path.endswith("reviews")
        is_write = not (is_read or "dryRun=" in path or b'"dryRun"' in body)
        writes.append(is_write)
        return is_write

    tls = Authority("proxy").build_server_context(tmp_path / "proxy.pem")
    with faulty_api_proxy(tls, rejects=is_real_write, rejection_message=f"No writes for {TOKEN}") as (
        options,
        proxy,
    ):
        server = options["kubeconfig"]["clusters"][0]["cluster"]["server"]
        # A task that ignores the case's settings connects as another user.
        (tmp_path / "default").write_text(json.dumps(options["kubeconfig"]))
        case = build_case(server, tmp_path / "config")
        env = {"KUBECONFIG": str(tmp_path / "default"), "K8S_AUTH_KUBECONFIG": "", **case.env}
        run = Cluster(cluster.namespace, env).play(
            playbook, "-vvv", "--diff", quick=False, **variables, **case.variables
        )

    output = run.output + json.dumps(run.tasks)  # the results include the job artifacts
    encoded = encode_kubeconfig(server)
    assert not [
        each for each in (TOKEN, UNUSED_TOKEN, PASSWORD, encoded[:24], encoded[-24:]) if each in output
    ], run.output
    assert proxy.identities == ({IDENTITY} if case.connects else set()), run.output
    if playbook != "gather":  # it writes only if the elections happen to have chosen several leaders
        assert any(writes) == (case.connects and playbook not in READ_ONLY), run.output
    if any(writes):
        assert "No writes for <redacted>" in output, run.output
    elif not case.connects:
        assert "possibly in base64" in output or "credentials" in run.failure()["msg"], run.output
