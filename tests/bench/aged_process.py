# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ages one member, as a plain process, until RocksDB deletes its write-ahead files.

Usage: python -m tests.bench.aged_process BROKER_SERVER

The server inherits the environment, so the allocator's settings can be compared. It needs 12 GiB of disk.
"""

import os
import pathlib
import subprocess
import sys
import tempfile

from tests.bench import aged_load
from tests.bench.aged_usage import GIB, MIB, Usage, measure_process
from tests.bench.report import check_at_most, report_result
from tests.real.reproduce_empty_snapshot import ISOLATED_VARIABLE, LOGGER_CONFIG, wait_for_startup
from tests.real.support.single_member import HOST, MAX_WRITE_AHEAD_BYTES, build_config


def measure(process: pathlib.Path, data: pathlib.Path) -> bool:
    """Print the highest usage, and return whether the write-ahead files stay within the assumed size."""
    samples: list[Usage] = []

    def has_passed_cap() -> bool:
        samples.append(measure_process(process, data))
        largest = max(each.write_ahead for each in samples)
        return largest > 2 * MAX_WRITE_AHEAD_BYTES or samples[-1].write_ahead < largest - 2 * GIB

    print(f"idle: {measure_process(process, data)}", flush=True)
    aged_load.fill_key_buffers(HOST, [HOST])
    aged_load.age_members(HOST, [HOST], has_passed_cap)
    peak = Usage(*map(max, zip(*samples)))
    return report_result(
        f"at most: {peak}; the files then shrank to {samples[-1].write_ahead // MIB} MiB",
        check_at_most(peak.write_ahead, MAX_WRITE_AHEAD_BYTES),
    )


def main(binary: str) -> int:
    """Return 1 if the write-ahead files grow larger than the collection assumes."""
    if not os.environ.get(ISOLATED_VARIABLE):  # the server listens on all addresses
        shell = ["sh", "-c", 'ip link set lo up && exec "$@"', "sh", *sys.orig_argv]
        isolated = ["unshare", "--net", "--pid", "--mount-proc", "--kill-child"]
        os.execvpe("unshare", [*isolated, *shell], {**os.environ, ISOLATED_VARIABLE: "1"})
    with tempfile.TemporaryDirectory() as folder:
        home = pathlib.Path(folder)
        (home / "server.toml").write_text(build_config())
        (home / "logger.toml").write_text(LOGGER_CONFIG)
        command = [os.path.abspath(binary), "--conf=server.toml"]
        with (home / "log").open("w") as log, subprocess.Popen(command, cwd=home, stdout=log) as server:
            try:
                wait_for_startup(home)
                return int(not measure(pathlib.Path(f"/proc/{server.pid}"), home / "data"))
            finally:
                server.kill()


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]) if len(sys.argv) == 2 else __doc__)
