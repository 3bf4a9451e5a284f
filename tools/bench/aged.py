# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Age three real members and a broker, run a plant's devices on them, and plot memory and volume use.

The servers run as plain processes without a memory limit. The run fails if a message is lost, or if a server
uses more than 80% of its default limit. The servers need about 8 GiB of memory and 30 GiB of disk.
"""

import argparse
import json
import os
import sys
import tempfile
import time
import typing as t
from concurrent.futures import ThreadPoolExecutor, wait
from pathlib import Path

from tests.real.reproduce_empty_snapshot import ISOLATED_VARIABLE
from tests.real.support.process_servers import LIMIT_BYTES_BY_NAME, NAME_BY_ID, Servers
from tools.bench import aged_load
from tools.bench.aged_plot import GIB, Sample, draw_plot
from tools.bench.report import check_strictly, report_result

OUTPUT = Path(__file__).parents[2] / "tests/output/aged"
SAMPLE_SECONDS = 2
MAX_LIMIT_FRACTION = 0.8
MIB = 1 << 20


def run_phase(servers: Servers, samples: list[Sample], phase: str, *steps: t.Callable[[], t.Any]) -> t.Any:
    """Run the steps at the same time while sampling, print the usage, and return the first step's result."""
    with ThreadPoolExecutor(len(steps)) as pool:
        futures = [pool.submit(step) for step in steps]
        while wait(futures, SAMPLE_SECONDS).not_done:
            usage = {name: servers.measure(node) for node, name in NAME_BY_ID.items()}
            samples.append(Sample(time.monotonic(), phase, usage))
    own = [sample for sample in samples if sample.phase == phase]
    for name in NAME_BY_ID.values() if own else ():
        first, last = own[0].usage[name], own[-1].usage[name]
        print(
            f"{phase}, {own[-1].seconds - own[0].seconds:.0f} s, {name}: memory {last.memory // MIB} MiB,"
            f" write-ahead files from {first.write_ahead // MIB} to {last.write_ahead // MIB} MiB,"
            f" volume from {first.volume // MIB} to {last.volume // MIB} MiB",
            flush=True,
        )
    return next(iter([future.result() for future in futures]))


def report_memory(samples: list[Sample], name: str) -> bool:
    """Print a server's highest memory use, and return whether the default limit leaves enough to spare."""
    peak = max(sample.usage[name].memory for sample in samples)
    fraction = peak / LIMIT_BYTES_BY_NAME[name]
    line = f"{name}: at most {peak // MIB} MiB, {fraction:.0%} of the default limit"
    return report_result(line, check_strictly(fraction <= MAX_LIMIT_FRACTION))


def measure(servers: Servers, options: argparse.Namespace) -> bool:
    """Run all phases, write the plot and its data, and return whether the targets are met."""
    samples: list[Sample] = []
    total_bytes = int(options.gib * GIB)
    try:
        run_phase(servers, samples, "idle", lambda: time.sleep(5 * SAMPLE_SECONDS))
        if total_bytes:
            steps = (lambda: aged_load.age_members(total_bytes), lambda: aged_load.age_broker(total_bytes))
            run_phase(servers, samples, "aging", *steps)
        sent, lost = run_phase(
            servers, samples, "plant", lambda: aged_load.run_plant(options.devices, 60 * options.minutes)
        )
    finally:
        OUTPUT.mkdir(parents=True, exist_ok=True)
        (OUTPUT / "samples.json").write_text(json.dumps(samples))
    (OUTPUT / "aged.svg").write_text(draw_plot(samples))
    print(f"The plot is {OUTPUT / 'aged.svg'}.")
    results = [report_memory(samples, name) for name in NAME_BY_ID.values()]
    return report_result(f"plant: {lost} of {sent} messages lost", check_strictly(not lost)) and all(results)


def main() -> None:
    parser = argparse.ArgumentParser(prog="make bench-aged SERVER=PATH OPTIONS=", description=__doc__)
    parser.add_argument("--gib", type=float, default=6, help="to write on each server first; 0 skips that")
    parser.add_argument("--devices", type=int, default=1000, help="in the plant; at least 20")
    parser.add_argument("--minutes", type=float, default=10, help="for which the plant runs")
    options, binary = parser.parse_args(), os.environ.get("SERVER", "")
    if not os.access(binary, os.X_OK):
        parser.error("SERVER must be the path of a RobustMQ 0.4 binary")
    if not os.environ.get(ISOLATED_VARIABLE):  # the server listens on all addresses
        shell = ["sh", "-c", 'ip link set lo up && ulimit -n 8192 && exec "$@"', "sh", *sys.orig_argv]
        os.execvpe("unshare", ["unshare", "--net", *shell], {**os.environ, ISOLATED_VARIABLE: "1"})
    with tempfile.TemporaryDirectory() as folder, Servers(os.path.abspath(binary), Path(folder)) as servers:
        servers.start_all()
        sys.exit(not measure(servers, options))


if __name__ == "__main__":
    main()
