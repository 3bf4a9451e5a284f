# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A zipped file is compiled once, and its bytecode is reused only from a private folder."""

from __future__ import annotations

import json
import os
import pathlib
import subprocess
import sys
import zipfile

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils import zip_imports

PRINT_COMPILATIONS = """
import json, sys
from ansible.module_utils import ansible_release
ansible_release.__version__ = sys.argv[2]
sys.path.insert(0, sys.argv[1])
from library import zip_imports
zip_imports.speed_up_imports()
assert "library.compat" in sys.modules
compiled = []
sys.addaudithook(lambda event, arguments: event == "compile" and compiled.append(arguments[1]))
from library.part import file
print(json.dumps([compiled, file.__file__, file.VALUE]))
"""
ALL_FILES = ["__init__.py", "file.py"]


def import_from_zip(
    tmp_path: pathlib.Path, folder: pathlib.Path | str, value: int = 1, ansible: str = "2.19.0"
) -> list[str]:
    """Import a zipped file that defines ``value`` in a new process. Return the files that were compiled."""
    path = tmp_path / "payload.zip"
    with zipfile.ZipFile(path, "w") as archive:
        for file in pathlib.Path(zip_imports.__file__).parent.glob("*.py"):
            archive.write(file, f"library/{file.name}")
        for package in ("library", "library/part"):
            archive.writestr(f"{package}/__init__.py", "")
        archive.writestr("library/part/file.py", f"VALUE = {value}")
    env = {**os.environ, zip_imports.BYTECODE_FOLDER_VARIABLE: str(folder)}
    output = subprocess.check_output([sys.executable, "-c", PRINT_COMPILATIONS, path, ansible], env=env)
    compiled, file_name, imported_value = json.loads(output)
    assert (file_name, imported_value) == (f"{path}/library/part/file.py", value)
    return [name.removeprefix(f"{path}/library/part/") for name in compiled]


@pytest.fixture(name="folder")
def _folder(tmp_path: pathlib.Path) -> pathlib.Path:
    folder = tmp_path / "bytecode"
    folder.mkdir(0o700)
    return folder


def test_without_a_folder_each_file_is_compiled_once(tmp_path: pathlib.Path) -> None:
    assert import_from_zip(tmp_path, "") == ALL_FILES
    assert import_from_zip(tmp_path, tmp_path / "missing") == ALL_FILES


def test_an_unknown_ansible_core_keeps_the_importer_of_python(tmp_path, folder):
    assert set(import_from_zip(tmp_path, folder, ansible="3.0.0b1")) == set(ALL_FILES)
    assert not list(folder.iterdir())


def test_only_changed_files_are_compiled_again(tmp_path: pathlib.Path, folder: pathlib.Path) -> None:
    assert import_from_zip(tmp_path, folder) == ALL_FILES
    assert import_from_zip(tmp_path, folder) == []
    assert import_from_zip(tmp_path, folder, value=2) == ["file.py"]


def test_truncated_bytecode_is_replaced(tmp_path: pathlib.Path, folder: pathlib.Path) -> None:
    import_from_zip(tmp_path, folder)
    for file in folder.iterdir():
        file.write_bytes(file.read_bytes()[:20])
    assert import_from_zip(tmp_path, folder) == ALL_FILES
    assert import_from_zip(tmp_path, folder) == []


def test_a_shared_folder_or_a_link_is_not_read(tmp_path: pathlib.Path, folder: pathlib.Path) -> None:
    import_from_zip(tmp_path, folder)
    (tmp_path / "link").symlink_to(folder)
    assert import_from_zip(tmp_path, tmp_path / "link") == ALL_FILES
    folder.chmod(0o770)
    assert import_from_zip(tmp_path, folder) == ALL_FILES


def test_the_folder_of_another_user_is_not_private(
    folder: pathlib.Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    assert zip_imports._is_private_folder(str(folder))
    monkeypatch.setattr(os, "geteuid", lambda: folder.stat().st_uid + 1)
    assert not zip_imports._is_private_folder(str(folder))


def test_a_playbook_keeps_bytecode_until_it_ends_and_passes_the_task_environment(
    tmp_path: pathlib.Path,
) -> None:
    local_temp, kubeconfig = tmp_path / "temp", tmp_path / "missing-kubeconfig"
    tasks = [
        {
            "robustmq.placement_center.pc_health": {},
            "environment": {"K8S_AUTH_KUBECONFIG": str(kubeconfig)},
            "register": "health",
            "failed_when": f"'{kubeconfig.name}' not in health.msg",
        },
        {"ansible.builtin.shell": f"ls {local_temp}/*/placement_center_bytecode/*"},
    ]
    play = tmp_path / "play.yml"
    play.write_text(json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}]))
    process = subprocess.run(
        [
            sys.executable,
            "-m",
            "ansible",
            "playbook",
            "-e",
            f"ansible_python_interpreter={sys.executable}",
            play,
        ],
        env={**os.environ, "ANSIBLE_LOCAL_TEMP": str(local_temp)},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    assert process.returncode == 0, process.stdout + process.stderr
    assert not list(local_temp.iterdir())
