# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""ansible-builder finds the collection's requirements and accepts the guide's environment definition."""

from __future__ import annotations

import pathlib
import shutil
import subprocess
import typing as t

import yaml

from tools.environment import ensure_collections_folder

ROOT = pathlib.Path(__file__).parents[2]
DEFINITION = ROOT / "docs/awx/execution-environment.yml"
GALAXY = yaml.safe_load((ROOT / "galaxy.yml").read_text())
ARCHIVE = f"{GALAXY['namespace']}-{GALAXY['name']}.tar.gz"
OMITTED_BY_BUILDER = {"PyYAML"}  # ansible-core installs it in every environment, so ansible-builder omits it


def run_ansible_builder(*arguments: str, folder: pathlib.Path) -> str:
    process = subprocess.run(
        ["ansible-builder", *arguments], cwd=folder, capture_output=True, text=True, check=False
    )
    assert process.returncode == 0, process.stdout + process.stderr
    return process.stdout


def test_ansible_builder_finds_the_python_requirements_of_the_collection(tmp_path: pathlib.Path) -> None:
    requirements: dict[str, t.Any] = yaml.safe_load(
        run_ansible_builder("introspect", str(ensure_collections_folder()), folder=tmp_path)
    )
    expected = [
        line
        for line in (ROOT / "meta/ee-requirements.txt").read_text().splitlines()
        if not line.startswith("#")
    ]
    found = [
        line.split("#")[0].strip() for line in requirements["python"] if "robustmq.placement_center" in line
    ]
    assert found == [line for line in expected if line.partition(">")[0] not in OMITTED_BY_BUILDER]
    assert [line for line in requirements["system"] if "robustmq" in line] == []


def test_ansible_builder_accepts_the_documented_execution_environment(tmp_path: pathlib.Path) -> None:
    shutil.copy2(DEFINITION, tmp_path)
    (tmp_path / ARCHIVE).write_bytes(b"")
    run_ansible_builder(
        "create",
        "-f",
        DEFINITION.name,
        "-c",
        "context",
        "--output-filename",
        "Containerfile",
        folder=tmp_path,
    )
    collections = {
        c["name"]: c
        for c in yaml.safe_load((tmp_path / "context/_build/requirements.yml").read_text())["collections"]
    }
    assert collections["kubernetes.core"]["version"] == GALAXY["dependencies"]["kubernetes.core"]
    assert (
        tmp_path / "context/_build" / next(name for name in collections if name.endswith(".tar.gz"))
    ).is_file()
    assert "WORKDIR /build" in (tmp_path / "context/Containerfile").read_text()
    final_stage = (tmp_path / "context/Containerfile").read_text().rpartition("\nFROM ")[2]
    before, _command, _after = final_stage.rpartition("$PYCMD -m compileall")
    assert "ARG PYCMD" in before and "/usr/share/ansible" in before
