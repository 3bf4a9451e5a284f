# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The structure of module_utils: its layers, the files that do I/O, and who may import each library."""

from __future__ import annotations

import ast
import functools
import pathlib
import re
import sys
import typing as t

import pytest

ROOT = pathlib.Path(__file__).parents[2] / "plugins"
UTILS = ROOT / "module_utils"
PACKAGE = "ansible_collections.robustmq.placement_center.plugins.module_utils"

# Lowest layer first. A file imports only from its own package and from lower layers.
LAYERS = [
    "reason_hints",
    "reasons version",
    "errors aliases redact untrusted",
    "compat wait local_files progress timing",
    "k8s",
    "server kubectl_commands",
    "records",
    "cluster spelling",
    "connection",
    "context",
    "wait_reminder observers",
    "module",
    "operation evidence",
    "volumes report nodes",
    "copies trial",
    "definition",
    "migrate",
    "deploy backup",
    "schedule broker",
    "destroy",
    "upgrade restore replace status",
    "membership expand monitoring",
    "recover",
]
# Files that do I/O, or import a file that does. Every other file is pure.
IO_FILES = {
    "backup.all_volumes",
    "backup.broker_volume",
    "backup.options",
    "copies.live_clone",
    "restore.volume_plan",
    "restore.volume_restorer",
    "cluster.managed_broker",
    "server.mqtt_calls",
    "restore.broker",
    "status.listeners",
    "status.log_hold",
    "status.mqtt_service",
    "definition.redacted_diff",
    "cluster.certificate",
    "broker.findings",
    "broker.storage.growth",
    "broker.runtime.last_working",
    "broker.runtime.lifecycle",
    "broker.users.login",
    "broker.users.connections",
    "broker.users.disconnect",
    "broker.users.revocation",
    "broker.users.user_store",
    "broker.listeners.services",
    "broker.bulk_writes",
    "broker.messages.shared_subscriptions",
    "broker.users.users_run",
    "broker.members",
    "broker.messages.offsets",
    "broker.messages.placement",
    "broker.plan",
    "broker.runtime.pod",
    "broker.runtime.precautions",
    "broker.runtime.resize",
    "broker.messages.retention",
    "broker.messages.topic_move",
    "broker.messages.topics",
    "broker.runtime.trial",
    "definition.message_placement",
    "broker.removal",
    "broker.operation",
    "broker.run",
    "definition.writes",
    "upgrade.drain",
    "broker.runtime.dead_node",
    "broker.deployment",
    "broker.summary",
    "cluster.broker_outage",
    "nodes.placeholders",
    "nodes.capacity_check",
    "volumes.reclaim_policy",
    "broker.storage.volume",
    "backup.capture",
    "backup.cold",
    "backup.listing",
    "membership.restored_volumes",
    "backup.kept_run",
    "backup.retention_run",
    "definition.schedules",
    "recover.volume_switch",
    "schedule.backup_checks",
    "volumes.kept_reader",
    "backup.methods",
    "backup.protected_objects",
    "backup.restic",
    "backup.restic_manifests",
    "backup.restic_retention",
    "backup.stored_secrets",
    "restore.lost_secrets",
    "restore.broker_certificate",
    "backup.broker_certificate",
    "cluster.certificate_copy",
    "schedule.cluster_rights",
    "backup.act",
    "backup.run",
    "backup.snapshot",
    "backup.source_member",
    "backup.steps",
    "backup.store",
    "backup.volume",
    "cluster.custom_checks",
    "cluster.defaults_injector",
    "cluster.node_search",
    "cluster.observe",
    "cluster.policy_reader",
    "cluster.related_objects",
    "cluster.scrapers",
    "cluster.shard_survey",
    "connection",
    "context",
    "copies.job_runner",
    "copies.mover_options",
    "copies.repository_access",
    "copies.seed_options",
    "copies.snapshot_clone",
    "copies.verification",
    "definition.active_config",
    "definition.address_repair",
    "definition.admin_secret",
    "definition.admission_checks",
    "definition.new_pod_check",
    "deploy.apply",
    "deploy.convergence",
    "deploy.enforcement.deploy_steps",
    "deploy.enforcement.run",
    "destroy.cluster_objects",
    "destroy.destroy",
    "definition.manual_scaling",
    "backup.freshness",
    "broker.runtime.image_change",
    "restore.drill_broker",
    "restore.drill_members",
    "restore.drill_rehearsal",
    "trial.data_checks",
    "trial.image_check",
    "trial.records",
    "trial.run",
    "trial.samples",
    "trial.script_checks",
    "trial.servers",
    "upgrade.image_trial",
    "definition.unusable_scripts",
    "definition.member_dns",
    "deploy.member_services_run",
    "deploy.prune",
    "migrate.conversion",
    "migrate.layout_1",
    "migrate.write_pause",
    "upgrade.moves.broker_move",
    "deploy.run",
    "deploy.volume_safety",
    "deploy.startup.bootstrap_run",
    "deploy.startup.member_startup",
    "evidence.collect",
    "evidence.oc",
    "evidence.run",
    "expand.act",
    "expand.broker_volume",
    "expand.run",
    "k8s.client",
    "k8s.http.connections",
    "k8s.http.pod_routes",
    "k8s.http.port_forward",
    "k8s.http.transport",
    "k8s.login.auth",
    "k8s.login.core_client",
    "k8s.login.credential_plugins",
    "k8s.login.credentials",
    "k8s.login.kubeconfig",
    "k8s.login.proxies",
    "k8s.lookups",
    "k8s.namespaces",
    "k8s.openshift",
    "k8s.preconditions",
    "k8s.rbac.check",
    "k8s.statefulset_patch",
    "k8s.storage.pvc_deletion",
    "k8s.storage.snapshots",
    "k8s.storage.volumes",
    "kubectl_commands",
    "local_files",
    "membership.fence_run",
    "membership.gather_run",
    "replace.replace_member",
    "membership.scale_run",
    "membership.hibernate_run",
    "module",
    "monitoring.run",
    "monitoring.selection_run",
    "nodes.observe",
    "observers",
    "operation.clients.broker_lookup",
    "operation.clients.mqtt_connection",
    "operation.clients.pod_stream",
    "operation.clients.probe",
    "operation.message_watch",
    "operation.disruption_budget",
    "operation.pod_resize",
    "operation.pod_termination",
    "operation.last_runs",
    "operation.helper_pods",
    "operation.lease",
    "operation.loop",
    "operation.member_pods",
    "operation.operation",
    "operation.receipts_and_events",
    "operation.restart_costs",
    "operation.lock",
    "operation.service_removal",
    "operation.stepwise",
    "operation.write_probe",
    "progress",
    "recover.broker_volume",
    "recover.examine",
    "recover.run",
    "recover.terminating",
    "recover.without_statefulset",
    "replace.act",
    "replace.dead_node_run",
    "replace.run",
    "report.files",
    "report.page",
    "report.run",
    "report.svg",
    "restore.act",
    "restore.backup_source",
    "restore.drill",
    "restore.drill_capacity",
    "restore.drill_cleanup",
    "restore.drill_dry_run",
    "restore.drill_run",
    "restore.first_members",
    "restore.observe",
    "restore.planning",
    "restore.run",
    "server.calls",
    "server.shard_calls",
    "server.write_failures",
    "status.capacity",
    "status.causes",
    "schedule.run",
    "status.fleet",
    "status.scheduled_jobs",
    "status.health",
    "status.placement",
    "status.protection_reader",
    "status.publish",
    "status.revisions",
    "upgrade.act",
    "upgrade.client_gate",
    "upgrade.moves.drain_gate",
    "upgrade.moves.move_helpers",
    "upgrade.moves.move_preparation",
    "upgrade.moves.volume_keeper",
    "upgrade.pause",
    "upgrade.pull",
    "upgrade.recorder",
    "upgrade.repair_run",
    "upgrade.resize_run",
    "upgrade.restart_run",
    "upgrade.restart_watch",
    "upgrade.rollback_run",
    "upgrade.run",
    "upgrade.stage",
    "upgrade.stage_run",
    "upgrade.step_run",
    "volumes.broker_pvc_act",
    "volumes.check",
    "volumes.data_annotations_act",
    "volumes.observe",
    "volumes.protection",
    "volumes.protection_run",
    "volumes.pvc_record_act",
    "volumes.pvc_writes",
    "volumes.shared_folders",
    "wait",
    "wait_reminder",
}
# The standard library modules that a pure file may import.
PURE_IMPORTS = {
    "zoneinfo",
    "__future__",
    "array",
    "base64",
    "collections",
    "contextlib",
    "copy",
    "dataclasses",
    "functools",
    "datetime",
    "difflib",
    "enum",
    "fractions",
    "gzip",
    "hashlib",
    "hmac",
    "ipaddress",
    "itertools",
    "json",
    "math",
    "posixpath",
    "re",
    "shlex",
    "statistics",
    "struct",
    "typing",
    "urllib.parse",
    "zlib",
}
# ``compat`` is pure, except that it inspects the running Python.
PYTHON_INSPECTION = (
    "compat",
    {"ansible.module_utils.basic", "importlib.util", "os", "sys", "sysconfig", "tomllib"},
)
# The only files that may import each of these.
IMPORTERS = {
    "ansible.module_utils.basic": {"compat", "module"},
    "ansible_collections.kubernetes": {"k8s.login.core_client"},
    "drawsvg": {"report.svg"},
    "jinja2": {"report.page"},
    "jmespath": {"cluster.custom_checks"},
    "kubernetes": {"k8s.http.port_forward", "k8s.login.core_client"},
    "openshift_client": {"evidence.oc"},
    "cryptography": {"cluster.certificate"},
    "paho": {"operation.clients.mqtt_connection"},
    "tomllib": {"compat"},
    "urllib3": {"k8s.http.connections", "k8s.http.transport"},
    "websocket": {"k8s.http.port_forward"},
}


