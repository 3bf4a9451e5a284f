# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make test` and `make test-all` cannot pass by skipping or retrying. The stages here run a real pytest."""

from __future__ import annotations

import re
import sys

import pytest

from tools.environment import ROOT
from tools.suites import gate, inputs, test_all
from tools.suites.inputs import Digests
from tools.support import stages
from tools.support.stages import FAILED, NOT_RUN, PASSED, Stage

TEST_BODIES = {
    "good": "pass",
    "bad": "assert False",
    "skipping": "pytest.skip('no reason')",
    "foreign": "pytest.skip('not applicable to v0_1')",
}


@pytest.fixture
def folder(tmp_path, monkeypatch):
    """Create a project with a make target for each test body. Each run appends to the file ``ran``."""
    for name, body in TEST_BODIES.items():
        (tmp_path / f"test_{name}.py").write_text(f"import pytest\ndef test_it():\n    {body}\n")
    pytest_command = f"PYTEST_DISABLE_PLUGIN_AUTOLOAD=1 {sys.executable} -m pytest"
    (tmp_path / "Makefile").write_text(
        f"{' '.join(TEST_BODIES)}:\n\techo $@ >> ran\n\t{pytest_command} test_$@.py\n"
    )
    monkeypatch.setattr(stages, "ROOT", tmp_path)
    return tmp_path


def test_a_failed_or_skipped_test_fails_the_gate_without_a_retry(folder):
    first = (tuple(map(Stage, TEST_BODIES)),)
    results = gate.run_phases([first, ((Stage("later", "good"),),)], folder)
    assert [(result.name, result.status) for result in results] == [
        ("good", PASSED),
        ("bad", FAILED),
        ("skipping", NOT_RUN),
        ("foreign", PASSED),
        ("later", NOT_RUN),
    ]
    assert (folder / "ran").read_text().split() == list(TEST_BODIES)
    assert [gate.have_passed([result]) for result in results] == [True, False, False, True, False]
    details = "\n".join(stages.format_table(results)[1 + len(results) :])
    assert all(
        name in details
        for name in ("test_bad::test_it", "test_skipping::test_it", "1 test(s) of foreign", "later")
    )


def test_make_test_all_reuses_the_saved_result_of_each_part_until_the_parts_input_files_change(folder):
    parts = [Stage("good"), Stage("bad")]

    def run(requested, digest):
        results = test_all.run_parts(parts, requested, folder, lambda _part: Digests(digest))
        return [result.status for result in results], test_all.choose_exit_code(results, requested)

    assert run(["good"], "a") == ([PASSED, NOT_RUN], 0)
    assert run(["good", "bad"], "a") == ([PASSED, FAILED], 1)
    assert run(["good"], "a") == ([PASSED, FAILED], 0)
    assert run(["good"], "b") == ([PASSED, NOT_RUN], 0)
    assert (folder / "ran").read_text().split() == ["good", "bad", "good"]


def test_make_test_all_reruns_the_passed_real_server_tests_if_the_server_binary_is_a_different_one(
    folder, monkeypatch
):
    monkeypatch.setattr(inputs, "list_checkout_files", list)  # hashing them takes seconds
    for server, runs in (("first", 1), ("first", 1), ("second", 2)):
        monkeypatch.setenv("SERVER", server)
        test_all.run_parts([Stage("real", "good")], ["real"], folder, test_all.hash_part)
        assert len((folder / "ran").read_text().split()) == runs


@pytest.fixture
def run_by_test(folder):
    """Return a function that runs a part with the tests a, b and c. b fails if the file ``broken`` exists."""
    (folder / "test_many.py").write_text(
        "import os, pytest\n"
        "@pytest.mark.parametrize('name', 'abc')\n"
        "def test_it(name, record_property):\n"
        "    record_property('row', f'gap of {name}')\n"
        "    print(name, file=open('ran', 'a'))\n"
        "    assert name != 'b' or not os.path.exists('broken')\n"
    )
    command = (
        f"PYTHONPATH={ROOT} PYTEST_DISABLE_PLUGIN_AUTOLOAD=1 {sys.executable} -m pytest -p"
        " tests.support.resume"
    )
    (folder / "Makefile").write_text(f"many:\n\t{command} $(OPTIONS) test_many.py\n")

    def run(digest, options="", keeps_earlier=False, file_digest=None):
        digests = Digests(digest, {"test_many.py": file_digest or digest})
        (folder / "ran").write_text("")
        part = Stage("integration", f"many OPTIONS='{options}'")
        (result,) = test_all.run_parts([part], [part.name], folder, lambda _part: digests, keeps_earlier)
        ran = "".join((folder / "ran").read_text().split())
        return ran, result.status, result.passed, result.is_from_earlier_files

    return run


