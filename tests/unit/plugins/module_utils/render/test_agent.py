# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent in a pod spec, and the init container's program, which runs here with the tests' Python."""

from __future__ import annotations

import ast
import base64
import copy
import pathlib
import re
import socket
import subprocess
import sys
import zlib

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.settings import Settings
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.version import COLLECTION_VERSION
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.pod_resources import sum_resources
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import agent, agent_code
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import command, duties

from testbed.settings import PYTHON_IMAGE

DUTY_FILES = sorted(pathlib.Path(agent.__file__).parents[1].glob("agent/duties/[!_]*.py"))
DUTIES = [path.stem.replace("_", "-") for path in DUTY_FILES]
SERVER = {
    "name": "server",
    "command": ["/server", "--conf", "file"],
    "resources": {"requests": {"cpu": "50m"}, "limits": {"memory": "1Gi"}},
    "securityContext": {"readOnlyRootFilesystem": True},
}


def build_spec(settings: Settings, **options) -> dict:
    spec = {"containers": [copy.deepcopy(SERVER)]}
    agent.add_agent(spec, spec["containers"][0], settings, **options)
    return spec


def test_testbed_has_the_default_python_image() -> None:
    assert agent.get_python_image(build_spec(Settings([]))) == PYTHON_IMAGE


def test_adding_twice_changes_nothing_and_removing_restores_the_spec() -> None:
    spec = build_spec(Settings(DUTIES), python_image="mirror/python")
    server, first = spec["containers"][0], copy.deepcopy(spec)
    agent.add_agent(spec, server, Settings(DUTIES))
    assert spec == first and agent.get_python_image(spec) == "mirror/python"
    assert command.list_duties(server) == DUTIES and not agent.has_outdated_agent(spec)
    agent.remove_agent(spec, server)
    assert spec == {"containers": [SERVER]} and not agent.has_outdated_agent(spec)


@pytest.mark.parametrize("kind", ["requests", "limits"])
def test_init_container_adds_nothing_to_the_resources_of_the_pod(kind: str) -> None:
    with_agent = sum_resources({"spec": build_spec(Settings([]))}, kind)
    assert with_agent == sum_resources({"spec": {"containers": [SERVER]}}, kind)


@pytest.mark.parametrize(
    "is_same_release, keeps_code, is_reused",
    [(True, False, True), (False, False, False), (False, True, True)],
)
def test_running_code_is_reused_for_the_same_sources_or_on_request(is_same_release, keeps_code, is_reused):
    running = build_spec(Settings([]))
    digest, *_others, code = running["initContainers"][0]["env"]
    code["value"] = "from another zlib"
    digest["value"] += "" if is_same_release else "0"
    assert (build_spec(Settings([]), running_spec=running, keeps_code=keeps_code) == running) == is_reused


@pytest.mark.parametrize(
    "release, is_outdated",
    [(None, True), ("0.1.0", True), (COLLECTION_VERSION, True), ("x", True), ("10.0.0", False)],
)
@pytest.mark.parametrize("duty", [duties.LOG_HOLD, "unknown", "../\0"])
def test_other_code_is_outdated_unless_a_later_release_has_packed_it(duty, release, is_outdated) -> None:
    spec = build_spec(Settings([]))
    spec["containers"][0]["command"][-4] = Settings([duty]).format()
    spec["initContainers"][0]["env"][1]["value"] = release
    assert agent.has_outdated_agent(spec) == is_outdated


def test_code_of_all_duties_is_small_and_has_nothing_that_kubernetes_or_ansible_expands() -> None:
    for of_one_pod in (duties.MEMBER_DUTIES, duties.BROKER_DUTIES):
        assert max(map(len, agent_code.pack(of_one_pod).values())) < 80 << 10  # Linux allows 128 KiB
    assert not re.search(r"\$|\{[{%#]", str(build_spec(Settings(DUTIES))))


def test_agent_package_imports_every_duty_so_that_ansible_packs_it() -> None:
    text = (DUTY_FILES[0].parents[1] / "__init__.py").read_text()
    assert re.findall(r"from \.duties import (\w+)", text) == [path.stem for path in DUTY_FILES]


