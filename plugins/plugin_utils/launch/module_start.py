# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts a module from its action plugin. A module that runs on the controller is not packaged.

Ansible normally zips a module with every file that it imports, and the module compiles those files again in
every task. That costs more than most tasks' own work.

The module still gets its own process. In Ansible's worker it would ignore ``environment:`` and ``async``, and
could reach the wrong cluster. The launch script is temporary, because a file in ``plugins/modules`` would be
a public module.
"""

from __future__ import annotations

import contextlib
import importlib
import os
import pathlib
import sys
import tempfile
import typing as t
from collections.abc import Iterator, Mapping

from ansible import constants
from ansible.plugins.action import ActionBase
from ansible.plugins.loader import connection_loader, module_loader
from ansible_collections.robustmq.placement_center.plugins.plugin_utils import ansible_compat
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output import run_timer
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables import shared_options

PLUGINS_FOLDER = pathlib.Path(__file__).parents[2]
COLLECTION_PACKAGE = "ansible_collections.robustmq.placement_center"
# Ansible copies a module with this marker unchanged, and passes its options in a JSON file.
LAUNCH_SCRIPT = """\
#!/usr/bin/python
# WANT_JSON
import runpy
runpy.run_path({launcher!a})["launch"](**{arguments!a})
"""


class LaunchingAction(ActionBase):
    """An action plugin that runs the task's module with ``launcher.py`` where that is possible."""

    def use_controller(self, task_vars: dict[str, t.Any] | None) -> dict[str, t.Any]:
        """Make a role's module run on the controller in a user's own play, and return the task's variables.

        The host only stands for a cluster. A local host keeps a Python that the user has chosen.
        """
        variables = task_vars or {}
        if self._task.delegate_to or not shared_options.is_own_play(variables):
            return variables
        if not is_local(self):
            self._connection = connection_loader.get("local", self._play_context, None)
        elif not self._read_interpreter(variables).startswith("auto"):
            return variables
        return {**variables, "ansible_python_interpreter": sys.executable}

    def _execute_module(self, *, task_vars: dict[str, t.Any] | None, **options: t.Any) -> dict[str, t.Any]:
        """Run the task's module and return its result."""
        run_timer.start_with_role(self._task, task_vars or {})
        options["module_args"] = self._read_shared_options(task_vars or {}) | (
            options.get("module_args") or self._task.args
        )
        if not self._can_launch(task_vars or {}):
            return super()._execute_module(task_vars=task_vars, **options)
        options["module_args"] = ansible_compat.convert_to_json_types(options["module_args"])
        with _provide_launch_script(self._task) as name:
            return super()._execute_module(module_name=name, task_vars=task_vars, **options)

    def _read_shared_options(self, task_vars: Mapping[str, t.Any]) -> dict[str, t.Any]:
        """Return the options that ``pc_`` variables set for a role's module in a user's own play."""
        if not shared_options.is_own_play(task_vars):
            return {}
        groups = shared_options.list_action_groups(self._loader, self._task.action)
        return shared_options.render_shared_options(self._templar, self._loader, task_vars, groups)

    def _can_launch(self, task_vars: dict[str, t.Any]) -> bool:
        """Return whether the module runs on the controller, as Ansible's user and with Ansible's Python."""
        if not ansible_compat.IS_ANSIBLE_TESTED or not is_local(self) or self._connection.become:
            return False
        if self._task.delegate_to:
            task_vars = task_vars["ansible_delegated_vars"][self._task.delegate_to]
        return _is_own_python(self._read_interpreter(task_vars))

    def _read_interpreter(self, task_vars: dict[str, t.Any]) -> str:
        setting = constants.config.get_config_value("INTERPRETER_PYTHON", variables=task_vars)
        return str(self._templar.template(setting))


def _is_own_python(path: str) -> bool:
    """Return whether the path starts Ansible's Python. Virtual environments share their binary."""
    is_same_folder = os.path.dirname(path) == os.path.dirname(sys.executable)
    return is_same_folder and os.path.realpath(path) == os.path.realpath(sys.executable)


@contextlib.contextmanager
def _provide_launch_script(task: t.Any) -> Iterator[str]:
    """Yield the name of a temporary module that launches the task's module."""
    module = module_loader.find_plugin_with_context(task.action, collection_list=task.collections)
    arguments = {
        "module": f"{COLLECTION_PACKAGE}.plugins.modules.{pathlib.Path(module.plugin_resolved_path).stem}",
        "task_action": str(task.action),
        "packages": _locate_packages(),
        "bytecode_folder": _choose_bytecode_folder(),
    }
    launcher = str(pathlib.Path(__file__).with_name("launcher.py"))
    with tempfile.TemporaryDirectory(prefix="pc_launch_", dir=constants.DEFAULT_LOCAL_TMP) as folder:
        name = os.path.basename(folder)
        script = LAUNCH_SCRIPT.format(launcher=launcher, arguments=arguments)
        pathlib.Path(folder, f"{name}.py").write_text(script, "ascii")
        module_loader.add_directory(folder)
        yield f"ansible.legacy.{name}"


def _locate_packages() -> dict[str, str]:
    """Return the folders of the packages from which Ansible would take a module's files."""
    packages = {"ansible_collections": str(PLUGINS_FOLDER.parents[2])}
    for name in ("ansible", COLLECTION_PACKAGE, "ansible_collections.kubernetes.core"):
        with contextlib.suppress(ImportError):  # the module reports that kubernetes.core is missing
            packages[name] = str(importlib.import_module(name).__path__[0])
    return packages


def _choose_bytecode_folder() -> str | None:
    """Return a folder for the compiled files of a read-only collection; None if no such folder is needed."""
    # Without such a folder, every task would compile the module again.
    is_precompiled = (PLUGINS_FOLDER / "modules" / "__pycache__").exists()
    if os.access(PLUGINS_FOLDER, os.W_OK) or is_precompiled or sys.dont_write_bytecode:
        return None
    folder = os.path.join(os.path.dirname(constants.DEFAULT_LOCAL_TMP), "placement-center-bytecode")
    with contextlib.suppress(OSError):
        os.makedirs(folder, 0o700, exist_ok=True)
        status = os.lstat(folder)
        if status.st_uid == os.geteuid() and not status.st_mode & 0o077:  # Python runs what is stored there
            return folder
    return os.path.join(constants.DEFAULT_LOCAL_TMP, "bytecode")  # private, and deleted after this run


def is_local(action: ActionBase) -> bool:
    """Return whether the task's module runs on the controller."""
    return getattr(action._connection, "transport", "") == "local"


@contextlib.contextmanager
def set_environment_variable(action: ActionBase, name: str, value: str) -> Iterator[None]:
    """Set an environment variable for a module that starts during the block."""
    task = action._task
    environment = task.environment
    settings = environment if isinstance(environment, list) else [environment]
    task.environment = [*settings, {name: value}]
    try:
        yield
    finally:
        task.environment = environment
