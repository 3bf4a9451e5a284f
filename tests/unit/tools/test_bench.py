# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules by which `make bench` passes or fails. No test here measures anything."""

from __future__ import annotations

import math
import typing as t
from collections.abc import Iterator
from types import SimpleNamespace

import pytest

from tests.bench import __main__ as bench
from tests.bench import deploy, record_comparison, status, upgrade
from tests.bench.process_cost import Cost
from tests.bench.report import Outcome, check_at_least, check_at_most, report_result

MET, AT_TARGET, MISSED = Outcome.MET, Outcome.AT_TARGET, Outcome.MISSED


@pytest.mark.parametrize(
    "value, as_maximum, as_minimum",
    [
        (1.16, MET, MISSED),
        (1.17, AT_TARGET, AT_TARGET),
        (1.3, AT_TARGET, AT_TARGET),
        (1.43, AT_TARGET, AT_TARGET),
        (1.44, MISSED, MET),
        (math.nan, MISSED, MISSED),
    ],
)
def test_benchmark_result_within_ten_percent_of_its_target_is_rated_at_target_instead_of_met_or_missed(
    value: float, as_maximum: Outcome, as_minimum: Outcome
) -> None:
    assert (check_at_most(value, 1.3), check_at_least(value, 1.3)) == (as_maximum, as_minimum)


@pytest.mark.parametrize(
    "outcomes, line, passes",
    [
        ([MET], "x", True),
        ([MET, AT_TARGET], "x  at the target", True),
        ([MISSED, AT_TARGET], "x  MISSED", False),
    ],
)
def test_benchmark_report_line_with_several_targets_shows_the_worst_outcome(
    outcomes: list[Outcome], line: str, passes: bool, capsys: pytest.CaptureFixture[str]
) -> None:
    assert report_result("x", *outcomes) is passes
    assert capsys.readouterr().out == f"{line}\n"


@pytest.mark.parametrize("lost, passes", [(0, True), (1, False)])
def test_upgrade_benchmark_fails_if_any_run_loses_a_single_write(lost: int, passes: bool) -> None:
    runs: list[t.Any] = [SimpleNamespace(lost_writes=count) for count in (0, lost, 0)]
    assert upgrade._report_lost_writes(runs) is passes


@pytest.mark.parametrize("few_seconds, many_seconds, passes", [(5, 60, True), (0.01, 0.14, False)])
def test_record_comparison_benchmark_is_judged_by_how_its_time_grows_and_not_by_absolute_time(
    few_seconds: float, many_seconds: float, passes: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    records = set(range(1200))
    seconds_by_count = {2_500: few_seconds, 25_000: many_seconds}
    monkeypatch.setattr(record_comparison, "_write_records", lambda _namespace, new: records.update(new))
    monkeypatch.setattr(record_comparison, "_time_comparison", lambda *_: seconds_by_count[len(records)])
    assert record_comparison.measure("ns", len(records)) is passes


@pytest.mark.parametrize("earlier_seconds, is_as_fast", [(5, True), (4.5, False)])
def test_status_and_deploy_each_have_two_targets_for_processor_time(
    monkeypatch: pytest.MonkeyPatch, earlier_seconds: float, is_as_fast: bool
) -> None:
    def measure_command(_program: str, playbook: str, *_options: str, env: dict | None) -> Cost:
        seconds = 1 if playbook.endswith(".yml") else earlier_seconds if env else 5
        return Cost(seconds=100, cpu_seconds=seconds, mib=0)

    deleted: list[str] = []
    monkeypatch.setattr(status.releases, "install_release", lambda *_arguments: {})
    monkeypatch.setattr(status, "delete_namespace", deleted.append)
    monkeypatch.setattr(status, "measure_command", measure_command)
    assert list(status.measure("ns", 3)) == [False, is_as_fast, True, is_as_fast]
    assert deleted == ["ns-earlier"]


@pytest.fixture(name="deleted_namespaces")
def replace_benchmarks(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    deleted: list[str] = []
    monkeypatch.setattr(deploy, "delete_namespace", deleted.append)
    monkeypatch.setattr(bench, "BENCHMARKS", {"good": lambda *_: [True], "slow": lambda *_: [False, True]})
    return deleted


def add_broken_benchmark(error: BaseException) -> None:
    def measure(_namespace: str, _rounds: int) -> Iterator[bool]:
        yield True
        raise error

    bench.BENCHMARKS["broken"] = measure


@pytest.mark.usefixtures("deleted_namespaces")
def test_make_bench_fails_if_one_benchmark_misses_its_target() -> None:
    assert (bench.main(["good"]), bench.main(["slow", "good"])) == (0, 1)


@pytest.mark.parametrize("error_type", [AssertionError, SystemExit, pytest.fail.Exception])
def test_make_bench_still_runs_the_other_benchmarks_after_one_raises_an_error_and_then_fails(
    error_type: type[BaseException], deleted_namespaces: list[str], capsys: pytest.CaptureFixture[str]
) -> None:
    add_broken_benchmark(error_type("the cause"))
    assert bench.main(["broken", "good"]) == 1
    assert deleted_namespaces == ["bench-broken", "bench-broken", "bench-good", "bench-good"]
    output = capsys.readouterr()
    assert "the cause" in output.err and output.out.endswith(": broken\n")


def test_ctrl_c_ends_all_benchmarks(deleted_namespaces: list[str]) -> None:
    add_broken_benchmark(KeyboardInterrupt())
    with pytest.raises(KeyboardInterrupt):
        bench.main(["broken", "good"])
    assert deleted_namespaces == ["bench-broken", "bench-broken"]