def dump_without_docstrings(source: str) -> list[tuple[int, str]]:
    tree = ast.parse(source)
    for node in ast.walk(tree):
        if isinstance(node, ast.Module | ast.ClassDef | ast.FunctionDef) and ast.get_docstring(node):
            node.body[0].value.value = ""
    return [(statement.lineno, ast.dump(statement)) for statement in tree.body]


def test_packed_files_differ_from_their_sources_only_in_prose_and_import_nothing_late() -> None:
    code = "".join(agent_code.pack(DUTIES).values())
    parts = zlib.decompress(base64.b64decode(code)).decode().split("\0")
    for name, text in zip(parts[::2], parts[1::2]):
        source = (DUTY_FILES[0].parents[2] / f"{name.replace('.', '/')}.py").read_text()
        assert dump_without_docstrings(text) == dump_without_docstrings(source), name
        assert "SPDX" not in text and ast.get_docstring(ast.parse(source)) not in text, name
        tree = ast.parse(text)
        imports = [node for node in ast.walk(tree) if isinstance(node, ast.Import | ast.ImportFrom)]
        assert all(node in tree.body for node in imports), name


@pytest.mark.parametrize(
    "source, expected",
    [
        ('a = "ü # text"  # comment\n', 'a = "ü # text"\n'),
        ('class Ü: "ü"; a = 1  # comment\n', 'class Ü: ""; a = 1\n'),
        ('def f():\n    """One.\n\n    Two."""\nb = """kept"""\n', 'def f():\n    ""\n\n\nb = """kept"""\n'),
    ],
)
def test_only_comments_and_docstrings_are_removed(source: str, expected: str) -> None:
    assert agent_code.remove_prose(source) == expected


def test_installed_agent_runs_from_its_folder_alone_and_passes_on_the_environment(tmp_path) -> None:
    with socket.create_server(("127.0.0.1", 0)) as unused:
        port = unused.getsockname()[1]

    def run(words: list[str], env: dict[str, str]) -> str:
        words = [word.replace(agent.FOLDER, str(tmp_path)) for word in words]
        return subprocess.run(words, env=env, stdout=subprocess.PIPE, text=True, check=True).stdout

    installer = build_spec(Settings(DUTIES))["initContainers"][0]
    for _start in range(2):
        run([sys.executable, *installer["command"][1:]], {e["name"]: e["value"] for e in installer["env"]})

    modules = ", ".join(["socket", *(f"placement_center.agent.duties.{path.stem}" for path in DUTY_FILES)])
    # The folder is read-only in a pod, so every start would compile a file that has no byte code.
    hook = "sys.addaudithook(lambda event, values: event == 'compile' and print(values[1]))"
    program = f"import sys; {hook}; import runpy, placement_center.agent.main, {modules}"
    assert str(tmp_path) not in run([*agent.PYTHON_COMMAND, "-Bc", program], {})

    program = f"import {modules}; socket.getaddrinfo('localhost', 1); print(open('/proc/self/maps').read())"
    libraries = re.findall(r"/\S+\.so\b", run([*agent.PYTHON_COMMAND, "-c", program], {}))
    assert libraries and all(path.startswith(str(tmp_path)) for path in libraries)
    assert [path.name for path in tmp_path.rglob("*ssl*")] == ["sslproto.py"]  # asyncio's, without OpenSSL

    # No import of a duty loads these: a module, a submodule of a loaded package, and an extension.
    program = "import colorsys, encodings.cp1252, cmath, pathlib; print(*pathlib.Path('/').glob('pro?'))"
    assert run([*agent.PYTHON_COMMAND, "-c", program], {}) == "/proc\n"

    prefix = command.split_command(build_spec(Settings([], port=port))["containers"][0])[0]
    assert run([*prefix, "/usr/bin/env"], {"PYTHONPATH": "/other"}) == "PYTHONPATH=/other\n"


def test_init_container_fails_if_a_file_cannot_be_written(tmp_path) -> None:
    (tmp_path / "bin").write_text("no folder")  # only the installer's second process writes there
    installer = build_spec(Settings([]))["initContainers"][0]
    words = [sys.executable, *installer["command"][1:-1], str(tmp_path)]
    env = {each["name"]: each["value"] for each in installer["env"]}
    result = subprocess.run(words, env=env, capture_output=True, text=True, check=False)
    assert result.returncode == 1 and "FileExistsError" in result.stderr
