# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for the Makefile's targets, the pinned requirements and the choice of Python interpreter."""

import os
import re
from collections.abc import Callable
from pathlib import Path

import pytest
import yaml

from tools import environment, make_help
from tools.checks import lint, matrix
from tools.suites import gate, test_all
from tools.support import interpreters

ROOT = Path(__file__).resolve().parents[3]
MAKEFILE = (ROOT / "Makefile").read_text()


def read_package_names(path: Path) -> set[str]:
    """Return the normalized package names in a requirements file and the files that it includes."""
    packages: set[str] = set()
    for line in path.read_text().splitlines():
        if line.startswith("-r "):
            packages |= read_package_names(path.parent / line[3:])
        elif line and line[0] not in "# ":
            packages.add(re.split(r"[<>=~]", line)[0].lower().replace("_", "-"))
    return packages


def test_help_lists_every_make_target() -> None:
    (phony,) = re.findall(r"^\.PHONY: (.+)$", MAKEFILE, flags=re.MULTILINE)
    assert [name for name, _text in make_help.parse_targets(MAKEFILE)] == phony.split()


def test_every_step_of_make_test_is_a_target() -> None:
    """A stage that fails in `make test` can be run on its own."""
    in_gate = {stage.command[1] for lanes in gate.PHASES for lane in lanes for stage in lane}
    in_all = {part.command[1] for part in test_all.list_parts()}
    targets = {name for name, _text in make_help.parse_targets(MAKEFILE)}
    assert in_gate - {"env", "build", "up"} < in_all <= targets


def test_pre_commit_hooks_use_the_linters_of_make_lint() -> None:
    """The hooks run in the project's own environment and download nothing else."""
    (repository,) = yaml.safe_load((ROOT / ".pre-commit-config.yaml").read_text())["repos"]
    entries = [
        hook["entry"].removeprefix("python3 -m tools.environment run ").split()
        for hook in repository["hooks"]
    ]
    assert repository["repo"] == "local" and {hook["language"] for hook in repository["hooks"]} == {"system"}
    assert {hook_command[0] for hook_command in entries} <= {
        command[0] for _name, command, _folder in lint.LINTERS
    }


@pytest.mark.parametrize(
    "name",
    ["python311", "python313", "package", "job-image", *(row.requirements_name for row in matrix.ROWS)],
)
def test_every_requirement_is_pinned(name: str) -> None:
    """Each requested package is pinned to one version, with the hashes of its files."""
    text = (ROOT / "requirements" / f"{name}.txt").read_text()
    packages = re.findall(r"^[\w.-]+==[\w.]+(?: \\\n    --hash=sha256:[0-9a-f]{64})+\n", text, re.MULTILINE)
    rest = [line for line in text.splitlines() if not line.startswith("#")]
    assert "".join(packages).splitlines() == rest
    assert read_package_names(ROOT / "requirements" / f"{name}.in") <= read_package_names(
        ROOT / "requirements" / f"{name}.txt"
    )


def test_activating_the_development_environment_twice_does_not_change_path_again(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    first_path = environment.build_shell_variables(tmp_path)["PATH"]
    monkeypatch.setenv("PATH", first_path)
    assert environment.build_shell_variables(tmp_path)["PATH"] == first_path
    assert first_path.split(os.pathsep)[0] == str(tmp_path / "bin")


@pytest.fixture
def install_fake_pythons(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Callable[..., None]:
    """Hide the real Pythons, and return a function that installs fake ones from (minor, script) pairs."""

    def install(*fakes: tuple[int, str]) -> None:
        for minor, script in fakes:
            executable = tmp_path / f"python3.{minor}"
            executable.write_text(f"#!/bin/sh\n{script}\n")
            executable.chmod(0o755)

    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setenv("PYENV_ROOT", str(tmp_path))
    monkeypatch.setattr(interpreters, "SYSTEM_BIN", tmp_path / "system")
    return install


def test_newest_working_supported_python_is_selected(
    install_fake_pythons: Callable[..., None], tmp_path: Path
) -> None:
    """A shim that fails is skipped, and so is a Python that is too new for the pinned requirements."""
    install_fake_pythons((16, "echo 3.16.0"), (15, "exit 1"), (14, "echo 3.14.2"), (13, "echo 3.13.9"))
    assert interpreters.find_newest() == (str(tmp_path / "python3.14"), "3.14.2")


def test_oldest_patch_release_of_the_oldest_supported_python_is_selected(
    install_fake_pythons: Callable[..., None], tmp_path: Path
) -> None:
    """Debian's 3.11.2 supports fewer packages than the 3.11.7 that comes before it on the PATH."""
    install_fake_pythons((10, "echo 3.10.1"), (11, "echo 3.11.7"), (12, "echo 3.12.0"))
    assert interpreters.find_oldest() == (str(tmp_path / "python3.11"), "3.11.7")
    (tmp_path / "system").mkdir()
    (tmp_path / "system" / "python3.11").write_text("#!/bin/sh\necho 3.11.2\n")
    (tmp_path / "system" / "python3.11").chmod(0o755)
    assert interpreters.find_oldest() == (str(tmp_path / "system" / "python3.11"), "3.11.2")