def test_make_test_all_resumes_an_unfinished_test_suite_with_only_the_tests_that_have_not_passed(
    folder, run_by_test
):
    assert run_by_test("1", "-k c]") == ("c", NOT_RUN, 1, False)
    assert run_by_test("1") == ("ab", PASSED, 3, False)
    (folder / "integration.json").unlink()  # as if the run was killed after its last test
    assert run_by_test("1") == ("", PASSED, 3, False)
    assert run_by_test("2") == ("abc", PASSED, 3, False)


def test_make_test_all_reruns_a_passed_test_only_if_the_files_that_the_test_depends_on_have_changed(
    run_by_test,
):
    assert run_by_test("1", file_digest="a") == ("abc", PASSED, 3, False)
    assert run_by_test("2", file_digest="a") == ("", PASSED, 3, False)
    assert run_by_test("3", file_digest="b") == ("abc", PASSED, 3, False)


def test_make_test_all_counts_passes_from_before_a_file_change_only_on_request_and_marks_the_result(
    folder, run_by_test
):
    (folder / "broken").touch()
    assert run_by_test("1") == ("abc", FAILED, 2, False)
    (folder / "broken").unlink()
    assert run_by_test("2", keeps_earlier=True) == ("b", PASSED, 3, True)
    assert run_by_test("3", keeps_earlier=True) == ("", PASSED, 3, True)
    assert run_by_test("2") == ("ac", PASSED, 3, False)


def test_the_report_of_a_failed_test_is_saved(folder, run_by_test):
    (folder / "broken").touch()
    run_by_test("1")
    saved = (folder / "integration.failures").read_text()
    assert "test_it[b]" in saved and "AssertionError" in saved and "test_it[a]" not in saved


def test_make_test_all_keeps_the_measurements_from_every_run_of_a_resumed_test_suite(folder, run_by_test):
    run_by_test("1", "-k c]")
    run_by_test("1")
    assert re.findall("gap of (.)", (folder / "integration.figures").read_text()) == list("cab")


def test_make_test_all_runs_a_newly_added_test_even_if_told_to_keep_passes_from_before_the_change(
    folder, run_by_test
):
    assert run_by_test("1") == ("abc", PASSED, 3, False)
    tests = folder / "test_many.py"
    tests.write_text(tests.read_text().replace("'abc'", "'abcd'"))
    assert run_by_test("2", keeps_earlier=True) == ("d", PASSED, 4, True)


def test_make_test_all_does_not_pass_or_run_the_real_server_tests_if_no_server_is_given(folder, monkeypatch):
    monkeypatch.delenv("SERVER", raising=False)
    results = test_all.run_parts([Stage("real", "good")], ["real"], folder, test_all.hash_part)
    assert test_all.choose_exit_code(results, ["real"]) == 2 and not (folder / "ran").exists()


def test_make_test_all_fails_and_names_a_playbook_that_no_test_ran_to_completion(tmp_path):
    names = {path.stem for path in (ROOT / "playbooks").glob("*.yml")}
    (tmp_path / "integration.playbooks").write_text("\n".join(names - {"wake"}))
    result = test_all.check_playbooks(tmp_path)
    assert result.status == FAILED and [line.split()[-1] for line in result.failed] == ["wake"]


def test_cluster_tests_do_not_import_other_test_modules() -> None:
    folders = (ROOT / "tests/integration", ROOT / "tests/real")
    tests = [path for folder in folders for path in folder.rglob("*.py")]
    imports = re.compile(r"^(?:from|import) .*\btest_\w+", re.MULTILINE)
    violations = [f"{path.name}: {line}" for path in tests for line in imports.findall(path.read_text())]
    assert len(tests) > 60 and violations == []