def name_of(path: pathlib.Path) -> str:
    """Return a file's import name, such as ``k8s.client``."""
    return ".".join(path.relative_to(UTILS).with_suffix("").parts)


FILES = {name_of(path): path for path in sorted(UTILS.rglob("*.py")) if path.name != "__init__.py"}
RANK = {package: rank for rank, layer in enumerate(LAYERS) for package in layer.split()}


@functools.cache
def imports(path: pathlib.Path) -> list[str]:
    """Return the modules that a file imports. Files of module_utils have a leading colon."""
    return list(_imported(path))


def _imported(path: pathlib.Path) -> t.Iterator[str]:
    inside = path.is_relative_to(UTILS)
    for node in ast.walk(ast.parse(path.read_text())):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            module = node.module or ""
            if node.level and inside:
                parents = name_of(path).split(".")[: -node.level]
                module = ".".join([*parents, *([module] if module else [])])
            elif module == PACKAGE or module.startswith(f"{PACKAGE}."):
                module = module[len(PACKAGE) + 1 :]
            else:
                yield module
                continue
            for alias in node.names:
                whole = f"{module}.{alias.name}".lstrip(".")
                yield f":{whole if whole in FILES else module}"


def ours(path: pathlib.Path) -> set[str]:
    return {name[1:] for name in imports(path) if name.startswith(":")}


