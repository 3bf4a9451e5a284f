# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make test-changed` selects the cluster tests of the changed files."""

import re
import subprocess

import pytest

from tools.environment import ROOT
from tools.suites import test_changed

EXPAND = "plugins/module_utils/operations/expand/plan.py"
CORE = "integration CORE=1 TESTS=tests/integration"


@pytest.mark.parametrize(
    "changed, commands",
    [
        (["README.md", "roles/wake/README.md", "tests/unit/test_docs.py"], []),
        ([EXPAND, "tests/integration/expand/test_expand.py"], ["integration TESTS=tests/integration/expand"]),
        (["plugins/module_utils/cluster/nodes/deleted.py"], ["nodes TESTS=tests/nodes"]),
        (["tests/integration/expand/test_deleted.py"], []),
        (
            ["roles/wake/tasks/main.yml", "molecule/shared/verify_health.yml"],
            ["molecule SCENARIOS=default wake"],
        ),
        (["plugins/module_utils/base/wait.py"], [CORE]),
        (["testbed/dns.py"], [CORE]),
        (["tests/integration/support/cluster.py"], [CORE]),
        (
            ["playbooks/wake.yml", EXPAND],
            [f"{CORE} --ignore=tests/integration/expand", "integration TESTS=tests/integration/expand"],
        ),
    ],
)
def test_make_test_changed_plans_only_the_test_commands_that_cover_the_changed_files(changed, commands):
    assert [" ".join(stage.command[1:]) for stage in test_changed.plan_stages(changed)] == commands


def test_a_changed_helper_selects_the_tests_that_import_it():
    (stage,) = test_changed.plan_stages(["tests/integration/support/gitops.py"])
    assert "manual/test_gitops.py" in stage.arguments and "test_expand.py" not in stage.arguments


def test_make_test_changed_maps_every_module_utils_package_to_test_paths_that_exist():
    utils = ROOT / "plugins/module_utils"
    folders = {str(path.parent.relative_to(utils)) for path in utils.rglob("*/__init__.py")}
    packages = set(test_changed.TESTS_BY_PACKAGE)
    assert {name for name in folders if re.fullmatch(r"operations/\w+|(?!operations)\w+", name)} <= packages
    assert packages <= folders
    for package in packages:
        tests = set(test_changed._select_for_product(f"plugins/module_utils/{package}/any.py"))
        assert all((ROOT / test).exists() for test in tests - {test_changed.CORE}), package


def test_renamed_and_untracked_files_count_as_changed(tmp_path, monkeypatch):
    script = "git init; echo 1 >a; touch same; git add .; git -c user.name=a -c user.email=a@b commit -m a"
    subprocess.run(["sh", "-ec", f"{script}; git mv a b; touch c"], cwd=tmp_path, check=True)
    monkeypatch.setattr(test_changed, "ROOT", tmp_path)
    assert test_changed.list_changed_files("HEAD") == ["a", "b", "c"]
    for commit in ("", "missing", "--stat"):
        with pytest.raises(SystemExit, match="SINCE="):
            test_changed.list_changed_files(commit)
