# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make bench [PARTS="NAME ..."] [ROUNDS=N] [SERVER=PATH]`: measure the cost of the collection's operations.

Times are compared as ratios of two measurements from the same run, never as absolute values. The
exceptions are the waits of clients and the delay between two restarts.
"""

from __future__ import annotations

import os
import sys
import traceback
from collections.abc import Callable, Iterable

from tests.bench import (
    alerts,
    all_volumes,
    backup,
    backup_cycle,
    clients,
    connect,
    deploy,
    fleet,
    health,
    latest_backup,
    local_path,
    side_by_side,
    status,
    upgrade,
    users,
)

# Each benchmark gets a namespace and the number of rounds, and yields whether each figure meets its target.
BENCHMARKS: dict[str, Callable[[str, int], Iterable[bool]]] = {
    "deploy": deploy.measure,
    "probes": deploy.measure_default_probes,
    "health": health.measure,
    "records": lambda namespace, _rounds: health.measure_record_comparison(namespace),
    "large": health.measure_on_large_cluster,
    "status": status.measure,
    "connect": lambda _namespace, rounds: connect.measure(rounds),
    "upgrade": upgrade.benchmark_upgrade_cost,
    "gaps": upgrade.benchmark_write_gaps,
    "backup": backup.measure,
    "latest": latest_backup.measure,
    "volumes": all_volumes.measure,
    "users": users.measure,
    "alerts": lambda _namespace, rounds: alerts.measure(rounds),
    "fleet": lambda _namespace, rounds: fleet.measure_fleet_playbook(rounds),
    "forks": lambda _namespace, rounds: fleet.measure(rounds),
    "clients-first": side_by_side.measure_first_runs,
    "clients-new-image": side_by_side.measure_new_image,
    "clients-rate": side_by_side.measure_rates,
    "clients-restore": backup_cycle.measure_restic_cycle,
    "clients-backup": backup_cycle.measure_aged_backup,
    "clients-messages": backup_cycle.measure_growth_with_messages,
    "clients-image": lambda _namespace, rounds: clients.measure_gap("image", rounds),
    "clients-config": lambda _namespace, rounds: clients.measure_gap("configuration", rounds),
    "clients-delay": lambda _namespace, rounds: clients.measure_delay(rounds),
    "clients-reported": lambda _namespace, rounds: clients.measure_reported_gap(rounds),
    "clients-loss": lambda _namespace, _rounds: clients.measure_loss(),
    "local-path": local_path.measure_series,
    "clients-compaction": local_path.measure_compaction,
}


def run_benchmark(name: str, rounds: int) -> bool:
    """Run one benchmark, and return whether it met all its targets.

    Its members are deleted afterwards, because even idle members would slow the next benchmark down.
    """
    namespace = f"bench-{name}"
    print(f"--- {name}", flush=True)
    deploy.delete_namespace(namespace)
    try:
        return False not in list(BENCHMARKS[name](namespace, rounds))
    finally:
        deploy.delete_namespace(namespace)


def run_benchmarks(names: list[str], rounds: int) -> int:
    """Run each benchmark, even after an error in an earlier one. Print a summary and return the exit code."""
    missed, failed = [], []
    for name in names:
        try:
            if not run_benchmark(name, rounds):
                missed.append(name)
        except KeyboardInterrupt:
            raise
        except BaseException:  # helpers also call sys.exit and pytest.fail, which raise no Exception
            traceback.print_exc()
            failed.append(name)
    if missed:
        print(f"Missed a target: {' '.join(missed)}")
    if failed:
        print(f"Ended with an error: {' '.join(failed)}")
    if missed or failed:
        return 1
    print("No target is missed.")
    return 0


def main(names: list[str]) -> int:
    """Run the named benchmarks, or all of them. Return 1 if any misses a target or ends with an error."""
    if unknown := [name for name in names if name not in BENCHMARKS]:
        sys.exit(f"bench: unknown part {', '.join(unknown)}. The parts are: {' '.join(BENCHMARKS)}")
    selected = names or list(BENCHMARKS)
    if not os.environ.get("SERVER") and (
        omitted := [name for name in selected if name.startswith("clients-")]
    ):
        message = f"bench: Cannot run {' '.join(omitted)} without a real server. Set SERVER=PATH."
        if names:
            sys.exit(message)
        print(message)
        selected = [name for name in selected if name not in omitted]
    rounds = int(os.environ.get("ROUNDS", "3"))
    return run_benchmarks(selected, rounds)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
