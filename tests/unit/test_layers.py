# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The structure of module_utils: its layers, the files that do I/O, and who may import each library."""

from __future__ import annotations

import ast
import functools
import graphlib
import pathlib
import re
import tomllib
from collections.abc import Iterator

import pytest

from tools.environment import list_checkout_files

ROOT = pathlib.Path(__file__).parents[2] / "plugins"
UTILS = ROOT / "module_utils"
PACKAGE = "ansible_collections.robustmq.placement_center.plugins.module_utils"

# A file imports only from its own package and from those before it.
PACKAGES = [
    *("base", "k8s", "server", "agent", "records", "cluster", "render"),
    *("engine", "copies", "backups", "broker", "migrate", "operations"),
]
# Files that do I/O, or import a file that does. Every other file is pure.
IO_FILES = {
    "agent.broker_cache",
    "agent.broker_records",
    "agent.broker_topics",
    "agent.client_events",
    "agent.duty",
    "agent.endpoints",
    "agent.grpc",
    "agent.install",
    "agent.leaders",
    "agent.losers_shards",
    "agent.main",
    "agent.processes",
    "agent.new_connections",
    "agent.peers",
    "agent.positions",
    "agent.record_marks",
    "agent.redelivery",
    *("agent.relay.http2", "agent.relay.new_topics", "agent.relay.process", "agent.relay.routes"),
    "agent.rewinds",
    "agent.schedule",
    "agent.snapshot_pointer",
    "agent.sockets",
    "agent.stopped_member",
    "agent.subscription_copy",
    "agent.supervisor",
    "agent.tcp_peers",
    "agent.volume_state",
    "backups.freshness",
    "backups.listing",
    "backups.methods",
    "backups.outside_copies",
    "backups.protected_objects",
    "backups.restic",
    "backups.restic_keys",
    "backups.restic_manifests",
    "backups.restic_repair",
    "backups.restic_retention",
    "backups.saved_class",
    "backups.snapshot",
    "backups.store",
    "backups.stored_secrets",
    "base.local_files",
    "base.progress",
    "base.run_guard",
    "base.wait",
    "broker.bulk_writes",
    "broker.address",
    "broker.deployment",
    "broker.findings",
    "broker.listeners.services",
    "broker.members",
    "broker.messages.offsets",
    "broker.messages.placement",
    "broker.messages.retention",
    "broker.messages.shared_subscriptions",
    "broker.messages.topic_move",
    "broker.messages.topics",
    "broker.operation",
    "broker.plan",
    "broker.removal",
    "broker.runtime.agent_metrics",
    "broker.runtime.dead_node",
    "broker.runtime.hold",
    "broker.runtime.image_change",
    "broker.runtime.in_place",
    "broker.runtime.last_working",
    "broker.runtime.lifecycle",
    "broker.runtime.outages",
    "broker.runtime.pod",
    "broker.runtime.precautions",
    "broker.runtime.trial",
    "broker.storage.growth",
    "broker.storage.volume",
    "broker.summary",
    "broker.users.connections",
    "broker.users.disconnect",
    "broker.users.login",
    "broker.users.revocation",
    "broker.users.user_store",
    "cluster.health.agent_status",
    "broker.runtime.broker_outage",
    "cluster.broker.certificate",
    "broker.listeners.certificate_copy",
    "cluster.health.custom_checks",
    "cluster.defaults_injector",
    "cluster.broker.managed_broker",
    "broker.runtime.moved_broker",
    "cluster.nodes.node_search",
    "cluster.nodes.observe",
    "cluster.observe",
    "cluster.health.policy_reader",
    "cluster.related_objects",
    "cluster.scrapers",
    "cluster.volumes.shard_survey",
    "cluster.volumes.observe",
    "cluster.volumes.shared_folders",
    "copies.job_runner",
    "copies.live_clone",
    "copies.mover_options",
    "copies.repository_access",
    "copies.seed_options",
    "copies.snapshot_clone",
    "copies.trial.data_checks",
    "copies.trial.records",
    "copies.trial.run",
    "copies.trial.samples",
    "copies.trial.duty_checks",
    "copies.trial.servers",
    "copies.verification",
    "engine.clients.broker_lookup",
    "engine.clients.mqtt_connection",
    "engine.clients.pod_stream",
    "engine.clients.probe",
    "engine.connection",
    "engine.context",
    "engine.locking.disruption_budget",
    "engine.pods.helper_pods",
    "engine.restarts.image_switch",
    "engine.receipts.last_runs",
    "engine.locking.lease",
    "engine.locking.lock",
    "engine.loop",
    "engine.manual_scaling",
    "engine.pods.member_pods",
    "engine.messages.message_placement",
    "engine.messages.message_watch",
    "engine.module",
    "engine.network_test.run",
    "engine.new_pods.admission_checks",
    "engine.new_pods.capacity_check",
    "engine.new_pods.image_digests",
    "engine.new_pods.new_pod_check",
    "engine.new_pods.placeholders",
    "engine.observers",
    "engine.operation",
    "engine.restarts.pod_resize",
    "engine.pods.pod_termination",
    "engine.receipts.receipts_and_events",
    "engine.restarts.restart_costs",
    "engine.schedules",
    "engine.locking.service_removal",
    "engine.stepwise",
    "engine.volumes.broker_pvc_act",
    "engine.volumes.data_annotations_act",
    "engine.volumes.kept_reader",
    "engine.volumes.pvc_record_act",
    "engine.volumes.pvc_writes",
    "engine.volumes.reclaim_policy",
    "engine.wait_reminder",
    "engine.clients.write_probe",
    "k8s.client",
    "k8s.http.connections",
    "k8s.http.pod_routes",
    "k8s.http.port_forward",
    "k8s.http.transport",
    "k8s.kubectl_commands",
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
    "migrate.conversion",
    "migrate.layout_1",
    "operations.backup.act",
    "operations.backup.attempts",
    "operations.backup.all_volumes",
    "operations.backup.broker_certificate",
    "operations.backup.broker_volume",
    "operations.backup.capture",
    "operations.backup.cold",
    "operations.backup.earlier_backups",
    "operations.backup.kept_run",
    "operations.backup.options",
    "operations.backup.password_plan",
    "operations.backup.password_run",
    "operations.backup.retention_run",
    "operations.backup.run",
    "operations.backup.source_member",
    "operations.backup.steps",
    "operations.backup.storage_opener",
    "operations.backup.volume",
    "operations.broker.deploy",
    "operations.broker.password",
    "operations.broker.restart",
    "operations.broker.run",
    "operations.deploy.apply",
    "operations.deploy.completion",
    "operations.deploy.convergence",
    "operations.deploy.member_services_run",
    "operations.deploy.network_test",
    "operations.deploy.prune",
    "operations.deploy.run",
    "operations.deploy.startup.bootstrap_run",
    "operations.deploy.startup.member_startup",
    "operations.deploy.volume_safety",
    "operations.destroy.cluster_objects",
    "operations.destroy.own_secrets",
    "operations.destroy.run",
    "operations.drill.broker",
    "operations.drill.capacity",
    "operations.drill.cleanup",
    "operations.drill.dry_run",
    "operations.drill.members",
    "operations.drill.plan",
    "operations.drill.rehearsal",
    "operations.drill.run",
    "operations.evidence.collect",
    "operations.evidence.oc",
    "operations.evidence.run",
    "operations.expand.act",
    "operations.expand.broker_volume",
    "operations.expand.run",
    "operations.fence.run",
    "operations.gather.run",
    "operations.hibernate.move",
    "operations.hibernate.restored_volumes",
    "operations.hibernate.run",
    "operations.monitoring.run",
    "operations.monitoring.selection_run",
    "operations.mqtt_users.run",
    "operations.offline.act",
    "operations.offline.checks",
    "operations.offline.other_operations",
    "operations.offline.run",
    "operations.pause.run",
    "operations.protect.protection",
    "operations.protect.run",
    "operations.pvc_check.run",
    "operations.recover.broker_volume",
    "operations.recover.examine",
    "operations.recover.run",
    "operations.recover.terminating",
    "operations.recover.volume_switch",
    "operations.recover.without_statefulset",
    "operations.replace.act",
    "operations.replace.dead_node_run",
    "operations.replace.replace_member",
    "operations.replace.run",
    "operations.report.files",
    "operations.report.page",
    "operations.report.run",
    "operations.report.svg",
    "operations.restore.act",
    "operations.restore.backup_source",
    "operations.restore.broker",
    "operations.restore.broker_certificate",
    "operations.restore.first_members",
    "operations.restore.lost_secrets",
    "operations.restore.observe",
    "operations.restore.planning",
    "operations.restore.record_check",
    "operations.restore.run",
    "operations.restore.volume_plan",
    "operations.restore.volume_restorer",
    "operations.rollback.run",
    "operations.scale.run",
    "operations.schedule.backup_checks",
    "operations.schedule.cluster_rights",
    "operations.schedule.run",
    "operations.status.agents",
    "operations.status.capacity",
    "operations.status.causes",
    "operations.status.fleet",
    "operations.status.listeners",
    "operations.status.mqtt_service",
    "operations.status.placement",
    "operations.status.protection_reader",
    "operations.status.publish",
    "operations.status.revisions",
    "operations.status.run",
    "operations.status.scheduled_jobs",
    "operations.upgrade.act",
    "operations.upgrade.broker_step",
    "operations.upgrade.client_gate",
    "operations.upgrade.drain",
    "operations.upgrade.image_trial",
    "operations.upgrade.in_place",
    "operations.upgrade.moves.broker_move",
    "operations.upgrade.moves.drain_gate",
    "operations.upgrade.moves.move_helpers",
    "operations.upgrade.moves.move_preparation",
    "operations.upgrade.moves.volume_keeper",
    "operations.upgrade.pull",
    "operations.upgrade.recorder",
    "operations.upgrade.repair_run",
    "operations.upgrade.resize_run",
    "operations.upgrade.restart_run",
    "operations.upgrade.restart_watch",
    "operations.upgrade.run",
    "operations.upgrade.stage",
    "operations.upgrade.stage_run",
    "operations.upgrade.step_run",
    "render.active_config",
    "render.address_repair",
    "render.admin_secret",
    "render.member_dns",
    "render.redacted_diff",
    "render.writes",
    "server.calls",
    "server.mqtt_calls",
    "server.shard_calls",
    "server.write_failures",
}
# The standard library modules that a pure file may import.
PURE_IMPORTS = {
    "zoneinfo",
    "__future__",
    "array",
    "base64",
    "codecs",
    "collections",
    "collections.abc",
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
    "types",
    "typing",
    "weakref",
    "urllib.parse",
    "zlib",
}
# These files are pure, except that they inspect the running Python or read the collection's own code.
PYTHON_INSPECTION = {
    "base.compat": {"ansible.module_utils.basic", "importlib.util", "os", "sys", "sysconfig", "tomllib"},
    "render.agent_code": {"ast", "pkgutil", "tokenize"},
}
# The only files that may import each of these.
IMPORTERS = {
    "ansible.module_utils.basic": {"base.compat", "engine.module"},
    "ansible_collections.kubernetes": {"k8s.login.core_client"},
    "drawsvg": {"operations.report.svg"},
    "jinja2": {"operations.report.page"},
    "jmespath": {"cluster.health.custom_checks"},
    "kubernetes": {"k8s.http.port_forward", "k8s.login.core_client"},
    "openshift_client": {"operations.evidence.oc"},
    "cryptography": {"cluster.broker.certificate"},
    "paho": {"engine.clients.mqtt_connection"},
    "tomllib": {"agent.leaders", "base.compat"},
    "urllib3": {"k8s.http.connections", "k8s.http.transport"},
    "websocket": {"k8s.http.port_forward"},
}


