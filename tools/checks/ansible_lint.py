# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run ansible-lint with one syntax check for all playbooks and roles. Arguments are passed through.

ansible-lint itself starts Ansible once for each playbook and role, which takes most of its time.
"""

import json
import subprocess
import sys
import tempfile
import typing as t
from pathlib import Path
from unittest import mock

from ansiblelint.__main__ import main as run_ansible_lint


def main(arguments: list[str]) -> int:
    """Return 0 if neither ansible-lint's rules nor Ansible's syntax check find a problem."""
    paths: dict[str, set[str]] = {"playbook": set(), "role": set()}

    def postpone_check(_runner: object, lintable: t.Any, app: object) -> list[object]:
        if lintable.kind in paths:
            paths[lintable.kind].add(str(lintable.path.resolve()))
        return []

    with (
        mock.patch("ansiblelint.runner.Runner._get_ansible_syntax_check_matches", postpone_check),
        # This would check an imported playbook again. The check of the importing playbook includes it.
        mock.patch("ansible_compat.runtime.Runtime.has_playbook", return_value=True),
    ):
        exit_code = run_ansible_lint(["ansible-lint", *arguments])
    return check_syntax(sorted(paths["playbook"]), sorted(paths["role"])) or exit_code


def check_syntax(playbooks: list[str], roles: list[str]) -> int:
    """Return the exit code of Ansible's syntax check, which prints the first error."""
    if not playbooks and not roles:
        sys.exit("ansible-lint found no playbook and no role.")
    with tempfile.TemporaryDirectory() as folder:
        tasks = [{"ansible.builtin.import_role": {"name": role}} for role in roles]
        role_playbook = Path(folder, "roles.yml")
        role_playbook.write_text(json.dumps([{"hosts": "localhost", "tasks": tasks}]))
        command = ["ansible-playbook", "--syntax-check", *playbooks, str(role_playbook)]
        process = subprocess.run(command, input="", capture_output=True, text=True, check=False)
    if process.returncode:
        print(process.stderr, file=sys.stderr)
    return process.returncode


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