@pytest.mark.parametrize("name", FILES)
def test_module_utils_file_imports_only_from_its_own_package_or_a_lower_layer(name: str) -> None:
    package = name.split(".")[0]
    for other in ours(FILES[name]):
        below = other.split(".")[0]
        same = below == package or (name == package and other == below and RANK[below] == RANK[package])
        assert same or RANK[below] < RANK[package], f"{name} imports {other}:\n" + "\n".join(LAYERS)


def test_no_file_imports_itself_through_others() -> None:
    graph = {name: ours(path) for name, path in FILES.items()}
    while graph:
        free = {name for name, needs in graph.items() if not needs & graph.keys()}
        assert free, f"import cycle among {sorted(graph)}"
        graph = {name: needs for name, needs in graph.items() if name not in free}


@pytest.mark.parametrize("name", sorted(FILES.keys() - IO_FILES))
def test_module_utils_file_outside_the_io_allowlist_imports_nothing_that_does_io(name: str) -> None:
    for other in imports(FILES[name]):
        if other.startswith(":"):
            assert other[1:] not in IO_FILES, f"{name} imports {other[1:]}, which does I/O"
        else:
            assert other in PURE_IMPORTS or (
                name == PYTHON_INSPECTION[0] and other in PYTHON_INSPECTION[1]
            ), f"{name} imports {other}"