def name_of(path: pathlib.Path) -> str:
    """Return a file's import name, such as ``k8s.client``."""
    return ".".join(path.relative_to(UTILS).with_suffix("").parts)


FILES = {name_of(path): path for path in sorted(UTILS.rglob("*.py")) if path.name != "__init__.py"}

IO_FILES |= {name for name in FILES if name.startswith(("agent.duties.", "agent.volume."))}


@functools.cache
def imports(path: pathlib.Path) -> list[str]:
    """Return the modules that a file imports. Files of module_utils have a leading colon."""
    return list(_imported(path))


def _imported(path: pathlib.Path) -> Iterator[str]:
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
def test_module_utils_file_imports_only_from_its_own_package_or_an_earlier_one(name: str) -> None:
    allowed = PACKAGES[: PACKAGES.index(name.split(".")[0]) + 1]
    assert not {other for other in ours(FILES[name]) if other.split(".")[0] not in allowed}


def test_no_file_imports_itself_through_others() -> None:
    graphlib.TopologicalSorter({name: ours(path) for name, path in FILES.items()}).prepare()


def test_no_operation_imports_itself_through_others() -> None:
    sorter = graphlib.TopologicalSorter()
    for name, path in FILES.items():
        if name.startswith("operations."):
            used = {other.split(".")[1] for other in ours(path) if other.startswith("operations.")}
            sorter.add(name.split(".")[1], *used - {name.split(".")[1]})
    sorter.prepare()


