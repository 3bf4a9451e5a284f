# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Removes lost data from the index of a restic repository, so that the next backup stores that data again.

restic never uploads data that its index lists. Without a repair, every later backup would depend on a damaged
or missing pack file. The repair keeps all data that restic can still read, and removes no snapshot.
"""

from __future__ import annotations

import re

from ..base.errors import Refused
from ..copies import jobs, mover_output
from ..copies.job_runner import JobRunner
from ..records.names import BackupRef

# ``restic check`` prints this command for the damaged pack files.
DAMAGED_PACKS_PATTERN = re.compile(r"restic repair packs((?: [0-9a-f]{64})+)")
CHECK_FINISHED_TEXT = "repository contains errors"
# restic copies each of them to the pod's disk. More damage than this suggests that the storage is failing.
MAX_DAMAGED_PACKS = 50


def repair_storage(runner: JobRunner, ref: BackupRef) -> None:
    """Read the entire repository, move the intact data out of damaged pack files, and rebuild the index.

    :raises PcError: the repair has failed.
    """
    # Only without --json does restic report its progress.
    args = ("check", "--read-data", "--no-lock")
    check = runner.run(jobs.build_restic_task(ref.object_name("check"))._replace(args=args))
    if check.exit_code != 0 and CHECK_FINISHED_TEXT not in check.log:
        raise Refused(*mover_output.classify_failure(check.program, check.exit_code, check.log))
    packs = "".join(DAMAGED_PACKS_PATTERN.findall(check.log)).split()
    if len(packs) > MAX_DAMAGED_PACKS:
        raise Refused("data_damaged", f"The repository has {len(packs)} damaged pack files.")

    # Any lock blocks a repair. ``restic unlock`` removes locks that were not renewed for 30 minutes.
    runner.run_or_raise(jobs.build_restic_task(ref.object_name("unlock2"), "unlock"))
    if packs:
        task = jobs.build_restic_task(ref.object_name("packs"), "repair", "packs", *packs)
        runner.run_or_raise(jobs.limit_wait_for_lock(task._replace(working_dir="/tmp")))
    task = jobs.build_restic_task(ref.object_name("index"), "repair", "index")
    runner.run_or_raise(jobs.limit_wait_for_lock(task))