@pytest.mark.parametrize("name", sorted(IO_FILES))
def test_every_module_utils_file_on_the_io_allowlist_imports_something_that_does_io(name: str) -> None:
    reached = {
        other
        for other in imports(FILES[name])
        if other not in PURE_IMPORTS and other[1:] not in FILES.keys() - IO_FILES
    }
    assert reached, f"{name} does no I/O; remove it from IO_FILES"


@pytest.mark.parametrize("library, importers", IMPORTERS.items())
def test_each_restricted_library_is_imported_by_exactly_the_plugin_files_on_its_allowlist(
    library: str, importers: set[str]
) -> None:
    def imports_library(path: pathlib.Path) -> bool:
        return any(name == library or name.startswith(f"{library}.") for name in imports(path))

    assert {name for name, path in FILES.items() if imports_library(path)} == importers
    beside = [path for path in ROOT.rglob("*.py") if not path.is_relative_to(UTILS) and imports_library(path)]
    assert not beside


def test_only_compat_py_imports_datetime_utc_which_older_pythons_do_not_have() -> None:
    pattern = re.compile(r"^ *from datetime import .*\bUTC\b", re.MULTILINE)
    assert {path.stem for path in ROOT.rglob("*.py") if pattern.search(path.read_text())} == {"compat"}


@pytest.mark.parametrize(
    "call, caller",
    [
        ("Lease", "operation.lock"),
        ("ReconcileLoop", "operation.loop"),
        ("receipts_and_events.save_receipt", "operation.loop"),
    ],
)
def test_only_lock_py_takes_the_lease_and_only_loop_py_runs_the_loop_and_saves_the_receipt(call, caller):
    def has_call(path):
        text = path.read_text()
        nodes = ast.walk(ast.parse(text)) if call.rpartition(".")[2] in text else ()
        return any(isinstance(node, ast.Call) and ast.unparse(node.func) == call for node in nodes)

    assert {name for name, path in FILES.items() if has_call(path)} == {caller}


@pytest.mark.parametrize("path", sorted(ROOT.glob("modules/pc_*.py")), ids=lambda path: path.stem)
def test_ansible_module_file_defines_no_function_or_class_except_main(path):
    definitions = ast.parse(path.read_text()).body
    assert {node.name for node in definitions if isinstance(node, (ast.FunctionDef, ast.ClassDef))} <= {
        "main"
    }


def test_only_module_py_calls_exit_json_or_fail_json() -> None:
    ending = re.compile(r"\.(exit|fail)_json\(")
    assert {path.stem for path in ROOT.rglob("*.py") if ending.search(path.read_text())} == {"module"}


@pytest.mark.parametrize("path", sorted(ROOT.rglob("*.py")), ids=lambda path: str(path.relative_to(ROOT)))
def test_no_line_is_longer_than_110_columns(path: pathlib.Path) -> None:
    lines = path.read_text().splitlines()
    assert all(len(line) <= 110 for line in lines) or path in LONG_LINE_FILES


# The report's style and template, where a line break would show as a space.
LONG_LINE_FILES = {UTILS / "report/style.py", UTILS / "report/page.py"}


@pytest.mark.parametrize(
    "package", sorted(str(path.parent.relative_to(UTILS)) for path in UTILS.rglob("*/__init__.py"))
)
def test_every_module_utils_package_has_a_docstring_whose_first_line_ends_with_a_period(package: str) -> None:
    doc = ast.get_docstring(ast.parse((UTILS / package / "__init__.py").read_text()))
    assert doc and doc.splitlines()[0].endswith(".")


def test_layer_order_and_import_allowlists_of_module_utils_name_only_existing_files_and_packages() -> None:
    assert FILES.keys() >= IO_FILES and set().union(*IMPORTERS.values()) <= FILES.keys()
    assert {name.split(".")[0] for name in FILES} == RANK.keys()


if __name__ == "__main__":  # print the layers
    for rank, layer in enumerate(LAYERS):
        sys.stdout.write(f"{rank}  {layer}\n")