def test_every_operation_has_a_run_file() -> None:
    operations = {name.split(".")[1] for name in FILES if name.startswith("operations.")}
    assert {f"operations.{name}.run" for name in operations} <= FILES.keys()


@pytest.mark.parametrize("name", sorted(FILES.keys() - IO_FILES))
def test_module_utils_file_outside_the_io_allowlist_imports_nothing_that_does_io(name: str) -> None:
    for other in imports(FILES[name]):
        if other.startswith(":"):
            assert other[1:] not in IO_FILES, f"{name} imports {other[1:]}, which does I/O"
        else:
            assert other in PURE_IMPORTS | PYTHON_INSPECTION.get(name, set()), f"{name} imports {other}"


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
        ("Lease", "engine.locking.lock"),
        ("ReconcileLoop", "engine.loop"),
        ("receipts_and_events.save_receipt", "engine.loop"),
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


@pytest.mark.parametrize("folder", ["plugins", "testbed", "tests", "tools"])
def test_only_an_import_by_the_full_name_is_longer_than_110_columns(folder: str) -> None:
    exempt = tomllib.loads((ROOT.parent / "pyproject.toml").read_text())["tool"]["ruff"]["lint"]
    assert not [
        f"{name}: {line}"
        for name in list_checkout_files()
        if name.startswith(f"{folder}/") and name.endswith(".py")
        if "E501" not in exempt["per-file-ignores"].get(name, ())
        for line in (ROOT.parent / name).read_text().splitlines()
        if len(line.partition("  # type: ")[0]) > 110
        and not line.startswith("from ansible_collections.")
        and "://" not in line
    ]


@pytest.mark.parametrize(
    "package", sorted(str(path.parent.relative_to(UTILS)) for path in UTILS.rglob("*/__init__.py"))
)
def test_every_module_utils_package_has_a_docstring_whose_first_line_ends_with_a_period(package: str) -> None:
    doc = ast.get_docstring(ast.parse((UTILS / package / "__init__.py").read_text()))
    assert doc and doc.splitlines()[0].endswith(".")


def test_layer_order_and_import_allowlists_of_module_utils_name_only_existing_files_and_packages() -> None:
    assert FILES.keys() >= IO_FILES and set().union(*IMPORTERS.values()) <= FILES.keys()
    assert {name.split(".")[0] for name in FILES} == set(PACKAGES)
