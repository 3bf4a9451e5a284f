# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check that every documented minimum version matches the oldest row of `make matrix`."""

import re
import zipfile
from pathlib import Path

import pytest
import yaml

from tools.checks import matrix
from tools.suites import gate, test_all
from tools.support import interpreters

ROOT = Path(__file__).resolve().parents[3]
REQUIREMENTS = ROOT / "requirements"
OLDEST = matrix.ROWS[0]


def read_row_version(row: matrix.Row, name: str) -> str:
    """Return the version of a package that a matrix row pins."""
    return matrix.read_pinned_version(REQUIREMENTS / f"{row.requirements_name}.txt", name)


def parse_major_minor(version: str) -> tuple[int, ...]:
    """Return the major and minor numbers of a version."""
    return tuple(int(part) for part in re.findall(r"\d+", version)[:2])


@pytest.mark.parametrize("row", matrix.ROWS, ids=[row.ansible_core for row in matrix.ROWS])
def test_each_test_matrix_row_pins_its_ansible_core_version_and_uses_a_supported_python(
    row: matrix.Row,
) -> None:
    assert read_row_version(row, "ansible-core").startswith(f"{row.ansible_core}.")
    assert interpreters.OLDEST_MINOR <= row.python_minor <= interpreters.NEWEST_MINOR


def test_required_ansible_core_is_the_oldest_tested_version() -> None:
    assert (
        yaml.safe_load((ROOT / "meta/runtime.yml").read_text())["requires_ansible"]
        == f">={OLDEST.ansible_core}.0"
    )
    for path in ROOT.glob("roles/*/meta/main.yml"):
        assert (
            yaml.safe_load(path.read_text())["galaxy_info"]["min_ansible_version"] == OLDEST.ansible_core
        ), path


def test_required_kubernetes_core_is_the_oldest_tested_version() -> None:
    """Comments in the pinned file give the kubernetes.core version in each release of the package ansible."""
    core_versions = dict(
        re.findall(
            r"^(ansible==[\d.]+) .*  # kubernetes\.core ([\d.]+)$",
            matrix.ANSIBLE_RELEASES_FILE.read_text(),
            re.MULTILINE,
        )
    )
    assert list(core_versions) == list(matrix.read_ansible_releases())
    requirement = yaml.safe_load((ROOT / "galaxy.yml").read_text())["dependencies"]["kubernetes.core"]
    assert requirement.partition(",")[0] == f">={core_versions[next(iter(matrix.read_ansible_releases()))]}"


def test_documented_client_and_python_are_the_oldest_tested_versions() -> None:
    """Check the execution environment requirements, the module documentation and the version checks."""
    client = read_row_version(OLDEST, "kubernetes")
    (required,) = re.findall(
        r"^kubernetes>=(.+)$", (ROOT / "meta/ee-requirements.txt").read_text(), re.MULTILINE
    )
    assert parse_major_minor(required) == parse_major_minor(client)
    assert f"kubernetes >= {client}" in (ROOT / "plugins/doc_fragments/attributes.py").read_text()
    assert f"python >= 3.{OLDEST.python_minor}" in (ROOT / "plugins/doc_fragments/attributes.py").read_text()
    assert (
        f"need Python 3.{OLDEST.python_minor} or newer"
        in (ROOT / "plugins/module_utils/base/compat.py").read_text()
    )
    assert (
        yaml.safe_load((ROOT / "tests/config.yml").read_text())["modules"]["python_requires"]
        == f">=3.{OLDEST.python_minor}"
    )


def test_newest_test_matrix_rows_pin_the_same_ansible_and_kubernetes_client_as_the_main_environment() -> None:
    main_pins = REQUIREMENTS / "python313.txt"
    assert (
        list(matrix.read_ansible_releases())[-1]
        == f"ansible=={matrix.read_pinned_version(main_pins, 'ansible')}"
    )
    for row in matrix.ROWS:
        assert not row.has_newest_dependencies or read_row_version(
            row, "kubernetes"
        ) == matrix.read_pinned_version(main_pins, "kubernetes")


def test_package_and_matrix_checks_run_in_make_test_all_but_not_in_make_test() -> None:
    """Both are too slow for the gate, because they create environments of their own."""
    names = {stage.name for lanes in gate.PHASES for lane in lanes for stage in lane}
    assert {"matrix", "package"} <= {part.name for part in test_all.list_parts()} - names


def test_only_kubernetes_core_is_extracted_from_the_ansible_wheel(tmp_path: Path) -> None:
    with zipfile.ZipFile(tmp_path / "ansible-1.whl", "w") as wheel:
        wheel.writestr(
            "ansible_collections/kubernetes/core/MANIFEST.json", '{"collection_info": {"version": "9.8.7"}}'
        )
        wheel.writestr("ansible_collections/other/one/MANIFEST.json", "{}")
    matrix.extract_kubernetes_core(tmp_path / "ansible-1.whl", tmp_path / "out")
    assert [str(p.relative_to(tmp_path)) for p in tmp_path.rglob("*.json")] == [
        "out/9.8.7/ansible_collections/kubernetes/core/MANIFEST.json"
    ]
